"""Report the keys that upstream adds to a ConfigMap or Secret that this copy needs, but deleted.

Teams keep a Secret out of Git, generate a ConfigMap, or replace either with one of their own. The
merge leaves it deleted, and the lock moves on, so no later update would bring the new key.

    the team deleted the ConfigMap `web`, and its Deployment          the warning
    still reads `web`, which a generator or the cluster provides      dangling-reference
    reads the Secret `shop` in that container or volume instead       moved-value
    reads nothing in its place, or was deleted too                    none
"""

from collections.abc import Iterator, Set
from typing import Final, NamedTuple

from pkgupdate.field_paths import Path
from pkgupdate.package.checks.config_sources import generated_keys, secret_definitions
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.dangling_names import data_keys
from pkgupdate.references.fields import enclosing_named_item
from pkgupdate.references.index import Manifest, Reference, ReferenceIndex, references_to_kinds
from pkgupdate.util.listing import abbreviate_names

_SECRET: Final = "Secret"
_KINDS: Final = ("ConfigMap", _SECRET)
_HINT: Final = "Add it to the {} wherever you keep that, unless you do not use this setting."


class _Config(NamedTuple):
    """A ConfigMap or Secret. It has no namespace, since a copy often changes that."""

    kind: str
    name: str

    def __str__(self) -> str:
        return f"the {self.kind} `{self.name}`"

    def definitions(self, index: ReferenceIndex) -> list[Manifest]:
        return index.find_by_name(self.kind, self.name)

    def keys_in(self, index: ReferenceIndex) -> set[str]:
        return data_keys(self.definitions(index)) | generated_keys(index, self.kind, self.name)

    def uses(self, index: ReferenceIndex) -> Iterator[tuple[Manifest, Reference]]:
        for user in (manifest for manifest in index.manifests if self.name in manifest.text):
            for reference in references_to_kinds(user, [self.kind]):
                if reference.name == self.name:
                    yield user, reference


def new_keys_of_absent_configs(ctx: CheckContext) -> Iterator[Finding]:
    """Report at the first resource of the result that still references the deleted one."""
    for config, keys in _keys_left_out(ctx):
        use = next(config.uses(ctx.result), None)
        if use and (missing := keys - config.keys_in(ctx.result)):
            user, _ = use
            message = f"upstream adds {_listed(missing)} to {config}, which this copy lacks"
            yield Finding(place_of(user), message, hint=_HINT.format(config.kind))


def new_keys_of_replaced_configs(ctx: CheckContext) -> Iterator[Finding]:
    """Report at the replacement, or at its user if it is kept outside the package."""
    for config, keys in _keys_left_out(ctx):
        replacements = _replacements(ctx, config)
        # The team may have added the keys already, or the merge may have followed a rename.
        missing = keys.difference(*(new.keys_in(ctx.result) for new in replacements))
        if replacements and missing:
            new, user = next(iter(replacements.items()))
            message = f"upstream adds {_listed(missing)} to {config}, which {new} replaces"
            place = place_of(next(iter(new.definitions(ctx.result)), user))
            yield Finding(place, message, hint=_HINT.format(new.kind))


def _keys_left_out(ctx: CheckContext) -> Iterator[tuple[_Config, set[str]]]:
    """Yield upstream's new keys of each ConfigMap or Secret that the result does not have."""
    changed = ctx.upstream.for_files(ctx.files_changed_upstream).manifests
    for config in sorted({_Config(m.kind, m.name) for m in changed if m.kind in _KINDS}):
        before = config.definitions(ctx.original)
        if not before or config.definitions(ctx.result):
            continue
        keys = data_keys(config.definitions(ctx.upstream)) - data_keys(before)
        if keys and not (config.kind == _SECRET and secret_definitions(ctx, config.name)):
            yield config, keys


def _replacements(ctx: CheckContext, old: _Config) -> dict[_Config, Manifest]:
    """Return the team's own configs that are read where `old` was, each with its first user."""
    replacements: dict[_Config, Manifest] = {}
    for old_user, old_reference in old.uses(ctx.original):
        reader = enclosing_named_item(old_reference.path)  # a container, a volume or a variable
        if not reader:
            continue
        known = _configs_read_at(old_user, reader)
        for user in _local_versions(ctx, old_user):
            configs = _configs_read_at(user, reader)
            if old in configs:  # what it reads besides is an addition
                continue
            for config in configs:
                if config not in known:
                    replacements.setdefault(config, user)
    return replacements


def _configs_read_at(user: Manifest, reader: Path) -> list[_Config]:
    references = references_to_kinds(user, _KINDS)
    return [_Config(r.kind, r.name) for r in references if enclosing_named_item(r.path) == reader]


def _local_versions(ctx: CheckContext, old: Manifest) -> list[Manifest]:
    """Return the resources of that name, or else the team's own of that kind in the same file."""
    if namesakes := ctx.local.find_by_name(old.kind, old.name):
        return namesakes
    neighbours = (local for local in ctx.local.documents(old.file) if local.kind == old.kind)
    return [local for local in neighbours if not ctx.original.find_by_name(local.kind, local.name)]


def _listed(keys: Set[str]) -> str:
    return abbreviate_names([f"`{key}`" for key in sorted(keys)], most=8)
