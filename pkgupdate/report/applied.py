"""Summarize the applied changes in order of importance.

Each change is classified by topic, and identical changes to several resources share a line. A long
report counts routine changes by resource instead of listing them. Every decision is listed or
counted exactly once, so the sections add up to the total.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Final

from pkgupdate import profiles
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.report.alerts import rule_changes
from pkgupdate.report.brief import (
    ADDED,
    CHANGED,
    DELETED,
    Change,
    Name,
    embedded_key,
    field_name,
    importance_key,
    short_field_name,
)
from pkgupdate.report.display import count
from pkgupdate.report.effects import has_profile_field, is_crd
from pkgupdate.report.entries import Entry, Topic
from pkgupdate.report.grouping import Row, Section, group_repeats, group_title
from pkgupdate.report.image_steps import MANY_IMAGES, format_step_of, group_image_steps, step_in
from pkgupdate.report.message import COMMENTS
from pkgupdate.report.notation import PLAIN
from pkgupdate.report.report import Report

MAX_LINES: Final = 200
"""The most changes listed for removals, versions or permissions."""
_LONG: Final = 40
"""A report with more lines counts routine changes. Also the limit for the remaining topics."""
_SHORT: Final = 15
"""A report with up to this many lines has no topic headings."""
_MAX_PER_RESOURCE: Final = 10
"""The most changes of a selected topic that a long report lists for one resource."""
_MAX_FIELDS: Final = 3
_SELECTED: Final = (
    Topic.REMOVED_SETTINGS,
    Topic.SETTINGS,
    Topic.EXPOSURE,
    Topic.SCHEDULING,
    Topic.OTHER,
)
"""The topics of which a long report lists only the most important changes."""

type _Line = list[Entry]
"""The entries that share one line of the report."""


def applied_title(report: Report) -> str:
    """Return the heading above the applied changes."""
    return f"{'Would apply' if report.dry_run else 'Applied'} ({report.counts[Kind.APPLIED]})"


def applied_sections(changes: Sequence[Entry], limit: int | None = MAX_LINES) -> list[Section]:
    """Arrange the applied changes in sections; a short report has one, without a title.

    limit: the most lines in any section. None lists every change.
    """
    by_topic: dict[Topic, list[Entry]] = {topic: [] for topic in Topic}
    for entry in changes if limit is None else _with_common_image_steps(changes):
        by_topic[entry.topic].append(entry)
    for topic in (Topic.REMOVED, Topic.ADDED):
        by_topic[topic].sort(key=lambda entry: entry.name.text)
    by_topic[Topic.RULES].sort(key=lambda entry: entry.change.sign == CHANGED)
    lines = {
        topic: [] if topic is Topic.ROUTINE else list(_group_entries(entries))
        for topic, entries in by_topic.items()
    }
    if limit is None or sum(map(len, lines.values())) <= _LONG:  # otherwise they are only counted
        described = (entry.described() for entry in by_topic[Topic.ROUTINE])
        lines[Topic.ROUTINE] = list(_group_entries(described))
    length = sum(map(len, lines.values()))
    if length <= _SHORT:
        sections = [_make_section("", list(chain(*lines.values())))]
    elif limit is None or length <= min(limit, _LONG):
        sections = [_make_section(topic, lines[topic]) for topic in Topic]
    else:
        lower = min(limit, _LONG)
        rest: list[Entry] = []
        for topic in _SELECTED:
            lines[topic], left_out = _select_important_lines(by_topic[topic], lower)
            rest += left_out
        del lines[Topic.ROUTINE]
        sections = [
            _rules_section(by_topic[topic], lower)
            if topic is Topic.RULES
            else _make_section(
                topic, found, lower if topic in (Topic.ADDED, Topic.MOVED) else limit
            )
            for topic, found in lines.items()
        ]
        rest += by_topic[Topic.ROUTINE]
        sections.append(_count_by_resource("Remaining changes", rest, lower // 2))
    return [section for section in sections if section.total]


def _with_common_image_steps(entries: Sequence[Entry]) -> Iterator[Entry]:
    """Give many images that take one step, such as from 1.8 to 1.9, one shared change."""
    steps = group_image_steps((entry.decision for entry in entries), "")
    shared = {step: names for step, names in steps.items() if len(names) >= MANY_IMAGES}
    for entry in entries:
        if step := shared and step_in(entry.decision, shared):
            what = f"images {format_step_of(step, shared[step], PLAIN)}"
            change = Change(CHANGED, what, is_shared=True, is_image_step=True)
            yield entry._replace(topic=Topic.VERSIONS, change=change)
        else:
            yield entry


def with_common_names(entries: Iterable[Entry]) -> Iterator[Entry]:
    """Name equal changes of one key in a resource's embedded data the same, so that they group."""

    def grouping_key(numbered: tuple[int, Entry]) -> object:
        number, (_, name, change, decision, _) = numbered
        key = embedded_key(decision)
        return (name, decision.text, key, change._replace(what="")) if key else number

    for group in group_repeats(enumerate(entries), grouping_key):
        for _, entry in group:
            if len(group) == 1:
                yield entry
                continue
            decision = entry.decision
            text = short_field_name(decision._replace(path=decision.text or (), text=None))
            what = f"{embedded_key(decision)} in {text}"
            yield entry._replace(change=entry.change._replace(what=what))


