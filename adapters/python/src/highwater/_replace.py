"""Replaces built-in functions and objects wherever the program already holds them."""

import gc
import sys
from functools import partial
from types import CellType, FunctionType
from typing import Any


def replace_everywhere(pairs: list[tuple[Any, Any]]) -> None:
    """Replaces each first value by the second: in variables, attributes and default arguments."""
    new = {id(old): it for old, it in pairs}
    holders = gc.get_referrers(*(old for old, _ in pairs))
    own = {id(vars(it)) for _, it in pairs if isinstance(it, Replacement)}
    tuples = {id(it) for it in holders if type(it) is tuple}
    for holder in holders:
        if isinstance(holder, CellType):
            holder.cell_contents = new[id(holder.cell_contents)]
        elif isinstance(holder, partial):
            func = new.get(id(holder.func), holder.func)
            holder.__setstate__((func, holder.args, holder.keywords, None))  # type: ignore[attr-defined]
        else:
            names = holder if type(holder) is dict else getattr(holder, "__dict__", None)
            if type(names) is dict and id(names) not in own:
                names.update({key: new[id(it)] for key, it in names.items() if id(it) in new})
    for it in gc.get_objects():
        if type(it) is FunctionType and it.__defaults__ and id(it.__defaults__) in tuples:
            it.__defaults__ = tuple(new.get(id(value), value) for value in it.__defaults__)
    forget_methods()


def replace_method(kind: type, name: str, method: Any) -> None:
    """Replaces a method of a built-in class, which `setattr` refuses."""
    gc.get_referents(vars(kind))[0][name] = method
    forget_methods()


def forget_methods() -> None:
    (getattr(sys, "_clear_internal_caches", None) or sys._clear_type_cache)()


class Replacement:
    """Stands for a built-in function. Like that, and unlike a `def`, it does not bind to objects."""

    def __init__(self, real: Any, call: Any) -> None:
        self.real, self.call, self.__name__ = real, call, real.__name__

    def __call__(self, *arguments: Any, **named: Any) -> Any:
        return self.call(sys._getframe(1), self.real, *arguments, **named)
