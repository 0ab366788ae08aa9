"""Edits that most resources of a package have in common: another namespace, a label of the team.

Functions write them, or people who put the whole package somewhere. They are about no single
resource, and no reason to keep one that upstream deleted.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Set
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import islice
from typing import Final, TypeAlias

from pkgupdate.document.values import MISSING, MaybeValue, Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.merge.policy import Policy
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import resources_of
from pkgupdate.package.load.sources import Source, Sources

Edits: TypeAlias = Set[tuple[str, str]]
"""Texts that are new here, each with what it stands under (see `_place`)."""

_ENOUGH: Final = 200
"""So many resources tell what all have."""
_CONTENTS: Final = frozenset(("data", "stringData", "binaryData"))
"""What a ConfigMap or Secret is there for: an edit of it is about that one, whatever others got."""


def common_edits(sources: Sources, policy: Policy) -> Edits:
    """What more than half of the resources got here, and of those that upstream still has, too."""
    if not policy.refinements.fills_setters:
        return frozenset()
    every, kept = _Tally(), _Tally()
    for original, local in islice(_pairs(sources), _ENOUGH):
        edits: Edits = frozenset()
        if original.core != local.core:
            with suppress(DocumentError):
                data = original.part.document.data, local.part.document.data
                edits = set(_edits(*data))
            original.part.forget_document()
            local.part.forget_document()
        for tally in (every, kept) if original.path in sources.upstream.paths else (every,):
            tally.add(local, edits)
    return {
        edit
        for edit, times in every.edits.items()
        if times > 1 and every.is_common(edit) and kept.is_common(edit)
    }


@dataclass(slots=True)
class _Tally:
    """How many resources there are, how many of them in a namespace, and how many got an edit."""

    number: int = 0
    in_namespace: int = 0
    edits: Counter[tuple[str, str]] = field(default_factory=Counter)

    def add(self, resource: Resource, edits: Edits) -> None:
        self.number += 1
        self.in_namespace += bool(resource.identity and resource.identity.namespace)
        self.edits.update(edits)

    def is_common(self, edit: tuple[str, str]) -> bool:
        """Did more than half get it, if there are any? A namespace counts among those in one."""
        number = self.in_namespace if edit[0] == "namespace" else self.number
        return not number or 2 * self.edits[edit] > number


def without_common(common: Edits, original: MaybeValue, local: Value, key: str = "") -> Value:
    """The local value, in which what most resources got is as the original has it.

    key: what it stands under (see `_place`).
    """
    if key in _CONTENTS:
        return local
    if isinstance(local, dict):
        before = original if isinstance(original, dict) else {}
        return {
            name: without_common(common, before.get(name, MISSING), value, _place(local, name))
            for name, value in local.items()
            if name in before or not _is_common(value, common, _place(local, name))
        }
    if isinstance(local, list) and isinstance(original, list) and len(original) == len(local):
        return [without_common(common, *pair, key) for pair in zip(original, local, strict=True)]
    return original if isinstance(original, str) and _is_common(local, common, key) else local


def _is_common(value: Value, common: Edits, key: str) -> bool:
    """Is it such a text, or a map that holds nothing else?"""
    if key in _CONTENTS:
        return False
    if isinstance(value, dict):
        return bool(value) and all(
            _is_common(v, common, _place(value, k)) for k, v in value.items()
        )
    return isinstance(value, str) and (key, value) in common


def _pairs(sources: Sources) -> Iterator[tuple[Resource, Resource]]:
    """The resources of both versions, original and local: those that are where they were, then
    those that went to a file that is new here."""
    original, _, local = sources
    for path in sorted(original.paths & local.paths):
        if route_of(path) is Route.RESOURCES:
            pairs = zip(resources_of(original, path), resources_of(local, path), strict=False)
            for one, other in pairs:
                if one.identity and other.identity and one.identity[:2] == other.identity[:2]:
                    yield one, other
    gone, new = (_by_name(*side) for side in ((original, local), (local, original)))
    for name, one in gone.items():
        if name in new:
            yield one, new[name]


def _by_name(source: Source, other: Source) -> Mapping[tuple[str, ...], Resource]:
    """The resources in files that the other version has not, by kind and name."""
    return {
        (*resource.identity[:2], resource.identity.name): resource
        for path in sorted(source.paths - other.paths)
        if route_of(path) is Route.RESOURCES
        for resource in resources_of(source, path)
        if resource.identity and resource.identity.is_named
    }


def _edits(original: MaybeValue, local: Value, key: str = "") -> Iterator[tuple[str, str]]:
    if key in _CONTENTS:
        return
    if isinstance(local, dict):
        before = original if isinstance(original, dict) else {}
        for name, value in local.items():
            yield from _edits(before.get(name, MISSING), value, _place(local, name))
    elif isinstance(local, list) and isinstance(original, list):
        for pair in zip(original, local, strict=False):
            yield from _edits(*pair, key)
    elif isinstance(local, str) and local != original:
        yield key, local


def _place(data: dict[Value, Value], key: Value) -> str:
    """What tells an entry of a map: its key, but that of a variable's value says nothing."""
    name = data.get("name")
    return f"{name}=" if key == "value" and isinstance(name, str) else key_text(key)
