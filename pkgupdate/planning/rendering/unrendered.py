"""Report what an update without `--render` leaves for the package's functions to do.

`Trial` runs the built-in functions on a copy of the result. If the local copy is rendered:

    the update brings                           the plan gets
    a resource that set-annotations changes     the warning `render-pending` for its file
    a resource that a script selects            a note that the script did not run
    a pipeline without a step that wrote here   the warning `render-pending` for the Kptfile
    the same, in a resource of the team         the warning `render-differs` for the field
    an encrypted file that a step would change  what `functions/encrypted_files.py` reports

The hint of each `render-pending` warning, including those from the merge, depends on the pipeline:

    situation                                   advice
    every step was tried, and is idempotent     `render`
    a step may change its own output            `update --render`
    an old step's output may stay               `update --render`
    upstream won a collision on a setting       `choose` first, then one of the above
"""

from collections.abc import Sequence
from typing import Final

from pkgupdate.advice import PKG, command
from pkgupdate.errors import PackageError
from pkgupdate.functions.output import PipelineOutput
from pkgupdate.functions.requirements import requirements_sentence
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.functions.trial import Trial
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.warnings import HINTS, MergeWarning, apply_warning_rules
from pkgupdate.package.model.sources import texts_of
from pkgupdate.package.model.step_configs import (
    config_paths,
)
from pkgupdate.package.tree import Tree
from pkgupdate.planning.merging import MergeLog
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.trees import Workspace
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.notes import NamedNote, Note

PENDING_CHECK: Final = "render-pending"
_PENDING: Final = "the package's functions have not yet run on upstream's changes"
_CHOOSE_FIRST: Final = (
    "Upstream's value replaced a setting of yours. "
    f"To keep yours, first run `{command('choose', PKG)}`."
)
_THEN_RENDER: Final = (
    f"Then run `{command('render', PKG)}`, which writes the setting to the resources."
)
RENDER_ONCE: Final = (
    f"Commit this update, and run `{command('update', PKG, '--render')}`. "
    "Unlike `render`, it removes old output, and runs no step on that step's own output."
)


def report_pending_render(
    plan: Plan, workspace: Workspace, log: MergeLog, settings: PackageSettings
) -> None:
    """Add the warnings and the note to the plan."""
    local, result = workspace.on_disk, workspace.tree("")
    mirrors = settings.function_mirrors
    output = PipelineOutput(
        log.originals, local, mirrors, first_files=lambda: log.history.first_files
    )
    trial = Trial(output, result, (change.path for change in workspace.changes()))
    upstreams = {directory: sides.upstream for directory, sides in log.sides.items()}
    outdated, stale_fields = trial.old_output(upstreams, is_strict=settings.is_strict)
    by_hand = [field.warning("render-differs") for field in stale_fields]
    plan.packages[0].warnings += apply_warning_rules(by_hand, settings.policy)
    paths, untried = trial.leftovers(is_strict=settings.is_strict)
    for edit in trial.skipped_edits(is_strict=settings.is_strict):
        if edit.needs_review:
            plan.packages[0].warnings += apply_warning_rules([edit.warning], settings.policy)
        else:
            plan.notes.append(edit.note)

    reported = {warning.file for warning in plan.warnings if warning.check == PENDING_CHECK}
    unreported = (path for path in paths if path not in reported)
    warnings = (MergeWarning(PENDING_CHECK, path, "", (), _PENDING) for path in unreported)
    plan.packages[0].warnings += apply_warning_rules(warnings, settings.policy)
    # What a render overwrites, or what the note names, is reported already.
    is_reported = any(warning.check == PENDING_CHECK for warning in plan.warnings)
    if not is_reported:
        warnings = (_old_output_warning(step) for step in outdated if step.name not in untried)
        plan.packages[0].warnings += apply_warning_rules(warnings, settings.policy)
    needs = requirements_sentence(result, mirrors)
    if untried:
        # The KRM function gets this note too, and has no `--render`.
        text = f"{', '.join(untried)} did not run on upstream's changes; `update --render` runs it"
        text += needs and f".{needs.removesuffix('.')}"
        plan.notes.append(NamedNote(Note.FUNCTION_SKIPPED, printable(text)))

    if any(warning.check == PENDING_CHECK for warning in plan.warnings):
        needs_update = bool(outdated) or output.may_repeat_steps
        _correct_hints(plan, local, needs, needs_update=needs_update)


def _old_output_warning(step: PipelineStep) -> MergeWarning:
    message = f"upstream removed or changed the step {step.label}, whose old output may remain"
    return MergeWarning(PENDING_CHECK, step.kptfile, "", (), message)


def _correct_hints(plan: Plan, local: Tree, needs: str, *, needs_update: bool) -> None:
    """Replace the usual advice to run `render`, where that would do harm."""
    # A render would spread upstream's value to every resource that has the local one.
    lost_setting = _upstream_won_setting(plan.collisions, local)
    if lost_setting and needs_update:
        hint = f"{_CHOOSE_FIRST} {RENDER_ONCE}"
    elif lost_setting:
        hint = f"{_CHOOSE_FIRST} {_THEN_RENDER}"
    elif needs_update:
        hint = RENDER_ONCE
    elif needs:
        hint = HINTS[PENDING_CHECK]
    else:
        return
    advise_on_pending_render(plan, hint + needs)


def advise_on_pending_render(plan: Plan, hint: str) -> None:
    """Give every `render-pending` warning this hint. The merge cannot know which one is right."""
    for package in plan.packages:
        for index, warning in enumerate(package.warnings):
            if warning.check == PENDING_CHECK:
                package.warnings[index] = warning._replace(hint=hint)


def _upstream_won_setting(collisions: Sequence[Decision], local: Tree) -> bool:
    """Return whether a local value was replaced in a pipeline or in a step's config file."""
    replaced = [collision for collision in collisions if collision.result != collision.local]
    if any(is_kptfile(c.file) and c.path[:1] == ("pipeline",) for c in replaced):
        return True
    try:
        config_files = config_paths(steps_in_order(local), texts_of(local))
    except PackageError:  # an invalid pipeline renders nothing
        return False
    return any(collision.file in config_files for collision in replaced)
