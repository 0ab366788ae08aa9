"""Options that several commands share, each declared once.

A command names the groups it takes in the registry; their values are kept with the context and
reach the command through `load`.

Annotations are real objects here, not texts: Typer would evaluate each text several times over.
"""

from collections.abc import Mapping
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_target

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Choices
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.update_options import UpdateOptions
    from pkgupdate.settings.config import Config

_FLAGS = "pkgupdate.flags"


def _keep(context: typer.Context, param: typer.CallbackParam, value: Any) -> None:
    if value is not None and value is not param.default:
        context.meta.setdefault(_FLAGS, {})[param.name] = value


class Format(StrEnum):
    """The form of a report."""

    TEXT = "text"
    JSON = "json"
    MARKDOWN = "markdown"
    DIFF = "diff"
    MUTATIONS = "mutations"
    HTML = "html"
    SARIF = "sarif"


def check_form(value: Any) -> Any:
    """Refuse `html` before any work is done if nothing can write it.

    Raises UsageError `review-unavailable`.
    """
    if value == "html":
        from pkgupdate.review.page import check_available

        check_available()
    return value


class OnConflictChoice(StrEnum):
    """Who wins a collision."""

    RULES = "rules"
    UPSTREAM = "upstream"
    LOCAL = "local"
    FAIL = "fail"
    ASK = "ask"


class Matching(StrEnum):
    """Whether changes may follow a heuristic match."""

    HEURISTIC = "heuristic"
    EXACT = "exact"


class PipelineFallback(StrEnum):
    """What a pipeline without a usable key does."""

    REPLACE = "replace"
    ALIGN = "align"


class WalkChoice(StrEnum):
    """Which of upstream's commits are steps."""

    TRUE = "true"
    TAGS = "tags"
    ALL = "all"


class RenderChoice(StrEnum):
    """Which functions have to run."""

    TRUE = "true"
    BEST_EFFORT = "best-effort"


class Strategy(StrEnum):
    """How a package is updated."""

    RESOURCE_MERGE = "resource-merge"
    FAST_FORWARD = "fast-forward"
    FORCE_DELETE_REPLACE = "force-delete-replace"
    COPY_MERGE = "copy-merge"


def _flag(names: str, help_text: str, **more: Any) -> Any:
    """An option whose value is kept with the context instead of being passed on."""
    return typer.Option(names, help=help_text, callback=_keep, expose_value=False, **more)


_PLACE = "RESOURCE:PATH"


FailOnWarningOption = Annotated[
    bool | None,
    _flag("--fail-on-warning/--no-fail-on-warning", "On a warning, exit 3 and write nothing."),
]


def policy_options(
    on_conflict: Annotated[
        OnConflictChoice | None,
        _flag("--on-conflict", "Who wins a collision; `fail` writes nothing, `ask` asks for each."),
    ] = None,
    protect: Annotated[
        list[str] | None,
        _flag("--protect", "Local always wins here. May be repeated.", metavar=_PLACE),
    ] = None,
    scope: Annotated[
        list[str] | None,
        _flag("--scope", "Take upstream's changes only here. May be repeated.", metavar=_PLACE),
    ] = None,
    where: Annotated[
        str | None,
        _flag(
            "--where", "Take only those of upstream's changes for which this holds.", metavar="CEL"
        ),
    ] = None,
    keep_local: Annotated[
        bool,
        _flag("--keep-local", "Drop upstream's changes wherever something was changed here."),
    ] = False,
    pipeline_fallback: Annotated[
        PipelineFallback | None,
        _flag("--pipeline-fallback", "What to do with a pipeline that has no usable key."),
    ] = None,
    matching: Annotated[
        Matching | None,
        _flag("--matching", "With exact, changes collide instead of following a guessed match."),
    ] = None,
    kpt_compat: Annotated[
        bool | None,
        _flag("--kpt-compat/--no-kpt-compat", "Merge as coarsely as kpt does."),
    ] = None,
    fail_on_warning: FailOnWarningOption = None,
    keep_secrets: Annotated[
        bool | None,
        _flag(
            "--keep-secrets/--no-keep-secrets",
            "Of two edits of a value of a Secret, the local one wins.",
        ),
    ] = None,
    prefer_newer: Annotated[
        bool | None,
        _flag(
            "--prefer-newer/--no-prefer-newer",
            "Take the higher version if both sides changed a version number.",
        ),
    ] = None,
    conflict_markers: Annotated[
        bool | None,
        _flag(
            "--conflict-markers/--no-conflict-markers",
            "Write Git's conflict markers where lines of a text file collide.",
        ),
    ] = None,
) -> None:
    """How collisions end."""


