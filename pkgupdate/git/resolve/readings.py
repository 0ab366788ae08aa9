"""Read and write the files of a stopped merge as two trees without conflict markers.

One reading takes their side of every open conflict, and the other one ours. What Git or the user
has resolved is the same in both, and whatever differs is still a question.
"""

import os
import shutil
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from pkgupdate.git.repository.decrypted_files import require_not_decrypted, stage_resolved
from pkgupdate.git.repository.file_texts import read_text, text_of, with_text
from pkgupdate.git.repository.git_state import (
    changed_blobs,
    index_stages,
    resolve_ref,
    uncommitted_result,
)
from pkgupdate.git.repository.markers import (
    MarkerForm,
    has_conflict_markers,
    resolve_conflicts_with_side,
    write_conflict_markers,
)
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.own_work import unstaged_paths
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import (
    FILE_KINDS,
    GitTree,
    differing_paths,
    index_tree,
    tree_of_commit,
)
from pkgupdate.git.resolve.file_replay import (
    merged_without_conflict,
    merged_without_staged_changes,
    unexplained_paths,
)
from pkgupdate.git.resolve.open_files import OpenFile, is_valid_resolution
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import FileKind, FileState, read_file_state
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.locked import readable_text

_MODES = {kind: mode for mode, kind in FILE_KINDS.items()}


class Readings(NamedTuple):
    """The repository's files with their side of each open conflict, and with ours."""

    theirs: GitTree
    ours: GitTree

    @property
    def open_paths(self) -> set[str]:
        """The files with an open conflict."""
        return differing_paths(self.theirs, self.ours)

    def only(self, path: str) -> Readings:
        """Return both readings of one file."""
        return Readings(self.theirs.only([path]), self.ours.only([path]))

    def paths_changed_in(self, other: Readings) -> set[str]:
        """Return the files that differ in either reading."""
        return differing_paths(self.theirs, other.theirs) | differing_paths(self.ours, other.ours)


def read_merge(
    git: Git, state: MergeState, open_files: Sequence[OpenFile], corrections: Set[str]
) -> tuple[Readings, set[str]]:
    """Return the files that the merge would commit, and their `resolved_paths`.

    Those are the staged files. Conflicts, an applied stash and `corrections` are read from the
    work tree, but no other uncommitted work.
    """
    result = _automatic_result(git, state)
    wanted = {*corrections, *index_stages(git, "--unmerged"), *(file.path for file in open_files)}
    if applied := uncommitted_result(git):  # Git does not stage what a clean stash changed
        wanted |= changed_blobs(git, "HEAD", applied).keys() - changed_blobs(git, "HEAD").keys()
    work = read_from_disk(git, wanted & unstaged_paths(git))
    theirs: dict[str, FileState | None] = {}
    ours: dict[str, FileState | None] = {}
    for file in open_files:
        entry = work.entries.get(file.path)
        if entry and entry.kind is FileKind.SUBMODULE:
            continue
        current = read_file_state(work.only([file.path]), file.path)
        has_other_id = result is not None and result.entries.get(file.path) != entry
        # A filter may store the same content differently each time.
        is_replaced = has_other_id and not file.is_filtered
        is_whole_file = file.text is None and len(file.stages) == 3
        if is_whole_file and is_replaced and _can_mark(file.path, current):
            continue  # as after `git checkout --theirs`
        if file.paths:
            theirs |= {file.paths.upstream: current, file.paths.local: None}
            ours |= {file.paths.upstream: None, file.paths.local: current}
            continue
        theirs[file.path] = _side_of_file(git, file, current, "theirs")
        ours[file.path] = _side_of_file(git, file, current, "ours")
    readings = Readings(work.with_files(theirs), work.with_files(ours))
    return readings, resolved_paths(git, state, work, readings)


def read_from_disk(git: Git, paths: Iterable[str]) -> GitTree:
    """Return the staged files, and these files of the work tree as Git would store them."""
    paths = set(paths)
    require_not_decrypted(git, paths)
    with _scratch_index(git) as scratch:
        scratch.stage(paths)
        return GitTree(git, index_tree(scratch).git_entries)


def resolved_paths(git: Git, state: MergeState, current: GitTree, readings: Readings) -> set[str]:
    """Return the files that may hold the user's decisions, which no new merge may replace.

    current: the files of `readings`, with their conflict markers.
    """
    sides = state.sides
    paths = {path for tree in (current, state.ours, *state.theirs) for path in tree.entries}
    # The reflog does not always show at which picks the user answered.
    if sides is None or state.commits.is_committed:
        return paths
    result = _automatic_result(git, state)
    answered = index_stages(git, "--resolve-undo").keys() - readings.open_paths
    absent = paths - current.entries.keys()
    untracked = {path for path in absent if os.path.lexists(Path(git.directory or "", path))}
    resolved = answered | untracked | (differing_paths(result, current) if result else set())
    if result is None or state.commits.may_include_staged_changes:
        unexplained = {*unexplained_paths(git, sides, *readings)} - resolved
        if result and unexplained:
            unexplained -= merged_without_staged_changes(git, state, result, unexplained)
        resolved |= unexplained
    if result is None:
        resolved.difference_update(merged_without_conflict(git, sides, current))
    return resolved


