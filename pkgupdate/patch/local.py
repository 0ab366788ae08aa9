"""Express a package's local changes as patches against the fetched resources."""

import json
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, Literal

from pkgupdate.document.values import from_plain
from pkgupdate.errors import PatchError
from pkgupdate.patch import json_merge, json_patch, strategic
from pkgupdate.patch.directives import DELETE, PATCH, REPLACE
from pkgupdate.patch.json_values import Data, Map, json_equal
from pkgupdate.patch.kubernetes_data import ByIdentity, resource_identity
from pkgupdate.schema import Schema, SchemaSet


@dataclass(frozen=True, slots=True)
class LocalPatch:
    """One document of a patch file.

    Strategic and JSON merge patches identify their resource by apiVersion, kind and metadata. A
    JSON patch is nested under `patch`, next to a `target` with those fields.
    """

    type: Literal["strategic", "merge", "json"]
    document: Map = field(repr=False)


def local_patches(original: Map, local: Map, schemas: SchemaSet) -> LocalPatch | None:
    """Create the patch from a fetched resource to the local one; None if they are equal.

    Built-in kinds get a strategic merge patch and others a JSON merge patch. If that cannot express
    the change, such as a null value, `$patch: replace` or a JSON patch is used. A renamed resource
    always gets a JSON patch.
    """
    api_version, kind = str(local.get("apiVersion")), str(local.get("kind"))
    is_builtin = schemas.is_builtin(api_version, kind)
    if json_equal(original, local, as_written=not is_builtin):
        return None
    if identity_fields(original) == identity_fields(local):
        if is_builtin:
            patch = _strategic_patch(original, local, schemas.for_resource(api_version, kind))
            return LocalPatch("strategic", patch)
        patch = _with_identity(json_merge.create(original, local, as_written=True), local)
        if json_equal(json_merge.apply(original, patch), local, as_written=True):
            return LocalPatch("merge", patch)
    operations = json_patch.create(original, local)
    return LocalPatch("json", {"target": identity_fields(original), "patch": operations})


def package_patches(
    original: Iterable[Map], local: Iterable[Map], schemas: SchemaSet
) -> list[LocalPatch]:
    """Create the patches from `original` to `local`, in the order of `local`.

    Added resources use `$patch: replace`. Deleted ones use `$patch: delete` and come last.
    """
    fetched = list(original)
    sources = ByIdentity((resource_identity(resource), i) for i, resource in enumerate(fetched))
    patches: list[LocalPatch | None] = []
    used: set[int] = set()
    for resource in local:
        identity = resource_identity(resource)
        source = sources.find(identity) if identity else None
        if source is None or source in used:
            patches.append(LocalPatch("strategic", {PATCH: REPLACE, **resource}))
        else:
            used.add(source)
            patches.append(local_patches(fetched[source], resource, schemas))
    patches += [
        LocalPatch("strategic", {PATCH: DELETE, **identity_fields(resource)})
        for i, resource in enumerate(fetched)
        if i not in used
    ]
    return [patch for patch in patches if patch is not None]


def render_patches(patches: Iterable[LocalPatch]) -> str:
    """Format a patch file for `pkgupdate patch apply`."""
    return to_yaml(patch.document for patch in patches)


def to_yaml(documents: Iterable[Data]) -> str:
    """Format plain data as a YAML stream.

    A document with terminal escapes or CI commands is written as JSON, which can escape any
    character.
    """
    from pkgupdate.document.write.render import block_lines, flow_text
    from pkgupdate.secrets.printable import escape_controls

    texts = []
    for document in documents:
        value = from_plain(document)
        lines = block_lines(value) if document else [flow_text(value)]
        text = "\n".join(lines) + "\n"
        texts.append(
            text if escape_controls(text) == text else escape_controls(json.dumps(document)) + "\n"
        )
    return "---\n".join(texts)


def identity_fields(resource: Map) -> dict[str, Any]:
    """Return the apiVersion, kind and metadata that identify a resource."""
    metadata = resource.get("metadata")
    fields = metadata if isinstance(metadata, dict) else {}
    keys = ("name", "generateName", "namespace")
    names = {key: fields[key] for key in keys if fields.get(key) is not None}
    return {
        "apiVersion": resource.get("apiVersion"),
        "kind": resource.get("kind"),
        "metadata": names,
    }


def _strategic_patch(original: Map, local: Map, schema: Schema) -> Map:
    try:
        patch = _with_identity(strategic.create_two_way(original, local, schema), local)
        if json_equal(strategic.apply(original, patch, schema), local):
            return patch
    except PatchError:
        pass
    return {PATCH: REPLACE, **local}


def _with_identity(patch: Map, resource: Map) -> Map:
    identity = identity_fields(resource)
    metadata = patch.get("metadata")
    fields = metadata if isinstance(metadata, dict) else {}
    return {**identity, **patch, "metadata": {**identity["metadata"], **fields}}
