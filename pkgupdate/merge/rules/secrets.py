"""Detect secret values that must not be mixed: SOPS, Sealed Secrets and `stringData`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pkgupdate import profiles
from pkgupdate.document.values import MaybeValue, Value, key_text
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.paths import Path
from pkgupdate.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

_VALUE = "ENC[AES256_GCM,"
_SOPS = regex(r"""(?m)^(?:sops:|[ \t]*"sops":|sops_mac=|\[sops\])""")
"""The SOPS metadata in YAML, JSON, env and INI files."""


def is_encrypted(text: str) -> bool:
    """Return whether SOPS encrypted the text. Its MAC covers all values, so a merge breaks it."""
    return _VALUE in text and _SOPS.search(text) is not None


def is_resealed(values: Sides[MaybeValue], path: Path) -> bool:
    """Return whether local replaced every value of a SealedSecret, as for a different cluster."""
    if not path or path[-1] not in profiles.names("merge_rules", "sealed"):
        return False
    original, _, local = values
    known = original.values() if isinstance(original, dict) else ()
    return isinstance(local, dict) and bool(local) and not any(v in known for v in local.values())


def overriding_string_data_paths(
    documents: Sides[Document | None], policy: Policy
) -> frozenset[Path]:
    """Return upstream's `stringData` keys that would override a locally edited `data` key."""
    is_local_kept = policy.ends_collision(in_secret=True) is OnConflict.LOCAL
    if not is_local_kept or not documents.local or not documents.upstream:
        return frozenset()
    data = documents.map(lambda document: _secret_field(document, "data"))
    texts = documents.map(lambda document: _secret_field(document, "stringData"))
    return frozenset(
        ("stringData", key_text(key))
        for key in (data.local.keys() & texts.upstream.keys()) - texts.local.keys()
        if data.local[key] != data.original.get(key)
    )


def _secret_field(document: Document | None, name: str) -> dict[Value, Value]:
    """Return a top-level map of a Secret; empty if there is none."""
    data = document.data if document else None
    found = data.get(name) if isinstance(data, dict) and data.get("kind") == "Secret" else None
    return found if isinstance(found, dict) else {}
