"""Find what a script copies out of a repository that it has cloned."""

import posixpath
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from pkgupdate.adoption.mentions import Source, source_of_url
from pkgupdate.adoption.scripts import Command
from pkgupdate.upstream.address import Address

_COPY_PROGRAMS: Final = ("cp", "rsync")


class Copy(NamedTuple):
    """What one clone gives to one local path.

    line: the line of `git clone`. names: what was copied; empty for a wildcard.
    """

    line: int
    source: Source
    target: str
    names: list[str]


class _Clone(NamedTuple):
    line: int
    address: Address


def copies_from_clones(commands: Iterable[Command]) -> Iterator[Copy]:
    """Join the `cp` commands that have the same clone and target."""
    clones: dict[str, _Clone] = {}
    copied: dict[tuple[_Clone, str], list[str]] = defaultdict(list)
    for command in commands:
        if not clones and "clone" not in command.text:
            continue
        for words in command.simple_commands:
            if "git" in words and "clone" in words:
                clones.update(_cloned_folder(command.line, words))
            elif words[0] in _COPY_PROGRAMS:
                operands = [word for word in words[1:] if not word.startswith("-")]
                for operand in operands[:-1]:
                    if located := _path_in_clone(operand, clones):
                        clone, path = located
                        copied[clone, operands[-1]].append(path)
    for (clone, target), paths in copied.items():
        folders = [posixpath.dirname(path) if "*" in path else path for path in paths]
        directory = posixpath.commonpath(folders)
        if "$" in directory or "*" in directory:
            continue
        address = clone.address._replace(directory=directory).redacted()
        names = [posixpath.basename(path) for path in paths if "*" not in path]
        yield Copy(clone.line, Source("git", address), target, names)


def _cloned_folder(line: int, words: Sequence[str]) -> Iterator[tuple[str, _Clone]]:
    """Yield the name of the folder that a `git clone` creates, with what it holds."""
    refs = [value for option, value in pairwise(words) if option in ("-b", "--branch")]
    ref = refs[0] if refs and "$" not in refs[0] else ""  # `adopt` finds the version by itself
    for word, following in pairwise([*words, "-"]):
        source = source_of_url(word) if word.startswith("https://") else None
        if source and source.kind == "repository" and source.git:
            folder = word.rstrip("/").removesuffix(".git") if following[:1] == "-" else following
            name = posixpath.basename(folder.rstrip("/"))
            yield name, _Clone(line, source.git._replace(ref=ref))


def _path_in_clone(operand: str, clones: dict[str, _Clone]) -> tuple[_Clone, str] | None:
    """Scripts change the working directory, so a clone is recognized by its folder's name."""
    parts = operand.split("/")
    for index, part in enumerate(parts):
        if part in clones:
            return clones[part], posixpath.normpath("/" + "/".join(parts[index + 1 :]))
    return None
