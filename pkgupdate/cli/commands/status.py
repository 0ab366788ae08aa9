"""`pkgupdate status` and `outdated`: the versions and local changes of packages."""

from collections.abc import Sequence
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from pkgupdate.advice import update_of_several
from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import (
    AllOption,
    given_flags,
    run_options,
    warn_if_interrupted,
)
from pkgupdate.operations.target import search_folders

if TYPE_CHECKING:
    from pkgupdate.inspect.status import PackageStatus

_UNKNOWN = 3


class StatusFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"
    MARKDOWN = "markdown"


_Paths = Annotated[
    list[Path] | None,
    typer.Argument(
        metavar="PATH",
        help="Packages, or folders to look for packages in.",
        autocompletion=complete_package,
    ),
]
_Form = Annotated[StatusFormat, typer.Option("--format", help="The output format.")]


def status(
    context: typer.Context,
    paths: _Paths = None,
    everywhere: AllOption = False,
    form: _Form = StatusFormat.TEXT,
    exit_code: Annotated[
        bool, typer.Option("--exit-code", help="Exit 1 if a package is behind or changed.")
    ] = False,
) -> int:
    """Show each package's ref, commit, newest version and local changes.

    Exits 3 if a package could not be checked; the others are still shown. With -v,
    each local change is listed.
    """
    from pkgupdate.inspect.status_report import render_status, status_line

    found = _collect_statuses(context, paths, everywhere=everywhere)
    text = _render_json_or_markdown(found, form)
    if text is None and console.is_quiet():
        text = status_line(found)
    elif text is None:
        width = console.table_width()
        text = render_status(found, style=console.style, verbose=console.is_verbose(), width=width)
        text = console.wrap_for_terminal(text)
    console.print_result(text)
    return _exit_code(
        found, wanted=exit_code and any(s.is_behind or s.has_local_changes for s in found)
    )


def outdated(
    context: typer.Context,
    paths: _Paths = None,
    everywhere: AllOption = False,
    form: _Form = StatusFormat.TEXT,
    exit_code: Annotated[
        bool, typer.Option("--exit-code", help="Exit 1 if a package is behind.")
    ] = False,
) -> int:
    """List the packages that are behind: upstream has newer commits in their directory.

    Versions outside a package's `range`, or younger than its `minimumReleaseAge`, do not
    count; such a package is listed as held back.
    """
    from pkgupdate.inspect.status_report import render_outdated

    statuses = _collect_statuses(context, paths, everywhere=everywhere, local=False)
    for status in statuses:
        warn_if_interrupted(status.root)
    found = [s for s in statuses if s.is_behind or s.error]
    text = _render_json_or_markdown(found, form, [s for s in statuses if s.held_back])
    if text is None:
        text = console.wrap_for_terminal(render_outdated(statuses, style=console.style))
    console.print_result(text)
    behind = [s for s in found if s.is_behind and not (s.copy.missing or s.is_only_restored)]
    if form is StatusFormat.TEXT and behind:
        if by_steps := [(s.root, s.next_minor) for s in behind if s.next_minor]:
            console.print_note(f"next: {_update_step(by_steps, 'one minor version at a time')}")
        console.print_note(f"next: {_update_step([(s.root, _ref_to_suggest(s)) for s in behind])}")
    return _exit_code(found, wanted=exit_code and any(s.is_behind for s in found))


def _update_step(targets: Sequence[tuple[Path, str | None]], *remarks: str) -> str:
    """Suggest the command that updates these packages, or the first few of many."""
    from pkgupdate.operations.next_steps import FEW

    if len(targets) > FEW:
        remarks += (f"the first {FEW} of {len(targets)} packages",)
    update = update_of_several(targets[:FEW])
    return f"{update}   # {'; '.join(remarks)}" if remarks else update


def _ref_to_suggest(status: PackageStatus) -> str | None:
    if status.copy.overwritten:
        return status.copy.overwritten.ref
    return "latest" if status.is_fixed and not status.settings.range else None


def _collect_statuses(
    context: typer.Context, paths: list[Path] | None, *, everywhere: bool, local: bool = True
) -> list[PackageStatus]:
    from pkgupdate.inspect.status import package_statuses
    from pkgupdate.planning.packages import find_packages

    roots = find_packages(search_folders(paths or (), everywhere=everywhere))
    run, flags, blames = run_options(context), given_flags(context), console.is_verbose()
    return package_statuses(roots, run, local=local, in_range=not local, flags=flags, blames=blames)


def _render_json_or_markdown(
    found: list[PackageStatus], form: StatusFormat, held_back: Sequence[PackageStatus] = ()
) -> str | None:
    """Format JSON or Markdown; return None for text, which differs between the commands."""
    from pkgupdate.inspect.status_report import render_status_json, render_status_markdown

    if form is StatusFormat.JSON:
        return render_status_json(found, held_back=held_back)
    if form is StatusFormat.MARKDOWN:
        return render_status_markdown(found, held_back=held_back)
    return None


def _exit_code(found: list[PackageStatus], *, wanted: bool) -> int:
    """Print error hints, and return the exit code: 3 after an error, or 1 if requested."""
    hints = dict.fromkeys(s.error.hint for s in found if s.error and s.error.hint)
    for hint in hints:
        console.print_note(f"hint: {hint}")
    if any(s.error for s in found):
        return _UNKNOWN
    return 1 if wanted else 0
