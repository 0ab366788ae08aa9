"""Find the keys of the ConfigMaps and Secrets that `postBuild.substituteFrom` references.

SOPS and Sealed Secrets leave a Secret's keys readable. Each cluster may have its own object of one
name, so only those that are deployed nearest to the Kustomization's cluster count.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from typing import Any, NamedTuple

from pkgupdate import profiles
from pkgupdate.builds.gitops_deployer import Repository, nearest_to
from pkgupdate.builds.gitops_parents import Parents
from pkgupdate.builds.post_build import SECRET, Reference, keys_at
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.lines import plain_lines


class _Definition(NamedTuple):
    """A ConfigMap or Secret, and the outermost file that deploys it.

    is_addition: a generator with `behavior: merge`, which adds to another definition.
    """

    keys: set[str]
    namespace: str
    cluster: str
    is_addition: bool = False


def find_keys(
    repository: Repository, parents: Parents, reference: Reference, cluster: str
) -> set[str] | None:
    """Return the keys that an object has in a cluster; None if it is not in this repository."""
    definitions: list[_Definition] = []
    for document in _documents_mentioning(reference.name, repository):
        if is_kustomization(document.file):
            definitions += _generated(document, reference, repository, parents)
        elif document.name == reference.name:
            definitions += _written(document, reference, parents)
    # An overlay may set the namespace, so a different one only has a lower rank.
    fitting = [d for d in definitions if d.namespace in ("", reference.namespace)]
    nearest = nearest_to(cluster, fitting or definitions, lambda definition: definition.cluster)
    complete = [definition.keys for definition in nearest if not definition.is_addition]
    if not complete:
        return None
    additions = (definition.keys for definition in nearest if definition.is_addition)
    return set.intersection(*complete).union(*additions)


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
            keys = {key for version in versions for key in keys_at(version.data, row["fields"])}
            yield _Definition(keys, document.namespace, route.cluster)


def _generated(
    kustomization: Manifest, reference: Reference, repository: Repository, parents: Parents
) -> Iterator[_Definition]:
    generators = "secretGenerator" if reference.kind == SECRET else "configMapGenerator"
    folder = posixpath.dirname(kustomization.file)
    for entry in field_values(kustomization.data, f"{generators}.*"):
        if value_at_path(entry, "name") != reference.name:
            continue
        keys = set(_generator_keys(entry, folder, repository))
        is_addition = value_at_path(entry, "behavior") == "merge"
        for route in parents.routes(kustomization):
            yield _Definition(keys, "", route.cluster, is_addition)


def _generator_keys(entry: Any, folder: str, repository: Repository) -> Iterator[str]:
    assignments = [str(literal) for literal in field_values(entry, "literals.*")]
    for name in field_values(entry, "envs.*", "env"):
        assignments += plain_lines(repository.text(join_path(folder, str(name))))
    for assignment in assignments:
        yield assignment.partition("=")[0].strip()
    for source in map(str, field_values(entry, "files.*")):
        key, has_key, _ = source.partition("=")
        yield key if has_key else posixpath.basename(source)
