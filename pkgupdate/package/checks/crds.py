"""Validate custom resources against the CRDs that an update changes, as an API server would."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import lru_cache
from typing import Any, Final

from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.file_names import MANIFEST_SUFFIXES
from pkgupdate.package.checks.context import CheckContext, Finding, place_of, split_manifests
from pkgupdate.package.checks.excerpts import abridge_manifest, without_unused_schemas
from pkgupdate.package.checks.patches import is_patch
from pkgupdate.package.checks.resources import is_deployed
from pkgupdate.paths import Path
from pkgupdate.references.fields import field_values, find_fields, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.regex import regex

CRD: Final = "CustomResourceDefinition"
_KEY: Final = regex(r"""\b(\w++)["']?\s*+:""")
_META: Final = ("apiVersion", "kind", "metadata")
_MAX_SHOWN: Final = 200
_UNKNOWN: Final = "the CRD has no such field, so the server drops or refuses it"

Violations = dict[tuple[Path, str], str]
"""A message for each field and violated keyword."""


def schema_violations(ctx: CheckContext) -> Iterator[Finding]:
    """Report violations and pruned fields that are new after the update."""
    paths = {change.path for change in ctx.changes}
    written = {new for _, new in ctx.changed_resources.added_and_edited if not new.is_built_in}
    old = _crds_by_name(paths, lambda path: ctx.sources.local.text(path) or "")
    new = _crds_by_name(paths, ctx.full_text)
    if written:  # a CRD that was edited or protected locally may refuse upstream's new fields
        own = _crds_by_name({*ctx.customized_files} - paths, ctx.full_text)
        old, new = own | old, own | new
    if not new:
        return
    changed = {name for name, crd in new.items() if name not in old or old[name].text != crd.text}
    groups = {name.partition(".")[2] for name in changed}
    candidates = ctx.result.manifests if changed else ()
    earlier = {after: before for before, after in ctx.changed_resources.edited}
    resources = {*(m for m in candidates if m.group in groups), *written}
    texts = (m.text for resource in resources for m in (resource, earlier.get(resource)) if m)
    keys = frozenset(key for text in texts for key in _KEY.findall(text))
    for resource in sorted(resources, key=lambda m: (m.file, m.id)):
        name = next((name for name, crd in new.items() if _defines_resource(crd, resource)), None)
        if name is None or not (name in changed or resource in written):
            continue
        if not is_deployed(resource) or ctx.is_ignored(resource.file):
            continue
        found = _find_violations(resource, _parse_crd(new[name], keys))
        if found and not is_patch(resource, ctx.result):
            before = earlier.get(resource, None if resource in written else resource)
            known: Violations = {}
            if before and name in old:
                known = _find_violations(before, _parse_crd(old[name], keys))
            for key in (key for key in found if key not in known):
                yield Finding(place_of(resource), found[key], key[0])


def _crds_by_name(paths: set[str], text_of: Callable[[str], str]) -> dict[str, Manifest]:
    texts = ((path, text_of(path)) for path in sorted(paths) if path.endswith(MANIFEST_SUFFIXES))
    return {crd.name: crd for path, text in texts if CRD in text for crd in _find_crds(path, text)}


@lru_cache(maxsize=64)  # several builds have the same CRDs
def _find_crds(path: str, text: str) -> list[Manifest]:
    return [m for m in split_manifests(path, text) if m.kind == CRD and "openAPIV3Schema" in m.text]


@lru_cache(maxsize=128)
def _parse_crd(crd: Manifest, keys: frozenset[str]) -> Any:
    """Return a CRD's data, with the schemas of only the fields that are among the keys."""
    return crd.reduced_to(without_unused_schemas(crd.text, keys)).data


@lru_cache(maxsize=1024)
def _defined_kind(crd: Manifest) -> Any:
    return value_at_path(crd.reduced_to(abridge_manifest(crd.text)).data, "spec.names.kind")


def _defines_resource(crd: Manifest, resource: Manifest) -> bool:
    return crd.name.partition(".")[2] == resource.group and _defined_kind(crd) == resource.kind


