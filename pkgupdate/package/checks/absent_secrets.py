"""Report the keys that upstream adds to a Secret that this copy uses, but does not have.

Teams keep a Secret out of Git, or create it in the cluster. The merge leaves it deleted, and the
lock moves on, so no later update would bring the new key to whoever has the Secret.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex, secret_references
from pkgupdate.util.listing import abbreviate_names

_SECRET: Final = "Secret"
_HINT: Final = "Add it to the Secret wherever you keep that, unless you do not use this setting."


def new_keys_of_absent_secrets(ctx: CheckContext) -> Iterator[Finding]:
    """Report at the first resource of the result that references each such Secret."""
    old, new = (_keys_by_name(index) for index in (ctx.original, ctx.upstream))
    added = {name: keys for name in old.keys() & new.keys() if (keys := new[name] - old[name])}
    absent = added.keys() - _keys_by_name(ctx.result).keys() if added else ()
    for name in sorted(absent):
        if user := next(_users_of(name, ctx.result.manifests), None):
            listed = abbreviate_names([f"`{key}`" for key in sorted(added[name])], most=8)
            message = f"upstream adds {listed} to the Secret `{name}`, which this copy lacks"
            yield Finding(place_of(user), message, hint=_HINT)


def _keys_by_name(index: ReferenceIndex) -> dict[str, set[str]]:
    """Ignore the namespace, which a copy often changes."""
    keys: dict[str, set[str]] = {}
    for secret in (manifest for manifest in index.manifests if manifest.kind == _SECRET):
        sections = (value_at_path(secret.data, field) for field in ("data", "stringData"))
        names = (str(key) for section in sections if isinstance(section, dict) for key in section)
        keys.setdefault(secret.name, set()).update(names)
    return keys


def _users_of(name: str, manifests: Iterable[Manifest]) -> Iterator[Manifest]:
    for manifest in manifests:
        if name in manifest.text and any(ref.name == name for ref in secret_references(manifest)):
            yield manifest
