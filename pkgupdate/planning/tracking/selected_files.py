"""Read and advance a package that tracks some files of a repository instead of a whole folder.

Its annotation `paths` has one shell-quoted line per upstream file: the local name, the path in the
repository and, until the file is next updated, the commit that it was copied from.
"""

import shlex
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import Location, PackageError, PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import GIT_FILES, GIT_JOINED, TRACKING_PREFIX
from pkgupdate.package.tree import FileKind, FileState, MemoryTree, Tree, read_file_state
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.planning.trees import CommitTree
from pkgupdate.planning.upstream_directory import path_in_locked_commit
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.refs import is_commit_id
from pkgupdate.upstream.versions import higher_version

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import Kptfile, LockSection
    from pkgupdate.upstream.commits import Commit
    from pkgupdate.upstream.repository import Upstream

AdoptCommand = Callable[[str, str], str]
"""Given a file's name in the package and its upstream path, returns the command that tracks it."""


class SelectedFile(NamedTuple):
    """An upstream file at one commit, and the local file that holds its content."""

    local: str
    path: str
    commit: str


def selected_files(tracking: Mapping[str, str]) -> list[SelectedFile]:
    """Parse `paths`. Raises PackageError `kptfile-broken`."""
    found = []
    for line in tracking.get("paths", "").strip().split("\n"):
        try:
            local, path, *own = shlex.split(line)
            (commit,) = own or [tracking.get("commit", "")]
            if own and not is_commit_id(commit):
                raise ValueError
        except ValueError as error:
            raise PackageError(
                "kptfile-broken",
                f"{TRACKING_PREFIX}paths has an invalid line: {line!r}",
                where=Location(KPTFILE),
                hint="write LOCAL-FILE /UPSTREAM/FILE, optionally followed by a full commit id",
            ) from error
        found.append(SelectedFile(local, normalize_directory(path), commit))
    check_upstream_paths(frozenset(file.local for file in found))
    return found


def upstream_paths(kptfile: Kptfile) -> tuple[str, ...]:
    """Return the files or the folder that a package takes from Git."""
    if kptfile.source_type == GIT_FILES:
        with suppress(PkgUpdateError):  # the update reports it
            return tuple(file.path for file in selected_files(kptfile.tracking))
    if kptfile.stores_base or kptfile.source_type == GIT_FILES:
        return ()
    return (normalize_directory(kptfile.require_upstream().directory),)


def tracked_upstream_files(
    upstream: Upstream, kptfile: Kptfile, lock: LockSection | None = None
) -> list[SelectedFile]:
    """List the upstream files of a package with one of the `GIT_TYPES`, by default at its lock."""
    if kptfile.source_type == GIT_FILES:
        files = selected_files(kptfile.tracking)
        if lock and lock.commit != kptfile.tracking.get("commit"):
            return follow_files_to_commit(upstream, files, lock.commit)
        return files
    lock = lock or kptfile.require_lock()
    paths = [path := normalize_directory(lock.directory)]
    if kptfile.source_type == GIT_JOINED:
        upstream.cache_commits([lock.commit], path)
        names = manifest_paths(CommitTree(upstream, lock.commit, path))
        paths = [normalize_directory(f"{path}/{name}") for name in names]
    return [SelectedFile(kptfile.tracking["file"], each, lock.commit) for each in paths]


def manifest_paths(tree: Tree) -> list[str]:
    """List the files of a folder that a joined copy consists of."""
    from pkgupdate.adoption.features import is_manifest

    names = (n for n in sorted(tree.entries) if is_manifest(n) and tree.entries[n].kind.is_file)
    # kubectl rejects a stream that contains other YAML, such as Helm values.
    return [name for name in names if "apiVersion" in decode_lenient(tree.read(name))]


def format_paths(files: Iterable[SelectedFile], locked: str) -> str:
    """Format `paths`, omitting the commit `locked`."""
    return "\n".join(shlex.join(file[:2] if file.commit == locked else file) for file in files)


def has_per_file_merge_bases(kptfile: Kptfile) -> bool:
    """Return whether some files were copied at a different version than the locked one."""
    files = selected_files(kptfile.tracking) if kptfile.source_type == GIT_FILES else ()
    return any(file.commit != kptfile.tracking.get("commit") for file in files)


def concatenate_files(states: Sequence[FileState]) -> FileState:
    """Concatenate YAML files into one stream."""
    if len(states) == 1:
        return states[0]
    texts = (decode_lenient(state.content).removeprefix("\ufeff") for state in states)
    documents = (text.removeprefix("---\n").removesuffix("\n") + "\n" for text in texts)
    content = "---\n".join(documents).encode("utf-8", "surrogateescape")
    return FileState.whole(FileKind.FILE, content)


