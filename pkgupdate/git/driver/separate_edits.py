"""Recognize the commonest merge, for which the driver need not load the structural merge.

Loading that takes most of the driver's time. It is not needed if each branch only replaced scalars,
and never in the same list or map as the other, since nothing then has to be matched:

>>> base = b"spec:\\n  replicas: 1\\n  args:\\n  - a\\n  - b\\n"
>>> scaled = base.replace(b"1", b"3")
>>> first, second = base.replace(b"- a", b"- x"), base.replace(b"- b", b"- y")
>>> merge_separate_edits(Sides(base, scaled, first))
b'spec:\\n  replicas: 3\\n  args:\\n  - x\\n  - b\\n'
>>> print(merge_separate_edits(Sides(base, first, second)))
None
"""

from collections.abc import Callable, Iterator
from typing import Any, Final, NamedTuple

from yaml import YAMLError

from pkgupdate import profiles
from pkgupdate.document.yaml_events import event_reader
from pkgupdate.merge.sides import Sides

_Path = tuple[str | int, ...]
"""The number of a document, then keys and list positions."""
_IDENTITY: Final = {("apiVersion",), ("kind",), ("metadata", "name"), ("metadata", "namespace")}


class _NotPlain(Exception):
    """A text has an anchor, a tag, a repeated key or a key that is not a scalar."""


class _Layout(NamedTuple):
    """A text, split at its scalar values. `gaps` has one item more than the others."""

    paths: list[_Path]
    values: list[str]
    gaps: list[str]


def merge_separate_edits(contents: Sides[bytes]) -> bytes | None:
    """Return the merged file; None if the structural merge has to judge it."""
    if not all(content.isascii() for content in contents):  # positions are then those of bytes
        return None
    try:
        base, theirs, ours = (_layout(content.decode()) for content in contents)
    except _NotPlain, RecursionError, YAMLError:
        return None
    if not (base.gaps == theirs.gaps == ours.gaps and base.paths == theirs.paths == ours.paths):
        return None
    their_edits, our_edits = (_edited_paths(base, branch) for branch in (theirs, ours))
    if any(path[1:] in _IDENTITY for path in their_edits | our_edits):
        return None
    if _grants_permissions(base):  # two edits can combine into a grant that neither branch made
        return None
    if {*map(_scope, their_edits)} & {*map(_scope, our_edits)}:
        return None
    versions = zip(base.paths, theirs.values, ours.values, strict=True)
    values = [their if path in their_edits else our for path, their, our in versions]
    return "".join(map("".join, zip(base.gaps, [*values, ""], strict=True))).encode()


def _edited_paths(base: _Layout, branch: _Layout) -> set[_Path]:
    versions = zip(base.paths, base.values, branch.values, strict=True)
    return {path for path, old, new in versions if old != new}


def _grants_permissions(layout: _Layout) -> bool:
    fields = zip(layout.paths, layout.values, strict=True)
    kinds = {value.strip("\"'") for path, value in fields if path[1:] == ("kind",)}
    return any(kinds.intersection(row["kinds"]) for row in profiles.rows("permissions", "grant"))


def _scope(path: _Path) -> _Path:
    """Return the outermost list around a scalar, or else its map."""
    positions = (number for number, step in enumerate(path) if number and isinstance(step, int))
    return path[: next(positions, -1)]


def _layout(text: str) -> _Layout:
    next_event, layout, position = event_reader(text), _Layout([], [], []), 0
    starts = (event for event in iter(next_event, None) if _kind(event) == "DocumentStart")
    for number, _ in enumerate(starts):
        for path, scalar in _scalars(next_event(), next_event, (number,)):
            start, end = scalar.start_mark.index, scalar.end_mark.index
            layout.paths.append(path)
            layout.values.append(text[start:end])
            layout.gaps.append(text[position:start])
            position = end
    layout.gaps.append(text[position:])
    return layout


def _scalars(node: Any, next_event: Callable[[], Any], path: _Path) -> Iterator[tuple[_Path, Any]]:
    """Yield the scalar values of the node that starts with an event."""
    if node.anchor or node.tag:
        raise _NotPlain
    if _kind(node) == "Scalar":
        yield path, node
        return
    steps: set[str | int] = set()
    while not _kind(child := next_event()).endswith("End"):
        step: str | int = len(steps)
        if _kind(node) == "MappingStart":
            if _kind(child) != "Scalar" or child.anchor or child.value in steps:
                raise _NotPlain
            step, child = child.value, next_event()
        steps.add(step)
        yield from _scalars(child, next_event, (*path, step))


def _kind(event: Any) -> str:
    return type(event).__name__.removesuffix("Event")
