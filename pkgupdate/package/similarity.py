"""Extract the features by which resources and text files are compared to detect renames."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Set
from typing import Final

from pkgupdate.document.values import MaybeValue
from pkgupdate.matching.scores import Feature, Features, similarity
from pkgupdate.matching.thresholds import MAX_CANDIDATES as MAX_CANDIDATES  # documented here
from pkgupdate.matching.thresholds import MAX_WORK as MAX_WORK
from pkgupdate.matching.thresholds import SIMILAR_CONTENT
from pkgupdate.references.image_ref import image_name
from pkgupdate.util.lines import lines_of

FILE: Final = ("", "file")
"""The pseudo-path of the feature that holds the file name."""
_BOILERPLATE: Final = ((), ("",), ("metadata",))
"""Path prefixes that say little about identity: unparsed lines, the location and metadata."""


def value_features(data: MaybeValue) -> Features:
    """Return a document's scalars. List indexes are omitted, so an insertion shifts nothing."""
    return Counter(f for f in _leaf_features(data, ()) if f[0] not in (("apiVersion",), ("kind",)))


def line_features(text: str) -> Features:
    """Return the non-blank lines of a text."""
    return Counter(((), line) for line in map(str.strip, lines_of(text)) if line)


def has_same_values(one: Features, other: Features) -> bool:
    """Return whether most values are equal, regardless of their paths."""
    values: list[Features] = [Counter(((), v) for _, v in side.elements()) for side in (one, other)]
    return similarity(*values) >= SIMILAR_CONTENT


def string_features(features: Features) -> Set[Feature]:
    """Keep the features that can identify a resource: strings, with image tags removed."""
    return {
        (path, image_name(text) if path[-1:] == ("image",) else text)
        for path, text in features
        if text[:1] in ("'", '"') or path == FILE
    }


def common_strings(
    one: Set[Feature], other: Set[Feature], old: str, new: str
) -> Set[Feature] | None:
    """Return the shared features, or None if any changed by more than replacing `old` by `new`."""
    added = other - one
    paths = {path for path, _ in added}
    for path, text in one - other:
        if path in paths and not (old in text and (path, _replace_name(text, old, new)) in added):
            return None
    return {(path, text) for path, text in one & other if path[:1] not in _BOILERPLATE}


def similarity_after_rename(one: Features, other: Features, old: str, new: str) -> float:
    """Score two resources, counting labels and other values that follow the name as unchanged."""
    renamed: Features = Counter(
        (path, text if (path, text) in other or not old else _replace_name(text, old, new))
        for path, text in one.elements()
    )
    return similarity(renamed, other)


def _replace_name(text: str, old: str, new: str) -> str:
    return new.join(re.split(rf"(?<![^\W_]){re.escape(old)}(?![^\W_])", text))


def _leaf_features(data: MaybeValue, path: tuple[str, ...]) -> Iterator[Feature]:
    if isinstance(data, dict) and data:
        for key, value in data.items():
            yield from _leaf_features(value, (*path, str(key)))
    elif isinstance(data, list) and data:
        for value in data:
            yield from _leaf_features(value, (*path, "[]"))
    else:
        yield path, repr(data)
