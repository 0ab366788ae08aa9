"""`pkgupdate init`: make a folder a package."""

from collections.abc import Sequence
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.advice import command, shell_line
from pkgupdate.cli import console
from pkgupdate.inspect.create import create_package, is_repository_with_manifests
from pkgupdate.kptfile import KPTFILE
from pkgupdate.report.display import count
from pkgupdate.secrets.printable import printable


def init(
    folder: Annotated[
        Path, typer.Argument(metavar="FOLDER", help="The folder; created if missing.")
    ] = Path(),
    description: Annotated[
        str, typer.Option(metavar="TEXT", help="A short description.")
    ] = "sample description",
    keywords: Annotated[
        list[str] | None,
        typer.Option(metavar="WORD,WORD", help="Search keywords. Repeatable."),
    ] = None,
    site: Annotated[str, typer.Option(metavar="URL", help="The package's website.")] = "",
) -> None:
    """Create a package's Kptfile, README and package-context.yaml.

    Existing files are kept.
    """
    words = [word.strip() for text in keywords or () for word in text.split(",") if word.strip()]
    may_have_copies = is_repository_with_manifests(folder)
    written = create_package(folder, description=description, keywords=words, site=site)
    if console.is_quiet():
        console.print_result(
            f"{printable(str(folder))}: wrote {count(sum(written.values()), 'file')}\n"
        )
        return
    for file, is_new in written.items():
        verb = "wrote" if is_new else "kept "
        console.print_result(f"{verb} {printable(str(folder / file))}\n")
    if may_have_copies and written[KPTFILE]:
        _point_to_adoption(folder, [folder / file for file, is_new in written.items() if is_new])


def _point_to_adoption(top: Path, new_files: Sequence[Path]) -> None:
    """`init` is a newcomer's first guess for what `setup` does."""
    remove = shell_line("rm", "--", *new_files)
    console.print_note(
        "note: the whole repository is now one package, without an upstream. If you want updates "
        f"for manifests that you copied from other projects, first run `{remove}`"
    )
    place = "" if top.resolve() == Path.cwd().resolve() else f" in {printable(str(top))}"
    console.print_note(f"next: {command('setup')}   # tracks every copy that it finds{place}")
    console.print_note(f"next: {command('adopt', 'PATH', 'URL')}   # tracks one copy")
