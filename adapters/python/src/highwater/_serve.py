"""The entry point of a program."""

import json
import os
import sys
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import Literal, NoReturn

from ._assignment import Assigning
from ._audit import Audited
from ._declarations import Claim, Option, Rule, UsageError
from ._failure import calling_place, failure
from ._fencing import Fencing
from ._guard import Guard
from ._host import Corrupt, Host, Tear
from ._node import Node
from ._numbers import first_error, numbers_of_hello
from ._pipes import pipes
from ._script import register_script
from ._twin import Json

CALLS = {
    "except": 'serve(..., excepted={"NAME": reason})',
    "no_log": "def view(self): return None",
    "recovering": "Node.is_recovering",
    "tear": "serve(..., tear=function)",
    "corrupt": "serve(..., corrupt=function)",
}

ADDITIONS = frozenset(
    {
        "responsive",
        "answering-every-request",
        "surviving-one-way-faults",
        "surviving-slow-followers",
        "surviving-gray-failures",
        "serving-under-load",
        "failing-over",
        "clock-resets",
    }
)
"""A clean report suggests these claims. Following its advice must not drop the default one."""


def serve(
    replica: type[Node],
    name: str,
    *,
    nodes: int = 3,
    fewest_nodes: int | None = None,
    controller: type[Node] | None = None,
    rules: Mapping[str, str | Rule] | None = None,
    options: Mapping[str, Option] | None = None,
    claims: Sequence[Claim] | None = None,
    excepted: Mapping[str, str] | None = None,
    faults: str | None = None,
    serving_while_down: int | Literal["minority"] | None = None,
    clock_drift: int | None = None,
    files: tuple[str, str] | None = None,
    tear: Tear | None = None,
    corrupt: Corrupt | None = None,
    reports_state: bool = True,
    seeds: int = 0,
    steps: tuple[int, int] | None = None,
    recovery_ticks: int | None = None,
    recovery_budget: tuple[int, int] | None = None,
    responsive_within: tuple[int, int] | None = None,
    longest_timeout: int | None = None,
    latency: int | None = None,
    few_cases: bool = False,
    warm_start: bool = False,
    epoch: str | None = None,
    version: str | None = None,
    harmless: Sequence[str] = (),
) -> None:
    """Runs nodes for Highwater until standard input ends.

    Args:
        replica: The class of the nodes 1 to `nodes`.
        name: The model's name in reports and findings.
        nodes: The number of replicas, from 1 to 8.
        fewest_nodes: Lets a search draw smaller clusters, down to this size.
        controller: The class of the node CONTROLLER.
        rules: Guards by name, each with its description. Nodes read them from `config`.
        options: Command-line options by name. Nodes read them from `config`.
        claims: The properties to check; "linearizable" by default, also beside the claims of
            load, failover and clock resets alone. A replica that defines `view` always claims
            "log". For any other, `[]` asks for the program's own assertions alone.
        excepted: Invariants that do not apply, each with the reason.
        faults: The default of `--faults`, as in "+lose_disk=1" or "-controller".
        serving_while_down: Claims that clients are served while this many nodes are down.
        clock_drift: Gives nodes clocks, whose speeds differ by up to this percentage.
        files: Divides a replica's disk into two files, which are synced separately.
        tear: Takes a disk before and after a write, and returns its possible torn contents.
        corrupt: Takes a disk, and returns its possible corrupted contents.
        reports_state: If False, attributes are never encoded, so `explore` and `live` do not work.
        seeds: The number of seeds for `Node.seed`. It needs `reports_state=False`.
        steps: The minimum and maximum length of a run of `search`.
        recovery_ticks: The minimum time that recovery gets after faults have stopped.
        recovery_budget: The most steps of a recovery, and the number of messages in flight beyond
            which they can be a storm; by default (4_000_000, 512).
        responsive_within: Claims "responsive" with these ticks to settle and for an answer.
        longest_timeout: The longest timeout on which progress depends, if not the longest timer.
        latency: Claims "responsive" while healthy messages take up to these ticks, instead of one.
        few_cases: Gives fewer runs a case of "responsive", for code whose steps are very slow.
        warm_start: Begins most runs after a first write has succeeded without faults.
        epoch: The protocol's word for an epoch, such as "term".
        version: The version of the code, which findings record.
        harmless: Names that cannot affect a node, and are not checked: variables, which all nodes
            then share, and functions that read the clock or start a thread or timer.
    """
    if sys.stdin.isatty():
        sys.exit(f"Run these nodes with: highwater search --program 'python3 {sys.argv[0]}'")
    options = options or {}
    fences = [bool(it and issubclass(it, Fencing)) for it in (replica, controller)]
    assigns = bool(controller and issubclass(controller, Assigning))
    if any(fences) and not (all(fences) and assigns):
        sys.exit(
            f"{calling_place()}: give the replica the base class Fencing, and the controller both "
            "Assigning and Fencing"
        )
    implied = {
        "linearizable": claims is None or bool(claims) and ADDITIONS.issuperset(claims),
        "log": replica.view is not Node.view,
        "electable": controller and controller.electable is not Node.electable,
        "assignment": assigns,
        "fencing": all(fences),
        "torn-writes": tear,
        "corruption": corrupt,
    }
    hello = {
        "protocol": "highwater-node/1",
        "name": name,
        "version": version,
        "nodes": nodes,
        "fewest_nodes": fewest_nodes,
        "replica": role(replica),
        "controller": controller and role(controller),
        "reports_state": reports_state,
        "live_objects": True,
        "seeds": seeds,
        "rules": [
            {"name": key, **asdict(Rule(it) if isinstance(it, str) else it)}
            for key, it in (rules or {}).items()
        ],
        "options": [option(key, it) for key, it in options.items()],
        "claims": [*(claims or ()), *(claim for claim, holds in implied.items() if holds)],
        "except": dict(excepted or {}),
        "faults": faults,
        "serving_while_down": serving_while_down,
        "clock_drift": clock_drift,
        "files": files,
        "steps": steps,
        "recovery_ticks": recovery_ticks,
        "epoch": epoch,
        "calls": CALLS,
    }
    if seeds:
        hello["counts_restarts"] = True
    if recovery_budget:
        hello["recovery_budget"] = recovery_budget
    if longest_timeout is not None:
        hello["longest_timeout"] = longest_timeout
    if latency is not None:
        hello["latency"] = latency
    if warm_start:
        hello["warm_start"] = True
    if few_cases:
        hello["few_cases"] = True
    if responsive_within:
        hello["responsive_within"] = responsive_within
    if os.environ.get("HIGHWATER_NOTES"):
        hello["notes"] = True
    if os.environ.get("HIGHWATER_HIDDEN"):
        hello["reports_hidden"] = True
    if error := first_error(numbers_of_hello(hello)):
        sys.exit(f"{calling_place()}: {error}")
    register_script(sys._getframe())
    guard = Guard(filter(None, (replica, controller)), harmless)
    run(Host(hello, replica, controller, options, tear, corrupt, guard))
    guard.end()


def option(name: str, it: Option) -> Json:
    fields: Json = {
        "name": name,
        "help": it.help,
        "default": it.default,
        "min": it.min,
        "max": it.max,
    }
    if isinstance(it.values, str) or not isinstance(it.values, Sequence):
        sys.exit(f"{calling_place()}: `values` of the option `{name}` must be a list")
    if it.values:
        fields["values"] = list(it.values)
    return fields


def role(node: type[Node]) -> Json:
    return {"actions": [asdict(action) for action in node.actions], "chooses": node.chooses}


def refuse(value: object) -> NoReturn:
    raise UsageError(
        f"a view, timer or answer has a {type(value).__name__}: see help(highwater.Node)"
    )


def run(host: Host) -> None:
    requests, replies = pipes()
    dumps = json.JSONEncoder(separators=(",", ":"), check_circular=False, default=refuse).encode
    audited = Audited(host)
    for line in requests:
        try:
            reply = audited.answer(json.loads(line.decode()))
            if reply is None:
                continue
            text = dumps(reply)
        except (Exception, SystemExit, UsageError) as error:  # noqa: BLE001
            text = dumps(failure(error, host.guard.code.library_files))
        replies.write(f"{text}\n".encode())
        replies.flush()
