"""Add `customize` rules to a policy file and remove keys from it, preserving all other bytes."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import detect_encoding, encode
from pkgupdate.document.nodes import Mapping
from pkgupdate.document.nodes import Sequence as SequenceNode
from pkgupdate.document.values import NULL, Value, from_plain, to_plain
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import DeleteEntry, Edit, FromData, InsertEntry, SetValue
from pkgupdate.settings.customization import Customization
from pkgupdate.settings.field_reader import settings_text
from pkgupdate.settings.policy_file import NEW_POLICY


def with_rules(
    content: bytes, name: str, rules: Customization, *, is_shared: bool = False
) -> bytes:
    """Return a policy file with rules added. Without content, a new policy is created.

    is_shared: other packages inherit the file, and must not get a new section. One that exists
        keeps its reach, since the team may have written it for all of them.
    """
    text = settings_text(content, name)
    if Document(text, name=name).data == NULL:
        is_unterminated = text and not text.endswith("\n")
        text += f"\n{NEW_POLICY}" if is_unterminated else NEW_POLICY
    document = Document(text, name=name)
    assert isinstance(document.root, Mapping)
    section: dict[str, Any] = dict(rules.sections)
    present = document.root.get("customize")
    has_section = isinstance(present, Mapping) and bool(present.entries)
    if is_shared and not has_section:
        section = {"inherit": False, **section}
    edits = _addition_edits(document.root, from_plain({"customize": section}))
    return encode(apply_edits(document, edits), detect_encoding(content))


def _addition_edits(node: Mapping, additions: Value) -> Iterator[Edit]:
    assert isinstance(additions, dict)
    for key, value in additions.items():
        present = node.get(key)
        if present is None:
            yield InsertEntry(node, len(node.entries) - 1, key, FromData(value))
        elif isinstance(present, Mapping) and present.entries and isinstance(value, dict):
            yield from _addition_edits(present, value)
        else:
            yield SetValue(node, node.index(key), FromData(value))


def without_keys(content: bytes, name: str, keys: Iterable[str]) -> bytes:
    """Return a policy file without some of its top-level keys."""
    document = Document(settings_text(content, name), name=name)
    root = document.root
    if not isinstance(root, Mapping):
        return content
    edits = [DeleteEntry(root, root.index(key)) for key in keys if root.index(key) >= 0]
    return encode(apply_edits(document, edits), detect_encoding(content))


def without_settings(content: bytes, name: str, settings: Sequence[tuple[str, Any]]) -> bytes:
    """Return a policy file without some settings, each a key with its value or a list entry."""
    document = Document(settings_text(content, name), name=name)
    root = document.root
    assert isinstance(root, Mapping)
    edits: list[Edit] = []
    for key in dict.fromkeys(key for key, _ in settings if root.index(key) >= 0):
        node = root.get(key)
        if isinstance(node, SequenceNode):
            items = enumerate(to_plain(node.data))
            positions = [index for index, item in items if (key, item) in settings]
            if len(positions) < len(node.entries):
                edits += (DeleteEntry(node, index) for index in positions)
                continue
        edits.append(DeleteEntry(root, root.index(key)))
    return encode(apply_edits(document, edits), detect_encoding(content))
