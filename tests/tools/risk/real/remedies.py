"""Applies the commands that `risk` prints to a running Kafka, as an operator would.

The nodes' files differ. Before and after the commands, the settings that `risk` reports
must match the cluster's behaviour. Exits with 1 if they do not, or if an action remains.
"""

import argparse
import json
import os
import re
import shlex
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

CONTROLLER = 100
BROKERS = (1, 2, 3)
LIMIT_SECONDS = 300
OWN_SETTINGS = {
    CONTROLLER: ["unclean.leader.election.enable=true"],
    1: ["min.insync.replicas=2", "log.flush.interval.messages=1"],
    2: ["min.insync.replicas=2"],
    3: ["min.insync.replicas=2"],
}
# Each topic has one partition, with a replica on broker 1.
TOPICS = {
    "inheriting": "--replica-assignment 1:2:3",
    "own-minimum": "--replica-assignment 2:3:1 --config min.insync.replicas=1",
    "two-replicas": "--replica-assignment 3:1",
    "one-replica": "--replica-assignment 1",
}
TOOLS = {
    "cluster": "org.apache.kafka.tools.ClusterTool",
    "configs": "org.apache.kafka.tools.ConfigCommand",
    "features": "org.apache.kafka.tools.FeatureCommand",
    "metadata-quorum": "org.apache.kafka.tools.MetadataQuorumCommand",
    "reassign-partitions": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
    "server-start": "kafka.Kafka",
    "storage": "kafka.tools.StorageTool",
    "topics": "org.apache.kafka.tools.TopicCommand",
    "verifiable-producer": "org.apache.kafka.tools.VerifiableProducer",
}
SERVER = '--bootstrap-server "$BOOTSTRAP"'
DESCRIPTIONS = {
    "topics": f"kafka-topics.sh {SERVER} --describe",
    "endpoints": f"kafka-cluster.sh list-endpoints {SERVER} --include-fenced-brokers",
    "features": f"kafka-features.sh {SERVER} describe",
    "quorum": f"kafka-metadata-quorum.sh {SERVER} describe --replication",
    "configs": f"kafka-configs.sh {SERVER} --describe --entity-type topics",
    "brokers": f"kafka-configs.sh {SERVER} --describe --all --entity-type brokers",
}


def wait_for(what: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + LIMIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f"FAILED: waited {LIMIT_SECONDS} s for {what}")
        time.sleep(1)


