"""The controller epoch and the broker epochs."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ._assignment import Assignment, view_of_assignment
from ._declarations import UsageError
from ._failure import place_of


@dataclass
class Epochs:
    """The epochs beside the leader epoch that a message carries, or that a node knows.

    Attributes:
        controller: The number of a decision of the controller. Kafka calls it the partition epoch.
        brokers: The number of each replica's process, by the replica's `id`. None stands for
            unknown.
    """

    controller: int | None = None
    brokers: Mapping[int, int | None] = field(default_factory=dict)


class Fencing:
    """A further base class for the replicas and for an `Assigning` controller.

    `stale-epoch-rejection` then also demands:

    - A message of an earlier epoch changes no log, HW, epoch, ISR or leader. Only the controller
      may begin a new controller epoch when it refuses one.
    - The controller's epoch never decreases. A replica's view of it decreases only at a restart.
    - A controller epoch names one assignment, at all nodes.
    """

    def known_epochs(self) -> Epochs:
        """The latest epochs that the node knows. It must not change the node."""
        raise UsageError(f"{type(self).__name__} is Fencing: define known_epochs(self)")

    def epochs_of(self, sender: int, kind: str, fields: dict[str, Any]) -> Epochs | None:
        """The epochs of a message to this class, if a node that knows later ones must ignore it.

        It is called when the message is sent, so `self` has no attributes.
        """
        raise UsageError(
            f"{type(self).__name__} is Fencing: define epochs_of(self, sender, kind, fields)"
        )

    def metadata(self) -> Assignment | None:
        """The assignment that a replica has been told for its controller epoch, if it keeps it."""
        return None


def view_of_epochs(node: Fencing) -> dict[str, Any]:
    """What a node knows, as the fields of a view in the node protocol."""
    role = type(node)
    view = {"epochs": to_json(role.known_epochs(node), role.known_epochs)}
    if (told := role.metadata(node)) is not None:
        if not isinstance(told, Assignment):
            raise UsageError(f"{place_of(role.metadata)}: return an Assignment or None")
        view["assignment"] = view_of_assignment(told)
    return view


def carried_to(
    role: type[Fencing], sender: int, kind: str, fields: dict[str, Any]
) -> dict[str, Any] | None:
    """`Fencing.epochs_of`, as the node protocol has it."""
    try:
        epochs = role.epochs_of(role.__new__(role), sender, kind, fields)
    except (AttributeError, LookupError, TypeError) as error:
        raise UsageError(
            f"{place_of(role.epochs_of)}: epochs_of(self, sender, kind, fields) fails for a message "
            f"`{kind}` with {error!r}. It can read only its arguments; return None for a kind "
            "without epochs"
        ) from error
    return None if epochs is None else to_json(epochs, role.epochs_of)


def to_json(epochs: object, method: Callable[..., object]) -> dict[str, Any]:
    if not isinstance(epochs, Epochs) or not isinstance(epochs.brokers, Mapping):
        example = "Epochs(controller=7, brokers={2: 3})"
        raise UsageError(f"{place_of(method)}: return an Epochs, as in {example}")
    brokers = [(broker, it) for broker, it in epochs.brokers.items() if it is not None]
    return {"controller": epochs.controller, "brokers": sorted(brokers, key=repr)}
