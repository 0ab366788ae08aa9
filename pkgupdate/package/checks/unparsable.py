"""Report manifests that no check can read, so that an update never passes them unchecked."""

from collections.abc import Iterator
from typing import Final

from pkgupdate.document.encoding import decode, decoding_problem
from pkgupdate.document.stream import Stream
from pkgupdate.document.yaml_events import is_well_formed
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.dangling import removes_ports_or_labels
from pkgupdate.package.model.file_types import tag_explains_error
from pkgupdate.package.model.identity import document_identity
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

_UNCHECKED: Final = "so it was not checked"


def unparsable_manifests(ctx: CheckContext) -> Iterator[Finding]:
    """Report the manifests that are not valid YAML, if the update changes or may affect them."""
    yield from _undecodable_files(ctx)
    paths = set(ctx.changed_files)
    # A local file may reference what the update takes away.
    if ctx.changed_resources.removed or removes_ports_or_labels(ctx):
        paths.update(ctx.customized_files)
    # Only a full parse finds an alias without its anchor.
    suspects = {new.file for new in ctx.changed_documents.after if new.data is None}
    for path in sorted(paths):
        if not path.endswith(MANIFEST_SUFFIXES) or ctx.is_ignored(path):
            continue
        text = ctx.result.text(path)
        if "apiVersion" in text and (path in suspects or not is_well_formed(text)):
            yield from _invalid_documents(path, ctx.full_text(path))


def _undecodable_files(ctx: CheckContext) -> Iterator[Finding]:
    for path, _, after in ctx.changes:
        if not after or not path.endswith(MANIFEST_SUFFIXES) or ctx.is_ignored(path):
            continue
        if b"apiVersion" in after.content and decode(after.content) is None:
            _, problem = decoding_problem(after.content)
            yield Finding(Place(path), f"{problem}, {_UNCHECKED}")


def _invalid_documents(path: str, text: str) -> Iterator[Finding]:
    for part in Stream(text, name=path).parts:
        try:
            _ = part.document
        except DocumentError as error:
            line = error.where.line if error.where else part.first_line
            # Templates have checks of their own, which read their text.
            if not tag_explains_error(part, line):
                resource = str(document_identity(part) or "")
                yield Finding(Place(path, resource), f"line {line} is not valid YAML, {_UNCHECKED}")
