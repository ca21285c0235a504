"""What a node's process holds besides the node: the variables of modules, and the time."""

import time
from collections import Counter, defaultdict
from collections.abc import Container, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any
from zlib import crc32

from ._cells import Container as Cell
from ._cells import assignable
from ._clock import SECOND, WALL
from ._code import definition
from ._encoding import SCALARS
from ._node import Node
from ._shared import Changes, Shared

READING = 10_000
"""The nanoseconds between two readings of a clock. No duration is 0, so code can divide by it."""
DAY = 86_400 * SECOND
YEAR = 366 * DAY
JUMPS = (0, SECOND // 50, SECOND, 20 * SECOND, 600 * SECOND, DAY, 40 * DAY, YEAR)
SKIPPED_MIN = max((time.time_ns() - WALL) // YEAR + 1, 1) * YEAR
"""Imports read the real clock, so a clock that jumps begins after the real date."""
SKIPPED_MAX = 5000 * YEAR
"""After this time, jumps get small, because dates end with the year 9999."""
ZEROED = (Counter, defaultdict)

Cause = tuple[str, str, bool]
"""The place of an input, the name that declares it harmless, and whether it is a clock."""


@dataclass
class Process:
    """With `moves`, it is an experiment in which the clock jumps and the counters are high."""

    changes: Changes = field(default_factory=dict)
    moves: Container[Cause] = ()
    elapsed: int = 0
    skipped: int = SKIPPED_MIN
    causes: dict[Cause, None] = field(default_factory=dict)
    """The clocks that it has read, and its counters."""
    has_news: bool = False
    """Whether its last step was the first of the program to change some variable."""
    luck: int = 0
    """Decides the moves. It depends on the node's steps alone, so that results repeat."""
    numbers: dict[tuple[int, Any], int] = field(default_factory=dict)
    counters: set[tuple[int, Any]] = field(default_factory=set)

    def read_clock(self, caller: tuple[str, str] | None) -> tuple[int, int]:
        """The elapsed and the skipped nanoseconds. Harmless code, without `caller`, skips none."""
        self.elapsed += READING
        if caller is None:
            return self.elapsed, 0
        cause = (*caller, True)
        self.causes[cause] = None
        if cause not in self.moves:
            return self.elapsed, 0
        jump = JUMPS[spread(crc32(b"%d" % self.elapsed, self.luck), len(JUMPS))]
        self.skipped += jump if self.skipped < SKIPPED_MAX else min(jump, 600 * SECOND)
        return self.elapsed, self.skipped

    def raise_counters(self, shared: Shared, node: Node) -> None:
        """Finds the integers that grow, and sets them near a constant of the code, a likely limit."""
        for cell, name, index, holder, key, value in integers(shared, self.changes, node):
            place = (id(holder), key)
            if value > self.numbers.get(place, first_value(cell, holder, key, value)):
                self.counters.add(place)
            if place in self.counters:
                cause = (definition(cell.file, name), name, False)
                self.causes[cause] = None
                if cause in self.moves:
                    luck = crc32(f"{name} {index}".encode(), self.luck)
                    value = shared.limits[spread(luck, len(shared.limits))]
                    (cell.assign if holder is cell else holder.__setitem__)(key, value)
            self.numbers[place] = value


def spread(luck: int, options: int) -> int:
    return (luck * 0x9E3779B1 >> 16) % options


def first_value(cell: Cell, holder: Any, key: Any, value: int) -> int:
    """An entry's value before the first step. A new entry has not grown, unless it began at 0."""
    if holder is cell:
        with suppress(LookupError):
            if type(first := cell.original[key]) is int:
                return first
    return 0 if isinstance(cell.live if holder is cell else holder, ZEROED) else value


def integers(shared: Shared, changes: Changes, node: Node) -> Iterator[Any]:
    """The integers in a node's changes, also inside the values that its steps have created."""
    # Attributes of the node are not shared state, even if a registry refers to them.
    skipped = {id(node), *map(id, getattr(node, "__dict__", {}).values())}

    def inside(cell: Cell, holder: Any, entries: Iterable[Any], depth: int) -> Iterator[Any]:
        for index, (name, key, value) in enumerate(entries):
            kind = type(value)
            if kind is int:
                yield cell, name, index, holder, key, value
            elif depth and kind not in SCALARS and id(value) not in skipped:
                if kind.__module__ in shared.code.modules or kind is SimpleNamespace:
                    value = getattr(value, "__dict__", value)
                if id(value) not in shared.cells:
                    parts = [(name, *it) for it in assignable(value)]
                    yield from inside(cell, value, parts, depth - 1)

    for cell, change in changes.items():
        yield from inside(cell, cell, cell.entries(change), 2)
