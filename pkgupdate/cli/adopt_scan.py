"""The output of `pkgupdate adopt --scan`."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from typing import Any, Final

from pkgupdate.cli import console
from pkgupdate.operations.adopt_scan import ScanReport
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

_MAX_EVIDENCE: Final = 3
_MAX_UNKNOWN: Final = 20


def scan_lines(report: ScanReport) -> Iterator[str]:
    """Format a scan. Commands are never wrapped, so that they can be pasted."""
    for suggestion in report.suggestions:
        command = printable(shlex.join(suggestion.command))
        if console.is_quiet():
            yield command
            continue
        yield console.style(printable(suggestion.path), "title")
        shown = suggestion.evidence if console.is_verbose() else suggestion.evidence[:_MAX_EVIDENCE]
        for place, text in shown:
            yield printable(f"  evidence  {place}  {text}".rstrip())
        for note in suggestion.notes:
            yield f"  note      {note}"
        yield f"  next: {command}\n"
    if console.is_quiet():
        return
    if report.unknown:
        names = abbreviate_names(report.unknown, everybody=console.is_verbose(), most=_MAX_UNKNOWN)
        yield console.wrap_for_terminal(printable(f"No upstream is named for: {names}"))
    elif not report.suggestions:
        yield "No untracked manifests were found."
    if report.suggestions:
        yield "Nothing was written. `adopt` checks each address against your files."


def scan_json(report: ScanReport) -> dict[str, Any]:
    """Return an `AdoptionScan`."""
    proposals = [
        {
            "path": suggestion.path,
            "address": suggestion.address,
            "command": suggestion.command,
            "evidence": [evidence._asdict() for evidence in suggestion.evidence],
            "notes": suggestion.notes,
        }
        for suggestion in report.suggestions
    ]
    return {
        "apiVersion": API_VERSION,
        "kind": "AdoptionScan",
        "proposals": proposals,
        "unknown": report.unknown,
    }
