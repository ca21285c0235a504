"""Each node has the variables of modules and classes to itself, as in a process of its own."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

Run = Callable[..., str]

# The module, and an expression that counts a tick and returns the count.
COUNTERS = {
    "global": ("N = 0\ndef up():\n global N; N += 1; return N", "up()"),
    "counter": ("N = collections.Counter()", "N.update(['a']) or N['a']"),
    "float": ("N = 0.0\ndef up():\n global N; N += 1; return N", "up()"),
    "count": ("from itertools import count\nN = count(1)", "next(N)"),
    "next": ("N = itertools.count(1).__next__", "N()"),
    "count in a list": ("N = [itertools.count(1)]", "next(N[0])"),
    "count in a tuple": ("N = (itertools.count(1), itertools.count(1))", "next(N[1])"),
    "count in a partial": ("N = functools.partial(next, itertools.count(1))", "N()"),
    "count of a step": ("N = collections.defaultdict(itertools.count)", "next(N['a']) + 1"),
    "subclass": ("class A(dict):\n n = 0\nN = A()\ndef up(): N.n += 1; return N.n", "up()"),
    "class": ("class A:\n N = 0\ndef up(): A.N += 1; return A.N", "up()"),
    "list": ("N = []", "N.append(1) or len(N)"),
    "nested": ("N = {'a': (set(),)}", "N['a'][0].add(len(N['a'][0])) or len(N['a'][0])"),
    "bound": ("N = []; add = N.append", "add(1) or len(N)"),
    "default": ("def up(N=[0]): N[0] += 1; return N[0]", "up()"),
    "function": ("def N(): N.calls += 1; return N.calls\nN.calls = 0", "N()"),
    "namespace": ("N = types.SimpleNamespace(n=0)\ndef up(): N.n += 1; return N.n", "up()"),
    "closure": (
        "def make(N=0):\n def up():\n  nonlocal N; N += 1; return N\n return up\nup = make()",
        "up()",
    ),
    "slots": (
        (
            "@dataclasses.dataclass(slots=True)\nclass A:\n n: int = 0\n"
            "N = A()\ndef up(): N.n += 1; return N.n"
        ),
        "up()",
    ),
    "singleton": (
        "class A:\n N, n = None, 0\ndef up():\n A.N = A.N or A(); A.N.n += 1; return A.N.n",
        "up()",
    ),
}


@pytest.mark.parametrize("kind", COUNTERS)
def test_a_counter_belongs_to_one_process(ticking: Run, kind: str) -> None:
    module, count = COUNTERS[kind]
    printed = ticking(0, module, f"assert min({count}, 5) == self.ticks")
    assert "NOTE: each node had its own copy of: `" in printed
    assert "N` (replica.py, line" in printed


LENGTHS = [kind for kind, (_, count) in COUNTERS.items() if "len(" in count]


@pytest.mark.parametrize("kind", LENGTHS)
def test_a_length_beyond_the_runs_is_named_as_unchecked(ticking: Run, kind: str) -> None:
    module, count = COUNTERS[kind]
    assert "reaches in a run: `N`" in ticking(0, module, f"if ({count}) == 1000: self.save(1)")


@pytest.mark.parametrize("kind", [it for it in COUNTERS if it not in LENGTHS])
def test_a_limit_beyond_the_runs_is_refused(ticking: Run, kind: str) -> None:
    module, count = COUNTERS[kind]
    assert "N` has grown" in ticking(2, module, f"if ({count}) == 1000: self.save(1)")


@pytest.mark.parametrize("test", ["N > LIMIT", "N % 500 == 0", "N > self.config.limit"])
def test_limits_of_any_form_name_the_counter(ticking: Run, test: str) -> None:
    module = "LIMIT, OTHER = 2**33, 0\nN = 0  # here"
    tick = f"global N, OTHER; N += 1; OTHER += 1\nif {test}: self.save(1)"
    printed = ticking(2, module, tick, declared="options={'limit': Option('L', 5000)}")
    assert "HERE: what the node does depends on how far `N`" in printed


HARMLESS = {
    "periodic log": ("N = 0", "global N; N += 1\nif N % 100 == 0: logging.info('%d', N)"),
    "ring": ("AT, RING = 0, [0] * 8", "global AT; RING[AT] = 1; AT = (AT + 1) % 8"),
    "ids": ("IDS = itertools.count()", "logging.warning('%d', next(IDS))"),
    "cache": ("@functools.lru_cache\ndef f(n): return n * n", "self.save(f(self.ticks))"),
    "memo": ("M = {}", "self.save(M.setdefault(self.ticks, self.ticks * 100))"),
    "size": ("SIZE = 0", "global SIZE; SIZE = SIZE or 64; self.save(SIZE)"),
    "table": ("T = []", "T or T.extend(range(256)); self.save(T[300 % len(T)])"),
    "powers": ("P = [1]", "while len(P) <= 4 * self.ticks: P.append(2 * P[-1])\nself.save(P[4])"),
    "regex": ("R = None", "global R; R = R or re.compile('a'); self.save(bool(R.match('a')))"),
    "registry": ("NODES = {}", "NODES[self.id] = self; self.save(self.ticks)"),
    "samples": ("S = collections.deque(maxlen=3)", "S.append(self.ticks)"),
    "module": ("json = None", "global json; import json; self.save(json.dumps(1))"),
}


@pytest.mark.parametrize("command", ["search --sequences 20", "explore --operations timeout=4"])
@pytest.mark.parametrize("kind", HARMLESS)
def test_harmless_state_gets_a_verdict_and_a_note(ticking: Run, kind: str, command: str) -> None:
    assert "NOTE: " in ticking(0, *HARMLESS[kind], command=command)


def test_a_crash_erases_the_variables(ticking: Run) -> None:
    start = "assert not disk or SEEN, 'lost'"
    assert "lost" in ticking(1, "SEEN = set()", "SEEN.add(1); self.save(1); self.sync()", start)


@pytest.mark.parametrize("command", ["search --sequences 20", "explore --operations timeout=4"])
def test_start_may_set_up_the_variables(ticking: Run, command: str) -> None:
    ticking(0, "ME = None", "assert ME == self.id", "global ME; ME = self.id", command=command)


def test_an_equal_replacement_is_a_change(ticking: Run) -> None:
    ticking(0, "LOG = []", "assert self.log is LOG", "global LOG; self.log = LOG = []")


def test_an_import_in_a_step_serves_all_nodes(ticking: Run, tmp_path: Path) -> None:
    (tmp_path / "table.py").write_text("CODECS = {}\n")
    (tmp_path / "late.py").write_text("import table\ntable.CODECS['a'] = 1\nCALLS = []\n")
    tick = """
        import late
        late.CALLS.append(table.CODECS["a"])
        assert min(len(late.CALLS), 5) == self.ticks
    """
    assert "`CALLS` (late.py, line 3)" in ticking(0, "import table", tick)


def test_handlers_of_logging_do_not_pile_up(ticking: Run) -> None:
    start = "logging.getLogger('a').addHandler(logging.NullHandler())"
    ticking(0, "", "assert len(logging.getLogger('a').handlers) == 1", start)


def test_a_setup_that_works_once_needs_a_declaration(ticking: Run) -> None:
    module = "import tempfile; FOLDER = tempfile.mkdtemp(dir='.')\nready = False  # here"
    tick = "global ready\nif not ready: os.mkdir(FOLDER + '/a'); ready = True"
    printed = ticking(2, module, tick)
    assert "HERE: " in printed and 'harmless=["ready"]' in printed
    assert "declared harmless: `ready`" in ticking(0, module, tick, declared="harmless=['ready']")


def test_a_false_declaration_is_not_clean(ticking: Run) -> None:
    ticking(4, "N = []", "N.append(1); self.save(len(N))", declared="harmless=['N']")


@pytest.mark.parametrize(
    "tick", ["assert len(SEEN) < 1; SEEN.append(1)", "SEEN.append(1); assert len(SEEN) < 3"]
)
def test_explore_refuses_state_that_it_would_lose(ticking: Run, tick: str) -> None:
    tick = f"self.ticks = 0; {tick}"
    printed = ticking(2, "SEEN = []  # here", tick, command="explore --operations timeout")
    assert "HERE: what a node does depends on `SEEN`" in printed


def test_threads_do_not_change_the_result(highwater: Run, ticking: Run) -> None:
    ticking(0, "N = []", "N.append(time.time()); self.began = time.time()")
    results = []
    for threads in (1, 3):
        printed = highwater(0, f"search --sequences 300 --json --threads {threads}", "replica.py")
        result, end = json.JSONDecoder().raw_decode(printed)
        results.append((result | {"timing": None}, printed[end:]))
    assert results[0] == results[1]
