"""Heuristic: list what a reviewer should read in the sections of a step.

Each item also keeps a strict patch from merging itself, since nobody reads such a pull request.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import IntEnum
from itertools import dropwhile, groupby, takewhile, zip_longest
from typing import Final, NamedTuple

from pkgupdate.releases.blocks import EMPHASIS_LEVEL, Entry
from pkgupdate.releases.notes_sections import Heading, Section, Urgency
from pkgupdate.releases.notes_step import Numbers, Relation, version_numbers_in, without_links
from pkgupdate.releases.repetition import sentences
from pkgupdate.releases.vocabulary import says

_FEW_WORDS: Final = 5
_SHORT_PARAGRAPH_WORDS: Final = 30
_MAX_START: Final = 240
"""Only the start of a paragraph is shown, so only that may make an unmarked entry an item."""


class Cause(IntEnum):
    """Why an entry is an item, the most important first. Upstream marks the first three itself."""

    BREAKING_SECTION = 0
    ADVICE_SECTION = 1
    MARK = 2
    KUBERNETES_VERSION = 3
    NODE_REQUIREMENT = 4
    GUIDE_TOPICS = 5
    REMOVAL = 6
    NEW_DEFAULT = 7
    DEPRECATION = 8


REQUIREMENTS: Final = (Cause.KUBERNETES_VERSION, Cause.NODE_REQUIREMENT)
_UNMARKED: Final = (*REQUIREMENTS, Cause.REMOVAL, Cause.NEW_DEFAULT, Cause.DEPRECATION)
"""Each has the phrases of the table with its name."""


class Item(NamedTuple):
    """One change. details: its entire text, with lists and code. titles: the headings above it."""

    cause: Cause
    summary: str
    details: str
    version: Numbers
    titles: Sequence[str] = ()


def items_in(sections: Sequence[Section], *, is_guide: bool = False) -> Iterator[Item]:
    """Yield the items of one document: a subheading, or else a list item or a paragraph."""
    # The text between "Breaking changes" and its subheadings is mostly a preface, so it comes last.
    with_topics = {parent for s in sections if _topic(s) for parent in s.parents[-1:]}
    prefaces: list[Item] = []
    for topic, group in groupby(sections, _topic):
        if topic is not None:
            yield from _topic_item(topic, list(group))
            continue
        for section in group:
            if section.heading in with_topics:
                prefaces += _entry_items(section)
            else:
                yield from _entry_items(section)
    yield from prefaces
    yield from _unmarked_items(sections)
    if is_guide:
        yield from _guide_topics(sections)
        yield from _late_guide_sections(sections)


def _topic(section: Section) -> Heading | None:
    """Return the subheading directly below "Breaking changes" that a section belongs to."""
    urgency = section.heading.urgency
    if urgency is Urgency.NONE:
        return None
    path = (h for h in (*section.parents, section.heading) if h.urgency is urgency)
    return next((heading for heading in path if not heading.is_announcing), None)


def _topic_item(topic: Heading, sections: Sequence[Section]) -> Iterator[Item]:
    entries = [entry for section in sections for entry in _with_content(section)]
    if not entries:
        return
    if _is_component(topic, entries):
        for entry in entries:
            summary = f"{topic.text.rstrip('.:')}: {_prose(entry)}"
            yield Item(
                Cause(topic.urgency), summary, entry.markdown, topic.version, sections[0].titles
            )
        return
    start = _prose(entries[0])
    listed = takewhile(lambda entry: entry.is_list_item, entries[1:]) if start[-1:] == ":" else ()
    opening = " ".join([start, *map(_prose, listed)])
    summary = f"{topic.text.rstrip('.:')}: {opening}" if opening else topic.text
    details = "\n".join([topic.text, *(entry.markdown for entry in entries)])
    yield Item(Cause(topic.urgency), summary, details, topic.version, sections[0].titles)


def _is_component(topic: Heading, entries: Sequence[Entry]) -> bool:
    """Rook lists five unrelated changes below "Ceph". A single word does not describe a change."""
    return len(topic.text.split()) == 1 and all(entry.is_list_item for entry in entries)


def _entry_items(section: Section) -> Iterator[Item]:
    heading, entries = section.heading, _with_short_lists_joined(_with_content(section))
    is_in_marked_list = False
    for entry, following in zip_longest(entries, entries[1:]):
        summary, marked = _prose(entry), _marked_paragraphs(entry)
        is_in_marked_list = is_in_marked_list and entry.is_list_item
        if not entry.is_list_item and entry.markdown.endswith(":") and following:
            is_in_marked_list = bool(marked)
            if following.is_list_item or not marked:
                continue
        if heading.urgency is not Urgency.NONE:
            cause, summary = Cause(heading.urgency), summary or heading.text
        elif marked or is_in_marked_list:
            # A list may be nested below the name of a component.
            is_start = not marked or marked[0] == entry.paragraphs[0]
            cause = Cause.MARK
            summary = summary if is_start else " ".join([entry.paragraphs[0], *marked])
        else:
            continue
        yield Item(cause, summary, entry.markdown, heading.version, section.titles)


def _with_short_lists_joined(entries: Sequence[Entry]) -> list[Entry]:
    """A list of a few words each, such as the names of fields, needs the sentence before it."""
    joined: list[Entry] = []
    for is_list, group in groupby(entries, lambda entry: entry.is_list_item):
        run = list(group)
        is_short = is_list and all(len(_prose(entry).split()) <= _FEW_WORDS for entry in run)
        if is_short and joined and joined[-1].markdown.endswith(":"):
            start = joined.pop()
            markdown = "\n".join(entry.markdown for entry in (start, *run))
            run = [Entry(markdown, (f"{_prose(start)} {', '.join(map(_prose, run))}",))]
        joined += run
    return joined


def _marked_paragraphs(entry: Entry) -> list[str]:
    def is_marked(text: str) -> bool:
        is_mentioned = says("breaking_mention", text) and not says("for_developers", text)
        return is_mentioned or says("mark", text)

    return [paragraph for paragraph in entry.paragraphs if is_marked(without_links(paragraph))]


def _unmarked_items(sections: Sequence[Section]) -> Iterator[Item]:
    """ingress-nginx 1.7.0 lists "drop k8s 1.23 support" among 60 other commits."""
    for section in sections:
        heading, titles = section.heading, section.titles
        if any(says("developers_heading", title) for title in titles):
            continue
        is_plain = heading.urgency is Urgency.NONE
        entries = _with_content(section)
        is_removal = is_plain and any(says("removal_heading", title) for title in titles[-2:])
        if is_removal and entries and not says("removal_heading", heading.text):
            summary = f"{heading.text.rstrip('.:')}: {_prose(entries[0])}"
            yield Item(Cause.REMOVAL, summary, entries[0].markdown, heading.version, titles)
            continue
        of_heading = Cause.NEW_DEFAULT if says("behavior_heading", heading.text) else None
        of_heading = Cause.REMOVAL if is_removal else of_heading
        for entry in entries:
            for number, paragraph in enumerate(entry.paragraphs):
                cause = _unmarked_cause(paragraph, None if number else of_heading)
                # Only the start of a breaking item is quoted, and a requirement may follow it.
                if cause is not None and (is_plain or cause in REQUIREMENTS):
                    needs_heading = is_removal and not _unmarked_cause(paragraph, None)
                    summary = f"{heading.text}: {paragraph}" if needs_heading else paragraph
                    if cause in REQUIREMENTS:
                        summary = _from_requirement(summary)
                    yield Item(cause, summary, entry.markdown, heading.version, titles)


def states_requirement(text: str) -> bool:
    """Return whether a text requires a version of Kubernetes, a runtime or a kernel."""
    return any(says(cause.name.lower(), text) for cause in REQUIREMENTS)


def _from_requirement(paragraph: str) -> str:
    """Skip a long introduction, since a report may have room for only the first sentence."""
    if len(without_links(paragraph).split()) <= _SHORT_PARAGRAPH_WORDS:
        return paragraph
    rest = dropwhile(lambda text: not states_requirement(text), sentences(paragraph))
    return " ".join(rest) or paragraph


def _unmarked_cause(paragraph: str, of_heading: Cause | None) -> Cause | None:
    start = without_links(paragraph)[:_MAX_START]
    if says("for_developers", start) or says("bug_fix", start):
        return None
    causes = (cause for cause in _UNMARKED if says(cause.name.lower(), start))
    return next(causes, of_heading)


def _guide_topics(sections: Sequence[Section]) -> Iterator[Item]:
    """List the headings directly below the title of a guide for this step, as Argo CD has."""
    plain = (s for s in sections if s.heading.urgency is Urgency.NONE and s.parents)
    in_step = (s for s in plain if s.parents[0].relation is Relation.IN_STEP)
    topics = list(dict.fromkeys((*section.parents, section.heading)[1] for section in in_step))
    if len(topics) > 1:  # Velero's only heading is "Upgrade from v1.16"
        titles = "; ".join(topic.text.rstrip(".:") for topic in topics)
        yield Item(
            Cause.GUIDE_TOPICS, f"The upgrade guide covers: {titles}.", "", topics[0].version
        )


def _late_guide_sections(sections: Sequence[Section]) -> Iterator[Item]:
    """A patch that adds a section to the guide of its minor version admits a breaking change."""
    for section in sections:
        heading, entries = section.heading, _with_content(section)
        is_late = section.is_new_in_guide and heading.relation is Relation.SAME_MINOR
        is_plain_heading = (
            heading.urgency is Urgency.NONE and 0 < heading.title.level < EMPHASIS_LEVEL
        )
        if is_late and is_plain_heading and entries:
            summary = f"{heading.text.rstrip('.:')}: {_prose(entries[0])}"
            details = "\n\n".join(entry.markdown for entry in entries)
            yield Item(Cause.ADVICE_SECTION, summary, details, heading.version, section.titles)


def _with_content(section: Section) -> list[Entry]:
    """Leave out what only says that there is nothing to report, or is part of a template."""

    def is_empty(entry: Entry) -> bool:
        text = without_links(_prose(entry)).replace("_", " ")
        is_none = says("nothing", text) and not says("exception", text)
        is_pointer = _points_to_earlier_notes(text, section.heading.version)
        is_layout = says("template", text) or says("table_of_contents", _prose(entry))
        is_bare_bullet = not entry.markdown.strip("-*+ \n")
        return is_bare_bullet or (bool(entry.paragraphs) and (is_none or is_pointer or is_layout))

    return [entry for entry in section.entries if not is_empty(entry)]


def _points_to_earlier_notes(text: str, version: Numbers) -> bool:
    """Every patch of Kueue has "Review the release notes" of earlier versions as a required action.

    Those that belong to the step are read anyway.
    """
    named = version_numbers_in(text)
    are_earlier = all(numbers[:1] == version[:1] and numbers < version for numbers in named)
    return bool(named and are_earlier and says("pointer", text))


def _prose(entry: Entry) -> str:
    return " ".join(entry.paragraphs)
