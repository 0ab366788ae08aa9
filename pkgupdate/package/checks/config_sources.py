"""Find what defines a Secret or ConfigMap in a package, and which keys it has."""

from collections.abc import Iterator
from typing import Final

from pkgupdate import profiles
from pkgupdate.field_paths import Path
from pkgupdate.package.checks.context import CheckContext
from pkgupdate.package.checks.dangling_names import data_keys
from pkgupdate.references.fields import enclosing_named_item, find_fields
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.secrets.encryption import mentions_ciphertext

_SECRET: Final = "Secret"


def added_secret_keys(ctx: CheckContext) -> dict[str, set[str]]:
    """Return the keys that upstream adds to its Secrets, by the name of the Secret."""
    old, new = (_keys_by_name(index) for index in (ctx.original, ctx.upstream))
    return {name: keys for name in old.keys() & new.keys() if (keys := new[name] - old[name])}


def secret_definitions(ctx: CheckContext, name: str) -> list[Manifest]:
    """Return the result's Secrets of a name. If SOPS hides the name, upstream's file shows it."""
    secrets = secrets_named(ctx.result, name)
    for version in (ctx.original, ctx.upstream):
        for known in secrets_named(version, name):
            upstreams, own = (_documents(side, known.file) for side in (version, ctx.result))
            counterpart = own[upstreams.index(known)] if len(upstreams) == len(own) else None
            if counterpart and mentions_ciphertext(counterpart.id):
                secrets.append(counterpart)
    return secrets


def secrets_named(index: ReferenceIndex, name: str) -> list[Manifest]:
    """Ignore the namespace, which a copy often changes."""
    return index.restrict_to_files_with_words({name}).find_by_name(_SECRET, name)


def generated_keys(index: ReferenceIndex, kind: str, name: str) -> set[str]:
    """Return the keys that a generator, a SealedSecret or a similar source gives to a resource."""
    rows = [row for row in profiles.rows("references", "generated") if row["is"] == kind]
    keys: set[str] = set()
    for source in index.restrict_to_files_with_words({name}).manifests:
        for row in rows:
            for path, generated_name in source.values_matching_rule(row):
                if generated_name == name:
                    keys.update(_keys_of_source(source, row, enclosing_named_item(path)))
    return keys


def _keys_of_source(source: Manifest, row: profiles.Row, generator: Path) -> Iterator[str]:
    """generator: its path, if the source has several, as a kustomization does."""
    yield from row.get("always_has", ())
    for field in row.get("keys_at", ()):
        for path, value in find_fields(source.data, field):
            if path[: len(generator)] == generator:
                entries = value if isinstance(value, dict) else [value]
                # kustomize's entries are `KEY=value`, `KEY=path` or a path.
                yield from (str(entry).partition("=")[0].rpartition("/")[2] for entry in entries)


def _documents(index: ReferenceIndex, path: str) -> list[Manifest]:
    return [manifest for manifest in index.documents(path) if not manifest.part.is_empty]


def _keys_by_name(index: ReferenceIndex) -> dict[str, set[str]]:
    keys: dict[str, set[str]] = {}
    for secret in (manifest for manifest in index.manifests if manifest.kind == _SECRET):
        keys.setdefault(secret.name, set()).update(data_keys([secret]))
    return keys
