#!/usr/bin/env python3
"""Checks that two builds of `highwater` give the same exit codes and JSON, apart from times."""

import argparse
import difflib
import json
import os
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
LIMIT_SECONDS = 600
LINES_SHOWN = 40

# Shrinking must end by itself, or its result would depend on the time.
SEARCH = "search --seed 1 --shrink-for 9h"
PYTHON = "--program " + shlex.quote(f"python3 -B {shlex.quote(f'{ROOT}/examples/python/isr.py')}")
PROOF = "explore --any-network --model isr:distributed --nodes 2"
COMMANDS = [
    f"{SEARCH} --sequences 1000 --variant hardened",
    # Only a longer search is guided by what it has seen.
    f"{SEARCH} --sequences 4000 --model isr:distributed",
    f"{SEARCH} --model isr:distributed --without keep-hw",
    f"{SEARCH} --model isr:distributed --without judge-by-targets",
    f"{SEARCH} --sequences 100 {PYTHON}",
    f"{SEARCH} --without keep-hw {PYTHON}",
    "explore --operations write=1,controller_elect=1,tick",
    "explore --model kip:320 --replicas 2",
    "explore --model isr:fetch --operations deliver=5,write=1,timeout=1",
    "explore --model isr:distributed --nodes 2 --operations deliver=5,write=1,timeout=1",
    f"{PROOF} --operations write=1,decision=1",
    f"{PROOF} --operations write=1,read=1 --without read-below-hw",
]


def run(program: Path, command: str) -> tuple[int, Any]:
    """The exit code and the JSON of a command, in an empty folder."""
    with tempfile.TemporaryDirectory() as folder:
        ended = subprocess.run(
            [program, *shlex.split(command), "--json"],
            cwd=folder,
            env={**os.environ, "PYTHONPATH": str(ROOT / "adapters/python/src")},
            capture_output=True,
            text=True,
            timeout=LIMIT_SECONDS,
            check=False,
        )
    if not ended.stdout:
        sys.exit(f"{program} {command}: exit code {ended.returncode}\n{ended.stderr}")
    return ended.returncode, json.loads(ended.stdout)


def leaves(value: Any, path: str) -> Iterator[str]:
    """A line for each number, text or empty part of some JSON."""
    if value and isinstance(value, dict | list):
        for key, part in value.items() if isinstance(value, dict) else enumerate(value):
            yield from leaves(part, f"{path}/{key}")
    else:
        yield f"{path} {json.dumps(value)}"


def result(program: Path, command: str) -> list[str]:
    """What a command gives, as lines that do not depend on time."""
    code, printed = run(program, command)
    printed.pop("timing", None)
    return [f"exit code {code}", *leaves(printed, "")]


def main() -> int:
    """Prints the differences, and returns 1 if there are any."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("before", type=Path)
    parser.add_argument("after", type=Path)
    arguments = parser.parse_args()
    before, after = arguments.before.resolve(), arguments.after.resolve()

    _, models = run(before, "list models")
    searches = [f"{SEARCH} --sequences 500 --keep-going --model {it['name']}" for it in models]
    commands, different = searches + COMMANDS, 0
    for command in commands:
        old, new = result(before, command), result(after, command)
        print("same     " if old == new else "DIFFERENT", command, flush=True)
        lines = list(difflib.unified_diff(old, new, n=0, lineterm=""))[2:]
        for line in [it for it in lines if not it.startswith("@@")][:LINES_SHOWN]:
            print(f"  {line}")
        different += old != new
    print(f"{different} of {len(commands)} commands differ")
    return int(different > 0)


if __name__ == "__main__":
    sys.exit(main())
