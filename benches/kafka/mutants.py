"""Breaks one safety rule of Kafka 4.4.0 at a time, and measures how soon `search` notices.

A mutant is caught if a run fails on it with its own violation, and passes on the original. A row
without a class changes options instead. Needs a JDK and Maven.
Exits with 1 if fewer mutants are caught than --at-least says, or if a run fails on both.
"""

import argparse
import re
import shutil
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
ASM = HERE.parents[1] / "target" / "asm"
NO_HARM = "-"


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


def search(options: argparse.Namespace, row: list[str], mutant: Path, seed: int) -> bool:
    """Prints a row, and returns whether the mutant is caught."""
    name, class_name, _, change, _, shows = row
    out = options.out / name / str(seed)
    command = [options.highwater, "search", "--kafka", mutant, "--with", options.rules]
    command += ["--for", options.limit, "--shrink-for", options.shrink_for, "--threads", "1"]
    command += ["--seed", str(seed), "--out", out, *change.split() * (class_name == "-")]
    shutil.rmtree(out, ignore_errors=True)
    done = subprocess.run(command, capture_output=True, check=False, text=True)
    report = " ".join(done.stdout.split())
    effort = re.search(r"([\d,]+) sequences?, [\d,]+ operations? in (\d+)", report)
    if done.returncode not in (0, 1) or not effort:
        sys.exit(f"{name}: exit code {done.returncode}\n{done.stderr}")
    for finding in out.glob("*.json"):
        # With a rule, a replay must be clean.
        replay = [options.highwater, "replay", "--kafka", options.jars, "--with", options.rules]
        if subprocess.run([*replay, finding], capture_output=True, check=False).returncode != 0:
            sys.exit(f"{finding} fails on the original too")
    violated = re.findall(r"VIOLATED (\S+)", report)
    is_caught = bool(re.search(f"VIOLATED (?:{shows.removeprefix(NO_HARM)})", report))
    verdict = violated[0] if violated else "missed"
    verdict += ", which is not its own bug" * (bool(violated) and not is_caught)
    runs, seconds = effort.groups()
    print(f"| {name} | {seed} | {runs} | {seconds} | {verdict} |", flush=True)
    return is_caught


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
    caught, harmful = 0, 0
    for given in rows:
        row = [*given, "", ""][:6]
        # One seed is enough to notice that a harm has become known.
        seeds = options.seeds[:1] if row[5] == NO_HARM else options.seeds
        with tempfile.TemporaryDirectory() as folder:
            mutant = options.jars if row[1] == "-" else Path(folder)
            if row[1] != "-":
                mutate(options.jars, mutant, *row[1:4])
            found = 0
            for tried, seed in enumerate(seeds, 1):
                found += search(options, row, mutant, seed)
                # With --at-least, only the majority matters.
                if options.at_least and 2 * max(found, tried - found) > len(seeds):
                    break
        harmful += row[5] != NO_HARM
        caught += row[5] != NO_HARM and 2 * found > len(seeds)
    print(f"\n{options.table.stem}: {caught} of {harmful} with a known harm are caught\n")
    return int(caught < options.at_least)


if __name__ == "__main__":
    sys.exit(main())
