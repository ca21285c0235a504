"""Saved findings as a regression test."""

import os
import shlex
import shutil
import subprocess
from collections.abc import Sequence

Word = str | os.PathLike[str]


def check_findings(program: str | Sequence[Word], folder: Word, *arguments: str) -> None:
    """Replays the findings in `folder`, and raises AssertionError unless all of them pass.

    `program` is a shell command or a list of its words. `arguments` are passed to `replay`.
    The environment variable HIGHWATER names the binary, if it is not on the PATH.
    """
    __tracebackhide__ = True
    binary = os.environ.get("HIGHWATER") or "highwater"
    if shutil.which(binary) is None:
        raise FileNotFoundError(f"cannot find {binary}: install it, or set HIGHWATER to its path")
    if not isinstance(program, str):
        program = shlex.join(os.fspath(word) for word in program)
    command = [
        binary,
        "replay",
        "--regression",
        os.fspath(folder),
        "--program",
        program,
        *arguments,
    ]
    run = subprocess.run(command, capture_output=True, encoding="utf-8", check=False)
    if run.returncode != 0:
        raise AssertionError(
            f"{shlex.join(command)} exits with {run.returncode}:\n{run.stdout}{run.stderr}"
        )
