"""Heuristic: recognize a fact that upstream states twice, such as in its notes and in a guide."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from pkgupdate.releases.notes_step import version_numbers_in, without_links
from pkgupdate.releases.project import BreakingItem
from pkgupdate.releases.vocabulary import says, without
from pkgupdate.util.regex import regex

_MAX_REQUIREMENT_WORDS: Final = 9
"""A longer sentence may say more than which version of Kubernetes is required."""
_MIN_WORDS: Final = 5
"""Fewer words may all be in an unrelated item by chance."""
_SENTENCE_END: Final = regex(r"(?<=[.!?])(?<!e\.g\.)(?<!i\.e\.) (?=[A-Z`(])")
_WORD: Final = regex(r"\w+(?:[./-]\w+)*")
_ENDING: Final = regex(r"(?<=[a-z]{3})(?:e[sd]?|s|ing)$")


def sentences(text: str) -> list[str]:
    """Split a paragraph that is on one line."""
    return _SENTENCE_END.split(text)


def without_repetitions(items: Sequence[BreakingItem]) -> list[BreakingItem]:
    """Keep each fact once, in its fullest wording and at its first position."""
    required = next((item for item in items if says("kubernetes_version", item.text)), None)
    kept: list[tuple[BreakingItem, frozenset[str]]] = []
    for item in items:
        if required and item is not required and _only_repeats(item, required):
            continue
        words = _stems(item.text)
        for position, (earlier, earlier_words) in enumerate(kept):
            if earlier.version != item.version or len(words & earlier_words) < _MIN_WORDS:
                continue
            if words <= earlier_words:
                break
            if earlier_words < words:
                kept[position] = item, words
                break
        else:
            kept.append((item, words))
    return [item for item, _ in kept]


def _only_repeats(item: BreakingItem, required: BreakingItem) -> bool:
    """Rook's notes and its upgrade guide each state the required version, in their own words."""
    versions = set(version_numbers_in(required.text))
    return all(
        len(sentence.split()) <= _MAX_REQUIREMENT_WORDS
        and set(version_numbers_in(sentence)) == versions
        and says("kubernetes_version", sentence)
        for sentence in sentences(item.text)
    )


def _stems(text: str) -> frozenset[str]:
    """Calico has "X has been moved to Y" in a list, and "a change that moves X to Y" in a box."""
    words = _WORD.findall(without_links(without("filler", text)).lower())
    return frozenset(_ENDING.sub("", word) for word in words)
