"""The second source of rules: the built-in steps of a package that is committed rendered."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress

from pkgupdate import profiles
from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.catalog import substitute_version, supported_version
from pkgupdate.functions.failures import Unsupported
from pkgupdate.functions.rendering import Rendering, render
from pkgupdate.functions.steps import PipelineStep, steps_in_order
from pkgupdate.functions.trial import try_steps
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map


def apply_pipeline_rules(
    sides: Sides[Tree], changed: Collection[str], mirrors: Sequence[str]
) -> tuple[Rendering, Rendering]:
    """Run the local steps on the original and on upstream, if they have run on all local files.

    changed: the files that upstream changed.
    """
    local, nothing = sides.local, (Rendering(), Rendering())
    try:
        steps = _steps_that_upstream_left_alone(sides, mirrors)
        # The few changed files come first: they show cheaply that a package is unrendered.
        for paths in (set(changed), local.entries.keys() - set(changed)):
            trial = try_steps(steps, local, paths, mirrors)
            steps = [step for step in steps if step not in trial.skipped]
            if not steps or trial.changes:
                return nothing
        original = render(sides.original, local, best_effort=True, steps=steps, mirrors=mirrors)
        if sides.upstream is sides.original:
            return original, original
        upstream = render(sides.upstream, local, best_effort=True, steps=steps, mirrors=mirrors)
    except PkgUpdateError:  # the merge's checks report a broken pipeline or file
        return nothing
    if original.left_out != upstream.left_out:  # the difference would look like upstream's change
        return nothing
    return original, upstream


def _steps_that_upstream_left_alone(
    sides: Sides[Tree], mirrors: Sequence[str]
) -> list[PipelineStep]:
    """Return the local steps that act as rules.

    If upstream changes a step or its config, the local one would undo that change.
    """
    before, after = steps_in_order(sides.original), steps_in_order(sides.upstream)
    steps = []
    for step in steps_in_order(sides.local):
        if step.name not in profiles.names("customize", "pipeline_rule"):
            continue
        old = _definitions(step, before, sides.original, mirrors)
        if old == _definitions(step, after, sides.upstream, mirrors):
            steps.append(step)
    return steps


def _definitions(
    like: PipelineStep, steps: Sequence[PipelineStep], tree: Tree, mirrors: Sequence[str]
) -> list[object]:
    """Return the entries and config files of the steps that run the same function."""
    definitions: list[object] = []
    for step in steps:
        if (step.kptfile, step.name) == (like.kptfile, like.name):
            content = tree.read(step.config_file) if step.config_file in tree.entries else None
            definitions.append((_with_implementation(step.entry, mirrors), content))
    return definitions


def _with_implementation(entry: Map, mirrors: Sequence[str]) -> Map:
    """Replace a built-in image by what it runs, which is the same in each catalog registry."""
    for candidate in (entry, entry | {"tag": substitute_version(entry) or entry.get("tag")}):
        with suppress(Unsupported):
            return entry | {"image": supported_version(candidate, mirrors)["runs"], "tag": ""}
    return entry
