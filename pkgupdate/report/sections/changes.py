"""The section "What changes": one list item for each effect, in as many words as there is room."""

from __future__ import annotations

import posixpath
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.references.importance import is_workload
from pkgupdate.report.applied import with_common_names
from pkgupdate.report.brief import (
    Name,
    importance_key,
    kind_and_name,
    short_field_name,
    short_kind_and_name,
    short_name,
)
from pkgupdate.report.content_summary import CrdAspect
from pkgupdate.report.display import count
from pkgupdate.report.effects import Entry, Topic, has_profile_field, is_crd, is_long_text
from pkgupdate.report.image_steps import format_image_steps, group_image_steps, image_step
from pkgupdate.report.markup import count_words, escape, escape_name, inline_code, join_blocks
from pkgupdate.report.message import COMMENTS, DOCUMENT
from pkgupdate.report.report import Report
from pkgupdate.report.sections.phrases import (
    Phrase,
    join_phrases,
    resource_phrases,
    routine_category,
    rule_phrases,
)
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.reasons import ReasonName


class _Detail(NamedTuple):
    """How much one effect may list: groups of resources, and changes for each."""

    rows: int
    changes: int


_LESSER_DETAIL: Final = _Detail(2, 3)
_DETAILS: Final = (
    (_Detail(4, 6), _Detail(6, 4)),
    (_Detail(4, 6), _Detail(4, 3)),
    (_Detail(4, 6), _LESSER_DETAIL),
    (_Detail(3, 4), _LESSER_DETAIL),
    (_Detail(2, 3), _LESSER_DETAIL),
    (_Detail(1, 3), _Detail(1, 3)),
)
"""The detail for most effects, and for the lesser ones. The first pair that fits is used."""
_LESSER: Final = (Topic.MOVED, Topic.RULES, Topic.OTHER)
_LESSER_ASPECTS: Final = {
    CrdAspect.DEPRECATED_FIELDS.value,
    CrdAspect.NARROWED_FIELDS.value,
    CrdAspect.BREAKING_SETTING.value,
}
_ABOUT_CHANGES: Final = (ReasonName.NOT_ROUTINE, ReasonName.STRUCTURAL_CHANGE)
_MIN_WORDS: Final = 80
"""The room that the section has even after many actions."""
_WORD_LENGTH: Final = 9
"""The characters that a word may take on average. Names of variables are long."""
_MAX_NAMED: Final = 2
_MAX_CATEGORIES: Final = 4


def render_changes(report: Report, entries: Sequence[Entry], words: int) -> str:
    """Render the section in about that many words. No effect is ever left out entirely."""
    by_topic: dict[Topic, list[Entry]] = {topic: [] for topic in Topic}
    deleted = {(old.kind, old.name) for old in report.deletions}
    for entry in entries:
        kind, _, name = kind_and_name(entry.resource_id)
        is_action = entry.topic is Topic.REMOVED and (kind, name) in deleted
        if not is_action:
            by_topic[entry.topic].append(entry)
    routine = by_topic.pop(Topic.ROUTINE)
    rows = {topic: _rows(topic, found) for topic, found in by_topic.items() if found}
    room = max(words, _MIN_WORDS)
    for details in _DETAILS:
        items = [_render_topic(topic, found, *details) for topic, found in rows.items()]
        text = "\n".join([*items, *_withheld_item(report)])
        if count_words(text) <= room and len(text) <= room * _WORD_LENGTH:
            break
    if _changes_only_version_record(report):
        return "Your manifests stay as they are; only the recorded version changes."
    closing = " ".join([*_routine_sentences(routine, report, bool(text)), *_kept_sentence(report)])
    return join_blocks(["### What changes" if text else "", text, closing])


def _changes_only_version_record(report: Report) -> bool:
    names = {posixpath.basename(change.path) for change in report.changes}
    has_news = any(report.counts[kind] for kind in (Kind.APPLIED, Kind.COLLISION, Kind.WITHHELD))
    return bool(names) and names <= {KPTFILE, BASE_FILE} and not has_news


def _rows(topic: Topic, entries: Sequence[Entry]) -> dict[str, list[Phrase]]:
    """Return the phrases by the resources that they apply to. Equal changes appear once."""
    if topic in (Topic.REMOVED, Topic.ADDED):
        named = {_name(entry): _name_phrase(entry) for entry in entries}
        return {"": [named[name] for name in _workloads_first(named)]}
    if topic is Topic.RULES:
        return {"": rule_phrases(entries)}
    rows: dict[str, list[Phrase]] = defaultdict(list)
    for text in format_image_steps(group_image_steps((entry.decision for entry in entries), "")):
        rows[""].append(Phrase("", text))
    by_name: dict[Name, list[Entry]] = defaultdict(list)
    for entry in sorted(with_common_names(entries), key=_rank):
        if not image_step(entry.decision):
            by_name[_name(entry)].append(entry)
    names_by_phrase: dict[Phrase, dict[Name, None]] = defaultdict(dict)
    for name, its_entries in by_name.items():
        for phrase in resource_phrases(its_entries):
            names_by_phrase[phrase][name] = None
    for phrase, names in names_by_phrase.items():
        rows[escape_name(_name_resources(list(names)))].append(phrase)
    return rows


