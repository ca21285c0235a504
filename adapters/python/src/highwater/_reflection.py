"""Recognizes code that can reach a variable without naming it."""

from types import BuiltinFunctionType, FrameType, FunctionType, MethodDescriptorType, ModuleType
from typing import Any

from ._code import is_standard
from ._failure import is_ours

INTERNALS = frozenset(
    {"__globals__", "__builtins__", "__import__", "__subclasses__", "f_globals", "f_locals"}
)
"""These names count even in a string, which `getattr` may get."""
ANYWHERE = INTERNALS | (
    {"eval", "exec", "import_module", "resolve_name", "getmodule", "pickle", "Unpickler", "patch"}
    | {"get_objects", "get_referrers", "get_referents", "settrace"}
)
"""Code with these names can reach any value, or hide its calls."""
STANDARD_LOOKUPS = ANYWHERE | {"modules", "_gcd_import"}
"""The same for the code of Python's own modules."""
IMPORTERS = frozenset(
    {"importlib._bootstrap", "importlib._bootstrap_external"}
    | {"_frozen_importlib", "_frozen_importlib_external"}
)
"""The modules that execute an `import` statement."""
CONTAINED = IMPORTERS | (
    {"logging", "warnings", "_py_warnings", "traceback", "linecache", "collections", "encodings"}
)
"""These modules use reflection, but neither change nor return the variables that they find."""


def is_reflective(value: Any) -> bool:
    """Whether a value is a means of reflection whose calls cannot be followed."""
    kind = type(value)
    if kind is FunctionType or kind is MethodDescriptorType:
        return value.__name__ in INTERNALS
    if kind is BuiltinFunctionType and (value.__name__ in ANYWHERE or value is globals):
        return True
    if kind is BuiltinFunctionType or kind is type:
        return getattr(value, "__module__", None) == "_pickle"
    return False


def is_reflective_module(value: Any) -> bool:
    return type(value) is ModuleType and vars(value).get("__name__") in ("sys", "builtins", "gc")


def is_standard_lookup(frame: FrameType) -> bool:
    """Whether a function of Python's own modules can reach any value, as `pydoc.locate` can."""
    if is_ours(frame.f_code.co_filename) or frame.f_globals.get("__name__") in CONTAINED:
        return False
    return not STANDARD_LOOKUPS.isdisjoint(frame.f_code.co_names)


def is_our_call(frame: FrameType | None) -> bool:
    """Whether Python's own code runs for this library, as when a message is decoded."""
    while frame and is_standard(frame.f_code.co_filename):
        if is_ours(frame.f_code.co_filename):
            return True
        frame = frame.f_back
    return False


def is_in_import(frame: FrameType | None) -> bool:
    """Whether a frame belongs to an import that a step has begun."""
    while frame and not is_ours(frame.f_code.co_filename):
        if frame.f_code.co_name in ("_find_spec", "exec_module"):
            return frame.f_globals.get("__name__") in IMPORTERS
        frame = frame.f_back
    return False