def _find_violations(resource: Manifest, definition: Any) -> Violations:
    data, version = kubernetes_data(resource.value), str(value_at_path(resource.data, "apiVersion"))
    served = [v for v in field_values(definition, "spec.versions.*") if value_at_path(v, "served")]
    entry = next((v for v in served if version.endswith(f"/{value_at_path(v, 'name')}")), None)
    if (
        not isinstance(data, dict)
        or value_at_path(definition, "apiVersion") != "apiextensions.k8s.io/v1"
    ):
        return {}
    if entry is None:
        return {(("apiVersion",), version): f"the CRD does not serve {version}"} if served else {}
    schema = value_at_path(entry, "schema.openAPIV3Schema")
    if value_at_path(entry, "subresources.status") is not None:
        data.pop("status", None)
    found: Violations = {}
    stored = _prune_and_default(data, schema, (), found) if isinstance(schema, dict) else None
    # The server refuses a malformed schema, which jsonschema reports with arbitrary errors.
    with suppress(Exception):
        for error in _validator_class()(schema).iter_errors(stored) if stored else ():
            if error.instance is not None:  # pruning leaves only the nulls that are allowed
                at = _path_with_item_names(stored, list(error.absolute_path))
                is_missing = error.validator == "required"
                keyword = error.message if is_missing else error.validator
                found[at, keyword] = _describe_violation(error)
    return found


def _prune_and_default(value: Any, schema: Any, at: Path, found: Violations) -> Any:
    """Prune and default a value as the server does before it validates. Record unknown fields."""
    if not isinstance(schema, dict):
        return value
    if isinstance(value, list):
        items = find_fields(value, "*", at)
        return [_prune_and_default(item, schema.get("items"), path, found) for path, item in items]
    if not isinstance(value, dict) or schema.get("type") not in (None, "object"):
        return value
    fields = {str(path[-1]): field for path, field in find_fields(schema, "properties.*")}
    result = {
        key: value_at_path(f, "default")
        for key, f in fields.items()
        if value_at_path(f, "default") is not None
    }
    is_resource = not at or schema.get("x-kubernetes-embedded-resource")
    for key, child in value.items():
        field = fields.get(key, schema.get("additionalProperties") or None)
        if is_resource and key in _META:
            result[key] = child
        elif field is None and not schema.get("x-kubernetes-preserve-unknown-fields"):
            found[(*at, key), "unknown"] = _UNKNOWN
        elif child is not None or value_at_path(field, "nullable"):
            result[key] = _prune_and_default(child, field, (*at, key), found)
    return result


def _path_with_item_names(data: Any, steps: list[str | int]) -> Path:
    """Address list items by name, so that a violation is the same after its item moves."""
    path: Path = ()
    for step in steps:
        path = (
            list(find_fields(data, "*", path))[step][0] if isinstance(step, int) else (*path, step)
        )
        data = data[step]
    return path


def _describe_violation(error: Any) -> str:
    """Describe a violation without the value, which may be secret."""
    if error.validator == "required":
        return f"the CRD refuses it: {error.message}"
    rule = str(error.validator_value)
    is_shown = len(rule) <= _MAX_SHOWN and "{'" not in rule
    return f"the CRD refuses this value ({error.validator}{f': {rule}' if is_shown else ''})"


@lru_cache(maxsize=1)
def _validator_class() -> Any:
    """Return the validator class. OpenAPI 3.0 schemas follow JSON Schema draft 4."""
    from jsonschema import Draft4Validator, ValidationError, validators

    from pkgupdate.schema.patterns import matches_pattern

    def validate_pattern(_: Any, pattern: str, value: Any, __: Any) -> Iterator[Any]:
        if isinstance(value, str) and matches_pattern(pattern, value) is False:
            yield ValidationError("the value does not match the pattern")

    def validate_other_fields(validator: Any, rule: Any, value: Any, schema: Any) -> Any:
        listed = {"properties": schema.get("properties", {})}
        return Draft4Validator.VALIDATORS["additionalProperties"](validator, rule, value, listed)

    # CRDs may use neither `$ref`, which could start a download, nor `patternProperties`, which
    # jsonschema would match by backtracking.
    keywords = {
        "pattern": validate_pattern,
        "additionalProperties": validate_other_fields,
        **dict.fromkeys(("$ref", "patternProperties"), lambda *_: ()),
    }
    return validators.extend(Draft4Validator, keywords)  # type: ignore[no-untyped-call]
