"""Warn if one branch changed a rendered package's pipeline, and the other one its resources.

Each branch is rendered, but their merge is not:

    one branch                      the other           the merge has
    adds `set-labels` and renders   adds a Deployment   a Deployment without the labels
    removes it, with its labels     adds a Deployment   a Deployment with the labels
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress

from pkgupdate.advice import PKG, command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.resources import Resources
from pkgupdate.functions.steps import PipelineStep, steps_in_order
from pkgupdate.functions.trial import Trial, selects
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.tree import Tree
from pkgupdate.planning.rendering.unrendered import PENDING_CHECK
from pkgupdate.planning.trees import changed_paths, changes_between


def pending_render_warnings(
    sides: Sides[Tree], merged: Tree, mirrors: Sequence[str]
) -> list[MergeWarning]:
    """Return the warnings. sides: the package at the merge base and on both branches."""
    warnings: list[MergeWarning] = []
    for branch in (sides.upstream, sides.local):
        with suppress(PkgUpdateError):  # an invalid pipeline has a finding of its own
            if has_other_pipeline(sides.original, branch):
                warnings += _missing_output(sides.original, branch, merged, mirrors)
                warnings += _leftover_output(sides.original, branch, merged)
    return warnings


def has_other_pipeline(base: Tree, branch: Tree) -> bool:
    """Return whether a branch changed the mutators, or one of their config files."""
    old_steps, steps = steps_in_order(base), steps_in_order(branch)
    if [step.entry for step in old_steps] != [step.entry for step in steps]:
        return True
    return not {step.config_file for step in steps}.isdisjoint(changed_paths(base, branch))


def _missing_output(
    base: Tree, branch: Tree, merged: Tree, mirrors: Sequence[str]
) -> Iterator[MergeWarning]:
    trial = Trial({"": base}, branch, merged, changes_between(branch, merged), mirrors)
    paths, untried = trial.leftovers(is_strict=False)
    if not (paths or untried):
        return
    hint = f"Commit the merge, and run `{command('render', PKG)}`."
    if trial.may_repeat_steps:
        hint = f"{hint} Check its changes, since a step may act on its own output again."
    for path in paths:
        message = "one branch changed the pipeline, which has not run on the other's changes"
        yield MergeWarning(PENDING_CHECK, path, "", (), message, hint)
    if untried:
        message = f"one branch changed the pipeline, and {', '.join(untried)} may have to run again"
        yield MergeWarning(PENDING_CHECK, KPTFILE, "", (), message, hint)


def _leftover_output(base: Tree, branch: Tree, merged: Tree) -> Iterator[MergeWarning]:
    old_steps = steps_in_order(base)
    remaining = {step.name for step in steps_in_order(branch)}
    removed: list[PipelineStep] = [step for step in old_steps if step.name not in remaining]
    configs = {step.config_file for step in old_steps}
    edited = [p for p in changed_paths(base, branch) if not (is_kptfile(p) or p in configs)]
    if not (removed and edited):  # the branch removed no output either
        return
    known = {item.identity for tree in (base, branch) for item in Resources(tree).items}
    added = [item for item in Resources(merged).items if item.identity not in known]
    for step in removed:
        for path in dict.fromkeys(item.path for item in added if selects(step, item)):
            message = f"one branch removed the step {step.label}, whose output may remain here"
            hint = "Remove it from the new resources by hand; a render does not."
            yield MergeWarning(PENDING_CHECK, path, "", (), message, hint)
