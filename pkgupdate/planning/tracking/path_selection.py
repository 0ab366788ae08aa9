"""Limit an upstream folder to the paths that the team selected with vendir before.

The patterns are those of vendir's `includePaths` and `excludePaths`, which start at the top of
what vendir fetched. An exclusion wins. Source: vendir's `FileFilter`.

>>> selection = PathSelection("deploy", exclude=["deploy/**/*_{test,demo}.yaml"])
>>> [selection.selects(path) for path in ("web.yaml", "load_test.yaml", "a/b_demo.yaml")]
[True, False, False]
"""

import json
import posixpath
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple, TypeGuard

from pkgupdate.advice import command
from pkgupdate.errors import PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.util.regex import regex

_FORMAT: Final = 1
_ALTERNATIVES: Final = regex(r"\{([^{}]*)\}")


class PathSelection(NamedTuple):
    """root: where the package was in what vendir fetched. Without `include`, all is included."""

    root: str
    include: Sequence[str] = ()
    exclude: Sequence[str] = ()

    def selects(self, path: str) -> bool:
        """Return whether a file of the package is wanted. Its Kptfile always is."""
        full = posixpath.join(self.root, path)
        is_included = not self.include or any(_matches(glob, full) for glob in self.include)
        is_excluded = any(_matches(glob, full) for glob in self.exclude)
        return path == KPTFILE or (is_included and not is_excluded)

    def selects_nothing(self, paths: Iterable[str]) -> bool:
        """Return whether it leaves out all files of a package."""
        return not any(self.selects(path) for path in paths if path != KPTFILE)

    def format(self) -> str:
        """Return the Kptfile's annotation."""
        return json.dumps({"version": _FORMAT, **self._asdict()})


def parse_selection(text: str) -> PathSelection:
    """Read that annotation. Raises PackageError `kptfile-broken`."""
    try:
        fields = json.loads(text)
    except ValueError, RecursionError:
        fields = None
    if isinstance(fields, dict) and fields.get("version") == _FORMAT:
        root, include, exclude = fields.get("root"), fields.get("include"), fields.get("exclude")
        if isinstance(root, str) and _is_glob_list(include) and _is_glob_list(exclude):
            return PathSelection(root, include, exclude)
    raise PackageError(
        "kptfile-broken",
        "the selection of upstream's paths cannot be read",
        why="the annotation pkgupdate.dev/select was edited, or a newer release wrote it",
        hint="restore it from Git, or upgrade pkgupdate",
    )


def refuse_empty_selection(text: str, paths: Iterable[str], package: Path | str) -> None:
    """Raise PackageError `selection-empty`, since an update would move only the lock.

    paths: the files of upstream's locked version.
    """
    if parse_selection(text).selects_nothing(paths):
        raise PackageError(
            "selection-empty",
            "the selection of upstream's paths matches no file",
            why="earlier updates changed nothing, so the lock may be ahead of your files",
            hint=f"find the real base, and drop the selection: {command('adopt', package)}",
        )


def _is_glob_list(value: object) -> TypeGuard[list[str]]:
    return isinstance(value, list) and all(isinstance(item, str) for item in value)


def _matches(glob: str, path: str) -> bool:
    patterns = (posixpath.normpath(pattern).lstrip("/") for pattern in _without_braces(glob))
    return any(_matches_segments(pattern.split("/"), path.split("/")) for pattern in patterns)


def _without_braces(glob: str) -> Iterator[str]:
    braces = _ALTERNATIVES.search(glob)
    if braces is None:
        yield glob
        return
    for alternative in braces[1].split(","):
        yield from _without_braces(glob[: braces.start()] + alternative + glob[braces.end() :])


def _matches_segments(globs: Sequence[str], names: Sequence[str]) -> bool:
    @cache
    def matches_from(glob: int, name: int) -> bool:
        if glob == len(globs) or name == len(names):
            return glob == len(globs) and name == len(names)
        if globs[glob] == "**":
            is_last = glob + 1 == len(globs)
            return is_last or matches_from(glob + 1, name) or matches_from(glob, name + 1)
        is_match = fnmatchcase(names[name], globs[glob].replace("[^", "[!"))
        return is_match and matches_from(glob + 1, name + 1)

    return matches_from(0, 0)
