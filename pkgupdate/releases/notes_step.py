"""The step between two versions, and how a heading or a file's name relates to it."""

from enum import Enum, auto
from typing import NamedTuple

from pkgupdate.upstream.versions import Version, compare_versions, parse_version
from pkgupdate.util.regex import regex

Numbers = tuple[int, ...]

NUMBERS = regex(r"(?<![\d.])\d{1,9}\.\d{1,9}(?:\.\d{1,9})?(?!\.?\d)")
_LINK_TARGET = regex(r"!\[[^\]\n]{0,200}\]\([^)\s]{0,500}\)|\]\([^)\s]{0,500}\)|https?://\S+")
_VERSION = r"(\d{1,9}(?:\.\d{1,9}){0,2})(?!\.?\d)"
# A lone number is a version only after a `v`: "from v1 to v2", but not "up to 3 replicas".
_DESTINATION = regex(rf"(?i)(?:\bto[ _-]|\d\.\d{{1,9}}-(?=v?\d+\.))(?:v|(?=\d+\.\d)){_VERSION}\b")
_ORIGIN = regex(rf"(?i)\b(?:from|since)[ _-](?:v|(?=\d+\.\d)){_VERSION}\b")
_MAJOR_ONLY = regex(r"v(\d{1,9})(?:\.[a-z]+)?")
_LEADING_VERSION = regex(r"(?i)[#*\s\[]*(?:(?:version|release)[ -]|[\w-]{1,40}-)?v?\d+\.\d+\.\d")
_LEADING_PRERELEASE = regex(r"[#*\s\[]*v?(\d+\.\d+\.\d+-(?i:alpha|beta|rc)[.\d]*)(?![\w-])")
_MAX_TITLE = 500


class Relation(Enum):
    """How the version in a heading or a file name relates to the step."""

    NONE = auto()
    OUTSIDE = auto()
    IN_STEP = auto()
    SAME_MINOR = auto()
    """It is the minor version of a patch step, so only what has changed is news."""


class NotesStep(NamedTuple):
    """The numbers of two versions. Prereleases count as their release: they list its changes.

    installed: the old version, if it is a prerelease.
    """

    old: Numbers
    new: Numbers
    installed: Version | None = None

    @property
    def is_patch(self) -> bool:
        """Whether both versions belong to one minor version."""
        return self.old[:2] == self.new[:2]

    def relation_of(self, title: str) -> Relation:
        """Classify a heading or a file name by its highest version that is not in the future."""
        if self._names_installed_prerelease(title):
            return Relation.OUTSIDE
        if version := self.version_in(title):
            return self._relation_of_version(version)
        text = without_links(title[:_MAX_TITLE])
        is_future = _DESTINATION.search(text) or starts_with_version(text)
        # Any other high number is that of Kubernetes or of a dependency.
        return Relation.OUTSIDE if is_future or _MAJOR_ONLY.fullmatch(text) else Relation.NONE

    def version_in(self, title: str) -> Numbers:
        """Return the released version that a heading or a file name is about; else empty."""
        text = without_links(title[:_MAX_TITLE])
        versions = version_numbers_in(text)
        if major := _MAJOR_ONLY.fullmatch(text):
            versions = [_numbers(major[1])]
        elif starts_with_version(text) and versions and versions[0] > self.new:
            return ()
        elif destination := _DESTINATION.search(text):
            # "Upgrading to 1.29.1 or 1.28.3" has two destinations; "3.2 to 3.3" has one.
            later = version_numbers_in(text[destination.end() :])
            versions = [_numbers(destination[1]), *later]
        elif (origin := _ORIGIN.search(text)) and len(versions) <= 1:
            left = _numbers(origin[1])
            is_left_behind = self.old[: len(left)] <= left < self.new[: len(left)]
            versions = [self.new if is_left_behind else left]
        return max((version for version in versions if version <= self.new), default=())

    def _names_installed_prerelease(self, title: str) -> bool:
        found = _LEADING_PRERELEASE.match(title[:_MAX_TITLE]) if self.installed else None
        version = parse_version(found[1]) if found else None
        return bool(version and self.installed and compare_versions(version, self.installed) <= 0)

    def _relation_of_version(self, version: Numbers) -> Relation:
        if version > self.old[: len(version)]:
            return Relation.IN_STEP
        is_own_line = self.is_patch and version == self.old[:2]
        return Relation.SAME_MINOR if is_own_line else Relation.OUTSIDE


def notes_step(old_ref: str, new_ref: str) -> NotesStep | None:
    """Return the step between two refs; None unless it leads up to a version."""
    old, new = parse_version(old_ref), parse_version(new_ref)
    if new is None or old_ref == new_ref:
        return None
    last = (*new.numbers, 0, 0)[:3]
    first = (*old.numbers, 0, 0)[:3] if old else last
    if old is None or old.is_prerelease:  # the notes of `first` itself are still news
        first = (*first[:2], first[2] - 1) if first[2] else (first[0], first[1] - 1, 10**9)
    installed = old if old and old.is_candidate else None
    return NotesStep(first, last, installed) if first < last else None


def starts_with_version(heading: str) -> bool:
    """Return whether a heading announces a release, like `## [v1.2.3]` or `Version 1.2.3`."""
    return bool(_LEADING_VERSION.match(heading[:_MAX_TITLE]))


def version_numbers_in(text: str) -> list[Numbers]:
    """Return every version of two or three numbers that a text mentions."""
    return [_numbers(version) for version in NUMBERS.findall(text)]


def without_links(text: str) -> str:
    """Remove images and the addresses of links, whose words and numbers mean nothing."""
    return _LINK_TARGET.sub("", text)


def _numbers(text: str) -> Numbers:
    return tuple(map(int, text.split(".")))
