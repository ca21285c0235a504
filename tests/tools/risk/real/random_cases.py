"""Plays random settings and failures on a real Kafka, and compares it with the model `kafka`.

In the model, a case with an odd seed loses its acknowledged record, and one with an even seed
keeps it. Exits with 1 if Kafka disagrees in any case, and with 3 if over a tenth were not forced.
"""

import argparse
import json
import random
import re
import subprocess
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

Json = dict[str, Any]

# The model's steps, and their names in `risk`. A `lag` of the leader is named `unreachable`.
FAILURES = {
    "lag": "lag",
    "stop": "stop",
    "cut_off": "cut-off",
    "crash": "crash",
    "lose_power": "power-loss",
    "replace_disk": "disk-loss",
}
# With new settings for each draw, nearly all losses would have the weakest settings.
DRAWS_PER_SETTINGS = 1000
EXIT_VIOLATED = 1
EXIT_UNDECIDED = 3


@dataclass(frozen=True)
class Case:
    settings: Json
    steps: list[Json]
    failures: list[str]
    loses: bool


def run(*command: str | Path, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Runs Highwater, and raises an error unless it has a verdict."""
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
    if done.returncode not in (0, EXIT_VIOLATED, EXIT_UNDECIDED):
        raise RuntimeError(f"exit code {done.returncode} of {command}: {done.stderr}")
    return done


def scenario(settings: Json, steps: list[Json]) -> str:
    header = {"format": "highwater-scenario/2", "name": "a random case", "model": "kafka"}
    return json.dumps({**header, "parameters": settings, "operations": steps})


def draw_settings(rng: random.Random) -> Json:
    replicas = rng.randint(2, 4)
    return {
        "replication_factor": replicas,
        "min_insync_replicas": rng.randint(1, replicas),
        "acks": rng.choice(["1", "all", "all", "all", "all"]),
        "unclean_elections": rng.choice(["off", "on"]),
        "flush": rng.choice(["off", "on"]),
        "eligible_leader_replicas": rng.choice(["off", "on"]),
    }


def draw_steps(rng: random.Random, replicas: int) -> list[Json]:
    """Failures with a write among them, then all repairs. The model refuses some steps."""
    brokers = range(1, replicas + 1)
    steps: list[Json] = [
        {"op": rng.choice(list(FAILURES)), "broker": rng.choice(brokers)}
        for _ in range(rng.choice([1, 2, 2, 3, 3, 3]))
    ]
    write = rng.choice(["write", "write", "write_in_flight"])
    steps.insert(rng.randint(0, len(steps)), {"op": write})
    heals = [{"op": "heal", "broker": broker} for broker in brokers]
    repairs = heals + [
        {"op": rng.choice(["start", "start", "start_behind"]), "broker": broker}
        for broker in brokers
    ]
    rng.shuffle(repairs)
    # A broker that starts behind needs a later `heal`.
    return steps + repairs + heals


def draw_case(highwater: Path, seed: int) -> Case:
    """Draws until the write is acknowledged, a leader fails, and the verdict is the seed's."""
    rng = random.Random(seed)
    for attempt in range(50 * DRAWS_PER_SETTINGS):
        if attempt % DRAWS_PER_SETTINGS == 0:
            settings = draw_settings(rng)
        drawn = scenario(settings, draw_steps(rng, settings["replication_factor"]))
        replay = json.loads(run(highwater, "replay", "-", "--json", stdin=drawn).stdout)
        steps, failures = [], []
        facts: dict[str, str] = {}
        leader_fails = False
        for step in replay["steps"]:
            if "operation" in step and not step.get("refused"):
                operation = step["operation"]
                steps.append(operation)
                if failure := FAILURES.get(operation["op"]):
                    is_leader = str(operation["broker"]) == facts["leader"]
                    leader_fails |= is_leader
                    failures.append("unreachable" if is_leader and failure == "lag" else failure)
            facts.update(step.get("change", {}).get("facts", []))
        loses = replay["verdict"] == "violated"
        if leader_fails and facts["acknowledged"] == "record" and loses == (seed % 2 == 1):
            return Case(settings, steps, failures, loses)
    raise RuntimeError(f"seed {seed} gives no case; has the output of `replay` changed?")


def risk_warns(highwater: Path, case: Case, out: Path) -> bool:
    """Whether `risk` says that the case's failures can lose records."""
    options = [f"--{name.replace('_', '-')}={value}" for name, value in case.settings.items()]
    done = run(highwater, "risk", *options, "--require", "+".join(case.failures), "--out", out)
    return done.returncode == EXIT_VIOLATED


def play(highwater: Path, jars: Path, out: Path, seed: int) -> str:
    """Plays one case, twice if it could not be forced. Prints and returns the outcome."""
    case = draw_case(highwater, seed)
    folder = out / str(seed)
    folder.mkdir(parents=True, exist_ok=True)
    file = folder / "scenario.json"
    file.write_text(scenario(case.settings, case.steps))
    for attempt in (1, 2):
        options = [f"--kafka={jars}", "--limit=120s", f"--out={folder}", "--json"]
        done = run(highwater, "play", file, *options)
        (folder / f"played-{attempt}.json").write_text(done.stdout)
        # An early difference leaves `play` undecided, but it refutes the model.
        is_forced = done.returncode != EXIT_UNDECIDED or "before the first fault" in done.stdout
        if is_forced:
            break
    played = json.loads(done.stdout)
    # `play` also reports violations that lose no record.
    is_violated = done.returncode == EXIT_VIOLATED
    is_lost = any(re.search(r"seen again, [1-9]\d* lost", note) for note in played["notes"])

    reason = played["reason"]
    if not is_forced:
        outcome = "not forced"
    elif is_lost and not risk_warns(highwater, case, folder / "risk"):
        outcome, reason = "DISAGREES", f"risk does not warn, but {reason}"
    elif played["is_as_model"] and is_lost == is_violated == case.loses:
        outcome = "lost" if is_lost else "survived"
    else:
        outcome = "DISAGREES"
    print(f"- seed {seed}, {'+'.join(case.failures)}: {outcome} ({reason})", flush=True)
    return outcome


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("highwater", type=Path, help="the program")
    parser.add_argument("jars", type=Path, help="the folder of Kafka's jars")
    parser.add_argument("out", type=Path, help="the folder for scenarios and results")
    parser.add_argument("--seed", type=int, default=0, help="the first seed; each case adds 1")
    parser.add_argument("--cases", type=int, default=30, help="the number of cases")
    parser.add_argument("--jobs", type=int, default=1, help="the number of clusters at a time")
    options = parser.parse_args()

    play_seed = partial(play, options.highwater.resolve(), options.jars, options.out)
    with ThreadPoolExecutor(options.jobs) as pool:
        counts = Counter(pool.map(play_seed, range(options.seed, options.seed + options.cases)))
    agreed = counts["lost"] + counts["survived"]
    print(
        f"Random cases on Kafka: {agreed} agreed"
        f" ({counts['lost']} losses, {counts['survived']} survivals),"
        f" {counts['DISAGREES']} disagreed, {counts['not forced']} could not be forced"
    )
    if counts["DISAGREES"]:
        return EXIT_VIOLATED
    return 0 if agreed and 9 * counts["not forced"] <= agreed else EXIT_UNDECIDED


if __name__ == "__main__":
    sys.exit(main())
