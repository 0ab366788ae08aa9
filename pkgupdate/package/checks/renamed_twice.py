"""Resources that both sides gave another name.

Nothing is left by which to know them again, so that upstream's arrives beside the team's. The
report says which two may be one.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from pkgupdate.merge.decisions import Decision, Place, Rule, Subject
from pkgupdate.merge.judge import Case, remark
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.match.surroundings import Finder
from pkgupdate.package.similarity import Marks, pair_similar

_ByKind = dict[tuple[str, ...], list[Resource]]


def renamed_twice(units: Sequence[Unit], finder: Finder) -> Iterator[Decision]:
    """Say which new resources of upstream's are like one that is here under another name.

    They have to be like the same one of the original, which is gone from both sides.
    """
    gone = _by_kind(unit.original for unit in units if not unit.upstream and not unit.local)
    new = _by_kind(unit.upstream for unit in units if not unit.original and not unit.local)
    if gone.keys().isdisjoint(new):
        return
    known = {resource.identity for resource in finder.all_before()}
    here = _by_kind(finder.all_here())
    for kind in gone.keys() & new.keys() & here.keys():
        own = [resource for resource in here[kind] if resource.identity not in known]
        others = [resource.marks for resource in here[kind] if resource.identity in known]
        ours, theirs = (
            {id(one): other for one, other in pair_similar(gone[kind], side, _marks, others)[0]}
            for side in (own, new[kind])
        )
        for old in gone[kind]:
            if id(old) in ours and id(old) in theirs:
                mine, other = ours[id(old)], theirs[id(old)]
                place = Place(other.path, str(other.identity))
                note = f"may be the same as {_name(mine)} in {mine.path}: both were {_name(old)}"
                yield remark(Case(place, subject=Subject.RESOURCE), Rule.AMBIGUOUS, note)


def _by_kind(resources: Iterable[Resource | None]) -> _ByKind:
    found: _ByKind = defaultdict(list)
    for resource in resources:
        if resource and resource.identity and resource.identity.is_named:
            found[resource.identity[:2]].append(resource)
    return found


def _marks(resource: Resource) -> Marks:
    return resource.marks


def _name(resource: Resource) -> str:
    return resource.identity.name if resource.identity else ""
