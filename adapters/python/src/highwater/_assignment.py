"""What a controller shows of its partition."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any


@dataclass
class Assignment:
    """What a controller has decided. A message of an earlier epoch must change none of it.

    Attributes:
        epoch: The latest epoch that the controller has begun, as `epoch_of` counts them.
        leader: The replica that leads this epoch, or None.
        isr: The replicas that are in sync.
    """

    epoch: int
    leader: int | None
    isr: Iterable[int]


class Assigning:
    """A second base class for a controller, so that `stale-epoch-rejection` is checked there."""

    def assignment(self) -> Assignment:
        """The epoch, the leader and the ISR. It must not change the node."""
        raise NotImplementedError(f"{type(self).__name__} must define `assignment`")


def view_of_assignment(shown: Assignment) -> dict[str, Any]:
    """An assignment, as the node protocol has it."""
    return vars(shown) | {"isr": sorted(shown.isr)}
