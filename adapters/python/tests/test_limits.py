"""A search names the limit that it has reached, and what to do about it."""

import json
import re
from collections.abc import Callable
from pathlib import Path

import pytest

Run = Callable[..., str]

# Only a write sets the timer.
BATCHING = """
from highwater import *
class Replica(Node):
    def start(self, disk): self.batch = []
    def write(self, value):
        self.batch.append(value)
        self.set_timer("flush", 1000)
        if len(self.batch) == 128: self.flush()
    def flush(self):
        while self.batch: self.acknowledge(self.batch.pop())
serve(Replica, "it", nodes=1, claims=["without-reads", "responsive"], faults="none", {declared})
"""

# After a restart, it serves nobody.
FORGETFUL = """
from highwater import *
class Replica(Node):
    def start(self, disk):
        self.is_stuck = bool(disk)
        self.save(True)
        self.tick()
    def tick(self): self.set_timer("tick", 1)
    def write(self, value):
        if not self.is_stuck: self.acknowledge(value)
serve(Replica, "it", nodes=1, claims=["clients", "without-reads"], faults="crash", steps=(1, 3),
      recovery_budget=(300, 512))
"""

VARYING = """
from highwater import *
class Replica(Node):
    def write(self, value): self.acknowledge(value)
options = {{f"o{{it}}": Option("A setting", 0, values=range({values})) for it in range({options})}}
serve(Replica, "it", nodes=1, claims=["clients", "without-reads"], options=options)
"""

LOAD = "search --ops 1..1 --stress steady-writes"
NIGHT = "nightly --out out --for 9h --seed 0 --sequences 4 --stress steady-writes"


@pytest.fixture
def run(highwater: Run, tmp_path: Path) -> Run:
    def with_program(code: int, arguments: str, program: str) -> str:
        (tmp_path / "nodes.py").write_text(program)
        return highwater(code, arguments, "nodes.py")

    return with_program


@pytest.mark.parametrize(
    ("declared", "cause"),
    [
        ("", 'the timer "flush" has 1000 ticks'),
        ("longest_timeout=2000", "the stated longest timeout has 2000 ticks"),
    ],
)
def test_an_untested_load_names_its_cause(run: Run, declared: str, cause: str) -> None:
    text = run(3, f"{LOAD} --sequences 2", BATCHING.format(declared=declared))
    assert "NOT TESTED: responsive" in text
    assert re.search(rf"UNDECIDED: no load with writes .*\n  {cause}, but .*\s341;\s+shorten", text)


def test_merged_shards_have_the_remedy_of_the_whole(run: Run, tmp_path: Path) -> None:
    program = BATCHING.format(declared="")
    search = f"{LOAD} --sequences 4 --keep-going --json"
    for shard in "12":
        (tmp_path / shard).write_text(run(3, f"{search} --shard {shard}/2", program))
    whole = json.loads(run(3, search, program))["coverage"]
    assert whole["remedies"]
    assert json.loads(run(3, "report merge 1 2 --json", program))["coverage"] == whole


def test_the_first_run_beyond_the_budget_is_saved(run: Run, tmp_path: Path) -> None:
    text = run(3, "search --sequences 40", FORGETFUL)
    limit = "recovery has used up its 300 steps"
    (sequence,) = re.findall(f"sequence (\\d+) is undecided: {limit}.*`recovery_budget`", text)
    assert re.search(r"UNDECIDED in \d+ sequences: recovery", text)
    assert not re.search("(?i)tested.*recovery", text)
    (file,) = tmp_path.glob("findings/*.json")
    assert file.name in text
    assert limit in run(3, f"replay {file}", FORGETFUL)
    if sequence != "0":
        run(0, f"search --sequences {sequence}", FORGETFUL)


@pytest.mark.parametrize(
    ("options", "values", "code", "words"),
    [(1000, 2, 0, "clean"), (1, 200_000, 0, "clean"), (2001, 2, 2, "at most 2,000")],
)
def test_many_values_end_or_are_refused(
    run: Run, options: int, values: int, code: int, words: str
) -> None:
    program = VARYING.format(options=options, values=values)
    assert words in run(code, "search --sequences 2 --ops 1..3", program)


def test_a_night_names_the_timer_that_prevents_loads(run: Run, tmp_path: Path) -> None:
    assert 'the timer "flush" has 1000 ticks' in run(3, NIGHT, BATCHING.format(declared=""))
    assert "has 1000 ticks" in (tmp_path / "out/summary.md").read_text()


def test_a_regression_test_whose_load_is_not_judged_is_undecided(run: Run) -> None:
    program = BATCHING.format(declared="")
    run(1, LOAD, program.replace("1000", "3").replace("== 128", "< 0"))
    printed = run(3, "replay --regression findings --similar 4", program)
    assert "NOT JUDGED (sustained load that outlasts the longest timer)" in printed
    assert 'the timer "flush" has 1000 ticks' in printed
    night = f"{NIGHT} --similar 4 --regression findings"
    assert "UNDECIDED: regression tests (0 of 1" in " ".join(run(3, night, program).split())
