"""Read and write a KRM `ResourceList`. Unchanged items keep their bytes."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from pkgupdate.advice import PKG, command
from pkgupdate.document.document import BOM, Document
from pkgupdate.document.geometry import SpliceError
from pkgupdate.document.nodes import Mapping as MapNode
from pkgupdate.document.nodes import Node, Sequence, is_block
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.values import Typed, Value
from pkgupdate.document.write.render import block_lines, dedented, flow_text, indented
from pkgupdate.errors import DocumentError, Location
from pkgupdate.package.model.identity import parse_identity
from pkgupdate.settings.field_reader import refuse_duplicate_keys
from pkgupdate.util.regex import regex

API_VERSION: Final = "config.kubernetes.io/v1"
KIND: Final = "ResourceList"
NAME: Final = "ResourceList"
"""The input's name in error locations."""

_GROUP = "config.kubernetes.io/"
_INDENT = 2
_MARKER = regex(r"^---[ \t]*(?:\n|(?=#)|\Z)", re.MULTILINE)
_END = regex(r"^\.\.\.(?:[ \t]*\n|[ \t]+|\Z)", re.MULTILINE)
_CONTEXT_DEPENDENT = regex(r"[*\t\r]")
"""Characters that may change an item's meaning outside the list, as an alias does."""


@dataclass(frozen=True, slots=True, eq=False)
class ListItem:
    """An item of the list.

    text: the item as a standalone YAML document.
    listed: the item as a list entry, with its original bytes if possible.
    """

    text: str
    data: Value
    listed: str


@dataclass(slots=True)
class ResourceList:
    """A parsed list. `others` holds the text of the remaining fields, which pass through."""

    api_version: str = API_VERSION
    items: list[ListItem] = field(default_factory=list)
    function_config: Value | None = None
    others: dict[str, str] = field(default_factory=dict)


def read_resource_list(text: str) -> ResourceList:
    """Parse YAML or JSON. Raises DocumentError, such as `not-a-resource-list`."""
    text = text.replace("\r\n", "\n")
    # Some programs end the list with a document separator.
    parts = [part for part in Stream(text, name=NAME).parts if not part.is_empty]
    document = parts[0].document if len(parts) == 1 else Document(text, name=NAME)
    root = document.root
    data = document.data
    if not isinstance(root, MapNode) or not isinstance(data, dict):
        raise _not_a_resource_list_error("it is not a map")
    api_version, kind = data.get("apiVersion"), data.get("kind")
    if kind != KIND:
        raise _not_a_resource_list_error(
            f"its kind is {kind!r}" if isinstance(kind, str) else "it has no kind"
        )
    if not isinstance(api_version, str) or not api_version.startswith(_GROUP):
        raise _not_a_resource_list_error(f"its apiVersion does not begin with {_GROUP}")
    found = ResourceList(api_version)
    for name, value in data.items():
        node = root.get(name)
        if not isinstance(name, str) or node is None or name in ("apiVersion", "kind", "results"):
            continue
        if name == "items":
            found.items = list(_list_items(document, node))
            continue
        if name == "functionConfig" and isinstance(value, dict):
            refuse_duplicate_keys(Document(_dedented_text(document, node)), name)
            found.function_config = value
        found.others[name] = _dedented_text(document, node)
    return found


def write_resource_list(
    source: ResourceList, items: Iterable[str], results: Iterable[Mapping[str, Any]]
) -> str:
    """Serialize a list. `items` are in the form that `as_list_item` returns."""
    texts, found = list(items), list(results)
    parts = [f"apiVersion: {source.api_version}\nkind: {KIND}\n"]
    parts.append("items:\n" if texts else "items: []\n")
    parts += texts
    for name, text in source.others.items():
        lines = indented(text.rstrip("\n").split("\n"), _INDENT)
        parts.append(f"{name}:\n" + "".join(line + "\n" for line in lines))
    if found:
        parts.append("results:\n")
        parts += ["- " + json.dumps(result, ensure_ascii=False) + "\n" for result in found]
    return "".join(parts)


def as_list_item(text: str) -> str:
    """Format a document as an entry of an unindented block list."""
    lines = indented(text.removesuffix("\n").split("\n"), _INDENT)
    return "-" + lines[0][1:] + "".join("\n" + line for line in lines[1:]) + "\n"


