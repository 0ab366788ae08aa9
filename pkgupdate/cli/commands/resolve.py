"""`pkgupdate resolve`: finish a stopped Git merge."""

import os
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.advice import command
from pkgupdate.cli import console
from pkgupdate.cli.ask import Dialog, prompt_for_decisions, terminal_dialog
from pkgupdate.errors import PkgUpdateError, UsageError
from pkgupdate.git.hooks.conflicted_locks import conflicted_lock_warnings
from pkgupdate.git.hooks.findings import Code, how_to_skip_hooks, render_text
from pkgupdate.git.hooks.run import HookOutcome, check_staged_merge, check_with_corrections
from pkgupdate.git.repository.git_state import index_stages
from pkgupdate.git.repository.merge_commits import MergeCommits, Operation, merge_to_resolve
from pkgupdate.git.repository.merge_state import branch_names, continue_command, git_side_names
from pkgupdate.git.repository.process import Git, work_tree_root
from pkgupdate.git.resolve.open_files import OpenFile, resolve_files, unresolved_files
from pkgupdate.git.resolve.resolver import Resolution
from pkgupdate.git.resolve.run import resolve_without_questions
from pkgupdate.merge.warnings import MOVED_VALUE
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import load_config
from pkgupdate.util.listing import abbreviate_names

_CORRECT = (
    f"no merge can repair that; correct the files and stage them, then run: {command('resolve')}"
)


def resolve(
    directory: Annotated[
        Path, typer.Argument(help="Where to look.", metavar="FOLDER", file_okay=False, exists=True)
    ] = Path(),
) -> None:
    """Finish a stopped merge: merge its packages, ask about what collides, and stage the files."""
    load_config()  # for the limits that the user has set
    root = work_tree_root(directory)
    commits = merge_to_resolve(Git(root))
    notes: list[str] = []
    has_worked = False
    # An answer can allow more merging: about a lock, or by keeping a resource that moved.
    while True:
        done = _merge_packages(root, directory.resolve(), commits, notes)
        notes += done.notes
        files = [f for f in unresolved_files(directory, commits) if f.path not in done.postponed]
        has_worked |= bool(done.files or done.staged or done.private or files)
        if not files:
            break
        if not _ask(root, files, commits):
            console.print_note(f"next: {command('resolve')}")
            return
    if _has_work_elsewhere(root, directory.resolve(), commits):
        console.print_note(f"next: {command('resolve', Path(os.path.relpath(root)))}")
        return
    _print_next_step(root, commits, has_worked=has_worked)


def _has_work_elsewhere(root: Path, folder: Path, commits: MergeCommits | None) -> bool:
    if folder == root:
        return False
    if unresolved_files(root, commits):
        return True
    findings = check_staged_merge(root, commits).findings if commits else []
    return any(not (root / finding.file).is_relative_to(folder) for finding in findings)


def _merge_packages(
    root: Path, folder: Path, commits: MergeCommits | None, printed: list[str]
) -> Resolution:
    def is_wanted(path: Path) -> bool:
        return path.is_relative_to(folder) or folder.is_relative_to(path)

    done = (
        resolve_without_questions(root, commits, is_wanted=is_wanted) if commits else Resolution()
    )
    for note in done.notes:
        if note not in printed:
            console.print_note(note)
    for path in sorted(done.files):
        _print_file(
            path, "merged again" if os.path.lexists(root / path) else "merged again, and deleted"
        )
    for path in sorted(done.staged):
        _print_file(path, "staged as you resolved it")
    for path in sorted(done.private):
        _print_file(path, "resolved, but not staged: it repeats a secret of a private file")
    return done


