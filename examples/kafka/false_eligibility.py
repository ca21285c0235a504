"""Four losses in which the controller takes broker 2 for complete, and elects it cleanly."""

import contextlib
import os
import subprocess
import time
from pathlib import Path

from cluster import BROKERS, SPARE, Cluster
from confluent_kafka.admin._config import AlterConfigOpType, ConfigEntry, ConfigResource
from relays import ALTER_PARTITION, BROKER_HEARTBEAT, FETCH, Message
from topic import TOPIC_SETTINGS, Topic, say, wait_for

FETCHES_OF_2 = "fetch requests of broker 2"
METADATA_TO_1 = "metadata records for broker 1"
ISR_REQUESTS = "AlterPartition requests"


class Schedule:
    """Assigns messages to gates."""

    def __init__(self, cluster: Cluster) -> None:
        self.has_isr_request = False
        cluster.gates.gate_of = self.gate_of

    def gate_of(self, message: Message) -> str | None:
        if message.is_request and message.api_key == ALTER_PARTITION:
            self.has_isr_request = True
            return ISR_REQUESTS
        if message.is_request and message.api_key == BROKER_HEARTBEAT:
            return f"heartbeats of {message.client_id}"
        gates = {
            ("broker-2-fetcher-0", True): FETCHES_OF_2,
            ("raft-client-1", False): METADATA_TO_1,
        }
        return (
            gates.get((message.client_id, message.is_request)) if message.api_key == FETCH else None
        )


def hold_broker_2(cluster: Cluster) -> None:
    cluster.gates.closed.add(FETCHES_OF_2)
    # Its fetch that waits at the leader must expire first.
    time.sleep(2)


def raise_minimum(topic: Topic) -> None:
    entry = ConfigEntry("min.insync.replicas", "3", incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource("topic", topic.name, incremental_configs=[entry])
    topic.admin.incremental_alter_configs([resource])[resource].result(20)
    say(f"min.insync.replicas of {topic.name} is 3")


def raised_minimum(cluster: Cluster) -> Topic:
    """The leader of the control topic learns its new minimum in time."""
    closed, schedule = cluster.gates.closed, Schedule(cluster)
    control, race = topics = Topic(cluster, "control"), Topic(cluster, "race")
    for topic in topics:
        topic.write("v0")
    closed.add(ISR_REQUESTS)
    hold_broker_2(cluster)
    for topic in topics:
        topic.send("v1")
    wait_for("v1 on broker 3", lambda: all("v1" in it.on_disk(3) for it in topics))
    raise_minimum(control)
    wait_for("the removal of broker 2", lambda: schedule.has_isr_request)

    closed.add(METADATA_TO_1)
    raise_minimum(race)
    closed.remove(ISR_REQUESTS)
    with contextlib.suppress(TimeoutError):
        race.wait_for_ack("v1", 20)
    closed.remove(METADATA_TO_1)
    control.wait_for_isr([1, 3])
    with contextlib.suppress(TimeoutError):
        control.wait_for_ack("v1", 4)
        raise RuntimeError("the control acknowledged v1 without broker 2")

    closed.update(["heartbeats of 1", "heartbeats of 3"])
    race.wait_for_isr([2])
    closed.clear()
    race.wait_for_isr(BROKERS)
    return race


def unregistered_fetch(cluster: Cluster) -> Topic:
    """The topic never syncs, as by default. A cut segment stands for the one power loss."""
    closed, race = cluster.gates.closed, Topic(cluster, "race", {"min.insync.replicas": "2"})
    schedule = Schedule(cluster)
    race.write("v0")
    size = len(cluster.segment(2, race.name))
    hold_broker_2(cluster)
    race.write("v1")
    race.wait_for_isr([1, 3])

    cluster.kill(2)
    schedule.has_isr_request = False
    closed.add(ISR_REQUESTS)
    closed.remove(FETCHES_OF_2)
    cluster.start(2)
    wait_for("the expansion", lambda: schedule.has_isr_request)
    if not cluster.has_logged(2, "DUPLICATE_BROKER"):
        raise RuntimeError("broker 2 did not restart within its session")
    say("broker 2 is not registered, and the leader asks to add it")

    cluster.kill(2)
    os.truncate(cluster.folder / f"2/{race.name}-0/{0:020}.log", size)
    say("broker 2 has lost power")
    closed.add(FETCHES_OF_2)
    (cluster.folder / "2.log").rename(cluster.folder / "2-earlier.log")
    cluster.start(2)
    wait_for("broker 2", lambda: cluster.has_logged(2, "Kafka Server started"))
    closed.remove(ISR_REQUESTS)
    race.wait_for_isr(BROKERS)

    cluster.stop(1)
    race.wait_for_isr([2, 3])
    closed.clear()
    cluster.start(1)
    race.wait_for_isr(BROKERS)
    return race


def reassign(topic: Topic, replicas: list[int]) -> None:
    tool, server = Path(__file__).with_name("Reassign.java"), topic.cluster.relays[2].address
    command = [*topic.cluster.java, str(tool), server, topic.name, *map(str, replicas)]
    subprocess.run(command, check=True, capture_output=True, timeout=120)
    say(f"the partition is reassigned to {replicas}")


def removed_replica(cluster: Cluster) -> Topic:
    """Every stop is clean. Held fetches stand for the time that the copy of a large log takes."""
    race = Topic(cluster, "race", TOPIC_SETTINGS | {"min.insync.replicas": "3"})
    race.write("v0")
    reassign(race, [1, 3])
    wait_for("the deletion", lambda: not (cluster.folder / f"2/{race.name}-0").exists())
    cluster.stop(3)
    say("broker 3 has stopped")
    Schedule(cluster)
    hold_broker_2(cluster)
    reassign(race, BROKERS)
    cluster.stop(1)
    say("broker 1 has stopped")
    cluster.gates.closed.clear()
    for broker in 1, 3:
        cluster.start(broker)
    race.wait_for_isr(BROKERS)
    return race


def moved_replica(cluster: Cluster) -> Topic:
    """Like `removed_replica`, but with the usual minimum, and always three replicas."""
    race = Topic(cluster, "race")
    race.write("v0")
    for broker in 1, 3:
        cluster.stop(broker)
    say("brokers 1 and 3 have stopped")
    reassign(race, [1, 3, SPARE])
    # Before 4.3, the move waits for the stopped brokers.
    wait_for("the move", lambda: not (cluster.folder / f"2/{race.name}-0").exists(), 60)
    race.wait_for_isr([SPARE])
    Schedule(cluster)
    hold_broker_2(cluster)
    reassign(race, [2, 3, SPARE])
    cluster.stop(SPARE)
    say(f"broker {SPARE} has stopped")
    cluster.gates.closed.clear()
    for broker in 1, 3, SPARE:
        cluster.start(broker)
    race.wait_for_isr([2, 3, SPARE])
    wait_for("the deletion", lambda: not (cluster.folder / f"1/{race.name}-0").exists())
    return race
