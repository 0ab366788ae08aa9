"""What may have taken the place of a resource that is gone, where the other side changed it.

Nothing is carried over to it, but a person may want to, and is told.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Final

from pkgupdate.merge.decisions import Decision, Place, Rule, Subject
from pkgupdate.merge.judge import Case, remark
from pkgupdate.package.combine.resources import Merged
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import LocalFinder
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.similarity import THRESHOLD, line_marks, similarity

_FEW: Final = 3
"""Of more new resources in one file, none is named as the one in the place of an old one."""

_New = dict[tuple[str, ...] | str, list[Resource]]
"""New resources by namespace and name, and by the path of their file; settings by none."""


def decisions_of(merged: Sequence[Merged], finder: LocalFinder) -> list[Decision]:
    """All decisions about these resources.

    Where one side deleted what the other changed, a note names the likely successor: the changes
    are not carried over, but a person may want to.

    finder: knows what is new in all other files.
    """
    new = [m.unit for m in merged if m.unit.original is None]
    arrived = [unit.upstream for unit in new if unit.upstream and not unit.local]
    made_here = [unit.local for unit in new if unit.local and not unit.upstream]
    rules = {decision.rule for m in merged for decision in m.decisions if not decision.path}
    there: _New = {}
    here: _New = {}
    if Rule.DELETE_EDIT in rules:
        there = _by_name_and_file([*arrived, *finder.added_there()])
    if Rule.EDIT_DELETE in rules:
        here = _by_name_and_file([*made_here, *finder.added_here()])
    found: list[Decision] = []
    for item in merged:
        for decision in item.decisions:
            note = ""
            if decision.rule is Rule.DELETE_EDIT and not decision.path:
                where = "upstream, without local changes"
                note = _successor(item.unit, there, where, finder.is_for_others)
            elif decision.rule is Rule.EDIT_DELETE and not decision.path:
                where = "here, without upstream's changes"
                is_for_others = partial(finder.is_for_others, is_here=True)
                note = _successor(item.unit, here, where, is_for_others)
            notes = "; ".join(filter(None, (decision.note, note)))
            found.append(decision._replace(note=notes))
    return found


def coming_back(units: Sequence[Unit], finder: LocalFinder) -> Iterator[Decision]:
    """Say which new settings of upstream's may be old ones that are gone here.

    Upstream gave them another name, and changed them, so that they arrive like any others.
    """
    gone = [
        unit
        for unit in units
        if unit.original and not (unit.original.identity or unit.original.part.is_empty)
        if not unit.upstream and not unit.local
    ]
    if not gone:
        return
    arrived = [
        unit.upstream for unit in units if unit.upstream and not (unit.original or unit.local)
    ]
    new = _by_name_and_file([*arrived, *finder.added_there()])
    for unit in gone:
        assert unit.original
        if note := _successor(unit, new, "upstream, though it is gone here", finder.is_for_others):
            case = Case(Place(unit.original.path), subject=Subject.RESOURCE)
            yield remark(case, Rule.AMBIGUOUS, note)


def _by_name_and_file(new: Sequence[Resource]) -> _New:
    found: _New = defaultdict(list)
    for resource in new:
        if resource.identity:
            found[resource.identity[2:]].append(resource)
            found[resource.path].append(resource)
        elif not resource.part.is_empty:
            found[()].append(resource)
    return found


def _successor(
    unit: Unit, new: _New, where: str, is_for_others: Callable[[Resource, Resource], bool]
) -> str:
    """A note on new resources that may be in the place of the old one; '' without any.

    One is called the same, but may be another one; or it is much the same,
    but of another kind, or has another name in the file of the old one. So are settings that may be
    a variant of the old ones.

    is_for_others: tells whether a new one has its place in another package.
    """
    old = unit.original
    if old is None:
        return ""
    if old.identity is None:
        alike = ((_likeness(old, r), r.path) for r in new.get((), ()))
        likeness, path = max(alike, default=(0, ""))
        return f"{path} may have taken its place {where}" if likeness >= THRESHOLD else ""
    of_its_name = [r for r in new.get(old.identity[2:], ()) if not is_for_others(old, r)]
    namesakes = [r for r in of_its_name if old.identity.is_named and r.identity == old.identity]
    if namesakes:
        closest = max(namesakes, key=lambda r: similarity(old.marks, r.marks))
        is_other = similarity(old.marks, closest.marks) < THRESHOLD
        why = "is too different to be merged with it" if is_other else "may be another one"
        return f"the new one in {closest.path} {why}"
    kind = old.identity[:2]
    of_other_kind = [
        r
        for r in of_its_name
        if r.identity and r.identity[:2] != kind
        if old.identity.is_named or r.directory == old.directory
    ]
    in_place = [r for r in new.get(old.path, ()) if r.identity and r.identity[:2] == kind]
    successors = [
        str(resource.identity)
        for resource in [*of_other_kind, *(in_place if len(in_place) <= _FEW else ())]
        if similarity(old.marks, resource.marks) >= THRESHOLD
    ]
    names = " or ".join(dict.fromkeys(successors))
    return f"{names} may have taken its place {where}" if names else ""


def _likeness(old: Resource, new: Resource) -> float:
    """How alike settings are, also if a key around most of them has another name."""
    lines = (line_marks(resource.part.text) for resource in (old, new))
    return max(similarity(old.marks, new.marks), similarity(*lines))
