"""Choose and shorten the items of upstream's notes that the text and Markdown reports show."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import accumulate
from typing import Final

from pkgupdate.planning.record import PackageRecord
from pkgupdate.releases.project import BreakingItem
from pkgupdate.report.quoted_notes import without_links
from pkgupdate.util.regex import regex

_SHOWN_ITEMS: Final = 3
_SHOWN_WORDS: Final = 90
_MAX_ITEM_WORDS: Final = 50
_NOTABLE_WORDS: Final = 40
_LEADING_ITEMS: Final = 2
_MAX_LEADING_WORDS: Final = 75
"""About a paragraph: an item often has its consequence in its last sentence."""
MAX_SPARE_WORDS: Final = _LEADING_ITEMS * _MAX_LEADING_WORDS
_TITLE_WORDS: Final = 5
"""A title of this length says what changes, also without its text."""
_SENTENCE_END = regex(r"(?<=[.!?])(?<!e\.g\.)(?<!i\.e\.) (?=[A-Z`(])")
_CREDITS = regex(r"<!--.{0,200}?-->|\([#@][\w@#, -]{1,60}\)")
"""`(#9200, @name)`, and the comments in which CloudNativePG lists its backports."""


def shortened_items(items: Sequence[BreakingItem], spare_words: int = 0) -> list[BreakingItem]:
    """Return the first items, each with its share of a few lines. The text is not escaped.

    spare_words: further room, which goes to the first item and then to the second.
    """
    shown = items[:_SHOWN_ITEMS]
    shortened = []
    for number, item in enumerate(shown):
        share = min(_SHOWN_WORDS // len(shown), _MAX_ITEM_WORDS)
        extra = max(spare_words, 0) if number < _LEADING_ITEMS else 0
        text = _shorten(item.text, min(share + extra, _MAX_LEADING_WORDS))
        spare_words -= len(text.split()) - len(_shorten(item.text, share).split())
        shortened.append(item._replace(text=text))
    return shortened


def shortened_notable_items(package: PackageRecord) -> list[BreakingItem]:
    """Return the notable items for which the breaking ones leave room, and at least one."""
    most = max(_SHOWN_ITEMS - len(package.breaking_items), 1)
    shown = package.notable_items[:most]
    return [item._replace(text=_shorten(item.text, _NOTABLE_WORDS)) for item in shown]


def _shorten(text: str, most: int) -> str:
    whole = " ".join(_CREDITS.sub("", without_links(text)).split())
    start = _first_sentences(whole, most)
    return whole if start == whole else f"{start} …"


def _first_sentences(text: str, most: int) -> str:
    """Shorten a text to `most` words. A sentence has its point at the end, so avoid cutting one."""
    starts = accumulate(_SENTENCE_END.split(text), lambda start, more: f"{start} {more}")
    if fitting := [start for start in starts if len(start.split()) <= most]:
        return fitting[-1]
    title = text.partition(": ")[0]
    return title if _TITLE_WORDS <= len(title.split()) <= most else " ".join(text.split()[:most])
