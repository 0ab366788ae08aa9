"""Infer rules from a copy. A rule needs consistent evidence; anything less is an ordinary edit."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Set
from typing import Final

from pkgupdate import profiles
from pkgupdate.customize.fields import mirrored_name
from pkgupdate.customize.trees import all_images, moved_identity
from pkgupdate.document.encoding import decode
from pkgupdate.package.model.excerpts import abridge_manifest
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.model.local_config import is_local_config
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.image_ref import base_name, image_name, repository_path
from pkgupdate.references.index import Manifest
from pkgupdate.settings.customization import (
    ANY_REGISTRY,
    DROP,
    REGISTRY_PLACEHOLDER,
    Customization,
    rule_problem,
)

_LEAST_RESOURCES: Final = 2
"""A change to a single resource says nothing about the resources that upstream will add."""


def infer_rules(original: Tree, local: Tree, known: Customization) -> Customization:
    """Return the rules that a copy follows, besides the `known` ones."""
    before, after = _resources(original), _resources(local)
    moves = _namespace_rules(before.keys(), after.keys())
    namespaces = {old: new for old, new in moves.items() if old not in known.namespaces}
    all_moves = {**namespaces, **known.namespaces}
    pairs = []
    for identity, manifest in before.items():
        moved = moved_identity(identity, all_moves)
        if counterpart := after.get(moved) or after.get(identity):
            pairs.append((manifest, counterpart))
    old_images, new_images = all_images(original), all_images(local)
    return Customization(
        namespaces,
        _registry_rules(_image_names(old_images), _image_names(new_images), known.registries),
        _common_additions(pairs, "labels", known.labels),
        _common_additions(pairs, "annotations", known.annotations),
        {} if known.digests else _digest_rules(old_images, new_images),
    )


def _digest_rules(before: Set[str], after: Set[str]) -> dict[str, str]:
    """Find out whether the copy dropped the digest of every image that it kept."""
    pinned = {base_name(image_name(image)) for image in before if "@" in image}
    kept = [image for image in after if base_name(image_name(image)) in pinned]
    is_consistent = len(kept) >= _LEAST_RESOURCES and not any("@" in image for image in kept)
    return {ANY_REGISTRY: DROP} if is_consistent else {}


def _resources(tree: Tree) -> dict[Identity, Manifest]:
    ignore = Ignore(tree)
    resources = {}
    for path, entry in tree.entries.items():
        is_data = entry.kind.is_file and file_type(path) in (Route.RESOURCES, Route.JSON)
        if not is_data or ignore.is_ignored(path):
            continue
        for manifest in split_manifests(path, abridge_manifest(decode(tree.read(path)) or "")):
            if manifest.name and not manifest.is_list:
                resources[Identity(*manifest.key)] = manifest
    return resources


def _namespace_rules(before: Set[Identity], after: Set[Identity]) -> dict[str, str]:
    """Find the namespaces whose surviving resources all went to the same other one.

    A resource that the original has in several namespaces, as kube-prometheus has its Roles, counts
    only for the namespace that it left.
    """
    arrived = defaultdict(set)
    for identity in after - before:
        arrived[identity.with_name("", identity.name)].add(identity.namespace)
    destinations = defaultdict(list)
    for identity in before:
        is_cluster_scoped = identity.kind in profiles.names("functions", "cluster_scoped")
        if not identity.namespace or is_cluster_scoped:
            continue
        if identity in after:
            destinations[identity.namespace].append(identity.namespace)
        else:
            destinations[identity.namespace] += arrived[identity.with_name("", identity.name)]
    rules = {}
    for old, found in sorted(destinations.items()):
        is_consistent = len(found) >= _LEAST_RESOURCES and len(set(found)) == 1
        if is_consistent and found[0] != old and not rule_problem("namespaces", old, found[0]):
            rules[old] = found[0]
    return rules


def _common_additions(
    pairs: list[tuple[Manifest, Manifest]], field: str, known: Mapping[str, str]
) -> dict[str, str]:
    """Find the labels or annotations that every local resource has, and no original one."""
    common: dict[str, str] | None = None
    count = 0
    for old, new in pairs:
        if not isinstance(new.data, dict) or is_local_config(new.data):
            continue
        had, has = _metadata_entries(old, field), _metadata_entries(new, field)
        added = {key: value for key, value in has.items() if key not in had}
        common = added if common is None else dict(common.items() & added.items())
        count += 1
        if not common:
            return {}
    if not common or count < _LEAST_RESOURCES:
        return {}
    rules = {}
    for key, value in sorted(common.items()):
        is_from_tool = key.startswith(profiles.names("customize", "tool_key_prefix"))
        is_template = "{{" in value or "${" in value
        if not (key in known or is_from_tool or is_template or rule_problem(field, key, value)):
            rules[key] = value
    return rules


def _metadata_entries(manifest: Manifest, field: str) -> dict[str, str]:
    entries = value_at_path(manifest.data, f"metadata.{field}")
    if not isinstance(entries, dict):
        return {}
    return {key: value for key, value in entries.items() if isinstance(value, str)}


def _image_names(images: Set[str]) -> set[str]:
    return set(map(image_name, images))


def _registry_rules(before: Set[str], after: Set[str], known: Mapping[str, str]) -> dict[str, str]:
    """Find the widest prefixes whose surviving images all moved to a mirror in the same way."""
    local_base_names = {base_name(name) for name in after}
    surviving = {name for name in before if base_name(name) in local_base_names}
    unexplained = {name for name in surviving if mirrored_name(name, known) == name}
    candidates: set[tuple[str, str]] = set()
    for old in unexplained - after:
        for new in after - before:
            candidates.update(_candidate_rules(old, new))
    rules: dict[str, str] = {}
    for source, target in sorted(candidates, key=lambda rule: (len(rule[0]), rule)):
        renamed = {name: mirrored_name(name, {source: target}) for name in unexplained}
        covered = {old: new for old, new in renamed.items() if new != old}
        is_consistent = all(new in after and old not in after for old, new in covered.items())
        if source in known or not covered or not is_consistent:
            continue
        if _is_enough_evidence(source, target, covered.keys()):
            rules[source] = target
            unexplained -= covered.keys()
    return rules


def _candidate_rules(old: str, new: str) -> Iterator[tuple[str, str]]:
    """Yield the rules that would turn one full image name into the other."""
    host, new_host = _host(old), _host(new)
    if new_host == host or new_host in profiles.names("customize", "public_registry"):
        return
    if new.endswith(f"/{old}"):
        yield ANY_REGISTRY, new.removesuffix(old) + REGISTRY_PLACEHOLDER
    if new.endswith(f"/{repository_path(old)}"):
        mirror = new.removesuffix(f"/{repository_path(old)}")
        yield host, mirror
        if not mirror.endswith(f"/{host}"):
            yield ANY_REGISTRY, mirror
    if base_name(old) == base_name(new):
        yield old.rpartition("/")[0], new.rpartition("/")[0]


def _is_enough_evidence(source: str, target: str, covered: Set[str]) -> bool:
    """Heuristic: one image may be a private build, unless its path repeats upstream's registry."""
    hosts = {_host(name) for name in covered}
    if REGISTRY_PLACEHOLDER in target or (source != ANY_REGISTRY and f"/{source}" in target):
        return True
    return len(hosts if source == ANY_REGISTRY else covered) >= _LEAST_RESOURCES


def _host(name: str) -> str:
    return name.partition("/")[0]
