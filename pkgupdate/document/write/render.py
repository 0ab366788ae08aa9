"""Canonical values as YAML text: scalars, flow and block collections, in a given style."""

import json
import re

from pkgupdate.document.geometry import SpliceError
from pkgupdate.document.style import DEFAULT, Style
from pkgupdate.document.values import AS_WRITTEN, Typed, Value, key_text, parse_plain_scalar
from pkgupdate.document.write.texts import double_quoted, is_printable, literal_block_lines
from pkgupdate.util.regex import regex

_UNSAFE = r"\x00-\x1f\x7f-\xa0"
_UNSAFE_BEYOND_LATIN_1 = frozenset("\ufeff\u2028\u2029")
"""In a character class, these would make the patterns several times slower to compile."""
_MARKS = r",\[\]{}&*!|>'\"%`"
_PLAIN = regex(rf"[A-Za-z0-9_./$(][^{_UNSAFE}:#{_MARKS}]*(?::[^{_UNSAFE} #{_MARKS}:]+)*(?<! )\Z")
_BARELY_PLAIN = regex(
    rf"(?:-(?! |\Z)|[^-{_UNSAFE} ?:#@{_MARKS}])(?:[^{_UNSAFE}:#]|:(?! |\Z)|(?<! )#)*(?<! )\Z"
)
"""Strings that are often quoted but need no quotes outside flow collections."""
_ENDS_IN_FLOW = regex(r"[,\[\]{}]|:\?")
_TAGS = {"null": "null", "merge": "<<"}


def scalar_text(value: Value, style: str = "") -> str:
    """Return one line of text for a scalar; `style` is the wanted quote, kept where it is safe.

    Words that some reader takes for another type are quoted.
    Raises SpliceError for values that have no scalar form.
    """
    if isinstance(value, Typed):
        return _format_typed_value(value)
    if not isinstance(value, str):
        raise SpliceError("a collection where a scalar is needed")
    if style == "'" and "\n" not in value and is_printable(value):
        return "'" + value.replace("'", "''") + "'"
    if style != '"' and _needs_no_quotes(value):
        return value
    return double_quoted(value)


def plain_scalar_text(text: str, *, in_flow: bool) -> str:
    """Return the text if it is valid without quotes, otherwise ''."""
    is_cut = in_flow and _ENDS_IN_FLOW.search(text)
    return text if not is_cut and _needs_no_quotes(text, _BARELY_PLAIN) else ""


def _needs_no_quotes(text: str, allowed: re.Pattern[str] = _PLAIN) -> bool:
    return (
        allowed.match(text) is not None
        and _UNSAFE_BEYOND_LATIN_1.isdisjoint(text)
        and isinstance(parse_plain_scalar(text), str)
        and text not in ("---", "...", "=")
    )


def _format_typed_value(value: Typed) -> str:
    tag, content, text = value
    if tag in ("complex", "dup"):
        raise SpliceError(f"a value of kind {tag} has no plain rendering")
    if text:
        return text
    if tag in _TAGS:
        return _TAGS[tag]
    if tag == "bool":
        return "true" if content else "false"
    if tag == "float":
        if isinstance(content, str):
            return "-.inf" if content.startswith("-") else "." + content
        return repr(content)
    if tag == "int" or tag in AS_WRITTEN:
        return str(content)
    return f"{_tag_text(tag)} {flow_text(content)}"


def _tag_text(tag: str) -> str:
    short = tag.replace("tag:yaml.org,2002:", "!!")
    return short if short.startswith("!") else f"!<{short}>"


def flow_text(value: Value, json_style: bool = False, gap: str = " ") -> str:
    """Return the value on one line; `json_style` quotes every key and string.

    gap: the spacing after a comma or colon.
    """
    quote = '"' if json_style else ""
    if isinstance(value, dict):
        items = [
            f"{_flow_key(k, quote)}:{gap}{flow_text(v, json_style, gap)}" for k, v in value.items()
        ]
        return "{" + f",{gap}".join(items) + "}"
    if isinstance(value, list):
        return "[" + f",{gap}".join(flow_text(item, json_style, gap) for item in value) + "]"
    return scalar_text(value, quote)


def _flow_key(key: Value, quote: str) -> str:
    is_word = isinstance(key, Typed) and key.tag in AS_WRITTEN | {"bool", "int", "float", "null"}
    return scalar_text(key_text(key) if is_word and quote else key, quote)


