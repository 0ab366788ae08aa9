"""Keep upstream's inventories out of an update.

An inventory records what one deployment has applied. `kpt live` refuses a package with two, and
with a different id it loses track of the live objects.
"""

from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Stream
from pkgupdate.errors import DocumentError
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.tree import Tree

_GROUP: Final = "kpt.dev"
_KIND: Final = "ResourceGroup"


def without_upstream_inventories(sides: Sides[Tree]) -> Sides[Tree]:
    """Hide the inventory files that upstream adds, changes or removes."""
    original, upstream, local = sides
    paths = original.entries.keys() | upstream.entries.keys()
    manifests = (path for path in paths if file_type(path) is Route.RESOURCES)
    changed = [p for p in manifests if original.entries.get(p) != upstream.entries.get(p)]
    hidden = {
        path
        for path in changed
        if all(_is_inventory(tree, path) for tree in (upstream, original) if path in tree.entries)
    }
    if not hidden:
        return sides
    original, upstream = (FilteredTree(t, lambda p: p not in hidden) for t in (original, upstream))
    return Sides(original, upstream, local)


def _is_inventory(tree: Tree, path: str) -> bool:
    content = tree.read(path) if tree.entries[path].kind.is_file else b""
    if _KIND.encode() not in content:
        return False
    try:
        parts = Stream(decode_lenient(content), name=path).parts
        identities = [document_identity(part) for part in parts if not part.is_empty]
    except DocumentError:  # the merge reports it
        return False
    types = {identity and (identity.group, identity.kind) for identity in identities}
    return types == {(_GROUP, _KIND)}
