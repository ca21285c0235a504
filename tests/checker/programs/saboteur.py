"""A single node with a bug, whose process fails at a chosen call after it has shown that bug.

Usage: saboteur.py states|instances early|late|never [MISHAP CALL]

The node shows its bug at its first write (early), or in the recovery after a run (late). The file
`calls` counts the later calls to all processes. Without a mishap, the program only has its bug.
"""

import json
import os
import signal
import sys
import time
from pathlib import Path
from typing import Any

Object = dict[str, Any]

REPORTS_STATE = sys.argv[1] == "states"
FATAL_WRITE = {"early": 1, "late": 4, "never": -1}[sys.argv[2]]
MISHAP, CALL = sys.argv[3:] or ["", "0"]
CALLS = Path("calls")
HELLO = {
    "protocol": "highwater-node/1",
    "name": "saboteur",
    "nodes": 1,
    "reports_state": REPORTS_STATE,
    "steps": [3, 3],
    "claims": ["log", "responsive"],
    "except": {"stale-epoch-rejection": "there is only one epoch"},
    "invariants": [{"name": "planted", "help": "No write is the fatal one"}],
    "notes": True,
}


def answer_of(log: list[int], step: Object) -> Object:
    """Take a step. Early writes are refused, so that a recovery goes on after the fatal one."""
    effects: list[Object] = []
    if step["op"] == "read":
        effects.append({"answer_log": {"read": step["read"], "values": log}})
    elif step["op"] == "write" and step["value"] > FATAL_WRITE + 1:
        log.append(step["value"])
        effects += [{"save": {"disk": log}}, {"sync": {}}, {"acknowledge": step["value"]}]
    elif step["op"] == "write":
        effects.append({"refuse_write": step["value"]})
        if step["value"] == FATAL_WRITE and not (MISHAP == "forgets" and CALLS.exists()):
            effects.append({"check": {"invariant": "planted", "violated": "it is"}})
            CALLS.touch()
    view = {"epoch": 1, "entries": [[1, it] for it in log], "committed": len(log), "leads": True}
    return {"effects": effects, "view": {"log": view}}


def count_call() -> int:
    """Return the number of this call since the bug has shown, or 0 before that."""
    if not CALLS.exists():
        return 0
    with CALLS.open("a") as calls:
        calls.write(".")
    return CALLS.stat().st_size


def mishap(step: Object) -> str | None:
    """Let the mishap strike if it is due. Return the line that replaces the answer."""
    call = count_call()
    if MISHAP == "gives-up-at-next-write" and step.get("value") == FATAL_WRITE + 1:
        return json.dumps({"error": "out of patience"})
    if MISHAP == "hangs-at-notes" and step["op"] == "notes":
        time.sleep(900)
    if call < int(CALL) or (call > int(CALL) and not MISHAP.endswith("-for-good")):
        return None
    match MISHAP.removesuffix("-for-good"):
        case "gives-up":
            return json.dumps({"error": "out of patience"})
        case "retracts":
            return json.dumps({"error": "all was wrong", "retracts": True})
        case "babbles":
            return "debugging"
        case "dies":
            os.kill(os.getpid(), signal.SIGKILL)
        case "hangs":
            time.sleep(900)
        case "outlasts-deadline":
            time.sleep(7)
        case "outlasts-signal":
            os.kill(os.getppid(), signal.SIGTERM)
            time.sleep(4)
    return None


def main() -> None:
    """Answer steps until the input ends."""
    input()
    print(json.dumps(HELLO), flush=True)
    logs: dict[int, list[int]] = {}
    for step in map(json.loads, sys.stdin):
        if step["op"] == "forget":
            continue
        if (line := mishap(step)) or step["op"] == "notes":
            print(line or "{}", flush=True)
            continue
        if step["op"] == "start":
            log = logs[step.get("instance", 0)] = step["disk"] or []
        else:
            log = step["state"] if REPORTS_STATE else logs[step["instance"]]
        answer = answer_of(log, step)
        if REPORTS_STATE:
            answer["state"] = log
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
