"""Fetch the upstream files that a package is updated to, wherever upstream has moved them."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from posixpath import dirname
from typing import TYPE_CHECKING

from pkgupdate.advice import PKG, command
from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile.kptfile import GIT_FILE, GIT_FILES, RESEMBLES, Kptfile, LockSection
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.selected_files import (
    AdoptCommand,
    SelectedFile,
    files_for_next_version,
    format_paths,
    has_per_file_merge_bases,
    selected_files,
    selected_tree,
)
from pkgupdate.planning.trees import CommitTree
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.address import Address, normalize_directory
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.versioned_paths import path_for_release
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.planning.versions.earlier_release import BasedCopy
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.upstream.repository import Upstream


@dataclass(slots=True)
class NextVersion:
    """Upstream's side of an update.

    tracking: the annotations that change with it.
    left_behind: the local content of the files whose merge base is guessed to be an older version.
    may_be_behind: the package before this update, if `adopt` found an earlier release in it.
    """

    tree: Tree
    path: str
    notes: list[NamedNote] = field(default_factory=list)
    warnings: list[MergeWarning] = field(default_factory=list)
    tracking: dict[str, str] = field(default_factory=dict)
    left_behind: dict[str, bytes] = field(default_factory=dict)
    may_be_behind: BasedCopy | None = None


def next_version(
    upstream: Upstream,
    kptfile: Kptfile,
    lock: LockSection | None,
    target: ResolvedRef,
    chosen: Mapping[str, str],
    merging: tuple[Tree, Package] | None = None,
) -> NextVersion:
    """Fetch the package's files at `target`. Raises UpstreamError, such as `directory-missing`.

    chosen: see `path_history`. merging: the original files and the package, in an update.
    """
    if kptfile.source_type == GIT_FILES:
        version = _next_selected_files(upstream, kptfile, target, chosen, merging)
    else:
        version = _next_file_or_folder(upstream, kptfile, lock, target, chosen)
    if RESEMBLES in kptfile.tracking:
        version.tracking[RESEMBLES] = ""  # only the first update asks
        if merging and lock:
            original, package = merging
            version.may_be_behind = based_copy(upstream, package, kptfile, lock, original)
    is_single_file = kptfile.source_type == GIT_FILE
    is_partial = is_single_file or bool(kptfile.listed_files)
    if not (merging and lock and is_partial and same_repo(lock.repo, upstream.repo)):
        return version
    from pkgupdate.planning.tracking.tracked_resources import TrackedResources

    original, package = merging
    tracked, local = TrackedResources.for_merge(package, original, version.tree), package.folder
    sides = Sides(tracked.original, tracked.upstream, tracked.local)
    paths = [normalize_directory(lock.directory), version.path]
    adopt = partial(_adopt_command, package, upstream)
    if is_single_file:
        from pkgupdate.planning.tracking.split_files import split_file_warnings

        old = SelectedFile(kptfile.tracking["file"], paths[0], lock.commit)
        new = SelectedFile(old.local, paths[1], target.commit)
        version.warnings += split_file_warnings(upstream, [old], [new], sides, adopt)
        paths = list(map(dirname, paths))
    if kptfile.listed_files:
        from pkgupdate.planning.tracking.untracked_copies import (
            untracked_copy_notes,
            untracked_manifests,
        )

        old = SelectedFile("", paths[0], lock.commit)
        new = SelectedFile("", paths[1], target.commit)
        untracked = untracked_manifests(
            local, {*sides.local.entries, *tracked.files_with_namesakes}
        )
        ignored = package.ignored_files(untracked)
        untracked = [name for name in untracked if name not in ignored]
        version.notes += untracked_copy_notes(
            upstream, old, new, local, sides.local, untracked, adopt
        )
    return version


def based_copy(
    upstream: Upstream, package: Package, kptfile: Kptfile, lock: LockSection, base: Tree
) -> BasedCopy:
    """Prepare to compare a package with the releases before its base."""
    from pkgupdate.planning.versions.earlier_release import BasedCopy

    def fetch(release: ResolvedRef) -> Tree:
        return next_version(upstream, kptfile, lock, release, {}).tree

    return BasedCopy(upstream, package, kptfile, lock, base, fetch)


def _adopt_command(package: Package, upstream: Upstream, name: str, upstream_path: str) -> str:
    file = Path(package.path_for_command(package.site.path(name)))
    return command("adopt", file, Address(upstream.repo, upstream_path, "").redacted())


def _next_file_or_folder(
    upstream: Upstream,
    kptfile: Kptfile,
    lock: LockSection | None,
    target: ResolvedRef,
    chosen: Mapping[str, str],
) -> NextVersion:
    path = old_path = normalize_directory(kptfile.require_upstream().directory)
    upstream.cache_commits([target.commit], path)
    if lock and same_repo(lock.repo, upstream.repo):
        try:
            path = upstream.path_at_commit(target.commit, path, lock.commit, chosen)
        except UpstreamError as error:
            if error.code not in ("offline-miss", "commit-gone"):  # then the move is unknown
                raise
        upstream.cache_commits([target.commit], path)
    upstream.require_path(target.commit, path, lock, ref=target.ref)
    is_file = upstream.is_file(target.commit, path)
    if is_file != (kptfile.source_type == GIT_FILE):
        actual, expected = ("file", "directory") if is_file else ("directory", "file")
        raise UpstreamError(
            "directory-missing",
            f"{printable(path)} is a {actual} at {printable(target.ref)}, "
            f"but the package follows a {expected}",
            hint="correct the path in the Kptfile, or remove that file and run: "
            + command("adopt", PKG, "REPO.git/PATH"),
        )
    notes = []
    if lock and same_repo(lock.repo, upstream.repo):
        old_file = SelectedFile("", old_path, lock.commit)
        notes = _release_path_notes(upstream, old_file, path, target, chosen)
    if path != old_path and not notes:
        text = f"upstream moved {old_path} to {path}; the package follows it"
        notes = [_move_note(text, path, chosen)]
    return NextVersion(CommitTree(upstream, target.commit, path), path, notes)


def follows_path_of_other_release(upstream: Upstream, lock: LockSection) -> bool:
    """Return whether a lock is at `v1.1.0` with the path `deploy/v1.0.0`, as 0.4.0 left some."""
    path = normalize_directory(lock.directory)
    with suppress(UpstreamError):  # offline, the releases may be unknown
        if path_for_release(upstream.refs, path, lock.commit, lock.commit) not in ("", path):
            upstream.fetch_trees([lock.commit])
            return bool(upstream.release_path(lock.commit, path, lock.commit))
    return False


def followed_renames(before: Kptfile | None, after: Kptfile) -> dict[str, str]:
    """Return the renames that an update followed, so that it can be repeated with the same ones."""
    if before is None or before.upstream is None or after.upstream is None:
        return {}
    if GIT_FILES == before.source_type == after.source_type:
        old, new = (selected_files(kptfile.tracking) for kptfile in (before, after))
        kept = {file.path for file in old} & {file.path for file in new}
        arrived = [file for file in new if file.path not in kept]
        moves = {}
        for file in (file for file in old if file.path not in kept):
            successor = next((each for each in arrived if each.local == file.local), None)
            arrived = [each for each in arrived if each is not successor]
            moves[file.path] = successor.path if successor else ""
        return moves
    source, target = before.upstream.directory, after.upstream.directory
    return {normalize_directory(source): normalize_directory(target)} if source != target else {}


def _move_note(text: str, new_path: str, chosen: Mapping[str, str]) -> NamedNote:
    """A move is inferred from upstream's history, unless `--moved` gave it."""
    if new_path in chosen.values():
        return NamedNote(Note.MOVE_GIVEN, printable(text))
    remedy = "If that guess is wrong, undo the update and repeat it with `--moved OLD=NEW`"
    return NamedNote(Note.MOVE_GUESSED, printable(f"{text}. {remedy}"))


