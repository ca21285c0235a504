"""A search draws the values that an option declares."""

import json

import pytest

BODY = """
def start(self, disk):
    self.set_timer("tick", 1)
def tick(self):
    if (self.config.batch, self.config.codec) == (8, "zip"):
        raise ValueError("too large")
"""
VARIED = """options={
    "batch": Option("", 1, values=[4, 8]),
    "codec": Option("", "none", values=["zip"]),
    "idle": Option("", 5, values=range(100)),
    "spare": Option("", 0),
}"""


@pytest.mark.parametrize("reports_state", [True, False])
def test_a_finding_keeps_the_values_that_matter(search, tmp_path, reports_state):
    assert "too large" in search(1, BODY, f"{VARIED}, reports_state={reports_state}")
    finding = next((tmp_path / "findings").glob("*.json"))
    saved = json.loads(finding.read_text())["parameters"]
    assert [saved[name] for name in ("batch", "codec", "idle", "spare")] == [8, "zip", 5, 0]


def test_a_given_option_stays(search, tmp_path):
    printed = search(0, BODY, VARIED, "--batch 1")
    assert "some runs vary codec, idle\n" in printed
    assert "never varied: --spare; give a value, or declare the option's `values`" in printed
    assert "never varied" not in search(0, BODY, VARIED, "--batch 1 --spare 0")
    search(1, BODY, VARIED, "--idle 7")
    finding = next((tmp_path / "findings").glob("*.json"))
    assert json.loads(finding.read_text())["parameters"]["idle"] == 7


@pytest.mark.parametrize(
    ("option", "error"),
    [
        ("1, max=4, values=[8]", "the values of batch: 8 is out of range 0 to 4"),
        ("1, values=['x']", 'the values of batch: "x" is not a whole number'),
        ("'1', values=[2]", "the values of batch: 2 is no text"),
        ("'1', check=int, values=['x']", "the values of batch: "),
        ("'1', values='23'", "`values` of the option `batch` must be a list"),
    ],
)
def test_wrong_values_are_refused(search, option, error):
    assert error in search(2, BODY, f"options={{'batch': Option('', {option})}}")
