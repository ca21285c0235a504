"""Races in which another broker leads for a moment, and then broker 1 leads again."""

import contextlib
import os
import time

import confluent_kafka as kafka
from cluster import BROKERS, Cluster
from false_eligibility import reassign
from late_messages import fail_over
from relays import BROKER_HEARTBEAT, FETCH, Message
from topic import Topic, say, wait_for

# The gates are named after the clients whose requests wait there.
METADATA_OF_1 = "raft-client-1"


class StallError(Exception):
    """The partition refuses writes for good, although all its brokers run."""


def fetches_of(broker: int) -> str:
    return f"broker-{broker}-fetcher-0"


def heartbeats_of(broker: int) -> str:
    return str(broker)


def gate_of(message: Message) -> str | None:
    is_held = message.is_request and message.api_key in (FETCH, BROKER_HEARTBEAT)
    return message.client_id if is_held else None


def hold(cluster: Cluster, *gates: str) -> None:
    cluster.gates.gate_of = gate_of
    cluster.gates.closed.update(gates)
    # A fetch that is waiting for records must expire first.
    time.sleep(2)


def lead_twice(topic: Topic, *, delays_metadata: bool) -> bool:
    """Returns whether broker 1 acknowledges v1 after broker 2 has truncated it."""
    cluster = topic.cluster
    topic.write("v0")
    reassign(topic, [3, 1, 2])
    hold(cluster, fetches_of(3))
    topic.send("v1")
    wait_for("v1 on broker 2", lambda: "v1" in topic.on_disk(2))
    # Its next request gets both elections in one response.
    hold(cluster, *[METADATA_OF_1] * delays_metadata)

    partition = kafka.TopicPartition(topic.name, 0)
    topic.admin.elect_leaders(kafka.ElectionType.PREFERRED, [partition]).result(20)
    wait_for("the truncation", lambda: "v1" not in topic.on_disk(2))
    say("broker 3 leads, and broker 2 has truncated v1")
    hold(cluster, fetches_of(2), heartbeats_of(3))
    topic.wait_for_isr([1, 2])

    cluster.gates.closed.discard(METADATA_OF_1)
    try:
        topic.wait_for_ack("v1", seconds=10)
    except (TimeoutError, kafka.KafkaException) as error:
        say(f"v1 is not acknowledged: {error}")
    cluster.gates.closed.remove(heartbeats_of(3))
    return "v1" in topic.acknowledged


def leader_again(cluster: Cluster) -> Topic:
    """The leader of the control topic learns of each election in time."""
    say("CONTROL")
    control = Topic(cluster, "control")
    if lead_twice(control, delays_metadata=False):
        raise RuntimeError("the control acknowledged v1 without broker 2")
    cluster.gates.closed.clear()
    control.wait_for_isr(BROKERS)

    say("RACE")
    race = Topic(cluster, "race")
    if lead_twice(race, delays_metadata=True):
        cluster.kill(1)
        cluster.gates.closed.clear()
        fail_over(race)
    return race


def crash_with_empty_epoch(topic: Topic, *, stalls_disk: bool) -> bool:
    """Returns whether both brokers are in the ISR again after their crashes."""
    cluster = topic.cluster
    reassign(topic, [1, 2])
    # The producer does not retry, so it must learn the new epoch first.
    time.sleep(2)
    topic.write("v0")
    hold(cluster, fetches_of(1), fetches_of(2))
    topic.send("v1")
    wait_for("v1 on broker 1", lambda: "v1" in topic.on_disk(1))
    hold(cluster, heartbeats_of(1))
    topic.wait_for_isr([2])
    hold(cluster, heartbeats_of(2))
    cluster.gates.closed.remove(heartbeats_of(1))
    topic.wait_for_isr([1])

    # Nobody reads this pipe, so it stands for a disk that is slow to take the file.
    next_epochs = cluster.folder / f"2/{topic.name}-0/leader-epoch-checkpoint.tmp"
    if stalls_disk:
        os.mkfifo(next_epochs)
    cluster.gates.closed.clear()
    topic.wait_for_isr([1, 2])
    cluster.kill(1)
    topic.wait_for_isr([2])
    cluster.kill(2)
    next_epochs.unlink(missing_ok=True)
    say("brokers 1 and 2 are killed")
    for broker in 1, 2:
        cluster.start(broker)
    with contextlib.suppress(TimeoutError):
        topic.wait_for_isr([1, 2], seconds=60)
        return True
    return False


def stale_epoch_file(cluster: Cluster) -> Topic:
    """In the control topic, broker 2 writes its epochs in time."""
    say("CONTROL")
    if not crash_with_empty_epoch(Topic(cluster, "control"), stalls_disk=False):
        raise RuntimeError("the control has not recovered")

    say("RACE")
    race = Topic(cluster, "race")
    if crash_with_empty_epoch(race, stalls_disk=True):
        return race
    lines = (cluster.folder / "1.log").read_text().splitlines()
    truncations = sum("race-0" in it and "Truncating to offset" in it for it in lines)
    if truncations <= 1:
        raise RuntimeError("the ISR is too small, but broker 1 is not in a loop")
    raise StallError(f"broker 1 has truncated v1 {truncations} times, and stays out of the ISR")
