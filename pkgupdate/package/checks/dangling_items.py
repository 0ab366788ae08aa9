"""Report references to containers, CI jobs and other items that the update removes or renames."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Set
from functools import cache
from typing import Final, NamedTuple

from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.patches import find_patches
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.references.items import ReferencedItem, defined_items, item_references, item_types

_CONTAINER: Final = "container"
_MENTIONS_CONTAINER: Final = "ontainer"


class _Workload(NamedTuple):
    kind: str
    name: str


class _ContainerReference(NamedTuple):
    place: Place
    path: Path
    workload: _Workload
    container: str


class _Items(NamedTuple):
    """The items that one document references, and those that it defines."""

    references: list[tuple[Path, ReferencedItem]]
    defined: set[ReferencedItem]


def dangling_item_references(ctx: CheckContext) -> Iterator[Finding]:
    """Report a dangling reference within a document if it resolves on every side that has it."""

    def resolutions(side: Mapping[Place, _Items], place: Place, item: ReferencedItem) -> set[bool]:
        """Return whether the item is defined, for each version of the document that uses it."""
        results = set()
        for other, items in side.items():
            # Non-KRM YAML has no identity, so it is the same file or one that may have moved.
            may_be_same = place.resource or other == place or other.file not in ctx.result.paths
            is_used = any(referenced == item for _, referenced in items.references)
            if other.resource == place.resource and may_be_same and is_used:
                results.add(item in items.defined)
        return results

    combined = set(ctx.files_differing_from_upstream)
    changed = {place_of(new) for new in ctx.changed_documents.after if new.file in combined}
    resources = {place.resource for place in changed}

    def versions_in(index: ReferenceIndex) -> dict[Place, _Items]:
        return _index_items(m for m in index.manifests if m.id in resources)

    local = cache(lambda: versions_in(ctx.local.for_files(ctx.results)))
    upstream = cache(lambda: versions_in(ctx.upstream))
    results = ctx.result.for_files(combined).manifests
    merged = _index_items(m for m in results if place_of(m) in changed)
    for place, items in merged.items():
        for path, item in items.references:
            if item in items.defined:
                continue
            locally = resolutions(local(), place, item)
            if False in locally:
                continue
            if locally | resolutions(upstream(), place, item) == {True}:
                message = f"references {item.kind} `{item.name}`, which no longer exists"
                yield Finding(place, message, path)


def _index_items(manifests: Iterable[Manifest]) -> dict[Place, _Items]:
    by_place: dict[Place, _Items] = {}
    # The merge itself reports the kinds that collide.
    kinds = {row["kind"] for row in item_types() if not row.get("collides")}
    for manifest in manifests:
        if manifest.holds_arbitrary_data:
            continue
        items = by_place.setdefault(place_of(manifest), _Items([], set()))
        for path, item in item_references(manifest.value):
            if item.kind in kinds:
                items.references.append((path, item))
        items.defined.update(defined_items(manifest.value))
    return by_place


def dangling_container_references(ctx: CheckContext) -> Iterator[Finding]:
    """Report local patches and autoscalers whose container the update removes or renames."""
    if not any(map(_mentions_containers, ctx.changed_documents.before)):
        return
    old, new = map(_containers_by_workload, ctx.changed_documents)
    if all(containers <= new.get(workload, containers) for workload, containers in old.items()):
        return
    before = _containers_by_workload(ctx.local.for_files(ctx.results).manifests)
    after = _containers_by_workload(ctx.result.for_files(ctx.results).manifests)
    removed = set()
    for workload in before.keys() & after.keys():
        for container in before[workload] - after[workload]:
            removed.add((workload, container))
    if not removed:
        return
    upstreams = set(_container_references(ctx.upstream))
    for reference in dict.fromkeys(_container_references(ctx.result.for_files(ctx.local.paths))):
        place, path, workload, container = reference
        if (workload, container) in removed and reference not in upstreams:
            message = f"{workload.kind} {workload.name} no longer has container {container}"
            yield Finding(place, message, path)


def _mentions_containers(manifest: Manifest) -> bool:
    return _MENTIONS_CONTAINER in manifest.text and not manifest.holds_arbitrary_data


def _containers_by_workload(manifests: Iterable[Manifest]) -> Mapping[_Workload, Set[str]]:
    containers: dict[_Workload, set[str]] = defaultdict(set)
    for manifest in filter(_mentions_containers, manifests):
        if manifest.data:
            names = [name for kind, name in defined_items(manifest.value) if kind == _CONTAINER]
            containers[_Workload(manifest.kind, manifest.name)].update(names)
    return containers


def _container_references(index: ReferenceIndex) -> Iterator[_ContainerReference]:
    for patch, target in find_patches(index):
        for named, containers in _containers_by_workload([patch]).items():
            kind = str(value_at_path(target, "kind") or named.kind)
            name = str(value_at_path(target, "name") or named.name)
            for container in sorted(containers):
                yield _ContainerReference(Place(patch.file), (), _Workload(kind, name), container)
    for manifest in filter(_mentions_containers, index.manifests):
        yield from _references_in_resource(manifest)


def _references_in_resource(manifest: Manifest) -> Iterator[_ContainerReference]:
    """An autoscaler names a container, and its workload in a field such as `targetRef`."""
    references = item_references(manifest.value)
    containers = [(path, item.name) for path, item in references if item.kind == _CONTAINER]
    if not containers:
        return
    for value in field_values(manifest.data, "**"):
        kind, name = value_at_path(value, "kind"), value_at_path(value, "name")
        if isinstance(kind, str) and isinstance(name, str):
            for path, container in containers:
                yield _ContainerReference(
                    place_of(manifest), path, _Workload(kind, name), container
                )