def update_options(
    strategy: Annotated[
        Strategy | None, _flag("--strategy", "How to update; else as the Kptfile says.")
    ] = None,
    save_strategy: Annotated[
        bool | None,
        _flag(
            "--save-strategy/--no-save-strategy",
            "Write the strategy into the Kptfile; so does --kpt-compat.",
        ),
    ] = None,
    allow_dirty: Annotated[
        bool | None,
        _flag("--allow-dirty/--no-allow-dirty", "Update in spite of uncommitted changes."),
    ] = None,
) -> None:
    """How a package is updated."""


def _squash(context: typer.Context, param: typer.CallbackParam, value: bool) -> None:
    if value:
        context.meta.setdefault(_FLAGS, {})["walk"] = "false"


def walk_options(
    walk: Annotated[
        WalkChoice | None,
        _flag(
            "--walk",
            "Take upstream's commits one by one, and commit each; =tags: only released versions; "
            "=all: those of merged branches, too.",
            metavar="[=tags|all]",
        ),
    ] = None,
    squash: Annotated[
        bool,
        typer.Option(
            "--squash",
            help="Take all of upstream's changes in one step, whatever the policy says.",
            callback=_squash,
            expose_value=False,
        ),
    ] = False,
) -> None:
    """In how many steps a package is updated."""


def render_options(
    render: Annotated[
        RenderChoice | None,
        _flag(
            "--render",
            "Run the functions of the pipeline, too; =best-effort: those that can be run here.",
            metavar="[=best-effort]",
        ),
    ] = None,
) -> None:
    """Whether functions run."""


def function_options(
    allow_exec: Annotated[
        bool | None,
        _flag("--allow-exec/--no-allow-exec", "Let kpt start programs that a pipeline names."),
    ] = None,
) -> None:
    """How functions run."""


def upstream_options(
    recurse: Annotated[
        bool | None, _flag("--recurse/--no-recurse", "Take subpackages of other upstreams along.")
    ] = None,
    merge_comments: Annotated[
        bool | None,
        _flag("--merge-comments/--no-merge-comments", "Add `# kpt-merge:` to new resources."),
    ] = None,
    allow_outside_links: Annotated[
        bool | None,
        _flag(
            "--allow-outside-links/--no-allow-outside-links",
            "Make links that lead out of the package, too.",
        ),
    ] = None,
    require_signed: Annotated[
        bool | None,
        _flag("--require-signed/--no-require-signed", "Verify the signature of tag or commit."),
    ] = None,
) -> None:
    """What is taken from upstream."""


def network_options(
    prereleases: Annotated[
        bool | None,
        typer.Option(
            "--prereleases/--no-prereleases",
            "--prerelease",
            help="A version constraint may choose prereleases.",
            callback=_keep,
            expose_value=False,
        ),
    ] = None,
    offline: Annotated[
        bool | None, _flag("--offline/--no-offline", "Use only what the cache holds.")
    ] = None,
    timeout: Annotated[
        float | None,
        _flag("--timeout", "Give up on the network after so long.", metavar="SECONDS", min=0.1),
    ] = None,
    cache_dir: Annotated[
        Path | None, _flag("--cache-dir", "Where fetched repositories are kept.", metavar="FOLDER")
    ] = None,
) -> None:
    """How upstream is reached."""


def common_options(
    color: Annotated[
        console.Color | None,
        typer.Option(help="Colour the output.", callback=console.set_color, expose_value=False),
    ] = None,
    quiet: Annotated[
        int,
        typer.Option(
            "--quiet",
            "-q",
            count=True,
            show_default=False,
            help="Only errors and the result in one line; twice: only a wrong command line.",
            callback=console.set_quiet,
            expose_value=False,
        ),
    ] = 0,
    pager: Annotated[
        bool | None,
        typer.Option(
            "--pager/--no-pager",
            help="Show long results page by page at a terminal.",
            callback=console.set_pager,
            expose_value=False,
        ),
    ] = None,
    verbose: Annotated[
        int,
        typer.Option(
            "--verbose",
            "-v",
            count=True,
            show_default=False,
            help="Explain every decision; twice: also what Git was asked, and how long it took.",
            callback=console.set_verbose,
            expose_value=False,
        ),
    ] = 0,
) -> None:
    """Options of every command."""


