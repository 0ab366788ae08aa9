"""`pkgupdate match`: compare a package with live objects."""

import json
from dataclasses import replace
from enum import StrEnum
from pathlib import Path
from typing import Annotated, Any

import typer

from pkgupdate.cli import console
from pkgupdate.cli.options import warn_if_interrupted
from pkgupdate.cli.resource_files import list_resources, read_text, readable_files
from pkgupdate.document.values import MISSING
from pkgupdate.patch import drift
from pkgupdate.patch.drift import Match, State
from pkgupdate.patch.field_changes import FieldChange
from pkgupdate.patch.ignore_options import ignore_path
from pkgupdate.patch.json_values import Data
from pkgupdate.patch.kubernetes_data import is_local_config, parse_resources
from pkgupdate.patch.last_applied import Annotator
from pkgupdate.patch.maker import PatchMaker
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.report.display import count
from pkgupdate.report.markdown import escape, inline_code, table_lines
from pkgupdate.report.message import path_text
from pkgupdate.schema import SchemaSet
from pkgupdate.secrets.documents import hide_secrets
from pkgupdate.secrets.own_words import field_of, hide_in_value
from pkgupdate.secrets.printable import printable

_WIDTH = 60


class MatchFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"
    MARKDOWN = "markdown"


def match(
    desired: Annotated[
        Path, typer.Option(metavar="PKG", help="The package's folder, or one of its files.")
    ],
    live: Annotated[
        str,
        typer.Option(
            metavar="FILE", help="What `kubectl get -o yaml` (or json) printed; `-` for stdin."
        ),
    ],
    ignore: Annotated[
        list[str] | None,
        typer.Option(
            metavar="PATH", help="A path or pattern to ignore, such as spec.replicas. Repeatable."
        ),
    ] = None,
    last_applied_key: Annotated[
        str | None,
        typer.Option(metavar="KEY", help="The key of the last-applied annotation."),
    ] = None,
    show_secrets: Annotated[
        bool, typer.Option("--show-secrets", help="Show the values of Secrets.")
    ] = False,
    form: Annotated[
        MatchFormat, typer.Option("--format", help="The output format.")
    ] = MatchFormat.TEXT,
    exit_code: Annotated[
        bool, typer.Option("--exit-code", help="Exit 1 if anything differs or is missing.")
    ] = False,
) -> int:
    """Compare each resource of a package with its live object.

    Defaults, status, managed fields and equivalent quantities (1000m and 1) do not count as
    differences.
    """
    warn_if_interrupted(desired)
    files, notes = readable_files(desired)
    for note in notes:
        console.print_note(note)
    resources = [r for r in list_resources(files) if not is_local_config(r) and not _is_kptfile(r)]
    schemas = SchemaSet(crds=[r for r in resources if r["kind"] == "CustomResourceDefinition"])
    annotator = Annotator(last_applied_key) if last_applied_key else Annotator()
    found = drift.match(
        resources,
        parse_resources(read_text(live), name=live),
        PatchMaker(schemas, annotator),
        *(ignore_path(path) for path in ignore or ()),
    )
    if form is MatchFormat.JSON:
        console.print_result(json.dumps(_report_json(found, show_secrets), indent=2) + "\n")
    elif form is MatchFormat.MARKDOWN:
        console.print_result(_render_markdown(found, show_secrets))
    else:
        console.print_result(_render_text(found, show_secrets))
    differs = any(m.state is not drift.State.IN_SYNC for m in found)
    return 1 if exit_code and differs else 0


def _is_kptfile(resource: dict[str, Any]) -> bool:
    return str(resource["kind"]) == "Kptfile"


def _report_json(found: list[Match], show_secrets: bool) -> dict[str, Any]:
    return {
        "apiVersion": API_VERSION,
        "kind": "MatchReport",
        "summary": {state.value: sum(m.state is state for m in found) for state in State},
        "resources": [
            {
                "resource": str(m.identity),
                "state": m.state.value,
                "changes": [_change_json(m, change, show_secrets) for change in m.changes],
                "patch": _redact_unless_shown(m, m.patch, (), show_secrets),
            }
            for m in found
        ],
    }


def _change_json(m: Match, change: FieldChange, show_secrets: bool) -> dict[str, Any]:
    """Describe a change. `absent` distinguishes a missing field from null."""
    sides = {"live": change.before, "desired": change.after}
    return {
        "path": path_text(change.path),
        "order": change.order,
        **{
            name: None
            if side is MISSING
            else _redact_unless_shown(m, side, change.path, show_secrets)
            for name, side in sides.items()
        },
        "absent": [name for name, side in sides.items() if side is MISSING],
    }


def _redact_unless_shown(m: Match, data: Data, path: Any, show_secrets: bool) -> Data:
    return data if show_secrets else hide_secrets(data, path, m.secrets)


def _render_text(found: list[Match], show_secrets: bool) -> str:
    lines = []
    for m in found:
        style = "applied" if m.state is State.IN_SYNC else "collision"
        lines.append(f"{console.style(m.state.value, style)}  {printable(str(m.identity))}")
        lines += [f"  {_format_change(m, change, show_secrets)}" for change in m.changes]
    counts = (f"{sum(m.state is state for m in found)} {state.value}" for state in State)
    return "\n".join([*lines, ", ".join(counts)]) + "\n"


def _render_markdown(found: list[Match], show_secrets: bool) -> str:
    drifted = [m for m in found if m.state is not State.IN_SYNC]
    head = f"## ⚠ {len(drifted)} of {count(len(found), 'resource')} out of sync"
    if not drifted:
        return f"## {count(len(found), 'resource')} in sync\n"
    rows = [
        (inline_code(str(m.identity)), m.state.value, escape(line))
        for m in drifted
        for line in [_format_posted_change(m, change, show_secrets) for change in m.changes] or [""]
    ]
    return "\n".join([head, "", *table_lines(("resource", "state", "what"), rows)]) + "\n"


def _format_posted_change(m: Match, change: FieldChange, show_secrets: bool) -> str:
    """Nothing here shows what upstream published, so only harmless words are left."""
    if not show_secrets:
        sides = (hide_secrets(s, change.path, m.secrets) for s in (change.before, change.after))
        before, after = (hide_in_value(s, lambda _: True, field_of(change.path)) for s in sides)
        change = replace(change, before=before, after=after)
    return _format_change(m, change, show_secrets)


def _format_change(m: Match, change: FieldChange, show_secrets: bool) -> str:
    if change.order:
        return f"{path_text(change.path)}: the items are in a different order"
    sides = []
    for side in (change.before, change.after):
        if side is MISSING:
            sides.append("(absent)")
        else:
            text = json.dumps(
                _redact_unless_shown(m, side, change.path, show_secrets), ensure_ascii=False
            )
            sides.append(text if len(text) <= _WIDTH else text[: _WIDTH - 1] + "…")
    return f"{path_text(change.path)}: live {sides[0]}, desired {sides[1]}"
