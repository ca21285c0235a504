"""The hash table of a set. Equal sets with different tables can come to differ in their order."""

import sys
from collections.abc import Callable
from functools import cache

AnySet = set[object] | frozenset[object]


def layout(members: AnySet) -> object:
    return reader()(members)


@cache
def reader() -> Callable[[AnySet], object]:
    """Reads CPython's `PySetObject`. Where that has other fields, only the table's size is known."""
    try:
        from ctypes import c_ssize_t
    except ImportError:
        return sys.getsizeof
    if sys.implementation.name != "cpython":
        return len

    def header(members: AnySet) -> list[int]:
        return (c_ssize_t * 6).from_address(id(members) + object.__basicsize__)[:]

    def read(members: AnySet) -> object:
        """Where `pop` goes on, and whether each slot is empty (0), used (1) or given up (2)."""
        _, _, mask, table, _, finger = header(members)
        words = (c_ssize_t * (2 * mask + 2)).from_address(table)[:]
        slots = zip(words[::2], words[1::2], strict=True)
        return finger, [key and 1 + (digest == -1) for key, digest in slots]

    sample: set[object] = {1, 2, 3}
    sample.pop()
    filled, used, mask, table, _, finger = header(sample)
    is_known = (filled, used, mask, finger) == (3, 2, 7, 2)
    return read if is_known and 0 < table - id(sample) < set.__basicsize__ else sys.getsizeof
