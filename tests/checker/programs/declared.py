"""A lock that opens after eight actions in the right order. It declares all that it can.

Usage: declared.py [blind|rereads|untested|forgetful|asserting|draws=JSON|hello=JSON|start=JSON]
"""

import json
import sys
from typing import Any

CODE = "cadbbdac"
WORKAROUND = {"off": True, "workaround": True}
HELLO = {
    "protocol": "highwater-node/1",
    "name": "lock",
    "nodes": 1,
    "faults": "none",
    "steps": [2, 20],
    "rereads_config": "rereads" in sys.argv,
    "replica": {"actions": [{"name": name} for name in "abcd"]},
    "invariants": [{"name": "closed", "help": "the lock stays closed"}],
    "situations": ["depth 1", "depth 9"],
    "refused_faults": {"io_error": "a lock has no disk"},
    "untested_faults": ["lose_disk"] if "untested" in sys.argv else [],
    "rules": [
        {"name": "jam", "help": "The third pin sticks", "was_on": True} | WORKAROUND,
        {"name": "oil", "help": "Does nothing"} | WORKAROUND,
    ],
}
if {"forgetful", "asserting"} & {*sys.argv}:
    HELLO |= {"invariants": [], "replica": {}, "faults": "crash"}
if "asserting" in sys.argv:
    HELLO["claims"] = []
for draws in (it.removeprefix("draws=") for it in sys.argv if it.startswith("draws=")):
    length = {"name": "pins", "help": "The length of the code", "default": 8, "max": 8}
    HELLO |= {"options": [length], "draws": json.loads(draws)}
GIVEN = dict(it.split("=", 1) for it in sys.argv if "=" in it)
HELLO |= json.loads(GIVEN.get("hello", "{}"))
nodes: dict[int, dict[str, Any]] = {}


def answer(step: dict[str, Any]) -> dict[str, Any]:
    if step["op"] == "option":
        return {}
    node = nodes.setdefault(step["instance"], {"typed": ""})
    node |= step.get("config", {})
    if step["op"] == "start":
        return json.loads(GIVEN.get("start", '{"view": {}}'))
    node["typed"] += "x" if node["jam"] and len(node["typed"]) == 2 else step["name"]
    is_open = node["typed"] == CODE[: node.get("pins")]
    check = {"invariant": "closed", "violated": "it opens" if is_open else None}
    is_told = CODE.startswith(node["typed"]) and "blind" not in sys.argv
    features = [f"depth {len(node['typed'])}"] if is_told else []
    return {"effects": [{"check": check}], "features": features}


for line in map(json.loads, sys.stdin):
    if line["op"] != "forget":
        print(json.dumps(HELLO if line["op"] == "hello" else answer(line)), flush=True)
