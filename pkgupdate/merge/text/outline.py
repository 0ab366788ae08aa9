"""Find the statements of a config text, and how they nest, without knowing its grammar.

A statement contains the lines up to its closing brace or tag, the lines up to the next `[section]`,
or the lines that are indented below it. That fits INI, properties, systemd units, Fluent Bit,
HAProxy, nginx and Corefiles.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Final

from pkgupdate import profiles
from pkgupdate.merge.text.diff import SECTION, indent_level
from pkgupdate.util.regex import regex

_ASSIGNMENT: Final = regex(r"(?:export +)?(\w[\w.\-/\[\] \t]*+)(?:=|:(?=\s))\s*(.*)")
_DIRECTIVE: Final = regex(r"(\w[^\s;<>=]*+)\s*(.*)")
_BLOCK: Final = regex(r"(<[^/].*>$)|([^{\"']*\S)\s+\{(?:\s|$)|(.*)\{$")
_NGINX: Final = regex(r"\}|[a-z_]+(?: [^=(].*| = .*\{| \(.*\{| ?\{|;)(?<=[;{}])")
_ZONE: Final = regex(r"[\w.]+:\d+ \{")
_OPTION: Final = regex(r"[\w.-]+ *=.*")
_SENTENCE: Final = regex(r"[^\[=:][^=:]*? [^=:]*+")
_COMMENT: Final = regex(r"^\s*(?:[#;!]|//).*|\s#.*")
_BRACED: Final = -2
"""The level of a block that only its closing line ends; lower than any `indent_level`."""


@dataclass(slots=True)
class OutlineEntry:
    """A statement on the lines `start:end`, which include the entries nested in it.

    key: the option, or the header of a section or block; empty if the line has neither.
    """

    start: int
    end: int
    key: str = ""
    value: str = ""
    is_assignment: bool = False
    children: list[OutlineEntry] = field(default_factory=list)

    def self_and_descendants(self) -> Iterable[OutlineEntry]:
        """Yield this entry and all that it contains."""
        pending = [self]
        while pending:
            yield (entry := pending.pop())
            pending += reversed(entry.children)


@lru_cache(maxsize=1024)
def in_profile_table(table: str, name: str) -> bool:
    """Return whether a name matches a row of `profiles/config_texts.toml`."""
    return bool(re.fullmatch("|".join(profiles.names("config_texts", table)), name, re.IGNORECASE))


def strip_comment(line: str) -> str:
    """Return a line without its comment and surrounding whitespace."""
    return _COMMENT.sub("", line.removeprefix("\ufeff")).strip()


def is_config_text(name: str, lines: Sequence[str]) -> bool:
    """Return whether a file or string is a config text, as opposed to a script, prose or data."""
    code = [*filter(None, map(strip_comment, lines))]
    if (
        not code
        or lines[0].startswith("#!")
        or code[0] in "[{"
        or in_profile_table("script_name", name)
    ):
        return False
    if in_profile_table("config_name", name) or _ZONE.fullmatch(code[0]):
        return True
    if SECTION.fullmatch(code[0]):  # a sentence is neither indented nor an option
        return not any(_SENTENCE.fullmatch(strip_comment(x)) for x in lines if not x[:1].isspace())
    if all(map(_NGINX.fullmatch, code)):  # shell and SQL may end each line with `;` too
        return any(line.endswith("{") or "_" in line.split()[0] for line in code)
    return all(map(_OPTION.fullmatch, code))


def closes_and_opens_block(code: str) -> tuple[bool, bool]:
    """Return whether a line closes a block, and whether it opens one."""
    is_tag = code.startswith("<") and code.endswith(">") and "/" not in code[1] + code[-2]
    return code.startswith(("}", "</")), is_tag or code.endswith("{")


def parse_outline(lines: Sequence[str]) -> OutlineEntry:
    """Return an entry for the entire text."""
    root = OutlineEntry(0, len(lines))
    stack: list[tuple[OutlineEntry, int]] = [(root, _BRACED)]
    is_continued = False
    for number, line in enumerate(lines):
        if not (code := strip_comment(line)):
            continue
        closes, opens = closes_and_opens_block(code)
        if not (is_continued or closes):
            entry = _parse_entry(code, number)
            level = indent_level(line)
            while stack[-1][1] >= level or _are_siblings(stack[-1][0], entry):
                stack.pop()
            stack[-1][0].children.append(entry)
            stack.append((entry, _BRACED if opens else level))
        while closes and stack[-1][1] != _BRACED:
            stack.pop()
        for entry, _ in stack[1:]:
            entry.end = number + 1
        if closes and not opens and len(stack) > 1:
            stack.pop()
        is_continued = code.endswith("\\")
    return root


def _are_siblings(above: OutlineEntry, entry: OutlineEntry) -> bool:
    """Return whether an option follows a complete one, so that its indentation means nothing."""
    return entry.is_assignment and above.is_assignment and above.value[-1:] not in "[{"


def _parse_entry(code: str, number: int) -> OutlineEntry:
    lines = number, number + 1
    if SECTION.fullmatch(code):
        return OutlineEntry(*lines, code)
    if block := _BLOCK.match(code):
        header = " ".join("".join(block.groups("")).split())
        return OutlineEntry(*lines, header, code[block.end() :])
    if option := _ASSIGNMENT.match(code):
        return OutlineEntry(*lines, option[1].strip(), option[2], is_assignment=True)
    directive = None if code.endswith(",") else _DIRECTIVE.match(code)
    return OutlineEntry(*lines, directive[1], directive[2]) if directive else OutlineEntry(*lines)
