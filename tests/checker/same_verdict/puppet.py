"""Nodes that play the generated run in the file `script-NUMBER`, through highwater-node/1."""

import json
import sys
from functools import cache
from pathlib import Path
from typing import Any

HELLO = {
    "protocol": "highwater-node/1",
    "name": "script",
    "nodes": 3,
    "reports_state": True,
    "replica": {"actions": [{"name": "go"}]},
    "options": [{"name": "script", "help": "The number of the script", "default": 0}],
    "claims": ["refusing-below-min-insync", "leader-writes", "local-reads"],
    "except": {"recovery": "the script ends"},
}


@cache
def steps_of(script: int, node: int) -> list[Any]:
    return [it for it in json.loads(Path(f"script-{script}").read_text()) if it["node"] == node]


def answer(request: dict[str, Any]) -> dict[str, Any]:
    if request["op"] == "hello":
        return HELLO
    steps = steps_of(request["config"]["script"], request["id"])
    played = request.get("state") or request["disk"] or 0
    if played < len(steps):
        effects = [{"save": {"disk": played + 1}}, *steps[played]["effects"]]
        return {"state": played + 1, "effects": effects, "view": {"log": steps[played]["shown"]}}
    restarted = {"log": steps[-1]["shown"] | {"leads": False, "committed": 0}}
    return {"state": played, "view": restarted if request["op"] == "start" else None}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
