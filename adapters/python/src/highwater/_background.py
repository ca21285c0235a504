"""Refuses timers, threads and tasks that outlive their step. No simulation would ever run them."""

import dis
import signal
import sys
import threading
from collections.abc import Callable, Container, Iterator
from functools import wraps
from types import FrameType
from typing import Any

from ._code import Code, is_standard, nested
from ._declarations import UsageError
from ._failure import place
from ._replace import Replacement, replace_everywhere

POOLS = ("concurrent.futures", "multiprocessing", "asyncio")
"""The modules whose idle threads do no harm. Their jobs are watched instead."""
ASSIGNS = {"STORE_GLOBAL", "STORE_ATTR", "STORE_SUBSCR", "STORE_DEREF"}
RUNS_LOOP = ("run_until_complete", "run_forever")

Test = Callable[[], object]
"""Whether some work is still under way."""


class Background:
    """The work that the present step has begun."""

    def __init__(self, code: Code, words: Container[str], is_in_step: Callable[[], bool]) -> None:
        self.code, self.words, self.is_in_step = code, words, is_in_step
        self.begun: list[tuple[str, tuple[str, str], Test]] = []
        self.ended: set[threading.Thread] = set()
        self.noted: set[str] = set()
        """The work that outlives a step, but is not known to matter."""
        self.hooks: dict[str, Callable[[Any], None]] = {
            "threading": self.hook_threads,
            "concurrent.futures._base": self.hook_futures,
            "multiprocessing.pool": self.hook_pools,
            "multiprocessing.process": self.hook_processes,
            "asyncio.base_events": self.hook_loops,
            "sched": self.hook_schedulers,
        }
        self.hook_alarms()
        for name in self.hooks.keys() & sys.modules.keys():
            self.imported(sys.modules[name])

    def imported(self, module: Any) -> None:
        if hook := self.hooks.pop(module.__name__, None):
            hook(module)

    def begin(self, what: str, frame: FrameType, is_open: Test) -> None:
        if caller := self.code.caller(frame):
            self.begun.append((what, caller, is_open))

    def after(self, kind: type, name: str, then: Callable[[FrameType, Any, Any], object]) -> None:
        """Tells `then` of each call of a method in a step: the caller, the object and the result."""
        real = getattr(kind, name)

        @wraps(real)
        def method(owner: Any, /, *arguments: Any, **named: Any) -> Any:
            result = real(owner, *arguments, **named)
            if self.is_in_step():
                then(sys._getframe(1), owner, result)
            return result

        setattr(kind, name, method)

    def hook_threads(self, module: Any) -> None:
        def start(frame: FrameType, thread: threading.Thread, _: None) -> None:
            if not frame.f_globals.get("__name__", "").startswith(POOLS):
                what = "a timer" if isinstance(thread, threading.Timer) else "a thread"
                # A thread that nothing waits for may end within the step, or may not.
                self.begin(what, frame, lambda: thread not in self.ended)

        def join(frame: FrameType, thread: threading.Thread, _: None) -> None:
            if not thread.is_alive():
                self.ended.add(thread)

        self.after(module.Thread, "start", start)
        self.after(module.Thread, "join", join)
        self.after(module.Timer, "cancel", lambda _, it, __: self.ended.add(it))

    def hook_futures(self, module: Any) -> None:
        def create(frame: FrameType, future: Any, _: None) -> None:
            if is_standard(frame.f_code.co_filename):
                self.begin("a job of another thread", frame, lambda: not future.done())

        self.after(module.Future, "__init__", create)

    def hook_pools(self, module: Any) -> None:
        def create(frame: FrameType, job: Any, _: None) -> None:
            self.begin("a job of a pool", frame, lambda: not job.ready())

        self.after(module.ApplyResult, "__init__", create)

    def hook_processes(self, module: Any) -> None:
        def start(frame: FrameType, process: Any, _: None) -> None:
            if not frame.f_globals.get("__name__", "").startswith(POOLS):
                self.begin("a process", frame, lambda: not process._closed and process.is_alive())

        self.after(module.BaseProcess, "start", start)

    def hook_loops(self, module: Any) -> None:
        def timer(frame: FrameType, loop: Any, handle: Any) -> None:
            def is_open() -> bool:
                return handle._scheduled and not handle.cancelled() and not loop.is_closed()

            self.begin("a timer of asyncio", frame, is_open)

        def work(frame: FrameType, loop: Any, is_open: Test) -> None:
            def is_lost() -> bool:
                if not is_open():
                    return False
                # Steps that run the loop themselves also run its tasks, and are deterministic.
                if loop.is_running() or not any(it in self.words for it in RUNS_LOOP):
                    return True
                self.noted.add(f"a task of asyncio ({at})")
                return False

            if caller := self.code.caller(frame):
                at = caller[0]
                self.begun.append(("a task of asyncio", caller, is_lost))

        def callback(frame: FrameType, loop: Any, handle: Any) -> None:
            if not is_standard(frame.f_code.co_filename):
                work(frame, loop, lambda: loop.is_running() or handle in loop._ready)

        def task(frame: FrameType, loop: Any, task: Any) -> None:
            work(frame, loop, lambda: not task.done())

        self.after(module.BaseEventLoop, "call_at", timer)
        self.after(module.BaseEventLoop, "create_task", task)
        self.after(module.BaseEventLoop, "call_soon", callback)
        self.after(module.BaseEventLoop, "call_soon_threadsafe", callback)

    def hook_schedulers(self, module: Any) -> None:
        def enter(frame: FrameType, scheduler: Any, event: Any) -> None:
            if isinstance(scheduler.timefunc, Replacement):
                self.begin("an event of sched", frame, lambda: event in scheduler.queue)

        self.after(module.scheduler, "enterabs", enter)

    def hook_alarms(self) -> None:
        def call(frame: FrameType, real: Any, *arguments: Any) -> Any:
            if self.is_in_step():
                timer = signal.ITIMER_REAL if real.__name__ == "alarm" else arguments[0]
                self.begin("an alarm", frame, lambda: signal.getitimer(timer)[0])
            return real(*arguments)

        reals = [getattr(signal, it) for it in ("alarm", "setitimer") if hasattr(signal, it)]
        replace_everywhere([(it, Replacement(it, call)) for it in reals])

    def end_step(self) -> None:
        begun, self.begun = self.begun, []
        late = [(what, caller) for what, caller, is_open in begun if is_open()]
        self.ended.clear()
        # A timer is the reason why its task waits.
        for what, (at, function) in sorted(late, key=lambda it: "task" in it[0]):
            raise refusal(at, f"{what} outlives its step", function)

    def check_threads(self, threads: list[threading.Thread]) -> None:
        """Judges the threads that imports have started. Those of libraries do not know the nodes."""
        for thread in threads:
            is_timer = isinstance(thread, threading.Timer)
            target = getattr(thread, "function" if is_timer else "_target", None) or thread.run
            code = getattr(target, "__code__", None)
            if not code or code.co_filename not in self.code.files:
                if is_timer:
                    self.noted.add(f"a timer for `{getattr(target, '__name__', '?')}`")
            elif not self.code.is_harmless(code.co_qualname):
                at = place(code.co_filename, code.co_firstlineno)
                if not ASSIGNS.isdisjoint(instructions(code)):
                    raise refusal(at, "a thread changes variables between steps", code.co_name)
                self.noted.add(f"a thread ({at})")


def instructions(code: Any) -> Iterator[str]:
    return (it.opname for inner in nested(code) for it in dis.get_instructions(inner))


def refusal(at: str, what: str, function: str) -> UsageError:
    return UsageError(
        f"{at}: {what}, so a simulation cannot tell when it acts. Use `set_timer`, or wait for "
        f'it in the step. If it cannot affect a node, pass harmless=["{function}"] to serve'
    )
