"""Runs the unedited tests of releases with the present library. Those in `differences.tsv` must fail."""

from pathlib import Path

import pytest
from highwater import _text

HERE = Path(__file__).parent

# The tests of fae83cfc import this private function, which has become a method.
vars(_text)["text"] = lambda value: _text.Printer(sorts=True).text(value)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    rows = [it.split("\t") for it in (HERE / "differences.tsv").read_text().splitlines()[1:]]
    reasons = {(release, name): reason for release, name, reason in rows}
    releases = {it.path.relative_to(HERE).parts[0] for it in items}
    for item in items:
        release = item.path.relative_to(HERE).parts[0]
        if reason := reasons.pop((release, item.name), None):
            item.add_marker(pytest.mark.xfail(reason=reason, raises=AssertionError, strict=True))
        elif is_present(HERE / release, item.path):
            item.add_marker(pytest.mark.skip("the present tests run the same files"))
    if unknown := [name for release, name in reasons if release in releases]:
        raise pytest.UsageError(f"differences.tsv names no such tests: {unknown}")


def is_present(release: Path, tests: Path) -> bool:
    """Whether a file of tests is unchanged, with the fixtures or examples that it runs."""
    files = [tests, tests.with_name("conftest.py")]
    if tests.name == "test_examples.py":
        files = [tests, *release.glob("examples/python/*.py")]
    present = (HERE.parents[2] / it.relative_to(release) for it in files)
    return all(
        it.is_file() and it.read_bytes() == old.read_bytes() for it, old in zip(present, files)
    )
