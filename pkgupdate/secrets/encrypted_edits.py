"""Compare two versions of a SOPS file, to determine whether an edit would break its checksum."""

from typing import Final

from pkgupdate.secrets.encryption import KeyPath, SopsDocument, plain_documents, sops_documents

_ABSENT: Final = object()


def edited_fields(old: str, new: str) -> list[KeyPath] | None:
    """Return the values that differ, or None if the documents or SOPS's metadata do."""
    pairs = _matching_documents(old, new)
    if not pairs:
        return None
    fields = (field for pair in pairs for field in _differing_fields(*pair))
    return list(dict.fromkeys(fields))


def still_decrypts(old: str, new: str) -> bool:
    """Return whether sops can decrypt a file after an edit, as with `mac_only_encrypted`."""
    pairs = _matching_documents(old, new)
    for before, after in pairs:
        if not all(map(before.allows_edit, _differing_fields(before, after))):
            return False
        if _paths_under_mac(before) != _paths_under_mac(after):  # their order counts too
            return False
    return bool(pairs)


def _matching_documents(old: str, new: str) -> list[tuple[SopsDocument, SopsDocument]]:
    """Return both versions of each document; none if anything but their content differs."""
    before, after = sops_documents(old), sops_documents(new)
    if plain_documents(old) != plain_documents(new):
        return []
    if [document.metadata for document in before] != [document.metadata for document in after]:
        return []
    return list(zip(before, after, strict=True))


def _differing_fields(old: SopsDocument, new: SopsDocument) -> list[KeyPath]:
    before, after = old.values, new.values
    return [p for p in before | after if before.get(p, _ABSENT) != after.get(p, _ABSENT)]


def _paths_under_mac(document: SopsDocument) -> list[KeyPath]:
    return document.hidden_paths if document.mac_only_encrypted else list(document.values)
