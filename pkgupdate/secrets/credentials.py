"""Find credentials by name and by pattern, as `profiles/credentials.toml` defines them.

Reports, commit messages and the stored base all use this detector. Substring search selects the
lines that have a keyword; regular expressions run only on those, and are compiled on first use.
"""

import re
from collections.abc import Container, Iterable, Iterator, Sequence
from functools import cache, lru_cache
from typing import Final, NamedTuple

from pkgupdate.profiles import Row, rows
from pkgupdate.secrets.clients import command_patterns, may_have_client_password
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import once_per_text

BOOLEAN: Final = r"""(?i:true|false)(?=['"]?(?:[ \t\r]*+(?m:$)|[ \t]++\#|[ \t]++-)|['"][,\]}])"""
"""A value that ends its line, argument or string, as in `automountServiceAccountToken: true`."""
REFERENCE: Final = rf"\$\(\w+\)|\$\{{[^}}]*\}}|\{{\{{|\(hidden|{BOOLEAN}"
"""The start of no secret: a variable, a template expression, a hidden value or a boolean."""
# Without spaces, quotes and escapes, a value has the same source in every scalar style.
WORD: Final = r"""[^\s'"\\]{8,}"""

_DEFAULT_TEXT: Final = r"""(?!\(hidden|(?i:true|false|yes|no)\b)([^'"`\\\n$}][^'"`\\\n}]*+)"""
_OPENING_QUOTE: Final = r"""\\*['"`](?:\\*['"`](?![\s|),]))?"""
"""YAML may double it. In `default "" | quote`, the second one ends an empty string."""
_DEFAULT: Final = rf"(?:\bdefault[ \t(]{{1,9}}{_OPENING_QUOTE}|(?<=\w):[-=]){_DEFAULT_TEXT}"
"""The literal in `| default "x"`, `default('x')` or `${NAME:=x}`. A field's path escapes quotes."""
_EXPRESSION_WITH_DEFAULT: Final = regex(rf"\{{[^{{}}\n]{{0,200}}?{_DEFAULT}")

_SHORTEST: Final = len("u:p@h")
_LONG_TEXT: Final = 4096


class Credential(NamedTuple):
    """The range of a credential in a text. is_userinfo: the `@` of a URL follows it."""

    start: int
    end: int
    is_userinfo: bool = False


class _Detector(NamedTuple):
    pattern: re.Pattern[str]
    is_multiline: bool = False
    is_userinfo: bool = False


@once_per_text
def find_credentials(text: str) -> Sequence[Credential]:
    """Return the credentials in a text, in order. Overlapping ones are joined."""
    if len(text) < _SHORTEST:
        return []
    lower, table = _lowercase_keeping_length(text), _detectors_by_keyword()
    searches = {
        (detector, (0, len(text)) if detector.is_multiline else line)
        for keyword in _find_keywords(lower, table)
        for line in _lines_with_keyword(keyword, lower)
        for detector in table[keyword]
    }
    found = [
        Credential(*match.span(match.lastindex or 0), detector.is_userinfo)
        for detector, line in searches
        for match in detector.pattern.finditer(text, *line)
    ]
    joined: list[Credential] = []
    for each in sorted(found, key=lambda c: (c.start, -c.end, not c.is_userinfo)):
        if not joined or each.start >= joined[-1].end:
            joined.append(each)
        elif each.end > joined[-1].end:
            joined[-1] = each._replace(start=joined[-1].start)
    return joined


def find_passwords(text: str) -> set[str]:
    """Find the passwords in the assignments and URLs of a config file."""
    assigned = (
        rf"""(?i){password_name_pattern()}['"]?[ \t]*[:=][ \t]*['"]?(?!{REFERENCE})({WORD})"""
        r"""|://[^\s/:@]*:([^\s/@]+)@"""
    )
    return {match[1] or match[2] for match in re.finditer(assigned, text)}


def find_output_credentials(text: str) -> Iterator[Credential]:
    """Yield what counts as a credential only in a program's messages, where nothing is merged."""
    for row in rows("credentials", "output"):
        for match in re.finditer(row["regex"], text):
            yield Credential(*match.span(1))


def is_credential(name: str, value: str, siblings: Container[object] = ()) -> bool:
    """Return whether a named value is a credential. siblings: the other keys of its map."""
    return (
        any(re.match(row.get("value", ""), value) for row in _rules_for_field_name(name))
        and not re.match(rf"{REFERENCE}|\Z", value)
        and not any(
            row["name"] == name and row["beside"] in siblings
            for row in rows("credentials", "reference")
        )
    )


def default_in(expression: str) -> str:
    """Return the literal to which a template expression or a variable falls back, if any."""
    match = _EXPRESSION_WITH_DEFAULT.search(expression)
    return match[1] if match else ""


def is_flag_credential(flag: object, value: object) -> bool:
    """Return whether a list item is a credential because of the flag before it."""
    return (
        isinstance(flag, str)
        and flag.startswith("-")
        and bool(re.fullmatch(_password_flag_pattern(), flag.lower()))
        and type(value) in (str, int, float)
        and not str(value).startswith("-")
        and is_credential(flag, str(value))
    )


