"""The patterns of setters: which value one gives, and what a value says of its setters.

kpt's function `apply-setters` fills them in. See `setters` for what a merge makes of them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Final

from pkgupdate.document import nodes
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text, resolve_plain
from pkgupdate.errors import DocumentError
from pkgupdate.merge.slots import Slot, child, collection_in, is_list, is_map, root_slot
from pkgupdate.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

MARK: Final = "# kpt-set: "
"""How the comment begins."""

_NAME: Final = regex(r"\$\{([^}]*)\}")


def names_in(pattern: str) -> list[str]:
    """The setters in a pattern."""
    return _NAME.findall(pattern)


def pattern_of(slot: Slot | Missing) -> str:
    """The pattern in the comment beside a value, or beside the key of a list; empty without one."""
    if isinstance(slot, Missing) or slot.collection is None:
        return ""
    comment = slot.document.comments(slot.collection, slot.position).line
    return comment.removeprefix(MARK).strip() if comment.startswith(MARK) else ""


def pattern_at(document: Document, *path: str) -> str:
    """The pattern of a value, given by the keys that lead to it; empty if it has none."""
    slot = root_slot(document)
    for key in path:
        if isinstance(slot, Missing) or not isinstance(slot.node, nodes.Mapping):
            return ""
        index = slot.node.index(key)
        slot = child(slot, index) if index >= 0 else MISSING
    return pattern_of(slot)


def parts_in(pattern: str, value: MaybeValue) -> dict[str, str]:
    """What a text holds for each setter of its pattern; nothing if that cannot be told.

    Where there are several ways to read it, the first setters have as much as they can.
    """
    first, *texts = _NAME.split(pattern)[::2]
    names = names_in(pattern)
    if not texts or not all(texts[:-1]) or isinstance(value, Missing):
        return {}
    text = "" if isinstance(value, dict | list) else key_text(value)
    if not text.startswith(first) or not text.endswith(texts[-1]):
        return {}
    rest = text[len(first) : len(text) - len(texts[-1])]
    parts: dict[str, str] = {}
    for name, before in zip(names[:0:-1], texts[-2::-1], strict=True):
        rest, _, parts[name] = rest.rpartition(before)
    parts[names[0]] = rest
    return parts if all(parts.values()) else {}


def fill_in(
    pattern: str, values: Mapping[str, str], like: Value, parts: Mapping[str, str]
) -> MaybeValue:
    """The pattern with its setters filled in, as a value of the same type as the one before.

    parts: what stands for setters that have no value. If none has one, the text is not filled in.
    Maps never are.
    """
    if isinstance(like, list):
        name = _NAME.fullmatch(pattern)
        return _list(values[name[1]]) if name and name[1] in values else MISSING
    if isinstance(like, dict):
        return MISSING
    names = set(names_in(pattern))
    known = {**parts, **values}
    if not names & values.keys() or not names <= known.keys():
        return MISSING
    text = _NAME.sub(lambda name: known[name[1]], pattern)
    return resolve_plain(text) if text and not isinstance(like, str) else text


def has_filled_in(pattern: str, values: Mapping[str, str], text: Value) -> bool:
    """Does a text hold these values already, whatever stands for the other setters?

    Where parts can be told in several ways, kpt's function puts the values in once more.
    """

    from fnmatch import fnmatchcase
    from glob import escape

    wanted, *rest = _NAME.split(pattern)
    wanted = escape(wanted)
    for name, after in zip(rest[::2], rest[1::2], strict=True):
        wanted += (escape(values[name]) if name in values else "*") + escape(after)
    return isinstance(text, str) and fnmatchcase(text, wanted)


def fillable(
    document: Document, values: Mapping[str, str]
) -> Iterator[tuple[Slot, MaybeValue, list[str]]]:
    """Each value with a pattern that names one of these setters, what the function makes of it, and
    the names in the pattern that have no value (it fails then)."""
    root = root_slot(document)
    pending = [root] if isinstance(root, Slot) else []
    while pending:
        slot = pending.pop()
        pattern = pattern_of(slot)
        names = names_in(pattern)
        if not values.keys().isdisjoint(names) and not is_map(slot):
            old = slot.node.data
            parts = parts_in(pattern, old)
            lacking = [name for name in names if name not in values and name not in parts]
            is_filled = parts and has_filled_in(pattern, values, old)
            yield slot, old if is_filled else fill_in(pattern, values, old, parts), lacking
        elif is_map(slot) or is_list(slot):
            count = len(collection_in(slot).entries)
            pending += (child(slot, index) for index in reversed(range(count)))


def _list(text: str) -> MaybeValue:
    """The list that a setter holds as YAML."""
    from pkgupdate.document.document import Document

    try:
        data = Document(text).data if text else []
    except DocumentError:
        return MISSING
    return data if isinstance(data, list) else MISSING
