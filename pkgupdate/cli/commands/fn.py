"""`pkgupdate fn`: the KRM function."""

import sys
from enum import StrEnum
from typing import Annotated

import typer

from pkgupdate.cli import console


class HelpTopic(StrEnum):
    """Help topics."""

    DOC = "doc"


def fn(
    topic: Annotated[
        HelpTopic | None,
        typer.Argument(metavar="doc", help="`doc` prints the function config reference."),
    ] = None,
) -> int:
    """Update a package in a KRM function pipeline.

    Reads a ResourceList on stdin and writes one with the merged items and results to stdout. Exits
    1, with the items unchanged, if a result is an error.
    """
    if topic is HelpTopic.DOC:
        from pkgupdate.krm.function_config import reference_text

        console.print_result(reference_text())
        return 0
    from pkgupdate.krm.function import run_function
    from pkgupdate.settings.config import load_config
    from pkgupdate.util.limits import read_limited

    load_config()  # for the limits that the user has set
    outcome = run_function(read_limited(sys.stdin.buffer, "stdin"))
    console.print_data(outcome.text)
    for message in outcome.stderr_lines:
        console.print_note(message)
    return 1 if outcome.has_failed else 0
