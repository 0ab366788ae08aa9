"""Heuristic: recognize a fact that upstream states twice, such as in its notes and in a guide.

    >>> short = BreakingItem("v2", "The metrics port of the controller moved to 8443.")
    >>> full = BreakingItem("v2", "The metrics port of the controller moved to 8443, with TLS.")
    >>> without_repetitions([short, full]) == [full]
    True

In the notes of two releases, the same words are two facts:

    >>> len(without_repetitions([short, full._replace(version="v3")]))
    2
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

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


class _Fact(NamedTuple):
    item: BreakingItem
    words: frozenset[str]

    def is_same(self, other: _Fact) -> bool:
        """Return whether one has all words of the other, in the notes of one release."""
        shorter, longer = sorted((self.words, other.words), key=len)
        is_same_release = self.item.version == other.item.version
        return is_same_release and len(shorter) >= _MIN_WORDS and shorter <= longer


def sentences(text: str) -> list[str]:
    """Split a paragraph that is on one line."""
    return _SENTENCE_END.split(text)


def without_repetitions(items: Sequence[BreakingItem]) -> list[BreakingItem]:
    """Keep each fact once, in its fullest wording and at its first position."""
    requirement = next((item for item in items if says("kubernetes_version", item.text)), None)
    facts: list[_Fact] = []
    for item in items:
        if requirement and item is not requirement and _only_repeats(item, requirement):
            continue
        fact = _Fact(item, _stems(item.text))
        position = next((i for i, earlier in enumerate(facts) if earlier.is_same(fact)), None)
        if position is None:
            facts.append(fact)
        elif facts[position].words < fact.words:
            facts[position] = fact
    return [fact.item for fact in facts]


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
