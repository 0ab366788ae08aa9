"""Find the packages nested in a package."""

from collections.abc import Iterable

from pkgupdate.errors import PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, read_kptfile
from pkgupdate.package.model.sources import (
    FilteredTree,
    PackageVersion,
    ancestors,
    path_in,
    texts_of,
)
from pkgupdate.package.tree import Tree


def package_dirs(tree: Tree) -> dict[str, bool]:
    """Map each subpackage directory to whether it is independent (has its own `upstream`)."""
    found = {}
    for directory in sorted(kptfile_dirs(tree.entries)):
        kptfile = find_kptfile(tree, directory)
        found[directory] = kptfile is not None and kptfile.has_own_upstream
    return found


def find_kptfile(tree: PackageVersion | Tree, directory: str = "") -> Kptfile | None:
    """Read a directory's Kptfile; return None if it is absent or invalid."""
    path = path_in(directory, KPTFILE)
    entry = tree.entry(path) if isinstance(tree, PackageVersion) else tree.entries.get(path)
    if entry is None or not entry.kind.is_file:
        return None
    try:
        return read_kptfile(tree.read(path), path)
    except PackageError:
        return None


def without_directories(tree: Tree, directories: Iterable[str]) -> Tree:
    """Return a tree without the given directories."""
    left_out = frozenset(directories)
    if not left_out:
        return tree
    return FilteredTree(tree, lambda path: left_out.isdisjoint(ancestors(path)))


def kptfile_dirs(paths: Iterable[str]) -> set[str]:
    """Return the directories that contain a Kptfile, except the root."""
    return {path[: -len(KPTFILE) - 1] for path in paths if path.endswith("/" + KPTFILE)}


def package_name(directory: str, tree: Tree) -> str:
    """Return a subpackage's name, or an empty string without a valid Kptfile."""
    kptfile = find_kptfile(tree, directory)
    return kptfile.name if kptfile else ""


def function_config_paths(tree: Tree, directory: str) -> set[str]:
    """Return the files that hold the configs of a directory's Kptfile, or may hold them."""
    files, kptfile = texts_of(tree), path_in(directory, KPTFILE)
    if "pipeline" not in (files.text(kptfile) or ""):
        return set()
    from pkgupdate.kptfile.functions import SECTIONS
    from pkgupdate.package.model.step_configs import config_paths, steps_of

    return config_paths(steps_of(files, kptfile, SECTIONS), files)


def all_function_config_paths(tree: Tree) -> set[str]:
    """Return the `function_config_paths` of a package and its subpackages."""
    paths: set[str] = set()
    for directory in ("", *kptfile_dirs(tree.entries)):
        paths.update(function_config_paths(tree, directory))
    return paths
