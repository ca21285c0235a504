"""A program ends normally with its input, and gives the same results under Python's tools."""

import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

import coverage
import pytest
from test_large_projects import LARGE

PROGRAM = """\
import atexit, dataclasses, pathlib
from highwater import Node, serve
TICKS = []
@dataclasses.dataclass
class Disk:
    ticks: int
class Replica(Node):
    def start(self, disk):
        assert not TICKS
        self.set_timer("tick", 1)
    def tick(self):
        TICKS.append(1)
        self.save(Disk(len(TICKS)))
atexit.register(pathlib.Path("ended").touch)
{more}
serve(Replica, "test", nodes=2, claims=[], steps=(5, 20))
"""
COVERAGE = "-m coverage run -p replica.py"
PROFILER = "-m cProfile -o profile replica.py"
START = {"op": "start", "instance": 1, "id": 1, "nodes": 2, "seed": 0, "config": {}, "disk": None}


@pytest.fixture(params=["", LARGE], ids=["small", "large"])
def folder(request: pytest.FixtureRequest, tmp_path: Path) -> Path:
    (tmp_path / "replica.py").write_text(PROGRAM.format(more=request.param))
    return tmp_path


def search(folder: Path, arguments: str) -> tuple[object, str]:
    command = [os.environ.get("HIGHWATER", "highwater"), "search", "--sequences=20", "--json"]
    command += ["--threads=1", "--program", f"{shlex.quote(sys.executable)} {arguments}"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout) | {"timing": None}, done.stderr


def start_and_end(folder: Path, arguments: str) -> None:
    done = subprocess.run(
        [sys.executable, *arguments.split()],
        input=json.dumps(START) + "\n",
        env=os.environ | {"HIGHWATER_NODE": "1"},
        cwd=folder,
        capture_output=True,
        text=True,
        check=True,
    )
    assert "effects" in json.loads(done.stdout)
    assert done.stderr == ""
    assert (folder / "ended").exists()


@pytest.mark.parametrize("tool", [COVERAGE, PROFILER, "-m cProfile -m replica"])
def test_a_tool_does_not_change_the_result(folder: Path, tool: str) -> None:
    assert search(folder, tool) == search(folder, "replica.py")


def test_coverage_is_saved_when_the_input_ends(folder: Path) -> None:
    start_and_end(folder, COVERAGE)
    [file] = folder.glob(".coverage.*")
    data = coverage.CoverageData(file)
    data.read()
    lines = data.lines(str(folder / "replica.py"))
    assert 10 in lines
    assert 12 not in lines


def test_a_profile_is_saved_when_the_input_ends(folder: Path) -> None:
    start_and_end(folder, PROFILER)
    assert b"set_timer" in (folder / "profile").read_bytes()


def test_time_passes_after_the_input_ends(folder: Path) -> None:
    wait = "import time; t = time.monotonic(); time.sleep(0.02); assert time.monotonic() > t + 0.01"
    with (folder / "replica.py").open("a") as file:
        file.write(wait)
    start_and_end(folder, "replica.py")
