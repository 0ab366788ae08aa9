"""The files of a package that are not as upstream has them, and the commits that made them so.

This is told from the names and ids of files alone, so that it costs little in a large package.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple, TypeAlias

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.kptfile import is_kptfile
from pkgupdate.package.load.document_text import core_text
from pkgupdate.package.load.sources import path_in
from pkgupdate.package.tree import Tree
from pkgupdate.provenance.kept import Kept
from pkgupdate.provenance.steps import Blob, Step, last_commit, open_history, steps_of
from pkgupdate.provenance.updates import Fetched, Locks, Read, owner_of, read_locks, take_locks
from pkgupdate.upstream.commits import Commit
from pkgupdate.upstream.objects import ObjectReader

Change: TypeAlias = Literal["added", "changed", "deleted"]

_KIND: Final = "files"


class ChangedFile(NamedTuple):
    """A file that differs from upstream's version, which was fetched last.

    commits: those that changed it here, the newest first; an update only if there is no other.
    """

    path: str
    change: Change
    commits: list[str]


class ChangedFiles(NamedTuple):
    """What was changed in a package, as far as it is committed.

    commits: by their ids. oldest: the commit at which the history of a shallow clone ends, else
    empty. unknown: versions of upstream that cannot be had any more, so that only the commits tell
    whether a file was changed.
    """

    files: list[ChangedFile]
    commits: dict[str, Commit]
    oldest: str = ""
    unknown: tuple[str, ...] = ()


def find_changed_files(root: Path, fetched: Fetched) -> ChangedFiles:
    """Compare the package at `root`, as it was committed last, with what was fetched last.

    The answer is kept by the last commit. Raises PackageError as `open_history` does.
    """
    with open_history(root) as (gateway, directory):
        kept, last = Kept(root, _KIND), last_commit(gateway, directory)
        for data in kept.newest_first([last]):
            with suppress(ValueError, KeyError, TypeError):
                return _read(data)
        reader = ObjectReader(gateway)
        found = _compared(
            steps_of(gateway, directory),
            lambda oids: (blob.data for blob in reader.read(oids)),
            fetched,
        )
        if last and not found.oldest and not found.unknown:
            kept.keep(last, found)
        return found


def _read(data: Any) -> ChangedFiles:
    files, commits, *_ = data
    return ChangedFiles(
        [ChangedFile(*file) for file in files],
        {name: Commit(*commit) for name, commit in commits.items()},
    )


def _compared(steps: Sequence[Step], read: Read, fetched: Fetched) -> ChangedFiles:
    files: dict[str, Blob] = {}
    changes: dict[str, list[tuple[str, bool]]] = defaultdict(list)
    known = read_locks(steps, read)
    locks: Locks = {}
    for step in steps:
        updated = {moved.directory for moved in take_locks(step, known, locks) if moved.after}
        for path, blob in step.files.items():
            is_update = bool(updated) and owner_of(path, locks) in updated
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
        if owner_of(path_in(directory, path), locks) == directory
    }
    unknown = {directory for directory, lock in locks.items() if lock not in trees}
    found = []
    for path, change in _differences(files, upstream, read):
        by = changes[path][::-1]
        own = [commit for commit, is_update in by if not is_update]
        is_open = owner_of(path, locks) in unknown or is_kptfile(path)
        if own or not is_open:
            found.append(ChangedFile(path, change, own or [commit for commit, _ in by[:1]]))
    named = {commit for file in found for commit in file.commits}
    commits = [step.commit._replace(body="") for step in reversed(steps)]
    return ChangedFiles(
        sorted(found),
        {commit.commit: commit for commit in commits if commit.commit in named},
        next((step.commit.commit for step in steps if step.is_oldest), ""),
        tuple(locks[directory].ref or locks[directory].commit for directory in sorted(unknown)),
    )


def _differences(
    files: Mapping[str, Blob], upstream: Mapping[str, tuple[Tree, str]], read: Read
) -> Iterator[tuple[str, Change]]:
    """The files that differ in more than what a fetch writes into them."""
    for path in upstream.keys() - files.keys():
        yield path, "deleted"
    for path in files.keys() - upstream.keys():
        yield path, "added"
    others = []
    for path in files.keys() & upstream.keys():
        tree, place = upstream[path]
        if tree.entries[place].oid != files[path].oid:
            if files[path].is_file and tree.entries[place].kind.is_file:
                others.append(path)
            else:
                yield path, "changed"
    for path, content in zip(others, read([files[path].oid for path in others]), strict=True):
        tree, place = upstream[path]
        if _core(content) != _core(tree.read(place)):
            yield path, "changed"


def _core(content: bytes) -> bytes | list[str]:
    text = decode(content)
    return content if text is None else [core_text(part.text) for part in Stream(text).parts]
