"""The class that users extend."""

from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, ClassVar, NoReturn, cast

from ._declarations import Action, UsageError
from ._encoding import encode, order
from ._failure import calling_place, place
from ._fencing import Fencing, carried_to
from ._numbers import EPOCH, NODE, READ, TICKS, VALUE, VALUE_OR_NONE, Form, Range, numbers_of_epochs
from ._text import message_texts

CONTROLLER = 0
"""The controller's number. Replicas count from 1."""


@dataclass
class Log:
    """A replica's log. The invariants see nothing else of a replica.

    Attributes:
        epoch: The latest epoch (term, view, ballot) that the node knows of.
        entries: For each entry a pair: its epoch, and its client's value or None. If your
            entries have no epochs, give None for each, and for that of a snapshot.
        committed: The number of entries known to be committed, including those in a snapshot.
        leads: Whether the node acts as the leader of `epoch`.
        isr: The replicas that a leader waits for, itself included. It needs `min_insync`.
        min_insync: The smallest ISR that may commit a write. It needs `isr`.
        quorum: Without an ISR, the number of replicas that must have a write, if it is not a
            majority.
        snapshot: The last epoch and the length of a snapshot that precedes `entries`.
        applied: The number of applied entries and their values, for the claim `applied-values`.
        voters: The replicas whose votes count, if the members can change.
        outgoing_voters: During a joint consensus, the voters of the earlier configuration.
        learners: The replicas that get the log, but have no vote.
    """

    epoch: int
    entries: Sequence[tuple[int | None, int | None]]
    committed: int
    leads: bool = False
    isr: Iterable[int] | None = None
    min_insync: int | None = None
    quorum: int | None = None
    snapshot: tuple[int | None, int] | None = None
    applied: tuple[int, Sequence[int]] | None = None
    voters: Iterable[int] | None = None
    outgoing_voters: Iterable[int] | None = None
    learners: Iterable[int] | None = None


class Stopped(BaseException):
    """Ends the step of a node that stops."""


class Step:
    """The input and the effects of one step."""

    def __init__(self, request: dict[str, Any], config: Any, has_clock: bool, roles: Roles) -> None:
        self.request, self.config, self.has_clock, self.roles = request, config, has_clock, roles
        self.effects: list[Any] = []
        self.choice: int = request.get("choice", 0)
        self.until_failure: int = request.get("failing", 0)
        self.error: str | None = None
        """Describes the first number that is out of its range."""

    def check(self, name: str, value: object, allowed: Range | Form) -> None:
        # Raising here would hide a later failed assertion, and would cut a twin's step short.
        if not allowed.has(value) and not self.error:
            self.error = f"{calling_place()}: {allowed.error(name, value)}"

    def add(self, **effect: Any) -> None:
        self.effects.append(effect)

    def use_disk(self, **effect: Any) -> bool:
        self.effects.append(effect)
        self.until_failure -= 1
        return self.until_failure != 0


Roles = tuple[type["Node"] | None, type["Node"]]
"""The classes of the controller and of the replicas."""


class Given[T]:
    """A property of every node. Assigning to it is a wrong use, not a bug of the protocol."""

    def __init__(self, getter: Callable[[Any], T]) -> None:
        self.getter, self.__doc__ = getter, getter.__doc__

    def __get__(self, node: object, role: type | None = None) -> T:
        return cast(T, self) if node is None else self.getter(node)

    def __set__(self, node: object, value: object) -> NoReturn:
        raise UsageError(f"`{self.getter.__name__}` belongs to highwater.Node; use another name")


def call(handler: Callable[..., Any], /, *arguments: Any, **fields: Any) -> None:
    """Calls a handler, and refuses one whose body would not run."""
    if (result := handler(*arguments, **fields)) is not None:
        for name in ("cr_code", "gi_code", "ag_code"):
            if code := getattr(result, name, None):
                raise UsageError(
                    f"{place(code.co_filename, code.co_firstlineno)}: `{code.co_name}` is async "
                    "or a generator, but a step cannot wait. Use a plain method, and a timer or "
                    "a message to go on"
                )


