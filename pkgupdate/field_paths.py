"""The field path syntax shared by reports, policies and flags.

A path is a tuple of segments: `str` (map key), `int` (list position), `Foreign` (item of a list
that only another version has) or `Keyed` (associative list item). Patterns may also hold `ANY`
(`*`, one segment) and `ANY_DEPTH` (`**`, any number).

    spec.template.spec.containers[name=web].image
    metadata.annotations["example.com/owner"]
    ports[containerPort=53,protocol=UDP].name     rules[0].verbs[+2]     spec.**.image
"""

import re
from collections.abc import Iterable, Iterator
from enum import Enum
from functools import lru_cache
from typing import Final, Literal, NamedTuple

from pkgupdate.errors import UsageError
from pkgupdate.util.regex import regex


class Keyed(NamedTuple):
    """The item of an associative list whose merge keys have these values (as text)."""

    pairs: tuple[tuple[str, str], ...]


class Foreign(NamedTuple):
    """An item of a positional list that is absent locally and so has no local index.

    sign: ``+`` for upstream's list, ``~`` for an item that only the original list has.
    position: in that list.
    """

    sign: Literal["+", "~"]
    position: int


class Wildcard(Enum):
    """Pattern segments that stand for other segments."""

    ANY = "*"
    ANY_DEPTH = "**"


ANY: Final = Wildcard.ANY
ANY_DEPTH: Final = Wildcard.ANY_DEPTH

type Segment = str | int | Foreign | Keyed
type Path = tuple[Segment, ...]
type Pattern = tuple[Segment | Wildcard, ...]


def positional_segments(path: Path | Pattern) -> list[int]:
    """Return the indices of the segments that address a list item by position."""
    return [place for place, segment in enumerate(path) if isinstance(segment, int | Foreign)]


_PLAIN_KEY = regex(r"[A-Za-z0-9_$/-]+")
_PLAIN_VALUE = regex(r"[^\s\[\]=,\"'\\]+")
_QUOTED = regex(r'"((?:[^"\\]|\\.)*)"')