def _group_entries(entries: Iterable[Entry]) -> Iterator[_Line]:
    """Group repeats within a resource, then identical changes across resources."""
    repeats: dict[tuple[Name, Change], _Line] = defaultdict(list)
    for entry in with_common_names(entries):
        repeats[entry.name, entry.change].append(entry)

    def grouping_key(line: _Line) -> tuple[object, ...]:
        topic, name, change, decision, _ = line[0]
        if topic in (Topic.ADDED, Topic.REMOVED):  # variant files repeat one resource
            return (
                change,
                len(line) if change.what else 0,
                (name.kind and line[0].resource_id) or name,
            )
        # Equal line counts do not make two changes identical.
        is_named = topic is not Topic.ROUTINE and decision.is_whole and change.is_counted
        return change, 0 if _is_shared(line) else len(line), name if is_named else ""

    return (list(chain(*group)) for group in group_repeats(repeats.values(), grouping_key))


def _is_shared(line: _Line) -> bool:
    """All decisions on a CRD share its summary."""
    return line[0].change.is_shared or is_crd(line[0].decision)


def _select_important_lines(
    entries: Iterable[Entry], limit: int
) -> tuple[list[_Line], list[Entry]]:
    """Select up to `limit` lines, and return them with the entries that were left out."""
    lines = _group_entries(
        entry._replace(change=entry.change._replace(old="", new=""))
        if entry.change.sign != CHANGED and has_profile_field("selector", entry.decision)
        else entry
        for entry in entries
    )
    shown: list[_Line] = []
    rest: list[Entry] = []
    used: Counter[tuple[Name, ...]] = Counter()
    for line in sorted(lines, key=_importance_rank):
        used[names := _entry_names(line)] += 1
        if len(shown) < limit and used[names] <= _MAX_PER_RESOURCE:
            shown.append(line)
        else:
            rest += line
    return shown, rest


def _importance_rank(line: _Line) -> tuple[int, ...]:
    """Sort runtime settings first, and multi-line text last."""
    change, decision = line[0].change, line[0].decision
    return (
        not has_profile_field("runtime", decision),
        decision.is_whole or (isinstance(decision.result, str) and "\n" in decision.result),
        len(line) == 1,
        (DELETED, CHANGED, ADDED).index(change.sign),
    )


def _entry_names(entries: Iterable[Entry]) -> tuple[Name, ...]:
    return tuple(dict.fromkeys(entry.name for entry in entries))


def _line_importance(line: _Line) -> tuple[bool, bool]:
    return min(importance_key(entry.decision) for entry in line)


def _make_section(title: str, lines: Sequence[_Line], limit: int | None = None) -> Section:
    if limit is not None and len(lines) > limit:
        lines = sorted(lines, key=_line_importance)
    by_names: dict[tuple[Name, ...], list[Change | str]] = defaultdict(list)
    for line in lines[:limit]:
        names, change = _entry_names(line), line[0].change
        # A resource that a file has twice is named once.
        if (repeats := len(line) // len(names)) > 1 and change.what and not _is_shared(line):
            change = change._replace(what=f"{repeats} × {change.what}")
        by_names[names] += _lines_of(change, len(line), len(names))
    rows = [Row(names, tuple(changes)) for names, changes in by_names.items()]
    total = sum(map(len, lines))
    return Section(title, rows, total, total - sum(map(len, lines[:limit])))


def _lines_of(change: Change, decisions: int, resources: int) -> Sequence[Change | str]:
    if change.is_shared and change.grants:
        return change.grants
    if change.is_image_step and decisions > resources:
        return [f"{decisions} changes: {change.what}"]
    return [change]


def _rules_section(entries: Sequence[Entry], limit: int) -> Section:
    by_name: dict[str, list[Decision]] = defaultdict(list)
    for entry in entries:
        by_name[entry.name._replace(kind="").text].append(entry.decision)
    groups = [*by_name.items()]
    rows = [
        Row.titled(name, (change.as_change() for change in rule_changes(found)))
        for name, found in groups[:limit]
    ]
    return Section(Topic.RULES, rows, len(entries), sum(len(found) for _, found in groups[limit:]))


def _count_by_resource(title: str, entries: Sequence[Entry], limit: int) -> Section:
    """Count changes by resource. Resources in which the same fields changed share a row."""
    fields: dict[Name, Counter[str]] = defaultdict(Counter)
    for entry in entries:
        fields[entry.name][_change_category(entry.decision)] += 1
    counted: list[tuple[int, Row]] = []
    for names in group_repeats(fields, lambda name: frozenset(fields[name])):
        total = sum(fields[name].total() for name in names)
        common = [field for field, _ in fields[names[0]].most_common()]
        listed = ", ".join(common[:_MAX_FIELDS]) + (", …" if common[_MAX_FIELDS:] else "")
        counted.append(
            (total, Row.titled(group_title(names), (f"{count(total, 'change')}: {listed}",)))
        )
    counted.sort(key=lambda pair: -pair[0])
    omitted = sum(total for total, _ in counted[limit:])
    return Section(
        title, [row for _, row in counted[:limit]], len(entries), omitted, only_counts=True
    )


def _change_category(decision: Decision) -> str:
    """Name the part of a resource that a counted change affects."""
    if decision.subject in COMMENTS:
        return "comments"
    if is_crd(decision) and decision.path[:1] != ("metadata",):
        return "schema"
    broad = profiles.names("reports", "broad") + profiles.names("reports", "selector")
    found = next((name for name in broad if name in decision.path), "")
    return found or field_name(decision.path) or "content"
