"""Heuristic: list what a reviewer should read in the sections of a step.

Each item also keeps a strict patch from merging itself, since nobody reads such a pull request.

    >>> from pkgupdate.releases.notes_sections import split_sections
    >>> from pkgupdate.releases.notes_step import notes_step
    >>> def items(*lines):
    ...     step = notes_step("v1.0.0", "v1.1.0")
    ...     for item in items_in([*split_sections("\\n".join(lines), step, Relation.IN_STEP)]):
    ...         print(item.cause.name, item.summary)

Below a heading that announces breaking changes, each entry or each subheading is an item:

    >>> items("## Breaking changes", "- The port is now 81.", "- TLS is required.")
    BREAKING_SECTION The port is now 81.
    BREAKING_SECTION TLS is required.
    >>> items("## Breaking changes", "### New port", "It is now 81.", "", "Adapt your Service.")
    BREAKING_SECTION New port: It is now 81.

Elsewhere an entry needs a mark, or one of the phrases in `profiles/release_notes.toml`:

    >>> items("## Changes", "- Add a dark theme", "- BREAKING: no HTTP", "- Drop k8s 1.23 support")
    MARK BREAKING: no HTTP
    KUBERNETES_VERSION Drop k8s 1.23 support
"""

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
    LATE_GUIDE_SECTION = 5
    GUIDE_TOPICS = 6
    REMOVAL = 7
    NEW_DEFAULT = 8
    DEPRECATION = 9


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
            summary = _with_heading(topic, _prose(entry))
            yield Item(
                Cause(topic.urgency), summary, entry.markdown, topic.version, sections[0].titles
            )
        return
    opening = _prose(entries[0])
    if opening.endswith(":"):  # it introduces a list
        listed = takewhile(lambda entry: entry.is_list_item, entries[1:])
        opening = " ".join([opening, *map(_prose, listed)])
    summary = _with_heading(topic, opening) if opening else topic.text
    details = "\n".join([topic.text, *(entry.markdown for entry in entries)])
    yield Item(Cause(topic.urgency), summary, details, topic.version, sections[0].titles)


def _with_heading(heading: Heading, text: str) -> str:
    return f"{heading.text.rstrip('.:')}: {text}"


def _is_component(topic: Heading, entries: Sequence[Entry]) -> bool:
    """Rook lists five unrelated changes below "Ceph". A single word does not describe a change."""
    return len(topic.text.split()) == 1 and all(entry.is_list_item for entry in entries)


def _entry_items(section: Section) -> Iterator[Item]:
    heading, entries = section.heading, _with_short_lists_joined(_with_content(section))
    is_in_marked_list = False
    for entry, following in zip_longest(entries, entries[1:]):
        summary, marked = _prose(entry), _marked_paragraphs(entry)
        is_in_marked_list = is_in_marked_list and entry.is_list_item
        is_introduction = not entry.is_list_item and entry.markdown.endswith(":")
        if is_introduction and following:
            # After "BREAKING:", each entry of the list is an item, and that line is none.
            is_in_marked_list = bool(marked)
            if following.is_list_item or not marked:
                continue
        if heading.urgency is not Urgency.NONE:
            cause, summary = Cause(heading.urgency), summary or heading.text
        elif marked or is_in_marked_list:
            cause = Cause.MARK
            # The marked entry may be nested below the name of a component, among other entries.
            is_nested = marked and marked[0] != entry.paragraphs[0]
            if is_nested:
                summary = " ".join([entry.paragraphs[0], *marked])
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
        entries = _with_content(section)
        implied = _cause_of_heading(section)
        # Below "Removed", a subheading names one removal, and its entries only explain that.
        is_one_removal = implied is Cause.REMOVAL and not says("removal_heading", heading.text)
        if is_one_removal and entries:
            summary = _with_heading(heading, _prose(entries[0]))
            yield Item(Cause.REMOVAL, summary, entries[0].markdown, heading.version, titles)
            continue
        for entry in entries:
            for cause, summary in _unmarked_paragraphs(entry, heading, implied):
                yield Item(cause, summary, entry.markdown, heading.version, titles)


def _cause_of_heading(section: Section) -> Cause | None:
    """Return what a heading such as "Removed" or "Behavior changes" implies for its entries."""
    is_plain = section.heading.urgency is Urgency.NONE
    if is_plain and any(says("removal_heading", title) for title in section.titles[-2:]):
        return Cause.REMOVAL
    if says("behavior_heading", section.heading.text):
        return Cause.NEW_DEFAULT
    return None


def _unmarked_paragraphs(
    entry: Entry, heading: Heading, implied: Cause | None
) -> Iterator[tuple[Cause, str]]:
    for number, paragraph in enumerate(entry.paragraphs):
        # A heading counts once for each entry.
        cause = _unmarked_cause(paragraph, implied if number == 0 else None)
        if cause is None:
            continue
        # A breaking entry is an item already. But only its start is quoted, and a requirement
        # may follow that.
        if heading.urgency is not Urgency.NONE and cause not in REQUIREMENTS:
            continue
        summary = paragraph
        if implied is Cause.REMOVAL and not _unmarked_cause(paragraph, None):
            summary = f"{heading.text}: {paragraph}"  # alone, it may be only the name of a flag
        if cause in REQUIREMENTS:
            summary = _from_requirement(summary)
        yield cause, summary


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
    """A section that a patch adds to the guide of its minor version may admit a breaking change."""
    for section in sections:
        heading, entries = section.heading, _with_content(section)
        is_late = section.is_new_in_guide and heading.relation is Relation.SAME_MINOR
        is_plain_heading = (
            heading.urgency is Urgency.NONE and 0 < heading.title.level < EMPHASIS_LEVEL
        )
        if is_late and is_plain_heading and entries:
            summary = _with_heading(heading, _prose(entries[0]))
            details = "\n\n".join(entry.markdown for entry in entries)
            yield Item(Cause.LATE_GUIDE_SECTION, summary, details, heading.version, section.titles)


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
