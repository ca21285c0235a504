"""Tells libraries from the user's packages, where both can be installed.

These are the places outside Python's own environment: the user site, the system's packages, and
the folders of `pip install --target`.
"""

import os
import sys
from collections.abc import Iterable
from contextlib import suppress
from functools import cache
from pathlib import Path

SITES = frozenset({"site-packages", "dist-packages"})


def is_library(file: str, own_files: Iterable[str]) -> bool:
    """Whether a file is installed, but neither with one of `own_files` nor from a path or URL."""
    packages = packages_of(file)
    if not packages:
        return False
    if any(os.path.exists(it / "direct_url.json") for it in packages):
        return False
    return all(packages.isdisjoint(packages_of(it)) for it in own_files)


@cache
def packages_of(file: str) -> frozenset[Path]:
    """The top-level package of an installed file, and its folder of metadata if it has one."""
    path = Path(os.path.realpath(file))
    roots = real_folders(tuple(sys.path))
    for root in path.parents:
        if root in roots:
            relative = path.relative_to(root)
            package = root / relative.parts[0]
            if metadata := records(root).get(relative.as_posix()):
                return frozenset({package, metadata})
            # Debian's packages do not list their files.
            if root.name in SITES:
                return frozenset({package})
    return frozenset()


@cache
def real_folders(folders: tuple[str, ...]) -> frozenset[Path]:
    return frozenset(Path(os.path.realpath(it)) for it in folders if isinstance(it, str))


@cache
def records(root: Path) -> dict[str, Path]:
    """The files that an installer has put into a folder, each with its folder of metadata."""
    files = {}
    for metadata in sorted(root.glob("*.dist-info")):
        with suppress(OSError, UnicodeError):
            for line in (metadata / "RECORD").read_text(encoding="utf-8").splitlines():
                files[line.partition(",")[0]] = metadata
    return files
