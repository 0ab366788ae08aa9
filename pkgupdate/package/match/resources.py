"""Which resources of the three versions are one and the same.

Upstream's and the local ones are each paired with the original's (see `partners`), then what both
sides added with one another.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, TypeAlias

from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.sources import Source, Sources
from pkgupdate.package.match.resource_passes import Pairing, are_alike
from pkgupdate.package.match.surroundings import Finder
from pkgupdate.package.similarity import THRESHOLD, similarity

_UNTOLD: Final[Sides[Mapping[str, str]]] = Sides({}, {}, {})

Unit: TypeAlias = "Sides[Resource | None]"
"""The versions of one resource."""


@dataclass(slots=True)
class Matching:
    """The units, in the order of upstream's files, then the original's, then local ones."""

    units: list[Unit] = field(default_factory=list)
    notes: list[Decision] = field(default_factory=list)


def match(
    resources: Sides[list[Resource]],
    finder: Finder,
    *,
    any_name: bool = False,
    setters: Callable[[str], Sequence[Setters]] = lambda _: (),
    told: Sides[Mapping[str, str]] = _UNTOLD,
    sources: Sources | None = None,
) -> Matching:
    """Put the versions of each resource together.

    First by what they are called, then by similarity. Where that needs a closer look, only what one
    side changed and the other one seems to have deleted gets it: nothing else could be lost.

    any_name: may a new name have nothing to do with the old one? Not where changes of one side are
        to land on what the other one has.
    setters: what fills in the values of a file here, what arrives included.
    told: where each side says that the setters of a file are now.
    sources: all files of the versions, if they are at hand.
    """
    there, here = ((sources.original, side) for side in sources[1:]) if sources else ((), ())
    upstream = Pairing(
        resources.original,
        resources.upstream,
        finder,
        any_name=any_name,
        around=finder.all_there,
        doubts_names=True,
        versions=there,
    )
    local = Pairing(
        resources.original,
        resources.local,
        finder,
        any_name=any_name,
        setters=setters,
        versions=here,
    )
    upstream.by_name()
    upstream.by_word(told.upstream)
    local.by_name()
    local.by_word(told.local)
    upstream.by_similarity(local.has_changed)
    local.by_similarity(upstream.has_changed)
    for original in local.left_over():
        if original.is_named and upstream.has_changed(original, moves_count=True):
            for identity in local.identities_now(original):
                found = finder.find(identity)
                near = [r for r in found if r.directory == original.directory]
                alike = near or [r for r in found if are_alike(original, r)]
                if len(alike) > 1:  # patches of it are called the same
                    alike = [r for r in alike if similarity(original.marks, r.marks) >= THRESHOLD]
                local.take(original, alike)
    arriving = [r.as_filled(setters(r.path)) for r in upstream.unpaired_others()]
    added = Pairing(arriving, local.unpaired_others(), finder)
    added.as_additions()
    for resource in added.left_over():
        if resource.identity and resource.identity.is_named:
            added.take(resource, finder.find(resource.identity, resource.directory))
    units = _units(resources, upstream, local, arriving, added)
    return Matching(units, _notes(upstream, local, added))


def pairs_of(
    ones: Sequence[Resource], others: Sequence[Resource], finder: Finder, *versions: Source
) -> Iterator[tuple[Resource, Resource]]:
    """The resources that two versions have in common, wherever they are."""
    pairing = Pairing(ones, others, finder, versions=versions)
    pairing.by_name()
    pairing.by_similarity(lambda _: True)
    for one in ones:
        if other := pairing.partner(one):
            yield one, other


def _units(
    resources: Sides[list[Resource]],
    upstream: Pairing,
    local: Pairing,
    arriving: list[Resource],
    added: Pairing,
) -> list[Unit]:
    units: list[Unit] = [
        Sides(original, upstream.partner(original), local.partner(original))
        for original in resources.original
    ]
    units += (Sides(None, r, added.partner(r)) for r in arriving)
    joined = {id(unit.local) for unit in units}
    units += (Sides(None, None, r) for r in resources.local if id(r) not in joined)
    return units


def _notes(*pairings: Pairing) -> list[Decision]:
    notes: dict[tuple[str, str, Rule], Decision] = {}
    for pairing in pairings:
        for note in pairing.notes:
            notes.setdefault((note.file, note.resource, note.rule), note)
    return list(notes.values())
