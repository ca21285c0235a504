"""Show on real processes that Kafka loses an acknowledged record.

docs/reference/kafka-losses.md explains each race.
Needs Java and `pip install confluent-kafka`.
Exit codes: 0 if nothing is lost, 1 for a loss or a stall, 2 for bad input, 3 if inconclusive.
"""

import argparse
import contextlib
import logging
import signal
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

import confluent_kafka as kafka
from cluster import CONTROLLER, NODES, SPARE, Cluster
from false_eligibility import moved_replica, raised_minimum, removed_replica, unregistered_fetch
from late_messages import retry_expansion, shrink_and_expand, with_control
from short_leadership import StallError, leader_again, stale_epoch_file
from topic import Topic, say, wait_for

RACES: dict[str, Callable[[Cluster], Topic]] = {
    "late-metadata": partial(with_control, shrink_and_expand),
    "late-request": partial(with_control, retry_expansion),
    "raised-minimum": raised_minimum,
    "unregistered-fetch": unregistered_fetch,
    "removed-replica": removed_replica,
    "moved-replica": moved_replica,
    "leader-again": leader_again,
    "stale-epoch-file": stale_epoch_file,
}


def lost_records(cluster: Cluster, name: str) -> list[str]:
    for node in cluster.nodes:
        # That broker must restart within its session, which a busy machine misses with 9 s.
        cluster.format(node, 45 if name == "unregistered-fetch" else 9)
    for node in cluster.nodes:
        cluster.start(node)
    for node in cluster.nodes:
        wait_for("the start", partial(cluster.has_logged, node, "Kafka Server started"))

    topic = RACES[name](cluster)
    say(f"a consumer reads {topic.consume()}")
    is_unclean = cluster.has_logged(CONTROLLER, "unclean election")
    say(f"the controller has logged {'an' if is_unclean else 'no'} unclean election")
    return sorted(topic.acknowledged.difference(*map(topic.on_disk, cluster.brokers)))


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
                f"{jars}: no {pattern}; get the jars as docs/reference/kafka-losses.md shows"
            )
    try:
        folder.mkdir(parents=True)
    except OSError as error:
        parser.error(f"{folder}: {error.strerror}; name a new folder")

    logging.disable()
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    nodes = [*NODES, SPARE] if arguments.race == "moved-replica" else NODES
    try:
        with contextlib.closing(Cluster(jars, folder.resolve(), nodes)) as cluster:
            lost = lost_records(cluster, arguments.race)
    except StallError as error:
        say(f"STALLED: {error}")
        return 1
    except (OSError, RuntimeError, subprocess.SubprocessError, kafka.KafkaException) as error:
        say(f"INCONCLUSIVE: {error}; see {folder}/*.log")
        return 3
    say(f"LOST: {lost[0]} was acknowledged, and no broker has it" if lost else "nothing is lost")
    return int(bool(lost))


if __name__ == "__main__":
    sys.exit(main())
