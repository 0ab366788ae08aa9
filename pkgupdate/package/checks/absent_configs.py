"""Report the keys that upstream adds to a ConfigMap or Secret, if the team uses another instead.

Teams keep a Secret out of Git, generate a ConfigMap, or point a workload at one of their own. The
lock moves on, so no later update would bring the new key there.

    upstream adds a key to the ConfigMap `web`, and the team      the warning
    deleted it, and has a generator of that name                  dangling-reference
    deleted it, but a workload would read the key                 dangling-reference
    made its workload read the Secret `shop` instead              moved-value
    deleted it, and uses neither it nor a replacement             none
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Set
from itertools import chain
from typing import Final

from pkgupdate.package.checks.config_sources import (
    Config,
    KeySource,
    added_keys,
    config_reads,
    generating_sources,
    secret_definitions,
)
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.dangling_names import data_keys, new_dangling_references
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.util.listing import abbreviate_names

_HINT: Final = "Make the same addition in {}, unless you do not need it."
_POD_INPUTS: Final = frozenset({"envFrom", "volumes"})
"""Unlike `imagePullSecrets`, these give a container its settings."""


def new_keys_of_absent_configs(ctx: CheckContext) -> Iterator[Finding]:
    """Report at each of the team's generators, or else at the first resource that reads a key."""
    added = {c: keys for c, keys in added_keys(ctx).items() if _is_absent(ctx, c)}
    generators = _own_generators(ctx, added.keys())
    for config, sources in generators.items():
        for source, keys in sources:
            if missing := added[config] - keys:
                message = f"{_addition(missing, config)}, which you generate here instead"
                yield Finding(place_of(source), message, hint=_HINT.format(f"your {config.kind}"))
    unprovided = {config: keys for config, keys in added.items() if config not in generators}
    yield from _keys_read_from_outside(ctx, unprovided)


def _own_generators(ctx: CheckContext, configs: Set[Config]) -> dict[Config, list[KeySource]]:
    """Upstream's may be examples, which say nothing about where the team keeps a config."""
    generators = generating_sources(ctx.result, configs)
    upstreams = generating_sources(ctx.original, generators.keys())
    own = {}
    for config, sources in generators.items():
        upstreams_files = {source.manifest.file for source in upstreams.get(config, ())}
        if own_sources := [s for s in sources if s.manifest.file not in upstreams_files]:
            own[config] = own_sources
    return own


def _keys_read_from_outside(
    ctx: CheckContext, added: Mapping[Config, Set[str]]
) -> Iterator[Finding]:
    used_before = {config for _, config, _ in _uses(ctx.local, added.keys())}
    reported = set()
    for user, config, key in _uses(ctx.result, added.keys()):
        if config not in used_before and (new_dangling_references, user.file) in ctx.reported:
            continue
        # Whoever keeps a Secret does not see upstream's file, and others may read it too.
        is_needed = not key or key in added[config] or config.kind == "Secret"
        if is_needed and config not in reported:
            reported.add(config)
            message = f"{_addition(added[config], config)}, which you deleted but still use"
            where = f"the {config.kind}, wherever you keep it"
            yield Finding(place_of(user), message, hint=_HINT.format(where))


def _uses(index: ReferenceIndex, configs: Set[Config]) -> Iterator[tuple[Manifest, Config, str]]:
    """Yield each user of a config with the key that it reads, which is empty for all keys."""
    for user in _possible_users(index, configs):
        for reference in config_reads(user):
            config = Config(reference.kind, reference.name)
            if config in configs:
                yield user, config, reference.key


def new_keys_of_replaced_configs(ctx: CheckContext) -> Iterator[Finding]:
    """Report at the replacement, or at its user if there are several, or it has no manifest."""
    added = added_keys(ctx)
    replacements = list(_replacements(ctx, added.keys()))
    own_configs = set(chain.from_iterable(news for _, news, _ in replacements))
    generators = generating_sources(ctx.result, own_configs)
    reported = set()
    for old, news, user in replacements:
        definitions = [manifest for new in news for manifest in ctx.result.find_by_name(*new)]
        sources = [source for new in news for source in generators.get(new, ())]
        missing = added[old].difference(data_keys(definitions), *(s.keys for s in sources))
        if missing and (old, news) not in reported:
            reported.add((old, news))
            names = " or ".join(map(str, news))
            message = f"{_addition(missing, old)}, which you may have replaced with {names}"
            place = place_of(definitions[0] if len(news) == len(definitions) == 1 else user)
            yield Finding(place, message, hint=_HINT.format(names))


def _is_absent(ctx: CheckContext, config: Config) -> bool:
    if config.kind == "Secret":
        return not secret_definitions(ctx, config.name)
    return not ctx.result.find_by_name(*config)


def _replacements(
    ctx: CheckContext, olds: Set[Config]
) -> Iterator[tuple[Config, tuple[Config, ...], Manifest]]:
    """Yield each config that a workload no longer reads, what it now reads, and the workload."""
    old_users = _possible_users(ctx.original.for_files(ctx.customized_files), olds)
    if not old_users:
        return
    workloads = defaultdict(list)
    for local in ctx.local.for_files(ctx.customized_files).manifests:
        if "containers" in local.text:
            workloads[local.name].append(local)
    followed = _followed_renames(ctx)
    for old_user in old_users:
        before = _pod_inputs(old_user)
        for user in workloads.get(old_user.name) or _own_neighbours(ctx, old_user):
            after = _pod_inputs(user)
            news = tuple(sorted(after - before))
            for old in sorted((before & olds) - after):
                if news and followed.get(old) not in news:
                    yield old, news, user


def _own_neighbours(ctx: CheckContext, old: Manifest) -> list[Manifest]:
    """Return what a deleted resource may have been renamed to, within its file."""
    if ctx.local.find_by_name(old.kind, old.name):
        return []
    neighbours = (local for local in ctx.local.documents(old.file) if local.kind == old.kind)
    return [local for local in neighbours if not ctx.original.find_by_name(local.kind, local.name)]


def _followed_renames(ctx: CheckContext) -> dict[Config, Config]:
    """The merge has applied the new keys to these, or has said why it did not."""
    renames = {}
    for original, _, local in (merged.unit for merged in ctx.merged):
        if original and original.identity and local and local.identity:
            old, new = original.identity, local.identity
            renames[Config(old.kind, old.name)] = Config(new.kind, new.name)
    return renames


def _possible_users(index: ReferenceIndex, configs: Set[Config]) -> list[Manifest]:
    mentioning = index.restrict_to_files_with_words({config.name for config in configs})
    return [manifest for manifest in mentioning.manifests if not manifest.holds_arbitrary_data]


def _pod_inputs(workload: Manifest) -> set[Config]:
    """Return the configs of which a workload's containers get all keys."""
    whole = (reference for reference in config_reads(workload) if not reference.key)
    return {Config(r.kind, r.name) for r in whole if not _POD_INPUTS.isdisjoint(r.path)}


def _addition(keys: Set[str], config: Config) -> str:
    listed = abbreviate_names([f"`{key}`" for key in sorted(keys)], most=8)
    return f"upstream adds {listed} to {config}"
