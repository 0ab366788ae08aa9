"""Compare the fields of a resource in a build's input and output, before and after an update."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final, NamedTuple

from pkgupdate.matching.scores import Features, similarity
from pkgupdate.paths import Keyed, Path, Segment
from pkgupdate.references.fields import find_fields, value_at_path

_MAX_SIMILAR_PAIRS: Final = 10_000
"""Skip matching by similarity if the unmatched items of two lists form more pairs than this."""
_MIN_SIMILARITY: Final = 0.3


class FieldVersions(NamedTuple):
    """One field in four versions. None stands for an absent field.

    unedited: the field in the old source or build as upstream had it, without local edits.
    """

    old_source: Any
    new_source: Any
    old_built: Any
    new_built: Any
    unedited: Any = None

    @property
    def stops_overriding(self) -> bool:
        """Whether the build used to change the field, and now passes the input through."""
        is_dropped_upstream = self.new_source is None and self.old_source is not None
        return (
            self.old_source != self.old_built != self.new_built == self.new_source
            and not is_dropped_upstream
        )

    @property
    def starts_overriding(self) -> bool:
        """Whether the input is unchanged, and the build only now changes it."""
        return bool(self.old_built == self.old_source == self.new_source != self.new_built)

    @property
    def hides_input_change(self) -> bool:
        """Whether the input changed and the build did not."""
        return bool(self.old_source != self.new_source != self.new_built == self.old_built)


def overridden_fields(field: FieldVersions, at: Path = ()) -> Iterator[tuple[Path, FieldVersions]]:
    """Yield the fields that changed in the update, and that either version of the build changes."""
    old_source, new_source, old_built, new_built, _ = field
    if field[:2] == field[2:4] or (old_source == new_source and old_built == new_built):
        return
    if isinstance(new_built, dict) and old_built is not None:
        maps = [value if isinstance(value, dict) else {} for value in field]
        for key in {key: None for each in maps[:4] for key in each}:
            yield from overridden_fields(FieldVersions(*(m.get(key) for m in maps)), (*at, key))
    elif isinstance(new_built, list) and old_built is not None:
        for segment, item in _track_list_items([v if isinstance(v, list) else [] for v in field]):
            yield from overridden_fields(item, (*at, segment))
    else:
        yield at, field


def _track_list_items(lists: Sequence[list[Any]]) -> Iterator[tuple[Segment, FieldVersions]]:
    """Follow each item through the four lists by content, since positions are what shifts."""
    old_source, new_source, old_built, new_built, unedited = lists
    updated, old_use = (
        _align_items(old_source, new_source, renames=True),
        _align_items(old_source, old_built),
    )
    new_use = _align_items(new_source, new_built)
    rows: list[tuple[int | None, ...]] = [
        (n, updated.get(n), old_use.get(n), new_use.get(updated.get(n, -1)))
        for n in range(len(old_source))
    ]
    own = _align_items(old_built, new_built)
    sources = {built: source for source, built in new_use.items()}
    for n in sorted({*range(len(old_built))} - {*old_use.values()}):
        rows.append((None, sources.get(own.get(n, -1)), n, own.get(n)))
    added = {*range(len(new_source))} - {row[1] for row in rows}
    rows += ((None, n, None, new_use.get(n)) for n in sorted(added))
    of_source, of_built = _align_items(old_source, unedited), _align_items(old_built, unedited)
    for row in rows:
        twins, position = (of_built, row[2]) if row[0] is None else (of_source, row[0])
        row += (None if position is None else twins.get(position),)
        items = [None if n is None else each[n] for each, n in zip(lists, row, strict=True)]
        side = next(side for side in (1, 3, 2, 0) if row[side] is not None)
        name = value_at_path(items[side], "name")
        segment = Keyed((("name", name),)) if isinstance(name, str) else row[side] or 0
        yield segment, FieldVersions(*items)


def _item_identifier(item: Any) -> object:
    """Return the name of a list item, or the option of `--option=value`."""
    if isinstance(item, str) and "=" in item:
        return item.partition("=")[0]
    return name if isinstance(name := value_at_path(item, "name"), str) else None


def _align_items(left: list[Any], right: list[Any], *, renames: bool = False) -> dict[int, int]:
    """Match positions: equal items, then equal names, then the most similar maps.

    renames: items with different names may match. Upstream renames items; a patch replaces them.
    """
    found: dict[int, int] = {}
    free = dict(enumerate(right))
    keys: tuple[Callable[[Any], object], ...] = (_canonical_form, _item_identifier)
    for key in keys:
        candidates: dict[object, list[int]] = {}
        for position, item in reversed(free.items()):
            candidates.setdefault(key(item), []).append(position)
        for position, item in enumerate(left):
            if position not in found and (name := key(item)) and candidates.get(name):
                found[position] = candidates[name].pop()
                del free[found[position]]
    rest = {
        n: item
        for n, item in enumerate(left)
        if n not in found and (renames or not _item_identifier(item))
    }
    return found | _match_similar_items(rest, free)


def _match_similar_items(left: dict[int, Any], right: dict[int, Any]) -> dict[int, int]:
    """Heuristic: match maps that share enough values, or that are the only ones left."""
    ours, theirs = (
        {n: _item_features(item) for n, item in side.items() if isinstance(item, dict)}
        for side in (left, right)
    )
    if len(ours) * len(theirs) > _MAX_SIMILAR_PAIRS:
        return {}
    found: dict[int, int] = {}
    scores = [(-similarity(ours[a], theirs[b]), abs(a - b), a, b) for a in ours for b in theirs]
    for score, _, a, b in sorted(scores):
        is_only = len(scores) == 1 and not _item_identifier(left[a])
        if (is_only or -score >= _MIN_SIMILARITY) and a not in found and b not in found.values():
            found[a] = b
    return found


def _item_features(item: Any) -> Features:
    return Counter(
        (tuple(step for step in path if isinstance(step, str)), str(value))
        for path, value in find_fields(item, "**")
        if not isinstance(value, dict | list)
    )


def _canonical_form(item: Any) -> object:
    """Return a hashable form that ignores the order of keys, which kustomize sorts."""
    if isinstance(item, dict):
        return frozenset((key, _canonical_form(value)) for key, value in item.items())
    return tuple(map(_canonical_form, item)) if isinstance(item, list) else (item,)
