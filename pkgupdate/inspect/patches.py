"""Express the differences between two versions of a package as one patch per resource."""

from collections import Counter
from collections.abc import Iterable, Iterator, Set
from dataclasses import dataclass, field
from typing import Any, Literal

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Missing
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import pointer_path
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import without_fields
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.normalize import without_fetch_metadata
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.resources import match_resource_versions
from pkgupdate.package.match.surroundings import NoFinder
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.tree import Tree
from pkgupdate.patch.directives import DELETE, PATCH, REPLACE
from pkgupdate.patch.kubernetes_data import resource_data
from pkgupdate.patch.local import identity_fields, local_patches, to_yaml
from pkgupdate.report.masked import masked_copy
from pkgupdate.schema import SchemaSet
from pkgupdate.secrets.documents import Places, hide_secrets, secret_locations
from pkgupdate.secrets.masks import NO_MASKS, Masks
from pkgupdate.secrets.printable import printable

_LABELS = {
    "strategic": "strategic merge patch",
    "merge": "JSON merge patch",
    "json": "JSON patch",
    "add": "new resource",
    "delete": "deleted resource",
}

type Pair = tuple[Resource | None, Resource | None]
"""A resource before and after."""


@dataclass(frozen=True, slots=True)
class ResourcePatch:
    """The patch for one resource.

    type: `add` uses `$patch: replace`, and `delete` uses `$patch: delete`.
    target: the resource and file, if the patch does not identify them.
    secrets: the paths of secret values.
    """

    file: str
    resource: str
    type: Literal["strategic", "merge", "json", "add", "delete"]
    patch: Any = field(repr=False)
    target: dict[str, Any] | None
    secrets: Places = field(repr=False)


@dataclass(frozen=True, slots=True)
class PackagePatches:
    """The patches for a package. others: changed files that contain no resources."""

    patches: list[ResourcePatch]
    others: list[str]


def package_patches(before: Tree, after: Tree) -> PackagePatches:
    """Create patches for changed resources and Kptfiles, ignoring metadata that a fetch adds."""
    ignore = Ignore(before, after)
    changed = sorted(
        path
        for path in {*before.entries, *after.entries}
        if before.entries.get(path) != after.entries.get(path) and not ignore.is_ignored(path)
    )
    old, new = ([r for path in changed for r in _file_resources(t, path)] for t in (before, after))
    ambiguous = _duplicate_identities(before, ignore) | _duplicate_identities(after, ignore)
    schemas = SchemaSet()
    patches = [
        patch
        for original, other in [*_match_kptfiles(old, new), *_match_resources(old, new)]
        if (patch := _resource_patch(original, other, schemas, ambiguous))
    ]
    with_resources = {r.path for r in (*old, *new)}
    return PackagePatches(patches, [path for path in changed if path not in with_resources])


def _match_kptfiles(old: list[Resource], new: list[Resource]) -> Iterator[Pair]:
    """Match Kptfiles by path, regardless of the package names."""
    befores, afters = ({r.path: r for r in side if _is_kptfile(r)} for side in (old, new))
    for path in sorted({*befores, *afters}):
        yield befores.get(path), afters.get(path)


def _match_resources(old: list[Resource], new: list[Resource]) -> Iterator[Pair]:
    befores, afters = ([r for r in side if not _is_kptfile(r)] for side in (old, new))
    for original, other, _ in match_resource_versions(Sides(befores, afters, []), NoFinder()).units:
        yield original, other


def _is_kptfile(resource: Resource) -> bool:
    return file_type(resource.path) is Route.KPTFILE


def _resource_patch(
    before: Resource | None, after: Resource | None, schemas: SchemaSet, ambiguous: Set[Identity]
) -> ResourcePatch | None:
    known = before or after
    assert known is not None and known.identity is not None
    is_kptfile = _is_kptfile(known)
    target = None
    if is_kptfile or not known.identity.is_named or known.identity in ambiguous:
        fields = {} if is_kptfile else identity_fields(_plain_data(known))
        target = {"path": known.path, **fields}
    secrets = secret_locations(_plain_data(resource) for resource in (before, after) if resource)
    place = (known.path, str(known.identity))
    if after is None:
        deletion = {**identity_fields(_plain_data(known)), PATCH: DELETE}
        return ResourcePatch(*place, "delete", deletion, target, secrets)
    if before is None:
        return ResourcePatch(*place, "add", {PATCH: REPLACE, **_plain_data(known)}, target, secrets)
    patch = local_patches(_plain_data(before), _plain_data(after), schemas)
    if patch is None:
        return None
    if patch.type == "json":
        target = target or patch.document["target"]
        return ResourcePatch(*place, "json", patch.document["patch"], target, secrets)
    return ResourcePatch(*place, patch.type, patch.document, target, secrets)


def _duplicate_identities(tree: Tree, ignore: Ignore) -> set[Identity]:
    """Return the identities that occur more than once."""
    paths = [path for path in tree.entries if not ignore.is_ignored(path)]
    counts = Counter(
        r.identity for path in paths for r in _file_resources(tree, path) if r.identity
    )
    return {identity for identity, count in counts.items() if count > 1}


def _file_resources(tree: Tree, path: str) -> Iterator[Resource]:
    entry = tree.entries.get(path)
    if entry is None or not entry.kind.is_file:
        return
    if file_type(path) is Route.PLAIN:
        return
    text = decode(tree.read(path))
    for index, part in enumerate(Stream(text, name=path).parts if text is not None else ()):
        resource = Resource(path, index, part)
        if resource.identity:
            yield resource


def _plain_data(resource: Resource) -> dict[str, Any]:
    """Return the resource as plain data, without the metadata that a fetch adds."""
    try:
        value = without_fetch_metadata(resource.part.document.data)
    except DocumentError:
        return {}
    if isinstance(value, Missing):
        return {}
    if resource.path == KPTFILE:
        value = without_fields(value)
    data = resource_data(value, resource.path)
    return data if isinstance(data, dict) else {}


def render_patches(
    patches: Iterable[ResourcePatch], *, show_secrets: bool = False, masks: Masks = NO_MASKS
) -> str:
    """Format one commented document per patch. `patch apply` rejects masked values."""
    texts = []
    for patch in patches:
        resource, document = patch.resource, _patch_document(patch, patch.patch)
        if not show_secrets:
            document = _patch_document(patch, _redact_patch(patch))
            resource, document = masked_copy((resource, document), masks.of_secrets)
        title = f"{printable(patch.file)} {printable(resource)}: {_LABELS[patch.type]}"
        texts.append(f"---\n# {title}\n{to_yaml([document])}")
    return "".join(texts)


def _patch_document(patch: ResourcePatch, content: Any) -> Any:
    return content if patch.target is None else {"target": patch.target, "patch": content}


def _redact_patch(patch: ResourcePatch) -> Any:
    """Return the patch with secrets masked."""
    if patch.type != "json":
        return hide_secrets(patch.patch, (), patch.secrets)
    return [
        {**o, "value": hide_secrets(o["value"], pointer_path(o["path"]), patch.secrets)}
        if "value" in o
        else o
        for o in patch.patch
    ]