def may_have_password_flag(text: str) -> bool:
    """Check cheaply whether YAML or JSON text may have a list item such as `--password`."""
    if may_have_client_password(text):
        return True
    lower = _lowercase_keeping_length(text)
    pattern = _password_flag_item()
    return any(
        pattern.search(lower, *line)
        for keyword in _find_keywords(lower, _credential_name_search()[0])
        for line in _lines_with_keyword(keyword, lower)
    )


@cache
def _password_flag_item() -> re.Pattern[str]:
    return regex(rf"(?m)[\s'\"\[,]{_password_flag_pattern()}['\"]?[ \t\r]{{0,99}}(?:[,#]|$)")


def _password_flag_pattern() -> str:
    return rf"-[\w.-]{{0,99}}{password_name_pattern()}"


def may_name_credential(text: str) -> bool:
    """Check cheaply whether YAML or JSON text may have a key or variable with such a name."""
    lower = _lowercase_keeping_length(text)
    keywords, pattern = _credential_name_search()
    # The end of a name may be followed by its `:` or `value` on the next line.
    return any(
        pattern.search(lower, start, end + 120)
        for keyword in _find_keywords(lower, keywords)
        for start, end in _lines_with_keyword(keyword, lower)
    )


@cache
def password_name_pattern() -> str:
    """Return a pattern for the lowercase name suffixes that always mark a credential."""
    return _suffix_pattern(row for row in rows("credentials", "name") if "value" not in row)


def _suffix_pattern(names: Iterable[Row]) -> str:
    return f"(?:{'|'.join(row['suffix'] for row in names)})"


@lru_cache(1 << 12)
def _rules_for_field_name(name: str) -> tuple[Row, ...]:
    lower = name.lower()
    return tuple(
        row
        for row in rows("credentials", "name")
        if any(keyword in lower for keyword in row["keywords"])
        and re.search(rf"(?:{row['suffix']})\Z", lower)
    )


@cache
def _credential_name_search() -> tuple[set[str], re.Pattern[str]]:
    names = rows("credentials", "name")
    return {keyword for row in names for keyword in row["keywords"]}, regex(
        rf"{password_name_pattern()}['\"\\]{{0,9}}\s{{0,9}}(?:[:,}}\n]|\Z)"
        rf"|{_suffix_pattern(names)}['\"]?[\s,]{{1,99}}['\"]?value['\"]?:"
    )


@cache
def _detectors_by_keyword() -> dict[str, list[_Detector]]:
    """Return the detectors by keyword."""
    table: dict[str, list[_Detector]] = {}
    for row in rows("credentials", "name"):
        if "value" not in row:
            continue
        assignment = rf"(?i:{row['suffix']})['\"]?[ \t]{{0,9}}[:=][ \t]{{0,9}}['\"]?"
        detector = _Detector(regex(f"{assignment}({row['value']})"))
        for keyword in row["keywords"]:
            table.setdefault(keyword, []).append(detector)
    names = [row for row in rows("credentials", "name") if "value" not in row]
    for row in rows("credentials", "pattern"):
        source = row["regex"].replace("NAME", password_name_pattern()).replace("DEFAULT", _DEFAULT)
        pattern = regex(source.replace("LITERAL", rf"(?!['\"]?(?:{REFERENCE}))"))
        detector = _Detector(pattern, row.get("multiline", False), row.get("userinfo", False))
        for keyword in row.get("keywords", {word for name in names for word in name["keywords"]}):
            table.setdefault(keyword, []).append(detector)
    for keywords, command in command_patterns():
        for keyword in keywords:
            table.setdefault(keyword, []).append(_Detector(command, is_multiline=True))
    return table


def _lowercase_keeping_length(text: str) -> str:
    """Lowercase a text without changing its length, as `str.lower` may."""
    if text.isascii():
        return text.lower()
    for letter, plain in zip("\u0130\u0131\u017f\u212a", "iisk", strict=True):  # as `(?i)` does
        text = text.replace(letter, plain)
    return text.encode("ascii", "replace").decode().lower()


def _find_keywords(text: str, keywords: Iterable[str]) -> list[str]:
    """Return the keywords that a text may contain."""
    if len(text) <= _LONG_TEXT:
        return [keyword for keyword in keywords if keyword in text]
    words = _distinct_words(text)
    return [keyword for keyword in keywords if keyword.split()[0] in words]


@lru_cache(maxsize=2)  # several searches of one text follow each other
def _distinct_words(text: str) -> str:
    """Drop whitespace and repeated words, which are nearly all of a dashboard."""
    return " ".join({*text.split()})


def _lines_with_keyword(keyword: str, text: str) -> Iterator[tuple[int, int]]:
    """Yield the range of each line that contains the keyword."""
    end = 0
    while (position := text.find(keyword, end)) >= 0:
        end = text.find("\n", position)
        end = len(text) if end < 0 else end
        yield text.rfind("\n", 0, position) + 1, end