def _release_path_notes(
    upstream: Upstream, old: SelectedFile, path: str, target: ResolvedRef, chosen: Mapping[str, str]
) -> list[NamedNote]:
    """Say what became of a path with a release's number in it, which is `path` at the target."""
    try:
        own = path_for_release(
            upstream.refs, old.path, upstream.locked_commit(old.commit), target.commit
        )
    except UpstreamError:  # offline, the releases may be unknown
        return []
    if own in ("", old.path):
        return []
    if own == path:
        text = f"{target.ref} has its own {path}, which replaces {old.path}"
        return [NamedNote(Note.RELEASE_PATH_FOLLOWED, printable(text))]
    if path != old.path or old.path in chosen:
        return []
    text = (
        f"{target.ref} has no {own}, so the package keeps the manifests of {old.path}; "
        f"choose others with --moved {old.path}=PATH"
    )
    return [NamedNote(Note.RELEASE_PATH_MISSING, printable(text))]


def _next_selected_files(
    upstream: Upstream,
    kptfile: Kptfile,
    target: ResolvedRef,
    chosen: Mapping[str, str],
    merging: tuple[Tree, Package] | None,
) -> NextVersion:
    before, lock = selected_files(kptfile.tracking), kptfile.require_lock()
    files = files_for_next_version(upstream, kptfile, target.commit, chosen)
    if not files:
        upstream.require_path(target.commit, before[0].path, lock, ref=target.ref)
    folder = normalize_directory(lock.directory)
    if not any(file.path.startswith(f"{folder.rstrip('/')}/") for file in files):
        folder = files[0].path.rpartition("/")[0] or "/"
    found = NextVersion(selected_tree(upstream, files), folder)
    found.notes = list(_selection_notes(upstream, before, files, target, chosen))
    if merging and has_per_file_merge_bases(kptfile):
        from pkgupdate.planning.versions.older_files import catch_up_notes

        updated = [file for file in before if file not in files]
        found.notes += catch_up_notes(upstream, updated, lock.commit, merging[1].folder)
    if merging:
        from pkgupdate.planning.tracking.split_files import split_file_warnings

        sides = Sides(merging[0], found.tree, merging[1].folder)
        adopt = partial(_adopt_command, merging[1], upstream)
        if added := _extra_files_to_track(
            upstream, lock, target.commit, files, sides, found, adopt
        ):
            files += added
            found.tree = selected_tree(upstream, files)
        found.warnings += split_file_warnings(
            upstream, before, files, sides._replace(upstream=found.tree), adopt
        )
    listed = [*kptfile.tracking.get("files", "").split("\n"), *(file.local for file in files)]
    found.tracking = {
        "files": "\n".join(dict.fromkeys(filter(None, listed))),
        "paths": format_paths(files, target.commit),
    }
    return found


