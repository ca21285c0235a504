"""`unruly.py HABIT [STEPS MESSAGES]`: nodes that make much work. Each step adds a byte to `steps`."""

import glob
import os
import sys
import time
from typing import Any

from highwater import Node, serve

HABIT = sys.argv[1]
STEPS = os.open("steps", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
# Steps of a known length turn a limit of time into one of steps, however busy the machine is.
SECONDS = {"election": 0.002, "growth": 0.002, "slow": 0.05}.get(HABIT, 0)


def count_step() -> None:
    os.write(STEPS, b".")
    if SECONDS:
        time.sleep(SECONDS)
    elif os.path.exists("shrink-slowly") and glob.glob("findings/*.json"):
        time.sleep(0.05)


class Unruly(Node):
    def start(self, disk: Any) -> None:
        self.number, self.log, self.open = 0, [], []
        self.set_timer("tick", 1)
        if SECONDS:
            # Clients wait for it, so recovery has millions of steps.
            self.set_timer("idle", 60_000)

    def idle(self) -> None:
        self.set_timer("idle", 60_000)

    def tell(self, kind: str, copies: int, **fields: int) -> None:
        for _ in range(copies):
            self.number += 1
            self.broadcast(kind, number=self.number, **fields)

    def tick(self) -> None:
        count_step()
        self.set_timer("tick", 1)
        if HABIT == "growth":
            self.log.append(0)
            self.save(self.log)
        elif HABIT in ("election", "slow", "stall"):
            self.tell("vote", 1)
        elif HABIT == "storm":
            self.tell("echo", 8)
        elif self.id == 1 and not self.number:
            self.tell(*{"burst": ("vote", 900), "window": ("echo", 150)}.get(HABIT, ("rumor", 1)))

    def on_vote(self, sender: int, number: int) -> None:
        count_step()

    def on_echo(self, sender: int, number: int) -> None:
        count_step()
        self.tell("echo", 1)

    def on_rumor(self, sender: int, number: int, hops: int = 10) -> None:
        count_step()
        self.tell("rumor", 2 if hops else 0, hops=hops - 1)

    def write(self, value: int) -> None:
        if HABIT in ("burst", "window", "gossip", "storm"):
            self.open.append(value)
            self.set_timer(f"answer_{value}", 20)

    def timeout(self, name: str) -> None:
        if name.startswith("answer"):
            self.acknowledge(self.open.pop(0))
        else:
            super().timeout(name)


serve(
    Unruly,
    "unruly",
    nodes=2,
    claims=["without-reads"],
    steps=(8, 8),
    recovery_budget=(int(sys.argv[2]), int(sys.argv[3])) if sys.argv[2:] else None,
)
