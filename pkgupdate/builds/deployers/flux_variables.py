"""Find the keys of the ConfigMaps and Secrets that `postBuild.substituteFrom` references.

SOPS and Sealed Secrets leave a Secret's keys readable. Each cluster may have its own object of one
name, so only those that are deployed nearest to the Kustomization's cluster count.
"""

import posixpath
from collections.abc import Iterator, Sequence
from itertools import product
from typing import Any, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.builds.deployers.deployer import Repository, nearest_to
from pkgupdate.builds.deployers.parents import Parents
from pkgupdate.builds.post_build import SECRET, InvalidKey, Keys, Reference, keys_at
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.regex import regex

_NAME: Final = regex(r"[_A-Za-z][_A-Za-z0-9]*")
"""`varsubRegex` in kustomize/kustomize_varsub.go of fluxcd/pkg."""
_KEY: Final = regex(r"[-._A-Za-z0-9]+")
"""What Kubernetes accepts as the key of a ConfigMap or Secret."""


class _Definition(NamedTuple):
    """A ConfigMap or Secret, and the outermost file that deploys it.

    keys: None if a generator's file is missing, or encrypted as a whole.
    is_addition: a generator with `behavior: merge`, which adds to another definition.
    """

    keys: set[str] | None
    invalid: list[InvalidKey]
    namespace: str
    cluster: str
    is_addition: bool = False


def find_keys(
    repository: Repository, parents: Parents, reference: Reference, cluster: str
) -> Keys | None:
    """Return the keys that an object has in a cluster; None if they cannot be read here."""
    definitions: list[_Definition] = []
    for document in _documents_mentioning(reference.name, repository):
        if is_kustomization(document.file):
            definitions += _generated(document, reference, repository, parents)
        elif document.name == reference.name:
            definitions += _written(document, reference, parents)
    # An overlay may set the namespace, so a different one only has a lower rank.
    fitting = [d for d in definitions if d.namespace in ("", reference.namespace)]
    nearest = nearest_to(cluster, fitting or definitions, lambda definition: definition.cluster)
    complete: list[set[str]] = []
    additions: list[set[str]] = []
    for definition in nearest:
        if definition.keys is None:
            return None
        (additions if definition.is_addition else complete).append(definition.keys)
    if not complete:
        return None
    names = set.intersection(*complete).union(*additions)
    invalid = (key for definition in nearest for key in definition.invalid)
    return Keys(frozenset(names), frozenset(invalid))


def _documents_mentioning(name: str, repository: Repository) -> Iterator[Manifest]:
    for path in repository.paths:
        is_candidate = path.endswith(MANIFEST_SUFFIXES) or is_kustomization(path)
        file = repository.read(path) if is_candidate else None
        if file and name.encode(errors="replace") in file.content:
            documents = split_manifests(path, repository.text(path))
            yield from (document for document in documents if name in document.text)


def _written(document: Manifest, reference: Reference, parents: Parents) -> Iterator[_Definition]:
    for row in profiles.rows("deployment", "variable_source"):
        if (row["kind"], row["gives"]) != (document.kind, reference.kind):
            continue
        for route in parents.routes(document):
            patches = (m for m in route.patch_documents() if m.name == document.name)
            versions = [document, *(patch for patch in patches if patch.kind == document.kind)]
            invalid = _invalid_keys(versions, row["fields"])
            keys = {key for version in versions for key in keys_at(version.data, row["fields"])}
            yield _Definition(keys, invalid, document.namespace, route.cluster)


def _invalid_keys(versions: Sequence[Manifest], fields: Sequence[str]) -> list[InvalidKey]:
    """versions: an object, and then its patches, which remove a key by setting it to null."""
    invalid: dict[tuple[str, ...], InvalidKey] = {}
    for version, field in product(versions, fields):
        mapping = value_at_path(version.data, field)
        if not isinstance(mapping, dict):
            continue
        for key, value in mapping.items():
            path = (*field.split("."), str(key))
            if value is None and version is not versions[0]:
                invalid.pop(path, None)
            elif _is_invalid(str(key)):
                invalid.setdefault(path, InvalidKey(str(key), version.file, version.id, path))
    return list(invalid.values())


def _is_invalid(key: str) -> bool:
    """`$patch` and `${NAME}` are not the keys that reach the cluster."""
    return bool(_KEY.fullmatch(key)) and not _NAME.fullmatch(key)


def _generated(
    kustomization: Manifest, reference: Reference, repository: Repository, parents: Parents
) -> Iterator[_Definition]:
    generators = "secretGenerator" if reference.kind == SECRET else "configMapGenerator"
    for entry in field_values(kustomization.data, f"{generators}.*"):
        if value_at_path(entry, "name") != reference.name:
            continue
        files = _generator_keys(entry, kustomization.file, repository)
        keys = None if files is None else set(files)
        invalid = [InvalidKey(key, file) for key, file in (files or {}).items() if _is_invalid(key)]
        is_addition = value_at_path(entry, "behavior") == "merge"
        for route in parents.routes(kustomization):
            yield _Definition(keys, invalid, "", route.cluster, is_addition)


def _generator_keys(entry: Any, path: str, repository: Repository) -> dict[str, str] | None:
    """Return each key with the file that has it. path: the kustomization."""
    files = {_assigned_key(str(literal)): path for literal in field_values(entry, "literals.*")}
    for name in field_values(entry, "envs.*", "env"):
        env_file = join_path(posixpath.dirname(path), str(name))
        keys = _env_keys(env_file, repository)
        if keys is None:
            return None
        files |= dict.fromkeys(keys, env_file)
    for source in map(str, field_values(entry, "files.*")):
        key, has_key, _ = source.partition("=")
        files[key if has_key else posixpath.basename(source)] = path
    return files


def _env_keys(path: str, repository: Repository) -> list[str] | None:
    file = repository.read(path)
    if file is None or file.is_link:
        return None
    lines = plain_lines(repository.text(path).removeprefix("\ufeff"))
    keys = [key for key in map(_assigned_key, lines) if key and not key.startswith("#")]
    return keys if all(map(_KEY.fullmatch, keys)) else None


def _assigned_key(assignment: str) -> str:
    return assignment.partition("=")[0].strip()
