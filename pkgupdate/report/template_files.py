"""Prepare a file with template tags, so that its plain resources can be compared by field."""

from collections.abc import Iterable, Iterator, Set
from typing import TYPE_CHECKING, Final

from pkgupdate.document.stream import Stream
from pkgupdate.document.template import is_template
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.tree import FileState
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.package.changes import FileChange

_STATEMENT: Final = regex(r"(?m)^(?:\{%[^\n]*%\}|\{\{-? *(?:if|end)\b[^\n]*\}\})[ \t]*\r?\n")
"""A Jinja statement or a Go condition, on an unindented line of its own."""


def other_templates(texts: Iterable[str], resources: Set[str]) -> Iterator[str]:
    """Yield the documents with tags, except those resources. They would make a file plain text."""
    for text in texts:
        for part in Stream(text).parts:
            if is_template(part.text) and str(document_identity(part)) not in resources:
                yield part.text


def without_conditions(change: FileChange) -> FileChange:
    """Drop the `{% if %}` around resources, unless the update changes it. The files are UTF-8."""
    if not (change.before and change.after):
        return change
    old, new = change.before.content.decode(), change.after.content.decode()
    statements = _STATEMENT.findall(old)
    if not statements or statements != _STATEMENT.findall(new):
        return change
    return change._replace(
        before=FileState.whole(change.before.kind, _STATEMENT.sub("", old).encode()),
        after=FileState.whole(change.after.kind, _STATEMENT.sub("", new).encode()),
    )
