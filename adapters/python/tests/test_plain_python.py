"""A verdict is about the code as plain Python runs it, or names the line that prevents one."""

import pytest

TICKS = """
    {shared}
    def start(self, disk): {start}; self.set_timer("tick", 1)
    {prefix}def tick(self):
        self.set_timer("tick", 1)
        {tick}
"""
CONSTANT = "import types; MODE = types.SimpleNamespace()"


def ticks(tick, start="pass", shared="pass", prefix=""):
    return TICKS.format(tick=tick, start=start, shared=shared, prefix=prefix)


@pytest.mark.parametrize(("code", "test"), [(0, "is"), (1, "is not")])
def test_live_objects_decide_and_explore_notices_a_difference(search, code, test):
    body = ticks(f"assert self.mode {test} self.MODE", "self.mode = self.MODE", CONSTANT)
    search(code, body)
    assert "replica.py, line 7: this step differs" in search(2, body, command="explore")


@pytest.mark.parametrize("command", ["search --sequences 20", "explore"])
def test_dicts_keep_their_order_and_loggers_are_ordinary(search, command):
    body = """
        def start(self, disk):
            import logging
            self.logger, self.seen = logging.getLogger("node"), disk or {"b": 1, "a": 2}
            self.save(self.seen)
            self.send(1, "seen", seen=self.seen, set=frozenset({1}))
        def on_seen(self, sender, seen, set):
            self.logger.warning("seen")
            assert list(seen) == list(self.seen) == ["b", "a"]
    """
    search(0, body, command=command)
    assert "$" not in search(
        1, body.replace("2}", "frozenset()}") + "        1 / 0", command=command
    )


@pytest.mark.parametrize(
    ("body", "words"),
    [
        (ticks("pass", prefix="async "), "line 5: `tick` is async"),
        (ticks("yield"), "line 5: `tick` is async or a generator"),
        (ticks("self.peers = []"), "line 7: `peers` belongs to highwater.Node"),
    ],
)
def test_unsupported_habits_are_refused_at_their_line(search, body, words):
    assert f"replica.py, {words}" in search(2, body)


def test_the_receiver_may_give_a_messages_epoch(highwater, examples, tmp_path):
    source = (examples / "isr.py").read_text().replace("Controller(Member", "Controller(Node")
    source = source.replace("(Node, Fencing)", "(Node)")
    (tmp_path / "replica.py").write_text(
        source.replace("epoch <= self.epoch", "epoch == self.epoch")
    )
    highwater(1, "search --sequences 500 --invariant stale-epoch-rejection", "replica.py")
