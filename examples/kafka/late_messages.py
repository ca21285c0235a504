"""Two losses in which a leader forgets that a follower is joining the ISR."""

import time
from collections.abc import Callable

from cluster import BROKERS, Cluster
from relays import ALTER_PARTITION, BROKER_HEARTBEAT, FETCH, Message
from topic import Topic, marker, say, wait_for

# The gates at which messages wait.
FETCHES_OF_2 = "fetch requests of broker 2"
METADATA_TO_1 = "metadata records for broker 1"
EXPANSION = "the AlterPartition request that adds broker 2"
HEARTBEATS_OF_2 = "heartbeats of broker 2"
V2_TO_2 = "fetch responses with v2 for broker 2"
V2_TO_3 = "fetch responses with v2 for broker 3"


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


def with_control(race: Callable[[Topic, bool], bool], cluster: Cluster) -> Topic:
    """Runs a control, which loses nothing, and then the race."""
    say("CONTROL")
    control = Topic(cluster, "control")
    if race(control, False):
        raise RuntimeError("the control acknowledged v2 without broker 2")
    cluster.gates.closed.clear()
    control.wait_for_ack("v2")

    say("RACE")
    topic = Topic(cluster, "race")
    if race(topic, True):
        fail_over(topic)
    return topic
