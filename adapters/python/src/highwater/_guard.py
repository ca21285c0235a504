"""Runs each step as if its node had a process of its own.

All nodes of all runs share one process, and a step may be skipped or repeated. So each node gets its
own variables of modules and classes, and its own clock.
"""

import logging
import threading
from collections.abc import Callable, Iterable
from importlib.machinery import SourceFileLoader
from types import FrameType, ModuleType
from typing import Any

from ._background import Background
from ._clock import Reading, clocks
from ._code import Code, definition
from ._process import Process
from ._shared import Shared


class Guard:
    """Owns the hooks into Python, so a program has only one."""

    def __init__(self, roles: Iterable[type], harmless: Iterable[str]) -> None:
        self.code = Code(roles, harmless)
        self.process: Process | None = None
        self.changed: set[tuple[str, str]] = set()
        """The file and name of each variable that a step has changed."""
        self.clocks: set[tuple[str, str]] = set()
        """The lines that have read a clock, each with its function."""
        self.unbounded: set[tuple[str, str]] = set()
        """The place and name of each variable that grows, but that no twin has tried at a limit."""
        self.origin = max(clocks().outside, 0)
        """The time at which each node starts, which is never before a time of the imports."""
        self.outsiders: set[int | None] = set()
        """The threads that imports have started."""
        self.unjudged: list[threading.Thread] = []
        self.add_outsiders([threading.current_thread()])
        words: set[str] = set()
        clocks().in_step = self.read_clock
        self.background = Background(self.code, words, self.is_in_step)
        self.shared = Shared(self.code, words, self.outsiders)
        self.hook_imports()
        self.hook_loggers()

    def is_in_step(self) -> bool:
        return self.process is not None and threading.get_ident() not in self.outsiders

    def add_outsiders(self, known: list[threading.Thread]) -> None:
        new = [it for it in threading.enumerate() if it not in known]
        self.unjudged += new
        # An idle worker of a pool takes the jobs of steps.
        self.outsiders.update(it.ident for it in new if not it.name.startswith("ThreadPool"))

    def run[T](self, process: Process, step: Callable[[], T]) -> T:
        """Takes a step in a node's process."""
        self.shared.put_in(process.changes)
        self.process = process
        try:
            return step()
        finally:
            self.process = None
            process.changes = changes = self.shared.take_out()
            if changes:
                known = len(self.changed)
                for cell, change in changes.items():
                    self.changed.update((cell.file, it) for it in cell.names(change))
                process.has_news = len(self.changed) > known
            if self.unjudged:
                self.background.check_threads(self.unjudged)
                self.unjudged = []
            if self.background.begun:
                self.background.end_step()

    def end(self) -> None:
        """Lets the code after `serve`, and exit handlers, run as in any program."""
        clocks().has_ended = True
        if self.shared.reach:
            self.shared.reach.stop_listening()

    def read_clock(self, frame: FrameType) -> Reading | None:
        if not self.process or not self.is_in_step():
            return None
        caller = self.code.caller(frame)
        if caller:
            self.clocks.add(caller)
        elapsed, skipped = self.process.read_clock(caller)
        return self.origin + elapsed, skipped

    def hook_imports(self) -> None:
        """Python imports a module only once, so all nodes must see what an import in a step does."""
        real = SourceFileLoader.exec_module

        def exec_module(loader: SourceFileLoader, module: ModuleType) -> None:
            process = self.process if self.is_in_step() else None
            if process:
                changes, self.process = self.shared.take_out(), None
                # After the import, a missed change would pass for the original content.
                self.shared.audit()
                threads = threading.enumerate()
            try:
                real(loader, module)
                self.background.imported(module)
                is_users = self.code.add(module.__name__, loader.path)
                # Decoding a message can import its class between steps.
                if is_users and not process and threading.get_ident() not in self.outsiders:
                    self.shared.scan()
            finally:
                if process:
                    self.add_outsiders(threads)
                    self.shared.scan()
                    self.shared.put_in(changes)
                    self.process = process

        SourceFileLoader.exec_module = exec_module  # type: ignore[method-assign,assignment]

    def hook_loggers(self) -> None:
        """Each node sets up its logging anew, so the handlers would pile up."""
        real = logging.Logger.addHandler

        def add_handler(logger: logging.Logger, hdlr: logging.Handler) -> None:
            if self.is_in_step():
                self.shared.add(logger.handlers)
            real(logger, hdlr)

        logging.Logger.addHandler = add_handler  # type: ignore[method-assign,assignment]

    def notes(self) -> dict[str, Any]:
        """What the result should say about the code, by heading."""

        def named(variables: Iterable[tuple[str, str]]) -> list[str]:
            return [f"`{name}` ({definition(file, name)})" for file, name in variables]

        return {
            "each node had its own copy of": named(self.changed),
            "not checked beyond the size that it reaches in a run": [
                f"`{name}` ({at})" for at, name in self.unbounded
            ],
            "all nodes shared the cache of": named(self.shared.used_caches()),
            "a simulated clock was read, and moving it changed nothing, at": [
                at for at, _ in self.clocks
            ],
            "not simulated, though it outlives a step": list(self.background.noted),
            "not checked, because declared harmless": [f"`{it}`" for it in self.code.harmless],
        }
