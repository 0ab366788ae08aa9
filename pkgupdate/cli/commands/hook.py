"""`pkgupdate hook run NAME`: the entry point of the installed hooks."""

from __future__ import annotations

from collections.abc import Sequence
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.merge.warnings import fatal_warning_error

if TYPE_CHECKING:
    from pkgupdate.git.findings import PackageProblem


class Hook(StrEnum):
    """The supported Git hooks."""

    PRE_MERGE_COMMIT = "pre-merge-commit"
    PRE_COMMIT = "pre-commit"
    PREPARE_COMMIT_MSG = "prepare-commit-msg"
    PRE_APPLYPATCH = "pre-applypatch"


def run(
    hook: Annotated[Hook, typer.Argument(help="The hook that runs.", metavar="NAME")],
    fix: Annotated[
        bool, typer.Option("--fix", help="Merge partly merged packages again, and stage them.")
    ] = False,
) -> None:
    """Check the packages that the merge touches; exit 1 stops the commit."""
    from pkgupdate.git.findings import render_text
    from pkgupdate.git.hook_run import run_hook

    outcome = run_hook(fix=fix)
    for package in outcome.fixed:
        console.print_note(f"merged again: {package or '.'}")
    for package in outcome.updated:
        console.print_note(f"updated: {package or '.'}")
    for note in dict.fromkeys(outcome.notes):
        console.print_note(note)
    if outcome.warnings:
        console.print_result(render_text([], outcome.warnings))
    if outcome.findings:
        console.print_result(render_text(outcome.findings))
        console.print_note(f"{hook.value}: {hint_to_finish_merge(outcome.findings)}")
        raise typer.Exit(1)
    if error := fatal_warning_error(outcome.warnings):
        error.hint = "fix the cause, ignore the check in the policy, or commit with --no-verify"
        raise error
    if (outcome.updated or outcome.fixed) and hook is not Hook.PRE_COMMIT:
        # Git has already written the tree, so its commit would omit the newly staged files.
        console.print_note("the result is staged: `git commit` completes the merge with it")
        raise typer.Exit(1)


def hint_to_finish_merge(findings: Sequence[PackageProblem]) -> str:
    """Suggest how to complete a merge with these findings."""
    from pkgupdate.git.findings import Code

    if any(finding.code is Code.MARKERS for finding in findings):
        return "not everything is merged yet\nnext: pkgupdate resolve   # then commit"
    if all(finding.code is Code.LEFTOVER for finding in findings):
        return "the merge mixes two upstream versions; repair the package, stage it and commit"
    return (
        "the merge leaves a package half merged; correct it and commit, or merge it again\n"
        "next: pkgupdate hook run pre-commit --fix"
    )
