"""Match the resources of three versions: each side to the original, then the additions."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.matching.engine import Evidence, Pass
from pkgupdate.matching.scores import similarity
from pkgupdate.matching.thresholds import SIMILAR_CONTENT
from pkgupdate.merge.decisions import Decision, Place, Rule, Subject
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.rules.setter_patterns import MARK
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.normalize import has_same_data, is_unchanged
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.resource_passes import (
    ADDITION_PASSES,
    MOVE_PASSES,
    NAME_PASSES,
    Renames,
    ResourceMatcher,
    ResourcePass,
    are_similar,
)
from pkgupdate.package.match.surroundings import Finder
from pkgupdate.package.model.sources import PackageVersion, PackageVersions

Unit: TypeAlias = "Sides[Resource | None]"
"""The three versions of one resource."""
_SettersOf: TypeAlias = Callable[[str], Sequence[Setters]]
_NO_PATHS: Final[Sides[Mapping[str, str]]] = Sides({}, {}, {})
# These two search the local files that upstream did not touch.
_FOUND: Final[ResourcePass] = Pass("resource-identity", "exact")
_FOUND_IN_NAMESPACE: Final[ResourcePass] = Pass("resource-namespace", "heuristic")


class ResourceMatching(NamedTuple):
    """The original resources, then upstream's additions, then the local additions."""

    units: list[Unit]
    notes: list[Decision]
    guesses: Mapping[Resource, Evidence]
    """The upstream and local resources whose heuristic match carries the other side's changes."""


def _no_setters(_: str) -> Sequence[Setters]:
    return ()


def match_resource_versions(
    resources: Sides[list[Resource]],
    finder: Finder,
    *,
    renames: Renames = "references",
    setters: _SettersOf = _no_setters,
    config_paths: Sides[Mapping[str, str]] = _NO_PATHS,
    sources: PackageVersions | None = None,
) -> ResourceMatching:
    """Group the versions of each resource. See `ResourceMatcher` for most arguments.

    setters: returns the setter values that apply to a local file.
    """

    def make_matcher(side: int) -> ResourceMatcher:
        files = (sources.original, sources[side]) if sources else ()
        versions = resources.original, resources[side]
        return ResourceMatcher(
            *versions, finder, files, config_paths[side], renames=renames, is_upstream=side == 1
        ).run_passes(NAME_PASSES)

    upstream, local = make_matcher(1), make_matcher(2)
    upstream.edited = {old for old in upstream.removed_items() if _is_changed(old, local, setters)}
    upstream.run_passes(MOVE_PASSES)
    local.edited = {old for old in local.removed_items() if _is_changed(old, upstream, _no_setters)}
    for old in local.run_passes(MOVE_PASSES).removed_items():
        if old.is_named and (old in local.edited or upstream.pairs[old].path != old.path):
            _search_for_moved_resource(local, old)
    if renames == "position" and any(m.edited - m.pairs.keys() for m in (upstream, local)):
        from pkgupdate.package.match.position import match_by_position

        match_by_position(upstream, local)
    arriving = [r.with_setters_substituted(setters(r.path)) for r in upstream.added_items()]
    added = _match_additions(arriving, local.added_items(), finder)
    guesses = {
        m.pairs[old]: m.evidence[old]
        for m, other, runs in ((upstream, local, setters), (local, upstream, _no_setters))
        for old in m.heuristic_matches()
        if _is_changed(old, other, runs)
    }
    return _build_matching(upstream, local, added)._replace(guesses=guesses)


def match_two_versions(
    old: Sequence[Resource], new: Sequence[Resource], finder: Finder, *sources: PackageVersion
) -> ResourceMatcher:
    """Match two versions, as strictly as if every resource had edits to carry."""
    matcher = ResourceMatcher(old, new, finder, sources)
    matcher.edited = set(old)
    return matcher.run_passes(NAME_PASSES + MOVE_PASSES)


def _match_additions(
    upstream: list[Resource], local: list[Resource], finder: Finder
) -> ResourceMatcher:
    added = ResourceMatcher(upstream, local, finder).run_passes(ADDITION_PASSES)
    for new in added.removed_items():
        found = (
            finder.find_by_identity(new.identity, new.directory)
            if new.identity and new.is_named
            else []
        )
        added.accept_pairs(_FOUND, ((new, r) for r in found if r not in added.taken))
    return added


def _is_changed(old: Resource, side: ResourceMatcher, setters: _SettersOf) -> bool:
    """Return whether a side edited or removed a resource, ignoring substituted setter values."""
    new = side.pairs.get(old)
    if new is None or is_unchanged(old.part, new.part):
        return new is None
    runs = setters(new.path) if MARK in new.part.text else ()
    return not runs or not has_same_data(old.part, new.part, runs)


def _search_for_moved_resource(local: ResourceMatcher, old: Resource) -> None:
    """Look in all local files for a resource that seems to have been deleted."""
    assert old.identity
    searches, namespace = [(_FOUND, old.identity)], old.identity.namespace
    if renamed := namespace and local.around.relocated_namespaces.get(namespace):
        searches.append((_FOUND_IN_NAMESPACE, old.identity._replace(namespace=renamed)))
    for step, identity in searches:
        found = local.finder.find_by_identity(identity)
        near = [r for r in found if r.directory == old.directory]
        found = near or [r for r in found if are_similar(old, r)]
        if len(found) > 1:  # its patches have the same identity
            found = [r for r in found if similarity(old.features, r.features) >= SIMILAR_CONTENT]
        local.accept_pairs(step, ((old, r) for r in found if r not in local.taken))


def _build_matching(
    upstream: ResourceMatcher, local: ResourceMatcher, added: ResourceMatcher
) -> ResourceMatching:
    units: list[Unit] = [Sides(r, upstream.pairs.get(r), local.pairs.get(r)) for r in local.old]
    units += (Sides(None, r, added.pairs.get(r)) for r in added.old)
    units += (Sides(None, None, r) for r in added.added_items())
    notes: dict[tuple[Place, Rule], Decision] = {}
    for m in (upstream, local, added):
        for resource, rule, text in _ambiguous_match_notes(m):
            place = Place(resource.path, str(resource.identity or ""))
            notes.setdefault(
                (place, rule), note_decision(Case(place, subject=Subject.RESOURCE), rule, text)
            )
    return ResourceMatching(units, list(notes.values()), {})


def _ambiguous_match_notes(m: ResourceMatcher) -> Iterator[tuple[Resource, Rule, str]]:
    for old, is_matched in m.repeated:
        outcome = "its copies are matched by their order"
        if not is_matched:
            outcome = "their numbers differ, so they are not matched"
        yield (
            old,
            Rule.REPEATED_IDENTITY,
            f"the file holds {old.identity} more than once; {outcome}",
        )
    for old, candidates in m.ambiguous.items():
        if old in m.edited and old not in m.pairs:
            names = ", ".join(f"{r.path} {r.identity or ''}".rstrip() for r in candidates)
            yield (
                old,
                Rule.AMBIGUOUS,
                f"it may have been moved, but several are equally similar: {names}",
            )
