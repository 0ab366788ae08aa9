"""Find the fields that a conflict block covers, and what the merge base had in them."""

from bisect import bisect_right
from collections.abc import Iterator, Sequence, Set

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import key_text
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Keyed, Segment, positional_segments
from pkgupdate.git.repository.markers import base_spans_of_conflicts, lines_of_side
from pkgupdate.package.model.identity import document_identity
from pkgupdate.util.lines import lines_of

type _Field = tuple[str, tuple[Segment, ...]]
"""A resource, if the document is one, and a path in it."""


def original_texts(text: str, base: str, *, is_yaml: bool) -> list[str | None]:
    """Return the merge base's text for each conflict block; None if it is not known.

    The lines at the same place are those of other fields if a branch moved or reordered something.
    """
    base_lines, spans = lines_of(base), base_spans_of_conflicts(text, base)
    by_place: list[str | None] = ["".join(base_lines[span.start : span.stop]) for span in spans]
    if not is_yaml:
        return by_place
    sides = [lines_of_side(text, side) for side in ("ours", "theirs")]
    try:
        in_base = [*_fields_by_line(base)]
        in_sides = [[*_fields_by_line("".join(lines))] for lines, _ in sides]
    except DocumentError:  # a template has only lines
        return by_place
    texts: list[str | None] = []
    for number, span in enumerate(spans):
        blocks = [(fields, *side[1][number]) for fields, side in zip(in_sides, sides, strict=True)]
        covered = {field for fields, start, end in blocks for field in fields[start:end]}
        if any(in_base[line] in covered for line in span):
            # A neighbouring field that merged cleanly is in the span too, since its line changed.
            others = {field for fields in in_sides for field in fields} - covered
            texts.append("".join(base_lines[line] for line in _trimmed(span, in_base, others)))
            continue
        # A line of a string, or an item without a name, cannot be looked up.
        begun = covered - {field for fields, start, _ in blocks for field in fields[:start]}
        named = {field for field in begun if field[1] and not positional_segments(field[1])}
        lines = [line for line, field in enumerate(in_base) if field in named]
        if lines and lines[-1] - lines[0] < len(lines):
            texts.append("".join(base_lines[line] for line in lines))
        else:
            texts.append(None if lines or span else "")
    return texts


def _trimmed(span: range, fields: Sequence[_Field], others: Set[_Field]) -> range:
    """Drop the first and last lines of a span as long as they belong to other named fields."""

    def is_other(line: int) -> bool:
        _, path = fields[line]
        return fields[line] in others and not positional_segments(path)

    own = [line for line in span if not is_other(line)]
    return range(own[0], own[-1] + 1)


def _fields_by_line(text: str) -> Iterator[_Field]:
    """Yield the field that each line begins, or else is a part of. Raises DocumentError."""
    for part in Stream(text).parts:
        resource, first = str(document_identity(part) or ""), part.first_line - 1
        for line in range(first, first + len(lines_of(part.text))):
            yield resource, _path_at_lines(part.document, (line, line + 1))


def locate_lines(stream: Stream, span: tuple[int, int]) -> tuple[str, tuple[Segment, ...]]:
    """Return the resource and field path at a range of lines."""
    try:
        part = next(p for p in reversed(stream.parts) if p.first_line <= span[0] + 1)
        resource = str(document_identity(part) or "")
        return resource, _path_at_lines(part.document, span) if resource else ()
    except DocumentError, StopIteration:
        return "", ()


def _path_at_lines(document: Document, span: tuple[int, int]) -> tuple[Segment, ...]:
    """Return the path of the deepest value that contains all of these lines."""
    path: list[Segment] = []
    node = document.root
    while isinstance(node, nodes.Mapping | nodes.Sequence):
        firsts = [document.line_number((e.key or e.value).start) - 1 for e in node.entries]
        index = bisect_right(firsts, span[0]) - 1
        if index < 0:
            break
        entry = node.entries[index]
        if span[1] > document.line_number(max(entry.value.end - 1, 0)):
            break
        name = entry.value.get("name") if isinstance(entry.value, nodes.Mapping) else None
        if entry.key is not None:
            path.append(key_text(nodes.key_data(entry)))
        elif isinstance(name, nodes.Scalar):
            path.append(Keyed((("name", name.text),)))
        else:
            path.append(index)
        if firsts[index] == span[0]:  # the block begins with this very entry
            break
        node = entry.value
    return tuple(path)
