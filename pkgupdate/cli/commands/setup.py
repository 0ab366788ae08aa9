"""`pkgupdate setup`: from a cluster repository to update pull requests."""

from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.options import package_settings, run_options
from pkgupdate.upstream.hosts import HOSTS

if TYPE_CHECKING:
    HostName = StrEnum  # mypy cannot follow members that come from a table
else:
    HostName = StrEnum("HostName", list(HOSTS))


def setup(
    context: typer.Context,
    host: Annotated[
        HostName | None,
        typer.Option(
            case_sensitive=False,
            help="Where the jobs run; by default, the host of `origin`. For Forgejo, use gitea.",
        ),
    ] = None,
    install_from: Annotated[
        str | None,
        typer.Option(
            metavar="REQUIREMENT",
            help="Where CI installs pkgupdate from: git+URL@TAG, or the URL of a wheel. "
            "By default, where this copy came from.",
        ),
    ] = None,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show the summary and write nothing.")
    ] = False,
    no_commit: Annotated[
        bool, typer.Option("--no-commit", help="Write the files, and leave the commit to you.")
    ] = False,
) -> None:
    """Track the copied manifests of a repository, add a policy and the CI jobs, and commit.

    Run it at the repository's root. It changes no manifest and pushes nothing. Run it again to
    pick up new copies.
    """
    from pkgupdate.cli.setup_summary import summary_lines
    from pkgupdate.onboarding.run import SetupOptions, set_up
    from pkgupdate.operations.adopt.all_copies import plan_suggestion
    from pkgupdate.operations.adopt.copy import Adoption
    from pkgupdate.operations.adopt.scan import Suggestion

    run = run_options(context)

    def plan_adoption(suggestion: Suggestion) -> Adoption:
        settings = package_settings(context, Path(suggestion.path))
        return plan_suggestion(suggestion, run, settings, remember=True)

    name = host.value if host else None
    result = set_up(
        SetupOptions(
            name, install_from, dry_run, run, plan_adoption, console.show_task, not no_commit
        )
    )
    lines = summary_lines(result, is_dry_run=dry_run)
    console.print_result("".join(f"{line}\n" for line in lines))
