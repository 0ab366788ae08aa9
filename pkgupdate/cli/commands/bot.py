"""`pkgupdate bot`: the job that keeps a repository's packages up to date."""

from typing import Annotated

import typer

from pkgupdate.cli.completion import complete_package


def bot(
    packages: Annotated[
        list[str] | None,
        typer.Argument(
            metavar="PKG[@REF]",
            help="Folders with packages; by default all.",
            autocompletion=complete_package,
        ),
    ] = None,
    branch: Annotated[
        str,
        typer.Option(metavar="NAME", help="Commit to this branch and push it; else only report."),
    ] = "",
    requests: Annotated[
        str,
        typer.Option(
            metavar="none|one|each|release",
            help="Pull requests; each: one per package; release: one per release and stage.",
        ),
    ] = "none",
    versions: Annotated[
        str,
        typer.Option(
            "--range",
            metavar="RANGE",
            help="latest, minor, patch, kptfile, or a constraint such as ^1.",
        ),
    ] = "",
    auto_merge: Annotated[
        str,
        typer.Option(
            metavar="METHOD",
            help="Have the host merge clean updates: true, merge, squash or rebase.",
        ),
    ] = "",
    minimum_release_age: Annotated[
        str,
        typer.Option(metavar="AGE", help="Wait until a release is this old, such as 12h or 3d."),
    ] = "",
    dashboard: Annotated[
        bool, typer.Option("--dashboard", help="Keep one issue that shows what needs a person.")
    ] = False,
) -> None:
    """Update packages in a CI job, and maintain their pull requests.

    Run it at the root of a checkout whose remote is `origin`. The CI system's variables name the
    host and the token.
    """
    from pkgupdate.bot.run import job_options, run_job

    options = job_options(
        packages or (), versions, branch, requests, auto_merge, minimum_release_age
    )
    if status := run_job(options._replace(dashboard=dashboard)):
        raise typer.Exit(status)
