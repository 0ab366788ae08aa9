"""Options that several commands share.

The registry lists each command's groups. Values are stored on the context for `load_settings`.
Annotations are not postponed here, because Typer would evaluate each string several times.
"""

from collections.abc import Mapping
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_target

if TYPE_CHECKING:
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.update_options import PackageSettings, RunOptions
    from pkgupdate.settings.config import Config

_FLAGS = "pkgupdate.flags"


def _store_on_context(context: typer.Context, param: typer.CallbackParam, value: Any) -> None:
    is_given = value not in (None, ())  # a repeatable option that is absent has no items
    if is_given and value is not param.default:
        context.meta.setdefault(_FLAGS, {})[param.name] = value


def _store_parsed(context: typer.Context, param: typer.CallbackParam, text: str | None) -> None:
    """Store a value that is written as in a policy file. Raises UsageError `usage`."""
    if text is not None and not context.resilient_parsing:
        from pkgupdate.settings.table import validate_flag

        _store_on_context(context, param, validate_flag(str(param.name), text))


class Format(StrEnum):
    """The output format of a report."""

    TEXT = "text"
    JSON = "json"
    MARKDOWN = "markdown"
    DIFF = "diff"
    MUTATIONS = "mutations"
    HTML = "html"
    SARIF = "sarif"
    DETAILS = "details"

    @property
    def is_text(self) -> bool:
        """Whether it is a report for a terminal, which `--quiet` and `-v` affect."""
        return self in (Format.TEXT, Format.DETAILS)


def check_format_available(value: Any) -> Any:
    """Reject `html` early if its dependencies are missing.

    Raises UsageError `review-unavailable`.
    """
    if value == "html":
        from pkgupdate.review.page import require_review_extra

        require_review_extra()
    return value


class OnConflictChoice(StrEnum):
    """Who wins a collision."""

    RULES = "rules"
    UPSTREAM = "upstream"
    LOCAL = "local"
    FAIL = "fail"
    ASK = "ask"


class MatchingMode(StrEnum):
    """Whether changes may follow a heuristic match."""

    HEURISTIC = "heuristic"
    EXACT = "exact"


class PipelineFallback(StrEnum):
    """How to merge a pipeline whose functions have no merge key."""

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


def _declare_flag(names: str, help_text: str, **more: Any) -> Any:
    """Declare an option whose value is stored on the context."""
    more.setdefault("callback", _store_on_context)
    return typer.Option(names, help=help_text, expose_value=False, case_sensitive=False, **more)


_PLACE = "RESOURCE:PATH"


FailOnWarningOption = Annotated[
    bool | None,
    _declare_flag(
        "--fail-on-warning/--no-fail-on-warning", "On a warning, exit 3 and write nothing."
    ),
]
FailOnReviewOption = Annotated[
    bool | None,
    _declare_flag(
        "--fail-on-review/--no-fail-on-review",
        "If the verdict is `review`, exit 3 and write nothing.",
    ),
]


def policy_options(
    on_conflict: Annotated[
        OnConflictChoice | None,
        _declare_flag(
            "--on-conflict",
            "Who wins a collision. With `rules` (the default), upstream wins if both sides edited, "
            "also in the Kptfile's pipeline; local wins in Secrets, config files and setters "
            "files, or if one side deleted. "
            "`fail` writes nothing.",
        ),
    ] = None,
    protect: Annotated[
        list[str] | None,
        _declare_flag("--protect", "Keep this local field. Repeatable.", metavar=_PLACE),
    ] = None,
    scope: Annotated[
        list[str] | None,
        _declare_flag("--scope", "Update only this resource or field. Repeatable.", metavar=_PLACE),
    ] = None,
    where: Annotated[
        str | None,
        _declare_flag(
            "--where", "Apply only upstream changes that match this expression.", metavar="CEL"
        ),
    ] = None,
    keep_local: Annotated[
        bool,
        _declare_flag("--keep-local", "Withhold upstream changes that overlap a local change."),
    ] = False,
    pipeline_fallback: Annotated[
        PipelineFallback | None,
        _declare_flag(
            "--pipeline-fallback", "How to merge Kptfile functions that cannot be matched."
        ),
    ] = None,
    matching: Annotated[
        MatchingMode | None,
        _declare_flag(
            "--matching", "With exact, changes collide instead of following a guessed match."
        ),
    ] = None,
    kpt_compat: Annotated[
        bool | None,
        _declare_flag("--kpt-compat/--no-kpt-compat", "Use kpt's coarser merge rules."),
    ] = None,
    fail_on_warning: FailOnWarningOption = None,
    keep_secrets: Annotated[
        bool | None,
        _declare_flag(
            "--keep-secrets/--no-keep-secrets",
            "Keep the local value if both sides edited a Secret value.",
        ),
    ] = None,
    prefer_newer: Annotated[
        bool | None,
        _declare_flag(
            "--prefer-newer/--no-prefer-newer",
            "Take the higher version if both sides changed a version number.",
        ),
    ] = None,
    conflict_markers: Annotated[
        bool | None,
        _declare_flag(
            "--conflict-markers/--no-conflict-markers",
            "Write Git's conflict markers where lines of a text file collide.",
        ),
    ] = None,
) -> None:
    """Collisions (both sides changed the same value)."""


