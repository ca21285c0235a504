"""The controller epoch and the broker epochs of nodes in Python."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

Run = Callable[..., str]

SOURCE = """\
from highwater import *

class Controller(Node, Assigning, Fencing):
    def start(self, disk):
        self.version, self.isr, self.epochs = disk or (1, [1], {1: 0, 2: 0})
    def decide(self):
        self.version += 1
        self.save((self.version, self.isr, self.epochs))
        self.sync()
        self.broadcast("told", version=self.version, isr=self.isr, epochs=self.epochs)
    def on_register(self, sender):
        self.epochs[sender], self.isr = self.version, [1]
        self.decide()
    def on_join(self, sender, version, epoch):
        if version == self.version and epoch == self.epochs[sender]:
            self.isr = sorted({1, sender})
            self.decide()
    def assignment(self):
        return Assignment(1, 1, self.isr)
    def known_epochs(self):
        return Epochs(self.version, self.epochs)
    def epochs_of(self, sender, kind, fields):
        if kind == "join":
            return Epochs(fields["version"], {sender: fields["epoch"]})

class Broker(Node, Fencing):
    def start(self, disk):
        self.version, self.isr, self.epoch = None, None, None
        self.send(CONTROLLER, "register")
    def on_told(self, sender, version, isr, epochs):
        if version > (self.version or 0):
            self.version, self.isr = version, isr
            self.epoch = self.epoch or epochs[self.id]
            self.send(CONTROLLER, "join", version=version, epoch=self.epoch)
    def write(self, value): self.acknowledge(value)
    def read(self, read): self.answer_value(read, None)
    def view(self):
        return Log(1, [], 0)
    def known_epochs(self):
        return Epochs(controller=self.version)
    def epochs_of(self, sender, kind, fields):
        return Epochs(controller=fields["version"])
    def metadata(self):
        return self.isr and Assignment(1, 1, self.isr)

serve(Broker, "test", nodes=2, controller=Controller, steps=(10, 40),
      faults="reorder,duplicate,crash,power_loss,controller", excepted={"recovery": "no clients"})
"""
ONLY = "--invariant stale-epoch-rejection"
SEARCH = f"search --sequences 200 {ONLY} --shrink-for 1s"

MISTAKES = {
    ("version == self.version and ", ""): "yet let a message of controller epoch",
    (" and epoch == self.epochs[sender]", ""): "that names broker epoch",
    ("if version > (self.version or 0)", "if True"): "from controller change",
    ("self.sync()", "pass"): "when it restarted",
    ("self.version += 1", "self.version += self.isr == [1]"): "named the ISR",
    ("version, isr\n", "version, self.isr or isr\n"): "but at node-",
}

MISUSES = {
    ("Broker(Node, Fencing)", "Broker(Node)"): "give the replica the base class Fencing",
    ("Node, Assigning, ", "Node, "): "the controller both Assigning and Fencing",
    ("Epochs(controller=self.version)", "self.version"): "line 39: return an Epochs",
    ("controller=self.version)", "controller=-1)"): "line 39: `Epochs.controller` is -1",
    ("{sender: fields", "{0: fields"): "a key of `Epochs.brokers`, from `epochs_of`, is 0",
    ('fields["epoch"]', "self.version"): "line 22: epochs_of(self, sender, kind, fields) fails",
    ("and Assignment(1, 1,", "and Assignment(1, 9,"): "line 43: `Assignment.leader` is 9",
    ("self.isr and Assignment(1, 1, self.isr)", "self.isr"): "line 43: return an Assignment",
}


@pytest.fixture
def changed(highwater: Run, tmp_path: Path) -> Run:
    """Runs a command on the protocol with some replacements."""

    def run(code: int, *changes: tuple[str, str], command: str = SEARCH) -> str:
        source = SOURCE
        for old, new in changes:
            assert source.count(old) == 1, old
            source = source.replace(old, new)
        (tmp_path / "nodes.py").write_text(source)
        return " ".join(highwater(code, command, "nodes.py").split())

    return run


def gaps(changed: Run, *changes: tuple[str, str]) -> str:
    """The whole summary, without its tables. It is undecided, since the leader never changes."""
    return changed(3, *changes, command=f"{SEARCH} --show-coverage").partition(" Next ")[0]


def test_a_correct_protocol_meets_both_kinds_of_stale_messages(changed: Run) -> None:
    assert "with a stale" not in gaps(changed)


def test_a_kind_that_no_message_has_is_named(changed: Run) -> None:
    undeclared = (', {sender: fields["epoch"]}', "")
    assert "a message with a stale broker epoch arrives" in gaps(changed, undeclared)
    excepted = gaps(changed, undeclared, ("excepted={", 'excepted={"broker-epochs": "none", '))
    assert "with a stale" not in excepted
    assert "NOT APPLICABLE: broker-epochs (none)" in excepted


def test_undeclared_epochs_are_named(changed: Run) -> None:
    printed = gaps(changed, ("Node, Fencing", "Node"), ("Assigning, Fencing", "Assigning"))
    assert "NOT CHECKED: controller and broker epochs" in printed
    assert "declare them by `Fencing`" in printed


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_mistake_is_found(changed: Run, mistake: tuple[str, str]) -> None:
    verdict = changed(1, mistake).partition("VIOLATED stale-epoch-rejection")[2].partition("(")[0]
    assert MISTAKES[mistake] in verdict


@pytest.mark.parametrize("misuse", MISUSES)
def test_a_wrong_declaration_is_no_violation(changed: Run, misuse: tuple[str, str]) -> None:
    assert MISUSES[misuse] in changed(2, misuse)


HANDLER = "    def on_join(self, sender, version, epoch):\n"
QUEUE = """\
        self.queue = sender, version, epoch
        self.set_timer("work", 1)
    def work(self):
        (sender, version, epoch), self.queue = self.queue, None
"""
QUEUED = (
    ("{1: 0, 2: 0})", "{1: 0, 2: 0}); self.queue = None"),
    (HANDLER, HANDLER + QUEUE),
)


@pytest.mark.parametrize(
    "command",
    [SEARCH, f"explore --any-network --faults +drop --operations crash=1,decision=4 {ONLY}"],
)
def test_a_controller_with_a_queue_is_checked(changed: Run, command: str) -> None:
    mistake = (" and epoch == self.epochs[sender]", "")
    assert "VIOLATED" not in changed(3, *QUEUED, command=command)
    printed = changed(1, *QUEUED, mistake, command=command)
    assert 'its timer "work" fires next, it changes the ISR' in printed
    changed(0, *QUEUED, mistake, command=f"replay findings {ONLY}")


def test_an_earlier_finding_keeps_its_checks(changed: Run, tmp_path: Path) -> None:
    mistake = ("self.sync()", "pass")
    changed(1, mistake)
    finding = next((tmp_path / "findings").glob("*.json"))
    earlier = json.loads(finding.read_text()) | {"expect": {"verdict": "clean"}}
    assert earlier["parameters"].pop("further_epochs") is True
    finding.write_text(json.dumps(earlier))
    assert "further epochs (saved without" in changed(0, mistake, command=f"replay findings {ONLY}")
    changed(1, mistake, command=f"replay --regression findings {ONLY}")


def test_further_epochs_do_not_hide_an_untested_leader_epoch(changed: Run) -> None:
    assert "NOT TESTED: stale-epoch-rejection" in gaps(changed)
