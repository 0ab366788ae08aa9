"""Select the parts of upstream's documents that describe the step between two versions.

All of this is a heuristic, which is why release notes are shown but never change a verdict.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from enum import Enum, auto
from posixpath import basename, dirname
from typing import Final, NamedTuple

from pkgupdate.secrets.printable import redact
from pkgupdate.upstream.versions import parse_version
from pkgupdate.util.regex import regex

_NOTES_NAME = regex(
    r"(?i)change-?logs?|release[-_]?notes|upgrad(?:e|ing)|migrat|breaking"
    r"|^(?:changes|news|history)(?:\.\w+)?$"
)
_DOCUMENT = regex(r"(?i)\.(?:md|markdown|mdx|rst|adoc|txt)$|^(?:changelog|changes|news|upgrading)$")
_DOCS_FOLDER = regex(r"(?i)(?:docs?|documentation|website|site|content)(?:/|$)")
_OTHER_PROJECTS = regex(r"(?:^|/)(?:\.[^/]+|vendor|node_modules|third_party|testdata|themes)/")
_NUMBERS = regex(r"(?<![\d.])\d{1,9}\.\d{1,9}(?:\.\d{1,9})?(?!\.?\d)")
_LINK_TARGET = regex(r"\]\([^)]*\)|https?://\S+")
_HEADING = regex(r"(#{1,6})\s+\S")
_UNDERLINE = regex(r"(?:={3,}|-{3,})\s*$")
_URGENT = regex(r"(?i)breaking|action required|(?<!\+)incompatib|urgent|⚠")
"""`+incompatible` is part of a Go module's version."""
_MAX_FILES: Final = 5
_MAX_FILE_TEXT: Final = 6_000
_MAX_TEXT: Final = 12_000
_MIN_TEXT: Final = 500
_CUT: Final = "[…]"


class ReleaseNote(NamedTuple):
    """An excerpt of one of upstream's files. It is upstream's text: never print it unescaped."""

    path: str
    text: str


class _Relation(Enum):
    """How the version in a heading or a file name relates to the step."""

    NONE = auto()
    OLDER = auto()
    IN_STEP = auto()
    SAME_MINOR = auto()
    """It is the minor version of a patch step, so only what has changed is news."""


class NotesStep(NamedTuple):
    """The numbers of two versions. Prereleases count as their release: they list its changes."""

    old: tuple[int, ...]
    new: tuple[int, ...]

    def relation_of(self, text: str) -> _Relation:
        """Classify a heading or a file name by its highest version that is not in the future."""
        found = _NUMBERS.findall(_LINK_TARGET.sub("", text))
        versions = [tuple(map(int, numbers.split("."))) for numbers in found]
        released = [version for version in versions if version <= self.new]
        if not released:  # such as the version of Kubernetes or of a dependency
            return _Relation.NONE
        version = max(released)
        if version > self.old[: len(version)]:
            return _Relation.IN_STEP
        return _Relation.SAME_MINOR if version == self.old[:2] else _Relation.OLDER


class _Section(NamedTuple):
    """version_heading: the enclosing heading that names its version, if that is another one."""

    text: str
    relation: _Relation
    version_heading: str = ""

    @property
    def urgency(self) -> int:
        """Sorts a section about breaking changes before one that mentions any, before the rest."""
        heading, _, body = self.text.partition("\n")
        return 0 if _URGENT.search(heading) else 1 if _URGENT.search(body) else 2


def notes_step(old_ref: str, new_ref: str) -> NotesStep | None:
    """Return the step between two refs; None unless it leads up to a version."""
    old, new = parse_version(old_ref), parse_version(new_ref)
    if new is None or old_ref == new_ref:
        return None
    last = (*new.numbers, 0, 0)[:3]
    first = (*old.numbers, 0, 0)[:3] if old else last
    if old is None or old.is_prerelease:  # the notes of `first` itself are still news
        first = (*first[:2], first[2] - 1) if first[2] else (first[0], first[1] - 1, 10**9)
    return NotesStep(first, last) if first < last else None


def is_notes_name(name: str) -> bool:
    """Return whether a file's own name says that it has release notes."""
    return bool(_DOCUMENT.search(name) and _NOTES_NAME.search(name))


def is_notes_file(path: str, directory: str, step: NotesStep) -> bool:
    """Return whether a file may have notes for the package in a directory.

    In a repository with several packages, the changelog of a neighbour does not count.
    """
    if not _DOCUMENT.search(basename(path)) or _OTHER_PROJECTS.search(path):
        return False
    parts = path.split("/")
    first = next((n for n, part in enumerate(parts) if _NOTES_NAME.search(part)), None)
    if first is None:
        return False
    owner, package = "/".join(parts[:first]), directory.strip("/")
    is_above = not owner or f"{package}/".startswith(f"{owner}/")
    is_inside = not package or f"{owner}/".startswith(f"{package}/")
    if not (is_above or is_inside or _DOCS_FOLDER.match(owner)):
        return False
    is_versioned = bool(_NUMBERS.search(basename(path)))
    return not is_versioned or _file_relation(path, step) in (
        _Relation.IN_STEP,
        _Relation.SAME_MINOR,
    )


