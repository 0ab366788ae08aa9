"""Reject upstream file names that are unsafe to write."""

import unicodedata
from collections import defaultdict
from functools import lru_cache
from typing import Final

from pkgupdate.errors import Location, PackageError

MAX_PATH_BYTES: Final = 2048
"""Longest path inside a package; systems refuse whole paths of more than 4096 bytes."""

_LONGEST_SHOWN = 200
_REPOSITORY_PARTS = frozenset({"head", "objects", "refs", "commondir"})
_INVISIBLE = dict.fromkeys(
    [0xFEFF, *range(0x200C, 0x2010), *range(0x202A, 0x202F), *range(0x206A, 0x2070)]
)
"""Code points that some file systems leave out when they compare names."""


@lru_cache(maxsize=4)  # most versions of a package have the same names
def check_upstream_paths(paths: frozenset[str]) -> None:
    """Reject paths that leave the package, enter `.git` or alias each other.

    Names that differ only in case or Unicode composition are one file on some file systems. Git
    treats a directory that looks like a bare repository as one, and runs programs named in its
    `config`. Raises PackageError `unsafe-path`.
    """
    seen: dict[str, str] = {}
    inside: defaultdict[str, set[str]] = defaultdict(set)
    for path in sorted(paths):
        if why := path_problem(path):
            raise _unsafe_path_error(path, why)
        prefix = ""
        for part in path.split("/"):
            if (name := part.casefold()) in _REPOSITORY_PARTS:
                inside[prefix].add(name)
            prefix = f"{prefix}/{part}" if prefix else part
            other = seen.setdefault(_fold_case(prefix), prefix)
            if other != prefix:
                raise _unsafe_path_error(path, f"some file systems cannot tell it from {other!a}")
    for directory, names in inside.items():
        if "head" in names and ("commondir" in names or {"objects", "refs"} <= names):
            raise _unsafe_path_error(
                f"{directory}/HEAD".lstrip("/"), "Git would take it for a repository"
            )


@lru_cache(maxsize=1 << 14)  # the versions of a package have most names in common
def path_problem(path: str) -> str:
    """Return why a path is unsafe to write, or an empty string."""
    if not path or path.startswith("/"):
        return "it is not relative to the package"
    if len(path.encode("utf-8", "surrogateescape")) > MAX_PATH_BYTES:
        return f"it is longer than {MAX_PATH_BYTES} bytes"
    if "\0" in path:
        return "it holds a NUL character"
    for part in path.split("/"):
        if part in ("", ".", ".."):
            return "it leads out of the package, or is not in its shortest form"
        if _is_git_directory(part):
            return "it would write into Git's own files"
    return ""


def _fold_case(path: str) -> str:
    if path.isascii():
        return path.lower()
    return unicodedata.normalize("NFC", unicodedata.normalize("NFD", path).casefold())


def _is_git_directory(part: str) -> bool:
    """Return whether a common file system reads the name as `.git`."""
    visible = part if part.isascii() else part.translate(_INVISIBLE)
    return visible.casefold().split(":")[0].rstrip(" .") in (".git", "git~1")


def shorten_path(path: str) -> str:
    """Escape and truncate a path for a message."""
    text = ascii(path)[1:-1]
    return text if len(text) <= _LONGEST_SHOWN else text[:_LONGEST_SHOWN] + "..."


def _unsafe_path_error(path: str, why: str) -> PackageError:
    return PackageError(
        "unsafe-path",
        f"upstream holds a file that cannot be placed safely: {shorten_path(path)}",
        where=Location(file=shorten_path(path)),
        why=why,
        hint="ask the owner of the upstream package to rename it",
    )
