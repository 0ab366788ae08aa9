"""Let a change of only the spaces between words yield to the other side's change of that line.

Authors realign the columns of a config text whenever they add a longer option.

    original            one side             result, if the other side edited that line
    listen 80;          listen     80;       the other side's line
    listen 80;            listen 80;         a collision: indentation can be nesting
    return 200 "a b";   return 200 "a  b";   a collision: that is a different value

Spaces mean too much in a script, a template or YAML, so those always collide.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from pkgupdate.document.template_tags import TAG, without_template_suffix
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff import LineEdit, split_edit
from pkgupdate.merge.text.outline import is_config_text
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.lines import lines_of
from pkgupdate.util.regex import regex

type _Lines = tuple[str, ...]

_QUOTED: Final = r"""\"\"\".*?\"\"\"|'''.*?'''|"(?:\\.|[^"\\])*+"?|'[^']*+'?|\\."""
_QUOTED_OR_GAP: Final = regex(rf"(?s)({_QUOTED})|(?<=\S)[ \t]++(?=\S)")
_COMMENT_OR_QUOTED: Final = regex(rf"(?sm)(?:^[ \t]*+[#;]|[ \t]#)[^\n]*|{_QUOTED}")
_YAML_ENTRY: Final = regex(r"\s*(?:- |[\w.-]+:\s)")


def is_respaced(old: str, new: str) -> bool:
    """Return whether two lines differ at most in the spaces between words, outside quotes."""
    return _with_single_spaces(old) == _with_single_spaces(new) and not TAG.search(old)


def _with_single_spaces(line: str) -> str:
    return _QUOTED_OR_GAP.sub(lambda match: match[1] or " ", line)


def spacing_of_config(name: str, texts: Sides[list[str]]) -> Spacing | None:
    """Return None unless all versions of the file or string `name` are plain config texts."""
    if not all(_is_plain_config(name, lines) for lines in texts):
        return None
    return Spacing(texts.original)


class Spacing:
    """The spaces of a config text."""

    def __init__(self, original: Sequence[str]) -> None:
        self._in_long_strings = set(_lines_in_long_strings("".join(original)))

    def split_edit(self, original: list[str], edit: LineEdit) -> Iterator[LineEdit]:
        """Split an edit at its respaced lines too, which separates them from a new option."""
        return split_edit(original, edit, _with_single_spaces)

    def settle(self, sides: Sides[_Lines]) -> Sides[_Lines]:
        """Give both sides of a collision the edited lines, if only respacing collides with them."""
        parts = [sides]
        if len(sides.original) == len(sides.upstream) == len(sides.local):
            parts = [Sides(*zip(versions)) for versions in zip(*sides, strict=True)]
        merged: _Lines = ()
        for part in parts:
            lines = self._edited_side(part)
            if lines is None:
                return sides
            merged += lines
        return Sides(sides.original, merged, merged)

    def _edited_side(self, sides: Sides[_Lines]) -> _Lines | None:
        original, upstream, local = sides
        if original == local:
            return upstream
        if upstream == local or self._has_same_words(original, upstream):
            return local
        return upstream if self._has_same_words(original, local) else None

    def _has_same_words(self, old: _Lines, new: _Lines) -> bool:
        if len(old) != len(new):
            return False
        return all(map(self._is_same_line, old, new, strict=True))

    def _is_same_line(self, old: str, new: str) -> bool:
        if old in self._in_long_strings or _YAML_ENTRY.match(old):
            return old == new
        return is_respaced(old, new)


def _is_plain_config(name: str, lines: Sequence[str]) -> bool:
    is_template = without_template_suffix(name) != name or any(map(TAG.search, lines))
    return not is_template and not name.endswith(YAML_SUFFIXES) and is_config_text(name, lines)


def _lines_in_long_strings(text: str) -> Iterable[str]:
    """Yield the lines that begin inside quotes, which a line alone does not show."""
    for match in _COMMENT_OR_QUOTED.finditer(text):
        if "\n" in match[0]:
            line_end = text.find("\n", match.end()) + 1 or len(text)
            yield from lines_of(text[match.start() : line_end])[1:]
