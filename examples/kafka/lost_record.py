"""Show on four real processes that Kafka loses an acknowledged record with safe settings.

docs/reference/kafka.md explains both races. A control run, which loses nothing, comes first.
Needs Java and `pip install confluent-kafka`.
Exit codes: 0 if nothing is lost, 1 if the record is lost, 2 for bad input, 3 if inconclusive.
"""

import argparse
import contextlib
import logging
import signal
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import confluent_kafka as kafka
from cluster import BROKERS, CONTROLLER, NODES, Cluster
from confluent_kafka.admin import AdminClient
from confluent_kafka.cimpl import NewTopic
from relays import ALTER_PARTITION, BROKER_HEARTBEAT, FETCH, Message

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

# The gates at which messages wait.
FETCHES_OF_2 = "fetch requests of broker 2"
METADATA_TO_1 = "metadata records for broker 1"
EXPANSION = "the AlterPartition request that adds broker 2"
HEARTBEATS_OF_2 = "heartbeats of broker 2"
V2_TO_2 = "fetch responses with v2 for broker 2"
V2_TO_3 = "fetch responses with v2 for broker 3"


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

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster = cluster
        self.name = name
        self.acknowledged: set[str] = set()
        self.client_settings: dict[str, Any] = {
            "bootstrap.servers": cluster.relays[3].address,
            "logger": logging.getLogger(),
        }
        self.admin = AdminClient(self.client_settings)
        self.producer = kafka.Producer(self.client_settings | PRODUCER_SETTINGS)
        topic = NewTopic(name, 1, replica_assignment=[BROKERS], config=TOPIC_SETTINGS)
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

    def wait_for_isr(self, isr: list[int]) -> None:
        def is_reached() -> bool:
            time.sleep(0.2)
            try:
                partition = self.admin.list_topics(self.name, 2).topics[self.name].partitions[0]
            except (kafka.KafkaException, KeyError):
                return False
            if sorted(partition.isrs) != isr:
                return False
            logs = {broker: self.on_disk(broker) for broker in BROKERS}
            say(f"leader {partition.leader}, ISR {isr}, logs {logs}")
            return True

        wait_for(f"the ISR {isr}", is_reached)

    def on_disk(self, broker: int) -> list[str]:
        segment = self.cluster.segment(broker, self.name)
        return [record for record in RECORDS if marker(record) in segment]

    def consume(self) -> list[str]:
        settings = self.client_settings | {"group.id": "none", "enable.auto.commit": False}
        with contextlib.closing(kafka.Consumer(settings)) as consumer:
            consumer.assign([kafka.TopicPartition(self.name, 0, 0)])
            return [(it.key() or b"").decode() for it in consumer.consume(len(RECORDS), 10)]


class Schedule:
    """Assigns messages to gates."""

    def __init__(self, delays_metadata: bool) -> None:
        self.delays_metadata = delays_metadata
        self.isr_requests = 0

    def gate_of(self, message: Message) -> str | None:
        if message.is_request and message.api_key == ALTER_PARTITION:
            self.isr_requests += 1
            return EXPANSION if self.isr_requests == 2 else None
        if message.is_request and (message.api_key, message.client_id) == (BROKER_HEARTBEAT, "2"):
            return HEARTBEATS_OF_2
        if message.api_key != FETCH:
            return None
        match message.client_id, message.is_request:
            case "broker-2-fetcher-0", True:
                return FETCHES_OF_2
            case "raft-client-1", False if self.delays_metadata and self.isr_requests > 0:
                return METADATA_TO_1
            case "broker-2-fetcher-0", False if marker("v2") in message.body:
                return V2_TO_2
            case "broker-3-fetcher-0", False if marker("v2") in message.body:
                return V2_TO_3
        return None


def shrink_and_expand(topic: Topic, delays_metadata: bool) -> bool:
    """Runs steps 1 to 4. Returns whether v2 is acknowledged although ISR member 2 lacks it."""
    cluster, gates, schedule = topic.cluster, topic.cluster.gates, Schedule(delays_metadata)

    def deliver_metadata() -> None:
        gates.closed.remove(METADATA_TO_1)
        # Kafka logs this after it has applied a record of the same leader epoch.
        line = f"Skipped the become-leader state change for {topic.name}-0"
        wait_for("the metadata record", lambda: cluster.has_logged(1, line))
        say("the leader has the metadata record of the removal")

    topic.write("v0")
    gates.gate_of = schedule.gate_of
    gates.closed.update([FETCHES_OF_2, METADATA_TO_1, EXPANSION, V2_TO_2, V2_TO_3])
    # The fetch of broker 2 that waits at the leader must expire first.
    time.sleep(2)
    topic.write("v1")
    say("broker 2 has lagged, and the leader has removed it from the ISR")
    if not delays_metadata:
        deliver_metadata()

    topic.send("v2")
    wait_for("v2 on the leader", lambda: "v2" in topic.on_disk(1))
    gates.closed.remove(FETCHES_OF_2)
    wait_for(EXPANSION, lambda: schedule.isr_requests > 1)
    say("broker 2 has reached the HW, and the leader asks to add it")
    if delays_metadata:
        deliver_metadata()

    gates.closed.remove(V2_TO_3)
    try:
        topic.wait_for_ack("v2", seconds=4)
    except TimeoutError:
        say("v2 is not acknowledged without broker 2")
    gates.closed.remove(EXPANSION)
    topic.wait_for_isr(BROKERS)
    return "v2" in topic.acknowledged


