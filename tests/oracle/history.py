"""Merge cases from a repository's history: each side gets one of two successive commits.

The file after both commits is the expected result. A difference deserves a look but is not
always a bug, because people also edit the names by which items are matched.
"""

import subprocess
from collections import defaultdict
from collections.abc import Iterator
from difflib import SequenceMatcher
from itertools import pairwise
from pathlib import Path
from random import Random
from typing import NamedTuple

from .lines import LineCase, LineEdit, Side

MOST: int = 60_000
"""Bytes of a file."""


class Versions(NamedTuple):
    """The blobs of a file before, between and after two commits."""

    repository: Path
    before: str
    between: str
    after: str

    def case(self, rng: Random) -> LineCase | None:
        """Return the case; None if the commits changed nearby lines or the YAML is invalid."""
        texts = [self._text(oid) for oid in self[1:]]
        if any("\r" in text or not 0 < len(text) < MOST for text in texts):
            return None
        before, between, after = (text.split("\n") for text in texts)
        first, second = _changes(before, between), _changes(between, after)
        sides: list[Side] = ["upstream", "local"]
        rng.shuffle(sides)
        edits = [_edit(sides[0], before, *change) for change in first]
        for start, end, new in second:
            shift = 0
            for old_start, old_end, lines in first:
                if old_start + shift + len(lines) <= start:
                    shift += len(lines) - (old_end - old_start)
                elif old_start + shift < end:
                    return None
            edits.append(_edit(sides[1], before, start - shift, end - shift, new))
        case = LineCase(tuple(before), tuple(sorted(edits, key=lambda edit: edit.start)))
        return case if first and second and case.is_sound() else None

    def _text(self, oid: str) -> str:
        return _git(self.repository, "cat-file", "blob", oid).decode(errors="replace")


type Change = tuple[int, int, tuple[str, ...]]


def _changes(old: list[str], new: list[str]) -> list[Change]:
    """Return the changed line ranges of the old text, with their replacements."""
    codes = SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
    return [(a, b, tuple(new[c:d])) for kind, a, b, c, d in codes if kind != "equal"]


def _edit(side: Side, lines: list[str], start: int, end: int, new: tuple[str, ...]) -> LineEdit:
    blanks = sum(1 for line in lines[start:end] if not line.strip())
    return LineEdit(side, start, end, new, gap=None if new or not blanks else blanks)


def history(*repositories: Path) -> list[Versions]:
    """List the versions of each YAML file for every two successive commits that changed it."""
    return [versions for repository in repositories for versions in _history(repository)]


def _history(repository: Path) -> Iterator[Versions]:
    log = _git(
        repository, "log", "--first-parent", "--no-renames", "--raw", "--no-abbrev", "--format=",
        "--diff-filter=M", "HEAD", "--", "*.yaml", "*.yml",
    )  # fmt: skip
    changed: dict[str, list[list[str]]] = defaultdict(list)
    for line in log.decode(errors="replace").splitlines():
        about, _, path = line.partition("\t")
        changed[path].append(about.split()[2:4])
    for pairs in changed.values():
        for (between, after), (before, other) in pairwise(pairs):
            if between == other:
                yield Versions(repository, before, between, after)


def history_case(rng: Random, choices: list[Versions]) -> LineCase:
    """Build a case from one of the files. Raises ValueError if too few are suitable."""
    for _ in range(1000):
        if case := rng.choice(choices).case(rng):
            return case
    raise ValueError("no file was changed twice in different places")


def _git(repository: Path, *arguments: str) -> bytes:
    return subprocess.run(
        ["git", "-C", repository, *arguments], capture_output=True, check=True
    ).stdout
