"""Relays that delay whole messages of Kafka's protocol. They drop, change and reorder nothing."""

import contextlib
import socket
import struct
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from threading import Thread

HOST = "127.0.0.1"
FETCH = 1
ALTER_PARTITION = 56
BROKER_HEARTBEAT = 63
# API key, API version, correlation id, and the length of the client id that follows.
REQUEST_HEADER = struct.Struct(">hhih")


@dataclass(frozen=True)
class Message:
    """A request, or a response with the API key and client id of the connection's last request."""

    is_request: bool
    api_key: int
    client_id: str
    body: bytes


class Gates:
    """Holds each message for as long as its gate is in `closed`."""

    def __init__(self) -> None:
        self.closed: set[str] = set()
        self.gate_of: Callable[[Message], str | None] = lambda _: None

    def wait(self, message: Message) -> None:
        gate = self.gate_of(message)
        while gate in self.closed:
            time.sleep(0.005)


class Relay:
    """Listens at `address`, and forwards to a port of this machine."""

    def __init__(self, target: int, gates: Gates) -> None:
        self.target = target
        self.gates = gates
        self.server = socket.create_server((HOST, 0))
        self.address = f"{HOST}:{self.server.getsockname()[1]}"
        Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            client, _ = self.server.accept()
            Thread(target=self.serve, args=(client,), daemon=True).start()

    def serve(self, client: socket.socket) -> None:
        with (
            client,
            contextlib.suppress(OSError),
            socket.create_connection((HOST, self.target)) as node,
        ):
            connection = Connection(self.gates)
            responses = Thread(target=connection.forward, args=(node, client, False), daemon=True)
            responses.start()
            connection.forward(client, node, True)
            responses.join()


@dataclass
class Connection:
    """Remembers the header of the last request, because responses lack these fields."""

    gates: Gates
    api_key: int = -1
    client_id: str = ""

    def forward(self, source: socket.socket, sink: socket.socket, is_request: bool) -> None:
        with contextlib.suppress(OSError):
            for body in frames(source):
                if is_request:
                    self.api_key, _, _, length = REQUEST_HEADER.unpack_from(body)
                    start = REQUEST_HEADER.size
                    self.client_id = body[start : start + length].decode()
                self.gates.wait(Message(is_request, self.api_key, self.client_id, body))
                sink.sendall(len(body).to_bytes(4, "big") + body)
        for end in source, sink:
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


def frames(source: socket.socket) -> Iterator[bytes]:
    """Each complete message, without its length."""
    with source.makefile("rb") as stream:
        while len(head := stream.read(4)) == 4:
            length = int.from_bytes(head, "big")
            if len(body := stream.read(length)) == length:
                yield body
