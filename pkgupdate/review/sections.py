"""What a review lists: each resource, and each file that is none, in which something happened."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Final

from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.package.changes import FileChange
from pkgupdate.package.comparison import Difference
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.printable import printable
from pkgupdate.report.brief import Names, resource_of
from pkgupdate.report.report import NAMES, Item, action

URGENT: Final = (Kind.COLLISION, Kind.WITHHELD, Kind.APPLIED, Kind.KEPT, Kind.AGREED)


@dataclass(frozen=True, slots=True)
class Section:
    """A resource, or a file that is none, in which something happened.

    number: names it on the page. state: of its most urgent decision, in the words of a report.
    """

    number: int
    name: str
    file: str
    new_path: str
    resource: str
    state: str
    items: tuple[Item, ...] = ()

    @property
    def is_open_to_yaml(self) -> bool:
        """Is it YAML, and coloured?"""
        return route_of(self.file) is not Route.PLAIN


def sections_of(items: Iterable[Item], changes: Iterable[FileChange]) -> list[Section]:
    """All that a report tells of, the most urgent first; last, files of which it says no more."""
    items = list(items)
    names = Names(items)
    found: list[Section] = []

    def place(item: Item) -> tuple[str, str]:
        decision = item.decision
        return decision.file, "" if is_kptfile(decision.file) else resource_of(decision)[1]

    for (file, resource), group in groupby(sorted(items, key=place), place):
        members = tuple(group)
        kinds = {item.decision.kind for item in members}
        urgent = next(kind for kind in URGENT if kind in kinds)
        new_path = next((i.decision.new_path for i in members if i.decision.new_path), "")
        name = names.of(members[0].decision)
        state = NAMES[urgent]
        found.append(Section(len(found), name, file, new_path, resource, state, members))
    urgency = [NAMES[kind] for kind in URGENT]
    found.sort(key=lambda section: urgency.index(section.state))
    told = {path for section in found for path in (section.file, section.new_path)}
    for change in changes:
        if change.path not in told:
            name = printable(change.path)
            found.append(Section(len(found), name, change.path, "", "", action(change)))
    return found


def sections_of_differences(differences: Sequence[Difference]) -> list[Section]:
    """The resources and files that differ; what became of them counts, not of their parts."""
    names = Names([Item.of(difference.place) for difference in differences])
    changes: dict[tuple[str, str], dict[str, Decision]] = {}
    for difference in differences:
        place = difference.place
        file = place.new_path or place.file
        change = "changed" if place.path else difference.change
        resource = "" if is_kptfile(file) else place.resource
        changes.setdefault((file, resource), {}).setdefault(change, place)
    return [
        Section(number, names.of(next(iter(found.values()))), file, "", resource, next(iter(found)))
        for number, ((file, resource), found) in enumerate(sorted(changes.items()))
    ]
