"""The report of a stall, and the data of its plot, say what has happened."""

import json
import re
from collections.abc import Callable
from pathlib import Path

import pytest

Run = Callable[..., str]

# Node 1 commits the writes, and answers none. Node 4 stores nothing.
MUTE = """
from highwater import *
class Replica(Node):
    def start(self, disk): self.log, self.hw = [], 0
    def write(self, value):
        if self.id != 1: return self.refuse_write(value)
        self.log.append(value)
        self.broadcast("append", log=self.log, padding=list(range(40)))
    def on_append(self, sender, log, padding):
        if self.id == 4: return
        self.log += log[len(self.log):]
        self.send(sender, "have", end=len(log))
    def on_have(self, sender, end): self.hw = max(self.hw, end)
    def view(self): return Log(1, [(1, it) for it in self.log], self.hw, leads=self.id == 1)
claims = ["without-reads", "responsive"]
serve(Replica, "it", nodes=4, claims=claims, faults="none", longest_timeout=32)
"""

# Each write postpones the answers of node 3, and the others refuse.
POSTPONING = """
from highwater import *
class Replica(Node):
    def start(self, disk): self.group = []
    def write(self, value):
        if self.id != 3: return self.refuse_write(value)
        self.group.append(value)
        self.set_timer("store", 3)
    def store(self):
        while self.group: self.acknowledge(self.group.pop())
serve(Replica, "it", claims=["without-reads", "responsive"], faults="none")
"""


@pytest.fixture
def stall(highwater: Run, tmp_path: Path) -> Run:
    """Returns the report of a program's stall, on one line."""

    def search(program: str, stress: str) -> str:
        (tmp_path / "nodes.py").write_text(program)
        options = f"--sequences 1 --ops 1..1 --invariant recovery --stress {stress}"
        return " ".join(highwater(1, f"search {options} --html pages", "nodes.py").split())

    return search


def test_committed_writes_without_an_answer_are_named(stall: Run) -> None:
    text = stall(MUTE, "none")
    assert "no write has been acknowledged" in text
    assert "ticks without a fault. node-1 leads throughout" in text
    hw = re.findall(r"hw: (\d+), log", text)[-2]
    assert f". {hw} unanswered writes are committed" in text


def test_a_long_broadcast_keeps_its_name_and_receivers(stall: Run) -> None:
    text = stall(MUTE, "none")
    assert "sends append to {node-2, node-3, node-4}" in text
    assert re.search(r"node-1 → node-[23]: append \{[^∞]*; likewise node-[23]\)", text)


def test_a_bounded_plot_accounts_for_every_write(stall: Run, tmp_path: Path) -> None:
    stall(MUTE, "steady-writes")
    (page,) = tmp_path.glob("pages/recovery-*.html")
    (data,) = re.findall('id="picture">(.*?)</script>', page.read_text(encoding="utf-8"))
    picture = json.loads(data)
    plot = picture["stall"]["plot"]
    appended = max(it["offset"] for it in picture["entries"])
    waiting = [it for it in plot["requests"] if it["fate"] == "open"]
    assert len(waiting) <= 256 + 1 < appended == sum(it["count"] for it in waiting)
    assert {it["tick"] + it["wait"] for it in waiting} == {plot["ticks"]}
    leader, follower, _, empty = plot["lanes"]
    assert leader == {"roles": [[0, "leader"]], "faults": [[0, None]], "lag": [[0, 0]]}
    # A message takes one tick, in which at most two clients write.
    assert max(lag for _, lag in follower["lag"]) <= 2
    assert empty["lag"][-1][1] == appended


def test_a_wait_does_not_end_by_moving_the_load(stall: Run) -> None:
    text = stall(POSTPONING, "steady-writes")
    assert "waits at node-3" in text
    assert "ends by itself" not in text


# The second crash ends all service. Each case remembers that in its own way.
TIRING = """
from highwater import *
FINE = object()
class Plain: pass
AWAKE = Plain()
class Replica(Node):
    def start(self, disk):
        self.save((disk or 0) + 1)
        self.sync()
        self.set_timer("tick", 1)
        {start}
    def tick(self): self.set_timer("tick", 1)
    def write(self, value):
        if {serves}: self.acknowledge(value)
serve(Replica, "it", nodes=1, claims=["without-reads"], faults="crash")
"""


@pytest.mark.parametrize(
    ("start", "serves", "is_rebuilt"),
    [
        ("self.starts = disk or 0", "self.starts < 2", True),
        # A rebuilt node never serves, so it stalls without any crash.
        ("self.mood = AWAKE if (disk or 0) < 2 else Plain()", "self.mood is AWAKE", True),
        # A rebuilt node always serves.
        ("self.mood = Plain() if (disk or 0) < 2 else AWAKE", "self.mood is not AWAKE", True),
        # No node can be rebuilt.
        ("self.starts, self.token = disk or 0, FINE", "self.starts < 2", False),
    ],
)
def test_a_stall_shrinks_to_a_run_of_live_nodes(
    highwater: Run, tmp_path: Path, start: str, serves: str, is_rebuilt: bool
) -> None:
    (tmp_path / "nodes.py").write_text(TIRING.format(start=start, serves=serves))
    text = highwater(1, "search --invariant recovery --show-coverage", "nodes.py")
    (finding,) = tmp_path.glob("findings/*.json")
    steps = [it["op"] for it in json.loads(finding.read_text())["operations"]]
    assert steps == ["crash", "restart", "crash"]
    assert "VIOLATED recovery" in highwater(0, f"replay {finding}", "nodes.py")
    rebuilt = int(re.findall(r"(\d+) +\d+ %  steps of rebuilt nodes", text)[0])
    assert (rebuilt > 2) == is_rebuilt
