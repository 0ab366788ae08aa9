"""Run a package's mutators on its files. Validators do not run.

A built-in function runs only if it understands the entire pipeline entry: registry, version, every
field and the config. Otherwise kpt runs the function, or rendering fails.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final

from pkgupdate.errors import Location, PackageError
from pkgupdate.functions.catalog import newest_in_place_of_latest, run_built_in, supported_version
from pkgupdate.functions.external import Renderer, run_externally
from pkgupdate.functions.failures import InvalidConfig, Unsupported
from pkgupdate.functions.resources import FileResource, Resources
from pkgupdate.functions.selection import evaluate_when_condition, is_selected, scalar_text
from pkgupdate.functions.steps import PipelineStep, mutator_steps_in_order
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, Tree, read_file_state
from pkgupdate.patch.json_values import Map
from pkgupdate.util.regex import regex
from pkgupdate.verdict.notes import NamedNote, Note

_CANNOT_RUN: Final = ("function-unknown", "render-failed")
"""Error codes for functions that never started."""
_RUNTIME_ANNOTATION: Final = regex(r"config\\*\.kubernetes\\*\.io/(?:path|index|package-path)\b")
"""Annotations that exist only while kpt runs a function."""


@dataclass(slots=True)
class Rendering:
    """The result of rendering. `ran` and `left_out` hold function names.

    substituted: the built-in version that ran in place of `latest`, by function name.
    """

    changes: list[FileChange] = field(default_factory=list)
    ran: list[str] = field(default_factory=list)
    left_out: list[str] = field(default_factory=list)
    substituted: dict[str, str] = field(default_factory=dict)

    @property
    def notes(self) -> list[NamedNote]:
        """Notes for the report."""
        ran = ", ".join(dict.fromkeys(self.ran))
        notes = [NamedNote(Note.RENDERED, f"rendered by {ran}")] if self.changes else []
        for name, version in self.substituted.items():
            text = (
                f"{name}:latest cannot run on this machine, so the built-in {version} ran instead"
            )
            notes.append(NamedNote(Note.LATEST_FUNCTION_SUBSTITUTED, text))
        for name in self.left_out:
            text = f"skipped {name}: it cannot run on this machine"
            notes.append(NamedNote(Note.FUNCTION_SKIPPED, text))
        return notes


def render(
    tree: Tree,
    pipelines: Tree | None = None,
    *,
    external: Renderer | None = None,
    best_effort: bool = False,
    mirrors: Sequence[str] = (),
    steps: Sequence[PipelineStep] | None = None,
    substitutes_latest: bool = False,
) -> Rendering:
    """Run the pipelines of a package and its subpackages.

    pipelines: a package whose functions, function configs and replacement sources are used instead.
    external: runs the functions that are not built in.
    best_effort: skip functions that cannot be started.
    mirrors: image prefixes that serve the catalog's functions unchanged.
    steps: run only these mutators.
    substitutes_latest: if `latest` cannot be started, run the newest built-in version.

    Raises PackageError `function-config` or `function-unknown`, and the errors of `external`.
    """
    result = Rendering()
    resources = Resources(tree)
    configs = Resources(pipelines) if pipelines else None

    def run_step(step: PipelineStep) -> Resources | None:
        try:
            return _run_step(step, resources, configs or resources, external, mirrors)
        except PackageError as error:
            newest = newest_in_place_of_latest(step.entry) if substitutes_latest else None
            if error.code not in _CANNOT_RUN or newest is None:
                raise
            pinned = step._replace(entry=step.entry | {"tag": newest})
            try:
                after = _run_built_in(pinned, resources, configs or resources, mirrors)
            except Unsupported as obstacle:
                error.why += f"\nthe built-in {newest} cannot replace it: {obstacle}"
                raise error from None
            if after:
                result.substituted[step.name] = newest
            return after

    for step in mutator_steps_in_order(pipelines or tree) if steps is None else steps:
        try:
            after = run_step(step)
        except InvalidConfig as error:
            raise PackageError(
                "function-config",
                f"the config of {step.name} is invalid",
                where=Location(step.kptfile),
                why=str(error),
                hint="compare it with the function's documentation",
            ) from error
        except PackageError as error:
            if error.code not in _CANNOT_RUN or not best_effort:
                raise
            result.left_out.append(step.name)
        else:
            if after:
                resources = after
                result.ran.append(step.name)
    result.changes = list(_file_changes(tree, resources.edited_tree()))
    return result


def _run_step(
    step: PipelineStep,
    resources: Resources,
    configs: Resources,
    external: Renderer | None,
    mirrors: Sequence[str],
) -> Resources | None:
    """Return the resources after a step, or None if its `when` is false."""
    try:
        return _run_built_in(step, resources, configs, mirrors)
    except Unsupported as error:
        reason = str(error)
    if external is None:
        raise PackageError(
            "function-unknown",
            f"cannot run the function {step.name}",
            where=Location(step.kptfile),
            why=f"{reason}, and kpt is not available",
            hint="install kpt, or skip the function with `update --render=best-effort` "
            "or `render --best-effort`",
        )
    try:
        return run_externally(external, step, resources, configs)
    except PackageError as error:
        if error.code in _CANNOT_RUN:
            error.why = f"kpt is needed because {reason}\n{error.why}"
        raise


def _run_built_in(
    step: PipelineStep, resources: Resources, configs: Resources, mirrors: Sequence[str]
) -> Resources | None:
    if step.unknown:
        raise Unsupported(step.unknown)
    _reject_runtime_annotations(step.entry)
    items = _selected_items(step, resources)
    condition = scalar_text(step.entry.get("when"))
    if condition and not evaluate_when_condition(condition, [item.read() for item in items]):
        return None
    version = supported_version(step.entry, mirrors)
    config = step.function_config(configs)
    _reject_runtime_annotations(config | {"metadata": None})

    def read_sources() -> list[Map]:
        return [item.read() for item in _selected_items(step, configs)]

    run_built_in(version, items, config, None if configs is resources else read_sources)
    return resources


def _selected_items(step: PipelineStep, resources: Resources) -> list[FileResource]:
    items = resources.in_directory(step.directory)
    if step.entry.get("selectors") or step.entry.get("exclude"):
        return [item for item in items if is_selected(item.read(), step.entry)]
    return items


def _reject_runtime_annotations(data: object) -> None:
    if found := _RUNTIME_ANNOTATION.search(str(data)):
        raise Unsupported(f"it uses the annotation {found[0]}, which only kpt provides")


def _file_changes(before: Tree, after: Tree) -> Iterator[FileChange]:
    if after is before:
        return
    for path in sorted(before.entries.keys() | after.entries.keys()):
        old, new = before.entries.get(path), after.entries.get(path)
        if old != new and not (old and old.kind is FileKind.SUBMODULE):
            yield FileChange(path, read_file_state(before, path), read_file_state(after, path))
