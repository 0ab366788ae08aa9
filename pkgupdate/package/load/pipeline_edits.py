"""Recognize local changes that the package's own functions made: namespace, labels, annotations.

They are derived from the Kptfile, so they do not keep a resource that upstream deleted.
"""

from collections.abc import Callable, Iterator, Sequence, Set
from typing import TYPE_CHECKING, Any, Final

from pkgupdate import profiles
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.values import MISSING, MaybeValue, Value, key_text
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.sources import PackageVersion, ancestors, path_in
from pkgupdate.references.fields import value_at_path

if TYPE_CHECKING:
    from pkgupdate.kptfile.steps import PipelineStep

type Edits = Set[tuple[str, str, str]]
"""The entries that functions write: the key of the enclosing map (or `ANY`), a key and a value."""
type EditsIn = Callable[[str, Sequence[MaybeValue]], Edits]
"""`pipeline_edits` for one version of a package."""
ANY: Final = "*"


def pipeline_edits(local: PackageVersion, path: str, versions: Sequence[MaybeValue]) -> Edits:
    """Return the entries that the mutators of the packages around a resource write into it.

    versions: its original and local data. A step may select it by a field that a step changes.
    """
    edits: set[tuple[str, str, str]] = set()
    for step in _enclosing_steps(local, path):
        written = set(_values_set_by_function(step.name, _config_of(step, local)))
        resources = (kubernetes_data(v, keeps_words=True) for v in versions if isinstance(v, dict))
        if written and any(step.surely_selects(path, resource) for resource in resources):
            edits |= written
    return edits


def _enclosing_steps(local: PackageVersion, path: str) -> Iterator[PipelineStep]:
    for directory in (*ancestors(path), ""):
        kptfile = path_in(directory, KPTFILE)
        if "mutators" in (local.text(kptfile) or ""):
            from pkgupdate.package.model.step_configs import steps_of

            yield from steps_of(local, kptfile)


def _config_of(step: PipelineStep, local: PackageVersion) -> Any:
    from pkgupdate.package.model.step_configs import config_documents

    if not step.has_external_config:
        return {"data": step.inline_config}
    configs = config_documents(step, local)
    return configs[0][1] if len(configs) == 1 else None


def _values_set_by_function(function: str, config: Any) -> Iterator[tuple[str, str, str]]:
    if function == "set-namespace":
        name = (
            value_at_path(config, "namespace")
            or value_at_path(config, "data.namespace")
            or value_at_path(config, "data.name")
        )
        if name:
            yield ANY, "namespace", key_text(name)
    for row in profiles.rows("pipeline_edits", "function"):
        entries = value_at_path(config, row["field"]) or value_at_path(config, "data")
        if row["image"] == function and isinstance(entries, dict):
            for key, value in entries.items():
                yield from ((parent, key_text(key), key_text(value)) for parent in row["names"])


def revert_in_resource(edits_in: EditsIn, path: str, original: MaybeValue, local: Value) -> Value:
    """Return a whole local resource of a file, with the pipeline's entries reverted."""
    return revert_pipeline_edits(edits_in(path, (original, local)), original, local)


def revert_pipeline_edits(
    edits: Edits, original: MaybeValue, local: Value, parent: str = ""
) -> Value:
    """Return the local value with the pipeline's entries reverted to the original."""
    if isinstance(local, list) and isinstance(original, list) and len(original) == len(local):
        return [
            revert_pipeline_edits(edits, *pair, parent)
            for pair in zip(original, local, strict=True)
        ]
    if (
        not edits
        or not isinstance(local, dict)
        or parent in profiles.names("pipeline_edits", "payload")
    ):
        return local
    before = original if isinstance(original, dict) else {}
    result = {}
    for key, value in local.items():
        name = key_text(key)
        if isinstance(value, str) and edits & {(parent, name, value), (ANY, name, value)}:
            if key in before:
                result[key] = before[key]
            continue
        rest = revert_pipeline_edits(edits, before.get(key, MISSING), value, name)
        if key in before or rest or not value:  # otherwise a function created the entire map
            result[key] = rest
    return result
