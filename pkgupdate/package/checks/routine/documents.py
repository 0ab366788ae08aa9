"""Read the documents of a changed file, and compare what matters in them."""

import posixpath
from collections.abc import Iterator
from itertools import zip_longest

from pkgupdate import profiles
from pkgupdate.document.encoding import decode, decode_lenient
from pkgupdate.document.values import Value
from pkgupdate.kptfile import BASE_FILE, is_kptfile
from pkgupdate.package.checks.routine.differences import Difference, differences
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import INSTALL_SUFFIX, MANIFEST_SUFFIXES


def is_never_deployed(path: str, tree: Tree) -> bool:
    """Return whether a file is our stored base, or documentation that no kustomization reads."""
    name = posixpath.basename(path)
    if not name.upper().endswith(profiles.names("routine", "documentation")):
        return name == BASE_FILE
    # A generator can put any file into a ConfigMap.
    kustomizations = filter(is_kustomization, tree.entries)
    return not any(name in decode_lenient(tree.read(path)) for path in kustomizations)


def read_documents(path: str, file: FileState | None) -> list[Manifest] | None:
    """Return the documents of a YAML or JSON file, with a List as its items; None for others."""
    is_yaml = path.endswith((*MANIFEST_SUFFIXES, INSTALL_SUFFIX)) or is_kustomization(path)
    if not (is_yaml or is_kptfile(path)):
        return None
    if file is None:
        return []
    text = decode(file.content) if file.kind.is_file else None
    if text is None:
        return None
    documents = [m for m in split_manifests(path, text) if not m.part.is_empty]
    # A List whose items could not be read stays, so that its changes are still seen.
    return [
        document
        for document, following in zip_longest(documents, documents[1:])
        if not (document.is_list and following and following.is_list_item)
    ]


def document_differences(old: Manifest, new: Manifest) -> Iterator[Difference]:
    """Compare by value. What cannot be parsed, such as a template, is one string."""
    if old.data is None or new.data is None:
        return differences(old.text, new.text)
    return differences(_significant(old), _significant(new))


def _significant(document: Manifest) -> Value:
    """Unlike plain data, the canonical value distinguishes `on` from `"on"`, and keeps tags."""
    if not is_kptfile(document.file) or not isinstance(document.value, dict):
        return document.value
    bookkeeping = profiles.names("routine", "kptfile_bookkeeping")
    return {key: value for key, value in document.value.items() if key not in bookkeeping}
