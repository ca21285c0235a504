"""Keeps the protocol's pipes apart from the user's `print` and `input`."""

import os
import sys
from functools import cache
from typing import BinaryIO


@cache
def pipes() -> tuple[BinaryIO, BinaryIO]:
    """Takes standard input and output. Other output, even if buffered, goes to standard error."""
    requests, replies = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    os.dup2(2, 1)
    sys.stdout.flush()
    sys.stdout = sys.stderr
    return requests, replies
