"""Report local Helm values that upstream no longer reads."""

import posixpath
from collections.abc import Collection, Iterator, Mapping, Set
from typing import Any, Final, NamedTuple

from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.model.sources import is_below, parent_folders, path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import ReferenceIndex
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.regex import regex

type Keys = tuple[str, ...]
_USE: Final = regex(r"\.Values((?:\.\w+)+)")
_KEY_TEST: Final = regex(r'\bhasKey\s+\$?\w*\.Values((?:\.\w+)+)\s+"([^"]+)"')
_DEFAULTS: Final = "values.yaml"
DEPENDENCY_FILES: Final = (CHART_FILE, "requirements.yaml")
"""A chart with `apiVersion: v1` lists its `dependencies` in the second one."""


def _leaf_values(data: Any, path: Keys = ()) -> Iterator[tuple[Keys, Any]]:
    if isinstance(data, dict) and data:
        for key, value in data.items():
            yield from _leaf_values(value, (*path, key))
    elif path:
        yield path, data


def _file_values(index: ReferenceIndex, file: str) -> Mapping[Keys, Any]:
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


def _are_key_names_related(one: Keys, other: Keys) -> bool:
    short, long = sorted((one[-1].lower(), other[-1].lower()), key=len)
    return short in long


class DroppedValues(NamedTuple):
    """The keys that a chart lost from its defaults or templates, and those that it still has."""

    removed: Set[Keys]
    still_read: Set[Keys]

    @property
    def unread(self) -> list[Keys]:
        """The removed keys whose values have no effect, without those below another such key."""
        keys = {key for key in self.removed if self.removed_part(key)}
        return sorted(key for key in keys if not any(key[:end] in keys for end in range(len(key))))

    def removed_part(self, key: Keys) -> Keys:
        """Return the removed key that leaves a value unread; empty if it may still be read.

        A key below an empty default, or below a map that a template uses whole, is still read.
        """
        key_and_parents = {key[:length] for length in range(1, len(key) + 1)}
        has_read_child = any(read[: len(key)] == key for read in self.still_read)
        if has_read_child or not key_and_parents.isdisjoint(self.still_read):
            return ()
        return max(key_and_parents & self.removed, key=len, default=())


def unused_values(ctx: CheckContext) -> Iterator[Finding]:
    """Report local values that a chart's defaults and templates both stop mentioning."""
    has_moves = any(detector is moved_values for detector, _ in ctx.reported)
    moved = {(f.place.file, f.path) for f in moved_values(ctx)} if has_moves else set()
    versions = ctx.original, ctx.upstream, ctx.local, ctx.result
    for chart in sorted(parent_folders(ctx.results)):
        dropped = dropped_values(chart, ctx.results.keys(), *versions)
        if not dropped:
            continue
        defaults = path_in(chart, _DEFAULTS)
        for file, prefix in _override_files(ctx, chart):
            original = _file_values(ctx.original, file)
            for path, value in _file_values(ctx.result, file).items():
                if path[: len(prefix)] != prefix or original.get(path) == value:
                    continue
                if (file, path) not in moved and dropped.removed_part(path[len(prefix) :]):
                    message = (
                        f"has no effect: upstream removed it from {defaults} and the templates"
                    )
                    yield Finding(Place(file), message, path)


def dropped_values(
    chart: str,
    changed: Collection[str],
    original: ReferenceIndex,
    upstream: ReferenceIndex,
    local: ReferenceIndex,
    result: ReferenceIndex,
) -> DroppedValues | None:
    """Find the keys that a chart had as defaults or used in templates, and has no default for."""
    defaults = path_in(chart, _DEFAULTS)
    if defaults not in upstream.paths:
        return None
    used_before = _keys_used_by_templates(local.for_files(changed), chart)
    used_after = _keys_used_by_templates(result.for_files(changed), chart)
    no_longer_used = used_before - used_after
    if defaults not in changed and not no_longer_used:
        return None
    new_defaults = _file_values(upstream, defaults).keys()
    if not new_defaults:  # the file cannot be read, which proves nothing
        return None
    removed = (_file_values(original, defaults).keys() | no_longer_used) - new_defaults
    if not removed:
        return None
    still_read = new_defaults | _keys_used_by_templates(result, chart)
    dropped = DroppedValues(removed, still_read | _keys_of_dependencies(result, chart))
    # A key that only moved to a different template is not worth a search.
    return dropped if removed - dropped.still_read else None


def keys_used_in(template: str) -> set[Keys]:
    """Return the values that a template reads. `hasKey` reads one key, and not the whole map.

    >>> sorted(keys_used_in('{{ if hasKey .Values.web "port" }}{{ .Values.db }}{{ end }}'))
    [('db',), ('web', 'port')]
    """
    tested = {(*use.split(".")[1:], key) for use, key in _KEY_TEST.findall(template)}
    other_uses = _USE.findall(_KEY_TEST.sub("", template))
    return tested | {tuple(use.split(".")[1:]) for use in other_uses}


def dependency_key(dependency: Any) -> str:
    """Return the key under which a chart has the values of one of its `dependencies`."""
    return str(value_at_path(dependency, "alias") or value_at_path(dependency, "name"))


def condition_keys(dependency: Any) -> set[Keys]:
    """Return the values that turn one of a chart's `dependencies` on or off."""
    conditions = str(value_at_path(dependency, "condition") or "").split(",")
    return {tuple(condition.strip().split(".")) for condition in conditions if condition}


def _keys_used_by_templates(index: ReferenceIndex, chart: str) -> set[Keys]:
    templates = (index.text(p) for p in index.paths if is_below(p, path_in(chart, "templates")))
    return {key for text in templates for key in keys_used_in(text)}


def _keys_of_dependencies(index: ReferenceIndex, chart: str) -> set[Keys]:
    """A subchart reads its values even if its parent has no default for them any more."""
    listings = [d.data for name in DEPENDENCY_FILES for d in index.documents(path_in(chart, name))]
    keys: set[Keys] = set()
    for dependency in field_values(listings, "*.dependencies.*"):
        keys |= {(dependency_key(dependency),), *condition_keys(dependency)}
    # Helm also loads a chart in `charts/` that no entry lists.
    keys.update((posixpath.basename(folder),) for folder in _subcharts(index, chart))
    return {*keys, ("global",)} if keys else set()


def _subcharts(index: ReferenceIndex, chart: str) -> list[str]:
    folders = (posixpath.dirname(p) for p in index.paths if posixpath.basename(p) == CHART_FILE)
    return [folder for folder in folders if posixpath.dirname(folder) == path_in(chart, "charts")]


def _override_files(ctx: CheckContext, chart: str) -> Iterator[tuple[str, Keys]]:
    """Yield the locally changed values files of a chart, each with the key of the chart in it."""
    charts = {
        posixpath.dirname(p) for p in ctx.upstream.paths if posixpath.basename(p) == _DEFAULTS
    }
    # `helm pull --untar` unpacks dependencies that upstream's repository does not have.
    subcharts = _subcharts(ctx.result, chart)
    for file in ctx.customized_files:
        if "values" not in file or any(is_below(file, subchart) for subchart in subcharts):
            continue
        owner = max((c for c in charts if is_below(file, c)), key=len, default=None)
        if path_in(posixpath.dirname(file), "charts") == posixpath.dirname(chart):
            yield file, (posixpath.basename(chart),)
        elif owner == chart or len(charts) == 1:
            yield file, ()
