"""Find the changes to a CRD's schemas that are not routine: fields lost or made required.

Schemas can be megabytes long, so the text that both versions share is cut before the parse.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Any, Final, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.excerpts import cut_block_schemas, without_shared_schemas
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest

_ALWAYS_PRESENT: Final = ("apiVersion", "kind", "metadata")
_NOT_SPEC: Final = (*_ALWAYS_PRESENT, "status")
"""Some CRDs have no `spec`, so every other field at the top counts as a part of it."""
_OPENING: Final = ("x-kubernetes-preserve-unknown-fields", "additionalProperties")
_UNREADABLE: Final = object()


class CutCrd(NamedTuple):
    """A CRD in which numbers stand for the block-style schemas, and the text of those."""

    outline: Manifest
    blocks: list[str]

    @classmethod
    def of(cls, crd: Manifest) -> CutCrd:
        """Cut the schemas out."""
        text, blocks = cut_block_schemas(crd.text)
        outline = Manifest(Part(text, crd.file, 1), crd.key)
        return cls(outline, blocks) if outline.data else cls(crd, [])

    def schemas(self) -> dict[str, Any]:
        """Return each version's schema, or its number. In v1beta1, all versions may share one."""
        spec = value_at_path(kubernetes_data(self.outline.value), "spec")
        shared = value_at_path(spec, "validation.openAPIV3Schema")
        versions = field_values(spec, "versions.*") or [{"name": value_at_path(spec, "version")}]
        own = {
            str(value_at_path(version, "name")): value_at_path(version, "schema.openAPIV3Schema")
            for version in versions
        }
        return {name: shared if schema is None else schema for name, schema in own.items()}

    def block(self, schema: Any) -> str | None:
        """Return the text that a number stands for; None for a schema that was not cut."""
        is_number = isinstance(schema, int) and 0 <= schema < len(self.blocks)
        return self.blocks[schema] if is_number else None


def breaking_schema_changes(old: CutCrd, new: CutCrd) -> Iterator[str]:
    """Describe each field that a version of the CRD loses or starts to require."""
    before, after = old.schemas(), new.schemas()
    for version in (name for name in after if name in before):
        old_block, new_block = old.block(before[version]), new.block(after[version])
        if old_block is not None and new_block is not None:
            if old_block == new_block:
                continue
            old_block, new_block = without_shared_schemas(old_block, new_block)
        old_schema = before[version] if old_block is None else _parse_block(old_block)
        new_schema = after[version] if new_block is None else _parse_block(new_block)
        if _UNREADABLE in (old_schema, new_schema):
            yield f"the schema of {version} cannot be read"
        else:
            yield from _lost_and_required_fields(old_schema, new_schema, ())


def _parse_block(block: str) -> Any:
    with suppress(DocumentError):
        return kubernetes_data(Document(f"schema:{block}\n").data)["schema"]
    return _UNREADABLE


def _lost_and_required_fields(old: Any, new: Any, path: tuple[str, ...]) -> Iterator[str]:
    if loss := _lost_content(old, new):
        yield f"the field `{'.'.join(path)}` {loss}" if path else f"the schema {loss}"
        return
    old_fields, new_fields = _properties(old), _properties(new)
    names = [name for name in old_fields if path or name not in _NOT_SPEC]
    for name in names:
        if name in new_fields:
            yield from _lost_and_required_fields(old_fields[name], new_fields[name], (*path, name))
        else:
            yield f"the field `{'.'.join((*path, name))}` is removed"
    was_required = _required(old)
    for name in _required(new):
        if name not in was_required and (path or name not in _ALWAYS_PRESENT):
            yield f"the field `{'.'.join((*path, name))}` becomes required"
    for keyword in ("items", "additionalProperties"):
        before, after = value_at_path(old, keyword), value_at_path(new, keyword)
        if before != after:
            yield from _lost_and_required_fields(before, after, path)


def _lost_content(old: Any, new: Any) -> str:
    """Say why values that are stored in a field would be refused or pruned; else empty."""
    before, after = value_at_path(old, "type"), value_at_path(new, "type")
    if before and after and before != after and (before, after) != ("integer", "number"):
        return f"changes its type from {before} to {after}"
    return "no longer keeps arbitrary keys" if _is_open(old) and not _is_open(new) else ""


def _is_open(schema: Any) -> bool:
    fields = schema if isinstance(schema, dict) else {}
    return any(fields.get(keyword, False) is not False for keyword in _OPENING)


def _properties(schema: Any) -> dict[str, Any]:
    properties = value_at_path(schema, "properties")
    return properties if isinstance(properties, dict) else {}


def _required(schema: Any) -> list[str]:
    return [str(name) for name in field_values(schema, "required.*", "allOf.*.required.*")]
