"""Group resources that have the same change, collision or note."""

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from pkgupdate.merge.decisions import Kind, Then
from pkgupdate.references.importance import is_workload
from pkgupdate.report.brief import (
    Change,
    Name,
    Names,
    describe_decision,
    embedded_key,
    importance_key,
    note_items,
    short_field_name,
)
from pkgupdate.report.collided import (
    collision_explanation,
    compared_values,
    differs_only_in_hidden_values,
    has_values,
)
from pkgupdate.report.display import count
from pkgupdate.report.message import origin_text
from pkgupdate.report.report import Item, Report
from pkgupdate.secrets.printable import printable

_MIN_GROUP: Final = 3
_MAX_SENTENCES: Final = 30


class Row(NamedTuple):
    """Changes or sentences that apply to each of the named resources or files."""

    names: tuple[Name, ...]
    lines: tuple[Change | str, ...]

    @classmethod
    def titled(cls, title: str, lines: Iterable[Change | str]) -> Row:
        """Return a row that has a title instead of members."""
        return cls((Name("", title),), tuple(lines))

    @property
    def add_or_remove_sign(self) -> str:
        """``+`` or ``-`` if the row only adds or removes its resource, otherwise empty."""
        first, *rest = self.lines
        return "" if rest or isinstance(first, str) or first.what else first.sign


class Section(NamedTuple):
    """A titled table. `total` counts its decisions, including the `omitted` ones."""

    title: str
    rows: Sequence[Row]
    total: int
    omitted: int = 0
    only_counts: bool = False

    @property
    def heading(self) -> str:
        """The title with the total."""
        return f"{self.title} ({self.total})"


def group_repeats[T](members: Iterable[T], key: Callable[[T], Hashable]) -> Iterator[list[T]]:
    """Yield groups of three or more members with equal keys, and the rest singly, in order."""
    keyed = [(key(member), member) for member in members]
    by_key: dict[Hashable, list[T]] = defaultdict(list)
    for value, member in keyed:
        by_key[value].append(member)
    for value, member in keyed:
        if value in by_key:
            yield by_key.pop(value) if len(by_key[value]) >= _MIN_GROUP else [member]


def group_title(names: Sequence[Name]) -> str:
    """Return ``Deployment web``, ``3 × Deployment`` or ``3 resources``."""
    if len(names) == 1:
        return names[0].text
    if shared := _shared_part(names).text:
        return f"{len(names)} × {shared}"
    return count(len(names), "resource" if any(name.kind for name in names) else "file")


def member_names(names: Sequence[Name]) -> list[str]:
    """Return the names without the part that `group_title` shows, workloads first."""
    shared = _shared_part(names)
    if shared.name or not any(name.name for name in names):  # a kustomization has no name
        return [name.file for name in names]
    ordered = sorted(names, key=lambda name: not is_workload(name.kind))
    return [(name._replace(kind="") if shared.kind else name).text for name in ordered]


def _shared_part(names: Sequence[Name]) -> Name:
    """Return the kind if all have the same, and then also the name."""
    first = names[0]
    if any(name.kind != first.kind for name in names):
        return Name("", "")
    return Name(first.kind, first.name if all(name.name == first.name for name in names) else "")


def group_collisions(items: Iterable[Item]) -> list[list[Item]]:
    """Group collisions that have the same field, values and outcome.

    In embedded data, the field's last key suffices: a dashboard repeats it in every panel.
    """

    def grouping_key(item: Item) -> str:
        decision = item.decision
        values = compared_values(item) if has_values(decision) else ()
        is_visible = bool(values) and not differs_only_in_hidden_values(decision)
        key = embedded_key(decision) if is_visible else ""
        about = (
            (key, "") if key else ("", short_field_name(decision)),
            collision_explanation(item),
            origin_text(decision.origin),
        )
        return repr((about, values))

    return list(group_repeats(items, grouping_key))


def collision_location(group: Sequence[Item], names: Names) -> tuple[tuple[Name, ...], str]:
    """Return the resources of a group of collisions, and the name of their field."""
    members = tuple(dict.fromkeys(names.name_of(item.decision) for item in group))
    decision = group[0].decision
    if not decision.path:
        return members, ""
    if len({short_field_name(item.decision) for item in group}) == 1:
        return members, short_field_name(decision)
    return members, f"{embedded_key(decision)} in {len(group)} places"


def withheld_and_note_sections(report: Report, names: Names) -> Iterator[Section]:
    """Yield the sections for withheld changes and for notes, unless they are empty."""
    if withheld := report.items_of_kind(Kind.WITHHELD):
        yield _description_section("Not taken from upstream", withheld, names)
    if notes := list(note_items(report)):
        yield _description_section("Notes", notes, names)


def _description_section(title: str, items: Sequence[Item], names: Names) -> Section:
    """Describe each item in a sentence. Changes that a policy rule skips are only counted."""
    described = []
    skipped: Counter[str] = Counter()
    for item in items:
        ruling = item.decision.ruling
        if ruling and ruling.then is Then.SKIP:
            skipped[printable(ruling.name)] += 1
        else:
            described.append(item)
    if len(described) > _MAX_SENTENCES:
        described.sort(key=lambda item: importance_key(item.decision))
    by_name: dict[Name, list[str]] = defaultdict(list)
    for item in described:
        by_name[names.name_of(item.decision)].append(describe_decision(item))
    rows, room, omitted = [], _MAX_SENTENCES, 0
    for group in group_repeats(by_name, lambda name: tuple(by_name[name])):
        sentences = by_name[group[0]]
        if shown := tuple(sentences[:room]):
            rows.append(Row(tuple(group), shown))
        room -= len(shown)
        omitted += (len(sentences) - len(shown)) * len(group)
    for rule, number in skipped.items():
        rows.append(Row.titled(count(number, "change"), (f"skipped by {rule}",)))
    return Section(title, rows, len(items), omitted)
