"""Exceptions as answers."""

import re
import sys
import sysconfig
import traceback
from collections.abc import Callable, Container
from functools import cache
from inspect import unwrap
from pathlib import Path

from ._declarations import UnrepeatableError, UsageError

LIBRARIES = ("<", *map(sysconfig.get_path, ("stdlib", "purelib", "platlib")))


@cache
def is_ours(file: str) -> bool:
    return Path(file).parent == Path(__file__).parent


def place(file: str, line: int | None) -> str:
    return f"{Path(file).name}, line {line}"


def place_of(method: Callable[..., object]) -> str:
    """The line at which a method is defined."""
    code = getattr(unwrap(method), "__code__", None)
    name = getattr(method, "__name__", type(method).__name__)
    return place(code.co_filename, code.co_firstlineno) if code else f"`{name}`"


def calling_place() -> str:
    """The line that has called this library."""
    frame = sys._getframe()
    while frame.f_back and is_ours(frame.f_code.co_filename):
        frame = frame.f_back
    return place(frame.f_code.co_filename, frame.f_lineno)


def failure(error: BaseException, library_files: Container[str]) -> dict[str, object]:
    """Describes an exception at its innermost frame in the user's code."""
    traceback.print_exception(error)
    frames = [it for it in traceback.extract_tb(error.__traceback__) if not is_ours(it.filename)]
    frames = [it for it in frames if not it.filename.startswith(LIBRARIES)] or frames
    frames = [it for it in frames if it.filename not in library_files] or frames
    at = place(frames[-1].filename, frames[-1].lineno) if frames else None
    if isinstance(error, UsageError):
        answer: dict[str, object] = {"error": f"{at}: {error}" if at else str(error)}
        if isinstance(error, UnrepeatableError):
            answer["retracts"] = True
        return answer
    # An address would make the answer differ between runs.
    why = re.sub(r" at 0x[0-9a-fA-F]+", "", str(error)) or (frames[-1].line if frames else "")
    return {"failed": f"{type(error).__name__}: {why}", "at": at}
