"""The claims that a cluster serves, on variants of the example `isr.py`."""

import json
import shutil
from collections.abc import Callable
from pathlib import Path

import pytest

Run = Callable[..., str]

PROGRAM = """
from isr import *
class Busy(Broker):
    def start(self, disk):
        super().start(disk)
        self.ends = dict.fromkeys(self.peers, 0)
    def on_fetch(self, sender, epoch, end, round):
        super().on_fetch(sender, epoch, end, round)
        if self.lead and epoch == self.epoch:
            if end[1] >= self.ends[sender]:
                self.lead.caught_up.add(sender)
            self.ends[sender] = len(self.log)
    def local_read(self, read):
        self.answer_log(read, [value for _, value in self.log[: self.hw]])
class LagsOnce(Busy):
    def lag(self):
        super().lag()
        if not self.lead.proposed:
            self.cancel_timer("lag")
class LearnsLate(Busy):
    def on_records(self, sender, records, hw, **rest):
        super().on_records(sender, records=records, hw=hw if records else 0, **rest)
class Tidy(Busy):
    def start(self, disk):
        super().start(disk)
        self.tidy()
    def tidy(self):
        self.set_timer("tidy", 70)
class TidyAndFull(Tidy):
    def write(self, value):
        assert len(self.log) < 150, "the log is full"
        super().write(value)
class Patient(Broker):
    def set_timer(self, name, ticks):
        super().set_timer(name, 70 if name == "lag" else ticks)
class Loyal(Controller):
    def session(self):
        self.begin_epoch()
serve({}, "test", controller={}, rules=RULES, options={{"min_insync": Option("", 2)}}, claims={})
"""
# The library hides `load`, so a filter turns it into an option.
KNOWS_OF_LOAD = """
import os, sys
if len(sys.argv) == 1:
    script = '''sed -u '/"load":1/s/"busy":0/"busy":1/' | "$0" "$1" filtered'''
    os.execvp("sh", ["sh", "-c", script, sys.executable, __file__])
from highwater import Option
from fixed_leader import *
class Eager(Replica):
    def start(self, disk):
        super().start(disk)
        if self.config.busy and self.id == 1:
            self.broadcast("append", log=self.log)
serve(Eager, "test", rules={"sync_before_send": ""}, options={"busy": Option("", 0)},
      claims=["serving-under-load"], excepted={"stale-epoch-rejection": "one leader"})
"""
SERVICE = ["serving-under-load", "failing-over"]
READERS = ["catching-up-without-writes", "local-reads", "committed-reads"]


@pytest.mark.parametrize(
    ("broker", "controller", "claims", "code", "words"),
    [
        ("Busy", "Controller", SERVICE + READERS, 0, "load in 1 sequence, failover in 2"),
        ("Broker", "Loyal", [], 0, 'failover (claim "serving-under-load", "failing-over")'),
        ("Broker", "Controller", SERVICE, 1, "stops waiting for {node-"),
        ("Patient", "Controller", SERVICE, 1, "stops waiting for {node-"),
        ("Busy", "Loyal", SERVICE, 1, "the controller, which still names node-"),
        ("LagsOnce", "Controller", SERVICE, 1, "is down, but stays in the ISR"),
        ("LearnsLate", "Controller", READERS, 1, "wait for the HW of node-"),
        ("Busy", "Controller", ["losses-in-turn"], 0, ",losses_in_turn"),
        ("Busy", "Controller", ["clock-resets"], 2, "needs `clock_drift`"),
    ],
)
def test_each_claim_finds_its_bug(
    highwater: Run,
    examples: Path,
    tmp_path: Path,
    broker: str,
    controller: str,
    claims: list[str],
    code: int,
    words: str,
) -> None:
    shutil.copy(examples / "isr.py", tmp_path)
    (tmp_path / "nodes.py").write_text(PROGRAM.format(broker, controller, claims))
    search = "search --sequences 20 --shrink-for 1ms --show-coverage"
    assert words in " ".join(highwater(code, search, "nodes.py").split())


