"""Variants of one protocol: harmless changes under regression tests, two bugs, and unusual logs."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

Run = Callable[..., str]

SOURCE = """\
from highwater import *

NODES = 3
QUORUM = NODES // 2 + 1
SAVES, COUNTS_ONCE = True, True
WARM_UP = 0

class Replica(Node):
    def start(self, disk):
        self.log, self.has, self.hw, self.warming = disk or [], [], 0, WARM_UP
        self.set_timer("tick", 3)
    def tick(self):
        self.set_timer("tick", 3)
        if self.warming:
            self.warming -= 1
        elif self.id == 1:
            self.broadcast("append", log=self.log)
    def store(self):
        self.save(self.log if SAVES or self.id != 1 else [])
        self.sync()
    def write(self, value):
        if self.id != 1 or self.warming:
            return self.refuse_write(value)
        self.log.append(value)
        self.store()
        self.commit()
    def on_append(self, sender, log):
        self.log += log[len(self.log):]
        self.store()
        self.send(sender, "have", last=log[-1] if log else None)
    def on_have(self, sender, last):
        if last in self.log:
            self.has.append((sender, self.log.index(last) + 1))
            self.commit()
    def commit(self):
        while self.hw < len(self.log):
            nodes = [node for node, end in self.has if end > self.hw]
            if 1 + len(set(nodes) if COUNTS_ONCE else nodes) < QUORUM:
                break
            self.acknowledge(self.log[self.hw])
            self.hw += 1
    def view(self):
        return Log(1, [(1, it) for it in self.log], self.hw, self.id == 1)

serve(Replica, "test", nodes=NODES, claims=["without-reads"], steps=(10, 40),
      faults="drop,duplicate,reorder,crash")
"""
SEARCH = "search --sequences 2000 --seed 0 --invariant min-insync-admission"
TEST = "replay --regression findings --similar 24"

FIVE = ("NODES = 3", "NODES = 5")
COUNTS_TWICE = ("True, True", "True, False")
SMALL_QUORUM = ("NODES // 2 + 1", "NODES // 2")


@pytest.fixture
def changed(highwater: Run, tmp_path: Path) -> Run:
    """Runs a command on the protocol with some replacements."""

    def run(code: int, command: str, *changes: tuple[str, str]) -> str:
        source = SOURCE
        for old, new in changes:
            assert source.count(old) == 1, old
            source = source.replace(old, new)
        (tmp_path / "nodes.py").write_text(source)
        return highwater(code, command, "nodes.py")

    return run


@pytest.mark.parametrize("ticks", [6, 25])
def test_a_bug_behind_a_counted_wait_fails(changed: Run, ticks: int) -> None:
    waits = ("WARM_UP = 0", f"WARM_UP = {ticks}")
    changed(1, SEARCH, FIVE, COUNTS_TWICE)
    changed(0, TEST, FIVE, waits)
    assert "the bug has moved" in changed(1, TEST, FIVE, COUNTS_TWICE, waits)


def test_a_bug_fails_at_the_new_default_size(changed: Run) -> None:
    changed(1, SEARCH, SMALL_QUORUM)
    assert "6 of them had the default of 5 nodes" in changed(0, TEST, FIVE)
    few = changed(0, "replay --regression findings --similar 2", FIVE, SMALL_QUORUM)
    assert "NOT TRIED with the default of 5 nodes" in few
    assert "the bug has moved" in changed(1, TEST, FIVE, SMALL_QUORUM)


def test_a_fix_shows_beside_a_second_bug(changed: Run, tmp_path: Path) -> None:
    def results(code: int, *changes: tuple[str, str], options: str = "") -> list[object]:
        command = f"replay --regression findings --similar 200 --json {options}"
        lines = changed(code, command, FIVE, *changes).splitlines()
        tests = [json.loads(it) for it in lines if it.startswith("{")]
        return [(it["result"], it["other_bug"]) for it in tests]

    (tmp_path / "findings").mkdir()
    for name, bug in [("a", SMALL_QUORUM), ("b", COUNTS_TWICE)]:
        changed(1, f"{SEARCH} --out {name}", FIVE, bug)
        next((tmp_path / name).glob("*.json")).rename(tmp_path / f"findings/{name}.json")
    fixed_first = [("passed", "findings/b.json"), ("failed", None)]
    assert results(1, COUNTS_TWICE, options="--threads 1") == fixed_first
    assert results(1, COUNTS_TWICE, options="--threads 3") == fixed_first
    assert results(0) == [("passed", None)] * 2

    (tmp_path / "findings/b.json").unlink()
    assert results(1, COUNTS_TWICE) == [("failed", None)]


def test_no_similar_runs_leave_a_changed_run_undecided(changed: Run) -> None:
    only_saved = "replay --regression findings --similar 0"
    changed(1, SEARCH, FIVE, COUNTS_TWICE)
    changed(1, only_saved, FIVE, COUNTS_TWICE)
    assert "similar" not in changed(0, only_saved, FIVE)
    renamed = ('set_timer("tick", 3)\n    def tick', 'set_timer("tock", 3)\n    def tock')
    assert "omit --similar 0" in changed(3, only_saved, FIVE, COUNTS_TWICE, renamed)


def test_entries_may_lack_epochs(changed: Run) -> None:
    loses = ("SAVES, COUNTS_ONCE = True", "SAVES, COUNTS_ONCE = False")
    search = "search --sequences 300 --seed 0 --invariant epoch-order,acked-durability"
    assert "give `None` for each" in changed(1, search.partition(",")[0], loses)
    without = ("(1, it)", "(None, it)")
    assert "NOT TESTED: epoch-order" in changed(0, search, without)
    assert "VIOLATED acked-durability" in changed(1, search, without, loses)
    mixed = ("(1, it)", "(None if it == 1 else 1, it)")
    assert "or to none of them" in changed(2, search, mixed)


def test_an_answer_beyond_a_gap_names_that_limit(changed: Run) -> None:
    early = ("self.store()\n        self.commit()", "len(self.log) > 1 and self.acknowledge(value)")
    assert "out of order" in changed(1, SEARCH, early)
    assert "out of order" not in changed(1, SEARCH, SMALL_QUORUM)


def test_a_story_gives_a_deposed_leader_no_foreign_isr(changed: Run, tmp_path: Path) -> None:
    def story(epoch: str) -> str:
        view = f"Log({epoch}, [(1, it) for it in self.log], self.hw, self.id < 3, [self.id], 2)"
        old = "Log(1, [(1, it) for it in self.log], self.hw, self.id == 1)"
        return changed(1, "replay write.json", SMALL_QUORUM, (old, view))

    write = {"op": "write", "node": "node-1", "value": "v1"}
    scenario = {"format": "highwater-scenario/2", "model": "test", "operations": [write]}
    (tmp_path / "write.json").write_text(json.dumps(scenario))
    assert "commits v1 with the ISR node-1;" in story("3 - self.id")
    assert "commits v1 with the ISR node-1;" in story("self.id")
