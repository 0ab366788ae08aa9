"""Report local Helm values that upstream no longer reads."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Mapping
from typing import Any, Final, TypeAlias

from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.model.sources import is_below, parent_folders, path_in
from pkgupdate.paths import format_path
from pkgupdate.references.index import ReferenceIndex
from pkgupdate.regex import regex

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

    Heuristic: exactly one new key has the old default, and one key name contains the other.
    """
    for file in ctx.files_differing_from_upstream:
        if not (original := _file_values(ctx.original, file)):
            continue
        upstream = _file_values(ctx.upstream, file)
        if not (removed := original.keys() - upstream.keys()):
            continue
        local, result = _file_values(ctx.local, file), _file_values(ctx.result, file)
        added = upstream.keys() - original.keys()
        for old in sorted(key for key in removed & local.keys() if local[key] != original[key]):
            new = [
                key
                for key in added
                if upstream[key] == original[old] and _are_key_names_related(key, old)
            ]
            if len(new) == 1 and result.get(new[0]) == original[old]:
                yield Finding(
                    Place(file),
                    f"upstream moved it to `{format_path(new[0])}`, which lacks the local change",
                    old,
                )


def _are_key_names_related(one: _Keys, other: _Keys) -> bool:
    short, long = sorted((one[-1].lower(), other[-1].lower()), key=len)
    return short in long


def unused_values(ctx: CheckContext) -> Iterator[Finding]:
    """Report local values that a chart's defaults and templates both stop mentioning."""
    for chart in sorted(parent_folders(ctx.results)):
        if (defaults := path_in(chart, _DEFAULTS)) not in ctx.upstream.paths:
            continue
        used, still_used = (
            _keys_used_by_templates(side.for_files(ctx.changed_files), chart)
            for side in (ctx.local, ctx.result)
        )
        if defaults not in ctx.results and used <= still_used:
            continue
        before, after = _file_values(ctx.original, defaults), _file_values(ctx.upstream, defaults)
        if not after or not (removed := (before.keys() | used - still_used) - after.keys()):
            continue
        # A key below an empty default, or below a map that a template uses whole, is still read.
        read = after.keys() | _keys_used_by_templates(ctx.result, chart)
        for file, prefix in _override_files(ctx, chart):
            original = _file_values(ctx.original, file)
            for path, value in _file_values(ctx.result, file).items():
                key = path[len(prefix) :] if path[: len(prefix)] == prefix else ()
                parents = {key[:n] for n in range(1, len(key) + 1)}
                if (
                    parents & removed
                    and original.get(path) != value
                    and not any(k in parents or k[: len(key)] == key for k in read)
                ):
                    yield Finding(
                        Place(file),
                        f"has no effect: upstream removed it from {defaults} and the templates",
                        path,
                    )


def _keys_used_by_templates(index: ReferenceIndex, chart: str) -> set[_Keys]:
    templates = (index.text(p) for p in index.paths if is_below(p, path_in(chart, "templates")))
    return {tuple(use.split(".")[1:]) for text in templates for use in _USE.findall(text)}


def _override_files(ctx: CheckContext, chart: str) -> Iterator[tuple[str, _Keys]]:
    """Yield the locally changed values files of a chart, each with the key of the chart in it."""
    charts = {
        posixpath.dirname(p) for p in ctx.upstream.paths if posixpath.basename(p) == _DEFAULTS
    }
    for file in ctx.customized_files:
        if "values" not in file or (moved_values, file) in ctx.reported:
            continue
        owner = max((c for c in charts if is_below(file, c)), key=len, default=None)
        if path_in(posixpath.dirname(file), "charts") == posixpath.dirname(chart):
            yield file, (posixpath.basename(chart),)
        elif owner == chart or len(charts) == 1:
            yield file, ()