def update_options(
    strategy: Annotated[
        Strategy | None, _declare_flag("--strategy", "Override the Kptfile's update strategy.")
    ] = None,
    save_strategy: Annotated[
        bool | None,
        _declare_flag(
            "--save-strategy/--no-save-strategy",
            "Write the strategy into the Kptfile; so does --kpt-compat.",
        ),
    ] = None,
    allow_dirty: Annotated[
        bool | None,
        _declare_flag("--allow-dirty/--no-allow-dirty", "Allow uncommitted changes."),
    ] = None,
    build: Annotated[
        bool | None,
        _declare_flag("--build/--no-build", "Check the kustomize builds that use the package."),
    ] = None,
    build_all: Annotated[
        bool | None,
        _declare_flag("--build-all/--no-build-all", "Also build the package's unused overlays."),
    ] = None,
) -> None:
    """Update strategy."""


def _disable_walk(context: typer.Context, param: typer.CallbackParam, value: bool) -> None:
    if value:
        context.meta.setdefault(_FLAGS, {})["walk"] = "false"


WALK_SECTION = "Walking (one commit per upstream commit)"
"""The heading of `walk_options` in the help, under which `update` lists some of its own."""


def walk_options(
    walk: Annotated[
        WalkChoice | None,
        _declare_flag(
            "--walk",
            "Merge and commit each upstream commit separately. =tags: only releases. "
            "=all: include merged branches.",
            metavar="[=tags|all]",
        ),
    ] = None,
    squash: Annotated[
        bool,
        typer.Option(
            "--squash",
            help="Update in one step, even if the policy sets `walk`.",
            callback=_disable_walk,
            expose_value=False,
        ),
    ] = False,
) -> None:
    """Walking (one commit per upstream commit)."""


def render_options(
    render: Annotated[
        RenderChoice | None,
        _declare_flag(
            "--render",
            "Also run the Kptfile's functions. =best-effort: skip unavailable ones.",
            metavar="[=best-effort]",
        ),
    ] = None,
) -> None:
    """Rendering."""


def function_options(
    allow_exec: Annotated[
        bool | None,
        _declare_flag("--allow-exec/--no-allow-exec", "Allow `exec` functions in the pipeline."),
    ] = None,
) -> None:
    """Function execution."""


def upstream_options(
    recurse: Annotated[
        bool | None,
        _declare_flag(
            "--recurse/--no-recurse", "Include subpackages that have their own upstream."
        ),
    ] = None,
    merge_comments: Annotated[
        bool | None,
        _declare_flag(
            "--merge-comments/--no-merge-comments", "Add `# kpt-merge:` to new resources."
        ),
    ] = None,
    allow_outside_links: Annotated[
        bool | None,
        _declare_flag(
            "--allow-outside-links/--no-allow-outside-links",
            "Allow symlinks that point outside the package.",
        ),
    ] = None,
    require_signed: Annotated[
        bool | None,
        _declare_flag(
            "--require-signed/--no-require-signed", "Verify the tag or commit signature."
        ),
    ] = None,
) -> None:
    """Upstream content."""


def version_options(
    range: Annotated[
        str | None,
        _declare_flag(
            "--range",
            "latest, minor, patch, kptfile, or a constraint such as ^1.",
            metavar="RANGE",
            callback=_store_parsed,
        ),
    ] = None,
    minimum_release_age: Annotated[
        str | None,
        _declare_flag(
            "--minimum-release-age",
            "Wait until a release is this old, such as 12h or 3d.",
            metavar="AGE",
            callback=_store_parsed,
        ),
    ] = None,
) -> None:
    """Choosing a version."""


def network_options(
    prereleases: Annotated[
        bool | None,
        typer.Option(
            "--prereleases/--no-prereleases",
            "--prerelease",
            help="Let @latest and version ranges match prereleases.",
            callback=_store_on_context,
            expose_value=False,
        ),
    ] = None,
    offline: Annotated[
        bool | None, _declare_flag("--offline/--no-offline", "Use only the cache.")
    ] = None,
    timeout: Annotated[
        str | None,
        _declare_flag(
            "--timeout", "The network timeout.", metavar="SECONDS", callback=_store_parsed
        ),
    ] = None,
    cache_dir: Annotated[
        Path | None,
        _declare_flag("--cache-dir", "Where fetched repositories are kept.", metavar="FOLDER"),
    ] = None,
) -> None:
    """Fetching."""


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
            help="Print only errors and a summary. -qq: only usage errors.",
            callback=console.set_quiet,
            expose_value=False,
        ),
    ] = 0,
    pager: Annotated[
        bool | None,
        typer.Option(
            "--pager/--no-pager",
            help="Use a pager for long output.",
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
            help="Show more, such as each decision's rule. -vv: also trace Git commands.",
            callback=console.set_verbose,
            expose_value=False,
        ),
    ] = 0,
) -> None:
    """Global options."""


