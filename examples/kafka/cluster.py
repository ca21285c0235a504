"""A controller and its brokers on loopback, behind relays, with Kafka's default timeouts."""

import socket
import subprocess
from pathlib import Path

from relays import HOST, Gates, Relay

CONTROLLER = 100
BROKERS = [1, 2, 3]
NODES = [CONTROLLER, *BROKERS]
SPARE = 4
CLUSTER_ID = "highwaterhighwaterhigA"
JAVA = ["java", "-Xmx400m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]


class Cluster:
    """Keeps the settings, output and data of each node in `folder`."""

    def __init__(self, jars: Path, folder: Path, nodes: list[int] = NODES) -> None:
        self.nodes = nodes
        self.brokers = [node for node in nodes if node != CONTROLLER]
        self.java = [*JAVA, "-cp", f"{jars}/*"]
        self.folder = folder
        self.gates = Gates()
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        # Each socket reserves the port of a node until it starts.
        self.reserved = {node: socket.create_server((HOST, 0)) for node in nodes}
        self.relays = {
            node: Relay(self.reserved[node].getsockname()[1], self.gates) for node in nodes
        }

    def format(self, node: int, session_seconds: int = 9) -> None:
        listener = "CONTROLLER" if node == CONTROLLER else "PLAINTEXT"
        settings = {
            "process.roles": "controller" if node == CONTROLLER else "broker",
            "node.id": node,
            "controller.quorum.voters": f"{CONTROLLER}@{self.relays[CONTROLLER].address}",
            "controller.listener.names": "CONTROLLER",
            "listeners": f"{listener}://{HOST}:{self.relays[node].target}",
            "advertised.listeners": f"{listener}://{self.relays[node].address}",
            "broker.session.timeout.ms": 1000 * session_seconds,
            "log.dirs": self.folder / str(node),
        }
        file = self.folder / f"{node}.properties"
        file.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        self.run(node, "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file)
        if self.processes[node].wait() != 0:
            raise ChildProcessError(f"cannot format the storage of node {node}")

    def start(self, node: int) -> None:
        self.reserved[node].close()
        self.run(node, "kafka.Kafka", self.folder / f"{node}.properties")

    def run(self, node: int, *arguments: str | Path) -> None:
        with (self.folder / f"{node}.log").open("a") as log:
            self.processes[node] = subprocess.Popen(
                [*self.java, *arguments], stdout=log, stderr=log
            )

    def kill(self, node: int) -> None:
        self.processes[node].kill()
        self.processes[node].wait()

    def stop(self, node: int) -> None:
        self.processes[node].terminate()
        self.processes[node].wait(120)

    def close(self) -> None:
        for node in self.processes:
            self.kill(node)

    def has_logged(self, node: int, text: str) -> bool:
        return text.encode() in (self.folder / f"{node}.log").read_bytes()

    def segment(self, broker: int, topic: str) -> bytes:
        """The first log segment of partition 0."""
        return (self.folder / f"{broker}/{topic}-0/{0:020}.log").read_bytes()
