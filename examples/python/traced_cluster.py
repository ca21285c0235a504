"""Tests a cluster that is one object: runs random operations on it, and prints a trace.

    python3 traced_cluster.py --seed 1 > run.jsonl
    highwater validate trace run.jsonl

Put your own class in place of `Cluster`, and adapt `Tracer`. The cluster itself logs nothing.
"""

import argparse
import json
import random
from dataclasses import dataclass, field
from typing import NamedTuple


class Record(NamedTuple):
    epoch: int
    value: int


@dataclass
class Replica:
    log: list[Record] = field(default_factory=list)
    is_up: bool = True


class Cluster:
    """The code under test. Its leader copies each record to the ISR at once."""

    def __init__(self, has_bug: bool) -> None:
        self.replicas = {name: Replica() for name in "abc"}
        self.leader, self.epoch, self.hw = "a", 0, 0
        self.isr, self.min_insync = set(self.replicas), 2
        self.has_bug = has_bug

    def write(self, value: int) -> bool:
        if not self.replicas[self.leader].is_up or len(self.isr) < self.min_insync:
            return False
        for name in self.isr:
            self.replicas[name].log.append(Record(self.epoch, value))
        self.hw += 1
        return True

    def read(self) -> int | None:
        """Returns the last committed value, or None without a leader or a value."""
        leader = self.replicas[self.leader]
        return leader.log[-1].value if leader.is_up and leader.log else None

    def crash(self, name: str) -> None:
        self.replicas[name].is_up = False
        if name != self.leader:
            self.isr.discard(name)

    def restart(self, name: str) -> None:
        self.replicas[name].is_up = True

    def catch_up(self, name: str) -> None:
        if self.replicas[name].is_up and self.replicas[self.leader].is_up:
            self.replicas[name].log = list(self.replicas[self.leader].log)
            self.isr.add(name)

    def elect(self, name: str) -> None:
        if self.replicas[name].is_up and (name in self.isr or self.has_bug):
            self.leader, self.epoch = name, self.epoch + 1
            self.isr = {it for it in self.isr if self.replicas[it].is_up} | {name}


def emit(event: str, **fields: object) -> None:
    print(json.dumps({"event": event, **fields}))


class Tracer:
    """Calls the cluster, and prints what each call has changed."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.replicas = {name: Replica() for name in cluster.replicas}
        self.epoch, self.hw, self.isr = cluster.epoch, cluster.hw, set(cluster.isr)
        first_line = {
            "format": "highwater-trace/1",
            "nodes": list(cluster.replicas),
            "min_insync_replicas": cluster.min_insync,
            "leader": cluster.leader,
            "epoch": cluster.epoch,
            "tells_steps": True,
            "tells_commits": True,
        }
        print(json.dumps(first_line))

    def write(self, value: int) -> None:
        # Values are unique, so each is also the number of its write.
        emit("write", write=value, value=value, ack="ALL_ISR")
        is_accepted = self.cluster.write(value)
        self.emit_changes()
        if is_accepted:
            emit("ack", write=value, accepted=True)
        else:
            emit("refuse", write=value)

    def read(self) -> None:
        cluster = self.cluster
        if (value := cluster.read()) is not None:
            emit("read", level="LINEARIZABLE", node=cluster.leader, end=cluster.hw, value=value)

    def emit_changes(self) -> None:
        cluster = self.cluster
        if cluster.epoch != self.epoch:
            emit("elect", node=cluster.leader, epoch=cluster.epoch)
        if cluster.isr != self.isr:
            emit("isr", isr=sorted(cluster.isr), node=cluster.leader, epoch=cluster.epoch)
        for name, new in cluster.replicas.items():
            old = self.replicas[name]
            if new.is_up != old.is_up:
                emit("restart" if new.is_up else "crash", node=name)
            kept = len(old.log)
            while old.log[:kept] != new.log[:kept]:
                kept -= 1
            if kept < len(old.log):
                emit("truncate", node=name, end=kept)
            for offset, (epoch, value) in enumerate(new.log[kept:], kept):
                emit("append", node=name, offset=offset, epoch=epoch, value=value, write=value)
            self.replicas[name] = Replica(list(new.log), new.is_up)
        if cluster.hw != self.hw:
            # Not `hw`, which is a node's own, and so may be lower at a new leader.
            emit("commit", end=cluster.hw)
        self.epoch, self.hw, self.isr = cluster.epoch, cluster.hw, set(cluster.isr)


def main() -> None:
    parser = argparse.ArgumentParser(description="Print the trace of a random run")
    parser.add_argument("--seed", type=int, default=0, help="draw the operations from this number")
    parser.add_argument("--steps", type=int, default=200, help="run this many operations")
    parser.add_argument("--bug", action="store_true", help="elect replicas outside the ISR too")
    options = parser.parse_args()

    rng, cluster = random.Random(options.seed), Cluster(options.bug)
    tracer = Tracer(cluster)
    calls = [cluster.crash, cluster.restart, cluster.catch_up, cluster.elect]
    for step in range(options.steps):
        draw = rng.random()
        if draw < 0.3:
            tracer.write(step)
        elif draw < 0.4:
            tracer.read()
        else:
            rng.choice(calls)(rng.choice(list(cluster.replicas)))
            tracer.emit_changes()
        emit("step")


if __name__ == "__main__":
    main()
