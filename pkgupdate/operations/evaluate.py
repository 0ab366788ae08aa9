"""Run one function on a folder, and optionally commit the result with a replayable trailer."""

from __future__ import annotations

from pathlib import Path

from pkgupdate.errors import UsageError
from pkgupdate.functions.invocation import EVAL_TRAILER, Invocation, parse_invocation
from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.git.repository.commit import check_commit, commit_updates
from pkgupdate.git.repository.host_markup import (
    break_up_references,
    has_skip_marker,
    neutralize_prose,
)
from pkgupdate.journal.journal import apply_changes
from pkgupdate.journal.state import lock_package, require_no_unfinished_change
from pkgupdate.operations.next_steps import next_steps
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.ciphertext import refuse_copied_ciphertext
from pkgupdate.planning.clean_work_tree import require_clean_work_tree
from pkgupdate.planning.local_masks import local_masks, with_masked_errors
from pkgupdate.planning.packages import own_view
from pkgupdate.planning.private.staging import decide_without_inputs
from pkgupdate.planning.written import Written
from pkgupdate.report.report import Report, make_report
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.util.repository import path_in_repository


def evaluate_function(
    root: Path, invocation: Invocation, settings: RenderSettings, *, commit: bool, dry_run: bool
) -> Report:
    """Run the function on the files that Git does not ignore, and write the result atomically."""
    checkout, message = Checkout(root), ""
    view = own_view(root, checkout.files if root.is_dir() else None)
    with lock_package(root):  # many upstreams have no Kptfile, so none is required
        require_no_unfinished_change(root)
        if commit:
            check_commit(root)
            # The commit must hold only the function's work.
            require_clean_work_tree(checkout, allow_dirty=False, written=view.shared)
            message = _commit_message(invocation._replace(directory=path_in_repository(root)))
        files = FilteredTree(view.tree, lambda path: path not in checkout.ignored_files)
        rendering = invocation.render(files, with_masked_errors(settings, checkout))
        refuse_copied_ciphertext(rendering.changes, rendering.applied_to(files))
        changes = view.changes_in_folder(rendering.changes)
        masks = local_masks(checkout, changes=changes)
        steps: list[str] = []
        notes = list(rendering.encryption_notes)
        if changes and not dry_run:
            decision = decide_without_inputs(root, changes)
            written = Written(root, changes, decision.staging)
            notes += decision.notes
            if commit and (error := written.staging.error):
                raise error
            apply_changes(root, Checkout(root).with_line_endings(changes))
            if commit:
                steps = [f"git show {commit_updates([written], message)[:7]}"]
            else:
                undone, staging = "the function's changes", {root: written.staging}
                steps = list(next_steps({root: changes}, undone=undone, staging=staging))
    return make_report(
        "eval",
        (),
        changes,
        notes=notes,
        masks=masks,
        warnings=rendering.encryption_warnings,
        next_steps=steps,
        dry_run=dry_run,
        standing=f"{invocation.name} changes nothing.",
        root=root,
    )


def _commit_message(invocation: Invocation) -> str:
    """Build the commit message. Raises UsageError `usage` if a walk could not replay it."""
    value = invocation.trailer_value()
    if printable(redact(value)) != value or has_skip_marker(value):
        raise UsageError(
            "usage",
            "the invocation cannot be recorded in a commit message",
            why="it contains a credential, a line break, a control character or a CI skip marker",
            hint="run it without --commit; forks then receive the result as a patch",
        )
    # An empty pair of quotes changes no word, but keeps `#1` from referencing an issue.
    value = break_up_references(value, "''")
    parse_invocation(value)
    subject = f"Run {invocation.name} on {invocation.directory or 'the package'}"
    return f"{neutralize_prose(subject)}\n\n{EVAL_TRAILER}: {value}\n"
