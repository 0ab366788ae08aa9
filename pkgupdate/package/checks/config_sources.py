"""Find what defines a Secret or ConfigMap in a package, and which keys it has."""

from collections import defaultdict
from collections.abc import Iterator, Set
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.package.checks.context import CheckContext
from pkgupdate.package.checks.dangling_names import data_keys
from pkgupdate.package.model.generators import generated_data
from pkgupdate.package.model.kustomization import kustomizations_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.secrets.encryption import mentions_ciphertext

_SECRET: Final = "Secret"
_GENERATORS: Final = {"ConfigMap": "configMapGenerator", _SECRET: "secretGenerator"}
KINDS: Final = tuple(_GENERATORS)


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
    for kind, field in _GENERATORS.items():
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


def _keys_by_name(index: ReferenceIndex) -> dict[str, set[str]]:
    keys: dict[str, set[str]] = {}
    for secret in (manifest for manifest in index.manifests if manifest.kind == _SECRET):
        keys.setdefault(secret.name, set()).update(data_keys([secret]))
    return keys
