"""Checks that a node which `explore` rebuilds from its attributes needs no shared variables.

Such a node has them as its `start` leaves them, and states that differ only in them count as one. So
each step is repeated with the changes of other steps, and must have the same outcome.
"""

from collections import deque
from collections.abc import Hashable
from dataclasses import dataclass, field

from ._code import definition
from ._declarations import UsageError
from ._process import Process
from ._shared import Changes
from ._twin import Json, Twins, conduct

STEPS_MAX = 4096
"""The number of earlier steps that are repeated when a further variable changes."""
AGE_MAX = 256
"""The number of steps whose changes add up. A growing list would make further ones slow."""


@dataclass
class Past:
    """The steps of one node, in all states."""

    steps: deque[tuple[Json, object]] = field(default_factory=lambda: deque(maxlen=STEPS_MAX))
    names: set[Hashable] = field(default_factory=set)
    first: list[Changes] = field(default_factory=list)
    """The changes of each step that was the first to change a variable."""
    recent: Changes | None = None
    """The sum of the changes of the last steps."""
    count: int = 0


@dataclass
class Rebuilt:
    twins: Twins
    pasts: dict[int, Past] = field(default_factory=dict)

    def check(self, request: Json, reply: Json, changes: Changes) -> None:
        outcome = conduct(reply)
        past = self.pasts.setdefault(request["id"], Past())
        past.steps.append((request, outcome))
        names = {(cell, name) for cell, it in changes.items() for name in cell.names(it)}
        for first in past.first:
            self.repeat(request, outcome, first)
        if not names <= past.names:
            past.names |= names
            past.first.append(changes)
            for earlier in past.steps:
                self.repeat(*earlier, changes)
        if past.first:
            past.count += 1
            is_fresh = past.recent is None or past.count % AGE_MAX == 0
            past.recent = self.repeat(request, outcome, changes if is_fresh else past.recent)

    def repeat(self, request: Json, outcome: object, changes: Changes | None) -> Changes:
        twin = self.twins.create(request, Process(changes=changes or {}))
        if self.twins.take(twin, request) != outcome:
            raise refusal(twin.process.changes | (changes or {}))
        return twin.process.changes


def refusal(changes: Changes) -> UsageError:
    variables = sorted((name, cell.file) for cell, it in changes.items() for name in cell.names(it))
    names = " or ".join(f"`{name}`" for name, _ in variables)
    return UsageError(
        f"{definition(variables[0][1], variables[0][0])}: what a node does depends on {names}, but "
        "`explore` and `live` keep only its attributes. Use an attribute that `start` creates, or "
        "run `search`"
    )
