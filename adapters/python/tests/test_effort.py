"""The number of runs and of requests that a command spends on a program."""

import os
import re
import shlex
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

Run = Callable[..., str]

SERVING = """
from highwater import *
class Replica(Node):
    def start(self, disk): self.count = 0
    def write(self, value):
        self.count += 1
        self.broadcast("copy")
        if self.count < {limit}: self.acknowledge(value)
    def on_copy(self, sender): pass
serve(Replica, "it", nodes=4, claims={claims}, faults="crash", steps=(2, 8))
"""


def test_a_default_search_ends_and_names_a_longer_one(search: Run) -> None:
    text = search(
        0,
        "def start(self, disk): self.set_timer('start', 1)\ndef timeout(self, name): pass",
        command="search",
    )
    assert ", 1000 sequences, " in text
    assert re.search(r"Search longer.*\n.* search .*--for \d+m\n", text)


def test_each_request_is_counted_under_one_cause(tmp_path: Path) -> None:
    (tmp_path / "nodes.py").write_text(SERVING.format(limit=99999, claims=["without-reads"]))
    program = f"tee -a requests | {shlex.quote(sys.executable)} nodes.py"
    command = [os.environ.get("HIGHWATER", "highwater"), "search", "--program", program]
    command += ["--sequences", "50", "--threads", "1", "--show-coverage"]
    text = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    ops = re.findall(r'^\{"op": ?"(\w+)"', (tmp_path / "requests").read_text(), re.MULTILINE)
    steps = sum(it not in {"hello", "forget", "notes"} for it in ops)
    assert f"The program has had {steps} requests" in text
    rows = re.findall(r"^ +(\d+) +\d+ %  (.*)", text.partition("has had")[2], re.MULTILINE)
    assert sum(int(count) for count, _ in rows) == steps
    for words in ("saved runs", "recovery", "earlier state", "deterministic"):
        assert any(words in cause for _, cause in rows), words


def test_a_long_finding_gets_fewer_similar_runs(highwater: Run, tmp_path: Path) -> None:
    claims = ["without-reads", "responsive"]
    (tmp_path / "nodes.py").write_text(SERVING.format(limit=20, claims=claims))
    highwater(1, "search --nodes 4 --stress steady-writes --invariant recovery", "nodes.py")
    (tmp_path / "nodes.py").write_text(SERVING.format(limit=99999, claims=claims))
    text = highwater(0, "replay --regression findings", "nodes.py")
    (runs,) = re.findall(r"trying (\d+) similar runs", text)
    assert 16 <= int(runs) < 400
    assert f"and in {runs} similar ones" in text
    assert "trying 20 " in highwater(0, "replay --regression findings --similar 20", "nodes.py")
