"""Compare the schemas of a CRD, for the verdict, the reports and the search for its users.

Schemas can be megabytes long, so the text that both versions share is cut before the parse.
"""

from collections.abc import Iterator
from enum import Enum, auto
from typing import Any, Final, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.package.checks.routine.differences import Difference, differences
from pkgupdate.package.model.excerpts import cut_block_schemas, without_shared_schemas
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import TextCache

_REQUIRED: Final = "becomes required"
_NEW_TYPE: Final = "changes its type "
_NOT_SPEC: Final = ("apiVersion", "kind", "metadata", "status")
"""Some CRDs have no `spec`, so every other field at the top counts as a part of it."""
_OPENING: Final = ("x-kubernetes-preserve-unknown-fields", "additionalProperties")
_BOUNDS: Final = {
    **dict.fromkeys(("minimum", "minLength", "minItems", "minProperties"), 1),
    **dict.fromkeys(("maximum", "maxLength", "maxItems", "maxProperties"), -1),
}
"""The direction in which each bound gets stricter."""
_CONSTRAINTS: Final = (
    *("pattern", "format", "multipleOf", "exclusiveMinimum", "exclusiveMaximum"),
    *("allOf", "anyOf", "oneOf", "not", "x-kubernetes-list-type", "x-kubernetes-list-map-keys"),
)
"""Two values of these cannot be compared, so any new one may refuse more."""
_NO_CONSTRAINT: Final = (None, False, "atomic", "int32", "int64")
_DEPRECATED: Final = regex(r"(?i)\bdeprecated\b")


class Aspect(Enum):
    """What happens to a field. `DETAIL` is any other change of validation, defaults or `status`."""

    REMOVED = auto()
    NARROWED = auto()
    DEPRECATED = auto()
    ADDED = auto()
    DETAIL = auto()
    DESCRIPTION = auto()


class SchemaChange(NamedTuple):
    """path: the field and its ancestors, without list items. problem: why it is not routine."""

    aspect: Aspect
    path: tuple[str, ...]
    problem: str = ""

    @property
    def is_routine(self) -> bool:
        """Whether existing resources keep working."""
        return not self.problem

    @property
    def type_change(self) -> str:
        """``from boolean to string``; empty if the type stays."""
        return self.problem.removeprefix(_NEW_TYPE) if self.problem.startswith(_NEW_TYPE) else ""

    @property
    def message(self) -> str:
        """The problem with its subject."""
        subject = f"the field `{'.'.join(self.path)}`" if self.path else "the schema"
        return f"{subject} {self.problem}"


class _CutCrd(NamedTuple):
    """A CRD in which numbers stand for the block-style schemas, and the text of those."""

    outline: Manifest
    blocks: list[str]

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


_CUTS: Final[TextCache[_CutCrd]] = TextCache(capacity=4_000_000)


def _cut(crd: str) -> _CutCrd:
    return _CUTS.get(crd, len(crd), lambda: _cut_once(crd))


def _cut_once(crd: str) -> _CutCrd:
    text, blocks = cut_block_schemas(crd)
    whole = Manifest(Part(crd, "", 1), None)
    outline = whole.reduced_to(text)
    return _CutCrd(outline, [] if outline is whole else blocks)


def outline_of(crd: Manifest) -> Manifest:
    """Return a CRD without its block-style schemas."""
    return crd.reduced_to(_cut(crd.text).outline.text)


class CrdComparison(NamedTuple):
    """old, new: the data of the two outlines. fields: the changes in the versions of both.

    settings: the differences between the outlines. One that cannot be parsed is one string.
    """

    old: Any
    new: Any
    fields: tuple[SchemaChange, ...]
    settings: tuple[Difference, ...]

    @property
    def removed_versions(self) -> list[str]:
        """The versions that are no longer served."""
        return [name for name in served_versions(self.old) if name not in served_versions(self.new)]


def served_versions(crd: Any, flag: str = "name") -> list[str]:
    """Name the served versions in a CRD's data that have a flag, such as `deprecated`."""
    versions = (v for v in field_values(crd, "spec.versions.*") if isinstance(v, dict))
    return [str(v.get("name")) for v in versions if v.get("served", True) and v.get(flag)]


_COMPARISONS: Final[TextCache[CrdComparison]] = TextCache(capacity=12_000_000)
"""The verdict, each build and the report ask about the same texts, which can be megabytes."""


def compare_crds(old_text: str, new_text: str) -> CrdComparison:
    """Compare two versions of a CRD."""
    texts, size = (old_text, new_text), len(old_text) + len(new_text)
    return _COMPARISONS.get(texts, size, lambda: _compare_once(*texts))