def _dialog_about(files: list[OpenFile]) -> Dialog:
    """Return the dialog. Raises UsageError `not-a-terminal`, with advice that suits the files."""
    try:
        return terminal_dialog()
    except UsageError:
        # The usual advice would drop a side of a filtered file, or break a SOPS file's checksum.
        whole = [file.path for file in files if file.text is None and file.is_filtered]
        whole += [file.path for file in files if file.is_encrypted]
        if not whole:
            raise UsageError(
                "not-a-terminal",
                "cannot prompt without a terminal",
                hint=f"run `{command('resolve')}` in a terminal, or `{command('git mergetool')}` "
                "for a browser; or edit the marked blocks, then run: git add FILE",
            ) from None
        raise UsageError(
            "not-a-terminal",
            "cannot prompt without a terminal",
            why=f"Git could not merge {abbreviate_names(whole)}: "
            "an encrypted or filtered file cannot be resolved block by block",
            hint="run this in a terminal, or take one side's whole file "
            "and repeat the other side's change before you stage it",
        ) from None


def _ask(root: Path, files: list[OpenFile], commits: MergeCommits | None) -> bool:
    """Ask, write and stage. Return whether every question has an answer."""
    git, by_path = Git(root), {file.path: file for file in files}
    collisions = {file.path: file.collisions() for file in files}
    if all(file.names != git_side_names(commits) for file in files):  # the markers of an update
        commits = MergeCommits(Operation.UNKNOWN)
    try:
        answers = prompt_for_decisions(
            [decision for decisions in collisions.values() for decision in decisions],
            _dialog_about(files),
            are_lines=True,
            side_names=branch_names(git, commits),
            versions=lambda decision: by_path[decision.file].attach_file_contents(decision, git),
        )
    except PkgUpdateError as error:
        if error.code == "stopped":
            raise PkgUpdateError("stopped", "stopped; these answers were not written") from None
        raise
    unstaged = resolve_files(files, answers, root)
    skipped = {path for path in by_path if any(d.key not in answers for d in collisions[path])}
    for path in by_path:
        if path in skipped:
            _print_file(path, "left open")
        elif path in unstaged:
            _print_file(path, "not valid YAML, not staged")
        elif paths := by_path[path].paths:
            kept = paths.local if os.path.lexists(root / paths.local) else paths.upstream
            _print_file(paths.original, f"renamed to {printable(kept)}")
        else:
            _print_file(path, "resolved" if os.path.lexists(root / path) else "deleted")
    if unstaged:
        console.print_note(f"next: {command('resolve')}" if skipped else _CORRECT)
        raise typer.Exit(1)
    return not skipped


def _print_next_step(root: Path, commits: MergeCommits | None, *, has_worked: bool) -> None:
    git = Git(root)
    if unmerged := index_stages(git, "--unmerged"):
        for path in unmerged:
            _print_file(path, "not valid YAML, not staged")
        console.print_note(_CORRECT)
        raise typer.Exit(1)
    outcome = check_with_corrections(root, commits) if commits else HookOutcome()
    if commits and (findings := outcome.findings):
        console.print_result(render_text(findings))
        with_own_advice = (Code.PENDING_RENDER, Code.PROTECTED)
        if any(finding.code not in with_own_advice for finding in findings):
            console.print_note(_CORRECT)
            if not commits.is_committed:
                skip_hooks = how_to_skip_hooks(git)
                console.print_note(f"if the files are as you want them, commit with {skip_hooks}")
        raise typer.Exit(1)
    # A hook prints the other warnings, but a change that was lost may leave nothing to commit.
    warnings = [warning for warning in outcome.warnings if warning.check == MOVED_VALUE]
    if commits:
        warnings += conflicted_lock_warnings(root, commits)
    if warnings:
        console.print_result(render_text([], warnings))
    if not has_worked:
        console.print_note("nothing to resolve")
        if commits and commits.is_committed:  # whatever is staged is the user's own work
            return
    if commits and (line := continue_command(git, commits)):
        console.print_note(f"next: {line}")


def _print_file(path: str, state: str) -> None:
    console.print_result(f"{printable(path)}: {state}\n")
