"""The second source of rules: the built-in steps of a package that is committed rendered."""

from collections.abc import Collection, Sequence
from contextlib import suppress
from functools import partial

from pkgupdate import profiles
from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.catalog import substitute_version, supported_version
from pkgupdate.functions.failures import Unsupported
from pkgupdate.functions.pipeline_change import PipelineChange
from pkgupdate.functions.rendering import Rendering, render
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.functions.trial import try_steps
from pkgupdate.kptfile.steps import PipelineStep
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
    rule_functions = profiles.names("customize", "pipeline_rule")
    steps = [step for step in steps_in_order(sides.local) if step.name in rule_functions]
    if not steps:
        return []
    normalize = partial(_with_implementation, mirrors=mirrors)
    change = PipelineChange(sides.original, sides.upstream, normalize)
    # Two steps of one function may write the same field, so a change to either counts for both.
    changed = {(step.kptfile, step.name) for step in change.outdated + change.added_or_changed}
    return [step for step in steps if (step.kptfile, step.name) not in changed]


def _with_implementation(entry: Map, mirrors: Sequence[str]) -> Map:
    """Replace a built-in image by what it runs, which is the same in each catalog registry."""
    for candidate in (entry, entry | {"tag": substitute_version(entry) or entry.get("tag")}):
        with suppress(Unsupported):
            return entry | {"image": supported_version(candidate, mirrors)["runs"], "tag": ""}
    return entry
