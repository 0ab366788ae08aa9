"""Keep the whitespace control of a template from joining a merged line to its neighbour.

`{{-` and `-}}` remove all whitespace beside a tag, and so do Jinja's `{%-` and `-%}`. Jinja's
`trim_blocks`, which Ansible turns on, also removes the first line break after a statement.
"""

import re
from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import accumulate, pairwise
from typing import Final

from pkgupdate.document.template import UnsafeTemplate
from pkgupdate.document.template_tags import TAG
from pkgupdate.util.lines import indent_width, is_blank_or_comment, lines_of

_TRIMMING_ENDS: Final = ("-}}", "-%}", "-#}")


def trims_before(text: str) -> bool:
    """Return whether a text begins with a tag that removes the whitespace before it."""
    return text.lstrip()[2:3] == "-"


def trims_after(text: str) -> bool:
    """Return whether a text ends with a tag that removes the whitespace after it."""
    return text.rstrip().endswith(_TRIMMING_ENDS)


def keep_lines_apart(source: str, lines: Sequence[str], newline: str) -> list[str]:
    """Return the merged lines, with a blank line wherever a tag would newly join two of them.

    Raises UnsafeTemplate if a tag would remove the blank line too.
    """
    merged = "".join(lines)
    if _lines_after_trim_tags(merged) != _lines_after_trim_tags(source):
        raise UnsafeTemplate
    known = Counter(tag[0] for tag in _joining_tags(source))
    joining = list(_joining_tags(merged))
    added = Counter(tag[0] for tag in joining) - known
    # If `trim_blocks` would already join lines of the source, it is not in use.
    may_trim_blocks = all(map(trims_after, known))
    line_ends = list(accumulate(map(len, lines)))
    result = list(lines)
    for tag in joining:
        if tag[0] not in added:
            continue
        if trims_after(tag[0]):
            raise UnsafeTemplate
        if may_trim_blocks:
            result[bisect_left(line_ends, tag.end())] += newline
    return result


def _lines_after_trim_tags(text: str) -> list[tuple[int, bool, bool]]:
    """Describe the line after each tag that removes the whitespace which follows it."""
    lines = [*filter(str.strip, lines_of(text)), ""]
    descriptions = []
    is_at_top = True
    for line, below in pairwise(lines):
        is_at_top = is_at_top and not TAG.sub("", line).strip()
        if not trims_after(line):
            continue
        if is_at_top:  # there is no text that the line below could be joined to
            descriptions.append((indent_width(below), False, False))
        else:
            is_separator = below.startswith("---")
            descriptions.append((indent_width(below), is_separator, is_blank_or_comment(below)))
    return descriptions


def _joining_tags(text: str) -> Iterator[re.Match[str]]:
    """Yield the last tag of each run that can remove every line break between two texts."""
    for run in _tag_runs(text):
        start, end = run[0].start(), run[-1].end()
        while start and text[start - 1].isspace():
            start -= 1
        while end < len(text) and text[end].isspace():
            end += 1
        if start == 0 or end == len(text):
            continue
        gaps = TAG.split(text[start:end])
        tags = ["", *(tag[0] for tag in run), ""]
        has_line_break = any("\n" in gap for gap in gaps)
        keeps_line_break = any(map(_keeps_line_break, tags, gaps, tags[1:]))
        if has_line_break and not keeps_line_break:
            yield run[-1]


def _tag_runs(text: str) -> list[list[re.Match[str]]]:
    """Group the tags that have only whitespace between them."""
    runs: list[list[re.Match[str]]] = []
    for tag in TAG.finditer(text):
        if runs and not text[runs[-1][-1].end() : tag.start()].strip():
            runs[-1].append(tag)
        else:
            runs.append([tag])
    return runs


def _keeps_line_break(tag_before: str, gap: str, tag_after: str) -> bool:
    if trims_after(tag_before) or trims_before(tag_after):
        return False
    is_block = tag_before.endswith(("%}", "#}")) and not tag_before.endswith(("+%}", "+#}"))
    removed_by_trim_blocks = 1 if is_block else 0
    return gap.count("\n") > removed_by_trim_blocks
