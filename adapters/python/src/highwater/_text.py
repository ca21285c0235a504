"""Values as reports show them: like `repr`, but sorted and without addresses."""

from collections import OrderedDict, deque
from enum import Enum
from types import FunctionType
from typing import Any

from ._encoding import attributes, order


def fields_text(fields: dict[str, Any]) -> str:
    return "{ " + ", ".join(f"{name}: {text(fields[name])}" for name in sorted(fields)) + " }"


def text(value: Any) -> str:
    if isinstance(value, Enum):
        return value.name or str(value.value)
    if value is None or isinstance(value, (int, str, float, bytes, bytearray)):
        return repr(value)
    if isinstance(value, (list, deque)):
        return "[" + ", ".join(map(text, value)) + "]"
    if isinstance(value, tuple):
        return "(" + ", ".join(map(text, value)) + ")"
    if isinstance(value, (set, frozenset)):
        return "{" + ", ".join(map(text, sorted(value, key=order))) + "}"
    if isinstance(value, dict):
        keys = value if isinstance(value, OrderedDict) else sorted(value, key=order)
        return "{" + ", ".join(f"{text(key)}: {text(value[key])}" for key in keys) + "}"
    if isinstance(value, (type, FunctionType)):
        return value.__name__
    return f"{type(value).__name__} {fields_text(attributes(value))}"
