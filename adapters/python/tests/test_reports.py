"""Reports say what is true, and what is left."""

import json
import typing
from collections.abc import Callable
from pathlib import Path

from highwater import Claim

Run = Callable[..., str]

FORGETFUL = """
from highwater import *
class Replica(Node):
    def write(self, value):
        self.acknowledge(value)
    def view(self):
        return Log(7, [], 0, leads=True)
serve(Replica, "forgetful", nodes=1, claims=["log", "without-reads"])
"""

IDLE = """
from highwater import *
class Replica(Node):
    def view(self):
        return Log(1, [], 0)
    def write(self, value):
        self.refuse_write(value)
    def read(self, read):
        self.refuse_read(read)
serve(Replica, "idle", controller=Node, claims={claims}, options={{"lag": Option("", 5)}})
"""

# These describe what a protocol offers, or relax a check. Leaving them out hides no bug.
FEATURES = {
    "clients",
    "linearizable",
    "log",
    "applied-values",
    "without-reads",
    "leader-writes",
    "leader-reads",
    "local-reads",
    "committed-reads",
}
# `responsive` includes this one. The other two are faults, and are named as such.
COVERED = {"catching-up-without-writes", "losses-in-turn", "clock-resets"}


def test_a_write_in_no_log_gets_no_offset_or_epoch(highwater: Run, tmp_path: Path) -> None:
    (tmp_path / "nodes.py").write_text(FORGETFUL)
    text = highwater(1, "search --invariant acked-durability,min-insync-admission", "nodes.py")
    assert "v1 was acknowledged, but is in no log" in text
    text += highwater(0, "replay findings --trace", "nodes.py")
    assert "v1 of epoch" not in text
    assert "at offset" not in text


def offered(remedies: set[str]) -> set[str]:
    """The claims that these remedies ask for."""
    lists = (it.removeprefix("claim ") for it in remedies if it.startswith("claim "))
    return {claim for it in lists for claim in json.loads(f"[{it}]")}


def test_each_claim_is_made_or_named(highwater: Run, tmp_path: Path) -> None:
    remedies = set()
    for claims in ["log"], ["log", "responsive"]:
        (tmp_path / "nodes.py").write_text(IDLE.format(claims=claims))
        search = "search --sequences 1 --ops 1..1 --invariant hw-monotonicity --json"
        result, _ = json.JSONDecoder().raw_decode(highwater(3, search, "nodes.py"))
        named = {gap.get("remedy", "") for gap in result["coverage"]["test_scope"]["gaps"]}
        assert not offered(named) & set(claims)
        remedies |= named
    assert offered(remedies) >= set(typing.get_args(Claim)) - FEATURES - COVERED
    assert {"Option(..., values=[...])", "--faults +lose_disk=1"} <= remedies
