"""Values as reports show them: like `repr`, but without addresses."""

import logging
from collections import OrderedDict, deque
from enum import Enum
from types import FunctionType
from typing import Any

from ._encoding import SCALARS, TIMES, attributes, order


class Printer:
    """Writes values, with dicts sorted or in their own order."""

    def __init__(self, sorts: bool = False) -> None:
        self.sorts, self.has_reordered = sorts, False
        self.open: set[int] = set()

    def fields(self, fields: dict[str, Any]) -> str:
        return "{ " + ", ".join(f"{it}: {self.text(fields[it])}" for it in sorted(fields)) + " }"

    def text(self, value: Any) -> str:
        if type(value) in SCALARS:
            return repr(value)
        if id(value) in self.open:
            return "..."
        self.open.add(id(value))
        written = self.compound(value)
        self.open.remove(id(value))
        return written

    def compound(self, value: Any) -> str:
        text = self.text
        if isinstance(value, Enum):
            return value.name or str(value.value)
        if isinstance(value, (int, str, float, bytes, bytearray, logging.Logger)):
            return repr(value)
        if type(value) in TIMES:
            return repr(str(value))
        if isinstance(value, (list, deque)):
            return "[" + ", ".join(map(text, value)) + "]"
        if isinstance(value, tuple):
            return "(" + ", ".join(map(text, value)) + ")"
        if isinstance(value, (set, frozenset)):
            return "{" + ", ".join(map(text, sorted(value, key=order))) + "}"
        if isinstance(value, dict):
            keys = list(value)
            if self.sorts and not isinstance(value, OrderedDict):
                keys.sort(key=order)
                self.has_reordered |= keys != list(value)
            return "{" + ", ".join(f"{text(key)}: {text(value[key])}" for key in keys) + "}"
        if isinstance(value, (type, FunctionType)):
            return value.__name__
        return f"{type(value).__name__} {self.fields(attributes(value))}"


def message_texts(fields: dict[str, Any]) -> tuple[str, str | None]:
    """A message's name in files, and its text in pictures if that is another one."""
    # Saved findings name messages with sorted dicts, so every name begins like that.
    printer = Printer(sorts=True)
    name = printer.fields(fields)
    if not printer.has_reordered:
        return name, None
    ordered = Printer().fields(fields)
    return f"{name} as {ordered}", ordered
