"""Neither the simulated clock nor a twin makes correct code fail."""

import json
from collections.abc import Callable
from datetime import UTC, date, datetime, time, timedelta, timezone
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from highwater._encoding import decode, encode
from highwater._text import Printer

Run = Callable[..., str]

COMMANDS = ["search --sequences 5", "explore --operations timeout=3"]
CLOCKS = ["time.time()", "time.monotonic()", "datetime.datetime.now().timestamp()"]


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize("now", CLOCKS)
def test_steps_come_just_after_the_import(ticking: Run, now: str, command: str) -> None:
    module = f"BEGAN = {now}\ndef age(): assert 0 < {now} - BEGAN < 1"
    ticking(0, module, f"age(); assert {now} > BEGAN", declared="harmless=['age']", command=command)


def test_steps_come_after_an_import_that_waits(ticking: Run) -> None:
    module = "END = time.time() + 0.05\nwhile time.time() < END: pass"
    ticking(0, module, "assert time.time() > END")


def test_an_import_in_a_step_has_the_same_clock(ticking: Run, tmp_path: Path) -> None:
    (tmp_path / "late.py").write_text("import time\nBEGAN = time.time()\n")
    ticking(0, "", "import late; assert time.time() > late.BEGAN")


@pytest.mark.parametrize("declared", ["", "harmless=['tick']"])
def test_an_earlier_reading_gets_its_remedy(
    highwater: Run, ticking: Run, tmp_path: Path, declared: str
) -> None:
    reading, file = "import time; BEGAN = time.time()\n", tmp_path / "replica.py"
    ticking(0, reading, "assert time.time() > BEGAN", declared=declared)
    file.write_text(reading + file.read_text().replace(reading, ""))
    assert "before `import highwater`" in highwater(2, "search", "replica.py")


def test_a_clock_that_is_stored_before_the_import_is_simulated(
    highwater: Run, ticking: Run, tmp_path: Path
) -> None:
    holders = """
import collections, dataclasses, datetime, functools, time
@dataclasses.dataclass(slots=True, frozen=True)
class Slots: now: object
class Plain: shared, static = time.time, staticmethod(time.time)
plain = Plain(); plain.now = time.time
def default(now=time.time): return now()
HELD = [time.time], ((time.time,),), {0: time.time}, collections.defaultdict(time.time)
slots, bound, method = Slots(time.time), functools.partial(time.time), datetime.datetime.now
def read():
    held = HELD[0][0], HELD[1][0][0], HELD[2][0], HELD[3].default_factory
    clocks = *held, slots.now, plain.shared, plain.static, plain.now, default, bound
    assert {int(it()) for it in clocks} == {int(method().timestamp())} == {1_700_000_000}
"""
    ticking(0, holders, "read()", declared="harmless=['read']")
    file = tmp_path / "replica.py"
    file.write_text(holders + file.read_text().replace(holders, ""))
    highwater(0, "search --sequences 3", "replica.py")


@pytest.mark.parametrize("command", COMMANDS)
def test_no_builtin_is_replaced(ticking: Run, command: str) -> None:
    tick = "N.append(1); self.save(type(len).__name__)\nwhile len(N) > 100: del N[:10]"
    ticking(0, "N = []", tick, command=command)


@pytest.mark.parametrize("harm", ["raise KeyboardInterrupt", "raise SystemExit", "[][0]"])
def test_an_exception_of_a_twin_names_the_counter(ticking: Run, harm: str) -> None:
    printed = ticking(0, "N = 0  # here", f"global N; N += 1\nif N > 5000: {harm}")
    assert "reaches in a run: `N` (HERE)" in printed


@pytest.mark.parametrize(
    ("name", "module", "tick"),
    [
        ("N", "N = 0  # here", "global N; N += 1\nif N > 5000: os._exit(1)"),
        ("N", "N = 0  # here", "global N; N += 1\nif N > 5000: signal.pause()"),
        ("tick", "BEGAN = time.time()", "if time.time() - BEGAN > 5000: os._exit(1)  # here"),
    ],
)
def test_a_twin_that_exits_or_hangs_is_no_violation(
    ticking: Run, name: str, module: str, tick: str
) -> None:
    printed = ticking(2, module, tick)
    assert f"`{name}` (HERE)" in printed and f'harmless=["{name}"]' in printed


def test_a_node_that_exits_beside_a_twin_is_a_violation(ticking: Run) -> None:
    ticking(1, "N = 0", "global N; N += 1\nif self.ticks == 3: os._exit(1)")


def test_times_keep_their_values_and_have_distinct_texts() -> None:
    named = timezone(timedelta(hours=-3), "A")
    zones = [None, UTC, named, ZoneInfo("Europe/Berlin")]
    values = [datetime(2024, 10, 27, 2, 30, 0, 7, it, fold=1) for it in zones]
    values += [date.max, time(1, 2, tzinfo=named), timedelta.max, timedelta(microseconds=-1)]
    assert repr(decode(json.loads(json.dumps(encode(values))))) == repr(values)
    assert len({Printer().text(it) for it in values}) == len(values)


@pytest.mark.parametrize("command", COMMANDS)
def test_times_may_be_in_messages_and_on_disks(ticking: Run, command: str) -> None:
    module = """
        TIMES = datetime.datetime(2024, 1, 2, tzinfo=datetime.UTC), datetime.timedelta(1)
        def on_ping(self, sender, times): assert times == TIMES
        Node.on_ping = on_ping
    """
    tick = "self.save(TIMES); self.send(3 - self.id, 'ping', times=TIMES)"
    ticking(0, module, tick, "assert disk in (None, TIMES)", command=command)
