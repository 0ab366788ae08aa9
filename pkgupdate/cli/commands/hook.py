"""`pkgupdate hook run NAME`: the entry point of the installed hooks."""

from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

import typer

from pkgupdate.advice import command
from pkgupdate.cli import console
from pkgupdate.merge.warnings import fatal_warning_error

if TYPE_CHECKING:
    from pkgupdate.git.hooks.run import HookOutcome


class Hook(StrEnum):
    """The supported Git hooks."""

    PRE_MERGE_COMMIT = "pre-merge-commit"
    PRE_COMMIT = "pre-commit"
    PREPARE_COMMIT_MSG = "prepare-commit-msg"
    PRE_APPLYPATCH = "pre-applypatch"
    POST_REWRITE = "post-rewrite"


def run(
    hook: Annotated[Hook, typer.Argument(help="The hook that runs.", metavar="NAME")],
    fix: Annotated[
        bool, typer.Option("--fix", help="Run `resolve` without its questions first.")
    ] = False,
) -> None:
    """Check the packages that the merge touches; exit 1 stops the commit."""
    from pkgupdate.git.hooks.findings import how_to_skip_hooks
    from pkgupdate.git.hooks.run import check_staged_merge, run_hook
    from pkgupdate.git.repository.merge_commits import is_clean_cherry_pick, merge_for_hook
    from pkgupdate.git.repository.process import Git, work_tree_root
    from pkgupdate.git.repository.rebase_steps import store_dropped_commits

    root = work_tree_root()
    git = Git(root)
    is_clean_pick = hook is Hook.PREPARE_COMMIT_MSG and is_clean_cherry_pick(git)
    if not fix and (hook is Hook.POST_REWRITE or is_clean_pick):
        if commits := merge_for_hook(git, hook):
            if commits.is_committed:  # the answers at the last stop were to different questions
                git.run("update-index", "--clear-resolve-undo")
            if replay := commits.replay:
                store_dropped_commits(git, replay.ours, replay.theirs, replay.dropped)
            _print_outcome(check_staged_merge(root, commits), "the result is half merged")
        return
    outcome = run_hook(fix=fix)
    skip_hooks = how_to_skip_hooks(git)
    _print_outcome(outcome, _refusal(hook, outcome, skip_hooks))
    if outcome.findings:
        raise typer.Exit(1)
    if outcome.updates:
        _report_updates(outcome)
    if error := fatal_warning_error(outcome.warnings):
        error.hint = f"fix the cause, ignore the check in the policy, or commit with {skip_hooks}"
        raise error
    if (outcome.updated or outcome.fixed) and hook is not Hook.PRE_COMMIT:
        # Git has already written the tree, so its commit would omit the newly staged files.
        console.print_note("the result is staged: `git commit` completes the merge with it")
        raise typer.Exit(1)


def _report_updates(outcome: HookOutcome) -> None:
    """Print each update's report, and exit if one was refused."""
    from pkgupdate.cli.output import print_errors
    from pkgupdate.report.short_text import render_short_text

    for update in outcome.updates:
        if update.error:
            console.print_note(f"not updated: {update.folder or '.'}")
        elif update.folder in outcome.updated:
            console.print_note(f"updated: {update.folder or '.'}")
        report = update.report
        if report and (report.changes or report.warnings or report.notes):
            elsewhere = (
                "update with --dry-run -v to list them" if update.error else "see Git's diff"
            )
            console.print_result(render_short_text(report, elsewhere=elsewhere))
    errors = {update.folder or ".": update.error for update in outcome.updates if update.error}
    if errors:
        print_errors(errors.items())
        raise typer.Exit(max(error.exit_code for error in errors.values()))


def _refusal(hook: Hook, outcome: HookOutcome, skip_hooks: str) -> str:
    from pkgupdate.git.hooks.findings import Code

    text = f"{hook.value}: not everything is merged yet"
    # `resolve` asks about every conflict, and a pending render has its own hint.
    if {finding.code for finding in outcome.findings} <= {Code.MARKERS, Code.PENDING_RENDER}:
        return text
    return f"{text}\nif a finding remains that you accept, commit with {skip_hooks}"


def _print_outcome(outcome: HookOutcome, summary: str) -> None:
    from pkgupdate.git.hooks.findings import Code, render_text

    for package in outcome.fixed:
        console.print_note(f"merged again: {package or '.'}")
    for note in dict.fromkeys(outcome.notes):
        console.print_note(note)
    if outcome.warnings:
        console.print_result(render_text([], outcome.warnings))
    if outcome.findings:
        console.print_result(render_text(outcome.findings))
    # `resolve` cannot restore a protected value, so that finding's own hint is the next step.
    if any(finding.code is not Code.PROTECTED for finding in outcome.findings):
        console.print_note(f"{summary}\nnext: {command('resolve')}")
