"""Say whether a document is an object, or a kustomize patch that only has the name of one.

    the kustomization        the document                               a patch?
    lists it as a patch      anything                                   yes
    lists it as a resource   anything                                   no
    does not list it         incomplete, named like a listed resource   yes, an optional one
    names it in a comment    incomplete                                 yes, an unused one
    does not list it         anything else                              no

In doubt a document is an object, so that its removal is still reported.
"""

import posixpath
from collections.abc import Iterator

from pkgupdate import profiles
from pkgupdate.package.model.excerpts import abridge_manifest
from pkgupdate.package.model.kustomization import enclosing_kustomizations, kustomizations_in
from pkgupdate.references.fields import evaluate_condition
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.util.lines import plain_lines


def is_patch(document: Manifest, index: ReferenceIndex) -> bool:
    """Return whether a document of the indexed version patches an object instead of defining it."""
    if not index.kustomization_files:
        return False
    path = document.file
    mentioning = list(enclosing_kustomizations(index, path, posixpath.basename(path)))
    for kustomization in mentioning:
        if any(entry.path == path for entry in kustomization.patches()):
            return True
        if path in kustomization.included_paths():
            return False
    if not document.name or not _is_incomplete(document):
        return False
    namesakes = _listed_files_with_namesake(document, index)
    is_commented_out = any(_has_in_comment(index.text(k.path), path) for k in mentioning)
    return (bool(namesakes) or is_commented_out) and path not in namesakes


def _has_in_comment(kustomization: str, path: str) -> bool:
    """Kubebuilder's kustomizations have `#- path: webhook_patch.yaml` for each optional patch."""
    comments = (line.partition("#")[2] for line in plain_lines(kustomization))
    names = {posixpath.basename(word) for comment in comments for word in comment.split()}
    return posixpath.basename(path) in names


def may_be_patch(document: Manifest, index: ReferenceIndex) -> bool:
    """Like `is_patch`, for a caller to whom "a patch" is the safe answer in doubt."""
    return is_patch(document, index) or _is_incomplete(document)


def _is_incomplete(document: Manifest) -> bool:
    """Return whether the API server would refuse a document as the definition of an object."""
    if "$patch:" in document.text:
        return True
    conditions = [
        condition
        for row in profiles.rows("deployment", "complete_object")
        if document.kind in row["kinds"]
        for condition in row["when"]
    ]
    if not conditions or not document.is_built_in:
        return False
    data = document.reduced_to(abridge_manifest(document.text)).data
    return bool(data) and not all(evaluate_condition(data, c) for c in conditions)


def _listed_files_with_namesake(document: Manifest, index: ReferenceIndex) -> set[str]:
    """Ignore namespaces, since a patch may omit its target's, or have the one of an overlay."""
    files = set()
    for path in _listed_resource_files(index):
        if document.name not in index.text(path):
            continue
        names = {(other.kind, other.name) for other in index.documents(path)}
        if (document.kind, document.name) in names:
            files.add(path)
    return files


def _listed_resource_files(index: ReferenceIndex) -> Iterator[str]:
    for kustomization in kustomizations_in(index):
        yield from (path for path in kustomization.included_paths() if path in index.paths)
