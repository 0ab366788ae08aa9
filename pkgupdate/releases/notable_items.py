"""Heuristic: find what an operator should know in notes that upstream does not mark as breaking.

ingress-nginx 1.7.0 lists "drop k8s 1.23 support" among 60 other commits. Such an item only informs
a review; it is never a reason for one.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import IntEnum
from typing import Final, NamedTuple

from pkgupdate.releases.breaking_items import Item, says_none
from pkgupdate.releases.excerpts import Excerpt
from pkgupdate.releases.notes_files import is_upgrade_guide
from pkgupdate.releases.notes_sections import Heading, Section, Urgency, entries, first_paragraph
from pkgupdate.releases.notes_step import LINK_TARGET, Relation
from pkgupdate.util.regex import regex


class Subject(IntEnum):
    """What an item is about. The most important sorts first."""

    KUBERNETES_VERSION = 0
    GUIDE_TOPICS = 1
    REMOVAL = 2
    DEFAULT = 3
    DEPRECATION = 4


class NotableItem(NamedTuple):
    """An item with the subject that makes it notable."""

    subject: Subject
    item: Item


_KUBERNETES: Final = r"(?:kubernetes|k8s)(?: versions?| clusters?)?\W{0,5}v?1\.\d\d?\b"
_INTERFACE: Final = (
    r"(?:flags?|options?|metrics?|annotations?|settings?|fields?|APIs?|CRDs?|feature[ -]gates?)"
)
_HAS_BEEN: Final = r"(?:is|are|was|were|ha(?:s|ve) been)(?: now)?"
_SENTENCES: Final = {
    Subject.KUBERNETES_VERSION: regex(
        rf"(?i)\b(?:drop|remov)\w* (?:\S*support (?:for|of) )?{_KUBERNETES}(?!.*\btests?\b)"
        rf"|{_KUBERNETES}.{{0,30}}(?:no longer supported|{_HAS_BEEN} (?:removed|dropped|required))"
        rf"|\b(?:release|version|now|only) (?:requires|supports) (?:a )?{_KUBERNETES}"
        rf"|^\W*requires? {_KUBERNETES}|\bsupport {_KUBERNETES} and drop\b"
        r"|\bminim\w+ (?:\w+ ){0,2}(?:kubernetes|k8s) version.{0,40}\b1\.\d"
        rf"|\b(?:ensure that .{{0,30}}|requires ){_KUBERNETES}[\d.`]* or (?:later|newer|higher)"
    ),
    Subject.REMOVAL: regex(
        r"(?i)\b(?:drop|remov)\w* (?:\S+ ){0,3}support\b"
        r"|\bno longer (?:be )?(?:support|availabl|enforc|serv|publish)"
        r"|\b(?:drop|remov)\w* (?:the |all )?deprecated\b"
        rf"|\b(?:drop|remov)(?:e|ed|ped|es|s)? (?:the )?\S+ (?:\S+ )?{_INTERFACE}\b"
        rf"|\b(?:support|{_INTERFACE})\b.{{0,60}} {_HAS_BEEN} (?:removed|dropped|renamed)\b"
    ),
    Subject.DEFAULT: regex(
        r"(?i)\b(?:chang|switch)\w* (?:the )?default\b|\bnow defaults to\b"
        rf"|\bdefault\b.{{0,60}} (?:{_HAS_BEEN} changed|is now)\b|\bnow\b.{{0,40}} by default\b"
        r"|^\W*(?:en|dis)able .{1,60} by default\b"
    ),
    Subject.DEPRECATION: regex(rf"(?i)^\W*deprecate\b|\b{_HAS_BEEN} deprecated\b"),
}
_REMOVALS = regex(r"(?i)^\W*remov(?:al|ed)\b")
_DEPENDENCIES = regex(r"(?i)\bdependenc")
"""Kubernetes' template lists Go modules below "Dependencies", "Removed"."""
_FOR_DEVELOPERS = regex(
    r"(?i)^\W*(?:docs?|tests?|ci|chore|build|bump|refactor|fix|bug(?:fix)?)\b"
    r"|\b(?:e2e|unit tests?|unused|makefile|docker build|readme|golang|linter|typos?)\b"
)
_MAX_START: Final = 240
"""Only the start of an entry is shown, so only that may make it notable."""


def notable_items_in(excerpt: Excerpt) -> Iterator[NotableItem]:
    """Yield the items of one document."""
    document, sections = excerpt
    plain = [section for section in sections if section.heading.urgency is Urgency.NONE]
    topics = _guide_topics(plain) if is_upgrade_guide(document.path) else []
    if len(topics) > 1:  # Velero's only heading is "Upgrade from v1.16"
        titles = "; ".join(map(_title, topics))
        item = Item(f"The upgrade guide covers: {titles}.", "", topics[0].version, Urgency.NONE)
        yield NotableItem(Subject.GUIDE_TOPICS, item)
    for section in sections:
        headings = (*section.parents, section.heading)
        if any(_DEPENDENCIES.search(heading.line) for heading in headings):
            continue
        is_plain = section.heading.urgency is Urgency.NONE
        for notable in _items_of(section):
            # Only the start of a breaking item is quoted, and a requirement may follow it.
            if is_plain or notable.subject is Subject.KUBERNETES_VERSION:
                yield notable


def _guide_topics(sections: Sequence[Section]) -> list[Heading]:
    """Return the headings directly below the title of a guide for this step, as Argo CD has."""
    in_step = (s for s in sections if s.parents and s.parents[0].relation is Relation.IN_STEP)
    return list(dict.fromkeys((*section.parents, section.heading)[1] for section in in_step))


def _items_of(section: Section) -> Iterator[NotableItem]:
    heading = section.heading
    if section.parents and _REMOVALS.match(section.parents[-1].line):
        summary = f"{_title(heading)}: {first_paragraph(section.body)}"
        item = Item(summary, section.body, heading.version, Urgency.NONE)
        yield NotableItem(Subject.REMOVAL, item)
        return
    of_heading = Subject.REMOVAL if _REMOVALS.match(heading.line) else None
    for entry in entries(section.body):
        summary = first_paragraph(entry)
        start = LINK_TARGET.sub("", summary)[:_MAX_START]
        if _FOR_DEVELOPERS.search(start) or says_none(start):
            continue
        subjects = (subject for subject, words in _SENTENCES.items() if words.search(start))
        if (subject := next(subjects, of_heading)) is not None:
            yield NotableItem(subject, Item(summary, entry, heading.version, Urgency.NONE))


def _title(heading: Heading) -> str:
    return heading.line.strip("#*:. ")
