"""Validate custom resources against the CRDs that an update changes, as an API server would."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import lru_cache
from hashlib import sha256
from typing import Any, Final

from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.values import NULL
from pkgupdate.field_paths import Path
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.model.excerpts import abridge_manifest, without_unused_schemas
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.patches import is_patch
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.references.fields import field_values, find_fields, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.encryption import METADATA_KEY, as_sops_document, mentions_ciphertext
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import TextCache

CRD: Final = "CustomResourceDefinition"
_WORD: Final = regex(r"\w+")
_META: Final = ("apiVersion", "kind", "metadata")
_PRESERVES: Final = "x-kubernetes-preserve-unknown-fields"
_PLACEHOLDER: Final = regex(r"\{\{|\{%|\$\{[A-Za-z_]|\$\([A-Za-z_]\w*\)")
"""A template's tag, a variable of Flux or envsubst, or one of kustomize."""
_ABOUT_CONTENT: Final = ("anyOf", "oneOf", "not", "enum", "x-kubernetes-list-type")
"""The keywords that blame a map or list for a value inside it."""
_MAX_SHOWN: Final = 200
_UNKNOWN: Final = "the CRD has no such field, so the server drops or refuses it"

Violations = dict[tuple[Path, str], str]
"""A message for each field and violated keyword."""
_CHECKED: Final[TextCache[Violations]] = TextCache()


def schema_violations(ctx: CheckContext) -> Iterator[Finding]:
    """Report violations and pruned fields that are new after the update."""
    paths = {change.path for change in ctx.changes}
    written = {new for _, new in ctx.changed_resources.added_and_edited if not new.is_built_in}
    old_crds = _crds_by_name(paths, lambda path: ctx.sources.local.text(path) or "")
    new_crds = _crds_by_name(paths, ctx.full_text)
    if written:  # a CRD that was edited or protected locally may refuse upstream's new fields
        own = _crds_by_name({*ctx.customized_files} - paths, ctx.full_text)
        old_crds, new_crds = own | old_crds, own | new_crds
    if not new_crds:
        return
    changed = _changed_names(old_crds, new_crds)
    resources = written | _resources_in_groups_of(ctx, changed)
    earlier = {after: before for before, after in ctx.changed_resources.edited}
    earlier |= {resource: resource for resource in resources - written}
    keys = _words([*resources, *(earlier[m] for m in resources if m in earlier)])
    for resource in sorted(resources, key=lambda m: (m.file, m.id)):
        name = _defining_crd(new_crds, resource)
        is_affected = name in changed or resource in written
        if not name or not is_affected or ctx.is_ignored(resource.file):
            continue
        if not is_deployed(resource):
            continue
        violations = _violations(resource, new_crds[name], keys)
        if not violations or is_patch(resource, ctx.result):
            continue
        known: Violations = {}
        if resource in earlier and name in old_crds:
            known = _violations(earlier[resource], old_crds[name], keys)
        for (field, keyword), message in violations.items():
            if (field, keyword) not in known:
                yield Finding(place_of(resource), message, field)


def uses_of_removed_parts(
    resources: list[Manifest], old: Manifest, new: Manifest | None
) -> Iterator[tuple[Manifest, dict[Path, str] | None]]:
    """Yield each resource with its fields that a CRD stops serving; None if that is unknown.

    Values are not validated: a patch lacks required fields, and an overlay replaces values.
    """
    keys = _words(resources)
    for resource in resources:
        if new is None:
            yield resource, {("kind",): "the update removes its CRD"}
        elif resource.value == NULL or not _is_current_format(_parse_crd(new, keys)):
            yield resource, None
        else:
            after = _violations(resource, new, keys, validates=False)
            before = _violations(resource, old, keys, validates=False) if after else {}
            yield resource, {key[0]: text for key, text in after.items() if key not in before}


def _is_current_format(definition: Any) -> bool:
    return bool(value_at_path(definition, "apiVersion") == "apiextensions.k8s.io/v1")


def _changed_names(old: dict[str, Manifest], new: dict[str, Manifest]) -> set[str]:
    return {name for name in new if name not in old or old[name].text != new[name].text}


def _resources_in_groups_of(ctx: CheckContext, crd_names: set[str]) -> set[Manifest]:
    if not crd_names:
        return set()  # without reading the whole package
    groups = {name.partition(".")[2] for name in crd_names}
    return {resource for resource in ctx.result.manifests if resource.group in groups}


def _words(resources: list[Manifest]) -> frozenset[str]:
    names: set[str] = set()
    for resource in resources:
        names.update(_WORD.findall(resource.text))
    return frozenset(names)


def _defining_crd(crds: dict[str, Manifest], resource: Manifest) -> str:
    """Return the name of a resource's CRD; empty if it is not among these."""
    for name, crd in crds.items():
        if name.partition(".")[2] == resource.group and defined_kind(crd) == resource.kind:
            return name
    return ""


def _crds_by_name(paths: set[str], text_of: Callable[[str], str]) -> dict[str, Manifest]:
    crds = {}
    for path in sorted(paths):
        text = text_of(path) if path.endswith(MANIFEST_SUFFIXES) else ""
        if CRD in text:
            crds.update({crd.name: crd for crd in _find_crds(path, text)})
    return crds


@lru_cache(maxsize=64)  # several builds have the same CRDs
def _find_crds(path: str, text: str) -> list[Manifest]:
    return [m for m in split_manifests(path, text) if m.kind == CRD and "openAPIV3Schema" in m.text]


