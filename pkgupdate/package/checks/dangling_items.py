"""Report references to containers, CI jobs and other items that the update removes or renames."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Set
from functools import cache
from typing import Final, TypeAlias

from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.patches import find_patches
from pkgupdate.paths import Path
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.references.items import ReferencedItem, defined_items, item_references, item_types
from pkgupdate.regex import regex

_CONTAINER: Final = "container"
_MENTIONS_CONTAINER: Final = "ontainer"
_NAME: Final = regex(r"name[\"']?: *[\"']?([\w.-]+)")

_Workload: TypeAlias = tuple[str, str]
"""A kind and a name."""
_Items: TypeAlias = dict[Place, tuple[list[tuple[Path, ReferencedItem]], set[ReferencedItem]]]
"""The references and the definitions of each document."""


def dangling_item_references(ctx: CheckContext) -> Iterator[Finding]:
    """Report a dangling reference within a document if it resolves on every side that has it."""

    def is_defined_on_each_side(side: _Items, place: Place, item: ReferencedItem) -> set[bool]:
        return {
            item in defined
            for other, (references, defined) in side.items()
            if other.resource == place.resource
            if place.resource or other == place or other.file not in ctx.result.paths
            if any(referenced == item for _, referenced in references)
        }

    dangling = [
        (place, path, item)
        for place, (references, defined) in _index_items(
            ctx.result.for_files(ctx.files_differing_from_upstream)
        ).items()
        for path, item in references
        if item not in defined
    ]
    local = _index_items(ctx.local.for_files(ctx.results)) if dangling else {}
    upstream = cache(lambda: _index_items(ctx.upstream))
    for place, path, item in dangling:
        locally = is_defined_on_each_side(local, place, item)
        if all(locally) and locally | is_defined_on_each_side(upstream(), place, item) == {True}:
            yield Finding(
                place, f"references {item.kind} `{item.name}`, which no longer exists", path
            )


def _index_items(index: ReferenceIndex) -> _Items:
    found: _Items = {}
    for manifest in index.manifests:
        kinds, text_filter = _item_kinds_to_check()
        if not manifest.holds_arbitrary_data and text_filter.search(manifest.text):
            references, defined = found.setdefault(place_of(manifest), ([], set()))
            references += (ref for ref in item_references(manifest.value) if ref[1].kind in kinds)
            defined.update(defined_items(manifest.value))
    return found


@cache
def _item_kinds_to_check() -> tuple[Set[str], re.Pattern[str]]:
    """Return the kinds to check and a filter for their references, which skips pod `template`s."""
    rows = [row for row in item_types() if not row.get("collides")]
    uses, lists = (
        "|".join(name for row in rows for name in row[column])
        for column in ("referenced_by", "defined_in")
    )
    pattern = rf"\b(?:{uses})[\"']?:(?! *\n *\w+:)|\b(?:{uses}|{lists})(?:\.|\[['\"])\w"
    return {row["kind"] for row in rows}, re.compile(pattern)


def dangling_container_references(ctx: CheckContext) -> Iterator[Finding]:
    """Report local patches and autoscalers whose container the update removes or renames."""
    if not ctx.removes_pattern(
        _NAME, (p for p in ctx.changed_files if _MENTIONS_CONTAINER in ctx.local.text(p))
    ):
        return
    before, after = (
        _containers_by_workload(side.for_files(ctx.results).manifests)
        for side in (ctx.local, ctx.result)
    )
    removed = {(w, name) for w in before.keys() & after.keys() for name in before[w] - after[w]}
    if not removed:
        return
    upstream = {*_container_references(ctx.upstream)}
    for reference in dict.fromkeys(_container_references(ctx.result.for_files(ctx.local.paths))):
        place, path, workload, name = reference
        if (workload, name) in removed and reference not in upstream:
            yield Finding(place, f"{' '.join(workload)} no longer has container {name}", path)


def _mentions_containers(manifest: Manifest) -> bool:
    return _MENTIONS_CONTAINER in manifest.text and not manifest.holds_arbitrary_data


def _containers_by_workload(manifests: Iterable[Manifest]) -> Mapping[_Workload, Set[str]]:
    found: dict[_Workload, set[str]] = defaultdict(set)
    for manifest in filter(_mentions_containers, manifests):
        if manifest.data:
            names = (name for kind, name in defined_items(manifest.value) if kind == _CONTAINER)
            found[manifest.kind, manifest.name].update(names)
    return found


def _container_references(index: ReferenceIndex) -> Iterator[tuple[Place, Path, _Workload, str]]:
    for patch, target in find_patches(index):
        for (kind, name), names in _containers_by_workload([patch]).items():
            workload = (
                str(value_at_path(target, "kind") or kind),
                str(value_at_path(target, "name") or name),
            )
            yield from ((Place(patch.file), (), workload, name) for name in sorted(names))
    for manifest in filter(_mentions_containers, index.manifests):
        references = [ref for ref in item_references(manifest.value) if ref[1].kind == _CONTAINER]
        for found in field_values(manifest.data, "**") if references else ():
            workload = value_at_path(found, "kind"), value_at_path(found, "name")
            if all(isinstance(part, str) for part in workload):
                yield from (
                    (place_of(manifest), at, workload, item.name) for at, item in references
                )
