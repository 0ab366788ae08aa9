"""Find what defines a Secret or ConfigMap in a package, and which keys it has or a user reads."""

from collections import defaultdict
from collections.abc import Iterator, Set
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.package.checks.context import CheckContext
from pkgupdate.package.checks.dangling_names import data_keys
from pkgupdate.package.model.generators import GENERATOR_FIELDS, generated_data
from pkgupdate.package.model.kustomization import kustomizations_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, Reference, ReferenceIndex, references_to_kinds
from pkgupdate.secrets.encryption import mentions_ciphertext

_SECRET: Final = "Secret"
KINDS: Final = tuple(GENERATOR_FIELDS)


class Config(NamedTuple):
    """A ConfigMap or Secret. It has no namespace, since a copy often changes that."""

    kind: str
    name: str

    def __str__(self) -> str:
        return f"the {self.kind} `{self.name}`"


class KeySource(NamedTuple):
    """A kustomization, a SealedSecret or the like, and the keys that it gives to one config."""

    manifest: Manifest
    keys: Set[str]


def added_keys(ctx: CheckContext) -> dict[Config, set[str]]:
    """Return the keys that upstream adds to its ConfigMaps and Secrets, in sorted order."""
    changed = ctx.upstream.for_files(ctx.files_changed_upstream).manifests
    added = {}
    for config in sorted({Config(m.kind, m.name) for m in changed if m.kind in KINDS}):
        before, after = (side.find_by_name(*config) for side in (ctx.original, ctx.upstream))
        is_changed = [old.text for old in before] != [new.text for new in after]
        if before and is_changed and (keys := data_keys(after) - data_keys(before)):
            added[config] = keys
    return added


def config_reads(user: Manifest) -> list[Reference]:
    """Return the references to single keys, and those that take all keys."""
    references = list(references_to_kinds(user, KINDS))
    with_keys = {reference.path for reference in references if reference.key}
    return [r for r in references if r.key or r.path not in with_keys]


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


def generating_sources(
    index: ReferenceIndex, configs: Set[Config]
) -> dict[Config, list[KeySource]]:
    """Return the sources of those configs that a generator or a controller creates."""
    if not configs:
        return {}
    mentioning = index.restrict_to_files_with_words({config.name for config in configs})
    sources = defaultdict(list)
    for config, source in (*_generators(index, configs), *_controlled(mentioning, configs)):
        sources[config].append(source)
    return dict(sources)


def _generators(index: ReferenceIndex, configs: Set[Config]) -> Iterator[tuple[Config, KeySource]]:
    for kind, field in GENERATOR_FIELDS.items():
        for kustomization in kustomizations_in(index, field):
            for entry in field_values(kustomization.data, f"{field}.*"):
                config = Config(kind, str(value_at_path(entry, "name")))
                if config in configs:
                    data = generated_data(entry, kustomization.folder, index.text)
                    yield config, KeySource(index.documents(kustomization.path)[0], data.keys())


def _controlled(index: ReferenceIndex, configs: Set[Config]) -> Iterator[tuple[Config, KeySource]]:
    rows = profiles.rows("references", "generated")
    for row in (row for row in rows if "keys_at" in row or "always_has" in row):
        for source in index.manifests:
            named = {Config(row["is"], str(name)) for _, name in source.values_matching_rule(row)}
            for config in sorted(named & configs):
                keys = set(row.get("always_has", ()))
                for value in field_values(source.data, *row.get("keys_at", ())):
                    keys.update(map(str, value if isinstance(value, dict) else [value]))
                yield config, KeySource(source, keys)


def _documents(index: ReferenceIndex, path: str) -> list[Manifest]:
    return [manifest for manifest in index.documents(path) if not manifest.part.is_empty]
