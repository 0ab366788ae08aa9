"""Read the resources of a YAML file."""

from __future__ import annotations

import json
from collections.abc import Sequence

from pkgupdate.document.stream import Part, Stream
from pkgupdate.package.model.excerpts import excerpt_at_path, list_items
from pkgupdate.package.model.identity import document_identity
from pkgupdate.references.fields import field_values
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

_LIST = regex(r"""kind["']? *:\s+["']?\w*List\b""")


def split_manifests(path: str, text: str) -> Sequence[Manifest]:
    """Return the documents of a YAML file. A `List` is followed by its items."""
    manifests = []
    for part in Stream(text, name=path).parts:
        # A List can be megabytes long, so its items are cut out by indentation if possible.
        blocks = list_items(part.text) if _LIST.search(part.text) else None
        head = part
        if blocks:
            head = Part(part.text.replace(excerpt_at_path(part.text, "items"), ""), path, 1)
        manifest = Manifest(part, document_identity(head))
        manifests.append(manifest)
        if not manifest.kind.endswith("List"):
            continue
        for source in blocks or map(json.dumps, field_values(manifest.data, "items.*")):
            item_part = Part(source, path, part.first_line)
            item = Manifest(item_part, document_identity(item_part))
            item.is_list_item = True
            manifests.append(item)
    return manifests
