"""The default location of a plan file, and the options that override it."""

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli.options import Format
from pkgupdate.errors import UsageError
from pkgupdate.operations.target import default_plan_path

PLAN_FILE = Path("plan.json")


def resolve_plan_path(path: Path) -> Path:
    """Resolve a plan argument. A missing `plan.json` means the current package's plan."""
    return default_plan_path() or path if path == PLAN_FILE and not path.exists() else path


def _resolve_plan_output(context: typer.Context, param: typer.CallbackParam, value: Path) -> Path:
    """Resolve `--output`. Reject a format name, which is what `-o` takes in other commands."""
    if str(value) in list(Format):
        raise UsageError(
            "usage",
            f"-o names the file of the plan here, and {value} is a format",
            hint=f"for the report: --format {value}; for the plan: -o plan.json",
        )
    source = context.get_parameter_source(param.name or "")
    return default_plan_path() or value if source and source.name == "DEFAULT" else value


PlanArgument = Annotated[
    Path,
    typer.Argument(metavar="PLAN", help="The file that `plan` wrote.", callback=resolve_plan_path),
]
PlanOutputOption = Annotated[
    Path,
    typer.Option(
        "--output",
        "-o",
        metavar="FILE",
        help="The plan file. Inside a package, the default is stored outside the working tree.",
        callback=_resolve_plan_output,
    ),
]
