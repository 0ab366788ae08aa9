"""Record which step of a render changed which resource, so that a warning can name it."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from pkgupdate.field_paths import Path
from pkgupdate.functions.resources import FileResource
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.patch.json_values import Data, json_equal
from pkgupdate.util.listing import abbreviate_names


class StepEdit(NamedTuple):
    """A resource before and after one step. before: None if the step generated it."""

    step: PipelineStep
    before: FileResource | None
    after: FileResource

    def writes(self, field: Path) -> bool:
        """Return whether the step changed a field, in whichever item of a list."""
        if self.before is None:
            return True
        changed = changed_fields(self.before.read(), self.after.read())
        return any(
            is_same_or_nested(without_items(field), without_items(other)) for other in changed
        )


def edits_of_step(
    step: PipelineStep, before: Sequence[FileResource], after: Sequence[FileResource]
) -> Iterator[StepEdit]:
    """Yield the resources that a step changed or generated."""
    inputs = {(item.origin, None if item.origin else item.position): item for item in before}
    for item in after:
        old = inputs.get((item.origin, None if item.origin else item.position))
        if old is None or old.document.text != item.document.text:
            yield StepEdit(step, old, replace(item))  # later steps edit the item itself


def name_writers(edits: Iterable[StepEdit], field: Path = ()) -> str:
    """Name the steps that wrote a field, as in `starlark (limits.yaml)`; empty if none did."""
    labels = dict.fromkeys(edit.step.label for edit in edits if edit.writes(field))
    return abbreviate_names(list(labels)) if labels else ""


def changed_fields(before: Data, after: Data, path: Path = ()) -> Iterator[Path]:
    """Yield the fields in which two values differ. A list of another length is one field.

    >>> list(changed_fields({"a": [1, 2], "b": [1]}, {"a": [1, 3], "b": [1, 2], "c": 0}))
    [('a', 1), ('b',), ('c',)]
    """
    if isinstance(before, dict) and isinstance(after, dict):
        for key in before | after:
            if key in before and key in after:
                yield from changed_fields(before[key], after[key], (*path, key))
            else:
                yield *path, key
    elif isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        for index, (old, new) in enumerate(zip(before, after, strict=True)):
            yield from changed_fields(old, new, (*path, index))
    elif not json_equal(before, after):
        yield path


def is_same_or_nested(one: Path, other: Path) -> bool:
    """Return whether one field is the other, or a part of it."""
    return one[: len(other)] == other[: len(one)]


def without_items(field: Path) -> Path:
    """Return the map keys of a field, which are the same in every item of a list."""
    return tuple(key for key in field if isinstance(key, str))
