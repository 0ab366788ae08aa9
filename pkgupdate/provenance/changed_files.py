"""Find the files that differ from upstream, and the commits that changed them.

Files are compared by blob ID and never parsed, which keeps large packages fast.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.kptfile import is_kptfile
from pkgupdate.package.load.document_text import normalize_document_text
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import Tree, has_blob
from pkgupdate.provenance.history_cache import HistoryCache
from pkgupdate.provenance.steps import (
    Blob,
    CommitStep,
    last_commit,
    open_history,
    package_history,
    work_tree_as_commit,
)
from pkgupdate.provenance.updates import (
    Fetched,
    Locks,
    Read,
    lock_changes_in_commit,
    owning_package_directory,
    read_locks,
)
from pkgupdate.upstream.commits import Commit
from pkgupdate.upstream.objects import ObjectReader

type Change = Literal["added", "changed", "deleted"]

_KIND: Final = "files"


class ChangedFile(NamedTuple):
    """A file that differs from the locked upstream version.

    commits: the local commits that changed it, newest first, or else the latest update.
    """

    path: str
    change: Change
    commits: list[str]


class ChangedFiles(NamedTuple):
    """A package's local changes.

    commits: by ID. oldest: the boundary commit of a shallow clone, or empty.
    unknown: upstream versions that can no longer be fetched; changes are inferred from commits.
    """

    files: list[ChangedFile]
    commits: dict[str, Commit]
    oldest: str = ""
    unknown: tuple[str, ...] = ()


def find_changed_files(
    root: Path, fetched: Fetched, uncommitted: Mapping[str, bytes | None]
) -> ChangedFiles:
    """Compare the working tree with the locked upstream version.

    The result for a clean package is cached. Raises the errors of `open_history`.
    """
    with open_history(root) as (gateway, site):
        cache = HistoryCache(root, _KIND)
        key = "" if uncommitted else last_commit(gateway, site)
        for data in cache.entries_newest_first([key]):
            with suppress(ValueError, KeyError, TypeError):
                return _parse_cached_changes(data)
        reader = ObjectReader(gateway)
        pending, contents = work_tree_as_commit(uncommitted)

        def read_blobs(oids: Sequence[str]) -> list[bytes]:
            stored = iter(list(reader.read([oid for oid in oids if oid not in contents])))
            return [contents[oid] if oid in contents else next(stored).data for oid in oids]

        found = _compare_steps([*package_history(gateway, site), pending], read_blobs, fetched)
        if key and not found.oldest and not found.unknown:
            cache.store(key, found)
        return found


def _parse_cached_changes(data: Any) -> ChangedFiles:
    files, commits, *_ = data
    return ChangedFiles(
        [ChangedFile(*file) for file in files],
        {name: Commit(*commit) for name, commit in commits.items()},
    )


def _compare_steps(steps: Sequence[CommitStep], read: Read, fetched: Fetched) -> ChangedFiles:
    files: dict[str, Blob] = {}
    changes: dict[str, list[tuple[str, bool]]] = defaultdict(list)
    known = read_locks(steps, read)
    locks: Locks = {}
    for step in steps:
        updated = {
            moved.directory for moved in lock_changes_in_commit(step, known, locks) if moved.after
        }
        for path, blob in step.files.items():
            is_update = bool(updated) and owning_package_directory(path, locks) in updated
            changes[path].append((step.commit.commit, is_update))
            if blob:
                files[path] = blob
            else:
                files.pop(path, None)
    trees = fetched(locks.values()) if locks else {}
    upstream = {
        path_in(directory, path): (tree, path)
        for directory, lock in locks.items()
        if (tree := trees.get(lock))
        for path in tree.entries
        if owning_package_directory(path_in(directory, path), locks) == directory
    }
    unknown = {directory for directory, lock in locks.items() if lock not in trees}
    found = []
    for path, change in _differing_files(files, upstream, read):
        by = changes[path][::-1]
        own = [commit for commit, is_update in by if not is_update]
        needs_local_commit = owning_package_directory(path, locks) in unknown or is_kptfile(path)
        if own or not needs_local_commit:
            responsible = own or [commit for commit, _ in by[:1]]
            found.append(ChangedFile(path, change, list(filter(None, responsible))))
    named = {commit for file in found for commit in file.commits}
    commits = [step.commit._replace(body="") for step in reversed(steps)]
    return ChangedFiles(
        sorted(found),
        {commit.commit: commit for commit in commits if commit.commit in named},
        next((step.commit.commit for step in steps if step.is_oldest), ""),
        tuple(locks[directory].ref or locks[directory].commit for directory in sorted(unknown)),
    )


def _differing_files(
    files: Mapping[str, Blob], upstream: Mapping[str, tuple[Tree, str]], read: Read
) -> Iterator[tuple[str, Change]]:
    """Yield the files that differ, ignoring metadata that a fetch adds."""
    for path in upstream.keys() - files.keys():
        yield path, "deleted"
    for path in files.keys() - upstream.keys():
        yield path, "added"
    others = []
    for path in files.keys() & upstream.keys():
        tree, place = upstream[path]
        if not has_blob(tree, place, files[path].oid):
            if files[path].is_file and tree.entries[place].kind.is_file:
                others.append(path)
            else:
                yield path, "changed"
    for path, content in zip(others, read([files[path].oid for path in others]), strict=True):
        tree, place = upstream[path]
        if _comparable_content(content) != _comparable_content(tree.read(place)):
            yield path, "changed"


def _comparable_content(content: bytes) -> bytes | list[str]:
    text = decode(content)
    return (
        content
        if text is None
        else [normalize_document_text(part.text) for part in Stream(text).parts]
    )
