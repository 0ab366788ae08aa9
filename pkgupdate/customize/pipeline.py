"""The second source of rules: the built-in steps of a package that is committed rendered."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from pkgupdate import profiles
from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.catalog import supported_version
from pkgupdate.functions.failures import Unsupported
from pkgupdate.functions.rendering import Rendering, render
from pkgupdate.functions.steps import PipelineStep, mutator_steps_in_order
from pkgupdate.functions.trial import files_changed_by_render
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map
from pkgupdate.references.files import join_path


def apply_pipeline_rules(
    sides: Sides[Tree], changed: Collection[str]
) -> tuple[Rendering, Rendering]:
    """Run the local steps on the original and on upstream, if they have run on all local files.

    changed: the files that upstream changed.
    """
    local, nothing = sides.local, (Rendering(), Rendering())
    try:
        steps = _steps_that_upstream_left_alone(sides)
        # The few changed files come first: they show cheaply that a package is unrendered.
        for paths in (set(changed), local.entries.keys() - set(changed)):
            if not steps or files_changed_by_render(steps, local, paths):
                return nothing
        original = render(sides.original, local, best_effort=True, steps=steps)
        if sides.upstream is sides.original:
            return original, original
        upstream = render(sides.upstream, local, best_effort=True, steps=steps)
    except PkgUpdateError:  # the merge's checks report a broken pipeline or file
        return nothing
    if original.left_out != upstream.left_out:  # the difference would look like upstream's change
        return nothing
    return original, upstream


def _steps_that_upstream_left_alone(sides: Sides[Tree]) -> list[PipelineStep]:
    """Return the local steps that act as rules.

    If upstream changes a step or its config, the local one would undo that change.
    """
    before, after = mutator_steps_in_order(sides.original), mutator_steps_in_order(sides.upstream)
    steps = []
    for step in mutator_steps_in_order(sides.local):
        if step.name not in profiles.names("customize", "pipeline_rule"):
            continue
        if _definitions(step, before, sides.original) == _definitions(step, after, sides.upstream):
            steps.append(step)
    return steps


def _definitions(like: PipelineStep, steps: Sequence[PipelineStep], tree: Tree) -> list[object]:
    """Return the entries and config files of the steps that run the same function."""
    definitions: list[object] = []
    for step in steps:
        if (step.kptfile, step.name) == (like.kptfile, like.name):
            config = join_path(step.directory, str(step.entry.get("configPath")))
            content = tree.read(config) if config in tree.entries else None
            definitions.append((_with_implementation(step.entry), content))
    return definitions


def _with_implementation(entry: Map) -> Map:
    """Replace a built-in image by what it runs, which is the same in each catalog registry."""
    try:
        return entry | {"image": supported_version(entry, ())["runs"], "tag": ""}
    except Unsupported:
        return entry
