"""Keep the name in `package-context.yaml`, which belongs to the deployment.

Upstream's name is a placeholder. Functions copy the local one into namespaces and resource names,
so taking a new placeholder would move the deployment.
"""

import posixpath
from collections.abc import Iterable
from contextlib import suppress

from pkgupdate.document.encoding import decode_lenient, encode_like_previous
from pkgupdate.document.nodes import Mapping as MappingNode
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Value
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import FromData, SetValue
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE, PACKAGE_CONTEXT_NAME
from pkgupdate.kptfile.functions import matches_config_ref
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.references.fields import value_at_path

_CONTEXT = {"kind": "ConfigMap", "name": PACKAGE_CONTEXT_NAME}


def keep_deployment_names(sides: Sides[Tree], paths: Iterable[str]) -> Sides[Tree]:
    """Hide what upstream did to the name in these context files, where a deployment has set it."""
    files: dict[str, FileState] = {}
    for path in paths:
        with suppress(DocumentError):  # the merge reports a file that is not valid YAML
            if state := _upstream_without_new_name(sides, path):
                files[path] = state
    return sides._replace(upstream=Overlay(sides.upstream, MemoryTree(files))) if files else sides


def _upstream_without_new_name(sides: Sides[Tree], path: str) -> FileState | None:
    """Return the file to merge in place of upstream's; None if upstream's will do."""
    original, upstream, local = (_context_name(tree, path) for tree in sides)
    kptfile = path_in(posixpath.dirname(path), KPTFILE)
    package_names = [value_at_path(data, "metadata.name") for data in _read(sides.local, kptfile)]
    # An unchanged name is still the deployment's if the package is called that.
    is_deployment = local is not None and (local != original or local in package_names)
    if not is_deployment or upstream in (original, local):
        return None
    if path not in sides.upstream.entries:
        # The file stays, unless it also holds other resources or its subpackage is removed.
        is_alone = len(_read(sides.original, path)) == 1
        is_removed = kptfile in sides.original.entries and kptfile not in sides.upstream.entries
        return read_file_state(sides.original, path) if is_alone and not is_removed else None
    name = local if original is None else original
    return None if upstream is None or name is None else _with_name(sides.upstream, path, name)


def _read(tree: Tree, path: str) -> list[Value]:
    if path not in tree.entries or not tree.entries[path].kind.is_file:
        return []
    parts = Stream(decode_lenient(tree.read(path)), name=path).parts
    return [part.document.data for part in parts if not part.is_empty]


def _context_name(tree: Tree, path: str) -> Value | None:
    contexts = (data for data in _read(tree, path) if matches_config_ref(data, _CONTEXT))
    return next((value_at_path(context, "data.name") for context in contexts), None)


def _with_name(tree: Tree, path: str, name: Value) -> FileState:
    content = tree.read(path)
    stream = Stream(decode_lenient(content), name=path)
    texts = {}
    for index, part in enumerate(stream.parts):
        if part.is_empty or not matches_config_ref(part.document.data, _CONTEXT):
            continue
        root = part.document.root
        data = root.get("data") if isinstance(root, MappingNode) else None
        if isinstance(data, MappingNode) and data.index("name") >= 0:
            edit = SetValue(data, data.index("name"), FromData(name))
            texts[index] = apply_edits(part.document, [edit])
    renamed = encode_like_previous(content, stream.render(texts).encode())
    return FileState.whole(tree.entries[path].kind, renamed)
