import os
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
        command = [os.environ.get("HIGHWATER", "highwater"), *arguments.split(), "--threads=1"]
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
        return highwater(code, f"{command} --invariant no-panic {arguments}", "replica.py")

    return run
