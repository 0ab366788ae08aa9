"""Follow a package whose folder one branch moved, so that its three versions can be compared."""

from collections.abc import Hashable, Iterator
from contextlib import suppress

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.trees import GitTree
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import is_below, path_in


def follow_moves(sides: Sides[GitTree]) -> tuple[Sides[GitTree], dict[str, str]]:
    """Return the trees with each moved package in its new folder, and its former folder."""
    former_folders = {}
    base, *branches = sides
    for branch in branches:
        for old, new in _moves(base, branch):
            if all(_has_package_only_at(tree, old, new) for tree in sides):
                former_folders[new] = old
                sides = Sides(*(_with_move(tree, old, new, branch) for tree in sides))
    return sides, former_folders


def is_changed_in_place(folder: str, sides: Sides[GitTree]) -> bool:
    """Return whether a branch changed a package, and left it in this folder."""
    base, *branches = (tree.subtree(folder).entries for tree in sides)
    return any(KPTFILE in files and files != base for files in branches)


def _moves(base: GitTree, branch: GitTree) -> Iterator[tuple[str, str]]:
    """A move removes a Kptfile, and adds exactly one with the same source. Children come first."""
    removed, added = _folders_only_in(base, branch), _folders_only_in(branch, base)
    if not (removed and added):
        return
    before = {folder: _source(base, folder) for folder in removed}
    after = {folder: _source(branch, folder) for folder in added}
    for old in sorted(before, reverse=True):
        olds, news = ([f for f in s if s[f] == before[old]] for s in (before, after))
        if before[old] and len(olds) == len(news) == 1 and not is_below(news[0], old):
            yield old, news[0]


def _folders_only_in(tree: GitTree, other: GitTree) -> set[str]:
    paths = filter(is_kptfile, tree.entries.keys() - other.entries.keys())
    return {path.rpartition("/")[0] for path in paths} - {""}


def _source(tree: GitTree, folder: str) -> Hashable:
    """Return what identifies a package wherever it is: its upstream, or else its name."""
    path = path_in(folder, KPTFILE)
    with suppress(PkgUpdateError):
        kptfile = read_kptfile(tree.only([path]).read(path))
        return (kptfile.lock.repo, kptfile.lock.directory) if kptfile.lock else kptfile.name
    return None


def _has_package_only_at(tree: GitTree, *folders: str) -> bool:
    return sum(path_in(folder, KPTFILE) in tree.entries for folder in folders) == 1


def _with_move(tree: GitTree, old: str, new: str, mover: GitTree) -> GitTree:
    if path_in(new, KPTFILE) in tree.entries:
        return tree
    paths = (path for path in tree.entries if is_below(path, old) and path not in mover.entries)
    return tree.with_paths({path: new + path.removeprefix(old) for path in paths})
