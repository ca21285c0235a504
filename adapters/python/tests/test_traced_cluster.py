"""The commands for one object in docs/reference/traces.md print what the page shows."""

import os
import re
import shutil
import subprocess
import sys

import pytest

PROGRAMS = 'python3() { "$PYTHON" "$@"; }; highwater() { command "${HIGHWATER:-highwater}" "$@"; }'


@pytest.fixture
def blocks(examples):
    page = (examples.parents[1] / "docs/reference/traces.md").read_text()
    section = page.split("\n## A cluster in one object\n")[1].split("\n## ")[0]
    found = re.findall(r"```\w+\n(.*?)```", section, re.DOTALL)
    return dict(zip(["clean", "clean output", "bug", "bug output", "seeds"], found, strict=True))


@pytest.fixture
def shell(examples, tmp_path):
    """Runs commands beside the example, checks their exit code, and returns their output."""
    shutil.copy(examples / "traced_cluster.py", tmp_path)

    def run(code, commands):
        done = subprocess.run(
            ["sh", "-ec", f"{PROGRAMS}\n{commands}"],
            cwd=tmp_path,
            env=os.environ | {"PYTHON": sys.executable},
            capture_output=True,
            text=True,
            check=False,
        )
        assert (done.returncode, done.stderr) == (code, ""), done.stdout
        return done.stdout

    return run


def test_the_correct_cluster_is_clean(shell, blocks):
    assert shell(0, blocks["clean"]) == blocks["clean output"]
    assert shell(0, blocks["seeds"]).count("\nclean: ") == 20


def test_an_unclean_election_loses_an_acknowledged_write(shell, blocks, tmp_path):
    assert shell(1, blocks["bug"]).startswith(blocks["bug output"].removesuffix("...\n"))
    assert (tmp_path / "page.html").exists()
    assert "VIOLATED" in shell(1, blocks["seeds"].replace("--seed", "--bug --seed"))


def test_a_hw_that_falls_at_an_election_is_found(shell, blocks, tmp_path):
    file = tmp_path / "traced_cluster.py"
    elected = "self.leader, self.epoch = name, self.epoch + 1"
    falls = "self.hw -= self.hw > 0 and name != self.leader"
    file.write_text(file.read_text().replace(elected, f"{falls}; {elected}"))
    assert "the partition's HW went back" in shell(1, blocks["clean"])


def test_the_hw_of_each_leader_is_clean_too(shell, blocks, tmp_path):
    file = tmp_path / "traced_cluster.py"
    text = file.read_text().replace('"tells_commits": True,', "")
    text = text.replace('emit("commit", ', 'emit("hw", node=cluster.leader, ')
    assert "tells_commits" not in text and '"commit"' not in text
    file.write_text(text)
    assert shell(0, blocks["seeds"]).count("\nclean: ") == 20
