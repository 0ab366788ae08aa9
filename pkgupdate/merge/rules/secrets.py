"""Detect secret values that must not be mixed: Sealed Secrets and `stringData`."""

from typing import TYPE_CHECKING

from pkgupdate import profiles
from pkgupdate.document.values import MaybeValue, Value, key_text
from pkgupdate.field_paths import Path, format_path
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

_CLUSTER_WIDE = "sealedsecrets.bitnami.com/cluster-wide"
_NAMESPACE_WIDE = "sealedsecrets.bitnami.com/namespace-wide"


def is_resealed(values: Sides[MaybeValue], path: Path) -> bool:
    """Return whether local replaced every value of a SealedSecret, as for a different cluster."""
    if not path or path[-1] not in profiles.names("merge_rules", "sealed"):
        return False
    original, _, local = values
    known = original.values() if isinstance(original, dict) else ()
    return isinstance(local, dict) and bool(local) and not any(v in known for v in local.values())


def is_sealed_for_other_target(
    documents: Sides[Document | None], values: Sides[MaybeValue], path: Path
) -> bool:
    """Return whether one side edited sealed entries while the other changed what they belong to.

    The controller decrypts an entry only for the name, namespace and scope that it was sealed for.
    """
    if not path or path[-1] not in profiles.names("merge_rules", "sealed"):
        return False
    targets = documents.map(lambda document: _sealing_target(document, path))
    if targets.upstream == targets.local:
        return False
    if targets.upstream != targets.original and _has_new_entries(values.local, values.original):
        return True
    return targets.local != targets.original and _has_new_entries(values.upstream, values.original)


def _has_new_entries(entries: MaybeValue, original: MaybeValue) -> bool:
    known = original.values() if isinstance(original, dict) else ()
    return isinstance(entries, dict) and any(value not in known for value in entries.values())


def _sealing_target(document: Document | None, path: Path) -> tuple[object, ...]:
    """Return the namespace and name that the entries at a path are bound to, as far as they are."""
    from pkgupdate.references.fields import find_fields

    resource_path = path[:-2]  # not empty for an item of a `List`
    found = (
        find_fields(document.data, format_path((*resource_path, "metadata"))) if document else ()
    )
    metadata = next((value for _, value in found), None)
    if not isinstance(metadata, dict):
        return ()
    annotations = metadata.get("annotations")
    annotations = annotations if isinstance(annotations, dict) else {}
    if annotations.get(_CLUSTER_WIDE) == "true":
        return ()
    if annotations.get(_NAMESPACE_WIDE) == "true":
        return (metadata.get("namespace"),)
    return metadata.get("namespace"), metadata.get("name")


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
