"""Find the Git repository around a path, without starting Git."""

import os
from pathlib import Path
from typing import Final

from pkgupdate.util.package_site import PackageSite, package_folder, site_on_disk
from pkgupdate.util.regex import regex

SQUASHED_COMMIT = regex(r"(?m)^commit ([0-9a-f]{40,64})$")
"""`git merge --squash` records the commits only in its message, the newest first."""

LIST_FILES: Final = ("ls-files", "-z", "--full-name", "-v", "-s")
WITH_UNTRACKED: Final = ("--others", "--exclude-standard")
"""The Git command whose output a checkout and the reader of its repository share."""


def find_repository(root: Path) -> tuple[Path, Path] | None:
    """Return the working tree around `root` and its Git directory; None outside of any."""
    root = root.resolve()
    for top in (root, *root.parents):
        git_directory = _git_directory(top)
        if git_directory is not None:
            return top, git_directory
    return None


def path_in_repository(root: Path) -> str:
    """Return `root` relative to its repository; empty at the top level or outside a repository."""
    found = find_repository(root)
    below = root.resolve().relative_to(found[0]).as_posix() if found else "."
    return "" if below == "." else below


def site_in_repository(root: Path) -> PackageSite:
    """Locate a package from the top of its repository."""
    return PackageSite(path_in_repository(package_folder(root)), site_on_disk(root).file)


def common_git_directory(git_directory: Path) -> Path:
    """Return the Git directory that all work trees of a repository share."""
    link = git_directory / "commondir"
    return git_directory / link.read_text().strip() if link.is_file() else git_directory


def user_git_config_directory() -> Path:
    """Return the default folder of the user's own attributes."""
    return Path(os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config") / "git"


def _git_directory(top: Path) -> Path | None:
    """Return the Git directory if `top` is the root of a working tree."""
    link = top / ".git"
    if link.is_file():
        text = link.read_text(errors="replace")
        if not text.startswith("gitdir:"):
            return None
        link = top / text.removeprefix("gitdir:").strip()
    return link.resolve() if (link / "HEAD").is_file() else None