SeparateRefArgument = Annotated[str | None, typer.Argument(metavar="@REF", hidden=True)]
"""The second word of `PKG @REF`, as completion leaves it."""


def target_argument(help_text: str) -> Any:
    """Declare an argument for `pkgupdate.operations.target.split_target`."""
    return typer.Argument(metavar="PKG@REF", help=help_text, autocompletion=complete_target)


def targets_argument(help_text: str) -> Any:
    """Declare the arguments for `pkgupdate.operations.target.find_targets`."""
    return typer.Argument(metavar="PKG@REF", help=help_text, autocompletion=complete_target)


AllOption = Annotated[bool, typer.Option("--all", help="Every package of the repository.")]
OriginalOption = Annotated[
    str | None,
    typer.Option(
        "--original",
        metavar="REF",
        help="The merge base: the version that you copied. Default: the one in the Kptfile.",
    ),
]
AcceptUpstreamOption = Annotated[
    bool,
    typer.Option(
        "--accept-upstream",
        help="If the merge base is unknown, let upstream win collisions, except in Secrets.",
    ),
]
RememberOption = Annotated[
    bool,
    typer.Option(
        "--remember",
        help="Infer namespace, mirror and label rules from your changes, and store them.",
    ),
]
MovedOption = Annotated[
    list[str] | None,
    typer.Option(
        "--moved",
        metavar="OLD=NEW",
        help="Upstream moved the Kptfile's path OLD to NEW. Repeatable.",
    ),
]
SetOption = Annotated[
    list[str] | None,
    typer.Option("--set", metavar="NAME=VALUE", help="Give a setter this value. Repeatable."),
]
FormatOption = Annotated[
    Format, typer.Option("--format", help="The output format.", callback=check_format_available)
]
ExitCodeOption = Annotated[
    bool, typer.Option("--exit-code", help="Exit 1 on collisions; in a dry run, on any change.")
]


def set_default_flag(context: typer.Context, name: str, value: Any) -> None:
    """Set a flag, unless the command line has it."""
    context.meta.setdefault(_FLAGS, {}).setdefault(name, value)


def given_flags(context: typer.Context) -> dict[str, Any]:
    """Return the given flags by setting name."""
    return {name: _unwrap_enum(value) for name, value in context.meta.get(_FLAGS, {}).items()}


def load_settings(
    context: typer.Context,
    package: Path | None,
    flags: Mapping[str, Any] | None = None,
    *,
    tree: Tree | None = None,
) -> Config:
    """Load the settings from flags, the environment and files.

    flags: replace those on the command line. They may name fields as reports do.
    tree: the files in which to resolve such names, if there is no package on disk.
    Raises UsageError `unknown-place`.
    """
    from pkgupdate.settings.config import load_config

    flags = dict(given_flags(context) if flags is None else flags)
    protect, scope = flags.pop("protect", None) or (), flags.pop("scope", None) or ()
    if (package or tree) and any(" " in text for text in (*protect, *scope)):
        from pkgupdate.operations.named_places import NamedPlaces

        places = NamedPlaces(package or Path(), tree)
        protect = [places.as_target_text(text, may_widen=False) for text in protect]
        scope = [places.as_target_text(text, may_widen=True) for text in scope]
    where, keep_local = flags.pop("where", None) or "", bool(flags.pop("keep_local", False))
    return load_config(
        package, flags, protect=protect, scope=scope, where=where, keep_local=keep_local
    )


def package_settings(context: typer.Context, package: Path) -> PackageSettings:
    """Load the settings of the package in a folder."""
    from pkgupdate.planning.update_options import PackageSettings

    return PackageSettings.from_config(load_settings(context, package))


def run_options(context: typer.Context) -> RunOptions:
    """Load the run's options, which log to the console."""
    from pkgupdate.planning.update_options import RunOptions

    return RunOptions.load(given_flags(context))._replace(
        log=console.log_git_trace,
        progress=console.progress_callback(),
        note=lambda text: console.print_note(f"note: {text}"),
    )


def _unwrap_enum(value: Any) -> Any:
    return value.value if isinstance(value, StrEnum) else value


def warn_if_interrupted(root: Path) -> None:
    """Warn if an interrupted update left the package partly written."""
    from pkgupdate.journal.state import has_unfinished_change, recovery_command

    if root.exists() and has_unfinished_change(root):
        console.print_note(
            f"warning: an update of {root} was interrupted; run: {recovery_command(root)}"
        )
