"""`diagrams.py HIGHWATER JARS` checks the sequence diagrams of the manual against saved scenarios.

A diagram names its scenario in a comment. Each arrow and note must begin a line of that step in
`replay --mermaid`. A line without a number belongs to the step before it. The text after `<br>` is
a remark of the author, and is not checked.
"""

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]
Line = tuple[int, str, str]


def lines(diagram: str) -> list[Line]:
    """The step, the lanes and the text of each arrow and note. A wide note has no lanes."""
    names = dict(re.findall(r"participant (\w+) as (.*)", diagram))
    found, step = [], 0
    for lanes, number, text in re.findall(
        r"^ +([^:\n]+): (?:(\d+)\. )?(.*)", diagram, re.MULTILINE
    ):
        step = int(number or step)
        named = re.sub(r"\w+", lambda it: names.get(it[0], it[0]), lanes.removeprefix("Note over "))
        found.append(
            (step, "" if "," in named else named, text.replace("#34;", "").split("<br>")[0])
        )
    return found


def happens(line: Line, run: list[Line]) -> bool:
    step, lanes, text = line
    return any(
        (its_lanes == lanes or not its_lanes and lanes in its_text)
        and re.match(rf"{re.escape(text)}(?![\w-]|,\d)", its_text)
        for its_step, its_lanes, its_text in run
        if its_step == step
    )


def mistakes(diagram: str, highwater: str, jars: str) -> list[str]:
    named = re.search(r"%% (.*)", diagram)
    if not named:
        return ["a diagram has no comment with its scenario"]
    kafka = ["--kafka", jars] if named[1].startswith("examples/kafka/") else []
    replay = [highwater, "replay", str(ROOT / named[1]), "--mermaid", *kafka]
    run, shown = lines(subprocess.check_output(replay, encoding="utf-8")), lines(diagram)
    if not shown or shown != sorted(shown, key=lambda it: it[0]):
        return [f"the diagram of {named[1]} has no steps, or has them out of order"]
    return [f"{named[1]} has no such step: {it}" for it in shown if not happens(it, run)]


def main(highwater: str, jars: str) -> int:
    diagrams = [
        (page.relative_to(ROOT), diagram)
        for page in sorted(ROOT.glob("docs/**/*.md"))
        for diagram in re.findall(r"\nsequenceDiagram\n[^`]*", page.read_text(encoding="utf-8"))
    ]
    wrong = [f"{page}: {why}" for page, it in diagrams for why in mistakes(it, highwater, jars)]
    print(*wrong, f"{len(diagrams)} diagrams, {len(wrong)} mistakes", sep="\n")
    return int(bool(wrong) or not diagrams)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
