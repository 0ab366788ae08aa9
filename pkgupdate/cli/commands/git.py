"""`pkgupdate git enable|disable|status`: the merge driver and the hooks of a repository."""

import json
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

import typer

from pkgupdate.cli import console

if TYPE_CHECKING:
    from pkgupdate.git.hooks.enable import Scope, Status

_Local = Annotated[bool, typer.Option("--local", help="For this repository (the default).")]
_Global = Annotated[bool, typer.Option("--global", help="For all repositories of this user.")]


class SetupFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"


def enable(
    local: _Local = False,
    globally: _Global = False,
    hooks: Annotated[
        bool, typer.Option("--hooks/--no-hooks", help="Install the hooks too.")
    ] = True,
) -> None:
    """Register the merge driver, write the attributes and install the hooks."""
    from pkgupdate.git.hooks.enable import enable as enable_in_git

    _print_status(enable_in_git(_config_scope(local, globally), with_hooks=hooks), SetupFormat.TEXT)


def disable(local: _Local = False, globally: _Global = False) -> None:
    """Remove the merge driver, its attributes and the hooks."""
    from pkgupdate.git.hooks.enable import disable as disable_in_git

    _print_status(disable_in_git(_config_scope(local, globally)), SetupFormat.TEXT)


def status(
    local: _Local = False,
    globally: _Global = False,
    form: Annotated[
        SetupFormat, typer.Option("--format", help="The output format.")
    ] = SetupFormat.TEXT,
) -> None:
    """Show whether the driver and hooks are active."""
    from pkgupdate.git.hooks.enable import status as read_status

    _print_status(read_status(_config_scope(local, globally)), form)


def merge_driver(
    words: Annotated[list[str], typer.Argument(metavar="%O %A %B [%L] %P", show_default=False)],
) -> int:
    """Merge one file for Git, which calls this with the names of three temporary files."""
    from pkgupdate.git.driver.run import main

    return main(words)


def _config_scope(local: bool, globally: bool) -> Scope:
    if local and globally:
        raise typer.BadParameter("--local and --global cannot be combined")
    return "global" if globally else "local"


def _print_status(status: Status, form: SetupFormat) -> None:
    if form is SetupFormat.JSON:
        console.print_result(json.dumps(_status_json(status), indent=2) + "\n")
        return
    from pkgupdate.git.hooks.enable import program_in_driver_command

    driver = "not registered"
    if status.driver:
        driver = f"{program_in_driver_command(status.driver)}  ({status.driver_scope})"
    configured = "is configured" if status.has_attributes else "is not configured"
    lines = [f"driver      {driver}", f"attributes  {status.attributes_file} {configured}"]
    for pattern, ours in status.merged_by_us.items():
        lines.append(f"  {pattern:<9} {'merged by pkgupdate' if ours else 'merged by git alone'}")
    for hook in status.hooks:
        state = "installed" if hook.installed else "not installed"
        chained = ", chained with the existing hook" if hook.chained else ""
        if hook.is_outdated:
            state = "outdated"
        if hook.is_run_by_lefthook:
            state = "run by lefthook"
        lines.append(f"hook        {hook.name}: {state}{chained}")
    lines.append(f"setting     updateOnMerge: {'on' if status.update_on_merge else 'off'}")
    console.print_result("\n".join(lines) + "\n")
    for text in status.notes:
        console.print_note(f"note: {text}")


def _status_json(status: Status) -> dict[str, object]:
    from pkgupdate.report.as_json import API_VERSION

    return {
        "apiVersion": API_VERSION,
        "kind": "GitStatus",
        "scope": status.scope,
        "driver": status.driver,
        "driverScope": status.driver_scope,
        "attributesFile": str(status.attributes_file),
        "hasAttributes": status.has_attributes,
        "mergedByUs": status.merged_by_us,
        "hooks": [
            {
                "name": h.name,
                "path": str(h.path),
                "installed": h.installed,
                "chained": h.chained,
                "outdated": h.is_outdated,
            }
            for h in status.hooks
        ],
        "updateOnMerge": status.update_on_merge,
        "notes": list(status.notes),
    }
