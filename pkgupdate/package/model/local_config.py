"""Recognise the documents that only configure tools, and are never applied to a cluster."""

from collections.abc import Mapping
from typing import Any, Final

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.excerpts import without_block_schemas
from pkgupdate.util.regex import regex

_ANNOTATION: Final = "config.kubernetes.io/local-config"
_IN_TEMPLATE: Final = regex(
    r"""(?m)^ {2,8}["']?config\.kubernetes\.io/local-config["']?: *["']?true"""
)


def is_local_config(resource: Mapping[str, Any]) -> bool:
    """Return whether a resource has the annotation. As in kpt, any value but "false" counts."""
    return _annotation(resource) not in (None, "false", False)


def _annotation(resource: Mapping[str, Any]) -> Any:
    metadata = resource.get("metadata")
    annotations = metadata.get("annotations") if isinstance(metadata, dict) else None
    return annotations.get(_ANNOTATION) if isinstance(annotations, dict) else None


def says_local_config(document: str) -> bool:
    """Return whether a text sets the annotation to "true". A comment does not count.

    Other values hide nothing from the checks, since kubectl would apply the resource.
    """
    if _ANNOTATION not in document:
        return False
    try:
        data = kubernetes_data(Document(without_block_schemas(document)).data)
    except DocumentError:
        return bool(_IN_TEMPLATE.search(document))
    return isinstance(data, dict) and _annotation(data) in ("true", True)
