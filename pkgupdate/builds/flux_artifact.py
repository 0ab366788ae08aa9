"""Which files of a repository reach Flux. Every Flux build reads only these.

Unlike in Git, each file is matched alone, so a later pattern includes it below an ignored folder:

    >>> artifact = artifact_of({"": "/*\\n!/apps/web\\n"}, ignore="")
    >>> artifact.ignores("apps/web/a.yaml"), artifact.ignores("apps/db/a.yaml")
    (False, True)

Any pattern ends the defaults:

    >>> artifact_of({}, ignore="").ignores("logo.png")
    True
    >>> artifact_of({}, ignore="*.md").ignores("logo.png")
    False

Source: `SourceIgnoreFilter` and `Archive` in artifact/storage, and sourceignore/, of fluxcd/pkg.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from typing import Final, NamedTuple, Protocol

from pkgupdate import profiles
from pkgupdate.package.model.krmignore import compile_segment
from pkgupdate.package.model.sources import ancestors, is_below, path_in

IGNORE_FILE: Final = ".sourceignore"
_ANY_FOLDERS: Final = "**"


class _MayBeLink(Protocol):
    @property
    def is_link(self) -> bool: ...


class Pattern(NamedTuple):
    """A line of the ignore file in `folder`."""

    folder: str
    line: str

    @property
    def includes(self) -> bool:
        """Whether it brings back what an earlier pattern ignores."""
        return self.line.startswith("!")

    def matches(self, path: str, *, is_folder: bool) -> bool:
        """Return whether it matches a path, or one of the folders that lead to it."""
        if not is_below(path, self.folder):
            return False
        names = path.removeprefix(path_in(self.folder, "")).split("/")
        glob = self.line.removeprefix("!")
        if not glob.endswith("\\ "):
            glob = glob.rstrip(" ")
        needs_folder = glob.endswith("/")
        count = _matched_names(glob.removesuffix("/"), names)
        is_matched_file = count == len(names) and not is_folder
        return count > 0 and not (needs_folder and is_matched_file)


def _matched_names(glob: str, names: Sequence[str]) -> int:
    """Return how many names of a path a glob uses up; 0 if it does not match."""
    if "/" not in glob:
        return _end_of_first_match(glob, names, 0)
    count, may_skip = 0, False
    for segment in glob.split("/"):
        if segment in ("", _ANY_FOLDERS):
            may_skip = segment == _ANY_FOLDERS
            continue
        if _ANY_FOLDERS in segment:
            return 0
        # After `**`, only the first matching name is tried.
        count = _end_of_first_match(segment, names if may_skip else names[: count + 1], count)
        if not count:
            return 0
        may_skip = False
    return count


def _end_of_first_match(segment: str, names: Sequence[str], start: int) -> int:
    expression = _expression(segment)
    for position in range(start, len(names)):
        if expression and expression.fullmatch(names[position]):
            return position + 1
    return 0


@lru_cache(maxsize=4096)
def _expression(segment: str) -> re.Pattern[str] | None:
    try:
        return compile_segment(segment.replace("[!", "[\\!"))  # in Go, only `[^` negates
    except re.error:
        return None


class Artifact(NamedTuple):
    """The ignore rules of a source.

    has_unknown_defaults: the defaults apply unless the source, which is elsewhere, has patterns.
    folders: the source's `sparseCheckout`; empty for all.
    """

    patterns: tuple[Pattern, ...]
    has_unknown_defaults: bool = False
    folders: tuple[str, ...] = ()

    @property
    def has_defaults(self) -> bool:
        """Whether it has the defaults, which a first pattern would end."""
        return self.patterns == artifact_of({}, ignore="").patterns

    def ignores(self, path: str, *, is_folder: bool = False) -> bool:
        """Return whether the rules exclude a path, counting unknown defaults as given."""
        return _ignores(self.patterns, path, is_folder)

    def without_unknown_defaults(self) -> Artifact:
        """Return the rules that are certain."""
        return (
            Artifact(_profile_patterns("flux_always_ignored"))
            if self.has_unknown_defaults
            else self
        )

    def why_missing[File: _MayBeLink](self, path: str, read: Callable[[str], File | None]) -> str:
        """Say why the artifact lacks a file or symlink of the repository; empty if it has it."""
        for step in (path, *ancestors(path)):
            file = read(step)
            if file and file.is_link:
                return f"{step} is a symlink"
        if self.folders and not path.startswith(self.folders):
            return f"its `sparseCheckout` leaves out {path}"
        return f"its ignore rules exclude {path}" if self.ignores(path) else ""

    def reader[File: _MayBeLink](
        self, read: Callable[[str], File | None]
    ) -> Callable[[str], File | None]:
        """Restrict a version of the repository to the artifact."""

        @cache
        def read_from_artifact(path: str) -> File | None:
            file = read(path)
            return None if file is None or self.why_missing(path, read) else file

        return read_from_artifact


@lru_cache(maxsize=16384)  # each version of each build asks about the same files
def _ignores(patterns: tuple[Pattern, ...], path: str, is_folder: bool) -> bool:
    for pattern in reversed(patterns):
        if pattern.matches(path, is_folder=is_folder):
            return not pattern.includes
    return False


def artifact_of(ignore_files: Mapping[str, str], ignore: str | None) -> Artifact:
    """Combine the texts of a repository's ignore files, by folder, with a source's `ignore`.

    ignore: None if the source is not in this repository.
    """
    patterns: list[Pattern] = []
    for folder in sorted(ignore_files, key=len):
        patterns += _patterns(folder, ignore_files[folder])
    patterns += _patterns("", ignore or "")
    always = _profile_patterns("flux_always_ignored")
    if patterns:
        return Artifact((*always, *patterns))
    return Artifact((*always, *_profile_patterns("flux_ignored")), ignore is None)


def _patterns(folder: str, text: str) -> Iterator[Pattern]:
    for line in text.split("\n"):
        if line.strip() and not line.startswith("#"):
            yield Pattern(folder, line.removesuffix("\r"))


def _profile_patterns(table: str) -> tuple[Pattern, ...]:
    return tuple(Pattern("", line) for line in profiles.names("deployment", table))
