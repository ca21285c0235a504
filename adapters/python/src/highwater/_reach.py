"""Finds the values that a step may have changed: those that the code which has run can reach.

A function reaches its arguments, its closure and the globals that it names, with all that these
hold. Of a module, it reaches only the attributes that it names, unless it passes the module on.
That holds for libraries too. Of Python's own modules, only their reflection is followed.
"""

import builtins
import dis
import gc
import sys
import weakref
from collections import defaultdict
from collections.abc import Container, Iterable
from itertools import chain, pairwise
from sys import monitoring
from threading import get_ident
from types import BuiltinFunctionType, CodeType, FrameType, FunctionType, ModuleType
from typing import Any

from ._cells import Cell, is_special
from ._code import Code, is_standard
from ._encoding import RESOLVED, SCALARS
from ._reflection import (
    ANYWHERE,
    INTERNALS,
    is_in_import,
    is_our_call,
    is_reflective,
    is_reflective_module,
    is_standard_lookup,
)

ATTRIBUTES = frozenset({"LOAD_ATTR", "STORE_ATTR", "DELETE_ATTR"})
TOOL = 4
"""A number of `sys.monitoring` that Python has assigned to no kind of tool."""


class Reach:
    """It follows the first call of each function, so a program has only one."""

    def __init__(self, code: Code, cells: Iterable[Cell], reached: Iterable[Cell]) -> None:
        self.code = code
        self.calls: dict[int, CodeType] = {}
        """The code that has run since the last import."""
        self.followed: dict[int, tuple[CodeType, dict[str, Any]]] = {}
        """All code of the user and of libraries that has run, with its globals."""
        self.cells = dict.fromkeys(reached)
        """The cells that are reached."""
        self.is_everything = False
        self.missed: tuple[str, str] | None = None
        """The file and name of the first variable that has changed before it was reached."""
        self.begin(cells)
        self.add_registered()

    def begin(self, cells: Iterable[Cell]) -> None:
        """Looks at all values anew, since an import may have linked them."""
        self.cells_of = defaultdict[int, list[Cell]](list)
        self.functions = defaultdict[int, list[FunctionType]](list)
        for cell in cells:
            owner = getattr(cell, "owner", cell.live)
            self.cells_of[id(cell.live)].append(cell)
            self.cells_of[id(owner)].append(cell)
            if type(owner) is FunctionType:
                self.functions[id(owner.__code__)].append(owner)
        # A later value may get a seen `id`, but it holds only what some code has reached.
        self.seen: set[int] = set()
        self.modules: dict[int, dict[str, Any]] = {}
        self.attributes: dict[str, bool] = {}
        """The names that code looks up in a value, each with whether it passes the result on."""
        self.resolved = 0
        known = [getattr(it, "owner", it.live) for it in self.cells]
        self.add([*self.code.roles, *(it for it in known if not issubclass(type(it), ModuleType))])
        for code, namespace in list(self.followed.values()):
            self.add_code(code, namespace)
        # What ran during an import was not known to be the user's.
        self.calls.clear()
        monitoring.restart_events()

    def add_registered(self) -> None:
        """Adds the values that libraries hold, such as handlers of logging."""
        todo: list[Any] = [it for it in sys.modules.values() if id(it) not in self.cells_of]
        seen = {id(it) for it in (sys.modules, *sys.modules.values())}
        while found := {id(it): it for it in gc.get_referents(*todo) if id(it) not in seen}:
            todo = list(found.values())
            seen.update(found)
            code = FunctionType, type
            self.add(
                it for it in todo if id(it) in self.cells_of and not issubclass(type(it), code)
            )
            todo = [it for it in todo if id(it) not in self.cells_of and not is_ours(it)]

    def listen(self, outsiders: Container[int | None]) -> None:
        """Follows the calls from now on, except for those of these threads."""
        calls, called = self.calls, self.called

        def monitor(code: CodeType, offset: int) -> object:
            if get_ident() in outsiders:
                return None
            called(sys._getframe(1))
            return monitoring.DISABLE if id(code) in calls else None

        if monitoring.get_tool(TOOL) is None:
            monitoring.use_tool_id(TOOL, "highwater")
            events = monitoring.events
            for event in events.PY_START, events.PY_RESUME:
                monitoring.register_callback(TOOL, event, monitor)
            monitoring.set_events(TOOL, events.PY_START | events.PY_RESUME)
        else:
            self.is_everything = True

    def stop_listening(self) -> None:
        self.is_everything = True
        if monitoring.get_tool(TOOL) == "highwater":
            monitoring.set_events(TOOL, 0)

    def end_step(self) -> None:
        if len(RESOLVED) > self.resolved:
            self.add(RESOLVED[self.resolved :])
            self.resolved = len(RESOLVED)

    def called(self, frame: FrameType) -> None:
        code, namespace = frame.f_code, frame.f_globals
        if not self.is_everything:
            is_users = id(namespace) in self.cells_of
            # A call that does not count is not recorded either, since the next one may count.
            if is_users or not is_standard(code.co_filename):
                if not is_users and is_in_import(frame):
                    return
                self.followed[id(code)] = code, namespace
                self.add_code(code, namespace)
                self.add(frame.f_locals.values())
            elif is_standard_lookup(frame):
                if is_our_call(frame) or is_in_import(frame):
                    return
                self.reach_everything()
        self.calls[id(code)] = code

    def add_code(self, code: CodeType, namespace: dict[str, Any]) -> None:
        """Adds what code names."""
        self.watch(namespace)
        self.add(self.functions.get(id(code), ()))
        if not ANYWHERE.isdisjoint(code.co_names):
            self.reach_everything()
        if "globals" in code.co_names:
            self.add([namespace])
        steps = (it for it in dis.get_instructions(code) if it.opname != "EXTENDED_ARG")
        for step, after in pairwise(steps):
            name, is_passed = step.argval, after.opname not in ATTRIBUTES
            is_passed = is_passed or is_special(after.argval)
            if step.opname == "IMPORT_NAME":
                self.add_import(name, namespace, after.opname == "IMPORT_FROM")
            elif step.opname in ATTRIBUTES or step.opname == "IMPORT_FROM":
                self.add_attribute(name, is_passed)
            elif step.opcode in dis.hasname:
                self.add_named(namespace.get(name), is_passed)
                if is_passed and is_reflective_module(namespace.get(name)):
                    self.reach_everything()
            elif step.opname == "LOAD_CONST" and type(name) is str:
                self.add_string(name)

    def add_string(self, text: str) -> None:
        """Adds what a string names if it gets to `getattr` or `attrgetter`."""
        for name in text.split("."):
            if name in INTERNALS:
                self.reach_everything()
            self.add_attribute(name, True)

    def add_import(self, name: str, namespace: dict[str, Any], takes_parts: bool) -> None:
        # The name may be relative to any package above.
        parts = (namespace.get("__package__") or "").split(".")
        names = [".".join([*parts[:it], name]).strip(".") for it in range(len(parts) + 1)]
        for it in [*names, name.partition(".")[0]]:
            self.add_named(sys.modules.get(it), not takes_parts)

    def add_attribute(self, name: str, is_passed: bool) -> None:
        if name not in self.attributes or is_passed > self.attributes[name]:
            self.attributes[name] = is_passed
            for namespace in list(self.modules.values()):
                self.add_named(namespace.get(name), is_passed)

    def add_named(self, value: Any, is_passed: bool) -> None:
        if is_passed or not issubclass(type(value), ModuleType):
            self.add([value])
        elif id(value) not in self.modules:
            namespace = self.modules[id(value)] = vars(value)
            self.watch(namespace)
            for name in self.attributes.keys() & namespace.keys():
                self.add_named(namespace[name], self.attributes[name])

    def add(self, values: Iterable[Any]) -> None:
        """Adds values, and all that they hold."""
        todo = list(values)
        while todo:
            value = todo.pop()
            kind = type(value)
            if kind in SCALARS or id(value) in self.seen:
                continue
            self.seen.add(id(value))
            self.watch(value)
            if is_reflective(value):
                self.reach_everything()
            is_users = id(value) in self.cells_of
            if kind is FunctionType:
                todo += value.__closure__, value.__defaults__, value.__kwdefaults__, vars(value)
            elif issubclass(kind, ModuleType) and not is_users:
                self.add_named(value, False)
            elif issubclass(kind, weakref.ref):
                todo.append(weakref.ref.__call__(value))
            elif not self.is_opaque(value):
                # A step may have taken a value out of its container.
                todo += (it.original for it in self.cells_of.get(id(value), ()))
                todo += gc.get_referents(value)

    def is_opaque(self, value: Any) -> bool:
        """Whether a value belongs to Python or to this library, and leads only to more of that."""
        kind = type(value)
        if issubclass(kind, type):
            package = str(getattr(value, "__module__", "")).partition(".")[0]
            return package in sys.stdlib_module_names or package == "highwater"
        if kind is BuiltinFunctionType:
            return type(value.__self__) is ModuleType
        return is_ours(value) or value is vars(builtins)

    def watch(self, value: Any) -> None:
        self.add_cells(self.cells_of.get(id(value), ()))

    def reach_everything(self) -> None:
        if not self.is_everything:
            self.is_everything = True
            self.add_cells(chain.from_iterable(self.cells_of.values()))

    def add_cells(self, cells: Iterable[Cell]) -> None:
        for cell in cells:
            if cell not in self.cells:
                self.cells[cell] = None
                # From here on, an earlier change would pass for one of the present step.
                if (change := cell.change()) is not None:
                    self.note_miss(cell, change)

    def note_miss(self, cell: Cell, change: Any) -> None:
        self.is_everything = True
        if not self.missed:
            self.missed = cell.file, next(iter(cell.names(change)), "")


def is_ours(value: Any) -> bool:
    """Whether a value leads into this library, which holds every cell."""
    return type(value) is FrameType or type(value).__module__ == "highwater._guard"
