"""Gives each node its own copy of the variables of modules, classes and functions.

Between steps, every value has its original content. A node's changes are put in before its step, and
taken out after it.
"""

import gc
import math
import sys
from collections import deque
from collections.abc import Collection, Iterator
from contextlib import suppress
from enum import Enum, EnumType
from functools import partial
from operator import is_
from types import (
    BuiltinMethodType,
    CellType,
    FunctionType,
    MethodType,
    MethodWrapperType,
    ModuleType,
    SimpleNamespace,
)
from typing import Any

from ._cells import CONTAINERS, Cell, Count, Namespace, Slots, is_count, is_special
from ._code import Code, nested
from ._encoding import SCALARS, slots_of
from ._reach import Reach
from ._replace import replace_everywhere

Changes = dict[Cell, Any]
Part = tuple[str, Any]

PLAIN = {"collections", "argparse"}
"""The standard modules whose objects only hold data."""
CONCURRENT = {"threading", "queue", "logging"}
"""The standard modules whose objects other threads use, so that their content must stay."""
SMALL = 2000
"""Up to this number of values and entries, comparing all is quicker than following the calls."""


class Shared:
    """The mutable values that the user's modules can reach."""

    def __init__(self, code: Code, words: set[str], outsiders: set[int | None]) -> None:
        self.code, self.outsiders = code, outsiders
        self.cells: dict[int, Cell] = {}
        self.changing: dict[Cell, None] = {}
        self.caches: dict[tuple[str, str], tuple[Any, object]] = {}
        """The caches of `functools`, which cannot be copied, each with its first statistics."""
        self.numbers: set[int] = set()
        """The constants in the code."""
        self.words = words
        """The attributes and global names that the code uses."""
        self.reach: Reach | None = None
        self.unreached: list[Any] = []
        """The dicts and other holders of the values that were outside the reach at the last audit."""
        self.unreached_parts: list[Any] = []
        self.scan()

    def scan(self) -> None:
        """Finds the values, and takes their present content for the original."""
        modules, earlier = self.code.modules, list(self.cells.values())
        todo: deque[tuple[str, str, Any]] = deque()
        todo.extend((file, "", sys.modules.get(name)) for name, file in modules.items())
        roots = {id(it) for _, _, it in todo}
        todo.extend((modules.get(it.__module__, ""), "", it) for it in self.code.roles)
        # No other value may get a seen `id`. A deque keeps even a replaced one alive.
        seen, alive = {id(sys.modules)}, deque[Any]()
        while todo:
            file, name, value = todo.popleft()
            if is_number(value):
                self.numbers.add(int(value))
            elif type(value) not in SCALARS and id(value) not in seen:
                if self.code.is_harmless(name) and not callable(value):
                    continue
                if isinstance(value, ModuleType) and id(value) not in roots:
                    continue
                seen.add(id(value))
                alive.append(value)
                if isinstance(value, type | FunctionType):
                    file = modules.get(value.__module__, file)
                todo.extend((file, *part) for part in self.parts(file, name, value))
        # Replacing a count has changed its holders.
        for cell in self.cells.values():
            cell.rebase()
        self.limits = sorted({10**6} | {it - by for it in self.numbers if it > 7 for by in (0, 1)})
        self.size = sum(1 + len(it.original) for it in self.cells.values())
        if self.reach:
            self.reach.begin(self.cells.values())
        elif self.size > SMALL:
            # Nodes may hold what earlier steps have reached.
            self.reach = Reach(self.code, self.cells.values(), earlier)
            self.reach.listen(self.outsiders)
        self.rebase_unreached()
        self.rebase()

    def parts(self, file: str, name: str, value: Any) -> Iterator[Part]:
        """Watches a value if it can change. Yields its parts, each with the name of its variable."""
        kind = value if isinstance(value, type) else type(value)
        if isinstance(value, Enum | EnumType):
            return
        if isinstance(value, FunctionType):
            yield from self.parts_of_function(file, value)
        elif isinstance(value, MethodType):
            yield from ((name, value.__self__), (name, value.__func__))
        elif isinstance(value, BuiltinMethodType | MethodWrapperType):
            yield name, value.__self__
        elif isinstance(value, staticmethod | classmethod):
            yield name, value.__func__
        elif isinstance(value, property):
            yield from ((name, value.fget), (name, value.fset))
        elif isinstance(value, partial):
            yield from ((name, it) for it in (value.func, *value.args, *value.keywords.values()))
        elif is_count(value):
            count = Count(value)
            nexts = [it for it in gc.get_referrers(value) if type(it) is MethodWrapperType]
            replace_everywhere(
                [(value, count), *((it, getattr(count, it.__name__)) for it in nexts)]
            )
            yield name, count
        elif type(value).__name__ == "_lru_cache_wrapper":
            self.caches.setdefault((file, name), (value, value.cache_info()))
            yield name, value.__wrapped__
        elif isinstance(value, tuple):
            yield from ((name, it) for it in value)
        elif isinstance(value, CONTAINERS):
            self.watch(value, Cell(file, name, value))
            yield from ((name, it) for it in (value.values() if isinstance(value, dict) else value))
            if kind.__module__ in self.code.modules:
                yield from self.attributes(file, name, value)
        elif isinstance(value, ModuleType | CellType):
            yield from self.attributes(file, name if kind is CellType else "", value)
        elif kind.__module__ in self.code.modules or (value is not kind and is_plain(kind)):
            if value is kind or not any(root(it) in CONCURRENT for it in kind.__mro__):
                yield from self.attributes(file, name, value)
            yield from ((name, it) for it in (type(value), *kind.__bases__))

    def parts_of_function(self, file: str, function: FunctionType) -> Iterator[Part]:
        code = function.__code__
        if code.co_filename not in self.code.files:
            yield function.__name__, getattr(function, "__wrapped__", None)
            return
        for it in nested(code):
            self.numbers.update(map(int, filter(is_number, it.co_consts)))
            self.words.update(it.co_names)
        positional = reversed(code.co_varnames[: code.co_argcount])
        yield from zip(positional, reversed(function.__defaults__ or ()))
        yield from (function.__kwdefaults__ or {}).items()
        cells = zip(code.co_freevars, function.__closure__ or ())
        # The compiler adds these two. They stand for the class, which is watched itself.
        yield from (it for it in cells if it[0] not in {"__class__", "__classdict__"})
        yield from self.attributes(file, function.__name__, function)

    def attributes(self, file: str, name: str, owner: Any) -> Iterator[Part]:
        views: list[Any] = [vars(owner)] if hasattr(owner, "__dict__") else []
        is_object = not isinstance(owner, type | FunctionType | ModuleType)
        if type(owner) is CellType or (
            is_object and set(slots_of(owner.__class__)) - {"__weakref__"}
        ):
            views.append(Slots(owner))
        for view in views:
            cell = Namespace(file, name, view, owner, self.code)
            self.watch(view if type(view) is dict else owner, cell)
            for key, it in cell.content().items():
                if not is_special(key) or isinstance(it, FunctionType | staticmethod):
                    yield cell.label(key), it

    def watch(self, holder: object, cell: Cell) -> None:
        self.cells.setdefault(id(holder), cell)

    def add(self, value: list[Any]) -> None:
        """Watches a list that is no variable of the user, from its present content on."""
        if id(value) not in self.cells:
            cell = self.cells[id(value)] = Cell("", "", value)
            self.changing[cell] = None

    def reached(self) -> Collection[Cell]:
        """The values that a step may have changed."""
        reach = self.reach
        return reach.cells if reach and not reach.is_everything else self.cells.values()

    def audit(self) -> None:
        """Undoes the changes that `Reach` has missed. After one, every step compares all values."""
        if not self.reach:
            return
        for cell in self.unreached_cells():
            if (change := cell.change()) is not None:
                self.reach.note_miss(cell, change)
                cell.undo(change)
        self.rebase_unreached()

    def unreached_cells(self) -> list[Cell]:
        known = {*self.reached(), *self.changing}
        return [it for it in self.cells.values() if it not in known]

    def rebase_unreached(self) -> None:
        self.unreached = [holder_of(it) for it in self.unreached_cells()]
        self.unreached_parts = gc.get_referents(*self.unreached)

    def may_have_missed(self) -> bool:
        """Whether an audit is worth its time. This test overlooks changes of keys and of bytes."""
        parts = gc.get_referents(*self.unreached)
        if len(parts) != len(self.unreached_parts):
            return True
        return not all(map(is_, parts, self.unreached_parts))

    def rebase(self) -> None:
        """Prepares the quick test of the values that no step has changed yet."""
        self.compared = len(self.reached())
        steady = [it for it in self.reached() if it not in self.changing]
        self.lives, self.originals = [it.live for it in steady], [it.original for it in steady]
        # `log = []` replaces a value by an equal one, which only its identity shows.
        self.holders = [
            gc.get_referents(it.live)[0] if isinstance(getattr(it, "owner", 0), type) else it.live
            for it in steady
            if any(isinstance(part, CONTAINERS) or id(part) in self.cells for part in held(it))
        ]
        self.held = gc.get_referents(*self.holders)

    def is_steady(self) -> bool:
        # Arrays refuse to be compared.
        with suppress(Exception):
            now = gc.get_referents(*self.holders)
            return self.lives == self.originals and all(map(is_, now, self.held))
        return False

    def put_in(self, changes: Changes) -> None:
        for cell, change in changes.items():
            cell.apply(change)

    def take_out(self) -> Changes:
        """Restores the original content of all values, and returns their changes."""
        if self.reach:
            self.reach.end_step()
        is_steady = self.compared == len(self.reached()) and self.is_steady()
        changes = {}
        for cell in self.changing if is_steady else self.suspects():
            if (change := cell.change()) is not None:
                changes[cell] = change
                cell.undo(change)
        if not is_steady:
            self.changing.update(dict.fromkeys(changes))
            # A harmless variable may change at each step.
            self.changing.update((it, None) for it in self.cells.values() if it.has_common_change)
            self.rebase()
        return changes

    def suspects(self) -> list[Cell]:
        """The values to compare, in an order that does not depend on earlier runs."""
        known = {*self.reached(), *self.changing}
        return [it for it in self.cells.values() if it in known]

    def used_caches(self) -> list[tuple[str, str]]:
        """The file and name of each cache that a step has used."""
        return [key for key, (cache, first) in self.caches.items() if cache.cache_info() != first]


def is_number(value: Any) -> bool:
    return type(value) is int or (type(value) is float and math.isfinite(value))


def root(kind: type) -> str:
    return kind.__module__.partition(".")[0]


def is_plain(kind: type) -> bool:
    return root(kind) in PLAIN or kind in (SimpleNamespace, Count)


def holder_of(cell: Cell) -> Any:
    """The object that directly refers to a cell's content."""
    if isinstance(cell.live, Slots):
        return cell.live.owner
    if isinstance(getattr(cell, "owner", None), type):
        return gc.get_referents(cell.live)[0]
    return cell.live


def held(cell: Cell) -> Any:
    content = cell.original
    if isinstance(cell, Namespace):
        return [it for key, it in content.items() if not is_special(key)]
    return content.values() if isinstance(content, dict) else content
