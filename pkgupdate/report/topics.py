"""The summary of an update's changes by topic, which the terminal and Markdown both print.

It has every change that is not routine. Each of the two decides how much it has room for.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from pkgupdate.references.importance import is_workload
from pkgupdate.report.applied import with_common_names
from pkgupdate.report.brief import Name, short_kind_and_name
from pkgupdate.report.content_summary import CrdAspect
from pkgupdate.report.display import count
from pkgupdate.report.effects import has_profile_field, is_crd, is_long_text
from pkgupdate.report.entries import RBAC_KINDS, Entry, Topic
from pkgupdate.report.image_steps import format_image_steps, group_image_steps, image_step
from pkgupdate.report.message import DOCUMENT
from pkgupdate.report.notation import Notation
from pkgupdate.report.phrases import Phrase, resource_phrases, routine_category, rule_phrases
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

_LESSER_ASPECTS: Final = {
    CrdAspect.DEPRECATED_FIELDS.value,
    CrdAspect.NARROWED_FIELDS.value,
    CrdAspect.BREAKING_SETTING.value,
}
_MAX_NAMED: Final = 2
_MAX_CATEGORIES: Final = 4
_LEADING_WORKLOADS: Final = 3


class TopicRow(NamedTuple):
    """Changes that each of some resources has. Without a title, each phrase has its own subject."""

    title: str
    phrases: Sequence[Phrase]
    resources: int = 1


class RoutineChanges(NamedTuple):
    """crds: how many gain fields, in words. rest: the other changes in words, and their number."""

    crds: str
    rest: str
    rest_count: int


class TopicSummary(NamedTuple):
    """The topics that have any change, most important first."""

    rows: dict[Topic, list[TopicRow]]
    routine: RoutineChanges


def summarize_by_topic(entries: Iterable[Entry], notation: Notation, release: str) -> TopicSummary:
    """Word the entries. release: the new version, whose own images come first."""
    by_topic: dict[Topic, list[Entry]] = {topic: [] for topic in Topic}
    for entry in entries:
        by_topic[Topic.VERSIONS if image_step(entry.decision) else entry.topic].append(entry)
    granting = [entry for entry in by_topic[Topic.ADDED] if entry.change.grants]
    by_topic[Topic.PERMISSIONS] += [entry._replace(topic=Topic.PERMISSIONS) for entry in granting]
    routine = _routine_changes(by_topic.pop(Topic.ROUTINE), notation)
    rows = {topic: _rows(topic, its, notation, release) for topic, its in by_topic.items() if its}
    return TopicSummary(rows, routine)


def _rows(
    topic: Topic, entries: Sequence[Entry], notation: Notation, release: str
) -> list[TopicRow]:
    """Return the phrases by the resources that they apply to. Equal changes appear once."""
    if topic in (Topic.REMOVED, Topic.ADDED):
        ordered = sorted(entries, key=lambda e: not is_workload(_name(e).kind))
        phrases = list(dict.fromkeys(_name_phrase(entry, notation) for entry in ordered))
        if topic is Topic.ADDED:
            # A summary shows gains first, so bindings would otherwise crowd out a new DaemonSet.
            workloads = {_name(entry) for entry in entries if is_workload(_name(entry).kind)}
            for position in range(min(len(workloads), _LEADING_WORKLOADS)):
                phrases[position] = phrases[position]._replace(is_gain=True)
        return [TopicRow("", phrases)]
    if topic is Topic.RULES:
        return [TopicRow("", rule_phrases(entries, notation))]
    rows = []
    if steps := group_image_steps((entry.decision for entry in entries), release):
        rows.append(TopicRow("", [Phrase("", t) for t in format_image_steps(steps, notation)]))
    by_name: dict[Name, list[Entry]] = defaultdict(list)
    for entry in sorted(with_common_names(entries), key=_rank):
        if not image_step(entry.decision):
            by_name[_name(entry)].append(entry)
    names_by_phrase: dict[Phrase, dict[Name, None]] = defaultdict(dict)
    for name, its_entries in by_name.items():
        for phrase in resource_phrases(its_entries, notation):
            names_by_phrase[phrase][name] = None
    phrases_by_names: dict[tuple[Name, ...], list[Phrase]] = defaultdict(list)
    for phrase, having in names_by_phrase.items():
        phrases_by_names[tuple(having)].append(phrase)
    for names, phrases in phrases_by_names.items():
        rows.append(TopicRow(notation.name(_name_resources(names)), phrases, len(names)))
    return rows


def _name_phrase(entry: Entry, notation: Notation) -> Phrase:
    name = _name(entry)
    if name.kind and name.name:
        is_rbac = entry.topic is Topic.ADDED and name.kind in RBAC_KINDS
        is_gain = is_rbac and not entry.change.grants  # those are under "Permissions"
        return Phrase(f"{notation.text(name.kind)} ", notation.code(name.name), is_gain)
    head = "a document of " if entry.decision.note == DOCUMENT else ""
    return Phrase(head, notation.code(name.text), entry.change.has_rbac)


def _rank(entry: Entry) -> tuple[bool, ...]:
    """Put what a CRD loses, ports and what a process reads first; labels and dashboards last."""
    aspects = {change.aspect for change in entry.change.crd_changes if change.is_notable}
    only_narrows = entry.topic is Topic.SCHEMAS and aspects <= _LESSER_ASPECTS
    is_runtime = has_profile_field("runtime", entry.decision)
    is_port = "ports" in entry.decision.path
    return (
        is_long_text(entry.decision),
        "labels" in entry.decision.path,
        only_narrows,
        not is_port,
        not is_runtime,
        not entry.change.old,
    )


def _name(entry: Entry) -> Name:
    """Leave out the file and the namespace, so that variants of one resource count once."""
    if not entry.name.kind:
        return entry.name
    kind, name = short_kind_and_name(entry.resource_id)
    # Only its file identifies a kustomization.
    return Name(kind, name) if name else Name("", printable(entry.decision.file))


def _workloads_first(names: Iterable[Name]) -> list[Name]:
    return sorted(names, key=lambda name: not is_workload(name.kind))


def _name_resources(names: Sequence[Name]) -> str:
    texts = [name.text for name in _workloads_first(names)]
    return abbreviate_names(texts, most=_MAX_NAMED if len(names) <= _MAX_NAMED else 1)


def _routine_changes(entries: Sequence[Entry], notation: Notation) -> RoutineChanges:
    crds = [entry.described() for entry in entries if is_crd(entry.decision)]
    grown = {_name(entry) for entry in crds if _gains_fields(entry)}
    about_crds = f"{count(len(grown), 'CRD gains', 'CRDs gain')} fields" if grown else ""
    others = [entry for entry in entries if _name(entry) not in grown]
    if not others:
        return RoutineChanges(about_crds, "", 0)
    categories = [name for name, _ in Counter(map(routine_category, others)).most_common()]
    listed = notation.text(abbreviate_names(categories, most=_MAX_CATEGORIES))
    resources = count(len(set(map(_name, others))), "resource")
    return RoutineChanges(about_crds, f"{listed} in {resources}", len(others))


def _gains_fields(entry: Entry) -> bool:
    return any(change.aspect == CrdAspect.NEW_FIELDS for change in entry.change.crd_changes)
