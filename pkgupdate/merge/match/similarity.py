"""How much two values have in common, and whether one is the other, edited."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from contextlib import suppress
from difflib import SequenceMatcher
from functools import lru_cache, partial
from ipaddress import ip_network
from typing import Final

from pkgupdate.document.values import Typed, Value, key_text
from pkgupdate.merge.match.cli_flags import are_two_options, is_option_of
from pkgupdate.merge.match.inferred_keys import NAMING, PEERS, are_two_files
from pkgupdate.merge.match.same_item import is_one, without_keys
from pkgupdate.merge.slots import freeze

SIMILAR: Final = 0.5
"""From this similarity on, one item is taken for an edit of the other."""
_SHORT_TEXT: Final = 60
"""Strings up to this length are compared by character, longer ones by word."""
_NAME: Final = ("name",)


def similarity(a: Value, b: Value, *, is_grown: bool = False) -> float:
    """From 0 (nothing in common) to 1 (equal).

    Maps: the share of fields that agree, where a field that differs counts by its own similarity, a
    quarter at least; a `name` that differs halves the sum. Lists: the share of common items.
    Strings: the share of common text; two options ``--key=…`` of one key are alike, and
    so are two versions ``name@…`` of one action or image.
    is_grown: what the larger one of two maps or lists has more than the other does not count.
    """
    if a == b:
        return 1.0
    if isinstance(a, dict) and isinstance(b, dict):
        common = a.keys() & b.keys()
        total = sum(max(0.25, similarity(a[k], b[k], is_grown=is_grown)) for k in common)
        size = min(len(a), len(b)) if is_grown else len(a.keys() | b.keys())
        share = total / (size or 1)
        is_named = "name" in common and not isinstance(a["name"], dict | list)
        return share / 2 if is_named and a["name"] != b["name"] else share
    if isinstance(a, list) and isinstance(b, list):
        size = 2 * min(len(a), len(b)) if is_grown else len(a) + len(b)
        return 2 * _in_common(a, b, is_grown) / (size or 1)
    if isinstance(a, str) and isinstance(b, str):
        return _text_similarity(a, b)
    return 0.25 if isinstance(a, Typed) and isinstance(b, Typed) and a.tag == b.tag else 0.0


def _in_common(a: list[Value], b: list[Value], is_grown: bool) -> float:
    """How many items two lists share; of the others, maps and lists count by their similarity."""
    shared = Counter(map(freeze, a)) & Counter(map(freeze, b))
    others = (
        [item for item in side if isinstance(item, dict | list) and freeze(item) not in shared]
        for side in (a, b)
    )
    return shared.total() + sum(map(partial(similarity, is_grown=is_grown), *others))


@lru_cache(maxsize=1 << 13)  # lists are compared with both sides, and again for the report
def _text_similarity(a: str, b: str) -> float:
    if is_option_of(a, b) or _is_version_of(a, b):
        return 0.75
    if are_two_options(a, b) or are_two_files(a, b):
        return 0.0
    if max(len(a), len(b)) > _SHORT_TEXT:
        return _common_words(a, b)
    matcher = SequenceMatcher(None, a, b, autojunk=False)
    return matcher.ratio() if matcher.quick_ratio() >= 0.25 else 0.0


def _is_version_of(a: str, b: str) -> bool:
    """Are both one thing in two versions, as in ``actions/checkout@v4`` and ``…@<digest>``?"""
    name, separator, _ = a.partition("@")
    return bool(separator) and "/" in name and b.startswith(name + separator)


def _common_words(a: str, b: str) -> float:
    words_a, words_b = Counter(a.split()), Counter(b.split())
    shared = words_a & words_b
    return 2 * shared.total() / (words_a.total() + words_b.total() or 1)


def is_old(old: Value, new: Value) -> bool:
    """Is an item still the old one, rather than another one in its place?

    Of a text, the last name or half of the words have to be the same: `/usr/bin/server` is an edit
    of `/bin/server`, and `/bin/sleep` is none. A map with another name is told by all the rest.
    """
    if not isinstance(old, str) or not isinstance(new, str):
        is_alike = similarity(old, new, is_grown=True) >= SIMILAR
        return is_alike or is_one(without_keys(old, _NAME), without_keys(new, _NAME))
    name = _last_name(old)
    has_name = bool(name) and not name.isdigit() and name == _last_name(new)
    return has_name or is_option_of(old, new) or _common_words(old, new) >= SIMILAR


def _last_name(text: str) -> str:
    """Of a path or an image, the last part without its tag; of a URL, the last two: many have the
    same last one."""
    if "://" in text:
        return "/".join(text.split("/")[-2:])
    return text.rpartition("/")[2].partition(":")[0]


def is_still(old: Value, new: Value, *, is_told: bool = False, is_alone: bool = False) -> bool:
    """Is an item without a key the old one, edited, or another one in its place?

    Of a map, its name has to be there still, or all else; without any, most of what both say. Who
    may come in, or where to, has to be the same in any case; that is enough for the only item.
    is_told: is there anything else by which people know it?
    """
    if not isinstance(old, dict) or not isinstance(new, dict):
        return True
    before, after = _said(old), _said(new)
    both = before.keys() & after.keys()
    for field in both.intersection(PEERS):
        peers, others = new[field], old[field]
        if (
            isinstance(peers, list)
            and isinstance(others, list)
            and not _stays(before[field], after[field])
            and not all(any(_is_part(p, o) for o in others) for p in peers)
        ):
            return False
    if is_alone:
        return True
    name = next((field for field in NAMING if field in both), "")
    names = [field for field in (name, "uses") if field in both]  # a step has two
    if others := [field for field in names if not _stays(before[field], after[field])]:
        del before[others[0]], after[others[0]]
        return bool(before) and before == after
    kept = sum(_stays(before[field], after[field]) for field in both)
    number = min(len(before), len(after))
    return is_told or bool(names) or (kept > 0 and (kept + 1 >= number or 2 * kept > number))


def _is_part(peer: Value, other: Value) -> bool:
    """Is a block of addresses, as network policies have them, within another one?"""
    match peer, other:
        case {"ipBlock": {"cidr": str(part), **own}}, {"ipBlock": {"cidr": str(whole), **more}}:
            return own | more == own and is_subnet(part, whole)
    return peer == other


def is_subnet(part: str, whole: str) -> bool:
    """Are these addresses of networks, and the first one within the other one?"""
    with suppress(TypeError, ValueError):  # they are of two families, or none
        return _network(part).subnet_of(_network(whole))  # type: ignore[arg-type]
    return False


_network = lru_cache(maxsize=1 << 13)(ip_network)
"""Of a list, each is compared with each."""


def _said(item: Mapping[Value, Value]) -> dict[str, AbstractSet[Hashable]]:
    """All scalars in a map, by the field that they or their list are in."""
    found: dict[str, AbstractSet[Hashable]] = {}
    for key, value in item.items():
        if isinstance(value, dict) and value:
            found |= {f"{key_text(key)}.{field}": said for field, said in _said(value).items()}
        else:
            found[key_text(key)] = {*_scalars(value)}
    return found


def _scalars(value: Value) -> Iterator[Hashable]:
    if isinstance(value, dict):
        yield from ((key_text(key), said) for key, held in value.items() for said in _scalars(held))
    elif isinstance(value, list):
        yield from (said for held in value for said in _scalars(held))
    else:
        yield freeze(value)


def _stays(old: AbstractSet[Hashable], new: AbstractSet[Hashable]) -> bool:
    """Does a field still say the same, or most of it?"""
    if old <= new or new <= old:
        return True
    texts = [part for side in (old, new) for part in side if isinstance(part, str)]
    if len(old) == len(new) == 1:
        return len(texts) == 2 and (is_old(*texts) or _is_version_of(*texts))
    common = old & new
    are_fields = any(isinstance(part, tuple) for part in common)  # which other things have, too
    return 2 * len(common) >= min(len(old), len(new)) + are_fields
