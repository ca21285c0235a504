"""Checks that no released type has gained a variant or field, and no trait a required item.

`shapes.txt` lists them as released; `--print` prints the list for the workspace in the current
folder. Items are compared by name, because they move between crates behind re-exports.
"""

import json
import os
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

# Rustdoc's JSON is unstable, so `require_sensitivity` tests that it is understood.
FLAGS = ["-Zunstable-options", "--output-format=json", "--document-hidden-items", "-Awarnings"]
# RUSTC_BOOTSTRAP also turns on the nightly code of some dependencies.
ENVIRONMENT = os.environ | {"RUSTC_BOOTSTRAP": "1", "RUSTDOCFLAGS": " ".join(FLAGS)}
SAMPLE = "pub enum E { A(u8), } pub struct S { pub a: u8, } pub trait T { fn a(); }"
BREAKS = [
    ("A(u8),", "A(u8), B"),
    ("A(u8),", "A(u8, u8)"),
    ("a: u8,", "a: u8, pub b: u8"),
    ("a: u8,", "a: u8, b: u8"),
    ("fn a();", "fn a(); fn b();"),
    ("pub enum", "#[non_exhaustive] pub enum"),
]


def is_open(item: Any) -> bool:
    return "non_exhaustive" in str(item["attrs"])


def fields(index: Any, item: Any) -> str | None:
    """The fields of a struct or variant, if other crates can name them all."""
    (inner,) = item["inner"].values()
    if is_open(item):
        return None
    if isinstance(inner["kind"], str):
        return ""
    (members,) = inner["kind"].values()
    if isinstance(members, dict):
        members = [None] if members["has_stripped_fields"] else members["fields"]
    if None in members:
        return None
    return "(" + ",".join(sorted(index[str(it)]["name"] for it in members)) + ")"


def is_required(item: Any) -> bool:
    ((kind, inner),) = item["inner"].items()
    return not inner[{"function": "has_body", "assoc_const": "value", "assoc_type": "type"}[kind]]


def shapes(file: Path) -> Iterator[str]:
    """A line for each exhaustive type and each trait of a crate."""
    index = json.loads(file.read_text(encoding="utf-8"))["index"]
    for item in index.values():
        ((kind, inner),), name = item["inner"].items(), item["name"]
        if item["crate_id"] != 0:
            continue
        if kind == "struct" and (members := fields(index, item)) is not None:
            yield f"struct {name}{members}"
        elif kind == "enum":
            variants = [index[str(it)] for it in inner["variants"]]
            names = sorted(it["name"] + (fields(index, it) or "") for it in variants)
            if is_open(item):
                yield from (f"variant {name}::{it}" for it in names)
            else:
                yield " ".join(["enum", name, *names])
        elif kind == "trait":
            items = filter(is_required, (index[str(it)] for it in inner["items"]))
            yield " ".join(["trait", name, *sorted(it["name"] for it in items)])


def of_source(source: str) -> Counter[str]:
    with tempfile.TemporaryDirectory() as folder:
        command = ["rustdoc", *FLAGS, "--crate-name=sample", "-o", folder, "-"]
        subprocess.run(command, input=source, text=True, env=ENVIRONMENT, check=True)
        return Counter(shapes(Path(folder, "sample.json")))


def require_sensitivity() -> None:
    released = of_source(SAMPLE)
    for old, new in BREAKS:
        if not released - of_source(SAMPLE.replace(old, new)):
            sys.exit(f"the check does not notice `{new}`")
    if released - of_source(SAMPLE.replace("fn a();", "fn a(); fn b() {}")):
        sys.exit("the check objects to a method with a default")


def of_workspace() -> Counter[str]:
    printed = subprocess.check_output(["cargo", "metadata", "--no-deps", "--format-version=1"])
    metadata = json.loads(printed)
    # Its own folder, because RUSTC_BOOTSTRAP makes some crates build again.
    folder = Path(metadata["target_directory"], "shapes")
    names = [it["name"] for it in metadata["packages"] if it["publish"] != []]
    command = [
        "cargo",
        "doc",
        "--quiet",
        "--locked",
        "--lib",
        "--no-deps",
        f"--target-dir={folder}",
    ]
    subprocess.run([*command, *(f"--package={it}" for it in names)], env=ENVIRONMENT, check=True)
    files = [folder / "doc" / f"{it.replace('-', '_')}.json" for it in names]
    return Counter(line for file in files for line in shapes(file))


def main() -> None:
    require_sensitivity()
    present = of_workspace()
    if sys.argv[1:] == ["--print"]:
        print(*sorted(present.elements()), sep="\n")
        return
    released = Counter(Path(__file__).with_suffix(".txt").read_text().splitlines())
    if changed := released - present:
        sys.exit("\n".join(["these released items have changed, which breaks programs:", *changed]))
    print(f"all {released.total()} released types and traits have their shapes")


if __name__ == "__main__":
    main()