def _file_relation(path: str, step: NotesStep) -> _Relation:
    relation = step.relation_of(basename(path))
    return step.relation_of(basename(dirname(path))) if relation is _Relation.NONE else relation


def reading_order(path: str) -> tuple[bool, list[int], str]:
    """Sort the files of a long step: those of a patch last, and otherwise the newest first."""
    found = _NUMBERS.findall(path)
    numbers = [int(number) for number in found[-1].split(".")] if found else []
    return any(numbers[2:]), [-number for number in numbers], path


def needs_old_text(path: str, step: NotesStep) -> bool:
    """Return whether only a part of a file is about the step."""
    return _file_relation(path, step) is not _Relation.IN_STEP


def select_notes(
    files: Iterable[tuple[str, str | None, str]], step: NotesStep
) -> tuple[ReleaseNote, ...]:
    """Return the sections about a step, breaking changes first, within a size limit.

    files: each path with its old and new text. Without the old, only sections with versions count.
    """
    excerpts = []
    for path, old, new in files:
        if sections := sorted(_sections_of_step(path, old, new, step), key=lambda s: s.urgency):
            excerpts.append((sections[0].urgency, reading_order(path), path, _join(sections)))
    notes, room = [], _MAX_TEXT
    for *_, path, text in sorted(excerpts)[:_MAX_FILES]:
        kept = _first_lines(redact(text), min(_MAX_FILE_TEXT, max(room, _MIN_TEXT)))
        notes.append(ReleaseNote(path, kept))
        room -= len(kept)
    return tuple(notes)


def _sections_of_step(path: str, old: str | None, new: str, step: NotesStep) -> list[_Section]:
    around = _file_relation(path, step)
    known = {_without_versions(s.text) for s in _split(old or "", around, step)}
    return [
        section
        for section in _split(new, around, step)
        if section.text.partition("\n")[2].strip()  # a bare heading says nothing
        if section.relation is not _Relation.OLDER
        if section.relation is _Relation.IN_STEP
        or (old is not None and _without_versions(section.text) not in known)
    ]


def _without_versions(text: str) -> str:
    """Some guides name the newest patch in their examples, and so change with every release."""
    return " ".join(_NUMBERS.sub("", text).split())


def _split(text: str, around: _Relation, step: NotesStep) -> Iterator[_Section]:
    """Yield the sections. Each has the version of its heading, or else of an enclosing one."""
    enclosing = [(0, around, "")]
    for level, lines in _headed_blocks(text):
        while level and enclosing[-1][0] >= level:
            enclosing.pop()
        _, relation, version_heading = enclosing[-1]
        own = step.relation_of(lines[0]) if level else _Relation.NONE
        # Below a version's heading, another number is usually that of a dependency.
        if own is not _Relation.NONE and not (version_heading and level > 2):
            relation, version_heading = own, lines[0]
        if around is _Relation.IN_STEP:
            relation = around
        enclosing.append((level or 7, relation, version_heading))
        yield _Section("\n".join(lines).strip(), relation, version_heading)


def _headed_blocks(text: str) -> Iterator[tuple[int, list[str]]]:
    """Yield each heading's level with its lines. Text before the first has the level 0."""
    level, block, is_code = 0, [""], False
    lines = re.split(r"\r?\n", text)
    for before, line, after in zip(["", *lines], lines, [*lines[1:], ""], strict=False):
        is_code ^= line.lstrip().startswith(("```", "~~~"))
        marked = _HEADING.match(line)
        is_underlined = line[:1].isalnum() and not before.strip() and _UNDERLINE.match(after)
        if (marked or is_underlined) and not is_code:
            yield level, block
            level, block = len(marked[1]) if marked else 1 + after.startswith("-"), []
        block.append(line)
    yield level, block


def _join(sections: Iterable[_Section]) -> str:
    """Repeat a version's heading wherever sorting has separated a section from it."""
    blocks, last_heading = [], ""
    for section in sections:
        heading = section.version_heading
        if heading not in ("", last_heading) and not section.text.startswith(heading.strip()):
            blocks.append(heading)
        blocks.append(section.text)
        last_heading = heading
    return "\n\n".join(blocks)


def _first_lines(text: str, limit: int) -> str:
    if len(text) <= limit:
        return text
    return f"{text[:limit].rpartition(chr(10))[0] or text[:limit]}\n{_CUT}"
