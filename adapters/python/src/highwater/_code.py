"""The user's code: its modules, its places on the stack, and the names that it declares harmless."""

import linecache
import re
import sys
import sysconfig
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path
from types import CodeType, FrameType

from ._failure import LIBRARIES, is_ours, place
from ._installed import SITES, is_library

STANDARD = ("<frozen", sysconfig.get_path("stdlib"))
INSTALLED = tuple(map(sysconfig.get_path, ("purelib", "platlib")))


@cache
def is_standard(file: str) -> bool:
    """Whether a file belongs to Python itself, or to this library."""
    is_installed = file.startswith(INSTALLED) or not SITES.isdisjoint(Path(file).parts)
    return is_ours(file) or (file.startswith(STANDARD) and not is_installed)


def nested(code: CodeType) -> Iterator[CodeType]:
    """A function's code, and that of the functions inside it."""
    yield code
    for it in code.co_consts:
        if isinstance(it, CodeType):
            yield from nested(it)


@cache
def definition(file: str, name: str) -> str:
    """The first line that assigns or defines a name."""
    owner, _, word = map(re.escape, name.rpartition("."))
    assigns = re.compile(rf"(?<!self\.)\b{word}\b[^=(]*=|def {word}\b")
    lines = list(enumerate(linecache.getlines(file), 1))
    lines = lines[
        next((it for it, text in lines if re.search(rf"class {owner}\b[(:]", text)), 1) - 1 :
    ]
    return place(file, next((number for number, it in lines if assigns.search(it)), 1))


class Code:
    """The user's modules: those of the roles, and all that belong to no library."""

    def __init__(self, roles: Iterable[type], harmless: Iterable[str]) -> None:
        self.roles, self.harmless = list(roles), frozenset(harmless)
        self.modules: dict[str, str] = {}
        self.files: set[str] = set()
        self.library_files: set[str] = set()
        """The files of libraries outside Python's own environment."""
        names = {"__main__", *(base.__module__ for role in self.roles for base in role.__mro__)}
        files = (getattr(sys.modules.get(it), "__file__", None) for it in names)
        self.entry_files = [it for it in files if it and not is_standard(it)]
        """The script, and the files of the roles."""
        for name, module in list(sys.modules.items()):
            self.add(name, getattr(module, "__file__", None))

    def add(self, name: str, file: str | None) -> bool:
        """Adds a module if it is the user's, and says whether it is."""
        if not file or is_ours(file) or name.partition(".")[0] in sys.stdlib_module_names:
            return False
        has_role = any(base.__module__ == name for role in self.roles for base in role.__mro__)
        if file.startswith(LIBRARIES) and not has_role:
            return False
        if not has_role and is_library(file, self.entry_files):
            self.library_files.add(file)
            return False
        self.modules[name] = file
        self.files.add(file)
        return True

    def is_harmless(self, name: str) -> bool:
        return name in self.harmless or name.rpartition(".")[2] in self.harmless

    def caller(self, frame: FrameType | None) -> tuple[str, str] | None:
        """The user's innermost line and its function, unless a harmless function is running."""
        found = None
        while frame:
            code = frame.f_code
            if code.co_filename in self.files:
                if self.is_harmless(code.co_qualname):
                    return None
                found = found or (line(code.co_filename, frame.f_lineno), code.co_name)
                if not self.harmless:
                    break
            elif code.co_qualname == "Guard.run":
                break
            frame = frame.f_back
        return found


line = cache(place)
