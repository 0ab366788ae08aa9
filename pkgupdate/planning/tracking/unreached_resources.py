"""Name upstream's changes to resources that the team still has, but that no update reaches."""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from operator import attrgetter
from typing import Final

from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.comparison import has_all_changes
from pkgupdate.package.model.ownership import IGNORE_ATTRIBUTE
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.planning.tracking.definitions import (
    Definition,
    definitions_in_tree,
    match_definitions,
    may_define_resources,
)
from pkgupdate.planning.tracking.tracked_resources import TrackedResources
from pkgupdate.planning.tracking.whereabouts import Fate, Place
from pkgupdate.planning.trees import changed_paths
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

_MOVED: Final = (
    "{changes}, which you moved to {place}, where no update reaches {it}. "
    "Repeat the change there, or move {it} back to {home} before you update"
)
_MESSAGES: Final = {
    Fate.MOVED: _MOVED,
    Fate.GIVEN_AWAY: _MOVED,
    Fate.SUBSTITUTE: (
        "{changes}, which you have in {place}, outside the package. Repeat the change there, "
        f"or give an unrelated file the Git attribute `{IGNORE_ATTRIBUTE}`"
    ),
    Fate.UNKNOWN: (
        "{changes}, which you may have moved to {place}. Nothing is written there, because "
        "{doubt}. Repeat the change there, or move {it} back to {home} before you update"
    ),
}


def unreached_resource_notes(tracked: TrackedResources, policy: Policy) -> Iterator[NamedNote]:
    """Yield a note for each folder outside the package that lacks some of upstream's changes."""
    new_versions = _new_versions(tracked)
    groups: dict[tuple[str, Fate, str], list[tuple[Definition, Place]]] = defaultdict(list)
    for old, places in tracked.whereabouts(new_versions).items():
        for place in _likeliest(places):
            if _lacks_change(place.definition, old, new_versions[old], policy):
                folder = posixpath.dirname(place.definition.file)
                groups[folder, place.fate, place.doubt].append((old, place))
    site = tracked.package.site
    for (folder, fate, doubt), group in groups.items():
        olds = list(dict.fromkeys(old for old, _ in group))
        files = sorted({place.definition.file for _, place in group})
        text = _MESSAGES[fate].format(
            changes=_describe_changes(olds, new_versions),
            place=_listed(files),
            home=_listed(sorted({site.path(old.file) for old in olds})),
            it="it" if len(olds) == 1 else "them",
            doubt=doubt,
        )
        subject = posixpath.relpath(f"/{folder if files[1:] else files[0]}", f"/{site.folder}")
        yield NamedNote(Note.RESOURCE_IS_OUTSIDE, printable(text), subject=printable(subject))


def _new_versions(tracked: TrackedResources) -> dict[Definition, Definition | None]:
    """Return the missing resources that upstream changes; None for one that it removes."""
    changed = set(changed_paths(tracked.original, tracked.upstream))
    missing = [resource for resource in tracked.missing if resource.file in changed]
    if not missing:
        return {}
    olds = [resource for resource in tracked.resources if resource.file in changed]
    files = {*filter(may_define_resources, changed), *(old.file for old in olds)}
    news = definitions_in_tree(tracked.upstream, sorted(files))
    matches = match_definitions(olds, news, within=attrgetter("file"))
    taken = set(matches.values())
    unmatched = [old for old in olds if old not in matches]
    matches |= match_definitions(unmatched, [new for new in news if new not in taken])
    versions = {old: matches.get(old) for old in missing}
    return {old: new for old, new in versions.items() if not new or new.text_hash != old.text_hash}


def _likeliest(places: Sequence[Place]) -> list[Place]:
    """Once a resource is found, its namesakes do not matter."""
    moved = [place for place in places if place.fate in (Fate.MOVED, Fate.GIVEN_AWAY)]
    return moved or [place for place in places if place.fate is not Fate.OTHER_COPY]


def _lacks_change(
    local: Definition, old: Definition, new: Definition | None, policy: Policy
) -> bool:
    def as_tree(resource: Definition | None) -> Tree:
        return MemoryTree({old.file: resource.text.encode()} if resource else {})

    return not has_all_changes(Sides(as_tree(old), as_tree(new), as_tree(local)), policy)


def _describe_changes(
    olds: Sequence[Definition], new_versions: Mapping[Definition, Definition | None]
) -> str:
    names = defaultdict(list)
    for old in olds:
        verb = "changes" if new_versions[old] else "removes"
        names[verb].append(f"{old.identity.kind} `{old.identity.name}`")
    clauses = (f"{verb} {abbreviate_names(listed)}" for verb, listed in names.items())
    return f"upstream {' and '.join(clauses)}"


def _listed(paths: Sequence[str]) -> str:
    return abbreviate_names([f"`{path}`" for path in paths])