class Cluster:
    """A controller and three brokers on the loopback address, and Kafka's tools."""

    def __init__(self, jars: Path, out: Path, scratch: Path) -> None:
        self.out = out
        self.scratch = scratch
        self.transcript = out / "commands.log"
        self.running: dict[int, subprocess.Popen[bytes]] = {}
        self.addresses: dict[int, str] = {}
        with ExitStack() as sockets:
            for node in OWN_SETTINGS:
                free = sockets.enter_context(socket.create_server(("127.0.0.1", 0)))
                self.addresses[node] = f"127.0.0.1:{free.getsockname()[1]}"
        for name, main_class in TOOLS.items():
            level = "info" if name == "server-start" else "error"
            script = scratch / f"kafka-{name}.sh"
            script.write_text(
                "#!/bin/sh\nexec java -Xmx400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
                f" -Dorg.slf4j.simpleLogger.defaultLogLevel={level}"
                f' -cp {shlex.quote(f"{jars}/*")} {main_class} "$@"\n'
            )
            script.chmod(0o755)

    def shell(self, command: str) -> str:
        """Runs a command with the tools on its path, and returns its output."""
        broker = min(self.running, default=1)
        path = f"{self.scratch}:{os.environ['PATH']}"
        done = subprocess.run(
            ["sh", "-ec", command],
            cwd=self.out,
            env={**os.environ, "PATH": path, "BOOTSTRAP": self.addresses[broker]},
            capture_output=True,
            text=True,
            timeout=LIMIT_SECONDS,
            check=False,
        )
        transcript = f"$ {command}\n{done.stdout}{done.stderr}"
        with self.transcript.open("a") as log:
            log.write(transcript)
        if done.returncode != 0:
            sys.exit(f"FAILED: exit code {done.returncode}\n{transcript}")
        return done.stdout

    def create(self) -> None:
        """Formats and starts the nodes, and creates the topics."""
        for node, own in OWN_SETTINGS.items():
            listener = "CONTROLLER" if node == CONTROLLER else "PLAINTEXT"
            lines = [
                f"node.id={node}",
                f"process.roles={'controller' if node == CONTROLLER else 'broker'}",
                f"listeners={listener}://{self.addresses[node]}",
                "controller.listener.names=CONTROLLER",
                f"controller.quorum.voters={CONTROLLER}@{self.addresses[CONTROLLER]}",
                f"log.dirs={self.scratch}/{node}",
                "auto.leader.rebalance.enable=false",
                "log.initial.task.delay.ms=0",
                "log.flush.offset.checkpoint.interval.ms=500",
                *own,
            ]
            (self.out / f"{node}.properties").write_text("\n".join(lines) + "\n")
            self.shell(
                f"kafka-storage.sh format -t HighwaterRiskRemediesA -c {node}.properties"
                " --feature eligible.leader.replicas.version=0"
            )
        self.start(CONTROLLER, *BROKERS)
        for topic, options in TOPICS.items():
            self.shell(f"kafka-topics.sh {SERVER} --create --topic {topic} {options}")

    def start(self, *nodes: int) -> None:
        for node in nodes:
            command = [f"{self.scratch}/kafka-server-start.sh", f"{node}.properties"]
            with (self.out / f"{node}.log").open("w") as log:
                self.running[node] = subprocess.Popen(command, cwd=self.out, stdout=log, stderr=log)
        wait_for(f"nodes {nodes} to start", lambda: all(map(self.has_started, nodes)))

    def has_started(self, node: int) -> bool:
        log = self.out / f"{node}.log"
        if self.running[node].poll() is not None:
            sys.exit(f"FAILED: node {node} has ended; see {log}")
        return "Kafka Server started" in log.read_text()

    def stop(self, node: int) -> None:
        self.running[node].terminate()
        self.running[node].wait(LIMIT_SECONDS)
        del self.running[node]

    def close(self) -> None:
        for process in self.running.values():
            process.kill()
            process.wait()

    def partitions(self) -> list[dict[str, str]]:
        """The columns of `kafka-topics.sh --describe`, for each partition."""
        lines = self.shell(DESCRIPTIONS["topics"]).splitlines()
        rows = [dict(re.findall(r"\t([\w ]+): (\S*)", line)) for line in lines]
        return [row for row in rows if "Partition" in row]

    def is_in_sync(self) -> bool:
        rows = self.partitions()
        return len(rows) == len(TOPICS) and all(
            set(row["Isr"].split(",")) == set(row["Replicas"].split(",")) for row in rows
        )

    def write(self, topic: str) -> int | None:
        """The offset of a new record with acks=all, or None if the ISR is too small."""
        printed = self.shell(
            f"kafka-verifiable-producer.sh {SERVER} --topic {topic} --acks -1 --max-messages 1"
        )
        if offset := re.search(r'"offset":(\d+)', printed):
            return int(offset[1])
        if "NotEnoughReplicasException" not in printed:
            sys.exit(f"FAILED: a write to {topic} has an unexpected result\n{printed}")
        return None

    def has_synced(self, broker: int, topic: str, offset: int) -> bool:
        """Whether the broker's next checkpoint has its recovery point after the offset."""
        file = self.scratch / str(broker) / "recovery-point-offset-checkpoint"
        later = time.time() + 0.5
        wait_for(f"a checkpoint of broker {broker}", lambda: file.stat().st_mtime > later)
        point = re.search(rf"^{topic} 0 (\d+)$", file.read_text(), re.MULTILINE)
        return point is not None and int(point[1]) > offset


def ask_risk(cluster: Cluster, highwater: Path, name: str) -> Any:
    """Describes the cluster in the folder `name`, and returns the report of `risk`."""
    wait_for("all replicas to be in sync", cluster.is_in_sync)
    (cluster.out / name).mkdir(exist_ok=True)
    for file, command in DESCRIPTIONS.items():
        cluster.shell(f"{command} > {name}/{file}.txt")
    program = shlex.quote(str(highwater))
    cluster.shell(f"{program} risk {name}/*.txt *.properties --json > {name}/risk.json")
    return json.loads((cluster.out / name / "risk.json").read_text())


