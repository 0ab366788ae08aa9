"""Splicing: only what an edit touches is written, every other byte stays."""

import contextlib

from pkgupdate.document.document import Document, block_indicator_end, last_block_scalar
from pkgupdate.document.entry_comments import closing_comment_span, opening_comment_span
from pkgupdate.document.geometry import SpliceError
from pkgupdate.document.nodes import Alias, Collection, Node, Scalar, Sequence, is_block
from pkgupdate.document.write.aliases import aliases_to_expand
from pkgupdate.document.write.block_edits import BlockEditor, empty_collection_text
from pkgupdate.document.write.changeset import Changes, ChangeSet, source_node
from pkgupdate.document.write.comment_edits import CommentEditor
from pkgupdate.document.write.edits import Content, FromData
from pkgupdate.document.write.fragment import Fragment, FragmentBuilder
from pkgupdate.document.write.intent import Intent
from pkgupdate.document.write.render import scalar_text
from pkgupdate.document.write.splices import Splices
from pkgupdate.document.write.value_edits import ValueEditor
from pkgupdate.document.write.verify import Expectation

_DEEPEST = 1 << 30


def try_splice(
    document: Document,
    changes: ChangeSet,
    intent: Intent,
    expectation: Expectation,
    by_value: frozenset[int] = frozenset(),
) -> str | None:
    """Return the text with the changes spliced in, None if that cannot be done or does not verify.

    by_value: ids of contents that are rendered from data instead of transplanted.
    """
    try:
        candidates = Splicer(document, changes, intent, by_value).candidate_texts()
    except SpliceError:
        return None
    return next((text for text in candidates if expectation.is_met_by_text(text)), None)


