"""A violation is no verdict if the library finds that its node is not deterministic."""

from collections.abc import Callable
from pathlib import Path

PROGRAM = """
from highwater import *
import queue, time
SHARED = queue.Queue()
class Replica(Node):
    def start(self, disk): self.log = []
    def write(self, value):
        time.time()  # It gives the node a twin.
        SHARED.put(value)
        # The first write is a violation, also for the twin. At the second, the two differ.
        self.log += [(1, value)] * (2 if SHARED.qsize() <= 3 else 1)
    def view(self): return Log(1, self.log, len(self.log), leads=True)
serve(Replica, "it", nodes=1, claims=["without-reads"], faults="none")
"""


def test_an_unrepeatable_node_has_no_violation(
    highwater: Callable[..., str], tmp_path: Path
) -> None:
    (tmp_path / "nodes.py").write_text(PROGRAM)
    assert "acts differently when its steps are repeated" in highwater(2, "search", "nodes.py")


# Only an audit notices the list. It then repeats the steps, which must get the same seeds.
HIDDEN = """
from highwater import *
UNUSED = [[it] for it in range(2000)]
N = []
KEY = '__globals__'
class Replica(Node):
    def start(self, disk):
        self.ticks = 0; self.again = bool(disk)
        self.save(1 + self.seed); self.sync(); self.set_timer('t', 1)
    def timeout(self, name):
        self.ticks += 1
        if self.again and self.ticks >= 2: getattr(Replica.timeout, KEY)['N'].append(1)
        self.set_timer('t', 1)
serve(Replica, "it", nodes=2, reports_state=False, seeds=4, claims=[])
"""


def test_a_repeated_restart_keeps_its_seed(highwater: Callable[..., str], tmp_path: Path) -> None:
    (tmp_path / "nodes.py").write_text(HIDDEN)
    assert highwater(0, "search --sequences 30", "nodes.py").startswith("clean")
