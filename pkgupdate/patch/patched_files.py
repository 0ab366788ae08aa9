"""Apply a patch file to manifests, preserving the bytes of everything else."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal

from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.stream import Stream
from pkgupdate.document.write.joined_check import check_joined_documents, expected_documents
from pkgupdate.errors import Location, PatchError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity, parse_identity
from pkgupdate.package.upstream_paths import path_problem
from pkgupdate.patch import json_merge, json_patch, strategic
from pkgupdate.patch.directives import DELETE, PATCH, REPLACE
from pkgupdate.patch.json_values import Data, Map, to_json
from pkgupdate.patch.kubernetes_data import ByIdentity, resource_data, resource_identity
from pkgupdate.patch.local import to_yaml
from pkgupdate.patch.writeback import update_document_text
from pkgupdate.schema import SchemaSet
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.encrypted_edits import still_decrypts
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.settings.policy_file import KIND, POLICY_FILE, find_policy_file

type PatchType = Literal["strategic", "merge", "json"]


@dataclass(frozen=True, slots=True)
class FilePatch:
    """One patch, with the resource and file that it targets, if it specifies them."""

    patch: Data = field(repr=False)
    target: Identity | None
    path: str = ""


@dataclass(slots=True)
class _Resource:
    """A resource in a file; `data` is None once it is deleted."""

    file: str
    part: int
    data: Map | None = field(repr=False)
    is_changed: bool = False


def read_patches(text: str, *, name: str = "") -> list[FilePatch]:
    """Parse a YAML or JSON file with one patch per document.

    A map is a strategic or JSON merge patch, and a list is a JSON patch. Either may be nested under
    `patch`, next to a `target` with the resource's identity and `path`.

    Raises DocumentError `yaml-syntax`, PatchError `patch-format` or `patch-hidden`.
    """
    patches = []
    for part in Stream(text, name=name).parts:
        if not part.is_empty:
            data = kubernetes_data(part.document.data)
            patches.append(_read_patch(data, name))
    return patches


def _is_redacted(data: Data) -> bool:
    """Return whether the patch contains a masked value."""
    if isinstance(data, dict | list):
        return any(map(_is_redacted, data.values() if isinstance(data, dict) else data))
    return isinstance(data, str) and HIDDEN in data


def _read_patch(data: Data, name: str) -> FilePatch:
    target: Map = data if isinstance(data, dict) else {}
    path = ""
    if target.keys() == {"target", "patch"}:
        target, data = (target[key] for key in ("target", "patch"))
        target = target if isinstance(target, dict) else {}
        path = str(target.get("path") or "")
    if not isinstance(data, dict | list):
        raise PatchError("patch-format", "a patch must be a map or a list", why=f"in {name}")
    if path and (fault := path_problem(path)):
        raise PatchError("patch-format", f"the patch targets an invalid path: {path!a}", why=fault)
    if _is_redacted(data):
        raise PatchError(
            "patch-hidden",
            "the patch contains the placeholder `(hidden)` instead of a value",
            where=Location(name, resource=str(resource_identity(target) or "")),
            hint="make it again, and add --show-secrets to the `diff` command",
        )
    identity = resource_identity(target)
    return FilePatch(data, identity if path or (identity and identity.is_named) else None, path)


def apply_patches(
    files: Mapping[str, str],
    patches: list[FilePatch],
    schemas: SchemaSet,
    *,
    patch_type: PatchType | None = None,
) -> dict[str, str | None]:
    """Return the new text of each changed file, or None if it loses its last resource.

    patch_type: of the patches that are maps; by default strategic for Kubernetes' own kinds and
        merge for others. `$patch: delete` at the top of a patch deletes the resource, and
        `$patch: replace` adds it if there is none.
    Raises PatchError: `patch-target`, `patch-encrypted`, and the codes of each patch type, with
    file and resource; DocumentError: `edit-failed`.
    """
    streams = {path: Stream(text, name=path) for path, text in files.items()}
    places = [place for path, stream in streams.items() for place in _file_resources(path, stream)]
    find = _TargetFinder(places)
    added: list[tuple[str, Map]] = []
    for patch in patches:
        place = find(patch)
        if place is not None:
            place.data = _patch_resource(place, patch, schemas, patch_type)
            place.is_changed = True
        elif _patch_directive(patch) == REPLACE:
            added.append((patch.path, {k: v for k, v in patch.patch.items() if k != PATCH}))
        else:
            why = f"there is no {patch.target}; `$patch: replace` would add it"
            raise _missing_target_error(why if patch.target else "")
    changed = _render_files(streams, places, schemas)
    changed |= _write_added_resources(files, changed, added)
    for path, text in changed.items():
        _require_still_decrypts(path, files.get(path, ""), text)
    return changed


def _require_still_decrypts(path: str, old: str, new: str | None) -> None:
    if new is not None and is_encrypted(old) and not still_decrypts(old, new):
        raise PatchError(
            "patch-encrypted",
            "a patch would edit an encrypted file",
            where=Location(path),
            why="SOPS's checksum covers its values, so sops could no longer decrypt it",
            hint="make the change with `sops edit`, and leave this resource out of the patch",
        )


def _file_resources(path: str, stream: Stream) -> Iterator[_Resource]:
    for i, part in enumerate(stream.parts):
        if not part.is_empty and parse_identity(part.document.data) is not None:
            yield _Resource(path, i, resource_data(part.document.data, path))


class _TargetFinder:
    """Finds the target of a patch."""

    def __init__(self, places: list[_Resource]) -> None:
        self._resources = places
        identities = [(resource_identity(place.data or {}), place) for place in places]
        self._index = ByIdentity(identities)
        self._files: dict[str, list[tuple[Identity | None, _Resource]]] = defaultdict(list)
        for identity, place in identities:
            self._files[place.file].append((identity, place))

    def __call__(self, patch: FilePatch) -> _Resource | None:
        """Return the target, or None if it does not exist. Raises PatchError."""
        if patch.path:
            return self._find_in_file(patch.path, patch.target)
        if patch.target is not None:
            found = self._index.find(patch.target)
            return found if found is not None and found.data is not None else None
        if len(self._resources) != 1:
            raise _missing_target_error(
                f"it names no resource, and there are {len(self._resources)}"
            )
        return self._resources[0]

    def _find_in_file(self, path: str, target: Identity | None) -> _Resource | None:
        """Find the target in one file. An omitted name or namespace matches any."""
        found = [
            place
            for identity, place in self._files.get(path, ())
            if place.data is not None and (target is None or _matches_target(target, identity))
        ]
        if len(found) > 1:
            raise _missing_target_error(f"{path} holds {len(found)} matching resources")
        return found[0] if found else None


def _matches_target(target: Identity, identity: Identity | None) -> bool:
    return (
        identity is not None
        and (target.group, target.kind) == (identity.group, identity.kind)
        and target.name in ("", identity.name)
        and target.namespace in ("", identity.namespace)
    )


def _patch_resource(
    place: _Resource, patch: FilePatch, schemas: SchemaSet, patch_type: PatchType | None
) -> Map | None:
    data = place.data
    if data is None or _patch_directive(patch) == DELETE:
        return None
    api_version, kind = str(data.get("apiVersion")), str(data.get("kind"))
    is_builtin = schemas.is_builtin(api_version, kind)
    try:
        if isinstance(patch.patch, list):
            result = json_patch.apply(data, patch.patch)
        elif patch_type == "merge" or (
            not is_builtin and patch_type is None and not _patch_directive(patch)
        ):
            result = json_merge.apply(data, patch.patch)
        elif is_builtin or _patch_directive(patch):
            result = strategic.apply(data, patch.patch, schemas.for_resource(api_version, kind))
        else:
            raise PatchError(
                "patch-kind",
                f"{kind} is not a built-in kind and does not support strategic merge patches",
                hint="use --type merge",
            )
    except PatchError as error:
        resource = str(resource_identity(data) or "")
        error.where = error.where._replace(file=place.file, resource=resource)
        raise
    if not isinstance(result, dict):
        raise _missing_target_error("the result would not be a resource")
    return result


def _render_files(
    streams: Mapping[str, Stream], places: list[_Resource], schemas: SchemaSet
) -> dict[str, str | None]:
    texts: dict[str, str | None] = {}
    for path, stream in streams.items():
        in_file = [place for place in places if place.file == path]
        replacements: dict[int, str | None] = {}
        for place in in_file:
            if place.is_changed:
                replacements[place.part] = _new_text(stream, place, schemas)
        if replacements:
            gone = all(place.data is None for place in in_file)
            texts[path] = None if gone else _render_and_verify(stream, replacements, [])
    return texts


def _new_text(stream: Stream, place: _Resource, schemas: SchemaSet) -> str | None:
    if place.data is None:
        return None
    schema = schemas.for_resource(str(place.data.get("apiVersion")), str(place.data.get("kind")))
    return update_document_text(stream.parts[place.part].document, place.data, schema)


def _write_added_resources(
    files: Mapping[str, str], changed: Mapping[str, str | None], added: list[tuple[str, Map]]
) -> dict[str, str | None]:
    """Write each added resource to the patch's `path`, the only file, or a new file."""
    texts: dict[str, str | None] = {}
    is_single_file = len(files) == 1 and KPTFILE not in files
    for path, resource in added:
        name = path or (next(iter(files)) if is_single_file else _file_name(resource, files))
        present = texts.get(name, changed.get(name, files.get(name)))
        stream = Stream(present or "", name=name)
        text = f"{to_json(resource)}\n" if file_type(name) is Route.JSON else to_yaml([resource])
        addition = (len(stream.parts) - 1, text)
        texts[name] = _render_and_verify(stream, {}, [addition]) if present else text
    return texts


