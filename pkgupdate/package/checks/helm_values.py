"""Report local Helm values that upstream no longer reads."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Mapping, Set
from typing import Any, Final, TypeAlias

from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.model.sources import is_below, parent_folders, path_in
from pkgupdate.references.index import ReferenceIndex
from pkgupdate.util.regex import regex

_Keys: TypeAlias = tuple[str, ...]
_USE: Final = regex(r"\.Values((?:\.\w+)+)")
_DEFAULTS: Final = "values.yaml"


def _leaf_values(data: Any, path: _Keys = ()) -> Iterator[tuple[_Keys, Any]]:
    if isinstance(data, dict) and data:
        for key, value in data.items():
            yield from _leaf_values(value, (*path, key))
    elif path:
        yield path, data


def _file_values(index: ReferenceIndex, file: str) -> Mapping[_Keys, Any]:
    documents = (m.data for m in index.for_files([file]).manifests if not m.kind)
    return dict(leaf for data in documents for leaf in _leaf_values(data))


def moved_values(ctx: CheckContext) -> Iterator[Finding]:
    """Report a locally changed value whose default upstream moved to a new key.

    Heuristic: exactly one new key has the old default, and one key name contains the other, as
    when `replica` becomes `controller.replicaCount`.
    """
    for file in ctx.files_differing_from_upstream:
        if not (original := _file_values(ctx.original, file)):
            continue
        upstream = _file_values(ctx.upstream, file)
        if not (removed := original.keys() - upstream.keys()):
            continue
        local, result = _file_values(ctx.local, file), _file_values(ctx.result, file)
        added = upstream.keys() - original.keys()
        for old in sorted(removed & local.keys()):
            default = original[old]
            if local[old] == default:
                continue
            same_default = [key for key in added if upstream[key] == default]
            successors = [key for key in same_default if _are_key_names_related(key, old)]
            if len(successors) == 1 and result.get(successors[0]) == default:
                new = format_path(successors[0])
                message = f"upstream moved it to `{new}`, which lacks the local change"
                hint = f"Give `{new}` your value, and delete `{format_path(old)}`."
                yield Finding(Place(file), message, old, hint=hint)


def _are_key_names_related(one: _Keys, other: _Keys) -> bool:
    short, long = sorted((one[-1].lower(), other[-1].lower()), key=len)
    return short in long


def unused_values(ctx: CheckContext) -> Iterator[Finding]:
    """Report local values that a chart's defaults and templates both stop mentioning."""
    has_moves = any(detector is moved_values for detector, _ in ctx.reported)
    moved = {(f.place.file, f.path) for f in moved_values(ctx)} if has_moves else set()
    for chart in sorted(parent_folders(ctx.results)):
        defaults = path_in(chart, _DEFAULTS)
        removed = _removed_keys(ctx, chart) if defaults in ctx.upstream.paths else set()
        if not removed:
            continue
        still_read = set(_file_values(ctx.upstream, defaults))
        still_read |= _keys_used_by_templates(ctx.result, chart)
        for file, prefix in _override_files(ctx, chart):
            original = _file_values(ctx.original, file)
            for path, value in _file_values(ctx.result, file).items():
                if path[: len(prefix)] != prefix or original.get(path) == value:
                    continue
                if (file, path) not in moved and _is_unread(
                    path[len(prefix) :], removed, still_read
                ):
                    message = (
                        f"has no effect: upstream removed it from {defaults} and the templates"
                    )
                    yield Finding(Place(file), message, path)


def _removed_keys(ctx: CheckContext, chart: str) -> set[_Keys]:
    """Return the keys that a chart had as defaults or used in templates, and has no default for."""
    defaults = path_in(chart, _DEFAULTS)
    used_before = _keys_used_by_templates(ctx.local.for_files(ctx.changed_files), chart)
    used_after = _keys_used_by_templates(ctx.result.for_files(ctx.changed_files), chart)
    no_longer_used = used_before - used_after
    if defaults not in ctx.results and not no_longer_used:
        return set()
    new_defaults = _file_values(ctx.upstream, defaults)
    if not new_defaults:  # the file cannot be read, which proves nothing
        return set()
    return (_file_values(ctx.original, defaults).keys() | no_longer_used) - new_defaults.keys()


def _is_unread(key: _Keys, removed: Set[_Keys], still_read: Set[_Keys]) -> bool:
    """A key below an empty default, or below a map that a template uses whole, is still read."""
    key_and_parents = {key[:length] for length in range(1, len(key) + 1)}
    if key_and_parents.isdisjoint(removed) or not key_and_parents.isdisjoint(still_read):
        return False
    return not any(read[: len(key)] == key for read in still_read)


def _keys_used_by_templates(index: ReferenceIndex, chart: str) -> set[_Keys]:
    templates = (index.text(p) for p in index.paths if is_below(p, path_in(chart, "templates")))
    return {tuple(use.split(".")[1:]) for text in templates for use in _USE.findall(text)}


def _override_files(ctx: CheckContext, chart: str) -> Iterator[tuple[str, _Keys]]:
    """Yield the locally changed values files of a chart, each with the key of the chart in it."""
    charts = {
        posixpath.dirname(p) for p in ctx.upstream.paths if posixpath.basename(p) == _DEFAULTS
    }
    for file in ctx.customized_files:
        if "values" not in file:
            continue
        owner = max((c for c in charts if is_below(file, c)), key=len, default=None)
        if path_in(posixpath.dirname(file), "charts") == posixpath.dirname(chart):
            yield file, (posixpath.basename(chart),)
        elif owner == chart or len(charts) == 1:
            yield file, ()
