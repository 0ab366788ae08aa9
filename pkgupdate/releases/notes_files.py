"""Heuristic: recognize by its path a file that may have the notes of a step."""

from __future__ import annotations

import re
from collections.abc import Collection
from posixpath import basename, dirname
from typing import Final, NamedTuple

from pkgupdate.releases.notes_step import NUMBERS, NotesStep, Relation
from pkgupdate.util.regex import regex

_CHANGELOG: Final = r"change-?logs?|release[-_]?notes|breaking|^(?:changes|news|history)(?:\.\w+)?$"
_CHANGELOG_NAME = regex(rf"(?i){_CHANGELOG}")
_NOTES_NAME = regex(rf"(?i){_CHANGELOG}|upgrad(?:e|ing)|migrat")
_DOCUMENT = regex(r"(?i)\.(?:md|markdown|mdx|rst|adoc|txt)$|^(?:changelog|changes|news|upgrading)$")
_DOCS_FOLDER = regex(r"(?i)(?:docs?|documentation|website|site|content)(?:/|$)")
_OTHER_PROJECTS = regex(r"(?:^|/)(?:\.[^/]+|vendor|node_modules|third_party|testdata|themes)/")
_GUIDE_WORD = regex(
    r"upgrad\w*|migrat\w*|install\w*|guides?|notes?|instructions|versions?|releases?"
    r"|index|readme|overview|how|to|from|and|v|x|"
)


class NotesScope(NamedTuple):
    """The part of a repository whose notes count.

    directory: the package's folder; None for a project as a whole, of which only the notes at the
        root and in the documentation count. Other folders hold charts and libraries.
    names: the words of the project's name.
    is_only_inside: the folder has versions of its own, as a chart beside its program does.
    """

    directory: str | None = None
    names: Collection[str] = ()
    is_only_inside: bool = False

    def has_notes_of(self, owner: str) -> bool:
        """Return whether a folder's changelog counts. That of a neighbouring package does not."""
        if self.directory is None:
            return not owner or bool(_DOCS_FOLDER.match(owner))
        package = self.directory.strip("/")
        is_inside = not package or f"{owner}/".startswith(f"{package}/")
        if self.is_only_inside:
            return is_inside
        return is_inside or self._is_above(owner) or bool(_DOCS_FOLDER.match(owner))

    def may_enter(self, folder: str) -> bool:
        """Return whether notes may be anywhere below a folder."""
        if _OTHER_PROJECTS.search(f"{folder}/"):
            return False
        return self._is_above(folder) or self.has_notes_of(_owner(f"{folder}/CHANGELOG.md") or "")

    def _is_above(self, folder: str) -> bool:
        package = (self.directory or "").strip("/")
        return not folder or f"{package}/".startswith(f"{folder}/")


def name_words(name: str) -> tuple[str, ...]:
    """Split the name of a project, file or tag family into words."""
    return tuple(re.findall(r"[a-z]+", name.lower()))


def is_notes_name(name: str) -> bool:
    """Return whether a file's own name says that it has release notes."""
    return bool(_DOCUMENT.search(name) and _NOTES_NAME.search(name))


def is_guide(path: str) -> bool:
    """Return whether a file explains how to upgrade, instead of listing changes."""
    return not any(map(_CHANGELOG_NAME.search, path.split("/")))


def is_upgrade_guide(path: str) -> bool:
    """Return whether quoted notes are from a guide, and not from a page or a `Chart.yaml`."""
    return is_guide(path) and bool(_DOCUMENT.search(path))


def is_notes_file(path: str, scope: NotesScope, step: NotesStep) -> bool:
    """Return whether a file may have notes for a step."""
    name = basename(path)
    if not _DOCUMENT.search(name) or _OTHER_PROJECTS.search(path):
        return False
    if "template" in name_words(name):  # Flux has `release-notes-template.md`
        return False
    owner = _owner(path)
    if owner is None or not scope.has_notes_of(owner):
        return False
    if is_guide(path) and _has_other_subject(name, scope.names):
        return False
    relation = file_relation(path, step)
    if relation is Relation.NONE:
        return not NUMBERS.search(name)
    return relation is not Relation.OUTSIDE


def file_relation(path: str, step: NotesStep) -> Relation:
    """Classify a file by the version in its name, or else in its folder's."""
    name = basename(path)
    if re.fullmatch(r"v\d+\.[a-z]+", name) and _major_of(name) == step.new[0]:
        return Relation.NONE  # Traefik's `migrate/v3.md` has a heading for each 3.x release
    relation = step.relation_of(name)
    if relation is not Relation.NONE:
        return relation
    in_folder = step.relation_of(basename(dirname(path)))
    # A website has a copy of all its pages for each version, and these cover earlier ones too.
    is_site_copy = in_folder is Relation.IN_STEP and _NOTES_NAME.search(name) and is_guide(path)
    return Relation.NONE if is_site_copy else in_folder


def reading_order(path: str) -> tuple[bool, bool, list[int], str]:
    """Sort the files of a long step: those of a patch last, and otherwise the newest first."""
    found = NUMBERS.findall(path)
    numbers = [int(number) for number in found[-1].split(".")] if found else []
    return any(numbers[2:]), is_guide(path), [-number for number in numbers], path


def _major_of(name: str) -> int:
    return int(name[1:].partition(".")[0])


def _owner(path: str) -> str | None:
    """Return the folder above the first name that suggests notes; None if no name does."""
    parts = path.split("/")
    first = next((n for n, part in enumerate(parts) if _NOTES_NAME.search(part)), None)
    return None if first is None else "/".join(parts[:first])


def _has_other_subject(name: str, project: Collection[str]) -> bool:
    """ingress-nginx has `ginkgo_upgrade.md`, about its test library. Rook has `ceph-upgrade.md`."""
    words = name_words(_DOCUMENT.sub("", name))
    return not all(word in project or _GUIDE_WORD.fullmatch(word) for word in words)
