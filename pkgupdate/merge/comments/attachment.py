"""Find the entries whose comments may differ between the three versions."""

from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Iterator
from functools import cache
from itertools import zip_longest
from typing import TYPE_CHECKING, Final

from pkgupdate.document.merge_comment import MERGE_MARK
from pkgupdate.document.nodes import (
    Entry,
    Mapping,
    Node,
    Scalar,
    Sequence,
)
from pkgupdate.document.stream import split_header
from pkgupdate.document.values import Typed
from pkgupdate.document.write.render import reads_as_json
from pkgupdate.merge.sides import Sides
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

type EntryId = tuple[int, int]
"""The id of a collection and an index into it."""

_LINE_BELOW: Final = regex(r"[^\n]*\n(?:(?:---)?[ \t]*(?:#[^\n]*)?\r?\n)*+[ \t]*([^\n#]*)")


def entries_with_changed_comments(documents: Sides[Document | None]) -> set[EntryId]:
    """Return the entries, of all sides, next to a comment that differs between the versions."""
    texts = documents.map(lambda document: document.text if document else "")
    if became_json(texts.original, texts.upstream):
        return set()
    found = documents.map(comments_with_offsets)
    signatures = found.map(lambda comments: [signature for _, signature in comments])
    if signatures.original == signatures.upstream == signatures.local:
        return set()
    counts = signatures.map(Counter)
    common = counts.original & counts.upstream & counts.local
    differing = {signature for count in counts for signature in count - common}
    near: set[EntryId] = set()
    for document, comments in zip(documents, found, strict=True):
        if document is not None and document.root is not None:
            for offset, signature in comments:
                if signature in differing or not differing:
                    near.update(_possible_comment_owners(document.root, offset))
    return near


def became_json(original: str, upstream: str) -> bool:
    """Return whether upstream converted YAML to JSON, which does not count as deleting comments."""
    return (
        upstream.lstrip().startswith(("{", "["))
        and not split_header(original)[1].startswith(("{", "["))
        and reads_as_json(upstream)
    )


def comments_with_offsets(
    document: Document | None,
) -> list[tuple[int, tuple[str, str, tuple[str, ...]]]]:
    """Return the offset and signature of each comment, except `kpt-merge` comments.

    The signature (text and following comment, nearest key, path) changes when the comment moves.
    """
    if document is None or "#" not in document.text:
        return []
    comments = [found for found in document.all_comments if MERGE_MARK not in found[1]]
    signatures = []
    scalars = cache(_count_scalars)
    key = ""
    pairs = zip_longest(comments, comments[1:], fillvalue=(-1, ""))
    for (at, text), (after, below) in reversed([*pairs]):
        is_above = after >= 0 and not document.text[at + len(text) : after].strip()
        key = _key_near_comment(document.text, at, key if is_above else None)
        if is_above:
            text += f"\n{below}"
        signatures.append((at, (text, key, _path_at_offset(document, at, scalars))))
    return signatures[::-1]


def _key_near_comment(text: str, offset: int, of_next: str | None) -> str:
    """Return the key beside or below a comment. `of_next` is the following comment's key."""
    beside = text[text.rfind("\n", 0, offset) + 1 : offset].strip()
    if not beside:
        if of_next is not None:
            return of_next
        below = _LINE_BELOW.match(text, offset)
        beside = below[1] if below else ""
    if beside.startswith("- "):
        return beside
    return beside.partition(":")[0] + beside[-1:] * beside.endswith(("[", "{"))


def _count_scalars(items: Sequence) -> Counter[str | Typed]:
    return Counter(entry.value.data for entry in items.entries if isinstance(entry.value, Scalar))


def _path_at_offset(
    document: Document, offset: int, scalars_in: Callable[[Sequence], Counter[str | Typed]]
) -> tuple[str, ...]:
    """Return the path of an offset. Items are named by first line, and duplicates are numbered."""
    names: list[str] = []
    line = document.text.rfind("\n", 0, offset) + 1
    node = document.root
    while isinstance(node, Mapping | Sequence) and node.entries:
        after = bisect_right(node.entries, offset, key=_entry_start)
        entry = node.entries[after - 1]
        start = _entry_start(entry)
        column = start - document.text.rfind("\n", 0, start) - (2 if entry.key is None else 1)
        if after == 0 or (entry.value.end <= line and offset - line <= column):
            break
        end = entry.key.end if entry.key else document.text.find("\n", start)
        names.append(document.text[start:end])
        if isinstance(node, Sequence) and isinstance(entry.value, Scalar):
            is_duplicate = scalars_in(node)[entry.value.data] > 1
            if is_duplicate:
                names.append(str(after))
        node = entry.value
    return tuple(names)


def _possible_comment_owners(root: Node, offset: int) -> Iterator[EntryId]:
    """Yield the entries before and after an offset, at every depth."""
    node = root
    while isinstance(node, Mapping | Sequence) and node.entries:
        after = bisect_right(node.entries, offset, key=_entry_start)
        yield from ((id(node), i) for i in (after - 1, after))
        if isinstance(node, Sequence) and after < len(node.entries):
            yield from _possible_comment_owners(
                node.entries[after].value, offset
            )  # its dash may be above
        if after == 0:
            return
        node = node.entries[after - 1].value


def _entry_start(entry: Entry) -> int:
    return (entry.key or entry.value).start
