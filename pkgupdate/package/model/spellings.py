"""Move entries between the lists of a kustomization that have the same meaning.

>>> strategic = next(r for r in respellings() if r.source == "patchesStrategicMerge")
>>> document = Document("patchesStrategicMerge:\\n- size.yaml # ours\\n")
>>> print(move_entries(document, strategic, {entry_key("size.yaml")}).text, end="")
patches:
- path: size.yaml # ours
"""

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence, Set
from functools import cache
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.values import Value
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import (
    DeleteEntry,
    Edit,
    FromData,
    FromEntry,
    InsertEntry,
    SetComment,
    SetKey,
    SetValue,
)
from pkgupdate.errors import DocumentError
from pkgupdate.references.patch_entries import patch_source

type EntryKey = Hashable
_PLACEHOLDER: Final = "placeholder"


class Respelling(NamedTuple):
    """A move of entries from one list to another. The profile describes the fields."""

    source: str
    target: str
    is_forward: bool
    goes_first: bool
    keeps_meaning: bool
    wraps_strings: bool

    @property
    def deprecated(self) -> str:
        """The older of the two lists."""
        return self.source if self.is_forward else self.target

    @property
    def reversed(self) -> Respelling:
        """The move that takes this one back."""
        return self._replace(
            source=self.target,
            target=self.source,
            is_forward=not self.is_forward,
            goes_first=not self.goes_first,
        )


@cache
def respellings() -> Sequence[Respelling]:
    """Return the moves to the newer lists, and then the moves back."""
    forward = [
        Respelling(
            source=row["old"],
            target=row["new"],
            is_forward=True,
            goes_first=row["position"] == "first",
            keeps_meaning=row["keeps_meaning"],
            wraps_strings=row["wraps_strings"],
        )
        for row in profiles.rows("file_references", "spelling")
    ]
    return [*forward, *(respelling.reversed for respelling in forward)]


def list_entries(document: Document, field: str) -> list[Value]:
    """Return the entries of a list at the top of a kustomization; none if it is missing."""
    entries = document.data.get(field) if isinstance(document.data, dict) else None
    return entries if isinstance(entries, list) else []


def entry_key(entry: Value) -> EntryKey:
    """Identify an entry in any spelling: by its path, or else by its inline patch."""
    source = patch_source(entry)
    return source.normalized if source else repr(entry)


def move_entries(document: Document, respelling: Respelling, keys: Set[EntryKey]) -> Document:
    """Move some entries with their comments. Raises DocumentError if that cannot be written."""
    entries = list_entries(document, respelling.source)
    chosen = [index for index, entry in enumerate(entries) if entry_key(entry) in keys]
    if not chosen:
        return document
    respelled = _with_respelled_entries(document, respelling, chosen)
    if len(chosen) == len(entries) and not list_entries(document, respelling.target):
        moved = _with_renamed_list(respelled, respelling)
    else:
        moved = _with_transplanted_entries(respelled, respelling, chosen)
    return _with_lost_comments(moved, document, respelling.target, keys)


def rename_empty_list(document: Document, respelling: Respelling) -> Document:
    """Give a list without entries its new key, unless that exists. Raises DocumentError."""
    fields = document.data if isinstance(document.data, dict) else {}
    is_empty = respelling.source in fields and not list_entries(document, respelling.source)
    if not is_empty or respelling.target in fields:
        return document
    return _with_renamed_list(document, respelling)


def _with_respelled_entries(
    document: Document, respelling: Respelling, chosen: Sequence[int]
) -> Document:
    """Wrap or unwrap the entries in their old list. Each string keeps its scalar style."""
    if not respelling.wraps_strings:
        return document
    source = _list_node(document, respelling.source)
    if not respelling.is_forward:
        return _edited(document, [*_unwrapping_edits(document, source, chosen)])
    strings = [index for index in chosen if isinstance(source.entries[index].value.data, str)]
    wrapped = _edited(document, [*_edits_for_empty_wrappers(source, strings)])
    items = _list_node(wrapped, respelling.source).entries
    edits: list[Edit] = []
    for index in strings:
        item = items[index].value
        assert isinstance(item, nodes.Mapping)
        edits.append(SetValue(item, 0, FromEntry(document, source, index)))
        comment = document.entry_comments(source, index).line
        if comment and not source.flow:
            edits.append(SetComment(item, 0, "line", (comment,)))
    return _edited(wrapped, edits)


