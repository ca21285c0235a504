"""Gives the script a module if a tool, such as `python -m cProfile`, runs it without one."""

import sys
from types import FrameType, ModuleType
from typing import Any

from ._failure import LIBRARIES
from ._installed import is_library


def register_script(frame: FrameType | None) -> None:
    """Makes `__main__` the innermost script on the stack, if a tool has that name."""
    main = sys.modules["__main__"]
    while frame and frame.f_globals.get("__name__") != "__main__":
        frame = frame.f_back
    if frame is None or frame.f_globals is vars(main):
        return
    file = getattr(main, "__file__", None)
    if not file or file.startswith(LIBRARIES) or is_library(file, ()):
        sys.modules["__main__"] = Script(frame.f_globals)


class Script(ModuleType):
    """A module whose variables are those of an existing dict."""

    def __init__(self, variables: dict[str, Any]) -> None:
        super().__init__("__main__")
        super().__setattr__("_highwater_variables", variables)

    def __getattribute__(self, name: str) -> Any:
        variables = super().__getattribute__("_highwater_variables")
        if name == "__dict__":
            return variables
        if name in variables:
            return variables[name]
        return super().__getattribute__(name)

    def __setattr__(self, name: str, value: Any) -> None:
        vars(self)[name] = value

    def __delattr__(self, name: str) -> None:
        if name not in vars(self):
            raise AttributeError(name)
        del vars(self)[name]
