"""`pkgupdate eval`: run one function on a package."""

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console, output
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import Format, FormatOption, load_settings
from pkgupdate.cli.terminal import commit_gate
from pkgupdate.functions.invocation import Invocation, selector_flags
from pkgupdate.operations.evaluate import evaluate_function
from pkgupdate.package.model.ownership import package_address

_Match = Annotated[
    str | None, typer.Option(metavar="VALUE", help="Select resources by this field.")
]
_MatchMap = Annotated[
    list[str] | None, typer.Option(metavar="KEY=VALUE", help="Select by this entry. Repeatable.")
]
_Exclude = Annotated[
    str | None, typer.Option(metavar="VALUE", help="Skip resources by this field.")
]
_ExcludeMap = Annotated[
    list[str] | None, typer.Option(metavar="KEY=VALUE", help="Skip by this entry. Repeatable.")
]


def eval_function(
    context: typer.Context,
    package: Annotated[
        Path,
        typer.Argument(
            metavar="PKG", help="The package, or any folder.", autocompletion=complete_package
        ),
    ],
    image: Annotated[
        str, typer.Option("--image", "-i", metavar="IMAGE", help="The function's image.")
    ],
    arguments: Annotated[
        list[str] | None, typer.Argument(metavar="-- KEY=VALUE", help="The function config.")
    ] = None,
    commit: Annotated[
        bool, typer.Option("--commit", help="Commit the result, so that forks can replay it.")
    ] = False,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show what would change and write nothing.")
    ] = False,
    match_api_version: _Match = None,
    match_kind: _Match = None,
    match_name: _Match = None,
    match_namespace: _Match = None,
    match_labels: _MatchMap = None,
    match_annotations: _MatchMap = None,
    exclude_api_version: _Exclude = None,
    exclude_kind: _Exclude = None,
    exclude_name: _Exclude = None,
    exclude_namespace: _Exclude = None,
    exclude_labels: _ExcludeMap = None,
    exclude_annotations: _ExcludeMap = None,
    form: FormatOption = Format.TEXT,
) -> None:
    """Run one function on a package, like `kpt fn eval`.

    A resource is selected if it satisfies every --match option, unless it also satisfies every
    --exclude option. --commit records the invocation in a Function-Eval trailer, which
    `update --walk --render` runs again on a fork.
    """
    package = package_address(package)
    config = load_settings(context, package)
    invocation = Invocation(image, tuple(selector_flags(context.params)), tuple(arguments or ()))
    gate = commit_gate(config) if commit else None
    report = evaluate_function(
        package, invocation, config, commit=gate, dry_run=dry_run, show_note=console.print_note
    )
    output.print_report(report, form, config.policy())
