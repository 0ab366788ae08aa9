"""New content as text: taken from its source with comments, quotes and block styles, re-indented.

A `Fragment` holds every form in which content may be needed: as a value beside a key, as lines
below it, as a whole entry, or inside a flow collection.
"""

import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from pkgupdate.document.document import Document, edit_before_final_newline, last_block_scalar
from pkgupdate.document.geometry import SpliceError, is_block_scalar
from pkgupdate.document.nodes import (
    Alias,
    Collection,
    Mapping,
    Node,
    Scalar,
    Sequence,
    is_block,
    key_data,
)
from pkgupdate.document.style import DEFAULT, Style, dash_width
from pkgupdate.document.values import Typed, Value
from pkgupdate.document.write.changeset import source_document, source_node
from pkgupdate.document.write.edits import Content, FromData, FromEntry, FromRoot, InsertEntry
from pkgupdate.document.write.intent import Intent
from pkgupdate.document.write.json_style import is_json
from pkgupdate.document.write.render import (
    block_lines,
    entry_lines,
    flow_text,
    indented,
    inline_lines,
    plain_scalar_text,
    reads_as_json,
    scalar_text,
)
from pkgupdate.document.write.texts import Written, format_in_old_style
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document.write.relocate import SourceCopier

_ENDS_PLAIN_IN_FLOW = regex(r"[,\[\]{}]|:\Z|^\Z")


@dataclass(slots=True)
class Fragment:
    """New content in the forms of text that it may be needed in.

    inline: a scalar, alias or flow collection; lines after the first are relative to the entry, or
        have their indent already (`is_placed`).
    lines: a block collection at column 0 (then `inline` is empty), `indent` columns below its
        entry; `properties`: its tag (and anchor).
    entry: the whole entry at column 0, head comments first (`heads` of them).
    flow, flow_key: one line each, for use in a flow collection.
    spread: a flow collection (or a text in one) that its source has on several lines, relative to
        the first one's margin; `is_own_text`: whether `flow` and `spread` are copied text.
    blanks_before, blanks_after: how many blank lines separate it from its neighbours in the source.
    """

    data: Value
    inline: list[str] = field(default_factory=list)
    is_placed: bool = False
    lines: list[str] = field(default_factory=list)
    indent: int = 2
    properties: str = ""
    entry: list[str] = field(default_factory=list)
    heads: int = 0
    flow: str = ""
    spread: list[str] = field(default_factory=list)
    is_own_text: bool = False
    flow_key: str = ""
    blanks_before: int = 0
    blanks_after: int = 0

    @property
    def is_block_scalar(self) -> bool:
        """Whether the content is a literal or folded block scalar."""
        return len(self.inline) > 0 and _BLOCK_SCALAR.match(self.inline[0]) is not None


_BLOCK_SCALAR = regex(r"(?:[&!]\S*[ \t]+)*[|>][-+0-9]*[ \t]*(?:[ \t]#.*)?\Z")