def _automatic_result(git: Git, state: MergeState) -> GitTree | None:
    """Return the files as Git left them. Only its default strategy records that."""
    name = resolve_ref(git, "HEAD" if state.commits.is_committed else "AUTO_MERGE")
    return tree_of_commit(git, name) if name else None


def _side_of_file(
    git: Git, file: OpenFile, current: FileState | None, side: str
) -> FileState | None:
    # A merge driver may have marked the plain text of a file that Git stores encrypted.
    are_markers_hidden = file.is_filtered and not has_conflict_markers(text_of(current))
    if file.text is not None and current and not are_markers_hidden:
        return with_text(current, resolve_conflicts_with_side(text_of(current) or file.text, side))
    oid = file.blob_of(side)
    kind = current.kind if current else FileKind.FILE
    content = git.read_blobs([oid]).get(oid) if oid else None
    return None if content is None else FileState.whole(kind, content)


def file_versions(
    base: GitTree, readings: Readings, paths: Set[str]
) -> dict[str, Sides[FileState | None]]:
    """Return each file in the merge base and in both readings."""
    trees = Sides(*(tree.only(paths) for tree in (base, *readings)))
    return {path: Sides(*(read_file_state(tree, path) for tree in trees)) for path in sorted(paths)}


def are_written(
    git: Git, versions: Mapping[str, Sides[FileState | None]], form: MarkerForm
) -> bool:
    """Return whether the work tree has what `write_readings` would write, as after `--fix`."""
    on_disk = read_from_disk(git, versions).only(versions)
    return all(
        read_file_state(on_disk, path) == _file_with_markers(path, states, form)
        for path, states in versions.items()
    )


def write_readings(
    git: Git,
    versions: Mapping[str, Sides[FileState | None]],
    form: MarkerForm,
    *,
    stages: bool,
    unstaged: Set[str],
) -> None:
    """Write files into the work tree, with markers where the readings differ.

    stages: also stage them. A file with a conflict becomes unmerged, so Git refuses a commit.
    unstaged: those that stay out of Git.
    """
    files = {path: _file_with_markers(path, states, form) for path, states in versions.items()}
    conflicts = {path: v for path, v in versions.items() if v.upstream != v.local}
    if stages:
        for path, (original, theirs, ours) in conflicts.items():
            if path not in unstaged:
                _set_index_entries(git, path, {1: original, 2: ours, 3: theirs})
    present = {path: state for path, state in files.items() if state}
    for path in files.keys() - present.keys():
        Path(git.directory or "", path).unlink(missing_ok=True)
    # A checkout applies the line endings and filters of the work tree.
    with _scratch_index(git, keeps_blobs=False) as scratch:
        for path, state in present.items():
            _set_index_entries(scratch, path, {0: state})
        names = b"".join(os.fsencode(f"{path}\0") for path in present)
        scratch.run_checked("checkout-index", "--force", "-z", "--stdin", stdin=names)
    if stages:
        stage_resolved(git, files.keys() - conflicts.keys() - unstaged)


def resolved_without_staging(git: Git, readings: Readings) -> set[str]:
    """Return the unmerged files in which the user, or `git rerere`, has left a valid result."""
    paths = index_stages(git, "--unmerged").keys() - readings.open_paths
    files = readings.ours.only(paths)
    regular = (path for path, entry in files.entries.items() if entry.kind.is_file)
    return {path for path in regular if is_valid_resolution(path, read_text(files, path))}


def _file_with_markers(
    path: str, versions: Sides[FileState | None], form: MarkerForm
) -> FileState | None:
    """A file that can only be chosen as a whole keeps our version, if we have one."""
    _, theirs, ours = versions
    if theirs == ours or not (ours and _can_mark(path, ours) and _can_mark(path, theirs)):
        return ours or theirs
    marked, _ = write_conflict_markers(versions.map(text_of), form)
    return with_text(ours, marked)


def _can_mark(path: str, state: FileState | None) -> bool:
    text = readable_text(path, state.content) if state and state.kind.is_file else None
    return text is not None and not is_encrypted(text)


def _set_index_entries(git: Git, path: str, stages: Mapping[int, FileState | None]) -> None:
    entries = []
    for stage, state in stages.items():
        if state:
            oid = git.run_checked("hash-object", "-w", "--stdin", stdin=state.content).text
            entries.append(f"{_MODES[state.kind]} {oid} {stage}\t{path}\0")
    removal = f"0 {'0' * len(oid)}\t{path}\0"
    feed = os.fsencode("".join((removal, *entries)))
    git.run_checked("update-index", "-z", "--index-info", stdin=feed)


@contextmanager
def _scratch_index(git: Git, *, keeps_blobs: bool = True) -> Iterator[Git]:
    """Run Git with a copy of the index.

    keeps_blobs: otherwise new objects are temporary too, since they may have secrets.
    """

    def git_path(name: str) -> str:
        return git.run_checked("rev-parse", "--path-format=absolute", "--git-path", name).text

    with TemporaryDirectory(prefix="pkgupdate-") as folder:
        variables = {"GIT_INDEX_FILE": str(shutil.copy2(git_path("index"), folder))}
        if not keeps_blobs:
            objects = Path(folder, "objects")
            (objects / "info").mkdir(parents=True)
            (objects / "info/alternates").write_bytes(os.fsencode(f"{git_path('objects')}\n"))
            variables["GIT_OBJECT_DIRECTORY"] = str(objects)
        yield Git(git.directory, env=variables)
