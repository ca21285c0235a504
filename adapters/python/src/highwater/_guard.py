"""Refuses steps that depend on more than their node and their input.

All nodes of all runs share one process, and a step may be skipped or repeated. So neither the state
of a class or module, nor the real clock, would be what a deployed node sees.
"""

import datetime
import linecache
import re
import sys
import time
from collections import deque
from collections.abc import Callable, Iterable
from contextlib import suppress
from copy import copy
from enum import Enum, EnumType
from types import FrameType, FunctionType, ModuleType, SimpleNamespace
from typing import Any

from ._declarations import UsageError
from ._failure import LIBRARIES, is_ours, place

CLOCKS = {
    *(
        name + unit
        for name in ("time", "monotonic", "perf_counter", "process_time", "clock_gettime")
        for unit in ("", "_ns")
    ),
    *("now", "utcnow", "today"),
}
IMPORTS_CLOCK = re.compile(r"\b(import|from)\b.*\b(time|timeit|datetime)\b")


class Guard:
    """Watches the user's modules: those of the roles, and all that are not installed."""

    def __init__(self, roles: Iterable[type]) -> None:
        own = {base.__module__ for role in roles for base in role.__mro__}
        files = {name: getattr(it, "__file__", None) for name, it in list(sys.modules.items())}
        self.files = {
            name: file
            for name, file in files.items()
            if file and not is_ours(file)
            if name.partition(".")[0] not in sys.stdlib_module_names
            if name in own or not file.startswith(LIBRARIES)
        }
        lines = (line for file in self.files.values() for line in linecache.getlines(file))
        # Watching calls doubles the time of a step.
        self.watches_calls = any(map(IMPORTS_CLOCK.search, lines))
        self.take_snapshot()

    def take_snapshot(self) -> None:
        self.names: list[tuple[str, str]] = []
        self.watched: list[Any] = []
        self.copies: list[Any] = []
        seen: dict[int, Any] = {}
        todo = deque((file, "", vars(sys.modules[name])) for name, file in self.files.items())
        while todo:
            file, name, value = todo.popleft()
            if id(value) not in seen:
                seen[id(value)] = value
                todo.extend((file, *part) for part in self.watch(file, name, value))

    def watch(self, file: str, name: str, value: Any) -> list[tuple[str, Any]]:
        """Remembers the content of a value if it can change. Returns its parts, with names."""
        if isinstance(value, Enum | EnumType):
            return []
        if isinstance(value, FunctionType):
            defaults = [*(value.__defaults__ or ()), *(value.__kwdefaults__ or {}).values()]
            return [(name, it) for it in defaults if value.__module__ in self.files]
        owner = value if isinstance(value, type) else type(value)
        if isinstance(value, dict | list | set | deque | bytearray):
            content = copy(value)
        elif isinstance(value, tuple):
            return [(name, it) for it in value]
        elif owner.__module__ in self.files or isinstance(value, SimpleNamespace):
            name = "" if value is owner else name
            value = getattr(value, "__dict__", {})
            content = dict(value)
        else:
            return []
        self.names.append((file, name))
        self.watched.append(value)
        self.copies.append(content)
        if isinstance(content, dict):
            return [(name or key, it) for key, it in variables(content).items()]
        return [(name, it) for it in content]

    def run(self, step: Callable[[], None]) -> None:
        """Takes a step."""
        profiler = sys.getprofile()
        try:
            if self.watches_calls:
                sys.setprofile(self.on_call)
            step()
        finally:
            if self.watches_calls:
                sys.setprofile(profiler)
            if not is_same(self.watched, self.copies):
                self.refuse_change()

    def on_call(self, frame: FrameType, event: str, called: Any) -> None:
        if event == "c_call" and called.__name__ in CLOCKS:
            is_clock = any(called.__self__ is it for it in (time, datetime.datetime, datetime.date))
            # Libraries such as `logging` read it for their own purposes.
            if is_clock and frame.f_code.co_filename in self.files.values():
                raise UsageError(
                    f"`{called.__name__}` reads the real clock, which a simulation does not "
                    "advance. Use a timer, or `self.now` with serve(..., clock_drift=PERCENT)"
                )

    def refuse_change(self) -> None:
        for (file, name), now, before in zip(self.names, self.watched, self.copies):
            if isinstance(before, dict):
                new, old = variables(now), variables(before)
                keys = [it for it in new | old if not is_same(new.get(it, ...), old.get(it, ...))]
                changed = keys and (name or keys[0])
            else:
                changed = not is_same(now, before) and name
            if changed:
                raise UsageError(
                    f"{definition(file, str(changed))}: a step changes `{changed}`, which all "
                    "nodes of all runs share. Keep the state in an attribute that `start` "
                    "creates, and copy a constant before you change it"
                )
        self.take_snapshot()


def is_same(one: Any, other: Any) -> bool:
    # Arrays refuse to be compared.
    with suppress(ValueError, RecursionError):
        return one is other or bool(one == other)
    return False


def variables(namespace: Any) -> dict[Any, Any]:
    """Leaves out the names that Python itself adds, and imported modules."""
    return {
        key: it
        for key, it in namespace.items()
        if not (str(key).startswith("__") and str(key).endswith("__"))
        if not isinstance(it, ModuleType)
    }


def definition(file: str, name: str) -> str:
    """The first line that assigns or defines a name."""
    assigns = re.compile(rf"(?<!self\.)\b{re.escape(name)}\b[^=(]*=|def {re.escape(name)}\b")
    lines = enumerate(linecache.getlines(file), 1)
    return place(file, next((number for number, it in lines if assigns.search(it)), 1))
