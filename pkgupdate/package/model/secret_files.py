"""Find the files whose content a kustomization puts into a Secret: by a generator or by a patch.

Neither their name nor their content shows that.
"""

from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.tree import Tree

_GENERATOR: Final = "secretgenerator"
"""In lower case, since kustomize ignores the case of keys."""


def secret_files(kustomizations: Iterable[tuple[str, bytes]]) -> set[str]:
    """Return what some kustomizations, each a path and its content, put into Secrets."""
    files: set[str] = set()
    for path, content in set(kustomizations):
        if b"secret" in content.lower():
            files.update(_files_read_by(path, decode_lenient(content)))
    return files


def kustomizations_of(tree: Tree, known: Tree | None = None) -> Iterator[tuple[str, bytes]]:
    """Yield a tree's kustomizations. known: a version whose unchanged files need no reading."""
    for path in filter(is_kustomization, tree.entries):
        entry = tree.entries[path]
        is_known = known is not None and known.entries.get(path) == entry
        if entry.kind.is_file and not is_known:
            yield path, tree.read(path)


def _files_read_by(path: str, text: str) -> Iterator[str]:
    from pkgupdate.package.model.kustomization import Kustomization, path_references
    from pkgupdate.package.model.manifests import split_manifests
    from pkgupdate.references.fields import value_at_path
    from pkgupdate.references.files import join_path

    for document in split_manifests(path, text):
        kustomization = Kustomization(path, document.data)
        for reference in path_references(document.data):
            if _GENERATOR in reference.keys:
                yield join_path(kustomization.folder, reference.name)
        for patch in kustomization.patches():
            if patch.path and value_at_path(patch.target, "kind") == "Secret":
                yield patch.path
