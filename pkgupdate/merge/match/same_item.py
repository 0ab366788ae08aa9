"""What got another name and is still the same thing: by what it says beside that.

Its contents have to be enough to tell it by. So they do for the items of lists (see `pairing` and
`sequence`) and for maps under free keys (see `renamed_keys`).
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Set
from typing import Final, TypeAlias

from pkgupdate.document.values import Value, key_text
from pkgupdate.merge.match.inferred_keys import VERSIONS, image_name, tells_it

_WITH_TAGS: Final = frozenset(("image", "uses"))
"""Fields that hold a name with a version: an image, the action of a workflow's step."""
_WITH_TAG: Final = "name with its tag"
_TAGS: Final = frozenset(("tag", "digest"))
"""Fields of an image in which one thing may differ from itself."""

Leaf: TypeAlias = tuple[int, str, Value]
"""A scalar, with its depth and the last key on the way to it. Those between may be names."""


def without_keys(item: Value, keys: Collection[str]) -> dict[Value, Value]:
    """What an item says beside its keys; nothing if it is no more than the value of a variable."""
    rest = {k: v for k, v in item.items() if k not in keys} if isinstance(item, dict) else {}
    is_pair = rest.keys() == {"value"} and not isinstance(rest["value"], dict | list)
    return {} if is_pair else rest


def is_one(old: Value, new: Value, shared: Set[Leaf] = frozenset()) -> bool:
    """Has nothing in a map another value now, and is enough still there to tell it by?

    Parts may have come, up to half of the old ones gone; images and actions may have another tag.
    shared: what other maps beside them hold, too.
    """
    before, after = (Counter(leaves_of(value)) for value in (old, new))
    common = before & after
    gone, came = ({leaf[:2] for leaf in rest} for rest in (before - after, after - before))
    if any(name != _WITH_TAG for _, name in gone & came) or 2 * common.total() <= before.total():
        return False
    own: dict[Value, list[Value]] = defaultdict(list)
    for depth, name, value in common.keys() - shared:
        is_version = name in VERSIONS and depth > 1  # of something in it
        if name not in _WITH_TAGS and not is_version:  # many may have it; with its tag it counts
            own[name].append(value)
    return tells_it(dict(own))


def leaves_of(value: Value, depth: int = 0, name: str = "") -> Iterator[Leaf]:
    """The scalars in a value."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from leaves_of(item, depth + 1, key_text(key))
    elif isinstance(value, list):
        for item in value:
            yield from leaves_of(item, depth + 1, name)
    elif name in _WITH_TAGS and isinstance(value, str):
        yield depth, name, image_name(value)
        yield depth, _WITH_TAG, value
    elif name not in _TAGS:
        yield depth, name, value
