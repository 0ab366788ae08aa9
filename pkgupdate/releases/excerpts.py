"""Select the parts of upstream's documents that describe the step between two versions.

All of this is a heuristic, which prefers no notes to wrong ones.
"""

from collections.abc import Container, Iterable, Iterator, Sequence
from itertools import groupby
from posixpath import basename
from typing import Final

from pkgupdate.releases.blocks import Entry, UnfinishedParse
from pkgupdate.releases.conversion import as_markdown
from pkgupdate.releases.documents import CHART_CHANGES, Excerpt, NotesDocument
from pkgupdate.releases.items import items_in
from pkgupdate.releases.news import KnownEntries, repeated_entries, without_other_releases
from pkgupdate.releases.notes_files import file_relation, is_guide, reading_order
from pkgupdate.releases.notes_sections import Heading, Section, Urgency, split_sections
from pkgupdate.releases.notes_step import NotesStep, Numbers, Relation, starts_with_version
from pkgupdate.releases.project import ReleaseNote
from pkgupdate.releases.vocabulary import says
from pkgupdate.secrets.printable import redact
from pkgupdate.upstream.versions import Version

MAX_TEXT: Final = 12_000
_MAX_FILES: Final = 5
_MAX_FILE_TEXT: Final = 6_000
_MIN_TEXT: Final = 500
CUT: Final = "[…]"


def select_excerpts(documents: Iterable[NotesDocument], step: NotesStep) -> list[Excerpt]:
    """Return what documents say about a step: first those that name its versions, then by urgency.

    A text that several of them have, such as a changelog and a release page, is kept once.
    """
    excerpts, unread, seen = [], [], set[tuple[Numbers, str]]()
    for document in sorted(documents, key=lambda document: reading_order(document.path)):
        try:
            of_step, repeated = _sections_of_step(document, step)
        except (UnfinishedParse, RecursionError) as error:
            unread.append(Excerpt(document, (), (), str(error)))
            continue
        sections = [section for section in of_step if _content(section) not in seen]
        seen.update(map(_content, sections))
        news = [_without(section, repeated) for section in sections]
        if sections:
            items = items_in([s for s in news if s.entries], is_guide=is_guide(document.path))
            excerpts.append(Excerpt(document, sections, list(items)))
    if any(_is_in_step(section) for excerpt in excerpts for section in excerpt.sections):
        excerpts = [excerpt for excerpt in excerpts if not _is_general_advice(excerpt)]
    return sorted(excerpts, key=lambda excerpt: min(map(_rank, excerpt.sections))) + unread


def quote_excerpts(excerpts: Sequence[Excerpt], room: int = MAX_TEXT) -> tuple[ReleaseNote, ...]:
    """Return the first excerpts, each with its breaking changes first, within a size limit."""
    notes = []
    for document, sections, *_ in excerpts[:_MAX_FILES]:
        limit = min(_MAX_FILE_TEXT, max(room, _MIN_TEXT))
        text = _first_lines(redact(_join(sorted(sections, key=_rank))), limit)
        notes.append(ReleaseNote(document.path, text, document.url))
        room -= len(text)
    return tuple(notes)


def versions_without_notes(excerpts: Sequence[Excerpt], releases: Sequence[Version]) -> list[str]:
    """Return the tags of the releases that no excerpt is about. The first one is the target."""
    described: set[Numbers] = set()
    for document, sections, *_ in excerpts:
        for heading in (section.heading for section in sections):
            if heading.relation is Relation.IN_STEP:
                described.add((*heading.version, 0, 0)[:3])
            elif not is_guide(document.path):
                # What a changelog gains without a version is about the release that has it. A new
                # section of an upgrade guide is not: it says nothing of what else a patch changed.
                described.add((*releases[0].numbers, 0, 0)[:3])
    return [release.tag for release in releases if (*release.numbers, 0, 0)[:3] not in described]


def _is_in_step(section: Section) -> bool:
    return section.heading.relation is Relation.IN_STEP


def _is_general_advice(excerpt: Excerpt) -> bool:
    headings = [section.heading for section in excerpt.sections]
    is_general = all(h.relation is Relation.NONE and h.urgency is Urgency.NONE for h in headings)
    return is_general and is_guide(excerpt.document.path)


def _rank(section: Section) -> tuple[bool, Urgency, bool]:
    paragraphs = (paragraph for entry in section.entries for paragraph in entry.paragraphs)
    is_plain = not any(says("mark", paragraph) for paragraph in paragraphs)
    return not _is_in_step(section), section.heading.urgency, is_plain


