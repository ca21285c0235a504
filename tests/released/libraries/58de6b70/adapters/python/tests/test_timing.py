"""A program states its longest timeout and latency, and claims to survive slow followers."""

from collections.abc import Callable
from pathlib import Path

import pytest

Run = Callable[..., str]

COUNTING = """
from highwater import *
class Counting(Node):
    queue, rounds = (), 0
    def start(self, disk): self.set_timer("round", 10)
    def write(self, value): self.queue += (value,)
    def round(self):
        self.set_timer("round", 10)
        self.rounds += 1
        if self.rounds >= 60:
            for value in self.queue: self.acknowledge(value)
            self.queue = ()
serve(Counting, "it", nodes=1, claims=["without-reads", "responsive"], faults="none", {})
"""


def test_a_stated_timeout_extends_the_bounds(highwater: Run, tmp_path: Path) -> None:
    search = "search --sequences 1 --ops 1..1 --stress lone-write"
    (tmp_path / "nodes.py").write_text(COUNTING.format(""))
    highwater(1, search, "nodes.py")
    (tmp_path / "nodes.py").write_text(COUNTING.format("longest_timeout=600"))
    highwater(0, search, "nodes.py")


ECHO = """
from highwater import *
class Echo(Node):
    def start(self, disk): self.open = []
    def write(self, value):
        if self.id != 1 or self.open: return self.refuse_write(value)
        self.open = [value]
        self.broadcast("copy", value=value)
        self.set_timer("give_up", 5)
    def on_copy(self, sender, value): self.send(sender, "has", value=value)
    def on_has(self, sender, value):
        if value in self.open: self.acknowledge(self.open.pop())
    def give_up(self):
        if self.open: self.fail_write(self.open.pop())
serve(Echo, "it", claims=["without-reads", "{}"], {})
"""


@pytest.mark.parametrize(
    ("claim", "latency", "options", "code", "part"),
    [
        ("responsive", None, "--faults none", 0, "takes one tick; state `latency`"),
        ("responsive", 2, "--faults none", 0, '"surviving-slow-followers"'),
        ("responsive", 9, "--faults none", 1, "while all nodes are healthy, each healthy"),
        ("responsive", 0, "", 2, "`latency` is 0"),
        ("responsive", 2, "--stress links-3,busy", 2, "`latency` with at least 3 ticks"),
        ("responsive", 2, "--stress follower-slow,busy", 2, '"surviving-slow-followers"'),
        ("surviving-slow-followers", 2, "--stress recover,follower-slow,busy", 0, "responsive in"),
        ("surviving-slow-followers", 2, "--faults none", 0, "slow followers (add cut"),
    ],
)
def test_a_latency_and_slow_followers_are_tested_only_if_declared(
    highwater: Run,
    tmp_path: Path,
    claim: str,
    latency: int | None,
    options: str,
    code: int,
    part: str,
) -> None:
    (tmp_path / "nodes.py").write_text(ECHO.format(claim, f"latency={latency}"))
    text = highwater(code, f"search --sequences 30 --ops 1..5 {options}", "nodes.py")
    assert part in text, text


def test_a_program_can_ask_for_few_cases(highwater: Run, tmp_path: Path) -> None:
    (tmp_path / "nodes.py").write_text(ECHO.format("responsive", "few_cases=True"))
    text = highwater(0, "search --sequences 30 --faults none", "nodes.py")
    assert "responsive in 1 sequence" in text, text
