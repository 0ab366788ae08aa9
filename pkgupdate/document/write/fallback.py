"""Writers for edits that cannot be spliced as they are; every result is verified like a splice.

In this order: the contents that do not fit are rendered from data; the smallest collection around
all edits is rewritten; ruamel.yaml writes the whole document. If all fail, nothing is written.
"""

import io
from collections.abc import Iterator
from typing import Any

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Collection, Mapping, Node, Sequence
from pkgupdate.document.stream import has_start_marker
from pkgupdate.document.style import DEFAULT
from pkgupdate.document.values import AS_WRITTEN, Typed, Value, parse_plain_scalar
from pkgupdate.document.write.changeset import Changes, ChangeSet, group_edits
from pkgupdate.document.write.edits import (
    Edit,
    FromData,
    InsertEntry,
    OnCopy,
    SetComment,
    SetDocumentComment,
    SetRoot,
    SetValue,
)
from pkgupdate.document.write.intent import Intent
from pkgupdate.document.write.splice import try_splice
from pkgupdate.document.write.splices import edit_failed_error
from pkgupdate.document.write.verify import Expectation


def write_with_fallback(
    document: Document, edits: list[Edit], intent: Intent, expectation: Expectation
) -> str:
    """Return the verified text of the first writer that succeeds, without byte order mark.

    Raises DocumentError `edit-failed`.
    """
    if not document.has_unusual_line_breaks:
        text = _rewrite_from_data(document, edits, intent, expectation)
        if text is None:
            text = _rewrite_enclosing_collection(document, intent, expectation)
        if text is not None:
            return text
    if not any(isinstance(edit, SetComment | SetRoot) for edit in edits):
        text = dump_with_ruamel(intent)
        if text is not None and expectation.is_met_by_text(text):
            return text
    raise edit_failed_error(document, _first_edit_offset(edits))


def _rewrite_from_data(
    document: Document, edits: list[Edit], intent: Intent, expectation: Expectation
) -> str | None:
    """Render from data the content that cannot be copied; failing that, all content."""
    contents = {
        id(edit.content): edit
        for edit in edits
        if isinstance(edit, SetValue | InsertEntry) and not isinstance(edit.content, FromData)
    }
    if not contents:
        return None
    unfit: set[int] = set()
    if len(contents) > 1:
        for key, edit in contents.items():
            alone = group_edits([edit])
            own_intent = Intent(document, alone)
            if (
                try_splice(document, alone, own_intent, Expectation(document, alone, own_intent))
                is None
            ):
                unfit.add(key)
    for chosen in (unfit, set(contents)):
        if chosen:
            text = try_splice(document, intent.changes, intent, expectation, frozenset(chosen))
            if text is not None:
                return text
    return None


def _rewrite_enclosing_collection(
    document: Document, intent: Intent, expectation: Expectation
) -> str | None:
    """Rewrite the smallest collection that contains all edits, or else one of its ancestors."""
    for collection in _enclosing_collections(intent):
        content = FromData(intent.node_value(collection))
        place = intent.parents.get(id(collection))
        edit: Edit = SetValue(*place, content) if place else SetRoot(content)
        changes: ChangeSet = group_edits([edit])
        text = try_splice(document, changes, Intent(document, changes), expectation)
        if text is not None:
            return text
    return None


def _enclosing_collections(intent: Intent) -> Iterator[Collection]:
    """Yield the collections that hold all changed ones, the innermost first."""
    chains: list[list[Collection]] = []
    for changes in intent.changes.by_collection.values():
        chain = [changes.collection]
        while id(chain[-1]) in intent.parents:
            chain.append(intent.parents[id(chain[-1])][0])
        chains.append(chain)
    if not chains:
        return
    common = set.intersection(*({id(node) for node in chain} for chain in chains))
    yield from (node for node in chains[0] if id(node) in common)


def _first_edit_offset(edits: list[Edit]) -> int:
    """Return the offset of the first edit."""
    for edit in edits:
        if isinstance(edit, SetRoot | SetDocumentComment | OnCopy):
            continue
        if not isinstance(edit, InsertEntry) and hasattr(edit, "index"):
            entry = edit.collection.entries[edit.index]
            return entry.value.start if entry.key is None else entry.key.start
        return edit.collection.start
    return 0


def dump_with_ruamel(intent: Intent) -> str | None:
    """Return the document with all changes, as ruamel.yaml writes it; None if it cannot."""
    document = intent.document
    from ruamel.yaml import YAML

    yaml = YAML()
    yaml.preserve_quotes = True
    yaml.width = 1 << 20
    yaml.allow_duplicate_keys = True
    style = document.style.with_fallback(DEFAULT)
    offset = style.list_in_map or 0
    yaml.indent(mapping=style.map_in_map, sequence=offset + 2, offset=offset)
    yaml.explicit_start = has_start_marker(document.text)
    buffer = io.StringIO()
    try:
        tree = yaml.load(document.text.replace("\r\n", "\n"))
        _apply_to_ruamel_tree(document.root, tree, intent)
        yaml.dump(tree, buffer)
    except Exception:
        # It fails in many ways on odd documents; what it cannot write is reported by the caller.
        return None
    text = buffer.getvalue()
    if not document.text.endswith("\n"):
        text = text.removesuffix("\n")
    return text if document.newline == "\n" else text.replace("\n", "\r\n")


def _apply_to_ruamel_tree(node: Node | None, tree: Any, intent: Intent) -> None:
    """Make the changes at and below `node` on the matching part of ruamel.yaml's tree."""
    if not isinstance(node, Mapping | Sequence):
        return
    keys = list(tree.keys()) if isinstance(node, Mapping) else list(range(len(node.entries)))
    for entry, key in zip(node.entries, keys, strict=True):
        _apply_to_ruamel_tree(entry.value, tree[key], intent)
    if (own := intent.changes.find_changes(node)) is not None:
        _edit_ruamel_collection(tree, keys, own, intent)


def _edit_ruamel_collection(tree: Any, keys: list[Any], own: Changes, intent: Intent) -> None:
    """Make one collection's own changes. keys: its keys or positions before them."""
    old = {index: tree[key] for index, key in enumerate(keys)}
    for index, content in own.sets.items():
        old[index] = _quote_if_needed(intent.content_value(content))
    if not own.is_reordered:
        for index in own.sets:
            tree[keys[index]] = old[index]
        for index in sorted(own.deletes, reverse=True):
            del tree[keys[index]]
    else:
        for key in reversed(keys):
            del tree[key]
    for position, slot in enumerate(own.final_entries()):
        new = isinstance(slot, InsertEntry)
        if not new and not own.is_reordered:
            continue
        value = (
            _quote_if_needed(intent.content_value(slot.content))
            if isinstance(slot, InsertEntry)
            else old[slot]
        )
        if isinstance(own.collection, Sequence):
            tree.insert(position, value)
        elif isinstance(slot, InsertEntry):
            assert slot.key is not None
            tree.insert(position, _quote_if_needed(slot.key), value)
        else:
            tree.insert(position, keys[slot], value)


def _quote_if_needed(value: Value) -> Any:
    from ruamel.yaml.scalarstring import DoubleQuotedScalarString, PlainScalarString

    if isinstance(value, dict):
        return {_quote_if_needed(key): _quote_if_needed(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_quote_if_needed(item) for item in value]
    if isinstance(value, Typed):
        if value.text or value.tag in AS_WRITTEN | {"merge"}:
            return PlainScalarString(value.text or value.value)
        return float(value.value) if value.tag == "float" else value.value
    plain = isinstance(parse_plain_scalar(value), str)
    return value if plain else DoubleQuotedScalarString(value)
