"""Simulates the clocks of the modules `time` and `datetime` for the user's code and its libraries.

Python's own modules, such as `logging` and `threading`, keep the real ones.
"""

import gc
import threading
import time
from collections.abc import Callable
from datetime import UTC, date, datetime, tzinfo
from functools import cache
from types import BuiltinFunctionType, FrameType
from typing import Any

from ._code import is_standard
from ._replace import Replacement, replace_everywhere, replace_method

SECOND = 10**9
WALL = 1_700_000_000 * SECOND
"""The date at which each node starts."""
IMPORTS = SECOND // 100
"""The time before that date at which the imports begin."""

Reading = tuple[int, int]
"""The nanoseconds since that date, and those that the clock has skipped."""


class Clocks:
    """One time for the imports and the steps, so that a step may subtract a time of an import."""

    def __init__(self) -> None:
        self.in_step: Callable[[FrameType], Reading | None] = lambda _: None
        self.outside = -IMPORTS
        """The time of the imports."""
        self.began, self.thread = time.monotonic_ns(), threading.get_ident()
        self.has_ended = False
        """Whether the last step is over. An exit handler may really wait for a deadline."""
        simulate_clocks(self.read)

    def read(self, frame: FrameType) -> Reading:
        if reading := self.in_step(frame):
            return reading
        if self.has_ended or threading.get_ident() != self.thread:
            # A thread of an import runs beside the simulation, and really waits.
            return self.outside + time.monotonic_ns() - self.began, 0
        self.outside += 1000
        return self.outside, 0


@cache
def clocks() -> Clocks:
    """Begins to simulate the clocks, unless that has begun."""
    return Clocks()


def simulate_clocks(read: Callable[[FrameType], Reading]) -> None:
    def clock(real: Any, value: Callable[..., Any]) -> Replacement:
        def call(frame: FrameType, real: Any, *arguments: Any, **named: Any) -> Any:
            if not is_standard(frame.f_code.co_filename):
                return value(sum(read(frame)), *arguments, **named)
            # An event loop compares its `time()` with deadlines of the real clock.
            if frame.f_code.co_name == "time" and (back := frame.f_back):
                now = None if is_standard(back.f_code.co_filename) else read(back)
                return real() + (now[1] / SECOND if now else 0)
            return real(*arguments, **named)

        return Replacement(real, call)

    def formatter(real: Any, place: int) -> Replacement:
        """For a function whose argument at `place` is the present time by default."""

        def call(frame: FrameType, real: Any, *arguments: Any) -> Any:
            is_given = len(arguments) > place and arguments[place] is not None
            if is_given or is_standard(frame.f_code.co_filename):
                return real(*arguments)
            seconds = wall(sum(read(frame)))
            moment = seconds if real.__name__ in TAKE_SECONDS else time.localtime(seconds)
            return real(*arguments[:place], moment)

        return Replacement(real, call)

    found = [clock(getattr(time, name), it) for name, it in CLOCKS.items() if hasattr(time, name)]
    found += [formatter(getattr(time, name), 0) for name in (*TAKE_SECONDS, "asctime")]
    found.append(formatter(time.strftime, 1))
    pairs: list[tuple[Any, Any]] = [(it.real, it) for it in found]
    for (kind, name), value in DATES.items():
        replace_method(kind, name, classmethod(clock(vars(kind)[name], value)))
    for it in gc.get_objects():
        is_named = type(it) is BuiltinFunctionType and it.__name__ in ("now", "utcnow", "today")
        if is_named and isinstance(it.__self__, type) and issubclass(it.__self__, date):
            pairs.append((it, getattr(it.__self__, it.__name__)))
    replace_everywhere(pairs)


def wall(ns: int) -> float:
    return (WALL + ns) / SECOND


def present(ns: int, kind: type[datetime], tz: tzinfo | None = None) -> datetime:
    return kind.fromtimestamp(wall(ns), tz)


def uptime(ns: int) -> int:
    return SECOND + ns


def steady(ns: int) -> float:
    return uptime(ns) / SECOND


def by_number(ns: int, clock: int) -> int:
    return WALL + ns if clock == time.CLOCK_REALTIME else uptime(ns)


STEADY = ("monotonic", "perf_counter", "process_time", "thread_time")
CLOCKS: dict[str, Callable[..., Any]] = {
    "time": wall,
    "time_ns": lambda ns: WALL + ns,
    "clock_gettime": lambda ns, clock: by_number(ns, clock) / SECOND,
    "clock_gettime_ns": by_number,
}
CLOCKS |= dict.fromkeys(STEADY, steady) | {f"{name}_ns": uptime for name in STEADY}
TAKE_SECONDS = ("localtime", "gmtime", "ctime")
DATES: dict[tuple[type, str], Callable[..., Any]] = {
    (date, "today"): lambda ns, kind: kind.fromtimestamp(wall(ns)),
    (datetime, "now"): present,
    (datetime, "utcnow"): lambda ns, kind: present(ns, kind, UTC).replace(tzinfo=None),
}
