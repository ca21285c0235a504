import os
import re
import shlex
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest


@pytest.fixture
def examples():
    return Path(__file__).parents[3] / "examples/python"


@pytest.fixture
def highwater(tmp_path):
    """Runs a command in an empty folder, checks its exit code, and returns its output."""

    def run(code, arguments, program=None):
        command = [os.environ.get("HIGHWATER", "highwater"), *arguments.split()]
        if "--threads" not in arguments and not arguments.startswith(("replay", "report")):
            command.append("--threads=1")
        if program:
            command += ["--program", shlex.join([sys.executable, str(program)])]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout + done.stderr

    return run


@pytest.fixture
def search(highwater, tmp_path):
    """Searches one node without clients, given the body of its class."""

    def run(code, body, declarations="", arguments="", command="search --sequences 100"):
        body = textwrap.indent(textwrap.dedent(body).strip(), "    ")
        serve = f"serve(Replica, 'test', nodes=1, claims=[], steps=(5, 20), {declarations})"
        (tmp_path / "replica.py").write_text(
            f"from highwater import *\nclass Replica(Node):\n{body}\n{serve}\n"
        )
        return highwater(code, f"{command} {arguments}", "replica.py")

    return run


TICKING = """\
import asyncio, collections, concurrent.futures, dataclasses, datetime, functools, itertools
import logging, logging.handlers, os, queue, re, sched, signal, threading, time, types
from highwater import *
{module}
class Replica(Node):
    def start(self, disk):
        self.ticks = 0
        self.set_timer("tick", 1)
        {start}
    def tick(self):
        self.ticks = min(self.ticks + 1, 5)
        self.set_timer("tick", 1)
{tick}
serve(Replica, "test", nodes=2, claims=[], steps=(10, 30), {declared})
"""


@pytest.fixture
def ticking(highwater, tmp_path):
    """Searches two nodes with a periodic timer. `HERE` in the output is the line marked `# here`."""

    def run(code, module, tick, start="", declared="", command="search --sequences 20"):
        tick = textwrap.indent(textwrap.dedent(tick).strip(), " " * 8)
        module = textwrap.dedent(module)
        source = TICKING.format(module=module, start=start, tick=tick, declared=declared)
        if "asyncio." not in module + start + tick:
            source = source.replace("asyncio, ", "")  # It takes long to import.
        (tmp_path / "replica.py").write_text(source)
        printed = highwater(code, command, "replica.py")
        line = source.partition("# here")[0].count("\n") + 1
        return re.sub(rf"replica\.py, line {line}\b", "HERE", printed)

    return run
