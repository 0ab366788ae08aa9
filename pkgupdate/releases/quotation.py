"""Turn an item of upstream's Markdown into a short line of plain text."""

from itertools import accumulate

from pkgupdate.releases.repetition import sentences
from pkgupdate.util.regex import regex

_LINK = regex(r"!?\[([^\[\]]*)\]\([^()]*\)")
_BADGE = regex(r"!\[[^\[\]]*\]\([^()]*\)")
BOLD = regex(r"\*\*(?=\S)([^*]+)\*\*")
_CODE_OR_ESCAPE = regex(r"`[^`]*`|\\\\|\\([!-/:-@\[\]^_{-~])")
"""A backslash in a code span is text. An escaped backtick must not come to open one."""
_CREDITS = regex(r"<!--.{0,200}?-->|\([#@][\w@#, -]{1,60}\)")
"""`(#9200, @name)`, and the comments in which CloudNativePG lists its backports."""


def without_markup(text: str) -> str:
    """Keep only the words of links and of bold text, and drop upstream's own escapes."""
    words = BOLD.sub(r"\1", _LINK.sub(r"\1", _BADGE.sub("", text))).strip()
    return _CODE_OR_ESCAPE.sub(lambda match: match[1] or match[0], words)


def excerpt(text: str, most: int) -> str:
    """Return at most that many words, without markup and credits."""
    whole = " ".join(_CREDITS.sub("", without_markup(text)).split())
    start = _first_sentences(whole, most)
    return whole if start == whole else f"{start} …"


def _first_sentences(text: str, most: int) -> str:
    """Shorten a text to `most` words. A sentence has its point at the end, so avoid cutting one."""
    starts = accumulate(sentences(text), lambda start, more: f"{start} {more}")
    if fitting := [start for start in starts if len(start.split()) <= most]:
        return fitting[-1]
    return " ".join(text.split()[:most])
