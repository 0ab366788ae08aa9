"""Warn if one branch changed a rendered package's pipeline, and the other one its resources.

Each branch is rendered, but their merge is not:

    one branch                      the other           the merge has
    adds `set-labels` and renders   adds a Deployment   a Deployment without the labels
    removes it, with its labels     adds a Deployment   a Deployment with the labels
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from pkgupdate.advice import PKG, command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.output import PipelineOutput
from pkgupdate.functions.pipeline_change import PipelineChange
from pkgupdate.functions.stale_output import StaleFields, added_resources
from pkgupdate.functions.trial import Trial
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.sources import texts_of
from pkgupdate.package.model.step_configs import (
    config_only_paths,
)
from pkgupdate.package.tree import Tree
from pkgupdate.planning.rendering.unrendered import PENDING_CHECK
from pkgupdate.planning.trees import changed_paths


def pending_render_warnings(
    sides: Sides[Tree], merged: Tree, mirrors: Sequence[str]
) -> list[MergeWarning]:
    """Return the warnings. sides: the package at the merge base and on both branches."""
    warnings: list[MergeWarning] = []
    for branch in (sides.upstream, sides.local):
        with suppress(PkgUpdateError):  # an invalid pipeline has a finding of its own
            if PipelineChange(sides.original, branch).has_other_settings:
                warnings += _missing_output(sides.original, branch, merged, mirrors)
                warnings += _leftover_output(sides.original, branch, merged, mirrors)
    return warnings


def _missing_output(
    base: Tree, branch: Tree, merged: Tree, mirrors: Sequence[str]
) -> Iterator[MergeWarning]:
    output = PipelineOutput({"": base}, branch, mirrors)
    trial = Trial(output, merged, changed_paths(branch, merged))
    paths, untried = trial.leftovers(is_strict=False)
    if not (paths or untried):
        return
    hint = f"Commit the merge, and run `{command('render', PKG)}`."
    if output.may_repeat_steps:
        hint = f"{hint} Check its changes, since a step may act on its own output again."
    for path in paths:
        message = "one branch changed the pipeline, which has not run on the other's changes"
        yield MergeWarning(PENDING_CHECK, path, "", (), message, hint)
    if untried:
        message = f"one branch changed the pipeline, and {', '.join(untried)} may have to run again"
        yield MergeWarning(PENDING_CHECK, KPTFILE, "", (), message, hint)


def _leftover_output(
    base: Tree, branch: Tree, merged: Tree, mirrors: Sequence[str]
) -> list[MergeWarning]:
    change = PipelineChange(base, merged)
    configs = config_only_paths(change.old_steps, texts_of(base))
    edited = [p for p in changed_paths(base, branch) if not (is_kptfile(p) or p in configs)]
    if not edited:  # the branch removed no output either
        return []
    by_branch = PipelineChange(base, branch).outdated
    stale = StaleFields(change, mirrors).find(added_resources(merged, [branch, base]))
    return [field.warning(PENDING_CHECK) for field in stale if field.step in by_branch]
