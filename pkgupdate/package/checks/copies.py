"""Copies that were made here of files that moved, and that upstream's changes do not reach.

A file goes on as one other file: where a folder became two, only one gets upstream's changes. A
person may want them in the other one, too, and is told.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping

from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Case, remark
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.resource_index import resources_of
from pkgupdate.package.load.sources import Source, Sources, old_path
from pkgupdate.package.match.files import Successors
from pkgupdate.package.match.paths import are_variants
from pkgupdate.package.similarity import THRESHOLD, similarity


def remarks_on_copies(
    decisions: Iterable[Decision], sources: Sources, folders: Mapping[str, str], here: Successors
) -> Iterator[Decision]:
    """Name the copies, at each file that moved here and got changes of upstream's.

    folders: new names of those that were renamed here, as both versions of upstream have them.
    here: where the files of the original are now.
    """
    original, upstream, local = sources
    files = {path for path in local.paths if route_of(path) is Route.RESOURCES}
    new = files - original.paths - upstream.paths
    reached = {decision.file for decision in decisions if decision.kind is Kind.APPLIED}
    moved = {path for path in reached & files if path in new or old_path(path, folders) != path}
    variants: Mapping[tuple[str, str], list[str]] = defaultdict(list)
    for path in sorted(new - reached) if moved else ():
        for place in _around_each_name(path):
            variants[place].append(path)
    for path in sorted(moved):
        copies = [
            other
            for place in _around_each_name(path)
            for other in variants.get(place, ())
            if are_variants(path, other)
            and _are_alike(local, path, other)
            and not any(other in successors for successors in here.files.values())
        ]
        if copies:
            note = f"upstream's changes do not reach what may be a copy of it: {', '.join(copies)}"
            yield remark(Case(Place(path), subject=Subject.RESOURCE), Rule.AMBIGUOUS, note)


def _around_each_name(path: str) -> Iterator[tuple[str, str]]:
    """What is before and behind each name in a path; variants have one of these in common."""
    names = path.split("/")
    return (("/".join(names[:i]), "/".join(names[i + 1 :])) for i in range(len(names)))


def _are_alike(source: Source, path: str, other: str) -> bool:
    """Do two files hold much the same under one name, in whatever namespaces?"""
    marks, others = (
        {
            r.identity and r.identity.renamed("", r.identity.name): r.marks
            for r in resources_of(source, file)
            if not r.part.is_empty
        }
        for file in (path, other)
    )
    return any(
        similarity(marks[known], others[known]) >= THRESHOLD
        for known in marks.keys() & others.keys()
    )
