"""Find resources that share an identity or a merge comment, and are deployed together."""

import posixpath
from collections import defaultdict
from collections.abc import Iterator, Sequence, Set
from pathlib import Path

from pkgupdate import profiles
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Part
from pkgupdate.git.hooks.findings import Code, PackageProblem
from pkgupdate.package.match.paths import are_environment_variants
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import Identity, document_identity, identity_when_fetched
from pkgupdate.package.model.kustomization import Kustomization
from pkgupdate.package.model.layout import Layout, Users, files_built_unrenamed
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.findings.repository_files import files_of_work_tree
from pkgupdate.references.fields import evaluate_condition
from pkgupdate.references.index import Manifest


def users_on_disk(root: Path) -> Users:
    """Find the kustomizations of a repository that pick single files out of a package."""
    checkout = Checkout(root)
    folder, around = checkout.site.folder, files_of_work_tree(checkout.top)
    kustomizations = {}
    for path in filter(is_kustomization, around.kustomizations):
        if not is_below(path, folder) and (file := around.read(path)):
            for document in split_manifests(path, decode_lenient(file.content)):
                kustomizations[path] = Kustomization(path, document.data)
    users, prefix = {}, path_in(folder, "")
    for path, kustomization in kustomizations.items():
        included = files_built_unrenamed(kustomization, kustomizations)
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
    layout = Layout(manifests, paths, users, _are_variants if allows_variants else None)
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


def _are_variants(one: str, other: str) -> bool:
    has_same_name = posixpath.basename(one) == posixpath.basename(other)
    return has_same_name or are_environment_variants(one, other)


def _is_generated(manifest: Manifest) -> bool:
    marks = profiles.names("deployment", "generated_mark")
    return any(evaluate_condition(manifest.data, mark) for mark in marks)
