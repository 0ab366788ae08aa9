"""One YAML document: its source text, its node tree and its comments."""

import re
from bisect import bisect_left
from copy import copy
from functools import cached_property

from pkgupdate.document.entry_comments import Comments, all_comments, entry_comments
from pkgupdate.document.geometry import Geometry
from pkgupdate.document.nodes import (
    Collection,
    Mapping,
    Node,
    Scalar,
    Sequence,
    key_data,
    walk_nodes,
)
from pkgupdate.document.parse import ParseTree, parse_tree
from pkgupdate.document.style import Style, detect_style
from pkgupdate.document.values import NULL, Typed, Value
from pkgupdate.errors import DocumentError, Location
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import TextCache

BOM = "\ufeff"
_PARSED: TextCache[tuple[Value, bool]] = TextCache()
_MAX_REMEMBERED = 20_000
"""Characters. The data of a CRD, which few checks read, would displace that of many workloads."""
_ODD_BREAK = regex("\r(?!\n|\\Z)|[\x85\u2028\u2029]")


class Document:
    """One YAML document with the exact source span of each node.

    text: the source without byte order mark (`bom` tells whether there was one).
    newline: the line end of its first line.
    root: the root node, None if there are only comments.
    name, first_line: the document's location, for messages.

    Raises DocumentError with file and line if the text is invalid, exceeds a limit, or holds
    more than one document.
    """

    def __init__(self, text: str, *, name: str = "", first_line: int = 1) -> None:
        self.bom = text.startswith(BOM)
        self.text = text[1:] if self.bom else text
        self.name = name
        self.first_line = first_line
        first_break = self.text.find("\n")
        self.newline = "\r\n" if first_break > 0 and self.text[first_break - 1] == "\r" else "\n"
        try:
            self.tree: ParseTree = parse_tree(self.text)
        except DocumentError as e:
            line = e.where.line + first_line - 1 if e.where.line else 0
            raise DocumentError(
                e.code, e.what, where=Location(name, line), why=e.why, hint=e.hint
            ) from e
        if len(self.tree.roots) > 1:
            raise DocumentError(
                "yaml-syntax",
                "this text holds more than one YAML document",
                where=Location(name, self.line_number(self.tree.roots[1].start)),
            )
        self.root: Node | None = self.tree.roots[0] if self.tree.roots else None
        if self.root is not None and self.root.end <= self.root.start:
            self.root = None  # the implicit null after a bare `---`
        if len(text) <= _MAX_REMEMBERED:
            # The checks ask for the data of what the merge has just parsed or written.
            _PARSED.get(text, len(text), lambda: (self.data, bool(self.tree.repeated)))

    @property
    def data(self) -> Value:
        """The canonical value of the root; null for a document without one."""
        return NULL if self.root is None else self.root.data

    def line_number(self, position: int) -> int:
        """Return the 1-based line of the file that `position` lies on."""
        return bisect_left(self._line_ends, position) + self.first_line

    @cached_property
    def _line_ends(self) -> list[int]:
        return [match.start() for match in re.finditer("\n", self.text)]

    def entry_comments(self, collection: Collection, index: int) -> Comments:
        """Return the head, line and foot comments of an entry of this document."""
        return entry_comments(self.geometry, collection, index)

    @cached_property
    def duplicate_keys(self) -> list[tuple[str, int]]:
        """Every repeated map key, as text, with the line of the repetition."""
        return [
            (_key_text(key_data(entry)), self.line_number(entry.key.start))
            for entry in self.tree.repeated
            if entry.key is not None
        ]

    @property
    def maps_with_duplicates(self) -> list[Value]:
        """The data of each map that repeats a key."""
        repeated = set(map(id, self.tree.repeated))
        if not repeated or not self.root:
            return []
        return [
            node.data
            for node in walk_nodes(self.root)
            if isinstance(node, Mapping) and not repeated.isdisjoint(map(id, node.entries))
        ]

    @cached_property
    def nodes_by_anchor(self) -> dict[str, list[Node]]:
        """The nodes with an anchor, by its name, in source order."""
        nodes: dict[str, list[Node]] = {}
        for node in self.tree.anchored:
            nodes.setdefault(node.anchor, []).append(node)
        return nodes

    @cached_property
    def anchor_paths(self) -> dict[int, tuple[int | Value, ...]]:
        """Keys and positions that lead to each value with an anchor, by the node's `id`."""
        paths: dict[int, tuple[int | Value, ...]] = {}
        pending: list[tuple[tuple[int | Value, ...], Node]] = []
        if self.root is not None and self.tree.anchored:
            pending.append(((), self.root))
        while pending:
            path, node = pending.pop()
            if node.anchor:
                paths[id(node)] = path
            if isinstance(node, Mapping | Sequence):
                for i, entry in enumerate(node.entries):
                    step = i if entry.key is None else key_data(entry)
                    pending.append(((*path, step), entry.value))
        return paths

    @cached_property
    def collection_parents(self) -> dict[int, tuple[Collection, int]]:
        """Each nested collection's parent and its index there."""
        parents: dict[int, tuple[Collection, int]] = {}
        pending = [self.root] if isinstance(self.root, Mapping | Sequence) else []
        while pending:
            node = pending.pop()
            for index, entry in enumerate(node.entries):
                value = entry.value
                if isinstance(value, Mapping | Sequence):
                    parents[id(value)] = (node, index)
                    pending.append(value)
        return parents

    @cached_property
    def is_json_cache(self) -> dict[int, bool]:
        """The cache of `json_style.is_json`."""
        return {}

    @cached_property
    def geometry(self) -> Geometry:
        """Lines and columns of the entries."""
        return Geometry(self.text, self.root, self.newline)

    def with_head_offsets(self, heads: dict[int, int]) -> Document:
        """Return a copy with explicit start offsets for the head comments of root entries.

        heads: offsets by the index of the entry. Without one for the first entry, all comments
            above that belong to the document.
        """
        document = copy(self)
        document.geometry = Geometry(self.text, self.root, self.newline, heads)
        return document

    @cached_property
    def style(self) -> Style:
        """The indents that this document uses."""
        return detect_style(self.geometry)

    @cached_property
    def all_comments(self) -> list[tuple[int, str]]:
        """Offset and text of every comment."""
        return all_comments(self.text, self.tree.hashes)

    @cached_property
    def has_unusual_line_breaks(self) -> bool:
        """Whether the text has YAML 1.1 line breaks other than LF and CRLF."""
        if self.text.isascii() and "\r" not in self.text:
            return False
        return _ODD_BREAK.search(self.text) is not None


