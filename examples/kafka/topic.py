"""A topic on a real cluster, with its clients."""

import contextlib
import logging
import time
from collections.abc import Callable
from typing import Any

import confluent_kafka as kafka
from cluster import BROKERS, Cluster
from confluent_kafka.admin import AdminClient
from confluent_kafka.cimpl import NewTopic

TOPIC_SETTINGS = {
    "min.insync.replicas": "2",
    "unclean.leader.election.enable": "false",
    "flush.messages": "1",
}
PRODUCER_SETTINGS = {
    "acks": "all",
    "retries": 0,
    "linger.ms": 0,
    "request.timeout.ms": 120_000,
    "socket.timeout.ms": 120_000,
}
RECORDS = ["v0", "v1", "v2", "v3"]
# Two records exceed one fetch of 1 MB, so a follower can reach the HW before the log end.
PADDING = b"." * 600_000
STARTED = time.monotonic()


def say(text: str) -> None:
    print(f"{time.monotonic() - STARTED:6.1f} {text}", flush=True)


def wait_for(event: str, condition: Callable[[], bool], seconds: float = 240) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s for {event}")
        time.sleep(0.05)


def marker(record: str) -> bytes:
    """The bytes that identify a record in a message or a segment."""
    return f"end of {record}".encode()


class Topic:
    """A new topic with one partition that broker 1 leads, and its clients."""

    def __init__(
        self, cluster: Cluster, name: str, settings: dict[str, str] = TOPIC_SETTINGS
    ) -> None:
        self.cluster = cluster
        self.name = name
        self.acknowledged: set[str] = set()
        self.client_settings: dict[str, Any] = {
            "bootstrap.servers": cluster.relays[3].address,
            "logger": logging.getLogger(),
        }
        self.admin = AdminClient(self.client_settings)
        self.producer = kafka.Producer(self.client_settings | PRODUCER_SETTINGS)
        topic = NewTopic(name, 1, replica_assignment=[BROKERS], config=settings)
        self.admin.create_topics([topic])[name].result(60)
        # The producer does not retry, so the brokers need time to create their replicas.
        time.sleep(4)

    def send(self, record: str) -> None:
        def report(error: kafka.KafkaError | None, message: kafka.Message) -> None:
            if error:
                raise kafka.KafkaException(error)
            say(f"{record} is acknowledged at offset {message.offset()}")
            self.acknowledged.add(record)

        value = PADDING + marker(record)
        self.producer.produce(self.name, key=record, value=value, partition=0, on_delivery=report)

    def wait_for_ack(self, record: str, seconds: float = 120) -> None:
        def is_acknowledged() -> bool:
            self.producer.poll(0)
            return record in self.acknowledged

        wait_for(f"the acknowledgement of {record}", is_acknowledged, seconds)

    def write(self, record: str) -> None:
        self.send(record)
        self.wait_for_ack(record)

    def wait_for_isr(self, isr: list[int], seconds: float = 240) -> None:
        def is_reached() -> bool:
            time.sleep(0.2)
            try:
                partition = self.admin.list_topics(self.name, 2).topics[self.name].partitions[0]
            except (kafka.KafkaException, KeyError):
                return False
            if sorted(partition.isrs) != isr:
                return False
            logs = {broker: self.on_disk(broker) for broker in self.cluster.brokers}
            say(f"leader {partition.leader}, ISR {isr}, logs {logs}")
            return True

        wait_for(f"the ISR {isr}", is_reached, seconds)

    def on_disk(self, broker: int) -> list[str]:
        try:
            segment = self.cluster.segment(broker, self.name)
        except FileNotFoundError:
            return []
        return [record for record in RECORDS if marker(record) in segment]

    def consume(self) -> list[str]:
        settings = self.client_settings | {"group.id": "none", "enable.auto.commit": False}
        with contextlib.closing(kafka.Consumer(settings)) as consumer:
            consumer.assign([kafka.TopicPartition(self.name, 0, 0)])
            return [(it.key() or b"").decode() for it in consumer.consume(len(RECORDS), 10)]
