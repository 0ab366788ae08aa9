"""Extract the features by which resources and text files are compared to detect renames."""

from collections import Counter
from collections.abc import Iterator, Set
from typing import Final

from pkgupdate.document.values import MaybeValue
from pkgupdate.matching.in_place import replace_name
from pkgupdate.matching.scores import Feature, Features, leaf_features, similarity
from pkgupdate.matching.thresholds import SIMILAR_CONTENT
from pkgupdate.references.image_ref import image_name
from pkgupdate.util.lines import lines_of

FILE: Final = ("", "file")
"""The pseudo-path of the feature that holds the file name."""
_BOILERPLATE: Final = ((), ("",), ("metadata",))
"""Path prefixes that say little about identity: unparsed lines, the location and metadata."""
ADDRESS: Final = (("apiVersion",), ("kind",), ("metadata", "name"), ("metadata", "namespace"))


def value_features(data: MaybeValue) -> Features:
    """Return a document's scalars, without its type."""
    return Counter(f for f in leaf_features(data) if f[0] not in (("apiVersion",), ("kind",)))


def content_features(data: MaybeValue) -> Features:
    """Return what a document says, without what every patch of an object repeats to address it.

    That is the type, the metadata and the names of containers. Labels and annotations count if
    there is nothing else. A list item's name is part of its path, so `A=1` and `B=1` share nothing.
    """
    body: Features = Counter()
    metadata: Features = Counter()
    for path, text in _keyed_features(data, ()):
        is_container_name = path[-3:] == ("containers", "[]", "name")
        if path not in ADDRESS and not is_container_name:
            (metadata if path[:1] == ("metadata",) else body)[path, text] += 1
    return body or metadata


def _keyed_features(data: MaybeValue, path: tuple[str, ...]) -> Iterator[Feature]:
    if isinstance(data, dict) and data:
        for key, value in data.items():
            yield from _keyed_features(value, (*path, str(key)))
    elif isinstance(data, list) and data:
        for item in data:
            # A container is often renamed along with its workload.
            name = "" if path[-1:] == ("containers",) else _item_name(item)
            yield from _keyed_features(item, (*path, f"[{name}]"))
    else:
        yield path, repr(data)


def _item_name(item: MaybeValue) -> str:
    if isinstance(item, dict):
        return str(item.get("name", ""))
    return item.partition("=")[0] if isinstance(item, str) else ""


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
        if path in paths and not (old in text and (path, replace_name(text, old, new)) in added):
            return None
    return {(path, text) for path, text in one & other if path[:1] not in _BOILERPLATE}
