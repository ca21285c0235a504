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
    "renamed importlib": (
        "import app.stats\nfrom importlib import import_module as f",
        "grow(f('app.stats').N)",
    ),
    "renamed import": ("import app.stats\nf = __import__", "grow(f('app').stats.N)"),
    "renamed eval": ("from app.stats import N\nf = eval", "grow(f('N'))"),
    "renamed globals": ("from app.stats import N\nf = globals", "grow(f()['N'])"),
    "renamed pickle": (
        "import app.stats\nfrom pickle import loads",
        "grow(loads(b'capp.stats\\nN\\n.'))",
    ),
    "pydoc": ("import app.stats, pydoc", "grow(pydoc.locate('app.stats.N'))"),
    "inspect": (
        "import inspect\nfrom app.stats import up",
        "grow(inspect.getclosurevars(up).globals['N'])",
    ),
    "profiler": (
        "import cProfile\nN = []; R = []",
        "cProfile.Profile().run('R.append(grow(N))') and R[-1]",
    ),
    "string": ("N = []", "grow(getattr(grow, '__globals__')['N'])"),
    "passed sys": ("import sys\nN = []; M = 'modules'", "grow(getattr(sys, M)['__main__'].N)"),
    "installed": (
        "import sys, app.stats\nsys.path.append('site-packages'); import plugins",
        "grow(plugins.find())",
    ),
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
    (tmp_path / "site-packages").mkdir()
    (tmp_path / "site-packages/plugins.py").write_text("import app\ndef find(): return app.stats.N")
    module, count = COUNTERS.get(kind) or DETOURS[kind.removeprefix("by ")]
    module = f"{LARGE}def grow(it): it.append(1); return len(it)\n{module}"
    tick = f"assert min({count}, 5) == self.ticks"
    assert "own copy of: `" in ticking(0, module, tick, command="search --sequences 3")
    if kind.startswith("by "):
        # No audit follows a step that neither fails nor runs new code.
        tick = f"grow([])\nif self.ticks == 3: self.save({count})"
        assert "own copy of: `" in ticking(0, module, tick, command="search --sequences 3")


@pytest.mark.parametrize(("use", "is_compared"), [("", False), ("len(SPY)", True)])
def test_only_what_code_reaches_is_compared(
    ticking: Run, tmp_path: Path, use: str, is_compared: bool
) -> None:
    spy = "class Spy(list):\n def __eq__(self, other): open('compared', 'w').close(); return True\n"
    module = f"{LARGE}{spy}SPY = Spy()\ndef never_called(): SPY.append(1)"
    ticking(0, module, f"logging.getLogger('a').info(time.time()); {use}")
    assert (tmp_path / "compared").exists() == is_compared


HIDING = f"{LARGE}N = []  # here\nKEY = '__globals__'"
HIDDEN = "getattr(Replica.tick, KEY)['N']"
"""A way to `N` that only an audit notices."""


@pytest.mark.parametrize("command", ["search --sequences 20", "explore --operations timeout=4"])
@pytest.mark.parametrize("first_tick", [1, 3])
def test_a_missed_variable_gets_the_full_comparison(
    ticking: Run, command: str, first_tick: int
) -> None:
    tick = f"if self.ticks >= {first_tick}: {HIDDEN}.append(1)"
    assert "own copy of: `N`" in ticking(0, HIDING, tick, command=command)


def test_too_many_steps_to_repeat_are_refused(ticking: Run) -> None:
    module = f"{HIDING}\nTABLE = [0] * 2_000_000"
    printed = ticking(2, module, f"if self.ticks == 3: {HIDDEN}.append(1)")
    assert "HERE: `N` has changed" in printed
    assert "too many steps" in printed


def test_a_missed_variable_causes_no_violation(ticking: Run) -> None:
    ticking(0, HIDING, f"if self.ticks == 3: {HIDDEN}.append(1); assert {HIDDEN} == [1]")


def test_a_missed_variable_hides_no_violation(ticking: Run) -> None:
    tick = f"{HIDDEN}.append(1); self.save(1); self.sync()"
    assert "lost" in ticking(1, HIDING, tick, f"assert not disk or {HIDDEN}, 'lost'")


@pytest.mark.parametrize("later", ["pass", "import colorsys", "(lambda: N)()"])
def test_a_change_that_no_code_names_is_not_clean(ticking: Run, later: str) -> None:
    # The assertion holds only if the nodes share `N`, so these answers cannot stand.
    tick = f"""
        if self.ticks == 2 and not os.path.exists("first"):
            os.mkdir("first"); os.mkdir(f"by-{{self.id}}")
        is_first = os.path.exists(f"by-{{self.id}}")
        if self.ticks == 2 and is_first: {HIDDEN}.append(1)
        if self.ticks == 2: assert {HIDDEN}
        if self.ticks == 3 and not is_first: {later}
    """
    assert "HERE: `N` has changed" in ticking(2, HIDING, tick)
    assert "AssertionError" in ticking(1, HIDING, tick, "assert N == []")


def test_imports_logging_and_saved_classes_keep_the_shortcut(ticking: Run, tmp_path: Path) -> None:
    module = f"""{LARGE}
class Spy(list):
    def __eq__(self, other): open('compared', 'w').close(); return True
SPY = Spy()
@dataclasses.dataclass
class Record:
    size: int
"""
    tick = "import fractions; logging.warning('a', stack_info=True); self.save(Record(1))"
    ticking(0, module, tick)
    assert not (tmp_path / "compared").exists()


def test_a_thread_of_an_import_may_change_a_variable(ticking: Run) -> None:
    module = """
SAMPLES, GO, DONE = [], threading.Event(), threading.Event()
def sample(): GO.wait(); SAMPLES.append(1); DONE.set()
threading.Thread(target=sample, daemon=True).start()
"""
    ticking(0, LARGE + module, "GO.set(); DONE.wait(60)")
