"""Handle submodules and symbolic links that leave the package. The merge follows neither."""

import os
import posixpath
from collections.abc import Iterable, Set

from pkgupdate.document.values import MISSING
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Allowed, Case, Restriction, note_decision, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.sources import FilteredTree, PackageVersions
from pkgupdate.package.tree import FileKind, Tree
from pkgupdate.secrets.printable import printable


def report_outside_links(changes: Iterable[FileChange]) -> list[Decision]:
    """Report each written link that points outside the package."""
    return [
        note_decision(
            Case(Place(change.path), subject=Subject.FILE),
            Rule.LINK,
            "this link points outside the package; it is not followed",
            result=target,
        )
        for change in changes
        if change.after is not None and change.after.kind is FileKind.LINK
        for target in [os.fsdecode(change.after.content)]
        if link_leaves_package(change.path, target)
    ]


def keep_links_inside(sides: Sides[Tree]) -> tuple[Sides[Tree], list[Decision]]:
    """Hide upstream's outside links that do not exist locally, and report the new ones."""
    original, upstream, local = sides
    incoming = {p for p in external_links(upstream) if local.entries.get(p) != upstream.entries[p]}
    never_created = external_links(original) - local.entries.keys()
    decisions = []
    for path in sorted(incoming):
        if original.entries.get(path) == upstream.entries[path]:
            continue
        target = printable(os.fsdecode(upstream.read(path)))
        case = Case(Place(path), subject=Subject.FILE, values=Sides(MISSING, target, MISSING))
        outcome = Outcome(Kind.APPLIED, Rule.LINK, "upstream")
        verdict = pick_winner(outcome, Policy(), case, Restriction(Allowed.NOTHING, Rule.LINK))
        note = f"this link to {target} leads out of the package; --allow-outside-links makes it"
        decisions.append(verdict.decision(note=note))
    hidden = Sides(incoming | never_created, incoming, incoming)
    return Sides(*map(_exclude_paths, sides, hidden, strict=True)), decisions


def without_uncreated_links(fetched: Tree, local: Tree) -> Tree:
    """Return a fetched tree without the outside links that the fetch did not create."""
    return _exclude_paths(fetched, external_links(fetched) - local.entries.keys())


def external_links(tree: Tree) -> set[str]:
    """Return the outside links. A Kptfile that is a link is rejected elsewhere."""
    return {
        path
        for path, entry in tree.entries.items()
        if entry.kind is FileKind.LINK
        and path != KPTFILE
        and link_leaves_package(path, os.fsdecode(tree.read(path)))
    }


def _exclude_paths(tree: Tree, paths: Set[str]) -> Tree:
    return FilteredTree(tree, lambda path: path not in paths) if paths else tree


def hide_submodules(sources: PackageVersions) -> list[Decision]:
    """Hide the submodules of both upstream versions, and report those of the new version."""
    for source in (sources.original, sources.upstream):
        entries = {path: source.entry(path) for path in source.paths}
        found = {p for p, e in entries.items() if e and e.kind is FileKind.SUBMODULE}
        source.hide_files(found.__contains__)
    return [submodule_note(path) for path in sorted(found)]


def submodule_note(path: str) -> Decision:
    """Report that an upstream submodule is not fetched."""
    note = "this is a Git submodule, which is not fetched"
    return note_decision(Case(Place(path), subject=Subject.FILE), Rule.SUBMODULE, note)


def link_leaves_package(path: str, target: str) -> bool:
    """Return whether a link target leaves the package, judging by its text alone."""
    if target.startswith("/"):
        return True
    resolved = posixpath.normpath(posixpath.join(posixpath.dirname(path), target))
    return resolved == ".." or resolved.startswith("../")