class Node:
    """A replica or a controller. Its attributes are its memory, which a crash erases.

    Each call of a handler is one atomic, deterministic step. Its messages and answers leave after
    its writes and syncs, whatever their order in the code.
    """

    __slots__ = ("_highwater",)
    _highwater: Step

    actions: ClassVar[Sequence[Action]] = ()
    """The requests that an operator may make at any time."""
    chooses: ClassVar[bool] = False
    """Whether the node calls `choose`."""

    # Handlers

    def start(self, disk: Any) -> None:
        """Starts or restarts the node. `disk` is the saved value or None; with `files`, a dict."""

    def receive(self, sender: int, kind: str, fields: dict[str, Any]) -> None:
        """Handles a message. The default calls `on_KIND(sender, **fields)`."""
        call(getattr(self, f"on_{kind}"), sender, **fields)

    def timeout(self, name: str) -> None:
        """Handles a timer. The default calls the method `name`."""
        call(getattr(self, name))

    def write(self, value: int) -> None:
        """Handles a client's write. Any node may answer it, at once, later or never."""
        raise UsageError("a client writes: define write(self, value), or pass claims=[] to serve")

    def read(self, read: int) -> None:
        """Handles the client's read with this number."""
        raise UsageError(
            'a client reads: define read(self, read), or add "without-reads" to claims'
        )

    def leader_write(self, value: int) -> None:
        """Under the claim "leader-writes": handles a write that may be lost after its answer."""
        raise UsageError('the claim "leader-writes" needs leader_write(self, value)')

    def leader_read(self, read: int) -> None:
        """Under the claim "leader-reads": handles a read of a leader's log."""
        raise UsageError('the claim "leader-reads" needs leader_read(self, read)')

    def local_read(self, read: int) -> None:
        """Under the claim "local-reads": handles a read of this node's log."""
        raise UsageError('the claim "local-reads" needs local_read(self, read)')

    # Observations, which must not change the node

    def view(self) -> Log | None:
        """The node's log, or None if it keeps none."""
        return None

    def summary(self) -> str | None:
        """The text in the node's lane of a picture."""
        return None

    def is_recovering(self) -> bool:
        """Whether the node needs its peers to get its state back, and so counts as down."""
        return False

    def electable(self) -> Iterable[int] | None:
        """The replicas that a controller may elect. Each must have every committed entry."""
        return None

    def epoch_of(self, kind: str, fields: dict[str, Any]) -> int | None:
        """A message's epoch, if a node of a later epoch must ignore it.

        If the sender gives None, the receiver's class is asked, without the receiver's attributes.
        """
        return None

    def message_summary(self, kind: str, fields: dict[str, Any]) -> str | None:
        """The text that stands for a message's fields in pictures."""
        return None

    # Surroundings

    @Given
    def id(self) -> int:
        """This node's number."""
        return int(self._highwater.request["id"])

    @Given
    def nodes(self) -> list[int]:
        """All replicas."""
        return list(range(1, self._highwater.request["nodes"] + 1))

    @Given
    def peers(self) -> list[int]:
        """All other replicas."""
        own = self.id
        return [node for node in self.nodes if node != own]

    @Given
    def majority(self) -> int:
        """The size of the smallest majority of replicas."""
        return len(self.nodes) // 2 + 1

    @Given
    def config(self) -> Any:
        """The rules and options, as attributes."""
        return self._highwater.config

    @Given
    def seed(self) -> int:
        """A seed for random numbers under `serve(..., seeds=N)`, or else 0.

        It grows by N at each restart, so that the numbers do not repeat. `seed % N` is the same
        for all nodes of a run, so mix in `id` if their numbers must differ.
        """
        return int(self._highwater.request.get("seed", 0))

    @Given
    def now(self) -> int:
        """The node's clock in microseconds. A tick is 1,000 of them."""
        if not self._highwater.has_clock:
            raise UsageError("`now` needs serve(..., clock_drift=PERCENT)")
        return int(self._highwater.request.get("now", 0))

    # Effects

    def send(self, to: int, kind: str, /, **fields: Any) -> None:
        """Sends a message with a copy of `fields`."""
        self.__send([to], kind, fields)

    def broadcast(self, kind: str, /, **fields: Any) -> None:
        """Sends a message to all `peers`."""
        self.__send(self.peers, kind, fields)

    def __send(self, receivers: list[int], kind: str, fields: dict[str, Any]) -> None:
        step, epoch = self._highwater, self.epoch_of(kind, fields)
        message = {"kind": kind, "summary": self.message_summary(kind, fields)}
        if fields:
            message["body"] = encode(fields)
            message["text"], ordered = message_texts(fields)
            if message["summary"] is None:
                message["summary"] = ordered
        for to in receivers:
            role = step.roles[to != CONTROLLER]
            if to not in range(step.request["nodes"] + 1) or not role:
                raise ValueError(f"there is no node {to!r}; replicas count from 1")
            own = epoch
            if epoch is None and role.epoch_of is not type(self).epoch_of:
                receiver = role.__new__(role)
                receiver._highwater = step
                # It may be written for the fields of its own role's messages only.
                with suppress(LookupError, AttributeError):
                    own = receiver.epoch_of(kind, fields)
            step.check("the receiver", to, NODE)
            if own is not None:
                step.check("the message's epoch, from `epoch_of`,", own, EPOCH)
            sent: dict[str, Any] = {"to": to, "epoch": own, **message}
            if issubclass(role, Fencing) and (
                epochs := carried_to(role, step.request["id"], kind, fields)
            ):
                for name, number, allowed in numbers_of_epochs(epochs):
                    step.check(f"{name}, from `epochs_of`,", number, allowed)
                sent["epochs"] = epochs
            step.add(send=sent)

    def set_timer(self, name: str, ticks: int) -> None:
        """Sets or restarts a timer, which fires once. Without clocks, it may fire at any moment.

        `ticks` is an int from 0 to 65,535.
        """
        self._highwater.check(f"`ticks` of the timer `{name}`", ticks, TICKS)
        self._highwater.add(set_timer={"name": name, "ticks": ticks})

    def cancel_timer(self, name: str) -> None:
        """Cancels a timer, if it is set."""
        self._highwater.add(cancel_timer=name)

    def save(self, disk: Any, file: str | None = None) -> None:
        """Replaces the content of the disk or of one file. An I/O error stops the node."""
        if not self.try_save(disk, file):
            self.stop()

    def sync(self, file: str | None = None) -> None:
        """Makes the writes so far survive a power loss. An I/O error stops the node."""
        if not self.try_sync(file):
            self.stop()

    def try_save(self, disk: Any, file: str | None = None) -> bool:
        """Like `save`, but returns False after an I/O error, which leaves the disk as it was."""
        return self._highwater.use_disk(save={"disk": encode(disk), "file": file, "checked": True})

    def try_sync(self, file: str | None = None) -> bool:
        """Like `sync`, but returns False after an I/O error, which loses the unsynced writes."""
        return self._highwater.use_disk(sync={"file": file, "checked": True})

    def stop(self) -> NoReturn:
        """Ends the node as a crash does. The messages and answers of this step never leave."""
        self._highwater.effects.append("stop")
        raise Stopped

    def choose[T](self, options: Iterable[T]) -> T:
        """One of `options`; Highwater tries each. A step may have up to 256 outcomes."""
        if not self.chooses:
            raise UsageError(f"`choose` needs `chooses = True` in class {type(self).__name__}")
        listed: list[T] = (
            sorted(options, key=order) if isinstance(options, set | frozenset) else list(options)
        )
        if not listed:
            raise ValueError("`choose` needs at least one option")
        step = self._highwater
        step.add(choose=len(listed))
        step.choice, index = divmod(step.choice, len(listed))
        return listed[index]

    def acknowledge(self, value: int) -> None:
        """Tells the client that its write is committed."""
        self._highwater.check("the value", value, VALUE)
        self._highwater.add(acknowledge=value)

    def refuse_write(self, value: int) -> None:
        """Tells the client that its write has no effect."""
        self._highwater.check("the value", value, VALUE)
        self._highwater.add(refuse_write=value)

    def fail_write(self, value: int) -> None:
        """Tells the client that its write has failed, but may take effect."""
        self._highwater.check("the value", value, VALUE)
        self._highwater.add(fail_write=value)

    def answer_log(self, read: int, values: Iterable[int]) -> None:
        """Answers a read with all committed values."""
        self._highwater.check("the read", read, READ)
        listed = list(values)
        for value in listed:
            self._highwater.check("a value", value, VALUE)
        self._highwater.add(answer_log={"read": read, "values": listed})

    def answer_value(self, read: int, value: int | None) -> None:
        """Answers a read with the last committed value, or None if there is none."""
        self._highwater.check("the read", read, READ)
        if value is not None:
            self._highwater.check("the value", value, VALUE_OR_NONE)
        self._highwater.add(answer_value={"read": read, "value": value})

    def refuse_read(self, read: int) -> None:
        """Refuses a read."""
        self._highwater.check("the read", read, READ)
        self._highwater.add(refuse_read=read)
