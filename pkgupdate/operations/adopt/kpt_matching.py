"""Say if `kpt pkg update` would accept an adopted copy, but leave some of its resources behind."""

from collections.abc import Iterator, Sequence

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.merge_comment import read_merge_comment
from pkgupdate.package.comparison import Difference
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import printable


def kpt_matching_notes(original: Tree, local: Tree, changes: Sequence[Difference]) -> list[str]:
    """kpt finds a resource only by its merge comment, or else by its namespace and name."""
    upstream = {(m.kind, m.name, m.namespace) for m in _resources(original)}
    names = {(kind, name) for kind, name, _ in upstream}
    renamed = {change.after for change in changes if _is_rename(change)}
    for resource in _resources(local):
        is_from_upstream = (resource.kind, resource.name) in names or resource.name in renamed
        is_as_upstream = (resource.kind, resource.name, resource.namespace) in upstream
        if is_from_upstream and not is_as_upstream and not read_merge_comment(resource.text):
            text = (
                f"do not update this copy with kpt: it cannot match {resource.kind} "
                f"{resource.name}, whose name or namespace differs from upstream's"
            )
            return [printable(text)]
    return []


def _is_rename(change: Difference) -> bool:
    return change.place.path == ("metadata", "name") and isinstance(change.after, str)


def _resources(tree: Tree) -> Iterator[Manifest]:
    for path, entry in sorted(tree.entries.items()):
        if entry.kind.is_file and file_type(path) is Route.RESOURCES:
            documents = split_manifests(path, decode_lenient(tree.read(path)))
            yield from (document for document in documents if document.name)
