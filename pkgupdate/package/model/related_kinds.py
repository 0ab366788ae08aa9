"""Say whether a resource replaces one of the same name, as an HTTPRoute replaces an Ingress.

Their fields differ, so no merge carries a change from one to the other. The checks of a merge and
of a build ask this to stop where such a change would be lost.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache
from typing import TypeVar

from pkgupdate import profiles
from pkgupdate.package.model.identity import Identity

T = TypeVar("T")


@cache
def _families() -> Mapping[str, int]:
    rows = profiles.rows("matching", "related_kinds")
    return {kind: number for number, row in enumerate(rows) for kind in row["names"]}


def may_replace(old: Identity, new: Identity) -> bool:
    """Return whether the names are equal, and the kinds are different but related.

    Namespaces are not compared, since a copy often changes them.

    >>> may_replace(Identity("", "ConfigMap", name="web"), Identity("", "Secret", name="web"))
    True
    >>> may_replace(Identity("", "ConfigMap", name="web"), Identity("", "Service", name="web"))
    False
    """
    families = _families()
    are_related = old.kind in families and families[old.kind] == families.get(new.kind)
    return are_related and old.kind != new.kind and old.is_named and old.name == new.name


def replacements(
    removed: Iterable[T], added: Iterable[T], identity_of: Callable[[T], Identity | None]
) -> Iterator[tuple[T, T]]:
    """Yield each added resource after a removed one that it replaces. Both are of one side."""
    by_name: dict[str, list[tuple[T, Identity]]] = defaultdict(list)
    for old in removed:
        if before := identity_of(old):
            by_name[before.name].append((old, before))
    for new in added:
        if not (after := identity_of(new)):
            continue
        for old, before in by_name.get(after.name, ()):
            if may_replace(before, after):
                yield old, new
                break
