"""Find files that kpt did not update even though it advanced the lock.

kpt skips the files in `.krmignore`, and the Kptfile in a fast-forward. Such a file then looks like
an earlier upstream version, but so does one in which the team has reverted upstream's change:

    the package                                        the file
    has no annotation of kpt's                         counts as edited
    has a commit in which the file had a later change  counts as edited
    otherwise                                          catches up, with a review

Nothing proves that kpt skipped a file: a squash merge or a shallow clone hides a rollback.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import cache
from itertools import islice, product
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.document.encoding import decode
from pkgupdate.errors import PackageError, PkgUpdateError, UpstreamError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileState, Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.trees import changed_tree
from pkgupdate.profiles.kpt_writes import IDENTIFIER
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.merge.sides import Sides
    from pkgupdate.upstream.repository import Upstream

_MAX_VERSIONS: Final = 20
"""The number of earlier versions examined per file, of upstream's and of the team's."""


def use_older_merge_bases(
    sides: Sides[Tree], upstream: Upstream, lock: LockSection, root: Path | None, directory: str
) -> tuple[Sides[Tree], dict[str, bytes]]:
    """Replace the merge base of files that kpt may have left at an older version.

    Also returns the local content of those files, for `guessed_base_notes`.
    lock: identifies `sides.original`.
    root, directory: the root package if it is on disk, and the path from there to this one.
    """
    original, _, local = sides
    was_written_by_kpt = cache(lambda: _has_kpt_annotation(local))
    bases = []
    for path in _edited_files_that_kpt_skips(original, local):
        if not was_written_by_kpt():
            break
        committed = _committed_versions(root, path_in(directory, path))
        with suppress(UpstreamError):  # then it counts as edited
            if former := _earlier_version(path, sides, upstream, lock, committed):
                base = FileState.whole(original.entries[path].kind, former)
                bases.append(FileChange(path, None, base))
    if not bases:
        return sides, {}
    contents = {base.path: local.read(base.path) for base in bases}
    return sides._replace(original=changed_tree(original, bases)), contents


def guessed_base_notes(before: Mapping[str, bytes], merged: Tree) -> Iterator[NamedNote]:
    """Ask for a review of each file that was changed by a merge from an older base."""
    for path, content in before.items():
        after = read_file_state(merged, path)
        if after is None or after.content != content:
            text = (
                f"{path} lacks earlier changes of upstream's, which kpt may have skipped, so it "
                "gets them now. Check that they undo no edit of yours"
            )
            yield NamedNote(Note.FILE_CATCHES_UP, printable(text), subject=path)


def _edited_files_that_kpt_skips(original: Tree, local: Tree) -> Iterator[str]:
    ignore = Ignore(original, local)
    for path in sorted(original.entries.keys() & local.entries.keys()):
        is_kptfile = path == KPTFILE and _may_be_fast_forwarded(original, local)
        if is_kptfile or ignore.is_ignored(path):
            locked, own = original.entries[path], local.entries[path]
            if locked.kind.is_file and own.kind.is_file and locked.oid != own.oid:
                yield path


def _has_kpt_annotation(local: Tree) -> bool:
    """kpt adds it to the resources whenever it fetches or updates them. We never do."""
    annotation = IDENTIFIER.text.encode()
    for path in local.entries:
        if path.endswith(YAML_SUFFIXES) and local.entries[path].kind.is_file:
            with suppress(PkgUpdateError):  # such as a file that is too large to merge
                if annotation in local.read(path):
                    return True
    return False


def _committed_versions(root: Path | None, path: str) -> Iterator[bytes]:
    if root is not None:
        with suppress(PkgUpdateError):
            yield from islice(Checkout(root).committed_versions(path), _MAX_VERSIONS)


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
    path: str, sides: Sides[Tree], upstream: Upstream, lock: LockSection, committed: Iterable[bytes]
) -> bytes | None:
    """Return the earlier upstream version that a local file derives from, unless by a rollback.

    committed: the contents that the local file has had. Raises UpstreamError.
    """
    directory = normalize_directory(lock.directory)
    versions = upstream.file_versions(lock.commit, path_in(directory.strip("/"), path))
    own_id, locked_id = sides.local.entries[path].oid, sides.original.entries[path].oid
    is_unedited = own_id in versions
    is_changed_upstream = sides.upstream.entries.get(path) != sides.original.entries[path]
    if not (is_unedited or is_changed_upstream or path == KPTFILE):
        return None
    earlier_ids = [oid for oid in versions if oid != locked_id][:_MAX_VERSIONS]
    upstream.ensure_all([(versions[oid], directory) for oid in earlier_ids])
    locked, local = sides.original.read(path), sides.local.read(path)
    newest_first = [locked, *(content for _, content in upstream.read(earlier_ids))]

    if is_unedited:
        base = local
    elif matches := [old for old in newest_first[1:] if _is_based_on(path, local, old, locked)]:
        # All matching Kptfiles have the same data, so a newer one must not count as a later change.
        base = matches[0] if path == KPTFILE else matches[-1]
    else:
        return None
    later = newest_first[: newest_first.index(base)] if base in newest_first else newest_first
    was_rolled_back = any(
        _is_based_on(path, own, version, base) for own, version in product(committed, later)
    )
    return None if was_rolled_back else base


def _is_based_on(path: str, local: bytes, version: bytes, other: bytes) -> bool:
    """Return whether a file agrees with `version` wherever that differs from `other`."""
    from pkgupdate.merge.text.diff3 import merge_lines

    if path == KPTFILE:
        return _is_same_kptfile(local, version)
    if local == version:
        return True
    local_text, version_text, other_text = map(decode, (local, version, other))
    if not (local_text and version_text and other_text):
        return False
    merge = merge_lines(other_text, version_text, local_text)
    return not merge.collisions and merge.text == local_text


def _is_same_kptfile(local: bytes, version: bytes) -> bool:
    try:
        one, other = read_kptfile(local), read_kptfile(version)
    except PackageError:
        return False
    return one.data_without_own_fields == other.data_without_own_fields