def compare(cluster: Cluster, report: Any) -> dict[str, bool]:
    """Whether each setting in the report is true of Kafka. Stops brokers 1 and 2."""
    groups = {
        partition.removesuffix("-0"): group
        for group in report["groups"]
        for partition in group["partitions"]
    }
    replicas = {
        row["Topic"]: [int(broker) for broker in row["Replicas"].split(",")]
        for row in cluster.partitions()
    }
    checks = {}

    for topic in TOPICS:
        flush, offset = groups[topic]["flush"], cluster.write(topic)
        checks[f"{topic} takes a write, flush={flush}"] = offset is not None and flush == all(
            cluster.has_synced(broker, topic, offset) for broker in replicas[topic]
        )

    # Broker 3 leaves the ISR first, so it is no eligible leader replica.
    cluster.stop(3)
    cluster.stop(2)
    wait_for("an ISR of one", lambda: all(row["Isr"] == "1" for row in cluster.partitions()))
    refusing = [topic for topic in TOPICS if cluster.write(topic) is None]
    checks["inheriting refuses a write with an ISR of one"] = "inheriting" in refusing
    for topic in TOPICS:
        minimum = groups[topic]["min_insync_replicas"]
        must_refuse = min(minimum, len(replicas[topic])) > 1
        checks[f"{topic} has min_insync_replicas={minimum}"] = must_refuse == (topic in refusing)

    cluster.stop(1)
    cluster.start(3)
    for row in cluster.partitions():
        topic = row["Topic"]
        if 3 in replicas[topic]:
            unclean = groups[topic]["unclean_elections"]
            checks[f"{topic} has unclean_elections={unclean}"] = unclean == (row["Leader"] == "3")
    return checks


def apply(cluster: Cluster, report: Any) -> None:
    """Runs the printed commands, with the throttle that the manual allows."""
    for action in report["summary"]["actions"]:
        print(f"- applying: {action['words']}", flush=True)
        for command in action["commands"]:
            cluster.shell(command.replace("--execute", "--execute --throttle 10000000"))


def set_minimum_of_one(cluster: Cluster, topic: str) -> None:
    change = "--alter --add-config min.insync.replicas=1"
    cluster.shell(f"kafka-configs.sh {SERVER} {change} --topic {topic}")


def stays_offline(cluster: Cluster) -> bool:
    """Changes the minimum of one offline topic, and starts all brokers."""
    set_minimum_of_one(cluster, "inheriting")
    cluster.start(1, 2)

    def offline() -> list[str]:
        return [row["Topic"] for row in cluster.partitions() if row["Leader"] == "none"]

    wait_for("the other topics to have leaders", lambda: set(offline()) <= {"inheriting"})
    time.sleep(10)
    return offline() == ["inheriting"]


def run(cluster: Cluster, highwater: Path) -> dict[str, dict[str, bool]]:
    """The results of the checks before and after the remedies."""
    cluster.create()
    report = ask_risk(cluster, highwater, "before")
    before = compare(cluster, report)
    before["eligible leader replicas are off"] = not report["eligible_leader_replicas"]
    cluster.start(1, 2)
    wait_for("all replicas to be in sync", cluster.is_in_sync)

    apply(cluster, report)
    # For this topic, `risk` has no command until its minimum fits its one replica.
    set_minimum_of_one(cluster, "one-replica")
    apply(cluster, ask_risk(cluster, highwater, "between"))

    report = ask_risk(cluster, highwater, "after")
    described = "".join(file.read_text() for file in (cluster.out / "after").glob("*.txt"))
    after = compare(cluster, report)
    after["a throttle was set"] = "throttle limit was set" in cluster.transcript.read_text()
    after["no throttle remains"] = not re.search(
        r"throttled\.(replicas=\d|rate=10000000)", described
    )
    after["a new minimum leaves an offline partition without a leader"] = stays_offline(cluster)
    after["eligible leader replicas are on"] = report["eligible_leader_replicas"]
    after["no action remains"] = not report["summary"]["actions"]
    after["every group is usual"] = all(group["usual"] for group in report["groups"])
    return {"before": before, "after": after}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("highwater", type=Path, help="the program")
    parser.add_argument("jars", type=Path, help="the folder of Kafka's jars, with kafka-tools")
    parser.add_argument("out", type=Path, help="the folder for descriptions, reports and logs")
    options = parser.parse_args()
    options.out.mkdir(parents=True, exist_ok=True)
    # SIGTERM must end the nodes too.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with (
        tempfile.TemporaryDirectory() as scratch,
        closing(Cluster(options.jars.resolve(), options.out, Path(scratch))) as cluster,
    ):
        results = run(cluster, options.highwater.resolve())

    passed = failed = 0
    for when, checks in results.items():
        for claim, holds in checks.items():
            if holds:
                passed += 1
            else:
                failed += 1
                print(f"- NOT TRUE {when} the remedies: {claim}")
    print(f"Remedies on a running Kafka: {passed} checks passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
