"""Heuristic: recognize by its path a file that may have the notes of a step.

The package in `charts/web` goes from 1.1 to 1.2:

    >>> scope, step = NotesScope("charts/web", ["web"]), NotesStep((1, 1, 0), (1, 2, 0))
    >>> paths = ["CHANGELOG.md", "charts/web/UPGRADING.md", "docs/releases/v1.2.md"]
    >>> all(is_notes_file(path, scope, step) for path in paths)
    True

These are about another package, another version and another subject:

    >>> paths = ["charts/db/CHANGELOG.md", "docs/releases/v0.9.md", "docs/ginkgo_upgrade.md"]
    >>> any(is_notes_file(path, scope, step) for path in paths)
    False
"""

import re
from collections.abc import Collection
from posixpath import basename, dirname, splitext
from typing import NamedTuple

from pkgupdate.releases.notes_step import NUMBERS, NotesStep, Relation
from pkgupdate.releases.vocabulary import says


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
            return not owner or says("docs_folder", owner)
        package = self.directory.strip("/")
        is_inside = not package or f"{owner}/".startswith(f"{package}/")
        if self.is_only_inside:
            return is_inside
        return is_inside or self._is_above(owner) or says("docs_folder", owner)

    def may_enter(self, folder: str) -> bool:
        """Return whether notes may be anywhere below a folder."""
        if says("foreign_folder", f"{folder}/"):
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
    return says("document_name", name) and _suggests_notes(name)


def is_guide(path: str) -> bool:
    """Return whether a file explains how to upgrade, instead of listing changes."""
    parts = path.split("/")
    is_changelog = any(says("changelog_name", part) for part in parts)
    return says("guide_name", path) and not is_changelog


def is_notes_file(path: str, scope: NotesScope, step: NotesStep) -> bool:
    """Return whether a file may have notes for a step."""
    name = basename(path)
    if not says("document_name", name) or says("foreign_folder", path):
        return False
    if "template" in name_words(name):  # Flux has `release-notes-template.md`
        return False
    owner = _owner(path)
    if owner is None:
        return _is_page_of_version(path, scope, step)
    if not scope.has_notes_of(owner):
        return False
    if is_guide(path) and _has_other_subject(name, scope.names):
        return False
    relation = file_relation(path, step)
    if relation is Relation.NONE:  # it covers all versions, unless its number is not understood
        return not NUMBERS.search(name)
    return relation is not Relation.OUTSIDE


def _is_page_of_version(path: str, scope: NotesScope, step: NotesStep) -> bool:
    """No word suggests notes in `docs/v1.2.md`, but the version does."""
    name = basename(path)
    is_of_step = step.relation_of(name) is Relation.IN_STEP
    is_in_docs = says("docs_folder", path) and scope.has_notes_of(dirname(path))
    return is_of_step and is_in_docs and not _has_other_subject(name, scope.names)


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
    is_site_copy = in_folder is Relation.IN_STEP and _suggests_notes(name) and is_guide(path)
    return Relation.NONE if is_site_copy else in_folder


def reading_order(path: str) -> tuple[bool, bool, list[int], str]:
    """Sort the files of a long step: those of a patch last, and otherwise the newest first."""
    versions = NUMBERS.findall(path)
    numbers = [int(number) for number in versions[-1].split(".")] if versions else []
    is_patch = any(numbers[2:])
    newest_first = [-number for number in numbers]
    return is_patch, is_guide(path), newest_first, path


def _suggests_notes(name: str) -> bool:
    return any(says(kind, name) for kind in ("changelog_name", "releases_name", "guide_name"))


def _major_of(name: str) -> int:
    return int(name[1:].partition(".")[0])


def _owner(path: str) -> str | None:
    """Return the folder above the first name that suggests notes; None if no name does."""
    parts = path.split("/")
    first = next((n for n, part in enumerate(parts) if _suggests_notes(part)), None)
    return None if first is None else "/".join(parts[:first])


def _has_other_subject(name: str, project: Collection[str]) -> bool:
    """ingress-nginx has `ginkgo_upgrade.md`, about its test library. Rook has `ceph-upgrade.md`."""
    words = name_words(splitext(name)[0])
    return not all(word in project or says("guide_word", word) for word in words)
