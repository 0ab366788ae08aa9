"""Report what an update without `--render` leaves for the package's functions to do."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from pkgupdate.functions.trial import Trial
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.tree import Tree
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
