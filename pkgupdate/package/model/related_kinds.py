"""Say whether a resource replaces one of a related kind, as an HTTPRoute replaces an Ingress.

Their fields differ, so no merge carries a change from one to the other. The checks of a merge and
of a build ask this to stop where such a change would be lost.

    removed                  added                        a replacement
    Ingress `web`            HTTPRoute `web`              yes
    Ingress `web`, a.org     HTTPRoute `hook`, a.org      yes, unless a name matches either of them
    Ingress `web`, a.org     HTTPRoute `hook`, b.org      no
    ConfigMap `web`          Service `web`                no

Namespaces are not compared, since a copy often changes them.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache

from pkgupdate import profiles
from pkgupdate.references.fields import field_values
from pkgupdate.references.index import Manifest

type _Keys = Callable[[Manifest], Iterable[str]]
"""Returns the values of which a resource and its successor must share one."""


@cache
def _families() -> Mapping[str, profiles.Row]:
    rows = profiles.rows("matching", "related_kinds")
    return {kind: row for row in rows for kind in row["names"]}


def may_replace(old: Manifest, new: Manifest) -> bool:
    """Return whether the kinds are different but related, and the name or a host is the same."""
    return any(replacements([old], [new], lambda manifest: manifest))


def replacements[T](
    removed: Iterable[T], added: Iterable[T], manifest_of: Callable[[T], Manifest]
) -> Iterator[tuple[T, T]]:
    """Yield each added resource after a removed one that it replaces. Both are of one side."""
    olds, news = ({manifest_of(item): item for item in items} for items in (removed, added))
    for keys in (_names, _hosts):
        pairs = list(_pairs_with_same_key(olds, news, keys))
        yield from ((olds[old], news[new]) for old, new in pairs)
        for old, new in pairs:
            olds.pop(old, None)
            del news[new]


def _pairs_with_same_key(
    removed: Iterable[Manifest], added: Iterable[Manifest], keys: _Keys
) -> Iterator[tuple[Manifest, Manifest]]:
    by_key: dict[str, dict[str, Manifest]] = defaultdict(dict)
    for old in removed:
        for key in keys(old):
            by_key[key].setdefault(old.kind, old)  # only the first of a kind can be chosen
    if not by_key:  # spares parsing the added ones
        return
    for new in added:
        candidates = (old for key in keys(new) for old in by_key.get(key, {}).values())
        if predecessor := next((old for old in candidates if _are_related(old, new)), None):
            yield predecessor, new


def _are_related(old: Manifest, new: Manifest) -> bool:
    relatives = _families().get(old.kind, {}).get("names", ())
    return new.kind != old.kind and new.kind in relatives


def _names(resource: Manifest) -> list[str]:
    return [resource.name] if resource.name else []


def _hosts(resource: Manifest) -> list[str]:
    """A migration to the Gateway API often gives a route a new name, but it keeps its hosts."""
    fields = _families().get(resource.kind, {}).get("hosts")
    return list(map(str, field_values(resource.data, *fields))) if fields else []