def reads_as_json(text: str) -> bool:
    """Return whether the text is valid JSON."""
    try:
        json.loads(text)
    except ValueError, RecursionError:
        return False
    return True


def multiline_flow_lines(value: Value, json_style: bool, indent: int) -> list[str]:
    """Return the value as a flow collection with a line for each entry, at column 0."""
    if not isinstance(value, dict | list) or not value:
        return [flow_text(value, json_style)]
    entries = [
        multiline_flow_lines(item, json_style, indent)
        for item in (value.values() if isinstance(value, dict) else value)
    ]
    if isinstance(value, dict):
        quote = '"' if json_style else ""
        for key, entry in zip(value, entries, strict=True):
            entry[0] = f"{_flow_key(key, quote)}: {entry[0]}"
    for entry in entries[:-1]:
        entry[-1] += ","
    opening, closing = "{}" if isinstance(value, dict) else "[]"
    return [opening, *indented([line for entry in entries for line in entry], indent), closing]


def block_lines(value: Value, style: Style = DEFAULT) -> list[str]:
    """Return the lines of a non-empty map or list in block style, at column 0."""
    style = style.with_fallback(DEFAULT)
    if isinstance(value, dict):
        lines: list[str] = []
        for key, item in value.items():
            lines += entry_lines(key, item, style)
        return lines
    assert isinstance(value, list)
    return [line for item in value for line in entry_lines(None, item, style)]


def entry_lines(key: Value | None, value: Value, style: Style = DEFAULT) -> list[str]:
    """Return the lines of one entry (`key` None: a list item) in block style, at column 0."""
    style = style.with_fallback(DEFAULT)
    lead = "-" if key is None else scalar_text(key) + ":"
    if not isinstance(value, dict | list) or not value:
        first, *rest = inline_lines(value)
        return [f"{lead} {first}", *rest]
    lines = block_lines(value, style)
    if key is None:
        width = max(2, style.after_dash or 2)
        return ["-".ljust(width) + lines[0], *indented(lines[1:], width)]
    width = (style.list_in_map if isinstance(value, list) else style.map_in_map) or 0
    return [lead, *indented(lines, width)]


def inline_lines(value: Value, quote: str = "") -> list[str]:
    """Return a scalar or empty collection as it follows `key: `; rest lines are relative to the
    key.

    quote: the wanted quote, kept where it is safe.
    """
    if isinstance(value, str) and "\n" in value and quote != '"':
        block = literal_block_lines(value)
        if block:
            return block
    return [flow_text(value) if isinstance(value, dict | list) else scalar_text(value, quote)]


class UnalignedLine(str):
    """A whitespace-only line, or a comment indented less than its neighbours.

    width: its indent. This may become negative, so that dedenting and indenting are reversible.
    """

    __slots__ = ("text", "width")
    text: str
    width: int

    def __new__(cls, width: int, text: str = "") -> UnalignedLine:
        """Create a line indented by `width`."""
        line = super().__new__(cls, " " * width + text)
        line.text, line.width = text, width
        return line

    def indented_by(self, width: int) -> UnalignedLine:
        """Return the line indented by `width` more columns."""
        return UnalignedLine(self.width + width, self.text)


def indented(lines: list[str], width: int) -> list[str]:
    """Indent the lines, except empty ones."""
    pad = " " * width
    result: list[str] = []
    for line in lines:
        if isinstance(line, UnalignedLine):
            result.append(line.indented_by(width))
        else:
            result.append(pad + line if line else line)
    return result


def dedented(lines: list[str], width: int) -> list[str]:
    """Remove up to `width` spaces from the start of each line."""
    return [_dedent_line(line, width) for line in lines]


def _dedent_line(line: str, width: int) -> str:
    if isinstance(line, UnalignedLine):
        return line.indented_by(-width)
    if line and not line.strip(" "):
        return UnalignedLine(len(line) - width)
    return line[min(width, len(line) - len(line.lstrip(" \t"))) :]


def indent_by_level(lines: list[str], width: str) -> list[str]:
    """Indent each nesting level of a flow collection by `width`, if given."""
    old = lines[1][: len(lines[1]) - len(lines[1].lstrip())]
    if not (old and width) or old == width:
        return lines
    found = [lines[0]]
    for line in lines[1:]:
        text = line.lstrip()
        depth = (len(line) - len(text)) // len(old)
        found.append(width * depth + line[len(old) * depth :])
    return found
