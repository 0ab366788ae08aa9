"""Choose and shorten the items of upstream's notes that the text and Markdown reports show."""

from collections.abc import Callable, Sequence
from typing import Final

from pkgupdate.planning.record import PackageRecord
from pkgupdate.releases.project import BreakingItem
from pkgupdate.releases.quotation import excerpt
from pkgupdate.report.report import Report
from pkgupdate.report.verdict import decide_verdict, shows_verdict
from pkgupdate.verdict.reasons import ReasonName

_SHOWN_ITEMS: Final = 3
_SHOWN_WORDS: Final = 90
_MAX_ITEM_WORDS: Final = 50
_NOTABLE_WORDS: Final = 40
_MAX_LONG_WORDS: Final = 75
"""About a paragraph: an item often has its consequence in its last sentence."""
MAX_SPARE_WORDS: Final = 2 * _MAX_LONG_WORDS
_MAX_SHOWN_ITEMS: Final = 8
_FURTHER_ITEM_WORDS: Final = 25
_LINE_WORDS: Final = 15
"""An item takes a line, however short it is."""


def shortened_items(items: Sequence[BreakingItem], spare_words: int = 0) -> list[BreakingItem]:
    """Return the first items, each with its share of a few lines. The text is not escaped.

    spare_words: more room. It goes to further items, and then to longer ones, in their order.
    """
    first = items[:_SHOWN_ITEMS]
    shown = [_with_most(item, min(_SHOWN_WORDS // len(first), _MAX_ITEM_WORDS)) for item in first]
    # A reader who sees "and 2 more" cannot decide, so start as many items as fit.
    for item in items[_SHOWN_ITEMS:_MAX_SHOWN_ITEMS]:
        short = _with_most(item, _FURTHER_ITEM_WORDS)
        if _room_for(short) > spare_words:
            break
        spare_words -= _room_for(short)
        shown.append(short)
    for number, short in enumerate(shown):
        taken = len(short.text.split())
        if spare_words > 0:
            shown[number] = _with_most(items[number], min(taken + spare_words, _MAX_LONG_WORDS))
            spare_words -= len(shown[number].text.split()) - taken
    return shown


def _with_most(item: BreakingItem, words: int) -> BreakingItem:
    return item._replace(text=excerpt(item.text, words))


def _room_for(item: BreakingItem) -> int:
    return max(len(f"{item.text}{relation_to_copy(item)}".split()), _LINE_WORDS)


def shortened_notable_items(report: Report, package: PackageRecord) -> list[BreakingItem]:
    """Return the notable items for which the breaking ones leave room, and at least one."""
    items = [item for item in package.notable_items if not item.seems_unrelated]
    # Every reason is visible, also one that rests on an item that seems unrelated.
    if package.notable_items and not items and _are_notes_a_reason(report):
        items = list(package.notable_items)
    most = max(_SHOWN_ITEMS - len(package.breaking_items), 1)
    return [_with_most(item, _NOTABLE_WORDS) for item in items[:most]]


def _are_notes_a_reason(report: Report) -> bool:
    return shows_verdict(report) and ReasonName.RELEASE_NOTES in decide_verdict(report).names


def relation_to_copy(
    item: BreakingItem, code: Callable[[str], str] = str, bold: Callable[[str], str] = str
) -> str:
    """Return what follows an item to say whether it concerns the copy; empty if that is unknown."""
    if item.other_setting:
        return f" (Your files have {code(item.other_setting)}.)"
    if item.removed_name:
        return f" (This update removes {code(item.removed_name)} for you.)"
    if item.absent_flag:
        return f" (This package does not set {code(item.absent_flag)}.)"
    if item.used_name:
        return f" ({bold('You use')} {code(item.used_setting)} in {code(item.used_in)}.)"
    return ""