def test_only_a_given_load_outlasts_an_idle_timer(
    highwater: Run, examples: Path, tmp_path: Path
) -> None:
    shutil.copy(examples / "isr.py", tmp_path)
    (tmp_path / "nodes.py").write_text(PROGRAM.format("TidyAndFull", "Controller", SERVICE))
    assert "could be judged\n  the timer" in highwater(3, "search --sequences 3", "nodes.py")
    search = "search --sequences 1 --stress load --shrink-for 1ms"
    assert "the log is full" in highwater(1, search, "nodes.py")


def test_a_claim_of_service_keeps_the_default_claim(highwater: Run, tmp_path: Path) -> None:
    (tmp_path / "nodes.py").write_text(
        "from highwater import *\n"
        "class Forgetful(Node):\n"
        "    def start(self, disk): pass\n"
        "    def write(self, value): self.acknowledge(value)\n"
        "    def read(self, read): self.answer_value(read, None)\n"
        f"serve(Forgetful, 'test', claims={SERVICE})\n"
    )
    assert "VIOLATED client-linearizability" in highwater(1, "search --sequences 20", "nodes.py")


def operations(highwater: Run, options: str, program: Path) -> int:
    return int(json.loads(highwater(0, f"search --json {options}", program))["operations"])


def test_shards_agree_if_a_node_knows_of_load(
    highwater: Run, examples: Path, tmp_path: Path
) -> None:
    shutil.copy(examples / "fixed_leader.py", tmp_path)
    program = tmp_path / "nodes.py"
    program.write_text(KNOWS_OF_LOAD)
    search = "--profile guided --ops 10..30 --sequences 128 --invariant hw-monotonicity"
    whole, *parts = (
        operations(highwater, f"{search} --keep-going --shard {it}", program)
        for it in ("1/1", "1/2", "2/2")
    )
    assert whole == sum(parts)


def test_given_lengths_hold_even_if_they_are_the_default(highwater: Run, examples: Path) -> None:
    search = "--ops 20..600 --sequences 6 --profile calm --invariant no-panic"
    assert operations(highwater, search, examples / "isr.py") > 6 * 200


BATCHING = """
from highwater import *
class Batching(Node):
    queue = ()
    def start(self, disk): pass
    def write(self, value):
        if {} or not self.queue: self.set_timer("flush", 3)
        self.queue += (value,)
    def flush(self):
        for value in self.queue: self.acknowledge(value)
        self.queue = ()
serve(Batching, "it", nodes=1, claims=["without-reads", "responsive"], responsive_within={})
"""


@pytest.mark.parametrize(
    ("restarts", "bounds", "code", "parts"),
    [
        (False, None, 0, ["responsive in", "64 ticks for an answer"]),
        (False, (10, 2), 1, ["stress lone-write", "2 ticks for an answer, after 10 to settle"]),
        (True, None, 1, ["waits at node-1 since tick", 'restarts "flush"', "(3), and {queue: ["]),
    ],
)
def test_a_stall_shows_its_request_and_the_fields(
    highwater: Run,
    tmp_path: Path,
    restarts: bool,
    bounds: tuple[int, int] | None,
    code: int,
    parts: list[str],
) -> None:
    (tmp_path / "nodes.py").write_text(BATCHING.format(restarts, bounds))
    text = highwater(code, "search --sequences 8 --show-coverage", "nodes.py")
    assert all(part in text for part in parts), text


@pytest.mark.parametrize(("answer", "code"), [("self.fail_write(value)", 0), ("pass", 1)])
def test_a_failure_is_an_answer(highwater: Run, tmp_path: Path, answer: str, code: int) -> None:
    (tmp_path / "nodes.py").write_text(
        "from highwater import *\n"
        "class Unsure(Node):\n"
        "    def start(self, disk): pass\n"
        "    def write(self, value):\n"
        f"        if value == 1: {answer}\n"
        "        else: self.acknowledge(value)\n"
        "serve(Unsure, 'it', nodes=1, claims=['without-reads', 'answering-every-request'])\n"
    )
    text = highwater(code, "search --sequences 30", "nodes.py")
    assert ("earlier requests in" in text) == (code == 0), text


