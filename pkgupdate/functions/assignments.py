"""Find the fields that a built-in step sets, even where they already have its value.

A render shows only what changes. A resource that the team added has no unrendered version, so the
function runs on maps and lists that record each assignment:

    >>> labels = _recording({"app": "web", "stage": "test"})
    >>> labels.update({"stage": "test", "team": "shop"})
    >>> list(_assigned_fields(labels, ()))
    [('stage',), ('team',)]
"""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pkgupdate.errors import PackageError
from pkgupdate.field_paths import Path
from pkgupdate.functions.catalog import BuiltInCall
from pkgupdate.functions.rendering import inspect_step
from pkgupdate.functions.resources import Position, Resources
from pkgupdate.functions.step_edits import changed_fields, is_same_or_nested
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.merge.rules.setter_patterns import substitutable_fields, substitutable_slots
from pkgupdate.patch.json_values import Data


class Assignment(NamedTuple):
    """A field that a step sets. is_applied: the resource has the step's value."""

    resource: Position
    field: Path
    is_applied: bool


def assignments_of(
    step: PipelineStep, resources: Resources, configs: Resources, mirrors: Sequence[str]
) -> list[Assignment] | None:
    """Return what a step of the package `configs` sets; None for a script or a program."""
    assignments: list[Assignment] = []
    try:
        inspect_step(step, resources, configs, mirrors, lambda c: assignments.extend(_record(c)))
    except PackageError:
        return None
    return assignments


def _record(call: BuiltInCall) -> Iterator[Assignment]:
    if (setters := call.setters) is not None:
        for item in call.items:
            fields = substitutable_fields(item.document, setters)
            results = substitutable_slots(item.document, setters, supplied=call.supplied_for(item))
            for target, (slot, value, _) in zip(fields, results, strict=True):
                yield Assignment(item.position, target.path, value == slot.node.data)
        return
    resources = [_recording(item.read()) for item in call.items]
    call.edit_data(resources)
    for item, resource in zip(call.items, resources, strict=True):
        changed = list(changed_fields(item.read(), resource))
        for field in _assigned_fields(resource, ()):
            is_changed = any(is_same_or_nested(field, other) for other in changed)
            yield Assignment(item.position, field, not is_changed)


class _RecordingMap(dict[str, Data]):
    assigned: tuple[Any, ...] = ()

    def __setitem__(self, key: str, value: Data) -> None:
        self.assigned += (key,)
        super().__setitem__(key, value)

    def update(self, *maps: Any, **entries: Data) -> None:
        for key, value in dict(*maps, **entries).items():
            self[key] = value


class _RecordingList(list[Data]):
    assigned: tuple[Any, ...] = ()

    def __setitem__(self, index: Any, value: Data) -> None:
        self.assigned += (index,)
        super().__setitem__(index, value)


def _recording(data: Data) -> Data:
    if isinstance(data, dict):
        return _RecordingMap({key: _recording(value) for key, value in data.items()})
    if isinstance(data, list):
        return _RecordingList(map(_recording, data))
    return data


def _assigned_fields(data: Data, path: Path) -> Iterator[Path]:
    if not isinstance(data, _RecordingMap | _RecordingList):
        return
    entries = data.items() if isinstance(data, dict) else enumerate(data)
    for key, value in entries:
        if key in data.assigned:
            yield *path, key
        else:
            yield from _assigned_fields(value, (*path, key))
