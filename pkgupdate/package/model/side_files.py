"""Recognize the files of a package that do not run: documentation, tests and samples."""

from collections.abc import Callable, Iterable, Iterator
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING

from pkgupdate import profiles

if TYPE_CHECKING:
    from pkgupdate.package.tree import Tree


def is_sample(path: str) -> bool:
    """Return whether a file is in a folder of samples or examples."""
    return _matches("sample", path)


def is_documentation_or_test(path: str) -> bool:
    """Return whether a path looks like that of documentation or a test.

    >>> [is_documentation_or_test(p) for p in ("README.md", "tests/a.yaml", "envs/test/a.yaml")]
    [True, True, False]
    """
    return _matches("documentation_or_test", path)


def unlisted_side_files(paths: Iterable[str], *versions: Callable[[], Tree]) -> tuple[str, ...]:
    """Return those of some files that no other kustomization uses, in any version of a package."""
    candidates = list(filter(_is_side_file, paths))
    if not candidates:
        return ()
    listed = {path for version in versions for path in _used_paths(version())}
    folders = tuple(f"{path}/" for path in listed if _is_side_file(f"{path}/"))
    return tuple(p for p in candidates if p not in listed and not p.startswith(folders))


def _is_side_file(path: str) -> bool:
    return is_sample(path) or is_documentation_or_test(path)


def _matches(table: str, path: str) -> bool:
    return any(fnmatchcase(f"/{path}", pattern) for pattern in profiles.names("deployment", table))


def _used_paths(tree: Tree) -> Iterator[str]:
    """Yield what the kustomizations list, except for those that are side files themselves."""
    from pkgupdate.package.model.kustomization import kustomizations_in
    from pkgupdate.package.model.manifests import index_of_tree

    for kustomization in kustomizations_in(index_of_tree(tree)):
        if not _is_side_file(kustomization.path):
            yield from kustomization.listed_paths()
