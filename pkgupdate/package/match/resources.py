"""Match the resources of three versions: each side to the original, then the additions."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import product
from typing import Final, NamedTuple

from pkgupdate.matching.engine import Evidence, Pass
from pkgupdate.matching.thresholds import MAX_RENAME_PAIRS
from pkgupdate.merge.decisions import Decision, Place, Rule, Subject
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.rules.setter_patterns import MARK
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.normalize import has_same_data, is_unchanged
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.match.files import NO_RENAMES, RenamedFiles
from pkgupdate.package.match.namesakes import NameEvidence
from pkgupdate.package.match.resource_passes import (
    ADDITION_PASSES,
    MOVE_PASSES,
    NAME_PASSES,
    Renames,
    ResourceMatcher,
    ResourcePass,
    are_similar,
)
from pkgupdate.package.match.surroundings import Finder, group_resources
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.sources import PackageVersion, PackageVersions

type Unit = Sides[Resource | None]
"""The three versions of one resource."""
type _SettersOf = Callable[[str], Sequence[Setters]]
_NO_PATHS: Final[Sides[Mapping[str, str]]] = Sides({}, {}, {})
_NONE_RENAMED: Final = Sides(NO_RENAMES, NO_RENAMES, NO_RENAMES)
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
    renamed: Sides[RenamedFiles] = _NONE_RENAMED,
    is_protected: Callable[[Resource], bool] = lambda resource: False,
) -> ResourceMatching:
    """Group the versions of each resource. See `ResourceMatcher` for most arguments.

    setters: returns the setter values that apply to a local file.
    is_protected: a protection is at stake like a local edit, so it counts as one.
    """

    def make_matcher(side: int) -> ResourceMatcher:
        files = (sources.original, sources[side]) if sources else ()
        versions = resources.original, resources[side]
        return ResourceMatcher(
            *versions,
            finder,
            files,
            config_paths[side],
            renames=renames,
            is_upstream=side == 1,
            renamed=renamed[side],
        ).run_passes(NAME_PASSES)

    upstream, local = make_matcher(1), make_matcher(2)

    def is_changed_locally(old: Resource) -> bool:
        return (
            _is_changed(old, local, setters) or is_protected(old) or is_protected(local.pairs[old])
        )

    def is_changed_upstream(old: Resource) -> bool:
        return _is_changed(old, upstream, _no_setters)

    upstream.edited = set(filter(is_changed_locally, upstream.removed_items()))
    upstream.run_passes(MOVE_PASSES)
    local.edited = set(filter(is_changed_upstream, local.removed_items()))
    for old in local.run_passes(MOVE_PASSES).removed_items():
        is_changed = old in local.edited or upstream.pairs[old].path != old.path
        # Where the rest of a removed file went decides where its entry and its additions go.
        is_file_gone = sources is not None and old.path not in sources.local.paths
        if old.is_named and (is_changed or is_file_gone):
            _search_for_moved_resource(local, old)
    if renames == "position" and any(m.edited - m.pairs.keys() for m in (upstream, local)):
        from pkgupdate.package.match.position import match_by_position

        match_by_position(upstream, local)
    arriving = [r.with_setters_substituted(setters(r.path)) for r in upstream.added_items()]
    added = _match_additions(arriving, upstream, local)
    guesses = {
        m.pairs[old]: m.evidence[old]
        for m, carries_change in ((upstream, is_changed_locally), (local, is_changed_upstream))
        for old in m.heuristic_matches()
        if carries_change(old)
    }
    return _build_matching(upstream, local, added)._replace(guesses=guesses)


def match_two_versions(
    old: Sequence[Resource],
    new: Sequence[Resource],
    finder: Finder,
    sources: Sequence[PackageVersion],
    renamed: RenamedFiles,
) -> ResourceMatcher:
    """Match two versions, as strictly as if every resource had edits to carry."""
    matcher = ResourceMatcher(old, new, finder, sources, renamed=renamed)
    matcher.edited = set(old)
    return matcher.run_passes(NAME_PASSES + MOVE_PASSES)


def _match_additions(
    arriving: list[Resource], upstream: ResourceMatcher, local: ResourceMatcher
) -> ResourceMatcher:
    """Match what both sides added to one file, or to one folder."""
    added = ResourceMatcher(arriving, local.added_items(), local.finder)
    added.original_paths = upstream.original_paths | local.original_paths
    added.run_passes(ADDITION_PASSES)
    names = NameEvidence(upstream.names.after, local.names.after)
    in_merged_files = group_resources(added.added_items(), _name_in_folder)
    pairs: list[tuple[Resource, Resource]] = []
    for news in group_resources(added.removed_items(), _name_in_folder).values():
        identity, folder = news[0].identity, news[0].directory
        if not (identity and identity.is_named):
            continue
        owns = in_merged_files[folder, identity] or _unclaimed_resources(local, identity, folder)
        if len(news) * len(owns) <= MAX_RENAME_PAIRS:
            pairs += (pair for pair in product(news, owns) if _are_one_addition(names, *pair))
    added.accept_pairs(_FOUND, pairs)
    return added


def _name_in_folder(resource: Resource) -> tuple[str, Identity | None]:
    return resource.directory, resource.identity


def _are_one_addition(names: NameEvidence, new: Resource, own: Resource) -> bool:
    """Patches in different files are two, and so are two alternatives to a shared resource."""
    if names.involves_patch(new, own):
        return False
    folder = new.directory
    return names.before.is_only_object(new, folder) or names.after.is_only_object(own, folder)


def _unclaimed_resources(
    local: ResourceMatcher, identity: Identity, directory: str | None = None
) -> list[Resource]:
    """Search the local files outside the merge for resources that continue no other one."""

    def came_with_its_file(resource: Resource) -> bool:
        path = local.file_of(resource)
        if path == resource.path:
            return False
        identities = {old.identity for old in file_documents(local.sources[0], path)}
        return not identities.isdisjoint((resource.identity, resource.fetched_identity))

    resources = local.finder.find_by_identity(identity, directory)
    return [r for r in resources if r not in local.taken and not came_with_its_file(r)]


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
        namesakes = _unclaimed_resources(local, identity)
        near = [r for r in namesakes if r.directory == old.directory]
        far = [r for r in namesakes if r not in near and are_similar(old, r)]
        for candidates in (near, far):
            declared = [r for r in candidates if r.identity != identity]  # by a merge comment
            is_declared = len(candidates) == len(declared) == 1
            if is_declared and not local.names.involves_patch(old, declared[0]):
                local.accept_pairs(step, [(old, declared[0])])
            elif candidates:
                local.accept_pairs(step, local.names.pairs_among(local, [old], candidates))


def _build_matching(
    upstream: ResourceMatcher, local: ResourceMatcher, added: ResourceMatcher
) -> ResourceMatching:
    units: list[Unit] = [Sides(r, upstream.pairs.get(r), local.pairs.get(r)) for r in local.old]
    units += (Sides(None, r, added.pairs.get(r)) for r in added.old)
    units += (Sides(None, None, r) for r in added.added_items())
    _check_matched_once(units)
    notes: dict[tuple[Place, Rule], Decision] = {}
    for m in (upstream, local, added):
        for resource, rule, text in _ambiguous_match_notes(m):
            place = Place(resource.path, str(resource.identity or ""))
            notes.setdefault(
                (place, rule), note_decision(Case(place, subject=Subject.RESOURCE), rule, text)
            )
    return ResourceMatching(units, list(notes.values()), {})


def _check_matched_once(units: Sequence[Unit]) -> None:
    """Stop before a bug in a pass lets one result of a document overwrite another."""
    for side, resources in zip(Sides._fields, zip(*units, strict=True), strict=False):
        counts = Counter((r.path, r.index) for r in resources if r)
        for (path, index), count in counts.items():
            if count > 1:
                raise AssertionError(f"the {side} document {index + 1} of {path} is matched twice")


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
