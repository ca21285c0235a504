import enum
import json
import random
import threading
from collections import Counter, OrderedDict, defaultdict, deque, namedtuple
from dataclasses import dataclass
from types import SimpleNamespace

import pytest

from highwater._encoding import Decoder, Encoder, EncodingError, decode, encode
from highwater._text import Printer, message_texts

Role = enum.IntEnum("Role", "LEADER FOLLOWER")
Flags = enum.Flag("Flags", "A B")
Pair = namedtuple("Pair", "epoch offset")


@dataclass(frozen=True, slots=True)
class Entry:
    value: object


@dataclass
class Box:
    content: object


class Entries(list):
    pass


def restored(node):
    copy = SimpleNamespace()
    return Decoder(copy).fill(copy, json.loads(json.dumps(Encoder(node).fields(vars(node)))))


@pytest.mark.parametrize(
    "value",
    [
        [None, True, 2**70, 1.5, float("inf"), "é\n", b"\xff", bytearray(b"a"), (1, (2,))],
        [{1: 2, "1": 3, (1, 2): 4}, {"$ref": 0}, {"": 1}, {}, {1, 2}, frozenset({Entry(1)})],
        [Role.LEADER, Flags.A | Flags.B, Pair(1, 2), Box([Entry(1)]), SimpleNamespace(a=1)],
        [deque([1], 3), defaultdict(set, {1: {2}}), OrderedDict(b=1, a=2), Counter("aab"), Box],
    ],
)
def test_values_keep_their_types(value):
    assert repr(decode(json.loads(json.dumps(encode(value), allow_nan=False)))) == repr(value)
    assert repr(restored(Box(value)).content) == repr(value)
    assert " at 0x" not in Printer().text(value)


@pytest.mark.parametrize("last", [(1, None), (1, (2,)), (1, b"a"), [1, 2], 3])
def test_a_long_list_is_encoded_like_its_items(last):
    items = [(1, 2)] * 100 + [last]
    assert encode(items) == [encode(it) for it in items]


@pytest.mark.parametrize("make", [set, frozenset, dict.fromkeys, Counter])
@pytest.mark.parametrize("keys", [[0, 8, 16], "ab", [None, 1, "a", (1,), Entry(2), Flags.A]])
def test_only_dicts_keep_their_order(make, keys):
    one, other = make(keys), make(reversed(keys))
    names = [message_texts({"it": it})[0] for it in (one, other)]
    assert names[0].split(" as ")[0] == names[1].split(" as ")[0]
    if isinstance(one, dict):
        assert list(decode(encode(other))) == list(other)
        assert names[0] != names[1]
    else:
        assert json.dumps(encode(one)) == json.dumps(encode(other))
        assert names[0] == names[1]


@pytest.mark.parametrize("shared", [[], {}, {1: []}, set(), deque(), Box(1), defaultdict(list)])
def test_aliases_and_cycles_survive(shared):
    node = SimpleNamespace(a=Entry([{1: []}]), b=(shared,), c={2: shared})
    node.helper = Box(node)
    copy = restored(node)
    assert copy.b[0] is copy.c[2]
    assert copy.helper.content is copy


@pytest.mark.parametrize(
    "value",
    [defaultdict(lambda: 0), threading.Lock(), random.Random(), Entries(), iter([]), object()],
)
def test_unsupported_values_name_their_place_and_remedy(value):
    with pytest.raises(EncodingError, match=r"box\.content: .*may hold anything"):
        restored(SimpleNamespace(box=Box(value)))