def retry_expansion(topic: Topic, fences_follower: bool) -> bool:
    """Lets a retry overtake the expansion. Returns whether v2 is acknowledged without broker 2."""
    gates, schedule = topic.cluster.gates, Schedule(delays_metadata=False)

    def wait_for_brokers(brokers: list[int]) -> None:
        def is_reached() -> bool:
            time.sleep(0.2)
            return sorted(topic.admin.list_topics(topic.name, 10).brokers) == brokers

        wait_for(f"the unfenced brokers {brokers}", is_reached)
        say(f"the unfenced brokers are {brokers}")

    topic.write("v0")
    gates.gate_of = schedule.gate_of
    gates.closed.update([FETCHES_OF_2, EXPANSION, V2_TO_2])
    # The fetch of broker 2 that waits at the leader must expire first.
    time.sleep(2)
    topic.write("v1")
    topic.wait_for_isr([1, 3])
    gates.closed.remove(FETCHES_OF_2)
    wait_for(EXPANSION, lambda: schedule.isr_requests > 1)
    say("broker 2 has reached the HW, and the leader asks to add it")
    if fences_follower:
        gates.closed.add(HEARTBEATS_OF_2)
        wait_for_brokers([1, 3])
    wait_for("the retry", lambda: schedule.isr_requests > 2)
    say("the request has timed out, and the leader has sent it again")

    topic.send("v2")
    try:
        topic.wait_for_ack("v2", seconds=4)
    except TimeoutError:
        say("v2 is not acknowledged without broker 2")
    gates.closed.discard(HEARTBEATS_OF_2)
    wait_for_brokers(BROKERS)
    gates.closed.remove(EXPANSION)
    topic.wait_for_isr(BROKERS)
    return "v2" in topic.acknowledged


# Each takes a topic, and whether to run the race or its control.
RACES = {"late-metadata": shrink_and_expand, "late-request": retry_expansion}


def fail_over(topic: Topic) -> None:
    """Runs step 5, and brings the old leader back."""
    cluster = topic.cluster
    cluster.kill(1)
    say("broker 1 is killed")
    topic.wait_for_isr([2, 3])
    topic.write("v3")
    cluster.gates.closed.clear()
    cluster.start(1)
    topic.wait_for_isr(BROKERS)
    say(f"a consumer reads {topic.consume()}")
    is_unclean = cluster.has_logged(CONTROLLER, "unclean election")
    say(f"the controller has logged {'an' if is_unclean else 'no'} unclean election")


def loses_record(cluster: Cluster, name: str) -> bool:
    for node in NODES:
        cluster.format(node)
    for node in NODES:
        cluster.start(node)
    wait_for("the start", lambda: all(cluster.has_logged(n, "Kafka Server started") for n in NODES))

    say("CONTROL")
    control = Topic(cluster, "control")
    if RACES[name](control, False):
        raise RuntimeError("the control acknowledged v2 without broker 2")
    cluster.gates.closed.clear()
    control.wait_for_ack("v2")

    say(f"RACE: {name}")
    race = Topic(cluster, "race")
    if not RACES[name](race, True):
        return False
    fail_over(race)
    return not any("v2" in race.on_disk(broker) for broker in BROKERS)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("jars", type=Path, help="the jars of crates/kafka-driver/pom.xml")
    parser.add_argument("folder", type=Path, help="a new folder for the nodes' data and output")
    parser.add_argument("--race", choices=RACES, default="late-metadata", help="the race to run")
    arguments = parser.parse_args()
    jars, folder = arguments.jars, arguments.folder
    # The script reads the nodes' output, which slf4j-simple writes without any configuration.
    for pattern in "kafka_*.jar", "slf4j-simple-*.jar":
        if not any(jars.glob(pattern)):
            parser.error(
                f"{jars}: no {pattern}; get the jars with Maven, as docs/reference/kafka.md shows"
            )
    try:
        folder.mkdir(parents=True)
    except OSError as error:
        parser.error(f"{folder}: {error.strerror}; name a new folder")

    logging.disable()
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    try:
        with contextlib.closing(Cluster(jars, folder.resolve())) as cluster:
            is_lost = loses_record(cluster, arguments.race)
    except (OSError, RuntimeError, kafka.KafkaException) as error:
        say(f"INCONCLUSIVE: {error}; see {folder}/*.log")
        return 3
    say("LOST: v2 was acknowledged, and no broker has it" if is_lost else "nothing is lost")
    return int(is_lost)


if __name__ == "__main__":
    sys.exit(main())