@lru_cache(maxsize=128)
def _parse_crd(crd: Manifest, keys: frozenset[str]) -> Any:
    """Return a CRD's data, with the schemas of only the fields that are among the keys."""
    return crd.reduced_to(without_unused_schemas(crd.text, keys)).data


@lru_cache(maxsize=1024)
def defined_kind(crd: Manifest) -> Any:
    """Return the kind of a CRD's resources, without parsing its schemas."""
    return value_at_path(crd.reduced_to(abridge_manifest(crd.text)).data, "spec.names.kind")


def _violations(
    resource: Manifest, crd: Manifest, keys: frozenset[str], *, validates: bool = True
) -> Violations:
    """Check a resource once, however many builds and copies have it. keys: see `_parse_crd`."""
    return _CHECKED.get(
        (resource.text, _digest(crd), validates),
        len(resource.text),
        lambda: _find_violations(resource, _parse_crd(crd, keys), validates=validates),
    )


@lru_cache(maxsize=128)
def _digest(crd: Manifest) -> bytes:
    return sha256(crd.text.encode(errors="surrogatepass")).digest()


def _find_violations(resource: Manifest, definition: Any, *, validates: bool) -> Violations:
    data = kubernetes_data(resource.value)
    if not isinstance(data, dict) or not _is_current_format(definition):
        return {}
    version = str(value_at_path(resource.data, "apiVersion"))
    served = [v for v in field_values(definition, "spec.versions.*") if value_at_path(v, "served")]
    entry = next((v for v in served if version.endswith(f"/{value_at_path(v, 'name')}")), None)
    if entry is None:
        return {(("apiVersion",), version): f"the CRD does not serve {version}"} if served else {}
    schema = value_at_path(entry, "schema.openAPIV3Schema")
    if value_at_path(entry, "subresources.status") is not None:
        data.pop("status", None)
    found: Violations = {}
    stored = _prune_and_default(data, schema, (), found) if isinstance(schema, dict) else None
    if as_sops_document(data):  # decrypting removes it
        found.pop(((METADATA_KEY,), "unknown"), None)
    if not (stored and validates):
        return found
    from pkgupdate.schema.validation import schema_errors

    # The server refuses a malformed schema, which jsonschema reports with arbitrary errors.
    with suppress(Exception):
        for error in schema_errors(schema, stored):
            if not _depends_on_placeholder(error):
                at = _path_with_item_names(stored, list(error.absolute_path))
                is_missing = error.validator == "required"
                keyword = error.message if is_missing else str(error.validator)
                found[at, keyword] = _describe_violation(error)
    return found


def _depends_on_placeholder(error: Any) -> bool:
    """Return whether an error is about text that is replaced before the server sees it."""
    if error.validator == "required":  # `{{ key }}: 1` may supply the field
        return any(_PLACEHOLDER.search(str(key)) for key in error.instance)
    if isinstance(error.instance, str) or error.validator in _ABOUT_CONTENT:
        text = str(error.instance)
        return bool(_PLACEHOLDER.search(text)) or mentions_ciphertext(text)
    return False


def _prune_and_default(value: Any, schema: Any, at: Path, found: Violations) -> Any:
    """Prune and default a value as the server does before it validates. Record unknown fields."""
    if not isinstance(schema, dict):
        return value
    if isinstance(value, list):
        return _prune_and_default_items(value, schema, at, found)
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
        if (is_resource and key in _META) or _PLACEHOLDER.search(str(key)):
            result[key] = child
        elif field is None and not schema.get(_PRESERVES):
            found[(*at, key), "unknown"] = _UNKNOWN
        elif child is not None or value_at_path(field, "nullable") or field is None:
            result[key] = _prune_and_default(child, field, (*at, key), found)
    return result


def _prune_and_default_items(items: list[Any], schema: Any, at: Path, found: Violations) -> Any:
    item_schema = schema.get("items")
    if not isinstance(item_schema, dict):
        return items
    if schema.get(_PRESERVES):  # on an array, it applies to the items
        item_schema = item_schema | {_PRESERVES: True}
    result = []
    for path, item in _items_with_paths(items, at):
        if item is None and not item_schema.get("nullable"):
            item = item_schema.get("default")
        result.append(_prune_and_default(item, item_schema, path, found))
    return result


def _items_with_paths(items: list[Any], at: Path) -> Iterator[tuple[Path, Any]]:
    """Yield the items of a list with their paths, including the nulls that `find_fields` skips."""
    present = find_fields(items, "*", at)
    for index, item in enumerate(items):
        yield ((*at, index), None) if item is None else next(present)


def _path_with_item_names(data: Any, steps: list[str | int]) -> Path:
    """Address list items by name, so that a violation is the same after its item moves."""
    path: Path = ()
    for step in steps:
        if isinstance(step, int):
            path, _ = list(_items_with_paths(data, path))[step]
        else:
            path = (*path, step)
        data = data[step]
    return path


def _describe_violation(error: Any) -> str:
    """Describe a violation without the value, which may be secret."""
    if error.validator == "required":
        return f"the CRD refuses it: {error.message}"
    if str(error.validator).startswith("x-kubernetes-"):
        return f"the CRD refuses this value: {error.message}"
    rule = str(error.validator_value)
    is_shown = len(rule) <= _MAX_SHOWN and "{'" not in rule
    return f"the CRD refuses this value ({error.validator}{f': {rule}' if is_shown else ''})"