def serialize_document(value: Value) -> str:
    """Serialize a value as a document, without comments. Raises DocumentError `duplicate-key`."""
    if _has_duplicate_key(value):
        raise DocumentError(
            "duplicate-key",
            "a key appears twice in one map of a resource that has to be rewritten",
            where=Location(NAME, resource=str(parse_identity(value) or "")),
            hint=f"remove one of the two entries; `{command('check', PKG)}` shows the line",
        )
    if isinstance(value, dict | list) and value:
        return "".join(line + "\n" for line in block_lines(value))
    return flow_text(value) + "\n"


def _has_duplicate_key(value: Value) -> bool:
    if isinstance(value, dict):
        is_repeated = any(isinstance(key, Typed) and key.tag == "dup" for key in value)
        return is_repeated or any(map(_has_duplicate_key, value.values()))
    return isinstance(value, list) and any(map(_has_duplicate_key, value))


def plain_documents(content: str, name: str) -> list[str]:
    """Return a file's non-empty documents without markers, directives, BOM or CRLF.

    Raises DocumentError.
    """
    parts = [part for part in Stream(content, name=name).parts if not part.is_empty]
    return [plain_document_text(part) for part in parts]


def plain_document_text(part: Part) -> str:
    """Return one document as `plain_documents` does."""
    text = part.text.removeprefix(BOM).replace("\r\n", "\n")
    text = _END.sub("", _MARKER.sub("", text, count=1)).removesuffix("\n") + "\n"
    data = part.document.data
    return text if parses_to_value(text, data) else serialize_document(data)


def _list_items(document: Document, node: Node) -> Iterator[ListItem]:
    if not isinstance(node, Sequence):
        if isinstance(node.data, Typed) and node.data.value is None:
            return
        raise _not_a_resource_list_error("`items` is not a list", document.line_number(node.start))
    texts = _flow_item_texts(document, node) if node.flow else _block_item_texts(document, node)
    for index, (entry, (text, listed)) in enumerate(zip(node.entries, texts, strict=True)):
        value = entry.value
        if not isinstance(value.data, dict):
            raise _not_a_resource_list_error(
                f"item {index} is not a map", document.line_number(value.start)
            )
        if not text or not (listed or parses_to_value(text, value.data)):
            text = serialize_document(value.data)  # for example, an alias to another item
        yield ListItem(text, value.data, listed or as_list_item(text))


def _flow_item_texts(document: Document, items: Sequence) -> Iterator[tuple[str, str]]:
    for entry in items.entries:
        yield document.text[entry.value.start : entry.value.end] + "\n", ""


def _block_item_texts(document: Document, items: Sequence) -> Iterator[tuple[str, str]]:
    """Yield each item as a document and as a list entry; empty if the text is not reusable."""
    geometry, count = document.geometry, len(items.entries)
    try:
        dashes = [geometry.entry_start(items, index) for index in range(count)]
        ends = [geometry.line_start(dash) for dash in dashes[1:]]
        ends.append(geometry.entry_end(items, count - 1))
    except SpliceError:
        yield from [("", "")] * count
        return
    for entry, dash, end in zip(items.entries, dashes, ends, strict=True):
        margin, width = geometry.column(dash), geometry.column(entry.value.start)
        source = geometry.text[dash:end].removesuffix("\n") + "\n"
        lines = (" " * (margin + 1) + source[1:]).split("\n")
        is_kept = margin == 0 and width == _INDENT and not _CONTEXT_DEPENDENT.search(source)
        yield "\n".join(dedented(lines, width)), source if is_kept else ""


def _dedented_text(document: Document, node: Node) -> str:
    """Return the dedented text of a value."""
    geometry = document.geometry
    if is_block(node):
        try:
            start, end = (
                geometry.head_comment_start(node, 0),
                geometry.entry_end(node, len(node.entries) - 1),
            )
        except SpliceError:
            return serialize_document(node.data)
        lines = geometry.text[start:end].removesuffix("\n").split("\n")
        text = "\n".join(dedented(lines, geometry.column(node.start))) + "\n"
    else:
        text = geometry.text[node.start : node.end] + "\n"
    return text if parses_to_value(text, node.data) else serialize_document(node.data)


def parses_to_value(text: str, data: Value) -> bool:
    """Return whether the text is YAML with this value."""
    try:
        return Document(text).data == data
    except DocumentError:
        return False


def _not_a_resource_list_error(why: str, line: int = 0) -> DocumentError:
    return DocumentError(
        "not-a-resource-list",
        "the input is not a ResourceList",
        where=Location(NAME, line),
        why=why,
        hint="pipe in the output of `kpt fn source PKG`, or let `kpt fn eval` start the function",
    )
