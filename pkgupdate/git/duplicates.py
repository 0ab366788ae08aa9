"""Find resources that share an identity or a merge comment, and are deployed together.

A kustomization deploys what it includes, also from outside the package. Without one, all manifests
count as one set, as for `kpt live apply`, except those that `profiles/deployment.toml` describes.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence, Set
from pathlib import Path
from typing import TypeAlias

from pkgupdate import profiles
from pkgupdate.builds.usage import disk_reader, parse_ls_files
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Part
from pkgupdate.git.findings import Code, PackageProblem
from pkgupdate.package.match.paths import are_environment_variants
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import Identity, document_identity, identity_when_fetched
from pkgupdate.package.model.kustomization import Kustomization, kustomization_paths
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.planning.checkout import Checkout
from pkgupdate.references.fields import evaluate_condition
from pkgupdate.references.index import Manifest

Users: TypeAlias = Mapping[str, Set[str]]
"""The files of a package, from its root, that each kustomization outside it includes."""


def users_on_disk(root: Path) -> Users:
    """Find the kustomizations of a repository that pick single files out of a package."""
    checkout = Checkout(root, lists_all=True)
    folder, read = checkout.site.folder, disk_reader(checkout.top)
    kustomizations = {}
    for path in filter(is_kustomization, parse_ls_files(checkout.ls_files_output)):
        if (file := read(path)) and not is_below(path, folder):
            for document in split_manifests(path, decode_lenient(file.content)):
                kustomizations[path] = Kustomization(path, document.data)
    users, prefix = {}, path_in(folder, "")
    for path, kustomization in kustomizations.items():
        included = _files_built_unrenamed(kustomization, kustomizations)
        if files := {file.removeprefix(prefix) for file in included if file.startswith(prefix)}:
            users[f"/{path}"] = files
    return users


def identity_problems(
    documents: Sequence[Part], paths: Set[str], *, allows_variants: bool, users: Users
) -> Iterator[PackageProblem]:
    """Report each resource that clashes with an earlier one.

    paths: all files of the package.
    allows_variants: folders with a file of the same name are alternatives. After a Git merge they
        are more likely two moves of one file.
    users: the kustomizations outside the package that include some of its files.
    """
    manifests = [Manifest(part, document_identity(part)) for part in documents]
    layout = _Layout(manifests, paths, users, allows_variants=allows_variants)
    function_inputs = {m.key[2:] for m in manifests if m.name and not is_deployed(m)}
    by_identity: dict[Identity, list[Manifest]] = defaultdict(list)
    by_comment: dict[Identity | None, list[Manifest]] = defaultdict(list)
    for manifest in manifests:
        if not manifest.name:
            continue
        identity, place = Identity(*manifest.key), (manifest.file, manifest.part.first_line)
        if other := layout.first_deployed_with(manifest, by_identity[identity]):
            text = f"{identity} is also in {other.file}"
            hint = "keep one of the two"
            code = Code.DUPLICATE_RESOURCE
            yield PackageProblem(code, *place, text, hint, manifest.id, other.file)
            continue
        by_identity[identity].append(manifest)
        known_as = identity_when_fetched(manifest.part, identity)
        assert known_as is not None
        if known_as != identity and (known_as[2:] in function_inputs or _is_generated(manifest)):
            continue  # kpt's generators copy the comment of their input to all of their output
        others = [other for other in by_comment[known_as] if other.key != manifest.key]
        if other := layout.first_deployed_with(manifest, others):
            text = f"{identity} and {other.id} both go by {known_as} in merge comments"
            hint = "an update can track only one of them: correct `# kpt-merge:`"
            yield PackageProblem(Code.MERGE_COMMENT, *place, text, hint, manifest.id)
        by_comment[known_as].append(manifest)


def _is_generated(manifest: Manifest) -> bool:
    marks = profiles.names("deployment", "generated_mark")
    return any(evaluate_condition(manifest.data, mark) for mark in marks)


class _Layout:
    """Decides which resources of a package are applied together."""

    def __init__(
        self, manifests: Sequence[Manifest], paths: Set[str], users: Users, *, allows_variants: bool
    ) -> None:
        self._paths, self._allows_variants = paths, allows_variants
        kustomizations = {
            m.file: Kustomization(m.file, m.data) for m in manifests if is_kustomization(m.file)
        }
        self._builds: dict[str, set[str]] = defaultdict(set)  # the kustomizations of each file
        self._listed: set[str] = set()
        for path, kustomization in kustomizations.items():
            self._listed.update(kustomization.listed_paths())
            for file in _files_built_unrenamed(kustomization, kustomizations):
                self._builds[file].add(path)
        loaders = profiles.names("deployment", "loader_group")
        self._tool_folders = {kustomization.folder for kustomization in kustomizations.values()}
        self._tool_folders |= {posixpath.dirname(m.file) for m in manifests if m.group in loaders}
        for user, files in users.items():
            for file in files & paths:
                self._builds[file].add(user)
                self._tool_folders.add("")

    def first_deployed_with(self, one: Manifest, others: Sequence[Manifest]) -> Manifest | None:
        """Return the first of `others` that is applied together with `one`."""
        return next((other for other in others if self._are_deployed_together(one, other)), None)

    def _are_deployed_together(self, one: Manifest, other: Manifest) -> bool:
        if self._is_chart_template(one) or self._is_chart_template(other):
            return False  # conditions may select one of them
        if not self._builds[one.file].isdisjoint(self._builds[other.file]):
            return True
        if one.file == other.file:
            return one.file not in self._listed  # a file may patch one resource twice
        if self._is_loaded_by_tool(one.file) or self._is_loaded_by_tool(other.file):
            return False
        if posixpath.dirname(one.file) == posixpath.dirname(other.file):
            return True
        if not (is_deployed(one) and is_deployed(other)):
            return False  # each folder may have its own function config
        has_same_name = posixpath.basename(one.file) == posixpath.basename(other.file)
        is_variant = has_same_name or are_environment_variants(one.file, other.file)
        return not (self._allows_variants and is_variant)

    def _is_loaded_by_tool(self, file: str) -> bool:
        """Return whether a file is applied only if something references it."""
        folders = (*ancestors(file), "")
        is_sample = not {*file.split("/")}.isdisjoint(profiles.names("deployment", "sample_folder"))
        return is_sample or file in self._listed or not self._tool_folders.isdisjoint(folders)

    def _is_chart_template(self, manifest: Manifest) -> bool:
        charts = (path_in(folder, "Chart.yaml") for folder in (*ancestors(manifest.file), ""))
        return "{{" in manifest.text and not self._paths.isdisjoint(charts)


def _files_built_unrenamed(
    root: Kustomization, kustomizations: Mapping[str, Kustomization]
) -> set[str]:
    """Return the paths that a kustomization includes, except through a base that renames them."""
    renaming = profiles.names("deployment", "renaming_field")
    included: set[str] = set()
    pending = list(root.included_paths())
    while pending:
        path = pending.pop()
        if path in included:
            continue
        included.add(path)
        for base in filter(None, map(kustomizations.get, kustomization_paths(path))):
            if not any(evaluate_condition(base.data, field) for field in renaming):
                pending += base.included_paths()
    return included
