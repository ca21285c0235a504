"""A number that Highwater cannot take is an error, with the user's line and the limit."""

import dataclasses
from collections.abc import Callable

import pytest

from highwater import Assignment, Epochs, Log

Run = Callable[..., str]

CALLS = {
    "set_timer('a', 65_536)": "`a` is 65536, but must be an int from 0 to 65,535. Scale",
    "set_timer('a', 4.5)": "is 4.5, but must be an int from 0 to 65,535. Use `round`",
    "set_timer('a', -1)": "is -1,",
    "set_timer('a', float('inf'))": "is inf,",
    "set_timer('a', True)": "is True,",
    "set_timer('a', datetime.timedelta(1))": "is datetime.timedelta(days=1),",
    "set_timer('a', None); self.stop()": "is None,",
    "send(1.0, 'a')": "the receiver is 1.0,",
    "epoch_of = lambda *_: -1; self.broadcast('a')": "from 0 to 4,294,967,295",
    "acknowledge(0)": "from 1 to 60,000",
    "refuse_write(60_001)": "from 1 to 60,000",
    "fail_write('1')": "is '1',",
    "answer_log(1, iter([1, None]))": "a value is None,",
    "answer_value(1, 0)": "or None if there is none",
    "refuse_read(-1)": "the read is -1,",
}
LOGS = {
    "2**32, [], 0": "`Log.epoch` is 4294967296,",
    "1, [], -1": "`Log.committed` is -1,",
    "1, [(-1, 1)], 0": "an epoch in `Log.entries` is -1,",
    "1, [(1, 0)], 0": "a value in `Log.entries` is 0,",
    "1, [], 0, quorum=3 / 2": "`Log.quorum` is 1.5,",
    "1, [], 0, isr=[0], min_insync=1": "a member of `Log.isr` is 0,",
    "1, [], 0, snapshot=(1, 65_536)": "the length of `Log.snapshot` is 65536,",
    "1, [1], 0": "an item of `Log.entries` is 1, but must be a pair of an epoch and a value",
    "1, [], 0, leads=1": "`Log.leads` is 1, but must be True or False. See help(highwater.Log)",
    "1, [], 0, min_insync=2": "`Log.min_insync` is 2, but must be None while `isr` is None",
    "1, [], 0, isr=[1]": "`Log.min_insync` is None, but must be given together with `isr`",
    "1, [], 0, isr=[1], min_insync=1, quorum=1": "`Log.quorum` is 1, but must be None while",
    "1, [], 0, snapshot=3": "`Log.snapshot` is 3, but must be a pair",
    "1, [], 0, applied=3": "`Log.applied` is 3, but must be a pair",
    "1, [], 0, applied=(3, 5)": "`Log.applied` is (3, 5), but must be a pair",
    "1, [], 0, applied=(-1, [])": "the length of `Log.applied` is -1,",
}


@pytest.mark.parametrize("call", CALLS)
def test_a_call_names_its_line_and_limit(ticking: Run, call: str) -> None:
    printed = ticking(2, "", f"self.{call}  # here")
    assert "HERE: " in printed
    assert CALLS[call] in printed


@pytest.mark.parametrize("log", LOGS)
def test_a_log_names_its_method_and_field(search: Run, log: str) -> None:
    assert f"replica.py, line 3: {LOGS[log]}" in search(2, f"def view(self): return Log({log})")


@pytest.mark.parametrize("view", [Log, Assignment, Epochs])
def test_help_explains_each_field(view: type) -> None:
    for field in dataclasses.fields(view):
        assert f"    {field.name}: " in (view.__doc__ or "")


@pytest.mark.parametrize(
    ("base", "method"),
    [
        ("", "electable(self): return [-1]"),
        ("Assigning", "assignment(self): return Assignment(0, -1, [])"),
    ],
)
def test_a_controllers_view_names_its_method(ticking: Run, base: str, method: str) -> None:
    module = f"class Controller(Node, {base}):\n def {method}  # here"
    assert "HERE: " in ticking(2, module, "pass", declared="controller=Controller")


@pytest.mark.parametrize(
    "setting", ["clock_drift=0.5", "recovery_budget=(1e6, 9)", "options={'a': Option('A', 0, -1)}"]
)
def test_a_setting_names_the_call_of_serve(search: Run, setting: str) -> None:
    printed = search(2, "pass", setting)
    assert "replica.py, line 4: " in printed
    assert "must be an int from 0 to" in printed


def test_the_limits_and_subclasses_of_int_are_accepted(search: Run) -> None:
    body = """
        import enum
        Ticks = enum.IntEnum("Ticks", "SHORT")
        def start(self, disk):
            for ticks in 0, 65_535, self.Ticks.SHORT: self.set_timer("a", ticks)
        def a(self): pass
    """
    search(0, body)


def test_a_failed_assertion_in_that_step_stays_a_violation(ticking: Run) -> None:
    ticking(1, "", "self.set_timer('a', -1); assert False")


def test_a_twins_long_timer_still_names_the_counter(ticking: Run) -> None:
    tick = "global N; N += 1\nif N > 70_000: self.set_timer('tick', N)"
    assert "how far `N` has grown" in ticking(2, "N = 0", tick)
