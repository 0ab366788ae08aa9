"""Answer the commands and options that people know from kpt, Helm and package managers."""

from __future__ import annotations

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
_VERSION_OPTIONS: Final = ("--ref", "--version", "--tag", "--to")
_TARGET_OF: Final = {
    "get": "REPO.git/DIR",
    **dict.fromkeys(("update", "plan", "review", "diff", "log"), "PKG"),
}


def explain_foreign_command(words: Sequence[str]) -> None:
    """Raise UsageError with our form, if the first words are another tool's command."""
    for typed in (" ".join(words[:2]), words[0]):
        ours = _OUR_COMMAND.get(typed)
        if ours or typed in _REMOVING:
            hint = f"did you mean `pkgupdate {ours}`?" if ours else _STOP_TRACKING
            raise UsageError("usage", f"No such command {typed!r}", hint=hint)


def explain_version_option(command: str, unknown: str) -> None:
    """Raise UsageError with our form, if an unknown option is meant to name a version."""
    if unknown in _VERSION_OPTIONS and command in _TARGET_OF:
        hint = f"write the version after @: pkgupdate {command} {_TARGET_OF[command]}@VERSION"
        raise UsageError("usage", f"No such option: {unknown}", hint=hint)
