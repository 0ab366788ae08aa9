"""`pkgupdate resolve`: decide the conflicts that a merge left in the work tree."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.ask import ask, terminal_dialog
from pkgupdate.cli.commands.hook import completion_advice
from pkgupdate.git.findings import render_text
from pkgupdate.git.hook_run import run_hook
from pkgupdate.git.merge_state import continue_command, describe_sides
from pkgupdate.git.open_files import open_files, resolve_files
from pkgupdate.git.process import Git, top_level
from pkgupdate.printable import printable
from pkgupdate.settings.config import load_config


def resolve(
    directory: Annotated[
        Path, typer.Argument(help="Where to look.", metavar="FOLDER", file_okay=False, exists=True)
    ] = Path(),
) -> None:
    """Show each conflict, ask for a side or a value, then write and stage the files."""
    load_config()  # for the limits that the user has set
    files = open_files(directory)
    if not files:
        console.note("nothing to resolve")
        return
    collisions = [decision for file in files for decision in file.collisions()]
    dialog = terminal_dialog()
    console.note(describe_sides(files[0].names))
    by_path = {file.path: file for file in files}
    git = Git(directory)
    answers = ask(
        collisions,
        dialog,
        are_lines=True,
        versions=lambda decision: by_path[decision.file].with_texts(decision, git),
    )
    broken = resolve_files(files, answers, directory)
    root = top_level(directory)
    for file in files:
        state = "resolved" if os.path.lexists(root / file.path) else "deleted"
        if file.path in broken:
            state = "not valid YAML, not staged"
        if any(decision.key not in answers for decision in file.collisions()):
            state = "left open"
        console.result(f"{printable(file.path)}: {state}\n")
    is_open = bool(open_files(directory))
    if is_open:
        console.note("next: pkgupdate resolve")
    if broken:
        raise typer.Exit(1)
    if not is_open and (command := continue_command(git)):
        findings = run_hook(may_update=False, directory=directory).findings
        if findings:
            console.result(render_text(findings))
        console.note(completion_advice(findings) if findings else f"next: {command}")
