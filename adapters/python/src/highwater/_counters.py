"""Finds the numbers and lengths that grow in shared variables, and raises the numbers for a twin."""

from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import count
from types import SimpleNamespace
from typing import Any, NamedTuple

from ._cells import CONTAINERS, Cell, Count, Namespace, assignable, is_count
from ._code import definition
from ._encoding import SCALARS
from ._node import Node
from ._process import Process
from ._shared import Changes, Shared

LENGTH = object()
"""The key that stands for the length of a container."""


class Number(NamedTuple):
    cell: Cell
    name: str
    holder: Any
    """The cell itself, or a value in it that a step has created."""
    key: Any
    value: float
    step: float | None = None
    """The step, if the value is the position of an `itertools.count`."""


def numbers(shared: Shared, changes: Changes, node: Node) -> Iterator[Number]:
    """The numbers in a node's changes, also inside the values that its steps have created."""
    # Attributes of the node are not shared state, even if a registry refers to them.
    skipped = {id(node), *map(id, getattr(node, "__dict__", {}).values())}

    def inside(cell: Cell, holder: Any, entries: Iterable[Any], depth: int) -> Iterator[Number]:
        for name, key, value in entries:
            kind = type(value)
            if kind is int or kind is float:
                yield Number(cell, name, holder, key, value)
            elif is_count(value):
                counter = Count(value)
                yield Number(cell, name, holder, key, counter.value, counter.step)
            elif depth and kind not in SCALARS and id(value) not in skipped:
                if kind.__module__ in shared.code.modules or kind is SimpleNamespace:
                    value = (
                        value if isinstance(value, CONTAINERS) else getattr(value, "__dict__", 0)
                    )
                if isinstance(value, CONTAINERS) and id(value) not in shared.cells:
                    yield Number(cell, name, value, LENGTH, len(value))
                    yield from inside(
                        cell, value, [(name, *it) for it in assignable(value)], depth - 1
                    )

    for cell, change in changes.items():
        if cell.name and not isinstance(cell, Namespace):
            yield Number(cell, cell.name, cell, LENGTH, len(change))
        yield from inside(cell, cell, cell.entries(change), 2)


def raise_counters(shared: Shared, process: Process, node: Node) -> set[tuple[str, str]]:
    """Sets each number that has grown near a constant of the code, which is a likely limit.

    Returns the place and name of each container that has grown. No larger one would be plausible.
    """
    containers, seen = set(), Counter[str]()
    for it in numbers(shared, process.changes, node):
        place, value = (id(it.holder), it.key), it.value
        seen[it.name] += 1
        # A number that is set only once, as by `start`, is no counter.
        if value > process.numbers.get(place, value):
            process.counters.add(place)
        if place in process.counters and it.key is LENGTH:
            containers.add((definition(it.cell.file, it.name), it.name))
        elif place in process.counters:
            cause = (definition(it.cell.file, it.name), it.name, False)
            process.causes[cause] = None
            if cause in process.moves:
                drawn = process.draw(f"{it.name} {seen[it.name]}", len(shared.limits))
                value = type(value)(shared.limits[drawn])
                (it.cell.assign if it.holder is it.cell else it.holder.__setitem__)(
                    it.key, value if it.step is None else count(value, it.step)
                )
        process.numbers[place] = value
    return containers
