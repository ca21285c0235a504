"""First drafts of a log on one node. Usage: drafts.py CLASS

At its end, a process takes a moment, and then writes the file `ended`.
"""

import sys
import time
import uuid
from pathlib import Path

from highwater import Log, Node, serve


class Correct(Node):
    def start(self, disk: list[int] | None) -> None:
        self.log = disk or []

    def write(self, value: int) -> None:
        self.log.append(value)
        self.save(self.log)
        self.sync()
        self.acknowledge(value)

    def read(self, read: int) -> None:
        self.answer_log(read, self.log)

    def view(self) -> Log:
        return Log(1, [(1, it) for it in self.log], len(self.log), leads=True)


class Traced(Correct):
    """It has an id for its logger, which affects nothing."""

    def start(self, disk: list[int] | None) -> None:
        super().start(disk)
        self.trace_id = uuid.uuid4().hex


class TracedAndStale(Traced):
    def read(self, read: int) -> None:
        self.answer_log(read, self.log[:-1])


class TracedOnDisk(Traced):
    def read(self, read: int) -> None:
        self.save([*self.log, self.trace_id])
        self.save(self.log)
        self.sync()
        super().read(read)


class Endless(Correct):
    """It commits a write twice, and never answers, so its recovery takes a million steps."""

    def write(self, value: int) -> None:
        self.log += [value, value]
        self.again()

    def again(self) -> None:
        with Path("timeouts").open("a") as timeouts:
            timeouts.write(".")
        self.set_timer("again", 1)


serve(
    globals()[sys.argv[1]],
    "draft",
    nodes=1,
    rules={"harmless": "Nothing needs it"} if sys.argv[1] == "Correct" else {},
    excepted={"stale-epoch-rejection": "one epoch"},
    recovery_ticks=1_000_000,
)
time.sleep(0.1)
Path("ended").touch()
