"""Distinguish what is new in release notes from what earlier ones already said."""

import re
from bisect import bisect_left
from collections.abc import Iterable, Sequence
from typing import Final

from pkgupdate.releases.blocks import Entry
from pkgupdate.releases.notes_sections import Section
from pkgupdate.releases.notes_step import (
    NUMBERS,
    NotesStep,
    Relation,
    starts_with_version,
    version_numbers_in,
    without_links,
)
from pkgupdate.util.regex import regex

_SHORT_DOCUMENT: Final = 20_000
_MAX_DOCUMENT: Final = 2_000_000
_MAX_COMPARISONS: Final = 200_000
_REWORDED: Final = 0.7
"""The share of common words from which an entry is an edit of an old one, and so no news."""
_POSSIBLE_HEADING: Final = regex(r"(?m)^(?:#+ .*|.*(?=\n(?:===|---)))")
_KUBERNETES_RANGE: Final = regex(r"(?i)(supports kubernetes v?1\.\d+ ?(?:to|-) ?)v?1\.\d+")
"""A range whose lower end stays drops no cluster that is in use."""


def without_other_releases(old: str, new: str, step: NotesStep) -> tuple[str, str]:
    """Cut the unchanged releases from a long changelog, since the parse is slow.

    Those next to the step stay. This only skips work: what remains is parsed.
    """
    headings = _POSSIBLE_HEADING.finditer(new) if len(new) > _SHORT_DOCUMENT else ()
    releases = [heading for heading in headings if starts_with_version(heading[0])]
    needed = [r.start() for r in releases if step.relation_of(r[0]) is not Relation.OUTSIDE]
    if old.strip():
        needed += _common_start(old, new), len(new) - _common_start(old[::-1], new[::-1])
    starts = [release.start() for release in releases]
    first = [0, 0, *(start for start in starts if start <= min(needed, default=0))][-2]
    last = [*(start for start in starts if start > max(needed, default=0)), len(new), len(new)][1]
    first = 0 if first < _SHORT_DOCUMENT else first  # it may be below a heading that matters
    old_end = len(old) - (len(new) - last)
    return old[first : max(old_end, 0)][:_MAX_DOCUMENT], new[first:last][:_MAX_DOCUMENT]


def _common_start(a: str, b: str) -> int:
    lengths = range(min(len(a), len(b)) + 1)
    return bisect_left(lengths, True, key=lambda length: a[:length] != b[:length]) - 1


def repeated_entries(
    sections: Sequence[Section], earlier: Iterable[Section], step: NotesStep
) -> set[Entry]:
    """Return the entries that earlier notes have too, apart from the release's own number."""

    def blank(number: re.Match[str]) -> str:
        (version,) = version_numbers_in(number[0])
        is_own = step.old[: len(version)] <= version <= step.new
        # Kubernetes 1.29 and a release 1.29 look the same.
        return "" if is_own and len(version) > 2 else number[0]

    def words(entry: Entry) -> str:
        text = without_links(" ".join(entry.paragraphs) or entry.markdown)
        return NUMBERS.sub(blank, _KUBERNETES_RANGE.sub(r"\1", text))

    known = {words(entry) for section in earlier for entry in section.entries}
    entries = (entry for section in sections for entry in section.entries)
    return {entry for entry in entries if known and words(entry) in known}


class KnownEntries:
    """The entries without a version that a document had before the step."""

    def __init__(self, sections: Iterable[Section]) -> None:
        self._word_sets = {_word_set(entry) for section in sections for entry in section.entries}
        self._comparisons_left = _MAX_COMPARISONS

    def added_to(self, section: Section) -> Section:
        """Return a section with only its new entries. A reworded one is not new."""
        added = (entry for entry in section.entries if not self._has(_word_set(entry)))
        return section._replace(entries=tuple(added))

    def _has(self, words: frozenset[str]) -> bool:
        if words in self._word_sets:
            return True
        self._comparisons_left -= len(self._word_sets)
        similar = (len(words & old) >= _REWORDED * len(words | old) for old in self._word_sets)
        return self._comparisons_left > 0 and any(similar)


def _word_set(entry: Entry) -> frozenset[str]:
    """Some guides name the newest patch in their examples, and so change with every release."""
    return frozenset(NUMBERS.sub("", without_links(entry.markdown)).split())