def _render_and_verify(
    stream: Stream, replacements: Mapping[int, str | None], additions: list[tuple[int, str]]
) -> str:
    """Render and verify the changed file. Raises WriteCheckError `write-check`."""
    text = stream.render(replacements, additions)
    documents = [part.text for part in stream.parts]
    check_joined_documents(
        stream.name, text, expected_documents(documents, replacements, additions)
    )
    return text


def _file_name(resource: Map, taken: Mapping[str, str]) -> str:
    identity = resource_identity(resource)
    if KPTFILE in taken and resource.get("kind") == KIND:
        if present := find_policy_file(taken):
            raise _missing_target_error(f"the policy in {present} has a different name")
        return POLICY_FILE
    words = (identity.kind, identity.namespace, identity.name) if identity else ()
    name = "-".join(word.replace("/", "-") for word in words if word).lower()
    return f"{name}.yaml" if f"{name}.yaml" not in taken else f"{name}-patched.yaml"


def _patch_directive(patch: FilePatch) -> Data:
    return patch.patch.get(PATCH) if isinstance(patch.patch, dict) else None


def _missing_target_error(why: str) -> PatchError:
    return PatchError(
        "patch-target",
        "cannot find the patch's target",
        why=why,
        hint="name the resource in the patch: apiVersion, kind, metadata.name",
    )
