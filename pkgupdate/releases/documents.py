"""Upstream's notes before and after their selection. Most updates have none, and load no parser."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

if TYPE_CHECKING:
    from pkgupdate.releases.items import Item
    from pkgupdate.releases.notes_sections import Section

CHART_CHANGES: Final = "Chart.yaml"
"""The path of the changes that a chart lists for Artifact Hub, under a heading that we add."""


class NotesDocument(NamedTuple):
    """A file or a release page.

    old: the file before the step. If it is unknown, only sections with a version count.
    tag: the release, if this is its page.
    previous: the old version's own file, page or list of changes.
    """

    path: str
    old: str | None
    new: str
    url: str = ""
    tag: str = ""
    previous: str = ""


class Excerpt(NamedTuple):
    """The sections of a document that are about the step, and the items among their news.

    problem: why the document could not be read. It then has no sections.
    """

    document: NotesDocument
    sections: Sequence[Section]
    items: Sequence[Item]
    problem: str = ""


class FoundNotes(NamedTuple):
    """The notes of one project. program: its name, if it is the program of a chart."""

    excerpts: Sequence[Excerpt]
    program: str = ""
