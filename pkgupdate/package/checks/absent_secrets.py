"""Report the keys that upstream adds to a Secret that this copy uses, but does not have.

Teams keep a Secret out of Git, or create it in the cluster. The merge leaves it deleted, and the
lock moves on, so no later update would bring the new key to whoever has the Secret.
"""

from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.dangling_names import data_keys
from pkgupdate.references.index import Manifest, ReferenceIndex, secret_references
from pkgupdate.secrets.encryption import mentions_ciphertext
from pkgupdate.util.listing import abbreviate_names

_SECRET: Final = "Secret"
_HINT: Final = "Add it to the Secret wherever you keep that, unless you do not use this setting."


def new_keys_of_absent_secrets(ctx: CheckContext) -> Iterator[Finding]:
    """Report at the first resource of the result that references each such Secret."""
    added = added_secret_keys(ctx)
    absent = [name for name in added if not secret_definitions(ctx, name)]
    for name in sorted(absent):
        if user := next(_users_of(name, ctx.result.manifests), None):
            listed = abbreviate_names([f"`{key}`" for key in sorted(added[name])], most=8)
            message = f"upstream adds {listed} to the Secret `{name}`, which this copy lacks"
            yield Finding(place_of(user), message, hint=_HINT)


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


def _documents(index: ReferenceIndex, path: str) -> list[Manifest]:
    return [manifest for manifest in index.documents(path) if not manifest.part.is_empty]


def _keys_by_name(index: ReferenceIndex) -> dict[str, set[str]]:
    keys: dict[str, set[str]] = {}
    for secret in (manifest for manifest in index.manifests if manifest.kind == _SECRET):
        keys.setdefault(secret.name, set()).update(data_keys([secret]))
    return keys


def _users_of(name: str, manifests: Iterable[Manifest]) -> Iterator[Manifest]:
    for manifest in manifests:
        if name in manifest.text and any(ref.name == name for ref in secret_references(manifest)):
            yield manifest