class Splicer:
    """Turns the changes of one document into splices."""

    def __init__(
        self, document: Document, changes: ChangeSet, intent: Intent, by_value: frozenset[int]
    ) -> None:
        self.document = document
        self.geometry = document.geometry
        self.changes = changes
        self.intent = intent
        self.builder = FragmentBuilder(intent, by_value)
        self.splices = Splices(self.geometry.text)
        self.comments = {key: dict(c.comments) for key, c in changes.by_collection.items()}
        """Pending comment edits by collection; each editor removes those that it writes."""

    def candidate_texts(self) -> list[str]:
        """Return the new text; without a newline at the end of the source, in several variants.

        A last line without newline stays so, unless what ends the text now needs one. A block
        scalar that is cut off there has a value without final newline, and keeps it as `|-`.
        """
        if self.changes.root is not None:
            self._set_root(self.changes.root)
        else:
            everything = self.changes.by_collection.values()
            for changes in sorted(everything, key=lambda changes: bool(changes.collection.entries)):
                if not self.intent.is_overwritten(changes.collection):
                    self._edit_collection(changes)
            for alias_place, content, anchor in aliases_to_expand(self.document, self.intent):
                self._expand_alias(*alias_place, content, anchor)
            for place, name in self.intent.anchors.added.values():
                self._add_anchor(*place, name)
        text = self.splices.apply()
        if not self.document.text or self.document.text.endswith("\n"):
            return [text]
        candidates = [text]
        cut_off = last_block_scalar(self.document)
        if cut_off is not None:
            position = block_indicator_end(self.document, cut_off)
            self.splices.replace_range(position, position, "-", depth=_DEEPEST)
            with contextlib.suppress(SpliceError):  # the scalar itself goes away
                candidates.append(self.splices.apply())
        newline = self.geometry.newline
        end = "\r" if self.document.text.endswith("\r") else ""  # half a line end
        return [c.removesuffix(newline) + end for c in candidates] + candidates

    def _node_depth(self, node: Node) -> int:
        depth = 0
        while id(node) in self.intent.parents:
            node, depth = self.intent.parents[id(node)][0], depth + 2
        return depth

    def _edit_collection(self, changes: Changes) -> None:
        collection, depth = changes.collection, self._node_depth(changes.collection)
        for index, new in changes.keys.items():
            key = collection.entries[index].key
            if not isinstance(key, Scalar) or key.anchor or key.tag:
                raise SpliceError("a key with more than a name")
            self.splices.replace_range(
                key.start, key.end, scalar_text(new, key.style), depth=depth + 1
            )
        if not collection.entries:
            self._fill_empty_collection(changes, depth)
        elif collection.flow:
            from pkgupdate.document.write.flow_edits import FlowEditor

            editor = FlowEditor(self.geometry, self.builder, self.splices, changes, depth)
            editor.apply_flow_edits(keeps_comments=self._keeps_comments(collection))
        else:
            self._edit_block_collection(changes, depth)

    def _keeps_comments(self, collection: Collection) -> bool:
        """Return whether a flow collection has comments at its brackets after the edits."""
        place = self.intent.parents.get(id(collection))
        outer = self.changes.find_changes(place[0]) if place else None
        edited = {}
        if place and outer:
            for (index, name), lines in outer.comments.items():
                if index == place[1]:
                    edited[name] = bool(lines)
        opening = opening_comment_span(self.geometry, collection) or (0, 0)
        closing = closing_comment_span(self.geometry, collection) or (0, 0)
        return edited.get("opening", opening[0] < opening[1]) or edited.get(
            "closing", closing[0] < closing[1]
        )

    def _edit_block_collection(self, changes: Changes, depth: int) -> None:
        collection = changes.collection
        comments = self.comments[id(collection)]
        editor = BlockEditor(self.geometry, self.builder, self.splices, changes, depth)
        values = ValueEditor(self.geometry, self.builder, self.splices, depth + 1, comments)
        for index, content in changes.sets.items():
            if self._alias_has_value(collection, index, content):
                continue
            values.replace_value(
                collection, index, self.builder.build_value(content, collection, index)
            )
        comment_editor = CommentEditor(self.geometry, self.splices, collection, depth + 1)
        beside_dash = editor.entries_moved_to_dash_line()
        for (index, place), lines in comments.items():
            if place != "head" or index not in beside_dash:
                comment_editor.set_comment(index, place, lines)
        if not changes.surviving_indexes and not changes.inserts:
            self._delete_all_entries(collection, depth)
        else:
            editor.apply_block_edits()

    def _alias_has_value(self, collection: Collection, index: int, content: Content) -> bool:
        """Return whether the entry's alias already resolves to the intended value."""
        alias = collection.entries[index].value
        if not isinstance(alias, Alias) or self.intent.is_anchor_removed(alias.target):
            return False
        new = source_node(content)
        is_same = new is None or (isinstance(new, Alias) and new.name == alias.name)
        return is_same and self.intent.node_value(alias) == self.intent.content_value(content)

    def _delete_all_entries(self, collection: Collection, depth: int) -> None:
        """Delete all entries, leaving `{}` or `[]` after the key."""
        geometry, text = self.geometry, empty_collection_text(collection)
        place = self.intent.parents.get(id(collection))
        count = len(collection.entries)
        if place is None:
            start = geometry.line_start(geometry.entry_start(collection, 0))
            self.splices.replace_range(start, start, text + geometry.newline, depth=depth)
        elif geometry.is_on_own_line(collection, 0):
            position = geometry.first_line_end(*place)
            self.splices.replace_range(position, position, " " + text, depth=depth)
        else:
            start = geometry.entry_start(collection, 0)
            self.splices.replace_range(
                start, geometry.entry_end(collection, 0), text + geometry.newline, depth=depth
            )
        for index in range(count):
            if index or place is None or geometry.is_on_own_line(collection, 0):
                start = geometry.own_head_comment_start(collection, index)
                end = geometry.entry_end(collection, index)
                self.splices.replace_range(start, end, depth=depth)
                after = geometry.blank_lines_end(end)
                if index + 1 < count:
                    self.splices.replace_range(end, after, depth=depth)

    def _fill_empty_collection(self, changes: Changes, depth: int) -> None:
        """Insert entries into an empty collection; `{}` becomes a block below its key."""
        collection = changes.collection
        place = self.intent.parents.get(id(collection))
        if not changes.inserts:
            return
        beside = self.comments.get(id(place[0]), {}) if place else {}
        inserts = sorted(changes.inserts, key=lambda insert: insert.after)
        whole = self.builder.whole_source_collection(inserts)
        if all(isinstance(insert.content, FromData) for insert in inserts):
            whole = FromData(self.intent.node_value(collection))
        from pkgupdate.document.write.flow_edits import FlowEditor

        has_comment = "#" in self.geometry.text[collection.start : collection.end]
        if place and place[0].flow and whole is not None and not has_comment:
            self.intent.anchors.register_content_offset(whole, collection.start)
            outer = Changes(place[0], sets={place[1]: whole})
            FlowEditor(
                self.geometry, self.builder, self.splices, outer, depth - 2
            ).apply_flow_edits()
            return
        if (place is not None and place[0].flow) or has_comment:
            FlowEditor(self.geometry, self.builder, self.splices, changes, depth).apply_flow_edits()
            return
        if whole is not None and place is None:
            self._set_root(whole)
            return
        if whole is not None and place is not None:
            self.intent.anchors.register_content_offset(whole, collection.start)
            new = self.builder.build_value(whole, *place)
            ValueEditor(self.geometry, self.builder, self.splices, depth + 1, beside).replace_value(
                *place, new
            )
            return
        lines: list[str] = []
        for insert in inserts:
            lines += self.builder.build_entry(insert.content, insert.key, collection).entry
        style = self.builder.style_for_content(changes.inserts[0].content)
        indent = style.list_in_map if isinstance(collection, Sequence) else style.map_in_map
        new = Fragment(self.intent.node_value(collection), lines=lines, indent=indent or 0)
        if place is None:
            self._replace_root(new)
            return
        if collection.tag:
            properties = self.geometry.text[
                collection.start : self.geometry.offset_after_properties(collection)
            ]
            words = [word for word in properties.split() if not word.startswith("&")]
            new.properties = " ".join(words)
        editor = ValueEditor(self.geometry, self.builder, self.splices, depth + 1, beside)
        editor.replace_value(*place, new)

    def _set_root(self, content: Content) -> None:
        self._replace_root(self.builder.build_root(content))

    def _replace_root(self, new: Fragment) -> None:
        """Write a new root where the old one is, or at the end of a document without one."""
        geometry, root = self.geometry, self.document.root
        if new.properties:
            raise SpliceError("a root with properties")
        lines = new.lines or new.inline
        text = "".join(line + geometry.newline for line in lines)
        if root is None:
            position = geometry.content_end_offset()
            self.splices.replace_range(position, position, text)
        elif is_block(root):
            if root.anchor or root.tag:
                raise SpliceError("a root with properties")
            start = geometry.line_start(geometry.entry_start(root, 0))
            self.splices.replace_range(start, geometry.entry_end(root, len(root.entries) - 1), text)
        else:
            before = geometry.text[geometry.line_start(root.start) : root.start]
            start = root.start
            if before.strip() and new.lines:
                text = geometry.newline + text
                start = geometry.line_start(start) + len(before.rstrip())
            self.splices.replace_range(start, root.end, text.removesuffix(geometry.newline))

    def _add_anchor(self, collection: Collection, index: int, name: str) -> None:
        """Give a value the anchor that an inserted alias refers to."""
        value, depth = collection.entries[index].value, self._node_depth(collection) + 1
        if is_block(value):
            position = self.geometry.first_line_end(collection, index)
            self.splices.replace_range(position, position, f" &{name}", depth=depth)
        else:
            self.splices.replace_range(value.start, value.start, f"&{name} ", depth=depth)

    def _expand_alias(
        self, collection: Collection, index: int, content: Content, anchor: str
    ) -> None:
        """Expand an alias, optionally anchoring the value as `anchor`."""
        self.intent.anchors.register_content_offset(content, collection.entries[index].value.start)
        new = self.builder.build_value(content, collection, index)
        mark = f"&{anchor} " if anchor else ""
        depth = self._node_depth(collection) + 1
        if collection.flow:
            value = collection.entries[index].value
            self.splices.replace_range(value.start, value.end, mark + new.flow, depth=depth)
            return
        if new.lines:
            new.properties = f"{mark}{new.properties}".rstrip()
        else:
            new.inline[0] = mark + new.inline[0]
        ValueEditor(self.geometry, self.builder, self.splices, depth, {}).replace_value(
            collection, index, new
        )