def _without(section: Section, repeated: Container[Entry]) -> Section:
    """A release that repeats a required action word for word may well require it again."""
    if section.heading.urgency is Urgency.BREAKING:
        return section
    return section._replace(entries=tuple(e for e in section.entries if e not in repeated))


def _sections_of_step(document: NotesDocument, step: NotesStep) -> tuple[list[Section], set[Entry]]:
    """Also return the entries that the notes of the old version have too."""
    path = document.path
    around = Relation.IN_STEP if document.tag else file_relation(path, step)
    version = step.version_in(document.tag or basename(path)) if around is not Relation.NONE else ()
    old_text, new_text = (as_markdown(path, text) for text in (document.old or "", document.new))
    old_text, new_text = without_other_releases(old_text, new_text, step)
    every = list(split_sections(new_text, step, around, version))
    before = list(split_sections(old_text, step, around, version))
    if document.old is None or says("releases_name", basename(path)):
        sections = list(filter(_is_in_step, every))
    else:
        sections = _with_unversioned_news(every, before, path, step, around)
    previous = list(split_sections(as_markdown(path, document.previous), step, around, version))
    of_old_version = [section for section in every if section.heading.version == step.old]
    repeated = repeated_entries(sections, [*previous, *of_old_version], step)
    # Some guides only change the version in their title, and some charts keep their changes.
    versions = {section.heading.version for section in every}
    renumbered = [section for section in before if section.heading.version not in versions]
    stale = repeated_entries(sections, previous if path == CHART_CHANGES else renumbered, step)
    current = (s._replace(entries=tuple(e for e in s.entries if e not in stale)) for s in sections)
    return [section for section in current if section.entries], repeated


def _with_unversioned_news(
    sections: list[Section], before: list[Section], path: str, step: NotesStep, around: Relation
) -> list[Section]:
    """Keep the sections of the step, and what is new in those without a version."""
    if around is Relation.NONE and not is_guide(path) and _is_behind(sections, step):
        sections = [s for s in sections if _is_in_step(s) or says("unreleased", " ".join(s.titles))]
    # The general advice in a guide changes for many reasons besides this release.
    skips_general = is_guide(path) and (step.is_patch or any(map(_is_in_step, sections)))

    def may_have_news(section: Section) -> bool:
        if section.heading.relation is Relation.NONE:
            return not skips_general or section.heading.urgency is Urgency.BREAKING
        return section.heading.relation is Relation.SAME_MINOR

    # A guide's sections get new titles: "Upgrading to 1.27.0" becomes "Upgrading to 1.27".
    known = KnownEntries(before if is_guide(path) else filter(may_have_news, before))
    if is_guide(path):
        titles = {title for section in before for title in section.titles}
        sections = [s._replace(is_new_in_guide=s.heading.text not in titles) for s in sections]
    kept = (section for section in sections if _is_in_step(section) or may_have_news(section))
    return [known.added_to(section) if may_have_news(section) else section for section in kept]


def _is_behind(sections: Iterable[Section], step: NotesStep) -> bool:
    """Return whether a changelog's releases end before the old version.

    Its new text may then be about any release since: AWS's EBS driver added the notes of 1.63.0,
    without a heading, in 1.63.1.
    """
    headings = (heading for section in sections for heading in (*section.parents, section.heading))
    releases = [heading.version for heading in headings if starts_with_version(heading.text)]
    return bool(releases) and all(() < release < step.old for release in releases)


def _content(section: Section) -> tuple[Numbers, str]:
    words = " ".join(entry.markdown for entry in section.entries).split()
    return (*section.heading.version, 0, 0)[:3], " ".join(words)


def _join(sections: Iterable[Section]) -> str:
    return "\n\n".join(_blocks(sections))


def _blocks(sections: Iterable[Section]) -> Iterator[str]:
    """Repeat the headings that give a section its meaning, wherever sorting has separated them."""
    shown: tuple[Heading, ...] = ()
    for heading, entries, parents, _ in sections:
        for parent in parents:
            is_telling = parent.is_announcing or parent.urgency is not Urgency.NONE
            if is_telling and parent not in shown:
                yield parent.markdown
        if heading.text:
            yield heading.markdown
        for is_list, group in groupby(entries, lambda entry: entry.is_list_item):
            yield ("\n" if is_list else "\n\n").join(entry.markdown for entry in group)
        shown = (*parents, heading)


def _first_lines(text: str, limit: int) -> str:
    if len(text) <= limit:
        return text
    return f"{text[:limit].rpartition(chr(10))[0] or text[:limit]}\n{CUT}"
