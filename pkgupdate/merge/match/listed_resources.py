"""Resources in a list (`List`, `RoleList`): what tells them apart, in another namespace, too."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Mapping, Set
from itertools import product

from pkgupdate.document.values import Value, key_text
from pkgupdate.merge.sides import Sides
from pkgupdate.paths import Keyed


def by_identity(item: Value) -> Keyed | None:
    """Group, kind, namespace and name of a resource inside a list of resources."""
    if not isinstance(item, dict) or not isinstance(item.get("metadata"), dict):
        return None
    metadata = item["metadata"]
    assert isinstance(metadata, dict)
    group = key_text(item.get("apiVersion", "")).rpartition("/")[0]
    pairs = [("group", group), ("kind", key_text(item.get("kind", "")))]
    pairs += ((key, key_text(metadata.get(key, ""))) for key in ("namespace", "name"))
    if not pairs[1][1] or not pairs[3][1]:
        return None
    return Keyed(tuple(pair for pair in pairs if pair[1]))


def by_former_identity(items: Sides[list[Value]]) -> Callable[[Value], Hashable | None]:
    """The same, but that what all went into another namespace counts as where it was."""
    before, *after = ({_namespace(item) for item in side} for side in items)
    former = {new: old for side in after for old, new in renamed_namespaces(before, side).items()}

    def mark_of(item: Value) -> Hashable | None:
        key, namespace = by_identity(item), _namespace(item)
        fields = dict(key.pairs) if key else {}
        return key and frozenset({**fields, "namespace": former.get(namespace, namespace)}.items())

    return mark_of


def renamed_namespaces(before: Set[str], after: Set[str]) -> Mapping[str, str]:
    """The new names of namespaces that everything left: of the only one, or told by their words.

    So `dev` and `prod` may have become `team-dev` and `team-prod`.
    """
    gone, new = before - after, after - before
    is_clear = len(gone) == len(new) == 1
    pairs = [pair for pair in product(gone, new) if is_clear or shares_words(*pair)]
    times = Counter(name for pair in pairs for name in pair)
    return {old: name for old, name in pairs if times[old] == times[name] == 1}


def shares_words(one: str, other: str) -> bool:
    """Has one name the other one in it, as whole words?"""
    return f"-{one}-" in f"-{other}-" or f"-{other}-" in f"-{one}-"


def _namespace(item: Value) -> str:
    key = by_identity(item)
    return dict(key.pairs).get("namespace", "") if key else ""
