"""The ranges of the numbers that Highwater accepts, and the errors for other numbers."""

import reprlib
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Range:
    """The integers from `least` to `most`, both included."""

    least: int
    most: int
    remedy: str

    def has(self, value: object) -> bool:
        if not isinstance(value, int) or value is True or value is False:
            return False
        return self.least <= value <= self.most

    def error(self, name: str, value: object) -> str:
        is_near = isinstance(value, float) and self.least <= value <= self.most
        remedy = "Use `round`, or divide by `//`" if is_near else self.remedy
        expected = f"an int from {self.least:,} to {self.most:,}"
        return f"{name} is {reprlib.repr(value)}, but must be {expected}. {remedy}"


@dataclass(frozen=True)
class Form:
    """The values that a field of a `Log` may have, if it is no number."""

    has: Callable[[Any], bool]
    expected: str

    def error(self, name: str, value: object) -> str:
        """Describes a value that does not have this form."""
        mistake = f"{name} is {reprlib.repr(value)}, but must be {self.expected}"
        return f"{mistake}. See help(highwater.Log)"


TICKS = Range(0, 2**16 - 1, "Scale long timeouts down, and bound a computed one by `min` and `max`")
EPOCH = Range(0, 2**32 - 1, "Number the epochs from 0, in small steps")
VALUE = Range(1, 60_000, "Give a value that `write` has received")
VALUE_OR_NONE = Range(VALUE.least, VALUE.most, f"{VALUE.remedy}, or None if there is none")
READ = Range(0, 2**16 - 1, "Give the number that `read` has received")
NODE = Range(0, 8, "Give a node's `id`")
REPLICA = Range(1, 8, "Give a replica's `id`")
COUNT = Range(0, 2**64 - 1, "Give a count, which is 0 for none")
SNAPSHOT = Range(0, 2**16 - 1, "Give the number of entries in the snapshot")
SETTING = Range(0, 2**32 - 1, "See help(highwater.serve)")
CLUSTER = Range(1, 8, SETTING.remedy)

SETTINGS = {
    "nodes": CLUSTER,
    "fewest_nodes": CLUSTER,
    "clock_drift": Range(0, 255, "Give a percentage"),
    "steps": Range(1, 100_000, SETTING.remedy),
    "seeds": SETTING,
    "recovery_ticks": SETTING,
    "recovery_budget": SETTING,
    "longest_timeout": SETTING,
    "latency": Range(1, TICKS.most, "Give the ticks of the slowest healthy message"),
    "responsive_within": SETTING,
}
SEQUENCES = (list, tuple)


def is_pair(value: object) -> bool:
    return isinstance(value, SEQUENCES) and len(value) == 2


def is_applied(value: Any) -> bool:
    return is_pair(value) and isinstance(value[1], Iterable)


FLAG = Form(lambda it: isinstance(it, bool), "True or False")
ENTRY = Form(is_pair, "a pair of an epoch and a value")
SNAPSHOT_PAIR = Form(is_pair, "a pair of the last epoch and the length")
APPLIED_PAIR = Form(is_applied, "a pair of the number of entries and their values")
WITH_ISR = Form(lambda it: it is not None, "given together with `isr`")
WITHOUT_ISR = Form(lambda it: it is None, "None while `isr` is None")
BESIDE_ISR = Form(WITHOUT_ISR.has, "None while `isr` is given")

Number = tuple[str, Any, Range | Form]
"""A value's name in an error, the value, and what it may be."""


def first_error(numbers: Iterator[Number]) -> str | None:
    for name, value, allowed in numbers:
        if not allowed.has(value):
            return allowed.error(name, value)
    return None


def numbers_of_hello(hello: dict[str, Any]) -> Iterator[Number]:
    for name, allowed in SETTINGS.items():
        value = hello.get(name)
        if isinstance(value, SEQUENCES):
            yield from ((f"a number in `{name}`", it, allowed) for it in value)
        elif value is not None:
            yield f"`{name}`", value, allowed
    for option in hello["options"]:
        for key in ("min", "max"):
            if option[key] is not None:
                yield f"`{key}` of the option `{option['name']}`", option[key], SETTING


def numbers_of_log(log: dict[str, Any]) -> Iterator[Number]:
    yield "`Log.epoch`", log.get("epoch"), EPOCH
    yield "`Log.committed`", log.get("committed"), COUNT
    suspects = () if are_plain(log["entries"]) else log["entries"]
    for entry in suspects:
        yield "an item of `Log.entries`", entry, ENTRY
        epoch, value = entry
        if epoch is not None:
            yield "an epoch in `Log.entries`", epoch, EPOCH
        if value is not None:
            yield "a value in `Log.entries`", value, VALUE_OR_NONE
    yield "`Log.leads`", log.get("leads", False), FLAG
    if "isr" in log:
        yield "`Log.min_insync`", log.get("min_insync"), WITH_ISR
        yield "`Log.quorum`", log.get("quorum"), BESIDE_ISR
    else:
        yield "`Log.min_insync`", log.get("min_insync"), WITHOUT_ISR
    for name in ("min_insync", "quorum"):
        if name in log:
            yield f"`Log.{name}`", log[name], COUNT
    for name in ("isr", "voters", "outgoing_voters", "learners"):
        for member in log.get(name, ()):
            yield f"a member of `Log.{name}`", member, REPLICA
    if "snapshot" in log:
        yield "`Log.snapshot`", log["snapshot"], SNAPSHOT_PAIR
        if log["snapshot"][0] is not None:
            yield "the epoch of `Log.snapshot`", log["snapshot"][0], EPOCH
        yield "the length of `Log.snapshot`", log["snapshot"][1], SNAPSHOT
    if "applied" in log:
        yield "`Log.applied`", log["applied"], APPLIED_PAIR
        yield "the length of `Log.applied`", log["applied"][0], COUNT
        for value in log["applied"][1]:
            yield "a value in `Log.applied`", value, VALUE


def numbers_of_electable(replicas: list[Any]) -> Iterator[Number]:
    for replica in replicas:
        yield "an electable replica", replica, REPLICA


def numbers_of_assignment(assignment: dict[str, Any]) -> Iterator[Number]:
    yield "`Assignment.epoch`", assignment.get("epoch"), EPOCH
    if assignment.get("leader") is not None:
        yield "`Assignment.leader`", assignment["leader"], NODE
    for member in assignment["isr"]:
        yield "a member of `Assignment.isr`", member, REPLICA


def numbers_of_epochs(epochs: dict[str, Any]) -> Iterator[Number]:
    if epochs["controller"] is not None:
        yield "`Epochs.controller`", epochs["controller"], EPOCH
    for broker, epoch in epochs["brokers"]:
        yield "a key of `Epochs.brokers`", broker, REPLICA
        yield "an epoch in `Epochs.brokers`", epoch, EPOCH


def are_plain(entries: list[Any]) -> bool:
    """Whether all entries are surely valid. Each step tests the whole log, so this must be quick."""
    epoch_max = EPOCH.most
    value_max = VALUE.most
    try:
        for epoch, value in entries:
            if epoch is not None and (type(epoch) is not int or not 0 <= epoch <= epoch_max):
                return False
            if value is not None and (type(value) is not int or not 0 < value <= value_max):
                return False
    except TypeError, ValueError:
        return False
    return True
