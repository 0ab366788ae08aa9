"""Detect a field that one side added to a map whose fields the other side moved to another level.

Applying both edits would leave the field where nothing reads it, so it collides. It is not moved,
because only the program that reads the document knows where it belongs.

One side adds `tls` to `{size: 1, disk: ssd, zone: a}`:

    the other side                                        result
    {template: {size: 1, disk: ssd, zone: a}}             `tls` collides
    {zone: a, pools: [{size: 2, disk: ssd}]}              `tls` collides
    {zone: a}, and its parent gains `size` and `disk`     `tls` collides
    {size: 1, zone: a, storage: {disk: ssd}}              `tls` is added: most fields stayed
    {zone: a}                                             `tls` is added: nothing moved

The real case is a CNI config, whose bridge settings moved into `plugins[0]`. If the old map is
deleted too, the ordinary collision of a deletion with an edit already reports the field.
"""

from collections.abc import Iterator, Mapping
from itertools import chain
from typing import NamedTuple

from pkgupdate.document.values import MISSING, MaybeValue, Value, key_text
from pkgupdate.field_paths import Path, format_path
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.rules.maps import has_user_defined_keys
from pkgupdate.merge.sides import Sides
from pkgupdate.schema import Schema

type _Fields = Mapping[Value, Value]


class _Gain(NamedTuple):
    """The fields that one side added to the map at a path."""

    path: Path
    fields: _Fields


class MovedSiblings:
    """Finds such fields in one document. maps: those that the merge has entered, by path."""

    def __init__(self, maps: Mapping[Path, Sides[dict[Value, Value]]]) -> None:
        self._maps = maps

    def search_map(
        self, path: Path, fields: Sides[dict[Value, Value]], schema: Schema
    ) -> Iterator[tuple[Path, str]]:
        """Yield the path of each field that is left behind in this map, with the reason."""
        original = fields.original
        for mover, adder in ((UPSTREAM, LOCAL), (LOCAL, UPSTREAM)):
            if original.keys() <= fields[mover].keys():
                continue
            added = [k for k in fields[adder] if k not in original and k not in fields[mover]]
            if not added:
                continue
            gains = _gains_below(path, original, fields[mover])
            # A label still works if a field further up takes over from the other labels.
            if not has_user_defined_keys(path, schema):
                gains = chain(gains, self._gains_above(path, mover))
            destination = _destination(path, original, fields[mover], list(gains))
            if destination is None:
                continue
            where = f"`{format_path(destination)}`" if destination else "the top level"
            for key in added:
                yield (
                    (*path, key_text(key)),
                    f"the other side moved the fields beside it to {where}",
                )

    def _gains_above(self, path: Path, side: int) -> Iterator[_Gain]:
        for length in reversed(range(len(path))):
            if outer := self._maps.get(path[:length]):
                yield _gain(path[:length], outer.original, outer[side])


def _gain(path: Path, before: _Fields, after: _Fields) -> _Gain:
    return _Gain(path, {key: value for key, value in after.items() if key not in before})


def _gains_below(path: Path, before: _Fields, after: _Fields) -> Iterator[_Gain]:
    for key, value in after.items():
        yield from _gains_within((*path, key_text(key)), before.get(key, MISSING), value)


def _gains_within(path: Path, before: MaybeValue, after: Value) -> Iterator[_Gain]:
    if before == after:
        return
    if isinstance(after, dict):
        old_fields = before if isinstance(before, dict) else {}
        yield _gain(path, old_fields, after)
        yield from _gains_below(path, old_fields, after)
    elif isinstance(after, list):
        # The items are not matched, so a field is new only if no original item has it.
        old_items = before if isinstance(before, list) else []
        old_fields = {}
        for item in old_items:
            if isinstance(item, dict):
                old_fields |= item
        for index, item in enumerate(after):
            if item not in old_items:
                yield from _gains_within((*path, index), old_fields, item)


def _destination(path: Path, before: _Fields, after: _Fields, gains: list[_Gain]) -> Path | None:
    """Return the map that got most of the removed fields, if more fields moved than stayed."""
    removed = before.keys() - after.keys()
    receivers = [gain for gain in gains if not removed.isdisjoint(gain.fields)]
    moved = removed.intersection(chain.from_iterable(gain.fields for gain in receivers))
    holders = {gain.path[len(path)] for gain in receivers if len(gain.path) > len(path)}
    stayed = [key for key in before if key in after and key_text(key) not in holders]
    if len(moved) <= len(stayed):
        return None
    if len(moved) == 1:  # a single name, such as `enabled`, may recur by chance
        (key,) = moved
        receivers = [gain for gain in receivers if gain.fields[key] == before[key]]
    best = max(receivers, key=lambda gain: len(moved.intersection(gain.fields)), default=None)
    return best.path if best else None