def parse_value(text: str, name: str = "") -> tuple[Value, bool]:
    """Return a document's shared data, and whether it repeats a key. Raises DocumentError."""

    def parse() -> tuple[Value, bool]:
        document = Document(text, name=name)  # keep no syntax tree: it is many times as large
        return document.data, bool(document.duplicate_keys)

    return _PARSED.get(text, len(text), parse)


def _key_text(key: Value) -> str:
    return str(key.value) if isinstance(key, Typed) else str(key)


_INDICATORS = regex("[-+0-9]*")


def last_block_scalar(document: Document) -> Scalar | None:
    """Return the block scalar that ends the document, if any."""
    node = document.root
    while isinstance(node, Mapping | Sequence) and node.entries:
        node = node.entries[-1].value
    if not isinstance(node, Scalar) or node.style not in ("|", ">"):
        return None
    return None if document.text[node.end :].strip() else node


def block_indicator_end(document: Document, scalar: Scalar) -> int:
    """Return the offset just after the ``|`` or ``>`` of a block scalar."""
    start = scalar.start
    if scalar.anchor or scalar.tag:
        start = document.geometry.offset_after_properties(scalar)
    return document.text.index(scalar.style, start) + 1


def edit_before_final_newline(document: Document) -> tuple[int, int, str] | None:
    """Return the edit needed before a final newline can be appended, if any.

    A block scalar that ends the file without a newline must become ``|-`` to keep its value. The
    result is the span of the old indicators and their replacement.
    """
    if document.text.endswith("\n"):
        return None
    scalar = last_block_scalar(document)
    if scalar is None or scalar.text.endswith("\n"):
        return None
    start = block_indicator_end(document, scalar)
    indicators = _INDICATORS.match(document.text, start)
    assert indicators is not None
    if "-" in indicators[0]:
        return None
    return start, indicators.end(), f"-{indicators[0].replace('+', '')}"


def close_block_scalar(document: Document) -> str:
    """Return the text (without BOM), edited so that appending a newline changes no value."""
    closing = edit_before_final_newline(document)
    if closing is None:
        return document.text
    start, end, indicators = closing
    return f"{document.text[:start]}{indicators}{document.text[end:]}"
