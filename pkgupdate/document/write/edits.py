"""The document edits that decisions carry and `splice` applies.

Edits name a collection of the *local* tree and the index of an entry in it, as parsed; several
edits of one document are independent of their order (an index never shifts). `after` of an insert
is the index of the local entry that the new one follows, -1 for the very start; inserts at the same
place keep the order in which they are given.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal, NamedTuple

from pkgupdate.document.entry_comments import CommentPlace
from pkgupdate.document.nodes import Collection
from pkgupdate.document.values import Value

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

type DocumentCommentPlace = Literal["header", "end", "opening", "closing"]
"""Above and below the entries; or, if the document is one flow collection, beside its brackets."""


@dataclass(frozen=True, slots=True, eq=False)
class FromEntry:
    """New content transplanted from entry `index` of `collection` in another document.

    Its text, comments, quotes and block styles come along, re-indented to the local style.
    """

    document: Document
    collection: Collection
    index: int


@dataclass(frozen=True, slots=True, eq=False)
class FromRoot:
    """New content: the root node of another document."""

    document: Document


class FromData(NamedTuple):
    """New content rendered from a canonical value (a merged string, say), in the local style.

    like: content of another document, whose formatting is reused for shared lines.
    """

    data: Value
    like: FromEntry | FromRoot | None = None


type Content = FromEntry | FromRoot | FromData


@dataclass(frozen=True, slots=True, eq=False)
class SetValue:
    """Replace the value of entry `index` (its key, line comment and place stay)."""

    collection: Collection
    index: int
    content: Content


@dataclass(frozen=True, slots=True, eq=False)
class SetKey:
    """Rename the key of entry `index`, keeping its quoting."""

    collection: Collection
    index: int
    key: Value


@dataclass(frozen=True, slots=True, eq=False)
class SetRoot:
    """Replace the root node of the document (also of one that has none)."""

    content: Content


@dataclass(frozen=True, slots=True, eq=False)
class DeleteEntry:
    """Remove entry `index` with its own head, line and foot comments, and no others."""

    collection: Collection
    index: int


@dataclass(frozen=True, slots=True, eq=False)
class InsertEntry:
    """Insert an entry after local entry `after` (-1: first). `key` is None in a list.

    Content `FromEntry` brings key text, comments and layout of its source.
    """

    collection: Collection
    after: int
    key: Value | None
    content: Content


@dataclass(frozen=True, slots=True, eq=False)
class Reorder:
    """Put the surviving local entries in this order (indices; deleted ones left out).

    Inserted entries go with the entry that they follow. Each entry moves with its comments.
    """

    collection: Collection
    order: tuple[int, ...]


@dataclass(frozen=True, slots=True, eq=False)
class SetComment:
    """Set or (empty `lines`) remove a comment of entry `index`; `lines` begin with ``#``.

    A line comment may include leading whitespace; otherwise the existing spacing is kept.
    An `UnalignedLine` above or below a block entry is indented relative to that entry.
    """

    collection: Collection
    index: int
    place: CommentPlace
    lines: tuple[str, ...]


class SetDocumentComment(NamedTuple):
    """Set or (empty `lines`) remove a comment that belongs to the document as a whole.

    lines: each is a comment, as it is to be indented, or empty. is_parted: whether a blank line
    separates a header, or a new end comment, from the entries.
    """

    place: DocumentCommentPlace
    lines: tuple[str, ...]
    is_parted: bool = True


@dataclass(frozen=True, slots=True, eq=False)
class OnCopy:
    """Marks the accompanying edits as applying to a copy with some aliases expanded."""

    document: Document


type Edit = (
    SetValue
    | SetKey
    | SetRoot
    | DeleteEntry
    | InsertEntry
    | Reorder
    | SetComment
    | SetDocumentComment
    | OnCopy
)


def resolve_edits_on_copy(document: Document, edits: Iterable[Edit]) -> tuple[Document, list[Edit]]:
    """Return the document that the edits apply to, and the edits without `OnCopy`."""
    edits = list(edits)
    copies = (edit.document for edit in edits if isinstance(edit, OnCopy))
    return next(copies, document), [edit for edit in edits if not isinstance(edit, OnCopy)]