class FragmentBuilder:
    """Makes fragments for one target document."""

    def __init__(self, intent: Intent, by_value: frozenset[int] = frozenset()) -> None:
        """`by_value`: ids of contents whose text must not be used (it proved not to fit)."""
        self.intent = intent
        self.target = intent.document
        self.style = self.target.style
        self.by_value = by_value

    def style_in_collection(self, collection: Collection) -> Style:
        """Return the local style, with the dash width of this very list."""
        if isinstance(collection, Sequence) and not collection.flow:
            width = dash_width(self.target.geometry, collection)
            if width is not None:
                return self.style._replace(after_dash=width)
        return self.style

    def style_for_content(self, content: Content, style: Style | None = None) -> Style:
        """Return the local style, with unknown indents taken from the content's source."""
        source = source_document(content)
        style = style or self.style
        return (style.with_fallback(source.style) if source else style).with_fallback(DEFAULT)

    def build_entry(self, content: Content, key: Value | None, collection: Collection) -> Fragment:
        """Return a new entry of `collection`."""
        style = self.style_in_collection(collection)
        json_style = is_json(self.target, collection)
        fragment = self._render_with_style(content, key, style, json_style)
        if isinstance(content, FromData) or id(content) in self.by_value:
            return _require_rendered_text(fragment)
        self._reuse_source_value_text(fragment, content, collection, style, json_style)
        if isinstance(content, FromEntry) and _has_key(content, key):
            if not content.collection.flow:
                self._reuse_source_entry_text(fragment, content, style)
                return _require_rendered_text(fragment)
            if key is not None and not json_style:
                fragment.flow_key = self._key_text(content)
        fragment.entry = self._assemble_entry(fragment, key, style)
        return fragment

    def build_value(self, content: Content, collection: Collection, index: int) -> Fragment:
        """Return a new value for entry `index` of `collection`."""
        style, json_style = self.style_in_collection(collection), is_json(self.target, collection)
        fragment = self._render_with_style(content, None, style, json_style)
        if isinstance(content, FromEntry) and _lacks_final_newline(
            content.document, _content_node(content)
        ):
            self._copy_replaced_style(fragment, FromData(fragment.data, content), collection, index)
        elif isinstance(content, FromData):
            self._copy_replaced_style(fragment, content, collection, index)
        elif id(content) not in self.by_value:
            self._reuse_source_value_text(fragment, content, collection, style, json_style)
        return _require_rendered_text(fragment)

    def whole_source_collection(self, inserts: list[InsertEntry]) -> Content | None:
        """Return the source collection if the inserts are exactly its entries, in order."""
        contents = [insert.content for insert in inserts]
        first = contents[0]
        if not isinstance(first, FromEntry) or len(first.collection.entries) != len(contents):
            return None
        for index, content in enumerate(contents):
            if not isinstance(content, FromEntry) or content.collection is not first.collection:
                return None
            if content.index != index:
                return None
        place = first.document.collection_parents.get(id(first.collection))
        return FromEntry(first.document, *place) if place else FromRoot(first.document)

    def build_root(self, content: Content) -> Fragment:
        """Return a new root node."""
        fragment = self._render_with_style(content, None, self.style, False)
        if not isinstance(content, FromData) and id(content) not in self.by_value:
            self._reuse_source_value_text(fragment, content, None, self.style, False)
        return fragment

    def _render_with_style(
        self, content: Content, key: Value | None, style: Style, json_style: bool
    ) -> Fragment:
        fragment = Fragment(self.intent.content_value(content))
        try:
            self._render_from_data(
                fragment, key, self.style_for_content(content, style), json_style
            )
        except SpliceError:  # a tagged collection, say, has no form but its own text
            if isinstance(content, FromData):
                raise
        return fragment

    def _render_from_data(
        self, fragment: Fragment, key: Value | None, style: Style, json_style: bool
    ) -> None:
        data = fragment.data
        fragment.flow = flow_text(data, json_style)
        if isinstance(data, dict | list) and data:
            fragment.lines = block_lines(data, style)
            fragment.indent = (
                style.list_in_map if isinstance(data, list) else style.map_in_map
            ) or 0
        else:
            fragment.inline = inline_lines(data)
        if key is not None:
            fragment.flow_key = scalar_text(key, '"' if json_style else "")
        fragment.entry = entry_lines(key, data, style)

    def _copy_replaced_style(
        self, fragment: Fragment, content: FromData, collection: Collection, index: int
    ) -> None:
        """Use the style of the scalar or flow collection that is replaced."""
        old, data = collection.entries[index].value, content.data
        if isinstance(old, Scalar) and not isinstance(data, dict | list):
            theirs = source_node(content.like) if content.like else None
            was_text = isinstance(old.data, str)
            quote = _quote_character(old if was_text else theirs)
            fragment.inline = inline_lines(data, quote)
            if quote:
                fragment.flow = scalar_text(data, quote)
            elif was_text and isinstance(data, str) and "\n" not in data:
                text = plain_scalar_text(data, in_flow=collection.flow)
                fragment.flow = text or scalar_text(data, _quote_character(theirs))
                fragment.inline = [fragment.flow]
            if isinstance(data, Typed) and old.tag == data.tag and is_block_scalar(old):
                data = data.value  # the tag stays where it is
            if isinstance(data, str) and "\n" in data + self.target.text[old.start : old.end]:
                written = Written.from_entry(self.target, collection, index)
                self._keep_multiline_style(fragment, data, content.like, written)
        elif isinstance(old, Mapping | Sequence) and old.flow and old.entries and fragment.lines:
            fragment.lines, fragment.inline = [], [fragment.flow]

    def _keep_multiline_style(
        self, fragment: Fragment, text: str, like: FromEntry | FromRoot | None, old: Written
    ) -> None:
        """Format a multi-line string like the string that it replaces."""
        other = None
        if isinstance(like, FromEntry) and isinstance(_content_node(like), Scalar):
            other = Written.from_entry(like.document, like.collection, like.index)
        lines = format_in_old_style(text, old, other)
        if lines:
            fragment.inline, fragment.is_placed = lines, True
            if len(lines) == 1:
                fragment.flow = lines[0]

    def _reuse_source_value_text(
        self,
        fragment: Fragment,
        content: Content,
        collection: Collection | None,
        style: Style,
        json_style: bool,
    ) -> None:
        """Replace the rendered forms of the value by the source's own text, where that fits."""
        source = source_document(content)
        assert source is not None
        try:
            relocation = self._make_relocation(content, source, style)
            if relocation is None:
                return
            node = _content_node(content)
            is_block_alias = isinstance(node, Alias) and is_block(node.target)
            if is_block_alias and not relocation.can_copy_node(node):
                return
            if isinstance(content, FromEntry) and not content.collection.flow:
                column = source.geometry.column(
                    source.geometry.entry_start(content.collection, content.index)
                )
            else:
                line = source.geometry.lines(source.geometry.line_start(node.start), node.start)
                column = len(line[0]) - len(line[0].lstrip()) if line else 0
            if is_block(node):
                outer = content.collection if isinstance(content, FromEntry) else None
                index = content.index if isinstance(content, FromEntry) else 0
                fragment.lines, indent = relocation.value_lines(outer, index, node)
                fragment.inline = []
                fragment.properties = relocation.tag_and_anchor(node)
                own = relocation.style or Style()
                fragment.indent = own.indent(collection, node, indent) if collection else 0
                while isinstance(collection, Sequence) and not fragment.lines[0]:
                    del fragment.lines[0]  # the first line may follow the dash
                return
            if node.end <= node.start:
                fragment.inline = [""]
            elif not _is_map_without_braces(source, node):
                inline = relocation.inline_lines(node, column)
                if isinstance(node, Collection) and not (
                    json_style and not reads_as_json("\n".join(inline))
                ):
                    fragment.is_own_text = True
                    fragment.spread = inline if len(inline) > 1 else []
                if isinstance(content, FromEntry) and content.collection.flow and len(inline) > 1:
                    fragment.spread = inline
                    return
                fragment.inline, fragment.lines = inline, []
                fits = len(inline) == 1 and not fragment.is_block_scalar
                if fits and not (_is_plain_scalar(node) and _ENDS_PLAIN_IN_FLOW.search(inline[0])):
                    is_kept = not json_style or reads_as_json("\n".join(inline))
                    fragment.flow = inline[0] if is_kept else fragment.flow
        except SpliceError:
            return

    def _reuse_source_entry_text(
        self, fragment: Fragment, content: FromEntry, style: Style
    ) -> None:
        source, collection, index = content.document, content.collection, content.index
        key = collection.entries[index].key
        try:
            relocation = self._make_relocation(content, source, style)
            if relocation is None:
                fragment.entry = self._assemble_entry(
                    fragment, None if key is None else key.data, style
                )
                return
            fragment.entry, fragment.heads = relocation.entry_lines(collection, index)
            if (
                isinstance(node := _content_node(content), Alias)
                and is_block(node.target)
                and not relocation.can_copy_node(node)
                and not source.entry_comments(collection, index).line
            ):
                entry = self._assemble_entry(fragment, None if key is None else key.data, style)
                fragment.entry[fragment.heads :] = entry
            fragment.blanks_before, fragment.blanks_after = relocation.blank_lines_around(
                collection, index
            )
        except SpliceError:
            return
        if key is not None and fragment.flow_key[:1] != '"':
            fragment.flow_key = self._key_text(content) or fragment.flow_key

    def _key_text(self, content: FromEntry) -> str:
        """Return the key as written in the source, '' if it is not a simple one."""
        key = content.collection.entries[content.index].key
        text, anchors = content.document.text, self.intent.anchors
        if isinstance(key, Alias):
            place = content.document, anchors.insertion_offset(content)
            return (
                f"*{anchors.alias_name(key, *place)} " if anchors.keeps_alias(key, *place) else ""
            )
        if not isinstance(key, Scalar) or key.anchor or "\n" in text[key.start : key.end]:
            return ""
        if not key.style and re.search(r"[,\[\]{}]", key.text):
            return ""
        return text[key.start : key.end]

    def _make_relocation(
        self, content: Content, source: Document, style: Style
    ) -> SourceCopier | None:
        if source.has_unusual_line_breaks:
            return None
        from pkgupdate.document.write.relocate import SourceCopier

        # Files may mix indents. If both have the same style, keep the source's indentation.
        indents = zip(style, source.style, strict=True)
        other = Style(*(None if its in (None, mine) else mine for mine, its in indents))
        position = self.intent.anchors.insertion_offset(content)
        return SourceCopier(source, None if other == Style() else other, self.intent, position)

    def _assemble_entry(self, fragment: Fragment, key: Value | None, style: Style) -> list[str]:
        """Assemble an entry from its key and the rendered value."""
        lead = "-" if key is None else (fragment.flow_key or scalar_text(key)) + ":"
        props = f" {fragment.properties}" if fragment.properties else ""
        if not fragment.lines:
            first, *rest = _require_rendered_text(fragment).inline
            return [f"{lead} {first}".rstrip(), *rest]
        first = fragment.lines[0]
        if key is None and not props and not first.lstrip().startswith("#"):
            width = max(2, style.after_dash or 2)
            return [lead.ljust(width) + first, *indented(fragment.lines[1:], width)]
        indent = fragment.indent if key is not None else max(fragment.indent, 2)
        if key is not None and isinstance(fragment.data, dict):
            indent = max(indent, 1)
        return [lead + props, *indented(fragment.lines, indent)]


