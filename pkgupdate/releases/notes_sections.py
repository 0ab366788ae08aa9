"""Group the entries of a document into sections, each with the version and urgency it inherits."""

from collections.abc import Iterator
from enum import IntEnum
from typing import Final, NamedTuple

from pkgupdate.releases.blocks import EMPHASIS_LEVEL, Entry, Title, parse_blocks
from pkgupdate.releases.notes_step import (
    NotesStep,
    Numbers,
    Relation,
    starts_with_version,
    version_numbers_in,
    without_links,
)
from pkgupdate.releases.vocabulary import says

_MAX_MARKER_WORDS: Final = 4
"""A longer heading, such as "BREAKING: the port is now 81", is more than a marker."""


class Urgency(IntEnum):
    """What a heading announces. The most urgent sorts first."""

    BREAKING = 0
    ADVICE = 1
    NONE = 2


class Heading(NamedTuple):
    """A title with what it says itself, or else inherits.

    is_announcing: it is itself the one that gives the version or the urgency.
    """

    title: Title
    relation: Relation
    version: Numbers = ()
    urgency: Urgency = Urgency.NONE
    is_announcing: bool = False

    @property
    def text(self) -> str:
        """The words of the title."""
        return self.title.text

    @property
    def markdown(self) -> str:
        """The title as a line."""
        is_heading = 0 < self.title.level < EMPHASIS_LEVEL
        return f"{'#' * self.title.level} {self.text}" if is_heading else f"**{self.text}**"


class Section(NamedTuple):
    """The entries up to the next title. parents: the enclosing headings, the outermost first."""

    heading: Heading
    entries: tuple[Entry, ...]
    parents: tuple[Heading, ...] = ()
    is_new_in_guide: bool = False

    @property
    def titles(self) -> list[str]:
        """The words of its own and all enclosing headings."""
        return [heading.text for heading in (*self.parents, self.heading)]


def split_sections(
    markdown: str, step: NotesStep, around: Relation, version: Numbers = ()
) -> Iterator[Section]:
    """Yield the sections with entries. around, version: what the whole document is about."""
    whole = Heading(Title(0, 0, ""), around, version)
    path: list[Heading] = []
    entries: list[Entry] = []
    is_bare, last_named = False, version
    for block in (*parse_blocks(markdown), Title(0, 0, "")):
        if isinstance(block, Entry):
            entries.append(block)
            continue
        *parents, heading = path or [whole]
        if entries:
            yield Section(heading, tuple(entries), tuple(parents))
        elif is_bare and _ends(heading, block, step) and _is_own_entry(heading):
            entry = Entry(f"- {heading.text}", (heading.text,), True)
            yield Section(parents[-1] if parents else whole, (entry,), tuple(parents[:-1]))
        # Only a release has a subtitle. After an empty "Breaking Changes", a new section starts.
        is_release = heading.is_announcing and heading.urgency is Urgency.NONE
        # A link to the manual may stand between the two.
        has_changes = any(e.is_list_item or says("subtitle", heading.text) for e in entries)
        is_subtitle = is_release and is_bare and not has_changes and says("subtitle", block.text)
        while path and not is_subtitle and _ends(path[-1], block, step):
            path.pop()
        if block.text:
            above = path[-1] if path else whole
            heading = _read_heading(block, above, step)
            if says("subtitle", block.text) and (origins := version_numbers_in(block.text)):
                heading = _with_release_after(heading, origins[0], last_named)
                last_named = origins[0]
            elif heading.version != above.version:
                last_named = heading.version
            path.append(heading)
        entries, is_bare = [], bool(block.text)


def _with_release_after(heading: Heading, origin: Numbers, last_named: Numbers) -> Heading:
    """The heading "Changelog since v1.0.0" is about the release named before it, if any."""
    is_between = origin < last_named < heading.version[: len(last_named)]
    return heading._replace(version=last_named) if is_between else heading


def _is_own_entry(heading: Heading) -> bool:
    """A heading with nothing below it is itself a change, unless it is an unused marker."""
    # Rook's template has "Ceph" below "Breaking Changes". A plain word describes no change.
    if heading.urgency is Urgency.BREAKING and heading.text.isalpha() and heading.text.istitle():
        return False
    is_below_marker = heading.urgency is not Urgency.NONE and not heading.is_announcing
    return is_below_marker or (_is_long(heading.text) and not starts_with_version(heading.text))


def _is_long(title: str) -> bool:
    return len(title.split()) > _MAX_MARKER_WORDS


def _ends(heading: Heading, title: Title, step: NotesStep) -> bool:
    """Release Please writes `### Bug Fixes` below `### 0.4.2`, at the same level."""
    if heading.title[:2] == title[:2] and title.text and starts_with_version(heading.text):
        is_release = step.relation_of(title.text) is not Relation.NONE
        return is_release or says("unreleased", title.text)
    if heading.title[:2] == (title.depth, EMPHASIS_LEVEL) and says("kind_of_change", title.text):
        return True
    return heading.title[:2] >= title[:2]


def _read_heading(title: Title, above: Heading, step: NotesStep) -> Heading:
    heading = above._replace(title=title, is_announcing=False)
    relation = step.relation_of(title.text)
    if relation is not Relation.NONE and _may_name_release(title, above, step):
        version = step.version_in(title.text)
        # The page of v1.3.2 may have the title "1.3".
        is_vaguer = version and version == above.version[: len(version)]
        if not is_vaguer:
            urgency = Urgency.NONE if starts_with_version(title.text) else above.urgency
            heading = Heading(title, relation, version, urgency, is_announcing=True)
    words = without_links(title.text)
    if says("list_of_all_changes", words):
        return heading._replace(urgency=Urgency.NONE)
    own = Urgency.ADVICE if says("advice_heading", words) else Urgency.NONE
    own = Urgency.BREAKING if says("breaking_heading", words) else own
    is_marker = own is Urgency.ADVICE or (own is Urgency.BREAKING and not _is_long(words))
    if own < heading.urgency or is_marker:
        return heading._replace(urgency=min(own, heading.urgency), is_announcing=True)
    return heading


def _may_name_release(title: Title, above: Heading, step: NotesStep) -> bool:
    """Within the notes of a release, another number is usually that of a dependency."""
    if not 0 < title.level < EMPHASIS_LEVEL:
        return not above.version and starts_with_version(title.text)
    if above.relation is Relation.NONE or starts_with_version(title.text):
        return True
    is_whole_line = len(above.version) < 3
    own_majors = [version[:1] for version in (step.old, step.new, above.version) if version]
    has_own_major = step.version_in(title.text)[:1] in own_majors
    return is_whole_line and has_own_major and (title.level <= 2 or not above.text)
