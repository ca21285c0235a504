"""Breaks one safety rule of Kafka 4.4.0 at a time, and measures how soon `search` notices.

A mutant is caught if a run fails on it, and passes on the original. Needs a JDK and Maven.
Exits with 1 if fewer mutants are caught than --at-least says, or if a run fails on both.
"""

import argparse
import json
import re
import shutil
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
ASM = HERE.parents[1] / "target" / "asm"


def fetch_asm() -> None:
    for name in ("asm", "asm-tree"):
        if not (ASM / f"{name}-9.7.1.jar").exists():
            options = [f"-Dartifact=org.ow2.asm:{name}:9.7.1", f"-DoutputDirectory={ASM}"]
            subprocess.run(
                ["mvn", "-B", "-q", "dependency:copy", *options], check=True, stdout=sys.stderr
            )


def mutate(original: Path, mutant: Path, class_name: str, method: str, change: str) -> None:
    """Fills a folder with links to the jars, and one changed copy."""
    entry = class_name.replace(".", "/") + ".class"
    for jar in original.resolve().glob("*.jar"):
        with zipfile.ZipFile(jar) as archive:
            if entry not in archive.namelist():
                (mutant / jar.name).symlink_to(jar)
                continue
        copy = shutil.copyfile(jar, mutant / jar.name)
        tool = ["java", "-cp", f"{ASM}/*", str(HERE / "Mutate.java")]
        subprocess.run([*tool, str(copy), entry, method, change], check=True)
    if all(jar.is_symlink() for jar in mutant.iterdir()):
        sys.exit(f"{original}: no jar has {entry}")


def search(options: argparse.Namespace, name: str, mutant: Path, seed: int) -> bool:
    """Prints a row, and returns whether the mutant is caught."""
    out = options.out / name / str(seed)
    command = [options.highwater, "search", "--kafka", mutant, "--with", options.rules, "--json"]
    command += ["--for", options.limit, "--shrink-for", options.shrink_for, "--threads", "1"]
    done = subprocess.run(
        [*command, "--seed", str(seed), "--out", out], capture_output=True, check=False
    )
    if done.returncode not in (0, 1):
        sys.exit(f"{name}: exit code {done.returncode}\n{done.stderr.decode()}")
    result, verdict = json.loads(done.stdout), "missed"
    for finding in result["findings"]:
        verdict = finding["scenario"]["expect"]["invariant"]
        # With a rule, a replay must be clean. These are on already.
        replay = [options.highwater, "replay", "--kafka", options.jars, "--with", options.rules]
        if (
            subprocess.run([*replay, finding["file"]], capture_output=True, check=False).returncode
            != 0
        ):
            sys.exit(f"{finding['file']} fails on the original too")
    runs, seconds = result["sequences"], result["timing"]["seconds"]
    print(f"| {name} | {seed} | {runs} | {seconds:.0f} | {verdict} |", flush=True)
    return done.returncode == 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("jars", type=Path, help="the folder with the jars of Kafka 4.4.0")
    parser.add_argument("--highwater", default="target/release/highwater")
    parser.add_argument("--table", type=Path, default=HERE / "mutants.tsv")
    parser.add_argument("--only", default="", help="a pattern of names")
    parser.add_argument("--seeds", type=int, nargs="+", default=[0])
    parser.add_argument("--for", dest="limit", default="3m", help="the limit of each search")
    parser.add_argument("--shrink-for", default="10s")
    parser.add_argument("--with", dest="rules", default="known-bugs")
    parser.add_argument("--at-least", type=int, default=0, help="mutants that most seeds catch")
    parser.add_argument("--out", type=Path, default=Path("findings/mutants"))
    options = parser.parse_args()

    fetch_asm()
    rows = [line.split("\t") for line in options.table.read_text().splitlines() if line]
    rows = [row for row in rows if row[0][0] != "#" and re.search(options.only, row[0])]
    print("| mutant | seed | runs | seconds | violates |\n|-|-:|-:|-:|-|")
    caught = 0
    for name, class_name, method, change, *_ in rows:
        with tempfile.TemporaryDirectory() as folder:
            mutate(options.jars, Path(folder), class_name, method, change)
            found = sum(search(options, name, Path(folder), seed) for seed in options.seeds)
        caught += 2 * found > len(options.seeds)
    print(f"\n{caught} of {len(rows)} mutants are caught")
    return int(caught < options.at_least)


if __name__ == "__main__":
    sys.exit(main())
