"""The kinds of mutable values, each with a way to take its changes out and to put them back."""

from ast import literal_eval
from collections import OrderedDict, deque
from collections.abc import Iterable
from contextlib import suppress
from itertools import count
from operator import is_
from types import CellType, ModuleType
from typing import Any

from ._code import Code
from ._encoding import slots_of

CONTAINERS = (OrderedDict, dict, list, set, deque, bytearray)
MISSING: Any = object()


class Cell:
    """A dict, list, set, deque or bytearray. Its change is a copy of its whole content."""

    has_common_change = False
    """Whether a step has changed a part that all nodes keep sharing."""

    def __init__(self, file: str, name: str, live: Any) -> None:
        self.file, self.name, self.live = file, name, live
        self.kind: Any = next((it for it in CONTAINERS if isinstance(live, it)), None)
        self.rebase()

    def rebase(self) -> None:
        """Takes the present content for the original."""
        self.original = self.content()

    def content(self) -> Any:
        # A copy of a subclass would run the user's code.
        return self.kind(self.live)

    def change(self) -> Any:
        """The change since the original, or None."""
        live, original = self.live, self.original
        is_same = len(live) == len(original) and all(map(is_, live, original))
        if isinstance(live, dict):
            is_same = is_same and all(map(is_, live.values(), original.values()))
        elif isinstance(live, set):
            is_same = live == original
        return None if is_same else self.content()

    def apply(self, change: Any) -> None:
        kind, live = self.kind, self.live
        kind.clear(live)
        if kind is OrderedDict:
            for key, value in change.items():
                kind.__setitem__(live, key, value)
        else:
            (kind.update if kind in (dict, set) else kind.extend)(live, change)

    def undo(self, change: Any) -> None:
        self.apply(self.original)

    def entries(self, change: Any) -> Iterable[tuple[str, Any, Any]]:
        """The variable, the key and the value of each entry that can be assigned."""
        return [(self.name, *it) for it in assignable(change)]

    def names(self, change: Any) -> list[str]:
        return [self.name] if self.name else []

    def assign(self, key: Any, value: Any) -> None:
        self.live[key] = value


class Namespace(Cell):
    """The attributes of a module, class, function or object. Its change has those that differ."""

    def __init__(self, file: str, name: str, live: Any, owner: Any, code: Code) -> None:
        self.owner, self.code = owner, code
        super().__init__(file, name, live)

    def content(self) -> Any:
        return self.live.copy()

    def label(self, key: str) -> str:
        """The variable that holds an attribute."""
        if isinstance(self.owner, type):
            return f"{self.owner.__name__}.{key}"
        return self.name or key

    def change(self) -> Any:
        live, original = self.live.copy(), self.original
        change = {key: it for key, it in live.items() if original.get(key, MISSING) is not it}
        change.update(dict.fromkeys(original.keys() - live.keys(), MISSING))
        for key in [key for key, it in change.items() if self.is_common(key, it)]:
            original[key] = change.pop(key)
            self.has_common_change |= not is_special(key)
            if original[key] is MISSING:
                del original[key]
        return change or None

    def is_common(self, key: str, value: Any) -> bool:
        """Whether all nodes keep sharing an attribute. Python sets some of them only once."""
        is_submodule = isinstance(value, ModuleType) and value.__name__.endswith(f".{key}")
        is_submodule = is_submodule and "__path__" in self.original
        return is_submodule or is_special(key) or self.code.is_harmless(self.label(key))

    def apply(self, change: Any) -> None:
        for key, value in change.items():
            self.assign(key, value)

    def undo(self, change: Any) -> None:
        for key in change:
            self.assign(key, self.original.get(key, MISSING))

    def entries(self, change: Any) -> Iterable[tuple[str, Any, Any]]:
        return [(self.label(key), key, it) for key, it in change.items()]

    def names(self, change: Any) -> list[str]:
        return [self.label(key) for key in change]

    def assign(self, key: Any, value: Any) -> None:
        if type(self.live) is dict:
            if value is MISSING:
                self.live.pop(key, None)
            else:
                self.live[key] = value
            return
        base: Any = type if isinstance(self.owner, type) else object
        if value is not MISSING:
            base.__setattr__(self.owner, key, value)
        elif key in self.live.copy():
            base.__delattr__(self.owner, key)


class Slots:
    """The slots of an object, or the content of a closure's cell, as a mapping."""

    def __init__(self, owner: Any) -> None:
        self.owner = owner
        self.keys = ["cell_contents"] if type(owner) is CellType else slots_of(owner.__class__)

    def copy(self) -> dict[str, Any]:
        found = {}
        for key in self.keys:
            with suppress(AttributeError, ValueError):
                found[key] = getattr(self.owner, key)
        return found

    def __eq__(self, other: object) -> bool:
        return self.copy() == other


class Count:
    """Stands for an `itertools.count`, whose position cannot be set."""

    def __init__(self, real: Any) -> None:
        # Only its text shows the position without changing it.
        self.value, self.step = (*literal_eval(f"[{repr(real)[6:-1]}]"), 1)[:2]

    def __iter__(self) -> Count:
        return self

    def __next__(self) -> Any:
        self.value += self.step
        return self.value - self.step


def is_count(value: Any) -> bool:
    """Whether a value is an `itertools.count` of plain numbers."""
    return type(value) is count and repr(value).count("(") == 1


def assignable(value: Any) -> Iterable[tuple[Any, Any]]:
    """The keys and values of a dict or list. A long one holds samples or a table, not counters."""
    if not isinstance(value, dict | list) or len(value) > 64:
        return ()
    return list(value.items() if isinstance(value, dict) else enumerate(value))


def is_special(key: str) -> bool:
    return key.startswith("__") and key.endswith("__")
