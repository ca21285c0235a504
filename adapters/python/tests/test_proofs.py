"""Explorations merge no nodes that act differently, and say what they prove."""

import random

import pytest

from highwater._set_layout import layout

RACE = """\
import builtins, math
from dataclasses import dataclass
from highwater import *
@dataclass(frozen=True)
class Frozen:
    number: int = 0
class Plain:
    pass
FROZEN, PLAIN, TEXT = Frozen(), Plain(), "a text"
class Replica(Node):
    def start(self, disk):
        self.seen, self.ticks, self.one, self.other = [], 0, set(), None
        self.send(1, "number", n=0)
        self.send(1, "number", n=8)
    def on_number(self, sender, n):
        if n not in self.seen:
            self.seen = sorted([*self.seen, n])
            late = n == 0 and len(self.seen) == 2
            {change}
            if len(self.seen) == 2:
                self.set_timer("tick", 1)
    def on_echo(self, sender, n):
        pass
    def tick(self):
        self.ticks += 1
        if self.ticks < 3:
            return self.set_timer("tick", 1)
        {use}
serve(Replica, "race", nodes=1, claims=[])
"""
COMMANDS = ["explore --any-network --operations deliver", "explore --operations deliver,timeout"]


@pytest.fixture
def race(highwater, tmp_path):
    """Two messages in either order lead to the same attributes, which are used three steps later."""

    def run(code, command, change, use):
        (tmp_path / "race.py").write_text(RACE.format(change=change, use=use))
        return highwater(code, f"{command} --threads 2", "race.py")

    return run


@pytest.mark.parametrize(
    ("change", "use"),
    [
        ("self.one.add(n)", "assert list(self.one) == [0, 8]"),
        ("self.one = frozenset([*self.one, n])", "assert next(iter(self.one)) == 0"),
        ("self.one = {1, 2}; late and self.one.add(self.one.pop())", "assert self.one.pop() == 1"),
        (
            "self.one = {0, 8} if late else {8}; self.one.discard(0)",
            "self.one.add(16); assert list(self.one) == [8, 16]",
        ),
        ("self.one = FROZEN if late else Frozen()", "assert self.one is not FROZEN"),
        ("self.one = PLAIN if late else Plain()", "assert self.one != PLAIN"),
        ("self.one = TEXT if late else TEXT.lower()", "assert self.one is not TEXT"),
        (
            "self.one = tuple(self.seen); self.other = self.one if late else tuple(self.seen)",
            "assert self.one is not self.other",
        ),
        ("setattr(self, f'x{n}', 0)", "assert list(vars(self))[-1] == 'x8'"),
        ("setattr(self, f'x{n}', 0)", "assert list(getattr(self, '__dict__'))[-1] == 'x8'"),
        ("self.one = {TEXT if late else TEXT.lower(): 1}", "assert min(self.one) is not TEXT"),
        ("self.one = math.inf if late else float('inf')", "assert self.one is not math.inf"),
        ("self.one = math.nan if late else float('nan')", "assert self.one not in [math.nan]"),
        (
            "self.one = FROZEN if late else Frozen()",
            "from operator import is_ as same; assert not same(self.one, FROZEN)",
        ),
        (
            "self.one = FROZEN if late else Frozen()",
            "assert builtins.id(self.one) != builtins.id(FROZEN)",
        ),
    ],
)
def test_no_bug_hides_in_what_a_state_omits(race, change, use):
    race(1, "search --sequences 200", change, use)
    for command in COMMANDS:
        assert "this step differs" in race(2, command, change, use)


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize(
    ("change", "use"),
    [
        ("self.one.add(n)", "assert sorted(self.one) == [0, 8]"),
        ("self.one.add(n)", "for n in self.one: self.send(1, 'echo', n=n)"),
        (
            "self.one = math.inf if late else float('inf')",
            "assert self.one is math.inf or self.one > 0",
        ),
        ("self.one.add((n, None))", "assert (8, None) in self.one"),
        (
            "self.one = FROZEN if late else Frozen()",
            "assert self.one is FROZEN or self.one == FROZEN",
        ),
    ],
)
def test_an_order_or_identity_without_effect_is_harmless(race, command, change, use):
    gaps = [it for it in race(0, command, change, use).splitlines() if "NOT CHECKED" in it]
    faults = ["lost disks", "torn writes", "corrupted disks", "I/O errors"]
    assert [it.split("  ")[0] for it in gaps] == [f"NOT CHECKED: {it}" for it in faults]


