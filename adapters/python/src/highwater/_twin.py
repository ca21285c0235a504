"""Finds out whether the clock or a shared counter affects a node.

A run is too short to reach a real timeout or a counter's limit. So a twin takes the same steps with a
clock that jumps and with high counters, and must do the same.
"""

from collections.abc import Callable, Container
from dataclasses import dataclass, field
from typing import Any
from zlib import crc32

from ._code import definition
from ._counters import numbers, raise_counters
from ._declarations import UnrepeatableError, UsageError
from ._experiment import Notice
from ._guard import Guard
from ._node import Node
from ._process import SKIPPED_MIN, Cause, Process
from ._shared import Changes

Json = dict[str, Any]


class Moves:
    """All causes, or only the clocks."""

    def __init__(self, has_counters: bool) -> None:
        self.has_counters = has_counters

    def __contains__(self, cause: Any) -> bool:
        return self.has_counters or cause[2]


@dataclass
class Instance:
    """A node with its process, and the steps that it has taken."""

    node: Node
    process: Process
    steps: list[Json] = field(default_factory=list)
    twin: Instance | None = None


def conduct(reply: Json) -> object:
    """What a node does. Its attributes and its summary may hold a time, which is no harm yet."""
    return reply["effects"], reply.get("view", {}) | {"summary": None}


@dataclass
class Twins:
    guard: Guard
    create: Callable[[Json, Process], Instance]
    """Makes the node for a first step."""
    step: Callable[[Node, Json], Json]
    """Takes a step, without encoding the node."""
    notice: Notice = field(default_factory=Notice)

    def take(self, instance: Instance, request: Json) -> object:
        """Takes a step in an experiment. Returns the node's conduct, or the type of its exception."""
        node, process = instance.node, instance.process
        process.luck = crc32(repr(request | {"instance": 0}).encode(), process.luck)

        def step() -> Json:
            if process.changes:
                self.guard.unbounded |= raise_counters(self.guard.shared, process, node)
            self.notice.begin(self.suspects(process))
            return self.step(node, request)

        try:
            return conduct(self.guard.run(process, step))
        except BaseException as error:  # noqa: BLE001
            return type(error)
        finally:
            self.notice.end()

    def suspects(self, process: Process) -> set[tuple[str, str]]:
        moved = {(at, name) for at, name, _ in process.causes} | self.guard.clocks
        return moved or {(definition(file, name), name) for file, name in self.guard.changed}

    def repeat(
        self, steps: list[Json], moves: Container[Cause], late: int = 0
    ) -> tuple[Instance, object]:
        """A new node that has taken these steps, `late` ns later, and the outcome of the last."""
        twin = self.create(steps[0], Process(moves=moves))
        twin.process.elapsed += late
        return twin, [self.take(twin, it) for it in steps][-1]

    def check_date(self, instance: Instance, error: Exception) -> None:
        """Refuses the program if an exception may come from mixing real and simulated times."""

        def fails(late: int) -> bool:
            return self.repeat(instance.steps, (), late)[1] is type(error)

        if instance.process.has_read_clock and not fails(SKIPPED_MIN) and fails(0):
            raise UsageError(
                f"the step fails with {error!r}, but not if the simulated clock begins after the "
                "real date. If it uses a time from before `import highwater`, move that import to "
                "the top of the program. For a timeout, use a timer"
            ).with_traceback(error.__traceback__)

    def check(self, instance: Instance, request: Json, outcome: object) -> None:
        """Refuses the program unless the twin's step has the same outcome."""
        process = instance.process
        if instance.twin:
            own = self.take(instance.twin, request)
        elif process.causes or process.has_news or self.has_numbers(instance):
            instance.twin, own = self.repeat(instance.steps, Moves(has_counters=True))
        else:
            return
        if own == outcome:
            return
        if self.repeat(instance.steps, ())[1] != outcome:
            raise unrepeatable(process.changes)
        causes = list(reversed(instance.twin.process.causes))
        instance.twin, timed = self.repeat(instance.steps, Moves(has_counters=False))
        is_clock = timed != outcome
        causes = [it for it in causes if it[2] == is_clock]
        alone = (it for it in causes if self.repeat(instance.steps, [it])[1] != outcome)
        if is_clock or not isinstance(own, type):
            raise refusal(next(alone, causes[0])) if causes else unrepeatable(process.changes)
        # A high counter may break an assumption, such as that it is an index. That proves nothing,
        # and the new twin leaves all counters alone.
        self.guard.unbounded.update((at, name) for at, name, _ in causes)

    def has_numbers(self, instance: Instance) -> bool:
        return any(numbers(self.guard.shared, instance.process.changes, instance.node))


def refusal(cause: Cause) -> UsageError:
    at, name, is_clock = cause
    if is_clock:
        return UsageError(
            f"{at}: the real clock changes what the node does, but a simulation does not advance "
            "it. Use a timer, or `self.now` with serve(..., clock_drift=PERCENT). If the time only "
            f'informs people, pass harmless=["{name}"] to serve'
        )
    return UsageError(
        f"{at}: what the node does depends on how far `{name}` has grown, which is no attribute of "
        "the node. Keep it in an attribute that `start` creates. If it has a limit, make that an "
        "option, so that a short run can reach it"
    )


def unrepeatable(changes: Changes) -> UnrepeatableError:
    why = "a node acts differently when its steps are repeated"
    variables = sorted((name, cell.file) for cell, it in changes.items() for name in cell.names(it))
    if not variables:
        return UnrepeatableError(
            f"{why}. Look for random numbers without a seed, and for a cache, a file or an object "
            "of a library that nodes share"
        )
    name, file = variables[0]
    names = ", ".join(f'"{name}"' for name, _ in variables)
    return UnrepeatableError(
        f"{definition(file, name)}: {why} with a fresh `{name}`. Look for random numbers without "
        f"a seed. If the code can be set up only once, pass harmless=[{names}] to serve"
    )
