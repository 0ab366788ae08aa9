"""Select the parts of upstream's documents that describe the step between two versions.

All of this is a heuristic, which prefers no notes to wrong ones.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from posixpath import basename
from typing import Final, NamedTuple

from pkgupdate.releases.breaking_items import Item, items_in
from pkgupdate.releases.notes_files import file_relation, is_guide, reading_order
from pkgupdate.releases.notes_sections import (
    Heading,
    Section,
    Urgency,
    entries,
    mentions_breaking,
    split_sections,
)
from pkgupdate.releases.notes_step import (
    LINK_TARGET,
    NUMBERS,
    NotesStep,
    Numbers,
    Relation,
    starts_with_version,
)
from pkgupdate.secrets.printable import redact

MAX_TEXT: Final = 12_000
_MAX_FILES: Final = 5
_MAX_FILE_TEXT: Final = 6_000
_MIN_TEXT: Final = 500
_MAX_DOCUMENT: Final = 2_000_000
_MAX_COMPARISONS: Final = 200_000
_REWORDED: Final = 0.7
"""The share of common words from which an entry is an edit of an old one, and so no news."""
CUT: Final = "[…]"


class ReleaseNote(NamedTuple):
    """An excerpt of a file or a release page. It is upstream's text: never print it unescaped.

    path: the file, or `release TAG` for a page. url: empty on an unknown host.
    program: the repository's name, if the notes are those of a chart's program.
    """

    path: str
    text: str
    url: str = ""
    program: str = ""


class NotesDocument(NamedTuple):
    """A file or a release page.

    old: the file before the step. If it is unknown, only sections with a version count.
    tag: the release, if this is its page.
    """

    path: str
    old: str | None
    new: str
    url: str = ""
    tag: str = ""


class Excerpt(NamedTuple):
    """The sections of a document that are about the step, in their own order."""

    document: NotesDocument
    sections: Sequence[Section]

    @property
    def items(self) -> list[Item]:
        """Its breaking changes, required actions and upgrade notes."""
        return list(items_in(self.sections))

    @property
    def has_breaking_section(self) -> bool:
        """Whether a section of breaking changes of this very step lists any."""
        is_general = is_guide(self.document.path) and not self.document.tag
        own = [s for s in self.sections if not is_general or _is_in_step(s)]
        return any(item.urgency is Urgency.BREAKING for item in items_in(own))


class FoundNotes(NamedTuple):
    """The notes of one project. program: its name, if it is the program of a chart."""

    excerpts: Sequence[Excerpt]
    program: str = ""


def find_excerpts(documents: Iterable[NotesDocument], step: NotesStep) -> list[Excerpt]:
    """Return what documents say about a step: first those that name its versions, then by urgency.

    A text that several of them have, such as a changelog and a release page, is kept once.
    """
    excerpts, seen = [], set[tuple[Numbers, str]]()
    for document in sorted(documents, key=lambda document: reading_order(document.path)):
        sections = [s for s in _sections_of_step(document, step) if _content(s) not in seen]
        seen.update(map(_content, sections))
        if sections:
            excerpts.append(Excerpt(document, sections))
    if any(_is_in_step(section) for excerpt in excerpts for section in excerpt.sections):
        excerpts = [excerpt for excerpt in excerpts if not _is_general_advice(excerpt)]
    return sorted(excerpts, key=lambda excerpt: min(map(_rank, excerpt.sections)))


def quote_excerpts(excerpts: Sequence[Excerpt], room: int = MAX_TEXT) -> tuple[ReleaseNote, ...]:
    """Return the first excerpts, each with its breaking changes first, within a size limit."""
    notes = []
    for document, sections in excerpts[:_MAX_FILES]:
        limit = min(_MAX_FILE_TEXT, max(room, _MIN_TEXT))
        text = _first_lines(redact(_join(sorted(sections, key=_rank))), limit)
        notes.append(ReleaseNote(document.path, text, document.url))
        room -= len(text)
    return tuple(notes)


def _is_in_step(section: Section) -> bool:
    return section.heading.relation is Relation.IN_STEP


def _is_general_advice(excerpt: Excerpt) -> bool:
    headings = [section.heading for section in excerpt.sections]
    is_general = all(h.relation is Relation.NONE and h.urgency is Urgency.NONE for h in headings)
    return is_general and is_guide(excerpt.document.path)


def _rank(section: Section) -> tuple[bool, Urgency, bool]:
    is_plain = section.heading.urgency is Urgency.NONE and not mentions_breaking(section.body)
    return not _is_in_step(section), section.heading.urgency, is_plain


def _sections_of_step(document: NotesDocument, step: NotesStep) -> list[Section]:
    around = Relation.IN_STEP if document.tag else file_relation(document.path, step)
    name = document.tag or basename(document.path)
    version = step.version_in(name) if around is not Relation.NONE else ()
    every = list(split_sections(document.new[:_MAX_DOCUMENT], step, around, version))
    # A bare heading says nothing, unless it is itself the item below "Breaking changes".
    sections = [_with_title_as_body(s, after) for s, after in pairwise([*every, None]) if s]
    sections = [section for section in sections if section.body]
    if document.old is None:
        return list(filter(_is_in_step, sections))
    if around is Relation.NONE and not is_guide(document.path) and _is_behind(every, step):
        sections = [s for s in sections if _is_in_step(s) or _is_unreleased(s)]
    # The general advice in a guide changes for many reasons besides this release.
    skips_general = is_guide(document.path) and (step.is_patch or any(map(_is_in_step, sections)))

    def may_have_news(section: Section) -> bool:
        if section.heading.relation is Relation.NONE:
            return not skips_general or section.heading.urgency is Urgency.BREAKING
        return section.heading.relation is Relation.SAME_MINOR

    before = split_sections(document.old[:_MAX_DOCUMENT], step, around, version)
    # A guide's sections get new titles: "Upgrading to 1.27.0" becomes "Upgrading to 1.27".
    known = _KnownEntries(before if is_guide(document.path) else filter(may_have_news, before))
    news = (known.added_to(s) if may_have_news(s) else s for s in sections)
    return [s for s in news if s.body and (_is_in_step(s) or may_have_news(s))]


def _is_behind(sections: Iterable[Section], step: NotesStep) -> bool:
    """Return whether a changelog's releases end before the old version.

    Its new text may then be about any release since: AWS's EBS driver added the notes of 1.63.0,
    without a heading, in 1.63.1.
    """
    releases = [s.heading.version for s in sections if starts_with_version(s.heading.line)]
    return bool(releases) and all(() < release < step.old for release in releases)


def _is_unreleased(section: Section) -> bool:
    return any("unreleased" in h.line.lower() for h in (*section.parents, section.heading))


def _with_title_as_body(section: Section, following: Section | None) -> Section:
    heading = section.heading
    has_children = following is not None and following.heading.level > heading.level
    is_item = heading.urgency is Urgency.BREAKING and not heading.is_announcing
    if section.body or has_children or not is_item or not heading.line.startswith("#"):
        return section
    *parents, parent = section.parents
    return Section(parent, f"- {heading.line.lstrip('# ')}", tuple(parents))


class _KnownEntries:
    """The paragraphs and list items that a document had before the step."""

    def __init__(self, sections: Iterable[Section]) -> None:
        texts = (entry for section in sections for entry in entries(section.body))
        self._word_sets = set(map(_word_set, texts))
        self._comparisons_left = _MAX_COMPARISONS

    def added_to(self, section: Section) -> Section:
        """Return a section with only its new entries."""
        added = [entry for entry in entries(section.body) if not self._has(_word_set(entry))]
        return section._replace(body="\n\n".join(added))

    def _has(self, words: frozenset[str]) -> bool:
        if words in self._word_sets:
            return True
        self._comparisons_left -= len(self._word_sets)
        similar = (len(words & old) >= _REWORDED * len(words | old) for old in self._word_sets)
        return self._comparisons_left > 0 and any(similar)


def _word_set(text: str) -> frozenset[str]:
    """Some guides name the newest patch in their examples, and so change with every release."""
    return frozenset(NUMBERS.sub("", LINK_TARGET.sub("", text)).split())


def _content(section: Section) -> tuple[Numbers, str]:
    return (*section.heading.version, 0, 0)[:3], " ".join(section.body.split())


def _join(sections: Iterable[Section]) -> str:
    return "\n\n".join(_blocks(sections))


def _blocks(sections: Iterable[Section]) -> Iterator[str]:
    """Repeat the headings that give a section its meaning, wherever sorting has separated them."""
    shown: tuple[Heading, ...] = ()
    for heading, body, parents in sections:
        for parent in parents:
            is_telling = parent.is_announcing or parent.urgency is not Urgency.NONE
            if is_telling and parent not in shown:
                yield parent.line
        yield f"{heading.line}\n\n{body}" if heading.line else body
        shown = (*parents, heading)


def _first_lines(text: str, limit: int) -> str:
    if len(text) <= limit:
        return text
    return f"{text[:limit].rpartition(chr(10))[0] or text[:limit]}\n{CUT}"
