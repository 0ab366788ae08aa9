"""`pkgupdate check`: validate packages."""

from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.options import warn_if_interrupted


class CheckFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"
    GITHUB = "github"
    SARIF = "sarif"


def check(
    paths: Annotated[
        list[Path] | None,
        typer.Argument(help="Folders, or files whose packages are checked.", metavar="PATH"),
    ] = None,
    form: Annotated[
        CheckFormat, typer.Option("--format", help="The output format.")
    ] = CheckFormat.TEXT,
    exit_code: Annotated[
        bool, typer.Option("--exit-code", help="Also exit 1 if no package is found.")
    ] = False,
    fail_on_warning: Annotated[
        bool | None,
        typer.Option("--fail-on-warning/--no-fail-on-warning", help="Exit 3 on a warning."),
    ] = None,
    fix: Annotated[
        bool, typer.Option("--fix", help="First repair what a merge left, without staging it.")
    ] = False,
    build: Annotated[
        bool, typer.Option("--build", help="Also fail if this branch breaks a kustomize build.")
    ] = False,
) -> int:
    """Check for conflict markers, invalid YAML, duplicate resources and inconsistent Kptfiles.

    Exits 1 if any are found.
    """
    from pkgupdate.git.hooks import findings
    from pkgupdate.git.hooks.checked_package import open_checked_package
    from pkgupdate.git.hooks.checks import (
        check_packages,
        find_packages,
        kpt_notes,
        package_warnings,
    )
    from pkgupdate.git.repository.process import Git
    from pkgupdate.merge.warnings import MergeWarning, fatal_warning_error
    from pkgupdate.report.display import count
    from pkgupdate.settings.config import load_config
    from pkgupdate.util.repository import find_repository

    load_config()  # for the limits that the user has set
    for path in paths or [Path()]:
        warn_if_interrupted(path)
    roots = find_packages(paths or [Path()])
    if fix:
        _repair(roots)
    repository = (
        find_repository(Path()) if form in (CheckFormat.GITHUB, CheckFormat.SARIF) else None
    )
    start = repository[0] if repository else Path()
    warnings: list[MergeWarning] = []
    packages = [open_checked_package(root, start) for root in roots]
    found = check_packages(packages, start, warnings=warnings, fail=fail_on_warning)
    broken = {finding.file for finding in found}
    warnings += [
        w
        for package in packages
        for w in package_warnings(package, fail_on_warning)
        if w.file not in broken
    ]
    for package in packages:
        for note in kpt_notes(package):
            console.print_note(f"note: {note}")
    if build and roots:
        from pkgupdate.git.hooks.branch_builds import broken_builds

        failures, notes = broken_builds(roots, start)
        found += failures
        for note in notes:
            console.print_note(note)
    write = {
        CheckFormat.TEXT: findings.render_text,
        CheckFormat.JSON: findings.render_json,
        CheckFormat.GITHUB: findings.render_github,
        CheckFormat.SARIF: findings.render_sarif,
    }[form]
    show = (
        console.print_data if form is CheckFormat.GITHUB else console.print_result
    )  # workflow commands
    show(write(found, warnings))
    if not roots:
        console.print_note("no package found: there is no Kptfile")
        return 1 if exit_code else 0
    if Git(roots[0]).run("rev-parse", "--is-shallow-repository").text == "true":
        console.print_note("this clone is shallow, so earlier merges were not checked")
    console.print_note(f"checked {count(len(roots), 'package')}")
    if not found and (error := fatal_warning_error(warnings)):
        raise error
    return 1 if found else 0


def _repair(roots: list[Path]) -> None:
    from pkgupdate.git.resolve.run import repair_packages
    from pkgupdate.secrets.printable import printable

    done = repair_packages(roots)
    for path in sorted(done.files):
        console.print_note(f"repaired: {printable(path)}")
    for note in dict.fromkeys(done.notes):
        console.print_note(note)
