"""In a large project, a step compares only the variables that its code can reach."""

from collections.abc import Callable
from pathlib import Path

import pytest
from test_shared_state import COUNTERS

Run = Callable[..., str]

LARGE = "UNUSED = [[it] for it in range(2000)]\n"
COUNT = "N = []\ndef up(): N.append(1); return len(N)\n"

# The module, and an expression that counts in `app.stats`.
DETOURS = {
    "attribute": ("import app.stats", "app.stats.N.append(1) or len(app.stats.N)"),
    "function": ("from app.stats import up", "up()"),
    "passed module": ("from app import stats", "grow(getattr(stats, 'N'))"),
    "vars": ("import app.stats", "grow(app.stats.__dict__['N'])"),
    "local import": ("import app.stats\ndef f():\n from app.stats import N; return N", "grow(f())"),
    "renamed": ("import app.stats\ndef f():\n import app.stats as s; return s.N", "grow(f())"),
    "relative": ("from app.other import f", "grow(f())"),
    "modules": ("import sys, app.stats", "grow(vars(sys.modules['app.stats'])['N'])"),
    "importlib": ("import importlib, app.stats", "grow(importlib.import_module('app.stats').N)"),
    "globals": ("from app.stats import N", "grow(globals()['N'])"),
    "eval": ("from app.stats import N", "grow(eval('N'))"),
    "proxy": ("from app.stats import N\nP = types.MappingProxyType({1: N})", "grow(P[1])"),
    "weak": ("import weakref\nN = collections.deque(); W = weakref.ref(N)", "grow(W())"),
    "dispatch": (
        "import app.stats\nf = functools.singledispatch(lambda _: app.stats.up())",
        "f(1)",
    ),
    "library": (
        "N = []; logging.getLogger('a').addFilter(N.append)",
        "grow(logging.getLogger('a').filters[0].__self__)",
    ),
    "thread": (
        "from app.stats import up\nfrom concurrent.futures import *\nP = ThreadPoolExecutor(1)",
        "P.submit(up).result()",
    ),
}


@pytest.mark.parametrize("kind", [*COUNTERS, *(f"by {it}" for it in DETOURS)])
def test_a_counter_belongs_to_one_process(ticking: Run, tmp_path: Path, kind: str) -> None:
    (tmp_path / "app").mkdir()
    (tmp_path / "app/__init__.py").touch()
    (tmp_path / "app/stats.py").write_text(COUNT)
    other = "import app.stats\ndef f():\n from . import stats; return stats.N"
    (tmp_path / "app/other.py").write_text(other)
    module, count = COUNTERS.get(kind) or DETOURS[kind.removeprefix("by ")]
    module = f"{LARGE}def grow(it): it.append(1); return len(it)\n{module}"
    tick = f"assert min({count}, 5) == self.ticks"
    assert "own copy of: `" in ticking(0, module, tick, command="search --sequences 3")


@pytest.mark.parametrize(("use", "is_compared"), [("", False), ("len(SPY)", True)])
def test_only_what_code_reaches_is_compared(
    ticking: Run, tmp_path: Path, use: str, is_compared: bool
) -> None:
    spy = "class Spy(list):\n def __eq__(self, other): open('compared', 'w').close(); return True\n"
    module = f"{LARGE}{spy}SPY = Spy()\ndef never_called(): SPY.append(1)"
    ticking(0, module, f"logging.getLogger('a').info(time.time()); {use}")
    assert (tmp_path / "compared").exists() == is_compared


def test_a_change_that_no_code_names_is_not_clean(ticking: Run) -> None:
    module = f"{LARGE}N = []  # here\nimport sys"
    tick = "vars(getattr(sys, 'modules')['__main__'])['N'].append(1)"
    assert "HERE: `N` has changed" in ticking(2, module, tick)
    assert "own copy of: `N`" in ticking(0, module, tick, "assert N == []")


def test_a_thread_of_an_import_may_change_a_variable(ticking: Run) -> None:
    module = """
SAMPLES, GO, DONE = [], threading.Event(), threading.Event()
def sample(): GO.wait(); SAMPLES.append(1); DONE.set()
threading.Thread(target=sample, daemon=True).start()
"""
    ticking(0, LARGE + module, "GO.set(); DONE.wait(60)")
