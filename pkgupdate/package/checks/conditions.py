"""Report an entry that a local template defines under several conditions, if only some changed."""

from collections import defaultdict
from collections.abc import Iterator
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.merge_comment import is_fetched_copy
from pkgupdate.document.template_tags import TAG, count_closed_and_open_blocks
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.util.lines import indent_width, is_blank_or_comment, lines_of
from pkgupdate.util.regex import regex

_IDENTITY: Final = regex(r"(?m)^(?:kind| +name):.*")
_ENTRY: Final = regex(r" *(?:- +name:.*|[\w./\"'][\w./\"'-]*:)")
"""A named list item, or a key."""


class _Block(NamedTuple):
    """A condition or one of its branches: the index of its statement, and its YAML lines."""

    start: int
    lines: list[str]


def partly_updated_entries(ctx: CheckContext) -> Iterator[Finding]:
    """Report the unchanged copies. A merge, by field or by line, edits only one of them."""
    reported = {decision.file for decision in ctx.decisions if decision.check == "local-template"}
    for change in ctx.changes:
        if not change.before or not change.after or change.path in reported:
            continue
        if not _has_template_tags(change.before.content):
            continue
        upstream = ctx.sources.upstream.text(change.path) or ""
        result = decode_lenient(change.after.content)
        if is_fetched_copy(result, upstream):
            continue
        old_lines = lines_of(decode_lenient(change.before.content))
        stale = _unchanged_copies(old_lines, lines_of(result))
        # If upstream has conditions of its own, it chose which branch to change.
        if stale and not _conditional_blocks(lines_of(upstream)):
            problem = "upstream's change reached only one branch of several with the same entry"
            numbers = ", ".join(str(start + 1) for start in stale)
            yield Finding(Place(change.path), f"{problem}; unchanged at line {numbers}")


def _has_template_tags(content: bytes) -> bool:
    return b"{{" in content or b"{%" in content


def _conditional_blocks(lines: list[str]) -> list[_Block]:
    found: list[_Block] = []
    opened: list[_Block] = []
    for number, line in enumerate(lines):
        closes, opens = count_closed_and_open_blocks(line) if "{" in line else (0, 0)
        del opened[max(len(opened) - closes, 0) :]
        if opens:
            found.append(_Block(number, []))
            opened += found[-1:] * opens
        elif opened and _is_yaml(line):
            for block in opened:
                block.lines.append(line)
    return found


def _is_yaml(line: str) -> bool:
    return not is_blank_or_comment(TAG.sub("", line)) and not line.startswith("---")


def _unchanged_copies(old: list[str], new: list[str]) -> list[int]:
    """Return where the unchanged blocks start that define the same entry as a changed block."""
    before, after = _conditional_blocks(old), _conditional_blocks(new)
    if not before or len(before) != len(after):
        return []
    parents = _parent_lines(before, old)
    changed, unchanged = set(), defaultdict(list)
    for was, now in zip(before, after, strict=True):
        entry = _first_entry_of_block(was, parents.get(was.start, -1))
        if was.lines != now.lines:
            changed.add(entry)
        elif entry:
            unchanged[entry].append(now.start)
    return sorted(start for entry in unchanged if entry in changed for start in unchanged[entry])


def _parent_lines(blocks: list[_Block], lines: list[str]) -> dict[int, int]:
    """Map the start of each block to the line of the key, item or separator that contains it."""
    depths = {block.start: _indent_depth(block.lines[0]) for block in blocks if block.lines}
    parents = {}
    enclosing = [(-1, -1)]  # the depth and number of each line that is still open
    for number, line in enumerate(lines):
        if number in depths:
            shallower = (start for depth, start in reversed(enclosing) if depth < depths[number])
            parents[number] = next(shallower)
        if line.startswith("---"):
            enclosing = [(-1, number)]
        elif _is_yaml(line):
            depth = _indent_depth(line)
            while enclosing[-1][0] >= depth:
                enclosing.pop()
            enclosing.append((depth, number))
    return parents


def _first_entry_of_block(block: _Block, parent: int) -> tuple[object, ...]:
    """Identify what a block begins with: a resource, or else an entry and its parent's line."""
    first = block.lines[0] if block.lines else ""
    if first.startswith(("apiVersion:", "kind:")):
        return tuple(sorted(_IDENTITY.findall("".join(block.lines))[:2]))
    if not (entry := _ENTRY.match(first)):
        return ()
    return entry[0].rstrip(), parent


def _indent_depth(line: str) -> int:
    """Return a line's indentation. An item is deeper than a key in the same column."""
    return indent_width(line) + line.lstrip().startswith("- ")