def _compare_once(old_text: str, new_text: str) -> CrdComparison:
    old, new = _cut(old_text), _cut(new_text)
    before, after = old.schemas(), new.schemas()
    changes: list[SchemaChange] = []
    for version in (name for name in after if name in before):
        old_block, new_block = old.block(before[version]), new.block(after[version])
        if old_block is not None and new_block is not None:
            old_block, new_block = without_shared_schemas(old_block, new_block)
        try:
            old_schema = before[version] if old_block is None else _parse_block(old_block)
            new_schema = after[version] if new_block is None else _parse_block(new_block)
        except DocumentError:
            changes.append(SchemaChange(Aspect.NARROWED, (), f"of {version} cannot be read"))
        else:
            changes += map(_as_detail_outside_spec, _field_changes(old_schema, new_schema, ()))
    earlier, later = (m.value if m.data else m.text for m in (old.outline, new.outline))
    fields, settings = tuple(dict.fromkeys(changes)), tuple(differences(earlier, later))
    return CrdComparison(old.outline.data, new.outline.data, fields, settings)


def _parse_block(block: str) -> Any:
    return kubernetes_data(Document(f"schema:{block}\n").data)["schema"]


def _as_detail_outside_spec(change: SchemaChange) -> SchemaChange:
    """Only the controller writes `status`, unless every resource must now have one.

    A new type matters there too: the controller cannot read the objects that are already stored.
    """
    is_outside = bool(change.path) and change.path[0] in _NOT_SPEC
    requires_status = change.path == ("status",) and change.problem == _REQUIRED
    is_retyped_status = change.path[:1] == ("status",) and change.type_change
    if change.is_routine or not is_outside or requires_status or is_retyped_status:
        return change
    return SchemaChange(Aspect.DETAIL, change.path)


def _field_changes(old: Any, new: Any, path: tuple[str, ...]) -> Iterator[SchemaChange]:
    if old == new:
        return
    if loss := _lost_content(old, new):
        yield SchemaChange(Aspect.NARROWED, path, loss)
        return
    old, new = _as_map(old), _as_map(new)
    old_fields, new_fields = _as_map(old.get("properties")), _as_map(new.get("properties"))
    for name in old_fields | new_fields:
        field = (*path, str(name))
        if name not in new_fields:
            yield SchemaChange(Aspect.REMOVED, field, "is removed")
        elif name not in old_fields:
            yield SchemaChange(Aspect.ADDED, field)
        else:
            yield from _field_changes(old_fields[name], new_fields[name], field)
    for name in sorted(_required(new) - _required(old) - _with_default(new_fields)):
        yield SchemaChange(Aspect.NARROWED, (*path, name), _REQUIRED)
    stricter = []
    for keyword in old | new:
        before, after = old.get(keyword), new.get(keyword)
        if keyword in ("items", "additionalProperties"):
            yield from _field_changes(before, after, path)
        elif before != after and _is_stricter(keyword, before, after):
            stricter.append(f"`{keyword}`")
        elif before != after and keyword != "properties":
            yield _keyword_change(keyword, before, after, path)
    if stricter:
        yield SchemaChange(Aspect.NARROWED, path, f"is narrowed by {', '.join(stricter)}")


def _keyword_change(keyword: str, old: Any, new: Any, path: tuple[str, ...]) -> SchemaChange:
    if keyword != "description":
        return SchemaChange(Aspect.DETAIL, path)
    if _DEPRECATED.search(str(new)) and not _DEPRECATED.search(str(old)):
        return SchemaChange(Aspect.DEPRECATED, path, "is deprecated")
    return SchemaChange(Aspect.DESCRIPTION, path)


def _is_stricter(keyword: str, old: Any, new: Any) -> bool:
    if keyword in _BOUNDS and isinstance(new, int | float):
        return not isinstance(old, int | float) or _BOUNDS[keyword] * (new - old) > 0
    if keyword == "enum" and isinstance(new, list):
        return not isinstance(old, list) or any(value not in new for value in old)
    if keyword == "x-kubernetes-validations":
        before, after = (field_values(rules, "*.rule") for rules in (old, new))
        return any(rule not in before for rule in after)
    if keyword == "nullable":
        return bool(old)
    if keyword == "type":  # `_lost_content` compares two types
        return not old
    return keyword in _CONSTRAINTS and new not in _NO_CONSTRAINT


def _lost_content(old: Any, new: Any) -> str:
    """Say why values that are stored in a field would be refused or pruned; else empty."""
    before, after = value_at_path(old, "type"), value_at_path(new, "type")
    if before and after and before != after and (before, after) != ("integer", "number"):
        return f"{_NEW_TYPE}from {before} to {after}"
    return "no longer keeps arbitrary keys" if _is_open(old) and not _is_open(new) else ""


def _is_open(schema: Any) -> bool:
    return any(_as_map(schema).get(keyword, False) is not False for keyword in _OPENING)


def _as_map(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _required(schema: Any) -> set[str]:
    return set(map(str, field_values(schema, "required.*", "allOf.*.required.*")))


def _with_default(fields: dict[str, Any]) -> set[str]:
    """These are never missing, because the API server fills in defaults before it validates."""
    return {name for name, schema in fields.items() if _as_map(schema).get("default") is not None}
