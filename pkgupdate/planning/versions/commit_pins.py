"""Say when a pinned commit has fallen behind an upstream that makes no releases.

`latest` selects only releases, so such a package never moves unless a person names a ref.
"""

from pathlib import Path

from pkgupdate.advice import command
from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.planning.tracking.selected_files import pending_commits
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.refs import ResolvedRef, package_versions
from pkgupdate.upstream.repository import Upstream


def newer_commits_note(upstream: Upstream, kptfile: Kptfile, pin: ResolvedRef, root: Path) -> str:
    """Describe the default branch's later commits to the package; empty if there are none."""
    if pin.kind != "commit" or kptfile.stores_base:
        return ""
    directory = normalize_directory(kptfile.require_upstream().directory)
    try:
        versions = package_versions(upstream.refs(), directory, "")
        if any(not version.is_prerelease for version in versions):
            return ""  # the package waits for the next release
        branch = upstream.resolve("", directory)
        number = len(pending_commits(upstream, kptfile, branch.commit))
    except UpstreamError as error:
        return printable(f"it is pinned to a commit, and newer ones may exist: {error.what}")
    if not number:
        return ""
    commits = "1 newer commit" if number == 1 else f"{number} newer commits"
    return printable(
        f"it is pinned to a commit, and upstream has no releases, but {commits} on {branch.ref}; "
        f"to follow that branch, run `{command('update', root, ref=branch.ref)}`"
    )