def test_the_text_of_an_assertion_is_unchanged(highwater: Run, tmp_path: Path) -> None:
    words = "expected an ALL_ISR write in epoch 3"
    (tmp_path / "nodes.py").write_text(
        "from highwater import *\n"
        "class Failing(Node):\n"
        "    def start(self, disk): pass\n"
        "    def view(self): return Log(0, [], 0)\n"
        f"    def write(self, value): raise ValueError({words[:12]!r} + {words[12:]!r})\n"
        "serve(Failing, 'it', claims=['without-reads'], epoch='term')\n"
    )
    assert words in highwater(1, "search --sequences 8", "nodes.py")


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


@pytest.mark.parametrize("clients", ["lone-write", "steady-writes"])
def test_a_report_says_when_a_counted_timeout_ends(
    highwater: Run, tmp_path: Path, clients: str
) -> None:
    search = f"search --sequences 1 --ops 1..1 --stress {clients}"
    (tmp_path / "nodes.py").write_text(COUNTING.format(""))
    text = highwater(1, search, "nodes.py")
    # While nobody is served, each of the 60 timers may take a quarter longer.
    assert 600 <= int(text.split("ends by itself in tick ")[1].split(".")[0]) <= 750
    assert "`longest_timeout`" in text
    (tmp_path / "nodes.py").write_text(COUNTING.format("longest_timeout=600"))
    # No load can outlast so long a timeout.
    highwater(3 if clients == "steady-writes" else 0, search, "nodes.py")


def test_a_stall_under_load_beside_an_idle_timer_does_not_end_by_itself(
    highwater: Run, tmp_path: Path
) -> None:
    program = BATCHING.format(True, None).replace(
        "disk): pass", 'disk): self.tidy()\n    def tidy(self): self.set_timer("tidy", 100)'
    )
    (tmp_path / "nodes.py").write_text(program)
    text = highwater(1, "search --sequences 8 --shrink-for 1ms", "nodes.py")
    assert "does not answer" in text and "by itself" not in text, text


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
        ("responsive", 2, "--faults none", 0, 'hung disks claim "surviving-gray-failures"'),
        ("surviving-gray-failures", 2, "--faults none", 0, "broken links (add cut"),
        ("surviving-gray-failures", 2, "--faults none", 0, "its node set no timer of 0 ticks"),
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
    assert part in " ".join(text.split()), text


def test_a_program_can_ask_for_few_cases(highwater: Run, tmp_path: Path) -> None:
    (tmp_path / "nodes.py").write_text(ECHO.format("responsive", "few_cases=True"))
    text = highwater(0, "search --sequences 30 --faults none", "nodes.py")
    assert "responsive in 1 sequence" in text, text


def test_a_program_can_ask_for_a_warm_start(highwater: Run, tmp_path: Path) -> None:
    fails = "self.open.append(value); assert value < 2\n        self.broadcast"
    nodes = ECHO.format("clients", "warm_start=True")
    (tmp_path / "nodes.py").write_text(nodes.replace("self.broadcast", fails))
    text = highwater(1, "search --sequences 30 --faults none --shrink-for 0s", "nodes.py")
    assert "warm start: no faults until a write succeeds" in text, text


def test_a_storm_in_a_warm_start_is_a_violation(highwater: Run, tmp_path: Path) -> None:
    storm = """
from highwater import *
class Echo(Node):
    def start(self, disk): pass
    def write(self, value): self.broadcast("copy")
    def on_copy(self, sender): self.broadcast("copy")
serve(Echo, "it", claims=["without-reads", "clients"], warm_start=True)
"""
    (tmp_path / "nodes.py").write_text(storm)
    command = "search --sequences 2 --faults none --ops 1..3 --shrink-for 0s"
    assert "message-storm" in highwater(1, command, "nodes.py")