def _selection_notes(
    upstream: Upstream,
    before: Sequence[SelectedFile],
    files: Sequence[SelectedFile],
    target: ResolvedRef,
    chosen: Mapping[str, str],
) -> Iterator[NamedNote]:
    paths = {file.path for file in before}
    for file in files:
        if file.commit != target.commit:
            text = f"{file.local} is unchanged: it was copied at a version after {target.ref}"
            yield NamedNote(Note.FILE_IS_AHEAD, printable(text))
            continue
        release_notes = []
        for old in before:
            is_same = old.path == file.path if file.path in paths else old.local == file.local
            if is_same:
                release_notes += _release_path_notes(upstream, old, file.path, target, chosen)
        yield from release_notes
        if file.path not in paths and not release_notes:
            text = f"upstream moved the source of {file.local} to {file.path}"
            yield _move_note(text, file.path, chosen)


def _extra_files_to_track(
    upstream: Upstream,
    lock: LockSection,
    commit: str,
    files: Sequence[SelectedFile],
    sides: Sides[Tree],
    version: NextVersion,
    adopt: AdoptCommand,
) -> list[SelectedFile]:
    """Add the findings about the folder's other files to `version`, and return those to track."""
    from pkgupdate.planning.tracking.untracked_files import untracked_files

    def folder_tree(at: str, path: str) -> Tree:
        upstream.cache_commits([at], path)
        with suppress(UpstreamError):
            if (tree := CommitTree(upstream, at, path)).entries:
                return tree
        return EMPTY_TREE

    prefix = f"{version.path.rstrip('/')}/"
    old, new = (
        folder_tree(lock.commit, normalize_directory(lock.directory)),
        folder_tree(commit, version.path),
    )
    tracked = {file.path.removeprefix(prefix) for file in files}
    found = untracked_files(sides, old, new, tracked, lambda name: adopt(name, prefix + name))
    version.notes += found.notes
    version.warnings += found.warnings
    return [SelectedFile(name, prefix + name, commit) for name in found.added]
