"""What leads out of the package, links and submodules: never followed, but said.

A link that leads out is not made, unless somebody wants it.
"""

from __future__ import annotations

import os
import posixpath
from collections.abc import Iterable, Set

from pkgupdate.document.values import MISSING
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Allowed, Case, Restriction, judge, remark
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome
from pkgupdate.package.changes import FileChange
from pkgupdate.package.load.sources import FilteredTree, Sources
from pkgupdate.package.tree import FileKind, Tree
from pkgupdate.printable import printable


def outside_links(changes: Iterable[FileChange]) -> list[Decision]:
    """A note for every link that arrives and points outside."""
    return [
        remark(
            Case(Place(change.path), subject=Subject.FILE),
            Rule.LINK,
            "this link points outside the package; it is not followed",
            result=target,
        )
        for change in changes
        if change.after is not None and change.after.kind is FileKind.LINK
        for target in [os.fsdecode(change.after.content)]
        if leads_outside(change.path, target)
    ]


def keep_links_inside(sides: Sides[Tree]) -> tuple[Sides[Tree], list[Decision]]:
    """The sides without the places where upstream has a link that leads out and is not here.

    What the local package has there stays. There is a decision for each link that is new.
    """
    original, upstream, local = sides
    arriving = {p for p in _outside(upstream) if local.entries.get(p) != upstream.entries[p]}
    never_made = _outside(original) - local.entries.keys()
    decisions = []
    for path in sorted(arriving):
        if original.entries.get(path) == upstream.entries[path]:
            continue
        target = printable(os.fsdecode(upstream.read(path)))
        case = Case(Place(path), subject=Subject.FILE, values=Sides(MISSING, target, MISSING))
        arrives = Outcome(Kind.APPLIED, Rule.LINK, "upstream")
        verdict = judge(arrives, Policy(), case, Restriction(Allowed.NOTHING, Rule.LINK))
        note = f"this link to {target} leads out of the package; --allow-outside-links makes it"
        decisions.append(verdict.decision(note=note))
    hidden = Sides(arriving | never_made, arriving, arriving)
    return Sides(*map(_but, sides, hidden)), decisions


def as_made(fetched: Tree, local: Tree) -> Tree:
    """What a fetch made of upstream's files: all but links that lead out, if they are not here."""
    return _but(fetched, _outside(fetched) - local.entries.keys())


def _outside(tree: Tree) -> set[str]:
    """The links that lead out; a Kptfile that is a link is refused elsewhere, wherever it leads."""
    return {
        path
        for path, entry in tree.entries.items()
        if entry.kind is FileKind.LINK
        and path != KPTFILE
        and leads_outside(path, os.fsdecode(tree.read(path)))
    }


def _but(tree: Tree, paths: Set[str]) -> Tree:
    return FilteredTree(tree, lambda path: path not in paths) if paths else tree


def leave_submodules(sources: Sources) -> list[Decision]:
    """Hide the submodules of both upstream versions, and name those of the new one."""
    for source in (sources.original, sources.upstream):
        entries = {path: source.entry(path) for path in source.paths}
        found = {p for p, e in entries.items() if e and e.kind is FileKind.SUBMODULE}
        source.hide(found.__contains__)
    return [submodule_note(path) for path in sorted(found)]


def submodule_note(path: str) -> Decision:
    """A note for a submodule that upstream has."""
    note = "this is a Git submodule, which is not fetched"
    return remark(Case(Place(path), subject=Subject.FILE), Rule.SUBMODULE, note)


def leads_outside(path: str, target: str) -> bool:
    """Does a link at `path` with this target leave the package (by its text alone)?"""
    if target.startswith("/"):
        return True
    resolved = posixpath.normpath(posixpath.join(posixpath.dirname(path), target))
    return resolved == ".." or resolved.startswith("../")