def _name_phrase(entry: Entry) -> Phrase:
    name = _name(entry)
    if name.kind and name.name:
        return Phrase(f"{escape(name.kind)} ", inline_code(name.name))
    head = "a document of " if entry.decision.note == DOCUMENT else ""
    return Phrase(head, inline_code(name.text))


def _rank(entry: Entry) -> tuple[bool, ...]:
    """Put what a CRD loses, ports and what a process reads first, and dashboards last."""
    aspects = {change.aspect for change in entry.change.crd_changes if change.is_notable}
    only_narrows = entry.topic is Topic.SCHEMAS and aspects <= _LESSER_ASPECTS
    is_runtime = has_profile_field("runtime", entry.decision)
    is_port = "ports" in entry.decision.path
    return (
        is_long_text(entry.decision),
        only_narrows,
        not is_port,
        not is_runtime,
        not entry.change.old,
    )


def _name(entry: Entry) -> Name:
    """Leave out the file and the namespace, so that variants of one resource count once."""
    return Name(*short_kind_and_name(entry.resource_id)) if entry.name.kind else entry.name


def _workloads_first(names: Iterable[Name]) -> list[Name]:
    return sorted(names, key=lambda name: not is_workload(name.kind))


def _name_resources(names: Sequence[Name]) -> str:
    texts = [name.text for name in _workloads_first(names)]
    return abbreviate_names(texts, most=_MAX_NAMED if len(names) <= _MAX_NAMED else 1)


def _render_topic(
    topic: Topic, rows: dict[str, list[Phrase]], usual: _Detail, lesser: _Detail
) -> str:
    detail = lesser if topic in _LESSER else usual
    if topic is Topic.REMOVED_SETTINGS:  # nothing else on the screen would hint at a loss
        detail = max(detail, _LESSER_DETAIL)
    return f"- **{topic}:** {_render_rows(topic, rows, detail)}"


def _render_rows(topic: Topic, rows: dict[str, list[Phrase]], detail: _Detail) -> str:
    texts = []
    if [len(phrases) for phrases in rows.values()][detail.rows :] == [1]:
        detail = detail._replace(rows=len(rows))  # "And 1 more" would save little
    for names, phrases in list(rows.items())[: detail.rows]:
        if names:
            texts.append(f"*{names}:* {join_phrases(phrases, detail.changes)}.")
        else:
            separator = " · " if topic is Topic.VERSIONS else ", "  # a step has commas of its own
            texts.append(f"{join_phrases(phrases, detail.changes + detail.rows, separator)}.")
    if omitted := sum(map(len, list(rows.values())[detail.rows :])):
        texts.append(f"And {omitted} more.")
    return " ".join(texts)


def _withheld_item(report: Report) -> Iterator[str]:
    decisions = (item.decision for item in report.items_of_kind(Kind.WITHHELD))
    # A resource or file that the copy lacks would be named by every update that edits it.
    news = (d for d in decisions if not d.is_deleted_locally)
    places = dict.fromkeys(
        _place(d) for d in sorted(news, key=importance_key) if d.subject not in COMMENTS
    )
    if places:
        named = abbreviate_names(list(places), most=_MAX_NAMED + 1)
        yield f"- **Not taken from upstream:** {named}."


def _place(decision: Decision) -> str:
    name = escape(short_name(decision.resource) or decision.file)
    is_inside = decision.path and not decision.is_whole
    return f"{name} {inline_code(short_field_name(decision))}" if is_inside else name


def _routine_sentences(entries: Sequence[Entry], report: Report, has_list: bool) -> Iterator[str]:
    crds = [entry.described() for entry in entries if is_crd(entry.decision)]
    if grown := {_name(entry) for entry in crds if _gains_fields(entry)}:
        yield f"{count(len(grown), 'CRD gains', 'CRDs gain')} fields."
    # A build may show a change that no file does.
    stops = any(reason.check in _ABOUT_CHANGES for reason in report.review_reasons)
    others = [entry for entry in entries if _name(entry) not in grown]
    if not others:
        return
    categories = [name for name, _ in Counter(map(routine_category, others)).most_common()]
    listed = escape(abbreviate_names(categories, most=_MAX_CATEGORIES))
    subject = "The rest is routine" if has_list or grown or stops else "Routine changes"
    if len(others) == report.counts[Kind.APPLIED] and not stops:
        subject = "All changes are routine"
    yield f"{subject}: {listed} in {count(len(set(map(_name, others))), 'resource')}."


def _gains_fields(entry: Entry) -> bool:
    return any(change.aspect == CrdAspect.NEW_FIELDS for change in entry.change.crd_changes)


def _kept_sentence(report: Report) -> Iterator[str]:
    if kept := report.counts[Kind.KEPT]:
        yield f"{count(kept, 'edit of yours is', 'edits of yours are')} kept."
