"""Keep JSON valid by converting any YAML content that is inserted into it."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from pkgupdate.document.nodes import Collection, Entry, Mapping, Node, Scalar, Sequence
from pkgupdate.document.values import AS_WRITTEN, Typed, Value, key_text
from pkgupdate.document.write.changeset import source_node
from pkgupdate.document.write.edits import Content, Edit, FromData, InsertEntry, SetValue
from pkgupdate.errors import DocumentError, Location
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

_NUMBER = regex(r"-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?\Z")

_COLON = regex(r" ?: ?\Z")


def is_json(document: Document, collection: Collection) -> bool:
    """Return whether this is a flow collection with double-quoted keys.

    A collection without keys follows its parent or, at the root, the quoting of its strings.
    Without either, only a `.json` file counts as JSON.
    """
    known = document.is_json_cache
    if id(collection) not in known:
        known[id(collection)] = collection.flow and _is_json(document, collection)
    return known[id(collection)]


def key_separator(document: Document, collection: Collection) -> str:
    """Return the key separator used in a collection, including its spacing."""
    place: tuple[Collection, int] | None = (collection, 0)
    while place and is_json(document, collection):
        if entry := _first_key_value_entry(place[0]):
            assert entry.key
            gap = document.text[entry.key.end : entry.value.start]
            return gap if _COLON.match(gap) else ": "
        place = document.collection_parents.get(id(place[0]))
    return ": "


def _is_json(document: Document, collection: Collection) -> bool:
    quote = _key_quote(collection)
    if quote is not None:
        return quote == '"'
    if id(collection) in document.collection_parents:
        return is_json(document, document.collection_parents[id(collection)][0])
    texts = [e.value for e in collection.entries if isinstance(e.value.data, str)]
    if not texts:
        return document.name.endswith(".json")
    return all(isinstance(text, Scalar) and text.style == '"' for text in texts)


def convert_edits_to_json(document: Document, edits: Iterable[Edit]) -> Iterator[Edit]:
    """Yield the edits, converting the keys and values that are inserted into JSON.

    Raises DocumentError `edit-failed` for a value that JSON has no form for.
    """
    for edit in edits:
        if (
            isinstance(edit, SetValue | InsertEntry)
            and edit.collection.flow
            and is_json(document, edit.collection)
        ):
            where = Location(document.name, document.line_number(edit.collection.start))
            edit = replace(edit, content=_with_json_compatible_data(edit.content, where))
            if isinstance(edit, InsertEntry) and isinstance(edit.key, Typed):
                edit = replace(edit, key=_to_json_key(edit.key))
        yield edit


def to_json_value(value: Value, where: Location | None = None) -> Value:
    """Convert a value to its JSON equivalent.

    Dates and YAML 1.1 booleans and numbers become strings. Merge keys and tagged values are kept.
    Raises DocumentError `edit-failed` at `where` for infinity and NaN.
    """
    if isinstance(value, dict):
        return {_to_json_key(key): to_json_value(item, where) for key, item in value.items()}
    if isinstance(value, list):
        return [to_json_value(item, where) for item in value]
    if isinstance(value, Typed):
        if value.tag == "float" and isinstance(value.value, str):
            text = value.text or f".{value.value}".replace(".-", "-.")
            raise DocumentError(
                "edit-failed",
                f"JSON has no such value as `{text}`",
                where=where,
                hint="use a finite number or a quoted string",
            )
        if value.tag in AS_WRITTEN:
            return str(value.value)
        if value.tag in ("int", "float") and value.text and not _NUMBER.match(value.text):
            return value._replace(text="")
    return value


def _to_json_key(key: Value) -> Value:
    return key_text(key) if isinstance(key, Typed) and key.tag != "merge" else key


def _with_json_compatible_data(content: Content, where: Location) -> Content:
    if isinstance(content, FromData):
        data = content.data
    elif node := source_node(content):
        data = node.data
    else:
        return content
    if data is None or (new := to_json_value(data, where)) == data:
        return content
    return FromData(new)


def _key_quote(node: Node) -> str | None:
    """Return the quote around the first key in a flow collection; None if there is no key."""
    if (entry := _first_key_value_entry(node)) is None:
        return None
    return entry.key.style if isinstance(entry.key, Scalar) else ""


def _first_key_value_entry(node: Node) -> Entry | None:
    """Return the first entry in a collection, or in those within it, that has a key."""
    if not isinstance(node, Mapping | Sequence):
        return None
    found = (e if e.key is not None else _first_key_value_entry(e.value) for e in node.entries)
    return next((entry for entry in found if entry), None)
