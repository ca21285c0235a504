"""Finds the line at which two executions of a step part."""

import sys
from collections.abc import Callable, Container
from itertools import zip_longest
from types import FrameType
from typing import Any

from ._failure import place


def executed(step: Callable[[], object], files: Container[str]) -> list[str]:
    """The lines of these files that a step executes. One that raises counts twice."""
    lines = []

    def note(frame: FrameType, event: str, _: Any) -> Any:
        if event in ("line", "exception") and frame.f_code.co_filename in files:
            lines.append(place(frame.f_code.co_filename, frame.f_lineno))
        return note

    tracer = sys.gettrace()
    sys.settrace(note)
    try:
        step()
    finally:
        sys.settrace(tracer)
    return lines


def fork(one: list[str], other: list[str]) -> str:
    """The last common line. If only values differ, it is the first line."""
    index = next((index for index, (a, b) in enumerate(zip_longest(one, other)) if a != b), 0)
    return (one or other or ["a handler"])[max(index - 1, 0)]
