"""List the differences between two versions of a document."""

from collections.abc import Hashable, Iterator
from contextlib import suppress
from enum import StrEnum
from typing import Final, NamedTuple

from pkgupdate.document.alignment import align_best
from pkgupdate.document.config_files import config_format_by_name
from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Missing, Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Keyed, Path, Segment
from pkgupdate.merge.match.cli_flags import is_flag
from pkgupdate.merge.match.item_names import key_by_name, keys_of_all_items
from pkgupdate.references.image_fields import without_image_versions
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

_MAX_EMBEDDED: Final = 100_000
"""Longer embedded files, such as dashboards, are not parsed. A change to one is not routine."""
_STRING_MAPS: Final = (("metadata", "annotations"), ("metadata", "labels"))


class Action(StrEnum):
    """What happens to a value. The rows of the table use these words."""

    ADDED = "added"
    CHANGED = "changed"
    REMOVED = "removed"
    REORDERED = "reordered"


class Difference(NamedTuple):
    """One value that differs.

    old_parent, new_parent: the map or list that holds it.
    owner: what holds `new_parent`, such as the container of a flag.
    """

    path: Path
    old: MaybeValue
    new: MaybeValue
    old_parent: MaybeValue = MISSING
    new_parent: MaybeValue = MISSING
    owner: MaybeValue = MISSING

    @property
    def action(self) -> Action:
        """Two lists are only reported whole if they have the same items in a different order."""
        if isinstance(self.old, Missing):
            return Action.ADDED
        if isinstance(self.new, Missing):
            return Action.REMOVED
        are_lists = isinstance(self.old, list) and isinstance(self.new, list)
        return Action.REORDERED if are_lists else Action.CHANGED


def differences(old: MaybeValue, new: MaybeValue, path: Path = ()) -> Iterator[Difference]:
    """Yield the innermost values that differ. An added or removed map or list is one value."""
    return _refined(Difference(path, old, new))


def entries_of(difference: Difference) -> list[Difference]:
    """Break an added or removed map or list into its entries; none for other differences."""
    path, old, new = difference[:3]
    present = new if isinstance(old, Missing) else old
    if MISSING not in (old, new) or not isinstance(present, dict | list):
        return []
    empty: Value = {} if isinstance(present, dict) else []
    entries = differences(old or empty, new or empty, path)
    # The entries must show that their parent was absent, not empty.
    owner = difference.new_parent
    return [entry._replace(old_parent=old, new_parent=new, owner=owner) for entry in entries]


def embedded_differences(difference: Difference) -> list[Difference] | None:
    """Compare a file that is embedded under its name; None if either side cannot be parsed."""
    path, old, new = difference[:3]
    name = path[-1] if path else None
    if not (isinstance(name, str) and isinstance(old, str) and isinstance(new, str)):
        return None
    before, after = _parse_embedded(name, old), _parse_embedded(name, new)
    return None if before is None or after is None else list(differences(before, after, path))


def _parse_embedded(name: str, text: str) -> dict[Value, Value] | None:
    if len(text) > _MAX_EMBEDDED:
        return None
    if config_format := config_format_by_name(name):
        from pkgupdate.document.config_files.parse import parse_config

        config = parse_config(text, config_format)
        if config is None:
            return None
        return {repr(key): statement.raw for key, statement in config.named.items()}
    # A template's statements may be anywhere, also in comments.
    if name.endswith(MANIFEST_SUFFIXES) and "#@" not in text and "{%" not in text:
        with suppress(DocumentError):
            document = Document(text)
            if isinstance(document.data, dict) and not document.duplicate_keys:
                return document.data
    return None


def _refined(difference: Difference) -> Iterator[Difference]:
    path, old, new = difference[:3]
    owner = difference.new_parent
    if path[-2:] in _STRING_MAPS:
        # A template leaves `annotations: null` where it has none, which Kubernetes reads as unset.
        old, new = (MISSING if side == NULL else side for side in (old, new))
        difference = difference._replace(old=old, new=new)
    if old == new:
        return
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old | new:
            sides = old.get(key, MISSING), new.get(key, MISSING)
            yield from _refined(Difference((*path, key_text(key)), *sides, old, new, owner))
    elif isinstance(old, list) and isinstance(new, list):
        yield from _list_differences(path, old, new, owner)
    else:
        yield difference


def _list_differences(
    path: Path, old: list[Value], new: list[Value], owner: MaybeValue
) -> Iterator[Difference]:
    before, after = _items_by_name(old), _items_by_name(new)
    if before is None or after is None:
        items = _aligned_items(old, new)
    else:
        items = ((n, before.get(n, MISSING), after.get(n, MISSING)) for n in before | after)
        if [name for name in before if name in after] != [name for name in after if name in before]:
            yield Difference(path, old, new)
    for segment, old_item, new_item in items:
        yield from _refined(Difference((*path, segment), old_item, new_item, old, new, owner))


def _items_by_name(items: list[Value]) -> dict[Keyed, Value] | None:
    names = keys_of_all_items(items, key_by_name)
    if names is None or len(set(names)) < len(names):
        return None
    return dict(zip(names, items, strict=True))


def _aligned_items(
    old: list[Value], new: list[Value]
) -> Iterator[tuple[Segment, MaybeValue, MaybeValue]]:
    """Yield each item with its new position, or with its old one if it is removed."""
    anchors = align_best([*map(_alignment_key, old)], [*map(_alignment_key, new)])
    old_start = new_start = 0
    for old_end, new_end in (*anchors, (len(old), len(new))):
        removed, added = range(old_start, old_end), range(new_start, new_end)
        if len(removed) == len(added):
            yield from ((j, old[i], new[j]) for i, j in zip(removed, added, strict=True))
        else:
            yield from ((i, old[i], MISSING) for i in removed)
            yield from ((j, MISSING, new[j]) for j in added)
        if old_end < len(old):
            yield new_end, old[old_end], new[new_end]
        old_start, new_start = old_end + 1, new_end + 1


def _alignment_key(item: Value) -> Hashable:
    return item.partition("=")[0] if is_flag(item) else without_image_versions(repr(item))
