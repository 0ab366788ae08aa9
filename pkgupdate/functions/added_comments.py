"""Keep the comments that a function writes after values, as `create-setters` does.

kpt also moves, duplicates and drops comments, and those changes must not reach the files:

    before the step         kpt's output                  result
    a: 1                    a: 1 # kpt-set: ${a}          taken
    a: 1 # old              a: 1 # new                    taken
    a: 1 # note             a: 1                          the note stays
    a: &x # note            a: &x                         unchanged, since kpt moved it
      b: 1                    b: 1 # note
    a: &x 1 # note          a: 1 # note                   unchanged, since kpt expanded the alias
    b: *x                   b: 1 # note
"""

from collections import Counter
from collections.abc import Iterator

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.entry_comments import line_comment
from pkgupdate.document.merge_comment import MERGE_MARK
from pkgupdate.document.values import key_text
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import SetComment
from pkgupdate.merge.rules.setter_patterns import MARK
from pkgupdate.merge.slots import Slot, child_slot, root_slot


def with_added_comments(document: Document, output: Document, input_text: str) -> str:
    """Return a document's text with the new comments of kpt's output, which has the same data.

    input_text: the whole file before the step, since kpt also moves comments between documents.
    """
    own, returned = (
        Counter(text.rstrip() for _, text in d.all_comments) for d in (document, output)
    )
    added = {text for text in returned - own if _is_written_by_function(text, input_text)}
    if not added:
        return document.text
    edits = []
    for slot, counterpart in _corresponding_values(root_slot(document), root_slot(output)):
        assert slot.collection and counterpart.collection
        comment = line_comment(output.geometry, counterpart.collection, counterpart.position)
        is_new = comment != line_comment(document.geometry, slot.collection, slot.position)
        # The comment of a list's setter is beside its key.
        is_after_value = isinstance(slot.node, nodes.Scalar) or comment.startswith(MARK)
        if comment in added and is_new and is_after_value:
            edits.append(SetComment(slot.collection, slot.position, "line", (comment,)))
    return apply_edits(document, edits) if edits else document.text


def _is_written_by_function(comment: str, input_text: str) -> bool:
    """Many fields may get the same setter. Any other text that was there may be kpt's copy."""
    if comment.startswith(MARK):
        return True
    joined = (f"#{part}".rstrip() for part in comment.split("#")[1:])
    return MERGE_MARK not in comment and not all(part in input_text for part in joined)


def _corresponding_values(one: object, other: object) -> Iterator[tuple[Slot, Slot]]:
    """Yield the entries at the same paths of two documents, without following an alias."""
    if not isinstance(one, Slot) or not isinstance(other, Slot):
        return
    if not isinstance(one.node, nodes.Collection) or not isinstance(other.node, nodes.Collection):
        return
    positions = {_key(entry, index): index for index, entry in enumerate(other.node.entries)}
    for index, entry in enumerate(one.node.entries):
        position = positions.get(_key(entry, index))
        if position is not None and not isinstance(entry.value, nodes.Alias):
            pair = child_slot(one, index), child_slot(other, position)
            yield pair
            yield from _corresponding_values(*pair)


def _key(entry: nodes.Entry, index: int) -> str | int:
    return key_text(entry.key.data) if entry.key else index
