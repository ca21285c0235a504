"""What a node's process holds besides the node: the variables of modules, and the time."""

import time
from collections.abc import Container
from dataclasses import dataclass, field
from typing import Any
from zlib import crc32

from ._clock import SECOND, WALL
from ._shared import Changes

READING = 10_000
"""The nanoseconds between two readings of a clock. No duration is 0, so code can divide by it."""
DAY = 86_400 * SECOND
YEAR = 366 * DAY
JUMPS = (0, SECOND // 50, SECOND, 20 * SECOND, 600 * SECOND, DAY, 40 * DAY, YEAR)
SKIPPED_MIN = max((time.time_ns() - WALL) // YEAR + 1, 1) * YEAR
"""Files and earlier imports have real times, so a clock that jumps begins after the real date."""
SKIPPED_MAX = 5000 * YEAR
"""After this time, jumps get small, because dates end with the year 9999."""

Cause = tuple[str, str, bool]
"""The place of an input, the name that declares it harmless, and whether it is a clock."""


@dataclass
class Process:
    """With `moves`, it is an experiment in which the clock jumps and the counters are high."""

    changes: Changes = field(default_factory=dict)
    moves: Container[Cause] = ()
    elapsed: int = 0
    skipped: int = SKIPPED_MIN
    has_read_clock: bool = False
    causes: dict[Cause, None] = field(default_factory=dict)
    """The clocks that it has read, and its counters."""
    has_news: bool = False
    """Whether its last step was the first of the program to change some variable."""
    luck: int = 0
    """Decides the moves. It depends on the node's steps alone, so that results repeat."""
    numbers: dict[tuple[int, Any], float] = field(default_factory=dict)
    """The last value of each number in its variables."""
    counters: set[tuple[int, Any]] = field(default_factory=set)
    """The numbers that have grown."""

    def read_clock(self, caller: tuple[str, str] | None) -> tuple[int, int]:
        """The elapsed and the skipped nanoseconds. Harmless code, without `caller`, skips none."""
        self.elapsed += READING
        self.has_read_clock = True
        if caller is None:
            return self.elapsed, 0
        cause = (*caller, True)
        self.causes[cause] = None
        if cause not in self.moves:
            return self.elapsed, 0
        jump = JUMPS[self.draw(f"{self.elapsed}", len(JUMPS))]
        # Round jumps would keep the time of day.
        jump += self.draw(f"{self.elapsed} more", 1000) * jump // 1000
        self.skipped += jump if self.skipped < SKIPPED_MAX else min(jump, 600 * SECOND)
        return self.elapsed, self.skipped

    def draw(self, purpose: str, options: int) -> int:
        return (crc32(purpose.encode(), self.luck) * 0x9E3779B1 >> 16) % options
