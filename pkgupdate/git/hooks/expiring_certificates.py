"""Report certificates that are close to expiry, for a `check` that runs on a schedule."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from pkgupdate.document.encoding import decode
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.references.fields import find_fields
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

_BEGINNINGS: Final = ("-----BEGIN CERTIFICATE", "LS0tLS1CRUdJTiBDRVJUSUZJQ0FU")
"""Plain, and in base64."""


def expiring_certificates(tree: Tree) -> Iterator[MergeWarning]:
    """Look into Secrets and `caBundle` fields. A ConfigMap often has a store of old roots."""
    for path, entry in sorted(tree.entries.items()):
        if not path.endswith(MANIFEST_SUFFIXES) or not entry.kind.is_file:
            continue
        text = decode(tree.read(path)) or ""
        if _has_certificate(text):
            yield from _warnings_in_file(path, text)


def _has_certificate(text: str) -> bool:
    return any(beginning in text for beginning in _BEGINNINGS)


def _warnings_in_file(path: str, text: str) -> Iterator[MergeWarning]:
    from pkgupdate.sources.certificates import deciding_certificate

    for resource in split_manifests(path, text):
        if not resource.name or not _has_certificate(resource.text):
            continue
        patterns = ("data.*", "stringData.*") if resource.kind == "Secret" else ("**.caBundle",)
        for pattern in patterns:
            for field, value in find_fields(resource.data, pattern):
                certificate = deciding_certificate(str(value))
                if certificate and (problem := certificate.expiry_problem()):
                    message = f"this certificate {problem}"
                    yield MergeWarning("stale-certificate", path, resource.id, field, message)
