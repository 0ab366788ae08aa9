"""Comments right below an entry that are about neither it nor the next one: examples, mostly.

A blank line parts them from the next entry, or they are indented deeper than that. They are known
by the entry above, which may stand elsewhere in another version.
"""

from __future__ import annotations

from collections import Counter
from functools import lru_cache
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.lines import lines_of, newline_of
from pkgupdate.merge.comments.gaps import entry_name, is_comment, is_content, line_counts
from pkgupdate.merge.sides import Sides

Way: TypeAlias = tuple[str, ...]
"""What leads to an entry: the first words of the lines around it, and its own."""


class Example(NamedTuple):
    """The lines of comments below an entry, and how many lines stand above them."""

    above: int
    lines: tuple[str, ...] = ()

    @property
    def bare(self) -> tuple[str, ...]:
        """The lines without what is layout around them."""
        return tuple(map(str.strip, self.lines))


_NONE: Final = Example(0)


@lru_cache(maxsize=8)  # the texts that one file is merged from and to
def examples(text: str) -> dict[Way, Example]:
    """What stands below each entry; none of those that cannot be told from one another."""
    found: dict[Way, Example] = {}
    seen: Counter[Way] = Counter()
    around: list[tuple[int, str]] = []
    way: Way = ()
    for number, line in enumerate(lines_of(text)):
        indent = _indent(line)
        if is_content(line):
            if way and indent >= _indent(found[way].lines[0] if found[way].lines else line):
                found[way] = Example(found[way].above)  # it is about this entry
            is_item = line.lstrip().startswith("- ")  # which may stand below the key of its list
            depth = 2 * indent + is_item
            around = [outer for outer in around if outer[0] < depth]
            around.append((depth, entry_name(line.strip())))
            way = tuple(name for _, name in around)
            seen[way] += 1
            for length in range(1, len(way) + 1):  # it ends those around it, too
                if length == len(way) or not found[way[:length]].lines:
                    found[way[:length]] = Example(number + 1)
        elif is_comment(line) and way:
            outer = way[: sum(depth <= 2 * indent for depth, _ in around)]
            if outer and found[outer].above == number:
                way = outer
            found[way] = found[way]._replace(lines=(*found[way].lines, line))
        else:
            way = ()
    return {way: example for way, example in found.items() if seen[way] == 1}


def _indent(line: str) -> int:
    return len(line) - len(line.lstrip(" "))


def with_examples(texts: Sides[str], text: str) -> str:
    """The text, with upstream's edits of examples that nobody changed here, and its new ones.

    Only where a line of theirs is missing, and their entry is there.
    """
    now, known = line_counts(text), line_counts(texts.original)
    lost = line_counts(texts.upstream) - now
    if not any(map(is_comment, lost)):
        return text
    original, upstream, local = texts.map(examples)
    lines, newline = lines_of(text), newline_of(text)
    there = examples(text)
    for way, (start, own) in sorted(there.items(), key=lambda item: item[1].above, reverse=True):
        theirs = upstream.get(way, _NONE)
        before, ours = (side.get(way, _NONE).bare for side in (original, local))
        missing = {*theirs.bare} & lost.keys()
        elsewhere = known.keys() - {*before}
        if theirs.bare == before or not missing or (missing - now.keys()) & elsewhere:
            continue  # no line is new, or one stood elsewhere, and was changed here
        new = [f"{line.rstrip()}{newline}" for line in theirs.lines]
        if before == ours and {*there[way].bare} <= {*before, *theirs.bare}:
            lines[start : start + len(own)] = new
        elif ours and not before and now.keys().isdisjoint(theirs.bare):
            lines[start + len(own) : start + len(own)] = new
    return "".join(lines)


def left_out(texts: Sides[str], text: str) -> list[Sides[tuple[str, ...]]]:
    """What all sides have below an entry that is there, where a new line of upstream is missing."""
    now = {*line_counts(text), *line_counts(texts.original)}
    if not any(map(is_comment, line_counts(texts.upstream).keys() - now)):
        return []
    there = examples(text).keys()
    original, upstream, local = texts.map(examples)
    found = [
        Sides(*(side.get(way, _NONE).bare for side in (original, upstream, local)))
        for way in upstream
        if way in there
    ]
    return [sides for sides in found if not now.issuperset(sides.upstream)]
