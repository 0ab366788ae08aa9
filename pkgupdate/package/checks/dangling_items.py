"""Report references to containers, CI jobs and other items that the update removes or renames."""

from __future__ import annotations

import re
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
from pkgupdate.util.regex import regex

_CONTAINER: Final = "container"
_MENTIONS_CONTAINER: Final = "ontainer"
_NAME: Final = regex(r"name[\"']?: *[\"']?([\w.-]+)")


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

    local = cache(lambda: _index_items(ctx.local.for_files(ctx.results)))
    upstream = cache(lambda: _index_items(ctx.upstream))
    merged = _index_items(ctx.result.for_files(ctx.files_differing_from_upstream))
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


def _index_items(index: ReferenceIndex) -> dict[Place, _Items]:
    by_place: dict[Place, _Items] = {}
    for manifest in index.manifests:
        kinds, text_filter = _item_kinds_to_check()
        if manifest.holds_arbitrary_data or not text_filter.search(manifest.text):
            continue
        items = by_place.setdefault(place_of(manifest), _Items([], set()))
        for path, item in item_references(manifest.value):
            if item.kind in kinds:
                items.references.append((path, item))
        items.defined.update(defined_items(manifest.value))
    return by_place


@cache
def _item_kinds_to_check() -> tuple[Set[str], re.Pattern[str]]:
    """Return the kinds to check and a filter for their references, which skips pod `template`s."""
    rows = [row for row in item_types() if not row.get("collides")]
    uses = "|".join(name for row in rows for name in row["referenced_by"])
    lists = "|".join(name for row in rows for name in row["defined_in"])
    as_field = rf"\b(?:{uses})[\"']?:(?! *\n *\w+:)"
    in_expression = rf"\b(?:{uses}|{lists})(?:\.|\[['\"])\w"
    return {row["kind"] for row in rows}, re.compile(f"{as_field}|{in_expression}")


def dangling_container_references(ctx: CheckContext) -> Iterator[Finding]:
    """Report local patches and autoscalers whose container the update removes or renames."""
    files = (path for path in ctx.changed_files if _MENTIONS_CONTAINER in ctx.local.text(path))
    if not ctx.removes_pattern(_NAME, files):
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
