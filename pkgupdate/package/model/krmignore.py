"""`.krmignore`: files that are merged as plain files instead of as resources.

Patterns follow gitignore(5) and are relative to their file's directory. kpt matches more: it trims
leading spaces, and its `web/debug.yaml` also matches `a/web/debug.yaml`.

Upstream may write them, so matching must take bounded time. One regular expression each can take
exponential time (`*a*a*a*b`). Instead, each `*` stops at the first position where the following
text matches, which suffices within a path segment, and `**` is tracked as a set of states.
"""

import re
from collections.abc import Iterable
from functools import cache, partial
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.tree import FileKind, Tree
from pkgupdate.util.lines import plain_lines

NAME = ".krmignore"


class Ignore:
    """The combined patterns of all `.krmignore` files in some trees."""

    def __init__(self, *trees: Tree) -> None:
        self._rules: dict[str, list[Rules]] = {}
        for tree in trees:
            for path in tree.entries:
                if path.rpartition("/")[2] == NAME and tree.entries[path].kind is not FileKind.LINK:
                    self._add_ignore_file(path, tree.read(path))

    def _add_ignore_file(self, path: str, content: bytes) -> None:
        lines = plain_lines(decode_lenient(content))
        directory = path.rpartition("/")[0]
        self._rules.setdefault(directory, []).append(Rules(lines))

    def is_ignored(self, path: str) -> bool:
        """Return whether a file is ignored."""
        if not self._rules:
            return False
        directory = path
        while directory:
            directory = directory.rpartition("/")[0]
            below = path[len(directory) + 1 :] if directory else path
            if any(rules.is_ignored(below) for rules in self._rules.get(directory, ())):
                return True
        return False


_ANY_DEPTH: Final = None
"""The segment `**`."""


class IgnorePattern(NamedTuple):
    """One pattern: `segments` from the directory of the ignore file down."""

    segments: tuple[re.Pattern[str] | None, ...]
    excludes: bool
    only_directories: bool

    def matches(self, parts: tuple[str, ...], *, is_directory: bool) -> bool:
        """Return whether the pattern matches exactly this path."""
        if self.only_directories and not is_directory:
            return False
        last = self.segments[-1]
        if last is not _ANY_DEPTH and not last.fullmatch(parts[-1]):
            return False  # nearly all paths end here
        end = len(self.segments)
        reached = {0}
        for part in parts:
            after: set[int] = set()
            for position in _skip_double_stars(reached, self.segments):
                if position == end:
                    continue
                segment = self.segments[position]
                if segment is _ANY_DEPTH:
                    # A `**` at the end takes one segment at least: `a/**` is not `a` itself.
                    after |= {position, end} if position == end - 1 else {position}
                elif segment.fullmatch(part):
                    after.add(position + 1)
            reached = after
        return end in reached


class Rules:
    """The rules of one ignore file; the last one that matches counts."""

    def __init__(self, lines: Iterable[str]) -> None:
        self._rules = [rule for line in lines if (rule := parse_rule(line))]
        self._excludes_directory = cache(partial(self._excludes, is_directory=True))

    def is_ignored(self, path: str) -> bool:
        """Return whether a path, relative to the ignore file, is ignored.

        A file in an ignored directory is ignored, whatever a later rule says of the file.
        """
        parts = tuple(path.split("/"))
        directories = (parts[:size] for size in range(1, len(parts)))
        return any(map(self._excludes_directory, directories)) or self._excludes(parts)

    def _excludes(self, parts: tuple[str, ...], *, is_directory: bool = False) -> bool:
        for rule in reversed(self._rules):
            if rule.matches(parts, is_directory=is_directory):
                return rule.excludes
        return False


def parse_rule(line: str) -> IgnorePattern | None:
    """Parse one line; return None for a blank line, a comment or an invalid pattern."""
    text = line.rstrip("\r\n")
    while text.endswith(" ") and not text.endswith("\\ "):
        text = text[:-1]
    if not text or text.startswith("#"):
        return None
    excludes = not text.startswith("!")
    text = text.removeprefix("!")
    only_directories = text.endswith("/")
    text = text.removesuffix("/")
    parts = text.removeprefix("/").split("/")
    if "/" not in text:
        parts.insert(0, "**")
    try:
        segments = tuple(_ANY_DEPTH if part == "**" else compile_segment(part) for part in parts)
    except re.error:
        return None
    if not all(parts):
        return None
    return IgnorePattern(segments, excludes, only_directories)


def _skip_double_stars(
    positions: set[int], segments: tuple[re.Pattern[str] | None, ...]
) -> Iterable[int]:
    """Add the positions reached when `**` matches no segment."""
    found = set()
    for position in positions:
        found.add(position)
        while position < len(segments) - 1 and segments[position] is _ANY_DEPTH:
            position += 1
            found.add(position)
    return found


def compile_segment(glob: str) -> re.Pattern[str]:
    """Compile one path segment into a regular expression that does not backtrack over `*`."""
    chunks = [""]
    position = 0
    while position < len(glob):
        char = glob[position]
        position += 1
        if char == "*":
            chunks.append("")
        elif char == "?":
            chunks[-1] += "."
        elif char == "[":
            end = _character_class_end(glob, position)
            chunks[-1] += _character_class(glob[position:end])
            position = end + 1
        else:
            if char == "\\" and position < len(glob):
                char = glob[position]
                position += 1
            chunks[-1] += re.escape(char)
    first, *rest = chunks
    if not rest:
        return re.compile(first, re.DOTALL)
    middle = "".join(f"(?>.*?{chunk})" for chunk in rest[:-1] if chunk)
    return re.compile(f"{first}{middle}.*{rest[-1]}", re.DOTALL)


def _character_class_end(glob: str, start: int) -> int:
    """Find the `]` that closes a character class. Raises re.error without one."""
    position = start + 1 if glob[start : start + 1] in ("!", "^") else start
    end = glob.find("]", position + 1)
    if end < 0:
        raise re.error("unterminated character class")
    return end


def _character_class(inside: str) -> str:
    negated = inside[:1] in ("!", "^")
    text = inside[1:] if negated else inside
    escaped = re.sub(r"([\\\[\]^&~|])", r"\\\1", text.replace("\\", ""))
    return f"[{'^' if negated else ''}{escaped}]"
