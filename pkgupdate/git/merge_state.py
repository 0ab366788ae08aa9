"""Read the trees of a merge, find the packages that it touches, and name its sides."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache, partial
from typing import Final

from pkgupdate.git.markers import GIT_SIDES
from pkgupdate.git.merge_commits import (
    MergeCommits,
    Operation,
    Replay,
    cleanly_applied_stash,
    merge_to_resolve,
    read_state_file,
    rebase_folder,
)
from pkgupdate.git.process import Git
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.ownership import sharing_packages, without_neighbours
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.tree import (
    BLOB_ID_LENGTH,
    FileEntry,
    FileKind,
    FileState,
    Tree,
    blob_id,
    read_file_state,
)
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import PackageSite, site_among, site_of_kptfile


@dataclass(frozen=True, slots=True)
class MergeState:
    """The trees of `commits`, and the index. replays: also those of a cleanly applied stash."""

    commits: MergeCommits
    index: GitTree
    base: GitTree
    ours: GitTree
    theirs: tuple[GitTree, ...]
    start: GitTree | None = None
    replays: Mapping[Replay, Sides[GitTree]] = field(default_factory=dict)

    @classmethod
    def read(cls, git: Git, commits: MergeCommits) -> MergeState:
        """List the files of each tree."""
        tree = cache(partial(tree_of_commit, git))
        may_follow_stash = commits.is_committed or not commits.theirs
        stash = cleanly_applied_stash(git) if may_follow_stash else None
        replays = {
            replay: Sides(replay.base, replay.theirs, replay.ours).map(tree)
            for replay in filter(None, (commits.replay, stash))
        }
        # A cherry-pick that has stopped may have committed earlier picks.
        first = commits.replay.ours if commits.replay else commits.start
        start = tree(first) if first else None
        base, ours, theirs = tree(commits.base), tree(commits.ours), map(tree, commits.theirs)
        return cls(commits, index_tree(git), base, ours, tuple(theirs), start, replays)

    @property
    def before(self) -> GitTree:
        """Our files before Git began."""
        return self.start or self.ours

    @property
    def first_base(self) -> GitTree:
        """The base of the first pick, or no files if that is unknown."""
        replay = self.commits.replay
        return self.replays[replay].original if replay else self.base.only(())

    @property
    def sides(self) -> Sides[GitTree] | None:
        """The base, theirs and ours, if exactly two sides are known."""
        return Sides(self.base, self.theirs[0], self.ours) if len(self.theirs) == 1 else None

    def touched_paths(self) -> set[str]:
        """Return the paths that the merge changed, or should have changed, on our side."""
        paths = differing_paths(self.before, self.index)
        for side in self.theirs:
            paths |= differing_paths(self.base, side)
        for base, theirs, _ in self.replays.values():
            paths |= differing_paths(base, theirs)
        return paths

    def is_changed_on_both_sides(self, package: str) -> bool:
        """Return whether the branches changed a package, or a subpackage, in different ways."""
        trees = (self.base, self.ours, *self.theirs)
        base, ours, *theirs = (tree.subtree(package).entries for tree in trees)
        return ours != base and any(side not in (base, ours) for side in theirs)

    def touched_packages(self) -> dict[str, set[str]]:
        """Map the address of each touched package to the directories of its subpackages."""
        trees = (self.index, self.base, self.ours, *self.theirs)
        known = {p.rpartition("/")[0] for tree in trees for p in tree.entries if is_kptfile(p)}
        touched = self.touched_paths()
        sites = {site for tree in trees for site in tree.sharing_packages_with(touched)}
        folders = {containing_package(path, known) for path in touched}
        sites |= {PackageSite(folder) for folder in folders if folder is not None}
        return {
            site.address: {k for k in known if k != site.folder and is_below(k, site.folder)}
            for site in sorted(sites)
        }


def continue_command(git: Git, commits: MergeCommits) -> str | None:
    """Return the command to run after resolving. Uncommitted work needs none."""
    is_empty = not git.run("diff", "--cached", "--quiet").status
    if commits.is_committed:
        return None if is_empty else "git commit"
    match commits.operation:
        case Operation.MERGE:
            is_empty_squash = is_empty and not read_state_file(git, "MERGE_HEAD")
            return None if is_empty_squash else "git commit --no-edit"
        case Operation.REBASE:
            # Only the default backend drops an empty commit by itself.
            must_skip = is_empty and rebase_folder(git) == "rebase-apply"
            return "git rebase --skip" if must_skip else "git rebase --continue"
        case Operation.CHERRY_PICK:
            return "git cherry-pick --skip" if is_empty else "git cherry-pick --continue"
        case Operation.REVERT:
            return "git revert --skip" if is_empty else "git revert --continue"
    return None


def git_side_names(commits: MergeCommits | None) -> Sides[str]:
    """Map original, upstream and local to Git's base, theirs and ours. Local is the user's work."""
    if commits and commits.is_own_work_theirs:
        return GIT_SIDES._replace(upstream=GIT_SIDES.local, local=GIT_SIDES.upstream)
    return GIT_SIDES


def branch_names(git: Git, commits: MergeCommits | None = None) -> Sides[str]:
    """Return what the user calls the sides of a merge. See `git_side_names`."""
    commits = commits or merge_to_resolve(git) or MergeCommits(Operation.UNKNOWN)
    branch = git.run("symbolic-ref", "-q", "--short", "HEAD").text or "HEAD"
    local, other = branch, "incoming"
    if commits.operation is Operation.STASH:
        local, other = "your changes", branch
    elif commits.operation is Operation.REBASE and commits.start:
        other = _name_of_commit(git, commits.start)
    elif commits.operation is Operation.REBASE:
        folder = rebase_folder(git)
        rebased = read_state_file(git, f"{folder}/head-name").strip()
        local = rebased.removeprefix("refs/heads/") if "/" in rebased else "your commit"
        other = _name_of_commit(git, read_state_file(git, f"{folder}/onto").strip())
    elif len(commits.theirs) == 1 and commits.operation is not Operation.REVERT:
        other = _name_of_commit(git, commits.theirs[0])
    return Sides("original", printable(other), printable(local))


def _name_of_commit(git: Git, commit: str) -> str:
    """Return a branch or tag at a commit, preferably the one being merged, or else its id."""
    options = (f"--points-at={commit}", "--format=%(refname:short)")
    refs = git.run("for-each-ref", *options, "refs/heads", "refs/remotes", "refs/tags").text.split()
    title = read_state_file(git, "MERGE_MSG").partition("\n")[0]
    return max(refs, key=lambda ref: f"'{ref}'" in title, default=commit[:7])


def describe_sides(names: Sides[str]) -> str:
    """Explain to the user which branch is local and which is upstream."""
    return f"local is {names.local}, upstream is {names.upstream}"


def containing_package(path: str, packages: set[str]) -> str | None:
    """Return the innermost package that contains a file, if any."""
    return next((parent for parent in _parent_directories(path) if parent in packages), None)


def _parent_directories(path: str) -> Iterator[str]:
    while path:
        path = path.rpartition("/")[0]
        yield path


def differing_paths(before: GitTree, after: GitTree) -> set[str]:
    """Return the files that are not the same in both trees."""
    paths = before.entries.keys() | after.entries.keys()
    return {path for path in paths if before.entries.get(path) != after.entries.get(path)}


FILE_KINDS: Final = {
    "100644": FileKind.FILE,
    "100755": FileKind.EXEC,
    "120000": FileKind.LINK,
    "160000": FileKind.SUBMODULE,
}


class GitTree:
    """Files by path, with contents that are read from the object store when first needed.

    Contents are read for the whole tree at once, in one process.
    new_blobs: the contents that the object store may lack, by id.
    """

    def __init__(
        self,
        git: Git,
        entries: Mapping[str, FileEntry],
        new_blobs: Mapping[str, bytes] | None = None,
    ) -> None:
        self._git = git
        self._entries = entries
        self._new_blobs = new_blobs or {}
        self._blobs: dict[str, bytes] | None = None

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path."""
        return self._entries

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        if (content := self._new_blobs.get(self._entries[path].oid)) is not None:
            return content
        if self._blobs is None:
            wanted = {e.oid for e in self._entries.values() if e.kind is not FileKind.SUBMODULE}
            wanted -= self._new_blobs.keys()
            self._blobs = self._git.read_blobs(sorted(wanted))
        return self._blobs[self._entries[path].oid]

    def only(self, paths: Iterable[str]) -> GitTree:
        """Return a tree of those of the files that exist, so that no others are read."""
        entries = {path: self._entries[path] for path in paths if path in self._entries}
        return GitTree(self._git, entries, self._new_blobs)

    def with_files(self, files: Mapping[str, FileState | None]) -> GitTree:
        """Return the tree with these files replaced. None deletes one."""
        entries, blobs = dict(self._entries), dict(self._new_blobs)
        id_length = next((len(entry.oid) for entry in entries.values()), BLOB_ID_LENGTH)
        for path, state in files.items():
            if state is None:
                entries.pop(path, None)
            else:
                entries[path] = FileEntry(state.kind, blob_id(state.content, id_length))
                blobs[entries[path].oid] = state.content
        return GitTree(self._git, entries, blobs)

    def with_files_of(self, other: GitTree, paths: set[str]) -> GitTree:
        """Return the tree with these files as another tree has them."""
        source = other.only(paths)
        return self.with_files({path: read_file_state(source, path) for path in paths})

    def sharing_packages_with(self, paths: set[str]) -> list[PackageSite]:
        """Return the packages with a file as their address that have one of these files."""
        packages = sharing_packages(self.only(filter(site_of_kptfile, self._entries)))
        return [site for site, own in packages if not own.isdisjoint(paths)]

    def own_files(self, package: str, inner: Iterable[str]) -> Tree:
        """Return a package without the subpackages `inner`, and without its neighbours' files."""
        return without_neighbours(self.subtree(package, without=inner))

    def subtree(self, directory: str, *, without: Iterable[str] = ()) -> GitTree:
        """Return the tree of a directory or package, excluding the directories in `without`."""
        site = site_among(directory, self._entries)
        start = site.path("")
        left_out = tuple(f"{inner}/" for inner in without)
        return GitTree(
            self._git,
            {
                site.stored_name(path[len(start) :]): entry
                for path, entry in self._entries.items()
                if path.startswith(start) and not path.startswith(left_out)
            },
            self._new_blobs,
        )


def index_tree(git: Git) -> GitTree:
    """Return the staged files, excluding unmerged paths."""
    entries = {}
    for line in git.run_checked("ls-files", "-s", "-z").output_names:
        about, _, path = line.partition("\t")
        mode, oid, stage = about.split(" ")
        if stage == "0" and mode in FILE_KINDS:
            entries[path] = FileEntry(FILE_KINDS[mode], oid)
    return GitTree(git, entries)


def tree_of_commit(git: Git, commit: str) -> GitTree:
    """Return a commit's files; an empty `commit` gives an empty tree."""
    entries = {}
    listing = (
        git.run_checked("ls-tree", "-r", "-z", "--full-tree", commit).output_names if commit else []
    )
    for line in listing:
        about, _, path = line.partition("\t")
        mode, _, oid = about.split(" ")
        if mode in FILE_KINDS:
            entries[path] = FileEntry(FILE_KINDS[mode], oid)
    return GitTree(git, entries)
