"""Parse a config file into sections of statements.

Properties, env and INI values stay as written, including quotes and trailing `# …`, because the
programs that read them disagree about both.
"""

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from pkgupdate.document.config_files.statements import Name, Statement
from pkgupdate.document.values import MISSING, MaybeValue, Value, key_text
from pkgupdate.util.lines import detect_newline
from pkgupdate.util.regex import regex

_END: Final = r"(?P<suffix>\r?\n)"
_ASSIGNMENT: Final = {
    "properties": regex(
        r"(?P<prefix>[ \t\f]*+(?P<key>(?:[^\s=:\\]|\\[^\r\n])++)(?!\\)[ \t\f]*+[=:]?[ \t\f]*+)"
        rf"(?P<raw>(?:[^\\\r\n]|\\\r?\n|\\.)*+){_END}"
    ),
    "env": regex(
        r"(?P<prefix>[ \t]*+(?:export[ \t]++)?(?P<key>[\w.-]++)[ \t]*+(?:=[ \t]*+|(?=\r?\n)))"
        rf"""(?P<raw>(?:"(?:[^"\\]|\\[\s\S])*+"|'[^']*+'|(?!["']))[^\r\n]*+)(?<!\\){_END}"""
    ),
    "ini": regex(
        r"(?P<prefix>(?P<indent>[ \t]*+)(?P<key>[^\s=:\[][^=:\r\n]*+)(?:[=:][ \t]*+)?)"
        r"(?P<raw>[^\r\n]*+(?:\r?\n(?:[ \t]*+(?:[#;][^\r\n]*+)?\r?\n)*+"  # comments end no value
        rf"(?P=indent)[ \t]++[^\s#;\[][^\r\n]*+)*+)(?<!\\){_END}"
    ),
}
_COMMENT: Final = {
    format: regex(rf"[ \t\f]*+(?:[{signs}][^\r\n]*)?\r?\n")
    for format, signs in (("properties", "#!"), ("env", "#"), ("ini", "#;"))
}
_HEADER: Final = regex(r"([ \t]*\[([^\]\n]+)\])([ \t]*(?:[#;][^\r\n]*)?\r?\n)")
_ESCAPE: Final = regex(r"\\u([0-9a-cA-Ce-fE-F][0-9a-fA-F]{3})|\\([^utnrf])")
_NOT_A_KEY: Final = regex(r"\{[{%]|<%|^<<<<<<<|\[\]$")
"""Template statements, conflict markers, and PHP's `key[]`, which repeats on purpose."""


class ConfigFile:
    """A parsed file. Raises ValueError if it repeats a key or a section.

    sections: the statements of each section, starting with the comments above its header.
    named: the assignments and headers by path.
    """

    def __init__(self, statements: list[Statement], *, ignores_case: bool) -> None:
        self.named = {s.path: s for s in statements if s.path}
        paths = [str(s.path).lower() if ignores_case else s.path for s in statements if s.path]
        if len(set(paths)) < len(paths):
            raise ValueError("a key repeats")
        current: list[Statement] = []
        self.sections: dict[Name, list[Statement]] = {(): current}
        for statement in statements:
            if statement.opens_section:
                lead = []
                for is_blank in (False, True):
                    while current and not current[-1].path and current[-1].is_blank is is_blank:
                        lead.append(current.pop())
                current = self.sections[statement.path] = lead[::-1]
            current.append(statement)
        self.values: dict[Name, MaybeValue] = {
            path: s.value for path, s in self.named.items() if s.value is not MISSING
        }

    def line_ranges(self) -> dict[Name, range]:
        """Return the 0-based lines of each assignment and header."""
        found, start = {}, 0
        for statements in self.sections.values():
            for statement in statements:
                found[statement.path] = range(start, start := start + statement.text.count("\n"))
        return found


def parse_config(text: str, format: str) -> ConfigFile | None:
    """Parse a text; return None if it is invalid, repeats a key or does not round-trip."""
    text = text.removeprefix("\ufeff")
    text += detect_newline(text) if text and not text.endswith("\n") else ""
    with suppress(ValueError):
        if format == "toml":
            from pkgupdate.document.config_files.toml import read_toml

            statements = read_toml(text)
        else:
            statements = [*_read_lines(text, format)]
        if "".join(statement.text for statement in statements) == text:
            return ConfigFile(statements, ignores_case=format == "ini")
    return None


def format_value(value: Value, format: str) -> str:
    """Return the source text for a value. Raises ValueError."""
    if format != "toml":
        return key_text(value)
    from pkgupdate.document.config_files.toml import write_toml

    return write_toml(value)


def _read_lines(text: str, format: str) -> Iterator[Statement]:
    """Yield statements up to the first line that is not valid."""
    position = 0
    section: Name = ()
    while position < len(text):
        if found := _COMMENT[format].match(text, position):
            yield Statement(found[0])
        elif format == "ini" and (found := _HEADER.match(text, position)):
            section = (found[2].strip(),)
            yield Statement(found[1], "", found[3], section, opens_section=True)
        elif found := _ASSIGNMENT[format].match(text, position):
            key, raw = found["key"].strip(), found["raw"]
            if _NOT_A_KEY.search(key):
                return
            if format == "properties":
                key = _ESCAPE.sub(lambda m: m[2] or chr(int(m[1], 16)), found["key"])
            value = raw.replace("\r\n", "\n")
            value = value if format == "properties" else value.strip()  # Java keeps trailing spaces
            yield Statement(found["prefix"], raw, found["suffix"], (*section, key), value)
        else:
            return
        position = found.end()
