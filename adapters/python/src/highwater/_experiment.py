"""Tells Highwater when a twin runs, so that it blames no node if the process then hangs or ends."""

from collections.abc import Iterable
from pathlib import Path
from typing import BinaryIO


class Notice:
    """The file whose first line is the error for that case."""

    file: BinaryIO | None = None

    def open(self, scratch: str | None) -> None:
        if scratch:
            self.file = Path(scratch, "highwater-experiment").open("wb", buffering=0)  # noqa: SIM115

    def begin(self, suspects: Iterable[tuple[str, str]]) -> None:
        """Takes the place and name of each variable or function that the twin may disturb."""
        places = {name: at for at, name in sorted(suspects)}
        named = " and ".join(f"`{name}` ({at})" for name, at in places.items())
        names = ", ".join(f'"{name}"' for name in places)
        self.write(
            f"cannot tell whether a node depends on {named}: a copy of the node hangs or exits "
            "when its counters are high and its clock jumps. Use attributes and timers. If it "
            f"cannot affect a node, pass harmless=[{names}] to serve"
            if places
            else "a node hangs or exits when its steps are repeated. Look for a lock, a queue or "
            "a file that nodes share"
        )

    def end(self) -> None:
        self.write("")

    def write(self, line: str) -> None:
        if self.file:
            self.file.seek(0)
            self.file.write(f"{line}\n".encode())
