"""Report what an update without `--render` leaves for the package's functions to do."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress

from pkgupdate.advice import PKG, command
from pkgupdate.errors import PackageError
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.functions.trial import Trial
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.tree import Tree
from pkgupdate.planning.package_plan import Plan
from pkgupdate.planning.trees import Workspace
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.notes import NamedNote, Note


def trial_findings(
    workspace: Workspace,
    originals: Mapping[str, Tree],
    known: Sequence[MergeWarning],
    settings: PackageSettings,
) -> tuple[list[MergeWarning], list[NamedNote]]:
    """Return a warning for each file that a render would change, and a note on skipped steps."""
    before, after = workspace.on_disk, workspace.tree("")
    trial = Trial(originals, before, after, workspace.changes(), settings.function_mirrors)
    paths, untried = trial.leftovers(is_strict=settings.is_strict)
    reported = {warning.file for warning in known if warning.check == "render-pending"}
    message = "the package's functions have not yet run on upstream's changes; use --render"
    warnings = (
        MergeWarning("render-pending", p, "", (), message) for p in paths if p not in reported
    )
    text = printable(f"{', '.join(untried)} did not run on upstream's changes; use --render")
    notes = [NamedNote(Note.FUNCTION_SKIPPED, text)] if untried else []
    return apply_warning_rules(warnings, settings.policy), notes


def advise_choose_first(plan: Plan, local: Tree) -> None:
    """If upstream won a collision on a setting, a render would spread its value everywhere."""
    replaced = [collision for collision in plan.collisions if collision.result != collision.local]
    if not replaced:
        return
    configs: set[str] = set()
    with suppress(PackageError):  # an invalid pipeline renders nothing
        configs = {step.config_file for step in steps_in_order(local)}
    in_pipeline = any(is_kptfile(c.file) and c.path[:1] == ("pipeline",) for c in replaced)
    if not in_pipeline and configs.isdisjoint(collision.file for collision in replaced):
        return
    hint = (
        f"Upstream's value replaced a setting of yours. To keep yours, first run "
        f"`{command('choose', PKG)}`. Then run `{command('render', PKG)}`, "
        "which writes the setting to the resources."
    )
    for package in plan.packages:
        package.warnings = [
            warning._replace(hint=hint) if warning.check == "render-pending" else warning
            for warning in package.warnings
        ]
