"""A log with a fixed leader that speaks highwater-node/1 without a library.

Usage: raw.py states|instances [FLAW]

Each process adds its process group and its scratch folder to the file `started`.
"""

import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

Object = dict[str, Any]

REPORTS_STATE = sys.argv[1] == "states"
FLAW = "".join(sys.argv[2:])
HELLO = {
    "protocol": "highwater-node/2" if FLAW == "other-protocol" else "highwater-node/1",
    "name": "raw",
    "nodes": 3,
    "reports_state": REPORTS_STATE,
    "steps": [10, 20],
    "claims": [] if FLAW == "no-claims" else ["log", "applied-values"],
    "except": {"stale-epoch-rejection": "there is only one epoch"},
    "rules": [
        {
            "name": "leader_reads",
            "help": "Only the leader reads",
            "off": FLAW == "rule-off",
            "workaround": FLAW == "rule-off",
        }
    ],
}


def start(step: Object) -> Object:
    """Return the state of a node that has just started."""
    return {
        "leads": step["id"] == 1,
        "reads": step["id"] == 1 or not step["config"]["leader_reads"],
        "log": step["disk"] or [],
        "committed": 0,
    }


def effects_of(node: Object, step: Object) -> list[Object]:
    """Take a step of the correct protocol."""
    log, leads, committed = node["log"], node["leads"], node["committed"]
    appends = [{"send": {"to": to, "kind": "Append", "body": log}} for to in (2, 3)]
    save = {"save": {"disk": log}}
    event = step.get("kind", step["op"])
    if event in ("start", "timeout") and leads:
        return [*appends, {"set_timer": {"name": "resend", "ticks": 16}}]
    if event == "write":
        if not leads:
            return [{"refuse_write": step["value"]}]
        log.append(step["value"])
        return [save, {"sync": {}}, *appends]
    if event == "read":
        if not node["reads"] or committed < len(log):
            return [{"refuse_read": step["read"]}]
        return [{"answer_log": {"read": step["read"], "values": log}}]
    if event == "Append":
        log.extend(step["body"][len(log) :])
        return [save, {"sync": {}}, {"send": {"to": 1, "kind": "Have", "body": len(step["body"])}}]
    if event == "Have":
        node["committed"] = max(committed, min(step["body"], len(log)))
        return [{"acknowledge": value} for value in log[committed : node["committed"]]]
    return []


def view_of(node: Object) -> Object:
    """Return the node's view, falsified as FLAW says."""
    log, committed = node["log"], node["committed"]
    entries = [[1, value] for value in log]
    true = {"epoch": 1, "entries": entries, "committed": committed, "leads": node["leads"]}
    true["applied"] = [committed, log[:committed]]
    false: Object = {
        "all-lead": {"leads": True},
        "commits-beyond-log": {"committed": len(log) + 1},
        "lies-and-hangs": {"committed": len(log) + 1},
        "hides-entries": {"entries": entries if node["leads"] else []},
        "swaps-entries": {"entries": entries[::-1]},
        "lowers-epochs": {"epoch": 2, "entries": [[2, it] for it in log[:1]] + entries[1:]},
        "applies-nothing": {"applied": [committed, []]},
        "overstates-isr": {"isr": [1, 2, 3], "min_insync": 2},
        "overstates-quorum": {"quorum": 3},
        "overstates-voters": {"voters": [1, 2]},
    }
    return {"log": true | false.get(FLAW, {}), "recovering": FLAW == "never-recovers"}


def falsified(effect: Object) -> list[Object]:
    """Return the effects that FLAW puts in place of a correct one."""
    ((name, content),) = effect.items()
    if name == "answer_log":
        true = content["values"]
        false = {"stale": true[:-1], "repeats": true * 2, "reorders": true[::-1], "invents": [999]}
        return [{name: content | {"values": false.get(FLAW, true)}}]
    replacements: dict[tuple[str, str], list[Object]] = {
        ("loses", "refuse_write"): [{"acknowledge": content}],
        ("refuses-wrongly", "acknowledge"): [{"refuse_write": content}],
        ("never-answers", "acknowledge"): [],
        ("never-saves", "save"): [],
    }
    return replacements.get((FLAW, name), [effect])


def misbehave() -> Object:
    """Break the protocol or a limit as FLAW says. Return fields that replace the answer's."""
    print("last words", file=sys.stderr, flush=True)
    if FLAW == "dies":
        os.kill(os.getpid(), signal.SIGKILL)
    if FLAW in ("prints", "floods"):
        print("debugging" if FLAW == "prints" else "x" * (17 << 20))
    if FLAW in ("hangs", "lies-and-hangs", "grows"):
        _ballast = b"x" * (128 << 20 if FLAW == "grows" else 0)
        subprocess.run("trap '' HUP INT TERM; touch hanging; sleep 900", shell=True, check=False)
    fields: dict[str, Object] = {
        "throws": {"failed": "KeyError: 7", "at": "replica.py:12"},
        "gives-up-later": {"error": "the disk is full"} if Path("asked").exists() else {},
        "gives-up": {"error": "the licence has expired"},
        "wrong-field": {"effects": [{"set_timer": {"name": "resend", "ticks": "soon"}}]},
        "unknown-field": {"efects": []},
        "undeclared-choice": {"effects": [{"choose": 2}]},
        "reads-clock": {"effects": [{"cancel_timer": f"t{time.monotonic_ns()}"}]},
    }
    if FLAW == "gives-up-later":
        Path("asked").touch()
    return fields.get(FLAW, {})


def main() -> None:
    """Answer steps until the input ends."""
    scratch = json.loads(input())["scratch"]
    Path(scratch, "data").touch()
    with Path("started").open("a") as started:
        print(os.getpgrp(), scratch, file=started)
    print(json.dumps(HELLO), flush=True)
    instances: dict[int, Object] = {}
    for step in map(json.loads, sys.stdin):
        if step["op"] == "forget":
            del instances[step["instance"]]
            continue
        if step["op"] == "start":
            node = start(step)
        else:
            node = step["state"] if REPORTS_STATE else instances[step["instance"]]
        effects = [it for effect in effects_of(node, step) for it in falsified(effect)]
        answer: Object = {"effects": effects, "view": view_of(node)}
        if REPORTS_STATE:
            answer["state"] = node
        else:
            instances[step["instance"]] = node
        if FLAW and step["op"] == "write" and node["leads"]:
            answer |= misbehave()
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
