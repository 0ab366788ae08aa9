"""`pkgupdate config`: show settings and validate policy files."""

import json
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.exit_codes import render_error
from pkgupdate.cli.options import load_settings
from pkgupdate.errors import PkgUpdateError, UsageError
from pkgupdate.operations.target import enclosing_package
from pkgupdate.package.model.ownership import package_address
from pkgupdate.util.package_site import split_own_file

_KEY = 17


class SettingsFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"


def show(
    context: typer.Context,
    package: Annotated[
        Path,
        typer.Argument(
            metavar="PKG",
            help="The package's folder.",
            autocompletion=complete_package,
            exists=True,
        ),
    ] = Path(),
    form: Annotated[
        SettingsFormat, typer.Option("--format", help="The output format.")
    ] = SettingsFormat.TEXT,
) -> None:
    """Show each setting and where its value comes from."""
    from pkgupdate.field_paths import format_path
    from pkgupdate.report.as_json import API_VERSION
    from pkgupdate.settings.config import Sourced, user_settings_path
    from pkgupdate.settings.policy_file import followed_paths, policy_path
    from pkgupdate.settings.table import SETTINGS

    package = enclosing_package(package)
    config = load_settings(context, package)
    rows = [(s.key, config.values[s.name]) for s in SETTINGS]
    if follows := followed_paths(config.policies):
        paths = tuple(path.text for path in follows)
        rows.append(("follows", Sourced(paths, follows[0].where.file)))
    scope_file = next((file for file in config.policies if file.scope), None)
    places = {
        name: [
            {"resource": t.resource, "path": format_path(t.path), "source": str(file.path)}
            for file, targets in found
            for t in targets
        ]
        for name, found in (
            ("protect", [(file, file.protected) for file in config.policies]),
            ("scope", [(scope_file, scope_file.scope)] if scope_file else []),
        )
    }
    if form is SettingsFormat.JSON:
        data = {
            "apiVersion": API_VERSION,
            "kind": "SettingList",
            "settings": {key: {"value": row.value, "source": row.source} for key, row in rows},
            **places,
        }
        console.print_result(json.dumps(data, indent=2) + "\n")
        return
    cells = [(key, _format_value(key, row.value), row.source) for key, row in rows]
    cells += [
        (name, f"{target['resource']} {target['path']}".rstrip(), target["source"])
        for name, targets in places.items()
        for target in targets
    ]
    width = max(len(value) for _, value, _ in cells)
    lines = [f"{key:<{_KEY}} {value:<{width}} {source}" for key, value, source in cells]
    files = [file.path for file in config.policies] or [policy_path(package)]
    for name, path in (
        *(("policy file", file) for file in files),
        ("user config", user_settings_path()),
    ):
        lines.append(f"{name:<{_KEY}} {path}" + ("" if path.exists() else " (not found)"))
    console.print_result(console.wrap_for_terminal("\n".join(lines) + "\n"))


def validate(
    paths: Annotated[
        list[Path] | None,
        typer.Argument(
            metavar="PATH",
            help="Policy files, or folders. A folder includes nested and inherited policies.",
            autocompletion=complete_package,
            exists=True,
        ),
    ] = None,
) -> int:
    """Validate policy files, and report protections that match nothing."""
    from pkgupdate.planning.packages import check_follows
    from pkgupdate.planning.policy.unused_protections import unmatched_protection_notes
    from pkgupdate.settings.policy_file import applicable_policy_files, package_roots, read_policy

    places = [path if split_own_file(path.name) else package_address(path) for path in paths or ()]
    files = dict.fromkeys(
        file for path in places or [Path()] for file in applicable_policy_files(path)
    )
    code = 0
    for file in files:
        try:
            policy = read_policy(file)
            if policy and policy.follows:
                for root in package_roots(file.parent):
                    check_follows(root)
        except PkgUpdateError as error:
            code = error.exit_code
            console.print_message(render_error(error))
            continue
        console.print_result(f"{file}: valid\n")
        if policy:
            for hint in unmatched_protection_notes(policy):
                console.print_note(f"note: {file}: {hint}")
    if not files:
        console.print_note("there is no policy file")
    return code


def schema(
    kind: Annotated[
        str, typer.Argument(metavar="KIND", help="The `kind` of a policy file or JSON report.")
    ] = "UpdatePolicy",
) -> None:
    """Print the JSON Schema of a kind of file or report, for editors and programs."""
    from importlib.resources import files

    known = {
        file.name.removesuffix(".json"): file
        for file in files("pkgupdate.report.schemas").iterdir()
        if file.name.endswith(".json")
    }
    if kind not in known:
        raise UsageError("usage", f"there is no kind {kind}", hint=", ".join(sorted(known)))
    console.print_data(known[kind].read_text("utf-8"))


def _format_value(key: str, value: object) -> str:
    from pkgupdate.settings.table import BY_KEY
    from pkgupdate.util.durations import format_duration

    if isinstance(value, int) and BY_KEY[key].kind == "age":
        return format_duration(value)
    if isinstance(value, tuple):
        return ",".join(value) or "-"
    if isinstance(value, bool):
        return str(value).lower()
    return "-" if value is None else str(value)
