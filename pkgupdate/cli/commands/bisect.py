"""`pkgupdate bisect`: find the upstream commit that breaks a package."""

import json
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import package_settings, run_options
from pkgupdate.history.bisect import Bisection, Trial, bisect_package
from pkgupdate.package.model.ownership import package_address
from pkgupdate.planning.refusals import check_package
from pkgupdate.planning.repositories import Repositories
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.secrets.printable import printable, sanitize_lines
from pkgupdate.upstream.commits import Commit

_COMMIT = 7


class BisectFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"


def bisect(
    context: typer.Context,
    package: Annotated[
        Path, typer.Argument(metavar="PKG", help="The package.", autocompletion=complete_package)
    ],
    command: Annotated[
        list[str], typer.Argument(metavar="-- COMMAND", help="Run in a copy of the package.")
    ],
    *,
    good: Annotated[
        str | None,
        typer.Option(
            "--good",
            metavar="REF",
            help="A version at which the command succeeds. Default: the locked commit.",
        ),
    ] = None,
    bad: Annotated[
        str, typer.Option("--bad", metavar="REF", help="A later version at which it fails.")
    ],
    form: Annotated[
        BisectFormat, typer.Option("--format", help="The output format.")
    ] = BisectFormat.TEXT,
) -> None:
    """Find the upstream commit that breaks this package.

    Each candidate is merged into a copy of the package, where the command runs. Exit code 0 means
    good, 125 skip, and any other code up to 127 bad.
    """
    package = package_address(package)
    check_package(package)
    settings = package_settings(context, package)._replace(allow_dirty=True)
    with Repositories(run_options(context)) as repositories:
        found = bisect_package(
            package,
            good,
            bad,
            command,
            settings,
            repositories,
            lambda t: console.print_note(_format_trial(t)),
        )
    console.print_result(_render_json(found) if form is BisectFormat.JSON else _render_text(found))


def _format_trial(trial: Trial) -> str:
    if trial.commit is None:
        return printable(f"{trial.verdict}: {trial.ref}")
    return printable(f"{trial.verdict}: {trial.commit.commit[:_COMMIT]} {trial.commit.subject}")


def _render_text(found: Bisection) -> str:
    if len(found.culprits) == 1:
        (commit,) = found.culprits
        head = f"the package breaks with {commit.commit}"
    else:
        head = f"the package breaks with one of these {len(found.culprits)}; some were skipped"
    lines = [head]
    for commit in found.culprits:
        who = f"({commit.author}, {commit.date[:10]})"
        lines.append(f"  {commit.commit[:_COMMIT]} {commit.subject}  {who}")
    return "".join(f"{printable(line)}\n" for line in lines)


def _render_json(found: Bisection) -> str:
    data = {
        "apiVersion": API_VERSION,
        "kind": "PackageBisection",
        "culprits": [_commit_json(commit) for commit in found.culprits],
        "trials": [
            {
                "ref": trial.ref,
                "commit": trial.commit.commit if trial.commit else None,
                "verdict": trial.verdict.value,
            }
            for trial in found.trials
        ],
    }
    return json.dumps(data, indent=2) + "\n"


def _commit_json(commit: Commit) -> dict[str, str]:
    return {
        "commit": commit.commit,
        "subject": sanitize_lines(commit.subject),
        "author": sanitize_lines(commit.author),
        "date": commit.date,
    }
