"""Runs the one job of a user's workflow as GitHub would, and exits with 1 if a step fails.

Usage: run-workflow.py WORKFLOW REPOSITORY

It runs Highwater's action, and skips those of GitHub. The token's text is its permission for issues.
An unknown expression, condition or input is an error.
"""

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]

Step = dict[str, Any]


class Job:
    def __init__(self, repository: str, temporary: str) -> None:
        self.repository = repository
        self.has_failed = False
        self.path_file = Path(temporary, "path")
        self.path_file.touch()
        # Only the workflow may supply a token.
        self.environment = os.environ | {
            "GH_TOKEN": "",
            "GITHUB_ACTION_PATH": str(ROOT),
            "GITHUB_OUTPUT": f"{temporary}/output",
            "GITHUB_PATH": str(self.path_file),
            "RUNNER_ARCH": "X64",
            "RUNNER_OS": "Linux",
            "RUNNER_TEMP": temporary,
        }

    def run_steps(self, steps: list[Step], context: dict[str, str]) -> None:
        for step in steps:
            if step.get("uses", "").startswith("actions/"):
                continue
            conditions = {None: not self.has_failed, "${{ !cancelled() }}": True}
            if not conditions[step.get("if")]:
                continue
            if "uses" in step:
                self.run_action(step)
            else:
                self.run_script(step, context)

    def run_action(self, step: Step) -> None:
        assert step["uses"] == "OWNER/highwater@main", step
        action = yaml.safe_load((ROOT / "action.yml").read_text())
        assert step["with"].keys() <= action["inputs"].keys(), step
        context = {"github.action_repository": "OWNER/highwater", "github.action_ref": "main"}
        for name, declared in action["inputs"].items():
            context[f"inputs.{name}"] = step["with"].get(name, declared["default"])
        self.run_steps(action["runs"]["steps"], context)

    def run_script(self, step: Step, context: dict[str, str]) -> None:
        environment = self.environment.copy()
        folders = self.path_file.read_text().splitlines()
        environment["PATH"] = os.pathsep.join([*folders, environment["PATH"]])
        for name, value in step.get("env", {}).items():
            environment[name] = re.sub(r"\$\{\{ (.*?) \}\}", lambda it: context[it[1]], value)
        command = ["bash", "-e", "-c", step["run"]]
        if subprocess.call(command, cwd=self.repository, env=environment, stdin=subprocess.DEVNULL):
            self.has_failed = True


def main(file: str, repository: str) -> int:
    workflow = yaml.safe_load(Path(file).read_text())
    [declared] = workflow["jobs"].values()
    permissions = workflow.get("permissions", {})
    assert permissions.get("contents") == "read", "the checkout needs `contents: read`"
    context = {"github.token": f"issues: {permissions.get('issues')}"}
    with tempfile.TemporaryDirectory() as temporary:
        job = Job(repository, temporary)
        job.run_steps(declared["steps"], context)
    return int(job.has_failed)


sys.exit(main(*sys.argv[1:]))
