"""Find files that kpt did not update even though it advanced the lock."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Final

from pkgupdate.errors import PackageError, UpstreamError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileState, Tree, read_file_state
from pkgupdate.planning.trees import changed_tree
from pkgupdate.upstream.address import normalize_directory

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.merge.sides import Sides
    from pkgupdate.upstream.repository import Upstream

_MAX_VERSIONS: Final = 20
"""The number of earlier versions examined per file."""


def use_older_merge_bases(sides: Sides[Tree], upstream: Upstream, lock: LockSection) -> Sides[Tree]:
    """Replace the merge base of files that kpt left at an older version.

    kpt does not update files listed in `.krmignore`, or the Kptfile in a fast-forward. If such a
    file derives from an earlier upstream version, that version is its merge base.
    lock: identifies `sides.original`.
    """
    original, _, local = sides
    ignore = Ignore(original, local)
    left_behind = []
    for path in original.entries.keys() & local.entries.keys():
        is_kptfile = path == KPTFILE and _may_be_fast_forwarded(original, local)
        if is_kptfile or (
            ignore.is_ignored(path) and local.entries[path] != original.entries[path]
        ):
            with suppress(UpstreamError):  # then it counts as edited
                if former := _earlier_version(path, sides, upstream, lock):
                    left_behind.append(FileChange(path, None, former))
    if not left_behind:
        return sides
    return sides._replace(original=changed_tree(original, left_behind))


def _may_be_fast_forwarded(original: Tree, local: Tree) -> bool:
    """Return whether a kpt fast-forward may have skipped the root Kptfile."""
    before, now = find_kptfile(original), find_kptfile(local)
    if (
        before is None
        or now is None
        or now.data_without_own_fields == before.data_without_own_fields
    ):
        return False
    return now.upstream is not None and now.upstream.strategy == "fast-forward"


def _earlier_version(
    path: str, sides: Sides[Tree], upstream: Upstream, lock: LockSection
) -> FileState | None:
    """Return the earlier upstream version that a local file derives from, if any.

    Raises UpstreamError.
    """
    from pkgupdate.document.encoding import decode

    directory = normalize_directory(lock.directory)
    versions = upstream.file_versions(lock.commit, path_in(directory.strip("/"), path))
    local = read_file_state(sides.local, path)
    if local is None or sides.local.entries[path].oid in versions:
        return local
    locked = sides.original.entries[path].oid
    if path != KPTFILE and sides.upstream.entries.get(path) == sides.original.entries[path]:
        return None
    earlier = [each for each in versions.items() if each[0] != locked][:_MAX_VERSIONS]
    upstream.ensure_all([(commit, directory) for _, commit in earlier])
    texts = [decode(content) for _, content in upstream.read(oid for oid, _ in earlier)]
    stems_from = _is_same_kptfile if path == KPTFILE else _derives_from_earlier_version
    now, mine = decode(sides.original.read(path)), decode(local.content)
    found = [text for text in texts if text and now and mine and stems_from(text, now, mine)]
    return FileState.whole(local.kind, found[-1].encode()) if found else None


def _is_same_kptfile(old: str, _: str, mine: str) -> bool:
    try:
        one, other = (read_kptfile(text.encode()) for text in (old, mine))
    except PackageError:
        return False
    return one.data_without_own_fields == other.data_without_own_fields


def _derives_from_earlier_version(old: str, now: str, mine: str) -> bool:
    """Return whether the local text contains none of upstream's changes since `old`."""
    from pkgupdate.merge.text.diff3 import merge_lines

    merge = merge_lines(now, old, mine)
    return not merge.collisions and merge.text == mine
