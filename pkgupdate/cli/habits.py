"""Answer the commands and options that people know from kpt, Helm and package managers."""

from collections.abc import Sequence
from typing import Final

from pkgupdate.errors import UsageError

_OUR_COMMAND: Final = {
    **{f"pkg {name}": name for name in ("get", "update", "diff", "tree", "init")},
    **{f"fn {name}": name for name in ("render", "eval")},
    **dict.fromkeys(("list", "ls"), "status"),
    **dict.fromkeys(("add", "install"), "get"),
    "upgrade": "update",
    "rollback": "undo",
    "version": "--version",
}
_REMOVING: Final = ("remove", "rm", "delete", "uninstall", "untrack")
_STOP_TRACKING: Final = (
    "to stop tracking a package, delete its Kptfile, and its policy file and .pkgupdate-base if it "
    "has them; the manifests work as before"
)
_ONLY_IN_KPT: Final = {
    **dict.fromkeys(
        ("cat", "pkg cat", "fn source"), "to print a package's resources, use `kpt fn source PKG`"
    ),
    "live": "pkgupdate contacts no cluster; keep using `kpt live`",
}
_BY_KPT: Final = "pkgupdate has no such option; for this, run the function with kpt"
_NULL_OPTIONS: Final = ("--preserve-explicit-null", "--preserve-nulls")
_KPT_OPTIONS: Final = {
    **dict.fromkeys(_NULL_OPTIONS, "omit it; nulls always stay"),
    "--output": "this changes the files in place; to preview, add `--dry-run -o diff`",
    "--results-dir": "for the results as data, add `-o json`",
    "--truncate-output": "omit it; pkgupdate prints every result",
    "--image-prefix": "set KPT_IMAGE_PREFIX instead",
    "--fn-config": "pass a ConfigMap's entries after `--`, as KEY=VALUE",
    "--tag": "write the version in the image: --image NAME:VERSION",
    "--debug": "use --verbose",
    **dict.fromkeys(("--save", "--type"), "add the step to the Kptfile's pipeline, then `render`"),
    **dict.fromkeys(
        (
            *("--exec", "--env", "--mount", "--network", "--allow-network", "--allow-alpha-wasm"),
            *("--as-current-user", "--image-pull-policy", "--include-meta-resources"),
        ),
        _BY_KPT,
    ),
}
"""The options of `kpt fn render`, `kpt fn eval` and `kpt pkg` that ours lack."""
_ALSO_OF_KPT_PKG: Final = ("--truncate-output", "--debug", *_NULL_OPTIONS)
_VERSION_OPTIONS: Final = ("--ref", "--version", "--tag", "--to")
_TARGET_OF: Final = {
    "get": "REPO.git/DIR",
    **dict.fromkeys(("update", "plan", "review", "diff", "log"), "PKG"),
}


def explain_foreign_command(words: Sequence[str]) -> None:
    """Raise UsageError with our form, if the first words are another tool's command."""
    for typed in (" ".join(words[:2]), words[0]):
        if typed in _ONLY_IN_KPT:
            raise UsageError("usage", f"No such command {typed!r}", hint=_ONLY_IN_KPT[typed])
        ours = _OUR_COMMAND.get(typed)
        if ours or typed in _REMOVING:
            hint = f"did you mean `pkgupdate {ours}`?" if ours else _STOP_TRACKING
            raise UsageError("usage", f"No such command {typed!r}", hint=hint)


def explain_version_option(command: str, unknown: str) -> None:
    """Raise UsageError with our form, if an unknown option is meant to name a version."""
    if unknown in _VERSION_OPTIONS and command in _TARGET_OF:
        hint = f"write the version after @: pkgupdate {command} {_TARGET_OF[command]}@VERSION"
        raise UsageError("usage", f"No such option: {unknown}", hint=hint)


def explain_kpt_option(command: str, unknown: str) -> None:
    """Raise UsageError with what to do instead, if an unknown option is one of kpt's."""
    is_of_kpt = command in ("render", "eval") or unknown in _ALSO_OF_KPT_PKG
    if is_of_kpt and unknown in _KPT_OPTIONS:
        raise UsageError("usage", f"No such option: {unknown}", hint=_KPT_OPTIONS[unknown])
