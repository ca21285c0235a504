import json
import re
import sys

import pytest

from highwater import check_findings


def test_fixed_leader_has_the_states_of_the_rust_example(highwater, examples):
    assert "23228 states visited" in highwater(0, "explore", examples / "fixed_leader.py")


@pytest.mark.parametrize(
    ("code", "arguments"),
    [
        (0, "deliver=6,write=1,read=1"),
        (0, "deliver=4,write=1,timeout=1"),
        (0, "deliver=5,write=1,read=1 --without confirm-reads"),
        (0, "deliver=4,write=1,timeout=1,crash=1,restart --nodes 2 --min-insync 1"),
        (1, "deliver=5,write=1,power_loss=1,restart --nodes 2 --without sync-log"),
        (1, "deliver=2,write=1,timeout=1 --nodes 2 --without require-min-insync"),
    ],
)
def test_isr_has_the_states_and_verdicts_of_rust(highwater, examples, code, arguments):
    facts = re.compile(r"\d+ states visited.*|states per level.*|VIOLATED \S+").findall
    explore = f"explore --show-coverage --operations {arguments}"
    rust = facts(highwater(code, f"{explore} --model isr:fetch"))
    assert rust
    assert facts(highwater(code, explore, examples / "isr.py")) == rust


@pytest.mark.parametrize(("code", "rule"), [(0, ""), (1, " --without fence-old-leaders")])
def test_isr_is_proved_for_any_network_as_in_rust(highwater, examples, code, rule):
    facts = re.compile(r"No invariant is violated.*|VIOLATED \S+").findall
    explore = f"explore --any-network --operations write=1,decision=1{rule}"
    rust = facts(highwater(code, f"{explore} --model isr:fetch"))
    assert rust
    assert facts(highwater(code, explore, examples / "isr.py")) == rust


def test_a_controller_that_obeys_a_deposed_leader_is_found(highwater, examples, tmp_path):
    source = (examples / "isr.py").read_text()
    obedient = source.replace(
        "if epoch == self.epoch:\n            self.isr", "if isr:\n            self.isr"
    )
    assert obedient != source
    search = "search --sequences 300 --invariant stale-epoch-rejection --shrink-for 1s"
    (tmp_path / "shown.py").write_text(obedient)
    assert "change the ISR" in highwater(1, search, "shown.py")
    hidden = obedient.replace("(Member, Assigning)", "(Member)")
    (tmp_path / "hidden.py").write_text(hidden.replace("(Node, Fencing)", "(Node)"))
    unchecked = "NOT CHECKED: stale-epoch-rejection at the controller"
    assert unchecked in highwater(0, f"{search} --faults -controller", "hidden.py")


def test_findings_fail_until_the_bug_is_fixed(highwater, examples, tmp_path):
    source, replica = (examples / "fixed_leader.py").read_text(), tmp_path / "my replica.py"
    replica.write_text(source.replace("self.config.sync_before_send", "False"))
    assert "append { log: [1] }" in highwater(1, "search", replica)
    with pytest.raises(AssertionError, match="exits with 1"):
        check_findings([sys.executable, replica], tmp_path / "findings")
    replica.write_text(source)
    check_findings([sys.executable, replica], tmp_path / "findings")
    with pytest.raises(AssertionError, match="exits with 2"):
        check_findings([sys.executable, replica], tmp_path / "misspelled")


def test_runs_without_recovery_are_counted(highwater, examples):
    printed = highwater(0, "search --sequences 400 --show-coverage", examples / "fixed_leader.py")
    skipped = int(re.search(r"NOT JUDGED in (\d+) sequences: recovery", printed)[1])
    assert skipped + int(re.search(r"\n  recovery +(\d+)", printed)[1]) == 400


def test_the_first_leader_is_no_election(highwater, examples):
    explore = "explore --any-network --nodes 2 --operations write=1,decision=1 --json"
    # Standard error follows the JSON.
    result, _ = json.JSONDecoder().raw_decode(highwater(0, explore, examples / "isr.py"))
    assert "a node truncates its log after two elections" in result["never_reached"]


def test_annotations_are_no_shared_variable(highwater, examples):
    explore = "explore --any-network --nodes 2 --operations write=1,decision=1"
    assert "own copy" not in highwater(0, explore, examples / "isr.py")