def _quote_segment(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n") + '"'


def _unquote_segment(text: str) -> str:
    return re.sub(r"\\(.)", lambda m: "\n" if m[1] == "n" else m[1], text)


@lru_cache(maxsize=4096)
def format_path(path: Pattern | Path, *, is_continued: bool = False) -> str:
    """Return the path as text; `parse_pattern` reads it back. The empty path gives ``""``.

    is_continued: the text follows a name, so a first key needs its dot.
    """
    out: list[str] = [""] if is_continued else []
    for segment in path:
        if isinstance(segment, Wildcard):
            out.append(("." if out else "") + segment.value)
        elif isinstance(segment, int):
            out.append(f"[{segment}]")
        elif isinstance(segment, Foreign):
            out.append(f"[{segment.sign}{segment.position}]")
        elif isinstance(segment, Keyed):
            pairs = (
                f"{k}={v if _PLAIN_VALUE.fullmatch(v) else _quote_segment(v)}"
                for k, v in segment.pairs
            )
            out.append("[" + ",".join(pairs) + "]")
        elif _PLAIN_KEY.fullmatch(segment):
            out.append(("." if out else "") + segment)
        else:
            out.append("[" + _quote_segment(segment) + "]")
    return "".join(out)


@lru_cache(maxsize=1024)
def parse_pattern(text: str) -> Pattern:
    """Read a path or pattern; a leading dot is allowed.

    Raises UsageError (`path-syntax`) with the position of the error.
    """
    segments: list[Segment | Wildcard] = []
    pos = 1 if text.startswith(".") else 0
    while pos < len(text):
        if text[pos] == "[":
            segment, pos = _parse_bracket(text, pos + 1)
        else:
            if text[pos] == ".":
                if not segments:
                    raise _syntax_error(text, pos)
                pos += 1
            if text.startswith("**", pos):
                segment, pos = ANY_DEPTH, pos + 2
            elif text.startswith("*", pos):
                segment, pos = ANY, pos + 1
            elif m := _PLAIN_KEY.match(text, pos):
                segment, pos = m[0], m.end()
            else:
                raise _syntax_error(text, pos)
        segments.append(segment)
        if pos < len(text) and text[pos] not in ".[":
            raise _syntax_error(text, pos)
    return tuple(segments)


def _parse_bracket(text: str, pos: int) -> tuple[Segment | Wildcard, int]:
    """Return the segment inside brackets that opened just before `pos`, and the offset after
    them.
    """
    if text.startswith("*]", pos):
        return ANY, pos + 2
    if m := re.compile(r"([+~]?)(\d+)\]").match(text, pos):
        position = int(m[2])
        return Foreign("+" if m[1] == "+" else "~", position) if m[1] else position, m.end()
    if m := re.compile(_QUOTED.pattern + r"\]").match(text, pos):
        return _unquote_segment(m[1]), m.end()
    pairs: list[tuple[str, str]] = []
    pair = re.compile(rf'([^\s\[\]=,"]+)=(?:{_QUOTED.pattern}|({_PLAIN_VALUE.pattern}))([,\]])')
    while m := pair.match(text, pos):
        pairs.append((m[1], m[3] if m[3] is not None else _unquote_segment(m[2])))
        pos = m.end()
        if m[4] == "]":
            return Keyed(tuple(pairs)), pos
    raise _syntax_error(text, pos)


def _syntax_error(text: str, pos: int) -> UsageError:
    return UsageError(
        "path-syntax",
        f"cannot read the path {text!r}",
        why=f"unexpected text at character {pos + 1}",
        hint='write paths as spec.containers[name=web].image, dotted keys as ["a.b/c"], * and **',
    )


def pointer_path(pointer: str) -> tuple[str, ...]:
    """Split a JSON pointer (RFC 6901) into keys. List indexes remain strings."""
    steps = pointer.split("/")[1:]
    return tuple(step.replace("~1", "/").replace("~0", "~") for step in steps)


def matches_path(pattern: Pattern, path: Path) -> bool:
    """Return whether `pattern` matches exactly `path`."""
    return len(pattern) in _reachable_positions(pattern, path)[-1]


def covers_path(pattern: Pattern, path: Path) -> bool:
    """Return whether `pattern` matches `path` or one of its ancestors."""
    return not pattern or any(len(pattern) in each for each in _reachable_positions(pattern, path))


def patterns_selecting_items(
    pattern: Pattern, path: Path, names: Iterable[Segment]
) -> Iterator[Pattern]:
    """Yield the pattern suffixes that select one of the named items of the list at `path`.

    Only merge keys select a specific item; wildcards do not count.
    """
    for position in _reachable_positions(pattern, path)[-1]:
        end = pattern[position:]
        if (
            end
            and isinstance(end[0], Keyed)
            and any(_segment_matches(end[0], name) for name in names)
        ):
            yield end


def _reachable_positions(pattern: Pattern, path: Path) -> list[set[int]]:
    """Return the pattern positions reachable after each prefix of the path."""

    def skip_wildcards(positions: set[int]) -> set[int]:
        found = set()
        for position in positions:
            found.add(position)
            while position < len(pattern) and pattern[position] is ANY_DEPTH:
                position += 1
                found.add(position)
        return found

    found = [skip_wildcards({0})]
    for segment in path:
        after: set[int] = set()
        for position in found[-1]:
            if position == len(pattern):
                continue
            want = pattern[position]
            if want is ANY_DEPTH:
                after.add(position)
            elif _segment_matches(want, segment):
                after.add(position + 1)
        found.append(skip_wildcards(after))
    return found


def may_match_descendant(pattern: Pattern, path: Path) -> bool:
    """Return whether `pattern` could match a descendant of `path`."""
    for i, want in enumerate(pattern):
        if want is ANY_DEPTH:
            return True
        if i == len(path):
            return True
        if not _segment_matches(want, path[i]):
            return False
    return False


def _segment_matches(want: Segment | Wildcard, have: Segment) -> bool:
    if want is ANY:
        return True
    if isinstance(want, Keyed) and isinstance(have, Keyed):
        return set(want.pairs) <= set(have.pairs)
    return want == have