def test_sets_with_one_order_and_layout_have_one_future():
    def change(members, number):
        if number in members:
            members.remove(number)
        elif number < 0 and members:
            members.pop()
        else:
            members.add(abs(number))
        return repr((list(members), layout(members)))

    dice, futures = random.Random(0), {}
    for _ in range(2000):
        members, before = set(), ""
        for number in dice.choices([-1, 0, 1, 2, 6, 8, 9], k=10):
            after = change(members, number)
            assert futures.setdefault((before, number), after) == after
            before = after


@pytest.mark.parametrize(
    ("code", "answer", "expected"),
    [(0, "self.acknowledge(value)", "no-panic holds with"), (3, "pass", "no request succeeds")],
)
def test_assertions_are_proved_only_if_a_request_succeeds(
    highwater, tmp_path, code, answer, expected
):
    (tmp_path / "one.py").write_text(
        f"from highwater import *\nclass One(Node):\n    def write(self, value): {answer}\n"
        "serve(One, 'one', nodes=1, claims=['clients', 'without-reads'])\n"
    )
    assert expected in highwater(code, "explore --any-network --operations write=1", "one.py")


def test_a_proof_names_the_requests_that_never_succeed(highwater, tmp_path):
    (tmp_path / "one.py").write_text(
        "from highwater import *\nclass One(Node):\n"
        "    def write(self, value): self.acknowledge(value)\n"
        "    def read(self, read): pass\n"
        "serve(One, 'one', nodes=1, claims=['clients'])\n"
    )
    text = highwater(0, "explore --any-network --operations write=1,read=1", "one.py")
    assert "NEVER SUCCEEDED: any read\n" in text


GOSSIP = """\
import os, time
from highwater import *
class Replica(Node):
    def start(self, disk):
        self.sides, self.dial = 0, 0
        if self.id == 1:
            self.set_timer("left", 1)
            self.set_timer("right", 1)
    def left(self): self.tell(1)
    def right(self): self.tell(2)
    def tell(self, side):
        if self.sides == 0 or {wavers}:
            self.sides = side
            self.send(2, "side", side=side)
    def on_side(self, sender, side):
        self.sides |= side
        if self.sides == 3:
            print("both sides", flush=True)
            {harm}
    def write(self, value):
        self.acknowledge(value)
        if self.id == 1: self.set_timer("turn", 1)
    def turn(self):
        self.dial = (5 * self.dial + 3) % 128
        self.set_timer("turn", 1)
serve(Replica, "gossip", nodes=2, claims=["clients", "without-reads"])
"""


@pytest.mark.parametrize(
    ("harm", "code"),
    [
        ("assert False", 1),
        ("os._exit(9)", 1),
        ("time.sleep(99)", 3),
        ("self.set_timer('turn', -1)", 2),
    ],
)
def test_a_state_that_no_run_reaches_is_no_finding(highwater, tmp_path, monkeypatch, harm, code):
    """Only in a box can the second node hear of both sides, unless the first one wavers.

    The dial gives the exact search so much work that the boxes begin.
    """
    monkeypatch.setenv("HIGHWATER_STDERR", "1")
    command = "explore --any-network --operations write=1"
    (tmp_path / "gossip.py").write_text(GOSSIP.format(wavers=False, harm=harm))
    text = highwater(0, command, "gossip.py")
    assert "no-panic holds with" in text
    assert "both sides" in text
    assert "has also failed" not in text
    (tmp_path / "gossip.py").write_text(GOSSIP.format(wavers=True, harm=harm))
    if "sleep" in harm:
        monkeypatch.setenv("HIGHWATER_STEP_SECONDS", "5")
    highwater(code, command, "gossip.py")
