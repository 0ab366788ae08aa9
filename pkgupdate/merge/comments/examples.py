"""Merge comments directly below an entry, which are usually commented-out examples.

A blank line or deeper indentation separates them from the next entry.
"""

from collections import Counter
from functools import lru_cache
from typing import Final, NamedTuple

from pkgupdate.merge.comments.gaps import entry_name, is_comment, is_content_line, line_counts
from pkgupdate.merge.sides import Sides
from pkgupdate.util.lines import detect_newline, indent_width, lines_of

type Route = tuple[str, ...]
"""The names of an entry and its ancestors."""


class CommentedExample(NamedTuple):
    """The comment lines below an entry, and the number of lines before them."""

    above: int
    lines: tuple[str, ...] = ()

    @property
    def stripped_lines(self) -> tuple[str, ...]:
        """The lines without surrounding whitespace."""
        return tuple(map(str.strip, self.lines))


_NONE: Final = CommentedExample(0)


@lru_cache(maxsize=8)  # enough for the inputs and candidates of one file
def find_commented_examples(text: str) -> dict[Route, CommentedExample]:
    """Return the example below each entry that has a unique route."""
    found: dict[Route, CommentedExample] = {}
    seen: Counter[Route] = Counter()
    ancestors: list[tuple[int, str]] = []
    route: Route = ()
    for number, line in enumerate(lines_of(text)):
        indent = indent_width(line)
        if is_content_line(line):
            if route and indent >= indent_width(
                found[route].lines[0] if found[route].lines else line
            ):
                found[route] = CommentedExample(
                    found[route].above
                )  # the comment belongs to this line
            is_item = line.lstrip().startswith("- ")  # may be indented like its parent key
            depth = 2 * indent + is_item
            ancestors = [outer for outer in ancestors if outer[0] < depth]
            ancestors.append((depth, entry_name(line.strip())))
            route = tuple(name for _, name in ancestors)
            seen[route] += 1
            for length in range(1, len(route) + 1):  # the line also extends its ancestors
                if length == len(route) or not found[route[:length]].lines:
                    found[route[:length]] = CommentedExample(number + 1)
        elif is_comment(line) and route:
            outer = route[: sum(depth <= 2 * indent for depth, _ in ancestors)]
            if outer and found[outer].above == number:
                route = outer
            found[route] = found[route]._replace(lines=(*found[route].lines, line))
        else:
            route = ()
    return {route: example for route, example in found.items() if seen[route] == 1}


def apply_upstream_examples(texts: Sides[str], text: str) -> str:
    """Apply upstream's new and edited examples that `text` lacks, unless local edited them."""
    now, known = line_counts(text), line_counts(texts.original)
    lost = line_counts(texts.upstream) - now
    if not any(map(is_comment, lost)):
        return text
    original, upstream, local = texts.map(find_commented_examples)
    lines, newline = lines_of(text), detect_newline(text)
    present = find_commented_examples(text)
    for route, (start, own) in sorted(
        present.items(), key=lambda item: item[1].above, reverse=True
    ):
        theirs = upstream.get(route, _NONE)
        before, ours = (side.get(route, _NONE).stripped_lines for side in (original, local))
        missing = {*theirs.stripped_lines} & lost.keys()
        elsewhere = known.keys() - {*before}
        if theirs.stripped_lines == before or not missing or (missing - now.keys()) & elsewhere:
            continue  # nothing is new, or upstream moved a line that local changed
        new = [f"{line.rstrip()}{newline}" for line in theirs.lines]
        if before == ours and {*present[route].stripped_lines} <= {*before, *theirs.stripped_lines}:
            lines[start : start + len(own)] = new
        elif ours and not before and now.keys().isdisjoint(theirs.stripped_lines):
            lines[start + len(own) : start + len(own)] = new
    return "".join(lines)


def omitted_examples(texts: Sides[str], text: str) -> list[Sides[tuple[str, ...]]]:
    """Return the three versions of each example from which a new upstream line is missing."""
    now = {*line_counts(text), *line_counts(texts.original)}
    if not any(map(is_comment, line_counts(texts.upstream).keys() - now)):
        return []
    present = find_commented_examples(text).keys()
    original, upstream, local = texts.map(find_commented_examples)
    found = [
        Sides(*(side.get(route, _NONE).stripped_lines for side in (original, upstream, local)))
        for route in upstream
        if route in present
    ]
    return [sides for sides in found if not now.issuperset(sides.upstream)]
