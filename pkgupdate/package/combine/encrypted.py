"""Decide upstream's change to a file that the team has encrypted with SOPS.

Its checksum covers all values, so only sops can edit it. But the original and upstream's version
show what there is to do:

    upstream                         result
    changes only version labels      the file stays, and the update is clean
    adds `stringData.salt`           the file stays; a collision that names this key
    encrypts the file itself         an ordinary collision, since its version is an alternative
"""

from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.config_files import config_format_by_name
from pkgupdate.document.document import BOM
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.judge import Verdict, withhold_from_encrypted
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import parse_identity
from pkgupdate.secrets.encryption import (
    KeyPath,
    is_encrypted,
    leaves,
    mentions_ciphertext,
    sops_documents,
)
from pkgupdate.util.listing import abbreviate_names

_MAX_NAMED: Final = 8
_ONLY_LABELS: Final = "only version labels or the layout changed, so your encrypted file stays"
_USE_SOPS: Final = "edit your encrypted file with sops"


class _Key(NamedTuple):
    """document: names one of several documents of a file; empty if there is only one."""

    document: str
    path: KeyPath

    def __str__(self) -> str:
        return " ".join(filter(None, (self.document, format_path(self.path))))

    @property
    def is_version_label(self) -> bool:
        if self.path[:-1] != ("metadata", "labels"):
            return False
        tables = ("version_label", "short_version_label")
        return any(self.path[-1] in profiles.names("merge_rules", table) for table in tables)


class _KeyChanges(NamedTuple):
    added: list[_Key]
    removed: list[_Key]
    changed: list[_Key]

    def describe(self, *, is_ciphertext: bool) -> str:
        # Other ciphertext may hide the same value.
        verbs = ("adds", "removes", "changes or re-encrypts" if is_ciphertext else "changes")
        parts = []
        for verb, keys in zip(verbs, self, strict=True):
            if keys:
                names = abbreviate_names([f"`{key}`" for key in keys], most=_MAX_NAMED)
                parts.append(f"{verb} {names}")
        return f"upstream {'; '.join(parts)}"


def explain_encrypted(
    verdict: Verdict, texts: Sides[str], path: str, policy: Policy
) -> tuple[Verdict, str]:
    """Return the verdict about a whole encrypted file or resource that both sides changed.

    The second result is the note for its decision; empty if there is nothing to add.
    texts: empty for a missing original. path: gives their format.
    """
    # In a merge of branches, even a label is a colleague's edit, and `resolve` asks about it.
    if policy.merges_branches or verdict.rule is Rule.CHOICE or not is_encrypted(texts.local):
        return verdict, ""
    changes = _upstream_changes(texts, path)
    has_changed_keys = changes is not None and any(changes)
    # Without a changed value, an encrypted version may still have new recipients.
    is_upstream_encrypted = is_encrypted(texts.upstream)
    if changes is not None and not has_changed_keys and not is_upstream_encrypted:
        return withhold_from_encrypted(verdict.case), _ONLY_LABELS
    note = ""
    if changes and has_changed_keys:
        note = changes.describe(is_ciphertext=is_upstream_encrypted)
    stays_by_default = verdict.winner == "local" and not verdict.ruling
    if verdict.kind is Kind.COLLISION and stays_by_default and not is_upstream_encrypted:
        return verdict._replace(rule=Rule.ENCRYPTED), "; ".join(filter(None, (note, _USE_SOPS)))
    return verdict, note


def _upstream_changes(texts: Sides[str], path: str) -> _KeyChanges | None:
    """Compare the original with upstream's version, except version labels; None if unreadable."""
    old_documents, new_documents = (_documents(text, path) for text in texts[:2])
    if old_documents is None or new_documents is None:
        return None
    has_several = max(len(old_documents), len(new_documents)) > 1
    old, new = (_values(side, has_several=has_several) for side in (old_documents, new_documents))
    added = [key for key in new if key not in old]
    removed = [key for key in old if key not in new]
    # In Python, `1` equals `True`.
    changed = [key for key in new if key in old and repr(old[key]) != repr(new[key])]
    return _KeyChanges(
        _without_containers(added, removed),
        _without_containers(removed, added),
        [key for key in changed if not key.is_version_label],
    )


def _without_containers(keys: list[_Key], others: list[_Key]) -> list[_Key]:
    """Drop an empty map that gets its first key, or loses its last. That key says it all."""
    parents = {_Key(key.document, key.path[:-1]) for key in others}
    return [key for key in keys if key not in parents]


def _documents(text: str, path: str) -> list[Any] | None:
    """Return the plain data of each document, without SOPS's metadata; None if unreadable."""
    if is_encrypted(text):
        return [document.content for document in sops_documents(text)] or None
    if config_format := config_format_by_name(path):
        return _config_documents(text, config_format)
    if file_type(path) not in (Route.RESOURCES, Route.JSON):
        return None
    try:
        documents = [part.document for part in Stream(text).parts if not part.is_empty]
    except DocumentError:
        return None
    are_maps = all(isinstance(d.data, dict) and not d.duplicate_keys for d in documents)
    return [to_plain(document.data) for document in documents] if are_maps else None


def _config_documents(text: str, config_format: str) -> list[Any] | None:
    from pkgupdate.document.config_files.parse import parse_config

    config = parse_config(text.removeprefix(BOM), config_format)
    if config is None:
        return None
    data: dict[str, Any] = {}
    for (*section, key), value in config.values.items():
        entries = data.setdefault(".".join(section), {}) if section else data
        if not isinstance(entries, dict):  # a key has the name of a section
            return None
        entries[key] = to_plain(value)
    return [data]


def _values(documents: list[Any], *, has_several: bool) -> dict[_Key, Any]:
    names = _document_names(documents) if has_several else [""] * len(documents)
    values = {}
    for name, document in zip(names, documents, strict=True):
        for path, value in leaves(document):
            values[_Key(name, path)] = value
    return values


def _document_names(documents: list[Any]) -> Iterator[str]:
    seen = set()
    for number, document in enumerate(documents, 1):
        name = str(parse_identity(document) or "")
        is_usable = name and name not in seen and not mentions_ciphertext(name)
        seen.add(name)
        yield name if is_usable else f"document {number}"
