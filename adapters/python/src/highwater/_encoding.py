"""Python values as JSON. Dicts keep their order; sets and attributes are sorted.

A type that JSON lacks is written as `{"$tuple": [1, 2]}`, and an object as `{"$": "Class", ...}`.
In a node's state, mutable values are numbered in order of appearance, from 0 for the node. A second
reference to one is `{"$ref": NUMBER}`. Messages and disks have a copy instead.
"""

import logging
import math
from collections import Counter, OrderedDict, defaultdict, deque
from datetime import date, datetime, time, timedelta, timezone
from enum import Enum
from functools import cache
from itertools import chain
from pkgutil import resolve_name
from types import FunctionType, MemberDescriptorType, SimpleNamespace
from typing import Any
from zoneinfo import ZoneInfo

from ._declarations import UsageError

SCALARS = frozenset({int, str, bool, type(None)})
LONG_LIST = 16
MAPPINGS = {f"${it.__name__}": it for it in (dict, defaultdict, OrderedDict, Counter)}
TIMES = frozenset({datetime, date, time, timedelta, timezone, ZoneInfo})
RESOLVED: list[Any] = []
"""The classes and functions that messages and disks have named."""


class EncodingError(UsageError):
    """A value that cannot be restored from JSON."""

    path = ""

    def __str__(self) -> str:
        return (
            f"cannot encode {self.path.lstrip('.') or 'a value'}: {self.args[0]}. Use built-in "
            "collections, and classes and functions from the top level of a module. In "
            "`search` and `replay`, a node's attributes may hold anything"
        )


@cache
def resolve(name: str) -> Any:
    RESOLVED.append(resolve_name(name if ":" in name else f"__main__:{name}"))
    return RESOLVED[-1]


@cache
def name_of(item: Any) -> str:
    """The name by which another process finds a class or function."""
    try:
        name = f"{item.__module__}:{item.__qualname__}".removeprefix("__main__:")
        if resolve(name) is item:
            return name
    except AttributeError, ImportError, ValueError:
        pass
    raise EncodingError(f"{getattr(item, '__qualname__', item)} cannot be imported by its name")


@cache
def slots_of(kind: type[Any]) -> list[str]:
    members = (member for base in kind.__mro__ for member in vars(base).items())
    return [
        name
        for name, it in members
        if isinstance(it, MemberDescriptorType) and name not in ("__dict__", "_highwater")
    ]


def attributes(value: Any) -> dict[str, Any]:
    slots = {it: getattr(value, it) for it in slots_of(value.__class__) if hasattr(value, it)}
    return dict(sorted((slots | getattr(value, "__dict__", {})).items()))


def is_frozen(kind: type) -> bool:
    parameters = getattr(kind, "__dataclass_params__", None)
    return bool(parameters and parameters.frozen and parameters.eq)


def order(key: Any) -> tuple[Any, ...]:
    """A total order of the keys of dicts and sets, natural for numbers, texts and tuples."""
    if isinstance(key, int | float):
        return 0, key
    if isinstance(key, str):
        return 1, key
    if isinstance(key, tuple):
        return 2, [order(it) for it in key]
    if is_frozen(type(key)):
        return 3, name_of(key.__class__), [order(it) for it in attributes(key).values()]
    return 4, repr(encode(key))


def parts_of_time(value: Any) -> list[Any]:
    match value:
        case datetime() | time():
            return [value.replace(tzinfo=None).isoformat(), value.tzinfo, value.fold]
        case date():
            return [value.isoformat()]
        case timedelta():
            return [value.days, value.seconds, value.microseconds]
        case ZoneInfo(key=None):
            raise EncodingError("a ZoneInfo from a file has no key")
        case ZoneInfo():
            return [value.key]
    return list(value.__getinitargs__())


def is_long_log(items: Any) -> bool:
    """Whether this is a long list of flat tuples. Under load, most of the time goes into those."""
    return (
        type(items) is list
        and len(items) > LONG_LIST
        and set(map(type, items)) == {tuple}
        and SCALARS.issuperset(map(type, chain.from_iterable(items)))
    )


