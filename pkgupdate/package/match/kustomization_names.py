"""kustomize reads one of three file names in a folder, and refuses a folder that has two."""

import posixpath
from collections import defaultdict

from pkgupdate.merge.sides import Sides
from pkgupdate.package.match.subpackages import RenamedTree
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.tree import Tree


def align_kustomization_names(trees: Sides[Tree]) -> Sides[Tree]:
    """Give upstream's kustomizations the name that the same folder's has locally.

    A rename by upstream alone is left to the merge, which follows it like any other.
    """
    original, upstream, local = trees.map(_kustomization_by_folder)
    own = {folder: path for folder, path in local.items() if original.get(folder) != path}
    for folder, path in local.items():
        is_renamed_upstream = upstream.get(folder, path) != path
        if is_renamed_upstream and trees.local.entries[path] != trees.original.entries.get(path):
            own[folder] = path  # an edited file might not be recognized under upstream's name

    def with_local_names(tree: Tree, paths: dict[str, str]) -> Tree:
        renamed = {paths[f]: path for f, path in own.items() if paths.get(f, path) != path}
        return RenamedTree(tree, renamed) if renamed else tree

    return Sides(
        with_local_names(trees.original, original),
        with_local_names(trees.upstream, upstream),
        trees.local,
    )


def _kustomization_by_folder(tree: Tree) -> dict[str, str]:
    paths = defaultdict(list)
    for path in filter(is_kustomization, tree.entries):
        paths[posixpath.dirname(path)].append(path)
    return {folder: names[0] for folder, names in paths.items() if len(names) == 1}