def _require_rendered_text(fragment: Fragment) -> Fragment:
    """Return the fragment, which must have been rendered."""
    if not fragment.inline and not fragment.lines:
        raise SpliceError("content without a form in text")
    return fragment


def _has_key(content: FromEntry, key: Value | None) -> bool:
    """Return whether the source entry has this key, or is a list item if `key` is None."""
    entry = content.collection.entries[content.index]
    if entry.key is None or key is None:
        return entry.key is None and key is None
    return key_data(entry) == key


def _content_node(content: Content) -> Node:
    """Return the source node of new content."""
    node = source_node(content)
    if node is None:
        raise SpliceError("the source has no root")
    return node


def _is_map_without_braces(source: Document, node: Node) -> bool:
    """Return whether the node is a map without braces, as in ``[a: 1]``."""
    if not isinstance(node, Mapping) or not node.flow:
        return False
    return source.text[source.geometry.offset_after_properties(node) :].lstrip()[:1] != "{"


def _quote_character(node: Node | None) -> str:
    return node.style if isinstance(node, Scalar) and node.style in ("'", '"') else ""


def _is_plain_scalar(node: Node) -> bool:
    return isinstance(node, Scalar) and not node.style


def _lacks_final_newline(source: Document, node: Node) -> bool:
    """Return whether the node is a block scalar that ends the source without a newline."""
    return edit_before_final_newline(source) is not None and node is last_block_scalar(source)
