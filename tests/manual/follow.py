"""`follow.py PAGE SOURCE` follows a guide in an empty folder, as its reader does.

A block of code, unless it is `text`, is appended to the file that the page has named last. A `diff`
changes SOURCE. A command must print what the page shows, where `...` stands for omitted lines, or
for the rest of a line. It must fail if and only if the page shows a failure. Each command is
printed with its time.
"""

import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BLOCK = re.compile(r"(.*?)^```(\w*)\n(.*?)^```$", re.DOTALL | re.MULTILINE)
FILE_NAME = re.compile(r"`([\w./-]+\.(?:go|py|rs|toml|yml))`")
FAILURE = re.compile(r"^VIOLATED|\b[1-9]\d* failed", re.MULTILINE)
TIME = re.compile(r"\bin [\d.]+ ?s\b")
SECONDS_PER_COMMAND = 1800


class Reader:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.activation = "true"

    def append(self, name: str, code: str) -> None:
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        before = file.read_text() if file.exists() else ""
        is_placeholder = "Hello, world!" in before
        file.write_text(code if is_placeholder else f"{before}\n{code}")

    def patch(self, name: str, diff: str) -> None:
        file = self.folder / name
        for hunk in re.split(r"^@@.*\n", diff, flags=re.MULTILINE)[1:]:
            lines = hunk.splitlines(keepends=True)
            old = "".join(line[1:] for line in lines if line[0] in " -")
            new = "".join(line[1:] for line in lines if line[0] in " +")
            text = file.read_text()
            if text.count(old) != 1:
                sys.exit(f"{name} has these lines {text.count(old)} times:\n{old}")
            file.write_text(text.replace(old, new))

    def type(self, command: str, shown: str) -> None:
        if command.startswith("cd "):
            self.folder /= command.removeprefix("cd ")
        elif command.startswith(". "):
            self.activation = command
        else:
            self.check(command, shown)

    def check(self, command: str, shown: str) -> None:
        start = time.monotonic()
        ended = subprocess.run(
            ["bash", "-c", f"{self.activation} && {command}"],
            cwd=self.folder,
            capture_output=True,
            text=True,
            timeout=SECONDS_PER_COMMAND,
            check=False,
        )
        print(f"{time.monotonic() - start:6.1f} s  {command}", flush=True)
        has_failed = ended.returncode != 0
        if has_failed != bool(FAILURE.search(shown)) or not is_excerpt(shown, ended.stdout):
            sys.exit(
                f"exit code {ended.returncode}, and this output:\n{ended.stdout}{ended.stderr}"
            )
        if "(bin " in ended.stderr and "warning" in ended.stderr:
            sys.exit(ended.stderr)


def is_excerpt(shown: str, printed: str) -> bool:
    """Whether the parts of `shown` are whole lines of `printed`, in order, apart from times."""
    rest = "\n" + comparable(printed)
    for part in re.split(r"^\.\.\.\n", comparable(shown), flags=re.MULTILINE):
        lines = " .*\n".join(map(re.escape, part.split(" ...\n")))
        found = re.search("\n" + lines, rest)
        if not found:
            return False
        rest = "\n" + rest[found.end() :]
    return True


def comparable(text: str) -> str:
    return "".join(TIME.sub("", line).rstrip() + "\n" for line in text.splitlines() if line.strip())


def follow(page: str, source: str, reader: Reader) -> None:
    name = source
    for prose, language, block in BLOCK.findall(page):
        name = [name, *FILE_NAME.findall(prose)][-1]
        if language == "diff":
            reader.patch(source, block)
        elif language == "console":
            for step in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
                command, shown = step.split("\n", 1)
                reader.type(command.split(" #")[0].strip(), shown)
        elif language != "text":
            reader.append(name, block)


def main() -> None:
    page, source = sys.argv[1:]
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "highwater").symlink_to(ROOT)
        follow(Path(page).read_text(), source, Reader(Path(folder)))


if __name__ == "__main__":
    main()
