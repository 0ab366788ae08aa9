"""Find and replace scalars in a document without touching the text around them."""

import base64
import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Final

from pkgupdate.document import nodes
from pkgupdate.document.document import BOM, Document
from pkgupdate.document.encoding import decode, detect_encoding, encode
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.values import NULL
from pkgupdate.package.tree import FileState
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.util.regex import regex

Steps = tuple[str, ...]
CRD: Final = "\nkind: CustomResourceDefinition"
PRIVATE_KEY: Final = "PRIVATE KEY-----"
SENSITIVE: Final = regex(rf"""kind["']?:\s*["']?Secret|secretGenerator|{PRIVATE_KEY}""")


def split_into_documents(state: FileState) -> list[Part]:
    """Split a file into documents; links and binary files have none."""
    text = decode(state.content) if state.kind.is_file else None
    return Stream(text).parts if text else []


def with_document_texts(state: FileState, texts: Iterable[str]) -> FileState:
    """Return a file with new documents, in its original encoding."""
    return FileState.whole(state.kind, encode("".join(texts), detect_encoding(state.content)))


def walk_scalars(
    node: nodes.Node | None, steps: Steps = ()
) -> Iterator[tuple[Steps, nodes.Scalar]]:
    """Yield each scalar value in order. A list item's step is its `name`, or else its index."""
    if isinstance(node, nodes.Scalar):
        yield steps, node
    elif isinstance(node, nodes.Mapping | nodes.Sequence):
        for index, entry in enumerate(node.entries):
            name = entry.value.get("name") if isinstance(entry.value, nodes.Mapping) else None
            label = entry.key or name
            step = label.text if isinstance(label, nodes.Scalar) else str(index)
            yield from walk_scalars(entry.value, (*steps, step))


def secret_scalars(node: nodes.Node | None, shown: Any) -> Iterator[nodes.Scalar]:
    """Yield the scalars that hold secrets. shown: the node's data as reports show it."""
    node = node.target if isinstance(node, nodes.Alias) else node
    if isinstance(node, nodes.Scalar):
        if node.text and node.data != NULL and _is_secret(node, shown):
            yield node
    elif isinstance(node, nodes.Mapping | nodes.Sequence):
        children = list(shown.values()) if isinstance(shown, dict) else shown
        if not isinstance(children, list) or len(children) != len(node.entries):
            children = [None if shown in (None, node.data) else HIDDEN] * len(node.entries)
        for entry, child in zip(node.entries, children, strict=True):
            yield from secret_scalars(entry.value, child)


def _is_secret(scalar: nodes.Scalar, shown: Any) -> bool:
    """Return whether to mask an entire scalar. A config file must keep its lines to be merged."""
    if shown == HIDDEN or PRIVATE_KEY in scalar.text:
        return True
    is_redacted = isinstance(shown, str) and shown != scalar.text
    return is_redacted and ("\n" not in scalar.text or bool(SENSITIVE.search(scalar.text)))


def scalar_source(document: Document, scalar: nodes.Scalar) -> str:
    """Return a scalar's source in a form that is valid at any indentation."""
    source = document.text[scalar.start : scalar.end]
    return (
        json.dumps(scalar.text, ensure_ascii=False) if "\n" in source or scalar.anchor else source
    )


def replace_scalars(document: Document, replacements: Mapping[nodes.Scalar, str]) -> str:
    """Return the document's text with new source for some scalars."""
    pieces, position = [BOM * document.bom], 0
    for scalar in sorted(replacements, key=lambda scalar: scalar.start):
        source = document.text[scalar.start : scalar.end]
        anchor = f"&{scalar.anchor} " if scalar.anchor and source.startswith(("&", "!")) else ""
        pieces += (document.text[position : scalar.start], anchor, replacements[scalar])
        position = scalar.start + len(source.rstrip())
    return "".join([*pieces, document.text[position:]])


def decode_base64_text(text: str) -> str:
    """Decode base64-encoded text; return an empty string for anything else."""
    try:
        return base64.b64decode(text, validate=True).decode()
    except ValueError:
        return ""


def decoded_entries(document: Document) -> dict[str, str]:
    """Return the decoded entries of a Secret or ConfigMap."""
    return {
        steps[-1]: decode_base64_text(scalar.text) or scalar.text
        for steps, scalar in walk_scalars(document.root)
        if steps and steps[0] in ("data", "stringData")
    }