def _edits_for_empty_wrappers(source: nodes.Sequence, strings: Sequence[int]) -> Iterator[Edit]:
    """A comment beside the string would stay beside the dash, and push the map to the next line."""
    for index in strings:
        patch = patch_source(source.entries[index].value.data)
        assert patch
        yield SetValue(source, index, FromData({patch.field: _PLACEHOLDER}))
        if not source.flow:
            yield SetComment(source, index, "line", ())


def _unwrapping_edits(
    document: Document, source: nodes.Sequence, chosen: Sequence[int]
) -> Iterator[Edit]:
    """A bare string has no room for a `target`."""
    for index in chosen:
        item = source.entries[index].value
        if isinstance(item, nodes.Mapping) and (patch := patch_source(item.data)):
            keys = [nodes.key_data(entry) for entry in item.entries]
            position = keys.index(patch.field)
            yield SetValue(source, index, FromEntry(document, item, position))
            comment = document.entry_comments(item, position).line
            if comment and not source.flow:
                yield SetComment(source, index, "line", (comment,))


def _with_renamed_list(document: Document, respelling: Respelling) -> Document:
    """Rename the key, so that the list keeps its place and layout."""
    document = _without_field(document, respelling.target)
    position = _position(document, respelling.source)
    return _edited(document, [SetKey(_root(document), position, respelling.target)])


def _with_transplanted_entries(
    document: Document, respelling: Respelling, chosen: Sequence[int]
) -> Document:
    # Only a list with an entry takes others with their comments.
    needs_placeholder = not list_entries(document, respelling.target)
    if needs_placeholder:
        document = _without_field(document, respelling.target)
        after = _position(document, respelling.source)
        new_list = InsertEntry(_root(document), after, respelling.target, FromData([_PLACEHOLDER]))
        document = _edited(document, [new_list])
    source = _list_node(document, respelling.source)
    target = _list_node(document, respelling.target)
    after = -1 if respelling.goes_first else len(target.entries) - 1
    edits: list[Edit] = [
        InsertEntry(target, after, None, FromEntry(document, source, index)) for index in chosen
    ]
    if needs_placeholder:
        edits.append(DeleteEntry(target, 0))
    if len(chosen) == len(source.entries):
        return _without_field(_edited(document, edits), respelling.source)
    edits += (DeleteEntry(source, index) for index in chosen)
    return _edited(document, edits)


def _with_lost_comments(
    moved: Document, before: Document, field: str, keys: Set[EntryKey]
) -> Document:
    """Put the comments of a removed key above the first moved entry."""
    remaining = Counter(comment.strip() for _, comment in moved.all_comments)
    lost = []
    for _, comment in before.all_comments:
        remaining[comment.strip()] -= 1
        if remaining[comment.strip()] < 0:
            lost.append(comment.strip())
    if not lost:
        return moved
    holder: nodes.Collection = _list_node(moved, field)
    index = [entry_key(entry) in keys for entry in list_entries(moved, field)].index(True)
    if holder.flow:  # a list on one line has no room for them
        holder, index = _root(moved), _position(moved, field)
    head = moved.entry_comments(holder, index).head
    return _edited(moved, [SetComment(holder, index, "head", (*lost, *head))])


def _without_field(document: Document, field: str) -> Document:
    if not isinstance(document.data, dict) or field not in document.data:
        return document
    return _edited(document, [DeleteEntry(_root(document), _position(document, field))])


def _edited(document: Document, edits: Sequence[Edit]) -> Document:
    if not edits:
        return document
    text = apply_edits(document, edits)
    return Document(text, name=document.name, first_line=document.first_line)


def _root(document: Document) -> nodes.Mapping:
    assert isinstance(document.root, nodes.Mapping)
    return document.root


def _position(document: Document, field: str) -> int:
    keys = [nodes.key_data(entry) for entry in _root(document).entries]
    if field not in keys:
        raise DocumentError("edit-failed", f"`{field}` comes from a merge key")
    return keys.index(field)


def _list_node(document: Document, field: str) -> nodes.Sequence:
    node = _root(document).entries[_position(document, field)].value
    if not isinstance(node, nodes.Sequence):
        raise DocumentError("edit-failed", f"`{field}` comes from an alias")
    return node