def target_argument(help_text: str) -> Any:
    """The argument that `pkgupdate.operations.target.split_target` reads."""
    return typer.Argument(metavar="PKG@REF", help=help_text, autocompletion=complete_target)


def targets_argument(help_text: str) -> Any:
    """The arguments that `pkgupdate.operations.target.find_targets` reads."""
    return typer.Argument(metavar="PKG@REF", help=help_text, autocompletion=complete_target)


AllOption = Annotated[bool, typer.Option("--all", help="Every package of the repository.")]
OriginalOption = Annotated[
    str | None,
    typer.Option(
        "--original",
        metavar="REF",
        help="The version that the package was fetched from, where `upstreamLock` does not say it.",
    ),
]
AcceptUpstreamOption = Annotated[
    bool,
    typer.Option(
        "--accept-upstream",
        help="Where that version is not known, let upstream win wherever files differ.",
    ),
]
FormatOption = Annotated[
    Format, typer.Option("--format", help="The form of the report.", callback=check_form)
]
ExitCodeOption = Annotated[
    bool, typer.Option("--exit-code", help="Exit 1 on collisions; in a dry run, on any change.")
]


def flags_of(context: typer.Context) -> dict[str, Any]:
    """The flags that were given, by their settings."""
    return {name: _plain(value) for name, value in context.meta.get(_FLAGS, {}).items()}


def load(
    context: typer.Context,
    package: Path | None,
    flags: Mapping[str, Any] | None = None,
    *,
    tree: "Tree | None" = None,
) -> "Config":
    """The settings of this run: the flags given, the environment, the files.

    flags: count in place of those given. Places in them may be named as reports do it. tree: where
    these are, if there is no package on disk. Raises UsageError `unknown-place` if none has that
    name.
    """
    from pkgupdate.settings.config import load_config

    flags = dict(flags_of(context) if flags is None else flags)
    protect, scope = flags.pop("protect", None) or (), flags.pop("scope", None) or ()
    if (package or tree) and any(" " in text for text in (*protect, *scope)):
        from pkgupdate.operations.named_places import NamedPlaces

        places = NamedPlaces(package or Path(), tree)
        protect, scope = ([places.as_typed(text) for text in texts] for texts in (protect, scope))
    where, keep_local = flags.pop("where", None) or "", bool(flags.pop("keep_local", False))
    return load_config(
        package, flags, protect=protect, scope=scope, where=where, keep_local=keep_local
    )


def update_settings(
    config: "Config",
    ref: str | None = None,
    choices: "Choices | None" = None,
    *,
    in_detail: bool = False,
    original: str | None = None,
    accept_upstream: bool = False,
    form: Format = Format.TEXT,
) -> "UpdateOptions":
    """The settings as the update layer takes them, with its log. in_detail: see `Policy`.

    form: of the report, which may tell who set each value.
    """
    from pkgupdate.planning.update_options import UpdateOptions

    options = UpdateOptions.of(config, ref, choices, in_detail=in_detail)
    return options._replace(
        log=console.log,
        progress=console.listener(),
        note=lambda text: console.note(f"note: {text}"),
        original=original,
        accept_upstream=accept_upstream,
        trace_kept=console.is_verbose(),
        trace_all=form in (Format.MUTATIONS, Format.HTML),
        trace_sources=form is Format.MUTATIONS,
    )


def _plain(value: Any) -> Any:
    return value.value if isinstance(value, StrEnum) else value


def note_interruption(root: Path) -> None:
    """Say so if an update of the package at `root` broke off: its files are a mixture."""
    from pkgupdate.journal.state import pending, recovery_of

    if root.is_dir() and pending(root):
        console.note(f"warning: an update of {root} broke off; run: {recovery_of(root)}")
