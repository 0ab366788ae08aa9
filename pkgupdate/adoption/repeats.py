"""Heuristic: separate files that hold the same copy several times, as one for each cluster.

    >>> def read(path):
    ...     name = posixpath.basename(path)
    ...     return f"apiVersion: v1\\nkind: Service\\nmetadata:\\n  name: {name}\\n"
    >>> [sorted(copy) for copy in separate_copies({"eu/a", "eu/b", "us/a", "us/b"}, read)]
    [['eu/a', 'eu/b'], ['us/a', 'us/b']]

Folders with different resources are parts of one copy:

    >>> [sorted(copy) for copy in separate_copies({"crds/a", "rbac/b"}, read)]
    [['crds/a', 'rbac/b']]
"""

import posixpath
from collections import defaultdict
from collections.abc import Callable, Iterable, Set

from pkgupdate.adoption.features import resource_keys_in_text


def separate_copies(files: Set[str], read: Callable[[str], str]) -> list[frozenset[str]]:
    """Return the files of each copy. A copy is a file, a folder, or a folder with subfolders."""
    if len(files) < 2:
        return [frozenset(files)]
    top = posixpath.commonpath(list(files))

    def subfolder(path: str) -> str:
        return posixpath.dirname(path).removeprefix(top).lstrip("/").partition("/")[0]

    def file_itself(path: str) -> str:
        return path

    for copy_of in (subfolder, file_itself):
        groups: dict[str, set[str]] = defaultdict(set)
        for path in sorted(files):
            groups[copy_of(path)].add(path)
        first, *others = groups.values()
        if others and all(is_repeat(map(read, first), map(read, other)) for other in others):
            # A region's folder may again hold one copy for each cluster.
            return [copy for group in groups.values() for copy in separate_copies(group, read)]
    return [frozenset(files)]


def is_repeat(texts: Iterable[str], other_texts: Iterable[str]) -> bool:
    """Return whether most resources of each side are in the other too, as in two releases."""
    keys = {key for text in texts for key in resource_keys_in_text(text)}
    other_keys = {key for text in other_texts for key in resource_keys_in_text(text)}
    return 2 * len(keys & other_keys) > max(len(keys), len(other_keys))
