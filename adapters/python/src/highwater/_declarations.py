"""The parts of a model's description."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Literal

Claim = Literal[
    "clients",
    "linearizable",
    "log",
    "applied-values",
    "refusing-below-min-insync",
    "catching-up-without-writes",
    "without-reads",
    "leader-writes",
    "leader-reads",
    "local-reads",
    "committed-reads",
    "responsive",
    "answering-every-request",
    "surviving-one-way-faults",
    "surviving-slow-followers",
    "surviving-gray-failures",
    "serving-under-load",
    "failing-over",
    "losses-in-turn",
    "clock-resets",
]


class UsageError(BaseException):
    """A wrong use of this library. It is no violation, and `except Exception` does not hide it."""


class UnrepeatableError(UsageError):
    """A node is not deterministic, so the violations in its earlier answers do not count."""


@dataclass(frozen=True)
class Rule:
    """A guard that `--without` disables. With `off`, it is disabled unless `--with` names it.

    A `workaround` only hides a known bug, so that a search can find others. `nightly` enables it.
    """

    help: str
    off: bool = False
    workaround: bool = False


@dataclass(frozen=True)
class Option:
    """A number from `min` to `max`, or a text, which `check` may refuse with a ValueError.

    `values` must work beside the default. A search draws them, unless the option is given.
    """

    help: str
    default: int | str
    min: int = 0
    max: int | None = None
    check: Callable[[str], object] | None = None
    values: Sequence[int] | Sequence[str] = ()


@dataclass(frozen=True)
class Action:
    """An operator's request, which calls the method `name`, unless the option `needs` is 0."""

    name: str
    with_peer: bool = False
    needs: str | None = None
