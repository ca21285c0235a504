"""Exceptions as answers."""

import re
import sysconfig
import traceback
from pathlib import Path

from ._declarations import UsageError


def failure(error: BaseException) -> dict[str, str | None]:
    """Describes an exception at its innermost frame in the user's code."""
    traceback.print_exception(error)
    frames = [
        it
        for it in traceback.extract_tb(error.__traceback__)
        if Path(it.filename).parent != Path(__file__).parent
    ]
    libraries = ("<", *map(sysconfig.get_path, ("stdlib", "purelib", "platlib")))
    frames = [it for it in frames if not it.filename.startswith(libraries)] or frames
    at = f"{Path(frames[-1].filename).name}, line {frames[-1].lineno}" if frames else None
    if isinstance(error, UsageError):
        return {"error": f"{at}: {error}" if at else str(error)}
    # An address would make the answer differ between runs.
    why = re.sub(r" at 0x[0-9a-fA-F]+", "", str(error)) or (frames[-1].line if frames else "")
    return {"failed": f"{type(error).__name__}: {why}", "at": at}