def selected_tree(upstream: Upstream, files: Sequence[SelectedFile]) -> Tree:
    """Fetch the files, and give them their local names. Raises UpstreamError."""
    upstream.ensure_all((file.commit, file.path) for file in files)
    states: dict[str, list[FileState]] = defaultdict(list)
    for file in files:
        tree = CommitTree(upstream, file.commit, file.path)
        states[file.local] += filter(None, (read_file_state(tree, name) for name in tree.entries))
    return MemoryTree({name: concatenate_files(parts) for name, parts in states.items()})


def locked_tree(upstream: Upstream, lock: LockSection, kptfile: Kptfile) -> Tree:
    """Return the upstream files of the package's lock, or of an earlier or explicit one."""
    if kptfile.source_type != GIT_FILES:
        return CommitTree(upstream, lock.commit, normalize_directory(lock.directory))
    return selected_tree(upstream, tracked_upstream_files(upstream, kptfile, lock))


def follow_files_to_commit(
    upstream: Upstream,
    files: Sequence[SelectedFile],
    commit: str,
    chosen: Mapping[str, str] | None = None,
) -> list[SelectedFile]:
    """Follow files to another commit, omitting those that upstream deleted."""
    upstream.ensure_all((at, file.path) for file in files for at in (file.commit, commit))
    from pkgupdate.upstream.moves import AmbiguousMove, removed_files_error

    paths, unclear = [], []
    for file in files:
        try:
            paths.append(upstream.path_at_commit(commit, file.path, file.commit, chosen))
        except AmbiguousMove as error:
            unclear.append(error)
    if unclear:
        raise removed_files_error(unclear, commit)
    return [
        SelectedFile(file.local, path, commit)
        for file, path in zip(files, paths, strict=True)
        if path != file.path or upstream.is_file(commit, path)
    ]


def files_for_next_version(
    upstream: Upstream, kptfile: Kptfile, commit: str, chosen: Mapping[str, str]
) -> list[SelectedFile]:
    """Follow the package's files to a commit. One that was copied at a later version stays."""
    files, locked = selected_files(kptfile.tracking), kptfile.tracking.get("commit")
    ahead = [
        f for f in files if f.commit != locked and is_earlier_commit(upstream, commit, f.commit)
    ]
    return (
        follow_files_to_commit(upstream, [f for f in files if f not in ahead], commit, chosen)
        + ahead
    )


def is_earlier_commit(upstream: Upstream, commit: str, other: str) -> bool:
    """Compare releases by version, since they may be on different branches, else by ancestry."""
    tags = {target: tag for tag, target in upstream.refs().tags.items()}
    if higher := higher_version(tags.get(commit, ""), tags.get(other, "")):
        return higher == tags[other]
    return commit != other and upstream.merge_base(commit, other) == commit


def pending_commits(upstream: Upstream, kptfile: Kptfile, target: str) -> list[Commit]:
    """Return the commits that an update to `target` would bring to the package, newest first."""
    if kptfile.source_type == GIT_FILES:
        return commits_to_files(upstream, selected_files(kptfile.tracking), target)
    directory = normalize_directory(kptfile.require_upstream().directory)
    locked = kptfile.require_lock().commit
    commits = upstream.history(locked, target, directory)
    path_in_locked_commit(upstream, kptfile.require_lock(), target)  # a wrong path has no commits
    linked = _linked_upstream_paths(upstream, locked, directory)
    if not linked:
        return commits
    paths = [SelectedFile("", path, locked) for path in (directory, *linked)]
    return commits_to_files(upstream, paths, target)


def _linked_upstream_paths(upstream: Upstream, commit: str, directory: str) -> list[str]:
    """List what a folder links to. Without links, no file is fetched."""
    if not upstream.content_id(commit, directory):
        return []
    if all(entry.kind != "link" for entry in upstream.tree(commit, directory).values()):
        return []
    from pkgupdate.planning.tracking.linked_files import linked_paths

    upstream.cache_commits([commit], directory)
    return linked_paths(CommitTree(upstream, commit, directory))


def commits_to_files(
    upstream: Upstream, files: Iterable[SelectedFile], target: str
) -> list[Commit]:
    """Return the commits between each file's base and `target` that change it, newest first."""
    found = {c.commit: c for f in files for c in upstream.history(f.commit, target, f.path)}
    ordered = upstream.run_query("rev-list", "--no-walk", *found).split() if found else ()
    return [found[commit] for commit in ordered]
