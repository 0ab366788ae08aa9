"""`pkgupdate blame`: who set each value of a package."""

from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate import __version__
from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import run_options, warn_if_interrupted
from pkgupdate.operations.target import enclosing_package
from pkgupdate.package.model.ownership import package_address
from pkgupdate.util.package_site import is_package


class BlameFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"
    MARKDOWN = "markdown"


def blame(
    context: typer.Context,
    package: Annotated[
        Path, typer.Argument(metavar="PKG", help="The package.", autocompletion=complete_package)
    ] = Path(),
    place: Annotated[
        list[str] | None,
        typer.Argument(
            metavar="PLACE",
            help="A resource or field: RESOURCE:PATH, or as in reports: Deployment web image.",
        ),
    ] = None,
    deep: Annotated[
        bool, typer.Option("--deep", help="Also show the upstream commit that set each value.")
    ] = False,
    form: Annotated[
        BlameFormat, typer.Option("--format", help="The output format.")
    ] = BlameFormat.TEXT,
) -> None:
    """Show which commits changed a package's files or values.

    With a PLACE ('*' for all), or a format other than text, show the source of each value:
    upstream, a local commit, a setter or function, or an uncommitted edit. Inside the package, PKG
    is optional.
    """
    around = enclosing_package(Path())
    words = place or []
    if (address := package_address(package)) != around:  # inside its package, a file is a PLACE
        package = address
    if not (package.is_dir() or is_package(package)) and is_package(around):
        package, words = around, [str(package), *words]
    target = " ".join(words)
    package = around if package == Path() else package
    from pkgupdate.inspect.blame_files import blame_files, render_file_blame

    warn_if_interrupted(package)
    run = run_options(context)
    if not target and form is BlameFormat.TEXT and not deep:
        files = blame_files(package, run)
        text = console.wrap_for_terminal(render_file_blame(files, style=console.style))
        console.print_result(text, paged=True)
        return
    from pkgupdate.planning.checkout import Checkout
    from pkgupdate.planning.packages import convert_read_errors
    from pkgupdate.provenance.history_cache import cached_output

    def render_output() -> tuple[str, bool]:
        from pkgupdate.inspect import blame as forms
        from pkgupdate.settings.policy_file import parse_target

        wanted = parse_target(target) if target else None
        if " " in target:
            from pkgupdate.operations.named_places import NamedPlaces

            wanted, _ = NamedPlaces(package).resolve_target(words, anyway=True)
        found = forms.blame_package(package, run, wanted, deep=deep)
        if form is BlameFormat.JSON:
            return forms.render_blame_json(found), found.is_complete
        if form is BlameFormat.MARKDOWN:
            return forms.render_blame_markdown(found), found.is_complete
        return forms.render_blame(found, style=console.style), found.is_complete

    question = (__version__, str(package), target, deep, form.value, console.style("x", "title"))
    with convert_read_errors(package):
        text = cached_output(package, question, Checkout(package).uncommitted_files, render_output)
    text = console.wrap_for_terminal(text) if form is BlameFormat.TEXT else text
    console.print_result(text, paged=form is not BlameFormat.JSON)
