"""Judge lines that a user typed in place of colliding ones, within the text around them."""

from textwrap import indent
from typing import Final

from pkgupdate.document.stream import Part, Stream
from pkgupdate.errors import DocumentError
from pkgupdate.git.repository.file_texts import is_yaml
from pkgupdate.merge.decisions import Decision
from pkgupdate.package.model.identity import document_identity
from pkgupdate.planning.field_types import type_problem
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.lines import indent_width, lines_of, plain_lines

EMPTY: Final = "the value is empty"
_ACTION: Final = "{{"
"""Starts an action of a Go template."""


def with_indentation(written: str, decision: Decision) -> str:
    """Indent typed lines of YAML like those that they replace, if they start in column 0.

    The sides have `      path: /health`:

        typed                                  written
        `path: /ready`                         `      path: /ready`
        `    path: /ready`                     as typed
        `{{- if .a }}`, `      path: /ready`   as typed; actions and comments may be anywhere

    Nothing is indented if a side ends less deep than it starts: the lines could be at either depth.
    """
    sides = _side_indentations(decision)
    if not sides or _indentations(written)[:1] != [0]:
        return written
    has_one_depth = all(widths[0] == min(widths) > 0 for widths in sides)
    return indent(written, " " * sides[0][0]) if has_one_depth else written


def _lacks_indentation(written: str, decision: Decision) -> bool:
    sides = _side_indentations(decision)
    are_indented = bool(sides) and all(0 not in widths for widths in sides)
    return are_indented and _indentations(written)[:1] == [0]


def _side_indentations(decision: Decision) -> list[list[int]]:
    """Return the indentations of each side that has lines of YAML."""
    enclosing = decision.enclosing_text
    if enclosing is None or not enclosing.name.endswith((*MANIFEST_SUFFIXES, ".tpl")):
        return []
    sides = [side for side in (decision.local, decision.upstream) if isinstance(side, str)]
    return [widths for side in sides if (widths := _indentations(side))]


def _indentations(text: str) -> list[int]:
    lines = filter(str.strip, plain_lines(text))
    return [indent_width(line) for line in lines if not line.lstrip().startswith((_ACTION, "#"))]


def are_same_lines(one: Decision, other: Decision) -> bool:
    """Return whether upstream made the same change in two collisions, at any indentation."""
    pairs = (one.original, other.original), (one.upstream, other.upstream)
    return all(str(first).split() == str(second).split() for first, second in pairs)


def terminated(lines: str, decision: Decision) -> str:
    """End the last line. A conflict block's values never include that line break."""
    is_block = decision.enclosing_text is not None and decision.enclosing_text.margin is not None
    return lines if lines.endswith("\n") and not is_block else f"{lines}\n"


def text_with(lines: str, decision: Decision) -> str:
    """Return the enclosing text, with these terminated lines in place of the local ones."""
    assert decision.enclosing_text
    _, text, start, margin = decision.enclosing_text
    local = terminated(decision.local, decision) if isinstance(decision.local, str) else ""
    around = lines_of(text)
    before, after = around[:start], around[start + len(lines_of(local)) :]
    return "".join((*before, indent(lines, margin or ""), *after))


def lines_problem(written: str, decision: Decision) -> str:
    """Say why a YAML file does not take these lines; empty if it may. A template is not parsed.

    Raises DocumentError if they make it invalid.
    """
    if _lacks_indentation(written, decision):
        return "indent your lines: those that they replace are at different depths"
    sides = [side if isinstance(side, str) else "" for side in (decision.upstream, decision.local)]
    enclosing = decision.enclosing_text
    if enclosing is None or not is_yaml(enclosing.name):
        return ""
    if any(_ACTION in lines for lines in (written, *sides)):
        return ""
    typed = _documents(written, decision)
    upstream, local = (_documents(side, decision) for side in sides)
    try:
        old = [(_resource(p), p.document.data) for p in _changed(upstream + local, typed)]
    except DocumentError:
        return ""
    is_conflict_block = enclosing.margin is not None
    if is_conflict_block and not written.strip():
        return EMPTY
    for part in _changed(typed, upstream + local):
        value, resource = part.document.data, _resource(part)
        before = [data for name, data in old if name == resource]
        if problem := type_problem(value, before, resource, ()):
            return problem
    return ""


def _documents(lines: str, decision: Decision) -> list[Part]:
    return list(Stream(text_with(lines and terminated(lines, decision), decision)).parts)


def _changed(parts: list[Part], others: list[Part]) -> list[Part]:
    """A large file is not parsed whole for each key that is pressed."""
    texts = {part.text for part in others}
    return [part for part in parts if part.text not in texts]


def _resource(part: Part) -> str:
    return str(document_identity(part) or "")
