"""Track the files that the KRM function could not update although it advanced the lock.

The Kptfile annotation `pending` is a JSON list. Each entry names an earlier lock, and the files for
which it is still the merge base. An empty commit means that they were never fetched.
"""

import json
from collections import defaultdict
from collections.abc import Iterable
from typing import TYPE_CHECKING

from pkgupdate.errors import Location, PackageError
from pkgupdate.kptfile.kptfile import PENDING, TRACKING_PREFIX, Kptfile, LockSection
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import EMPTY_TREE, Tree, read_file_state
from pkgupdate.planning.tracking.selected_files import locked_tree
from pkgupdate.planning.trees import changed_tree
from pkgupdate.planning.upstream_directory import whole_directory
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.refs import is_commit_id

if TYPE_CHECKING:
    from pkgupdate.upstream.repository import Upstream

_Bases = dict[tuple[str, str], list[str]]
"""The files of each merge base, which is a commit and a path in the repository."""


def apply_pending_bases(
    original: Tree, upstream: Upstream, lock: LockSection, kptfile: Kptfile
) -> Tree:
    """Return the locked tree with each pending file at its own merge base."""
    for (commit, path), files in _parse_pending_annotation(kptfile).items():
        earlier: Tree = EMPTY_TREE
        if commit:
            base = lock._replace(commit=commit, directory=path)
            directory = whole_directory(upstream, base)
            upstream.cache_commits([commit], normalize_directory(directory))
            earlier = locked_tree(upstream, base._replace(directory=directory), kptfile)
        if "file" in kptfile.tracking:  # the tree still has upstream's name for the file
            return earlier
        changes = (
            FileChange(f, read_file_state(original, f), read_file_state(earlier, f)) for f in files
        )
        original = changed_tree(original, changes)
    return original


def pending_files(kptfile: Kptfile) -> list[str]:
    """List the files that the next update must deliver. Raises PackageError `kptfile-broken`."""
    return sorted(file for files in _parse_pending_annotation(kptfile).values() for file in files)


def pending_annotation(before: Kptfile, skipped: Iterable[str]) -> str:
    """Return the annotation after an update of `before` that skipped these files."""
    known = {
        file: base for base, files in _parse_pending_annotation(before).items() for file in files
    }
    locked = (before.lock.commit, before.lock.directory) if before.lock else ("", "")
    bases: _Bases = defaultdict(list)
    for file in sorted(skipped):
        bases[known.get(file, locked)].append(file)
    entries = [{"commit": c, "path": path, "files": files} for (c, path), files in bases.items()]
    return json.dumps(entries) if entries else ""


def _parse_pending_annotation(kptfile: Kptfile) -> _Bases:
    """Parse the annotation. Raises PackageError `kptfile-broken`."""
    try:
        entries = json.loads(kptfile.tracking.get(PENDING, "[]"))
        bases = {(e["commit"], str(e["path"])): [*map(str, e["files"])] for e in entries}
        if any(commit and not is_commit_id(commit) for commit, _ in bases):
            raise ValueError("a commit is not a commit id")
    except (ValueError, TypeError, KeyError) as error:
        raise PackageError(
            "kptfile-broken",
            f"the annotation {TRACKING_PREFIX}{PENDING} is invalid",
            where=Location(kptfile.file),
            hint="restore it from Git; without it, the files that it lists count as edited locally",
        ) from error
    return bases
