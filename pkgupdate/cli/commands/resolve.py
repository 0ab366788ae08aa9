"""`pkgupdate resolve`: decide the conflicts that a merge left in the work tree."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.ask import prompt_for_decisions, terminal_dialog
from pkgupdate.cli.commands.hook import hint_to_finish_merge
from pkgupdate.git.findings import render_text
from pkgupdate.git.hook_run import run_hook
from pkgupdate.git.merge_state import branch_names, continue_command
from pkgupdate.git.open_files import resolve_files, unresolved_files
from pkgupdate.git.process import Git, work_tree_root
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import load_config


def resolve(
    directory: Annotated[
        Path, typer.Argument(help="Where to look.", metavar="FOLDER", file_okay=False, exists=True)
    ] = Path(),
) -> None:
    """Show each conflict, ask for a side or a value, then write and stage the files."""
    load_config()  # for the limits that the user has set
    files = unresolved_files(directory)
    if not files:
        console.print_note("nothing to resolve")
        return
    collisions = [decision for file in files for decision in file.collisions()]
    dialog = terminal_dialog()
    by_path = {file.path: file for file in files}
    git = Git(directory)
    answers = prompt_for_decisions(
        collisions,
        dialog,
        are_lines=True,
        side_names=branch_names(git),
        versions=lambda decision: by_path[decision.file].attach_file_contents(decision, git),
    )
    broken = resolve_files(files, answers, directory)
    root = work_tree_root(directory)
    for file in files:
        state = "resolved" if os.path.lexists(root / file.path) else "deleted"
        if file.path in broken:
            state = "not valid YAML, not staged"
        if any(decision.key not in answers for decision in file.collisions()):
            state = "left open"
        console.print_result(f"{printable(file.path)}: {state}\n")
    is_open = bool(unresolved_files(directory))
    if is_open:
        console.print_note("next: pkgupdate resolve")
    if broken:
        raise typer.Exit(1)
    if not is_open and (command := continue_command(git)):
        findings = run_hook(may_update=False, directory=directory).findings
        if findings:
            console.print_result(render_text(findings))
        console.print_note(hint_to_finish_merge(findings) if findings else f"next: {command}")