class Encoder:
    """Encodes one value, or the attributes of one node."""

    def __init__(self, node: object = None) -> None:
        self.numbers = None if node is None else {id(node): 0}

    def fields(self, fields: dict[str, Any]) -> dict[str, Any]:
        encoded = {}
        for name, value in fields.items():
            try:
                encoded[name] = self.value(value)
            except EncodingError as error:
                error.path = f".{name}{error.path}"
                raise
        return encoded

    def items(self, items: Any) -> list[Any]:
        if is_long_log(items):
            return [{"$tuple": list(it)} for it in items]
        return [it if type(it) in SCALARS else self.value(it) for it in items]

    def value(self, value: Any) -> Any:
        kind = value.__class__
        if kind in SCALARS:
            return value
        if kind is list or kind is dict:
            return self.mutable(value)
        if kind is tuple:
            return {"$tuple": self.items(value)}
        if kind is frozenset:
            return {"$frozenset": self.items(sorted(value, key=order))}
        if kind is float:
            return value if math.isfinite(value) else {"$float": str(value)}
        if kind is bytes:
            return {"$bytes": value.hex()}
        if kind in TIMES:
            return {f"${kind.__name__}": self.items(parts_of_time(value))}
        if isinstance(value, Enum):
            # A combination of flags has no name of its own.
            return {
                "$enum": [
                    name_of(kind),
                    value.name if value.name in kind.__members__ else value.value,
                ]
            }
        if isinstance(value, tuple) and hasattr(value, "_fields"):
            return {"$namedtuple": [name_of(kind), *self.items(value)]}
        if isinstance(value, type | FunctionType):
            return {"$name": name_of(value)}
        if isinstance(value, logging.Logger):
            return {"$logger": value.name}
        return self.instance(value) if is_frozen(kind) else self.mutable(value)

    def mutable(self, value: Any) -> Any:
        if self.numbers is not None:
            if id(value) in self.numbers:
                return {"$ref": self.numbers[id(value)]}
            self.numbers[id(value)] = len(self.numbers)
        kind = type(value)
        if kind is list:
            return self.items(value)
        if kind is dict and all(type(key) is str and key[:1] != "$" for key in value):
            return self.fields(value)
        if kind in MAPPINGS.values():
            factory = [self.value(value.default_factory)] if kind is defaultdict else []
            return {f"${kind.__name__}": factory + [self.items(it) for it in value.items()]}
        if kind is set:
            return {"$set": self.items(sorted(value, key=order))}
        if kind is deque:
            return {"$deque": [value.maxlen, *self.items(value)]}
        if kind is bytearray:
            return {"$bytearray": value.hex()}
        return self.instance(value)

    def instance(self, value: Any) -> Any:
        kind = value.__class__
        # Types written in C have content beyond their attributes. Only `pickle` can tell.
        try:
            is_plain = (
                kind is not object
                and kind.__new__ is object.__new__
                and value.__reduce_ex__(2)[1] == (kind,)
            )
        except TypeError:
            is_plain = False
        if not is_plain and kind is not SimpleNamespace:
            raise EncodingError(f"the type {kind.__qualname__} is not supported")
        return {"$": name_of(kind), **self.fields(attributes(value))}


class Decoder:
    """Reverses an Encoder, and numbers the mutable values in the same order."""

    def __init__(self, node: object = None) -> None:
        self.shared = [node]

    def share(self, value: Any) -> Any:
        self.shared.append(value)
        return value

    def fill(self, target: object, fields: dict[str, Any]) -> Any:
        for name, data in fields.items():
            if name != "$":
                object.__setattr__(target, name, self.value(data))
        return target

    def items(self, items: list[Any]) -> list[Any]:
        return [it if type(it) in SCALARS else self.value(it) for it in items]

    def value(self, data: Any) -> Any:
        if type(data) in SCALARS or type(data) is float:
            return data
        if type(data) is list:
            value = self.share([])
            value.extend(self.items(data))
            return value
        tag = next(iter(data), "")
        if tag == "$":
            kind = resolve(data[tag])
            value = kind.__new__(kind)
            return self.fill(value if is_frozen(kind) else self.share(value), data)
        if tag.startswith("$"):
            return self.tagged(tag, data[tag])
        value = self.share({})
        value.update({key: self.value(it) for key, it in data.items()})
        return value

    def tagged(self, tag: str, data: Any) -> Any:
        match tag:
            case "$tuple":
                value: Any = tuple(self.items(data))
            case "$frozenset":
                value = frozenset(self.items(data))
            case "$ref":
                value = self.shared[data]
            case "$float":
                value = float(data)
            case "$bytes":
                value = bytes.fromhex(data)
            case "$bytearray":
                value = self.share(bytearray.fromhex(data))
            case "$datetime" | "$time":
                naive = (time if tag == "$time" else datetime).fromisoformat(data[0])
                value = naive.replace(tzinfo=self.value(data[1]), fold=data[2])
            case "$date":
                value = date.fromisoformat(*data)
            case "$timedelta":
                value = timedelta(*data)
            case "$timezone":
                value = timezone(*self.items(data))
            case "$ZoneInfo":
                value = ZoneInfo(*data)
            case "$name":
                value = resolve(data)
            case "$logger":
                value = logging.getLogger(data)
            case "$enum":
                kind, member = resolve(data[0]), data[1]
                value = kind[member] if isinstance(member, str) else kind(member)
            case "$namedtuple":
                value = resolve(data[0])._make(self.items(data[1:]))
            case "$set":
                value = self.share(set())
                value.update(self.items(data))
            case "$deque":
                value = self.share(deque(maxlen=data[0]))
                value.extend(self.items(data[1:]))
            case _:
                value = self.share(MAPPINGS[tag]())
                if tag == "$defaultdict":
                    value.default_factory, data = self.value(data[0]), data[1:]
                for key, item in map(self.items, data):
                    value[key] = item
        return value


def encode(value: Any) -> Any:
    """A copy of a message or a disk, as JSON data."""
    try:
        return Encoder().value(value)
    except RecursionError:
        raise EncodingError("a message, disk or key contains itself") from None


def decode(data: Any) -> Any:
    return Decoder().value(data)
