"""Compute the patch that brings a live object to its desired state."""

import json
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from pkgupdate.document.values import MISSING
from pkgupdate.patch import json_merge, strategic
from pkgupdate.patch.field_changes import FieldChange, field_changes
from pkgupdate.patch.ignore_options import Operands, Option
from pkgupdate.patch.json_values import Data, Map
from pkgupdate.patch.last_applied import Annotator
from pkgupdate.patch.preconditions import Precondition, check_preconditions
from pkgupdate.patch.server import UNSET_PORTS
from pkgupdate.schema import Schema, SchemaSet
from pkgupdate.secrets.documents import hide_secrets, secret_locations


@dataclass(frozen=True, slots=True, repr=False)
class PatchResult:
    """The outcome of a comparison. Its `repr` hides Secret values; the fields do not.

    patch: the change to the live object; a strategic merge patch if `is_strategic`, else a JSON
        merge patch.
    current, modified: the live and the desired object as they were compared: options applied,
        nulls and empty strings removed.
    original: the last-applied object, or None without the annotation.
    result: the live object with the patch applied.
    """

    patch: Map
    current: Map
    modified: Map
    original: Map | None
    result: Map
    is_strategic: bool
    schema: Schema

    @property
    def is_empty(self) -> bool:
        """Whether the live object is already in the desired state."""
        return not self.patch

    def changes(self) -> Iterator[FieldChange]:
        """Yield the fields that the patch changes."""
        return field_changes(self.current, self.result, self.schema)

    def __repr__(self) -> str:
        kind = str(self.modified.get("kind", ""))
        shown = hide_secrets(self.patch, (), secret_locations((self.current, self.modified)))
        return f"PatchResult({kind}, patch={json.dumps(shown)})"


class PatchMaker:
    """Compares live objects with desired ones.

    schemas: the known kinds. Built-in kinds use strategic merge patches, others JSON merge patches.
    annotator: reads the last-applied annotation.
    preconditions: checks that every patch must pass.
    """

    def __init__(
        self,
        schemas: SchemaSet | None = None,
        annotator: Annotator | None = None,
        preconditions: Iterable[Precondition] = (),
    ) -> None:
        self._schemas = schemas or SchemaSet()
        self._annotator = annotator or Annotator()
        self._preconditions = tuple(preconditions)

    def calculate(self, current: Map, modified: Map, *options: Option) -> PatchResult:
        """Compute the patch from the live object `current` to the desired object `modified`.

        Live-only fields are kept unless they were last applied, so deletions need the annotation.
        Raises PatchError `annotation-unreadable`, `patch-precondition`, and the errors of
        `strategic.create_three_way`.
        """
        original = self._annotator.original(current)
        api_version, kind = str(modified.get("apiVersion", "")), str(modified.get("kind", ""))
        operands = Operands(
            current, modified, original or {}, self._schemas.for_resource(api_version, kind)
        )
        operands = operands.each(self._annotator.plain)
        for option in options:
            operands = option(operands)
        operands = _clean_operands(operands)
        is_strategic = self._schemas.is_builtin(api_version, kind)
        patch, result = _strategic_patch(operands) if is_strategic else _json_merge_patch(operands)
        check_preconditions(patch, self._preconditions)
        return PatchResult(
            patch=patch,
            current=operands.current,
            modified=operands.modified,
            original=original,
            result=result,
            is_strategic=is_strategic,
            schema=operands.schema,
        )


def _clean_operands(operands: Operands) -> Operands:
    current, modified, original = operands.current, operands.modified, operands.original
    return replace(
        operands,
        current=drop_empty_values(current, modified, operands.schema),
        modified=drop_empty_values(modified, current, operands.schema),
        original=drop_empty_values(original, modified, operands.schema),
    )


def _strategic_patch(operands: Operands) -> tuple[Map, Map]:
    """Return the minimal patch and its result.

    A three-way patch repeats list order even if nothing changes, so apply it and diff the result.
    """
    current, schema = operands.current, operands.schema
    patch = strategic.create_three_way(operands.original, operands.modified, current, schema)
    if not patch:
        return {}, current
    result = strategic.apply(current, patch, schema)
    return strategic.create_two_way(current, result, schema), result


def _json_merge_patch(operands: Operands) -> tuple[Map, Map]:
    current = operands.current
    patch = json_merge.create_three_way(operands.original, operands.modified, current)
    result = json_merge.apply(current, patch)
    return json_merge.create(current, result), result


def drop_empty_values(data: Data, other: Data, schema: Schema) -> Data:
    """Remove nulls, empty strings and unset ports; keep `0`, `false` and `{}`.

    An empty string is kept if it clears a value in `other`, and under user-defined keys such as
    labels.
    """
    if isinstance(data, dict):
        counterpart = other if isinstance(other, dict) else {}
        pairs = (
            (key, _drop_empty_in_field(key, value, counterpart.get(key), schema))
            for key, value in data.items()
        )
        return {key: value for key, value in pairs if value is not MISSING}
    if isinstance(data, list):
        items = other if isinstance(other, list) and len(other) == len(data) else [None] * len(data)
        return [
            drop_empty_values(item, counterpart, schema.items())
            for item, counterpart in zip(data, items, strict=True)
        ]
    return data


def _drop_empty_in_field(key: str, value: Data, other: Data, schema: Schema) -> Data:
    if value is None:
        return MISSING
    if value == "" and schema.shape != "map" and other in (None, ""):
        return MISSING
    if (schema.type_name, key) in UNSET_PORTS and value in (0, "0", ""):
        return MISSING
    return drop_empty_values(value, other, schema.field(key))
