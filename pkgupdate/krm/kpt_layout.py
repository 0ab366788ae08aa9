"""Restore, for the duration of a merge, the formatting that kpt removed from items.

kpt reformats every item and drops most comments at its start and end, which would look like local
edits. The restoration is undone wherever the merge changed nothing.
"""

from collections import Counter
from dataclasses import dataclass
from typing import Protocol

from pkgupdate.document.document import Document
from pkgupdate.document.merge_comment import read_merge_comment
from pkgupdate.document.stream import Part, has_directives, strip_start_marker
from pkgupdate.errors import DocumentError
from pkgupdate.krm.annotations import scalar_annotations
from pkgupdate.package.load.normalize import is_unchanged
from pkgupdate.util.lines import plain_lines


class RestoredItem(Protocol):
    """Formatting that was restored to an item."""

    @property
    def outer(self) -> OuterComments | None:
        """The comments that were restored around the item, if any."""

    def undo(self, text: str) -> str:
        """Remove the restored formatting, unless the merge changed it."""


@dataclass(frozen=True, slots=True)
class FetchedText:
    """The whole document as it was fetched, in place of the item's `own` text."""

    fetched: str
    own: str
    outer: OuterComments | None

    def undo(self, text: str) -> str:
        """Return the item's own text, unless the merge changed the document."""
        return self.own if text == self.fetched else text


@dataclass(frozen=True, slots=True)
class OuterComments:
    """The restored comments before and after a document, and the item's own."""

    head: str
    own_head: str
    foot: str
    own_foot: str

    @property
    def outer(self) -> OuterComments:
        """These comments."""
        return self

    @property
    def header(self) -> str:
        """The comments above the last blank line, which kpt holds back and writes again."""
        above, blank_line, _ = self.head.rpartition("\n\n")
        return f"{above}\n" if blank_line and self.head != self.own_head else ""

    def are_kept_in(self, merged: str) -> bool:
        """Return whether the merge left the comments alone that kpt holds back."""
        keeps_foot = self.foot == self.own_foot or merged.endswith(self.foot)
        return keeps_foot and merged.startswith(self.header)

    def undo(self, text: str) -> str:
        """Put the item's own comments back."""
        if text.startswith(self.head):
            text = self.own_head + text[len(self.head) :]
        if self.foot and text.endswith(self.foot):
            text = text[: -len(self.foot)] + self.own_foot
        return text


def differs_only_in_layout(fetched: str, item: str) -> bool:
    """Return whether an item differs from the fetched document only in layout."""
    if read_merge_comment(fetched) != read_merge_comment(item):
        return False
    original, local = Part(fetched, "", 1), Part(item, "", 1)
    return is_unchanged(original, local) and (
        scalar_annotations(original.document.data) == scalar_annotations(local.document.data)
    )


def restore_comments(fetched: str, item: str) -> tuple[str, OuterComments] | None:
    """Give an item the fetched document's outer comments; None if it lost none or has others."""
    original, local = _split_outer_comments(fetched), _split_outer_comments(item)
    if original is None or local is None:
        return None
    (head, _, foot), (own_head, body, own_foot) = original, local
    head = head if "#" in head and _contains_all_lines(head, own_head) else own_head
    foot = foot if "#" in foot and _contains_all_lines(foot, own_foot) else own_foot
    if (head, foot) == (own_head, own_foot):
        return None
    before, now = _count_comments(fetched), _count_comments(item)
    text = head + body + foot
    if any(count > max(before[line], now[line]) for line, count in _count_comments(text).items()):
        return None  # kpt moved one into the document
    return text, OuterComments(head, own_head, foot, own_foot)


def _split_outer_comments(text: str) -> tuple[str, str, str] | None:
    """Split a document into leading comments, content and trailing comments."""
    try:
        document = Document(text)
    except DocumentError:
        return None
    root, geometry = document.root, document.geometry
    if root is None or document.bom or "\r" in text:
        return None
    start, end = geometry.line_start(root.start), geometry.line_end(root.end - 1)
    head, foot = text[:start], text[end:]
    if text[start : root.start].strip() or has_directives(head) or geometry.keeps_blank_lines(root):
        return None
    return strip_start_marker(head), text[start:end], foot if foot.strip() else ""


def _contains_all_lines(outer: str, inner: str) -> bool:
    return not _count_lines(inner) - _count_lines(outer)


def _count_lines(text: str) -> Counter[str]:
    found = (" ".join(line.strip().lstrip("#").split()) for line in plain_lines(text))
    return Counter(line for line in found if line)


def _count_comments(text: str) -> Counter[str]:
    found = (" ".join(c.lstrip("#").split()) for _, c in Document(text).all_comments)
    return Counter(line for line in found if line)
