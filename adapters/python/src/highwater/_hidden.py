"""What a live node has, and one that is rebuilt from its attributes lacks.

That is the layout of its sets, which decides their order, and the identity of its values.
Highwater compares the steps of each such variant with those of the rebuilt node.
"""

import ast
import gc
import linecache
import math
import sys
from collections.abc import Iterator
from enum import Enum
from inspect import getattr_static
from logging import Logger
from types import CodeType, FunctionType, ModuleType
from typing import Any

from ._code import Code
from ._encoding import Encoder, attributes, order
from ._set_layout import layout

KEPT = (Enum, type, FunctionType, Logger, bool, type(None))
"""Such values keep their identity in a rebuilt node."""
CONSTANTS_MAX = 200_000


class Recorder(Encoder):
    """An encoder that lists the values which it meets."""

    def __init__(self, node: object) -> None:
        super().__init__(node)
        self.met = [node]

    def items(self, items: Any) -> list[Any]:
        return [it if type(it) is int and -5 <= it <= 256 else self.value(it) for it in items]

    def value(self, value: Any) -> Any:
        if type(value) is int and -5 <= value <= 256:
            return value
        self.met.append(value)
        if type(value) is dict:
            # The encoder takes such keys as they are.
            self.met += (it for it in value if type(it) is str)
        return super().value(value)


class Hidden:
    def __init__(self, code: Code) -> None:
        self.code = code
        self.modules = 0
        self.constants: dict[int, tuple[int, object]] = {}
        """The values that the user's modules hold, by their ids, each with a number."""
        self.named: dict[int, tuple[int, object]] = {}
        """The same for other values that their code names."""
        self.uses: set[str] = set()

    def encode(self, node: object) -> dict[str, Any]:
        """The fields `state` and `hidden` of an answer."""
        if self.modules != len(self.code.modules):
            self.scan()
        recorder = Recorder(node)
        state = recorder.fields(attributes(node))
        hidden = list(self.traits(recorder.met, recorder.numbers or {}))
        return {"state": state, "hidden": hidden} if hidden else {"state": state}

    def traits(self, values: list[Any], mutable: dict[int, int]) -> Iterator[object]:
        first: dict[int, int] = {}
        sees_identity, sees_attributes = "is" in self.uses, "vars" in self.uses
        for index, value in enumerate(values):
            if type(value) is set or type(value) is frozenset:
                rebuilt = type(value)(members := sorted(value, key=order))
                if (slots := layout(value)) != layout(rebuilt) or list(value) != list(rebuilt):
                    ranks = {id(it): rank for rank, it in enumerate(members)}
                    yield index, slots, [ranks[id(it)] for it in value]
            # Even `==` compares plain objects by their identity, and `in` finds a NaN by it.
            is_nan = type(value) is float and math.isnan(value)
            if (sees_identity or is_nan or id(value) in mutable) and not is_kept(value):
                if constant := self.constants.get(id(value)) or self.named.get(id(value)):
                    yield index, "constant", constant[0]
                elif id(value) not in mutable and first.setdefault(id(value), index) != index:
                    yield index, "is", first[id(value)]
            if sees_attributes and id(value) in mutable:
                names = list(getattr(value, "__dict__", ()))
                if names != sorted(names):
                    yield index, names

    def scan(self) -> None:
        self.modules = len(self.code.modules)
        values: list[object] = []
        named: list[object] = []
        for name, file in self.code.modules.items():
            variables = getattr(sys.modules.get(name), "__dict__", {})
            source = "".join(linecache.getlines(file))
            if not source and not file.endswith(".py"):
                self.uses.update(("is", "vars"))
            for node in ast.walk(ast.parse(source)):
                self.uses.update(uses(node, variables))
                named.append(named_value(node, variables))
            values += (it for key, it in variables.items() if not key.startswith("__"))
        for value in values:
            if id(value) not in self.constants and len(self.constants) < CONSTANTS_MAX:
                self.constants[id(value)] = len(self.constants), value
                values.extend(self.parts(value))
        # These may belong to a library, as `math.inf` does, so their parts are left out.
        for value in named:
            if id(value) not in self.constants:
                self.named.setdefault(id(value), (-1 - len(self.named), value))

    def parts(self, value: Any) -> list[object]:
        kind = type(value)
        if kind is CodeType:
            return list(value.co_consts)
        if kind is dict:
            return [*value, *value.values()]
        if issubclass(kind, ModuleType | Logger):
            return []
        if not issubclass(kind, type | FunctionType):
            return gc.get_referents(value)
        if value.__module__ not in self.code.modules:
            return []
        if kind is FunctionType:
            return [value.__code__, value.__defaults__, value.__kwdefaults__, value.__closure__]
        return list(vars(value).values())


def is_kept(value: object) -> bool:
    return isinstance(value, KEPT) or (isinstance(value, str | tuple) and not value)


def named_value(node: ast.AST, variables: dict[str, Any]) -> object:
    """The value of a global name or its attribute, or else `None`. It runs no code."""
    match node:
        case ast.Name(name):
            return variables.get(name)
        case ast.Attribute(owner, name) if (value := named_value(owner, variables)) is not None:
            return getattr_static(value, name, None)
    return None


def uses(node: ast.AST, variables: dict[str, Any]) -> Iterator[str]:
    """Whether this code can see identities, by `is`, and the order of attributes, by `vars`."""

    def constant(node: ast.expr) -> object:
        match node:
            case ast.Constant(value):
                return value
            case ast.Name(name) if isinstance(variables.get(name), Enum | type):
                return variables[name]
            case ast.Attribute(owner, name):
                return getattr(constant(owner), "__members__", {}).get(name, node)
        return node

    match node:
        case ast.Compare(left, operators, others):
            for operator, one, other in zip(operators, [left, *others], others, strict=False):
                if isinstance(operator, ast.Is | ast.IsNot) and not any(
                    is_kept(constant(it)) for it in (one, other)
                ):
                    yield "is"
        case ast.Name("id" | "is_" | "is_not") | ast.alias("id" | "is_" | "is_not"):
            yield "is"
        case ast.Attribute(attr=name) if (
            name in ("is_", "is_not") or named_value(node, variables) is id
        ):
            yield "is"
        case (
            ast.Name("vars")
            | ast.alias("vars")
            | ast.Attribute(attr="__dict__" | "vars")
            | ast.Constant("__dict__")
        ):
            yield "vars"
