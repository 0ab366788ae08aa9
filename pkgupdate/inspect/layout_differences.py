"""Set apart the differences that come only from how a copy was saved.

The output of `helm template` in one file differs from our rendering in every resource: each is in
another file, and has a `# Source:` comment. Listing that would hide the real edits.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from pkgupdate.adoption.rendered_file import source_comments
from pkgupdate.document.values import MaybeValue
from pkgupdate.package.comparison import Difference
from pkgupdate.report.message import COMMENTS
from pkgupdate.util.lines import plain_lines

_MANY_MOVES: Final = 3
"""Fewer moves into one file are listed."""


class Layout(NamedTuple):
    """edits: all other differences. moves: the number of resources, by their new file."""

    edits: Sequence[Difference]
    moves: Counter[str]
    source_comments: int


def separate_layout(differences: Sequence[Difference]) -> Layout:
    """Count the differences in layout. An edit of a counted resource names its new file."""
    moved = [d.place for d in differences if d.change_type == "moved" and d.place.resource]
    arrivals = Counter(place.new_path for place in moved)
    moves = Counter({file: number for file, number in arrivals.items() if number >= _MANY_MOVES})
    new_files = {(p.file, p.resource): p.new_path for p in moved if p.new_path in moves}
    edits, comments = [], 0
    for difference in differences:
        place = difference.place
        new_file = new_files.get((place.file, place.resource))
        if _changes_only_source_comments(difference):
            comments += 1
        elif new_file is None:
            edits.append(difference)
        elif difference.change_type != "moved":
            edits.append(replace(difference, place=place._replace(file=new_file)))
    return Layout(edits, moves, comments)


def _changes_only_source_comments(difference: Difference) -> bool:
    if difference.place.subject not in COMMENTS:
        return False
    texts = [_text(difference.before), _text(difference.after)]
    before, after = (
        [line for line in plain_lines(text) if line and not source_comments(line)] for text in texts
    )
    return before == after and any(map(source_comments, texts))


def _text(comment: MaybeValue) -> str:
    """A comment is a list of lines."""
    return "\n".join(map(str, comment)) if isinstance(comment, list) else ""
