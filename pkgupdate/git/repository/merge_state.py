"""Read the trees of a merge, find the packages that it touches, and name its sides."""

from collections.abc import Iterator, Mapping, Set
from dataclasses import dataclass, field, replace
from functools import cache, partial

from pkgupdate.git.repository.git_state import (
    has_mail_conflicted,
    is_applying_mail,
    read_state_file,
    rebase_folder,
)
from pkgupdate.git.repository.markers import GIT_SIDES
from pkgupdate.git.repository.merge_commits import MergeCommits, Operation, Replay, merge_to_resolve
from pkgupdate.git.repository.moved_packages import follow_moves, is_changed_in_place
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.stashes import cleanly_applied_stash
from pkgupdate.git.repository.trees import GitTree, differing_paths, index_tree, tree_of_commit
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import is_below
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import PackageSite, site_among


@dataclass(frozen=True, slots=True)
class MergeState:
    """The trees of `commits`, and the index.

    replays: also those of a cleanly applied stash.
    former_folders: of the packages that one branch moved. All sides have them in the new folder.
    moved_and_changed: those of these packages that the other branch changed.
    """

    commits: MergeCommits
    index: GitTree
    base: GitTree
    ours: GitTree
    theirs: tuple[GitTree, ...]
    start: GitTree | None = None
    replays: Mapping[Replay, Sides[GitTree]] = field(default_factory=dict)
    former_folders: Mapping[str, str] = field(default_factory=dict)
    moved_and_changed: Set[str] = frozenset()

    @classmethod
    def read(cls, git: Git, commits: MergeCommits) -> MergeState:
        """List the files of each tree."""
        tree = cache(partial(tree_of_commit, git))
        may_follow_stash = commits.is_committed or not commits.theirs
        stash = cleanly_applied_stash(git) if may_follow_stash else None
        stashed = Replay(f"{stash}^", stash, "HEAD", is_stash=True) if stash else None
        replays = {
            replay: Sides(replay.base, replay.theirs, replay.ours).map(tree)
            for replay in filter(None, (commits.replay, stashed))
        }
        # A cherry-pick that has stopped may have committed earlier picks.
        first = commits.replay.ours if commits.replay else commits.start
        start = tree(first) if first else None
        base, ours, theirs = tree(commits.base), tree(commits.ours), [*map(tree, commits.theirs)]
        state = cls(commits, index_tree(git), base, ours, tuple(theirs), start, replays)
        return state._with_moves_followed()

    def _with_moves_followed(self) -> MergeState:
        if not (sides := self.sides):
            return self
        (base, theirs, ours), former_folders = follow_moves(sides)
        changed = {new for new, old in former_folders.items() if is_changed_in_place(old, sides)}
        return replace(
            self,
            base=base,
            ours=ours,
            theirs=(theirs, *self.theirs[1:]),
            former_folders=former_folders,
            moved_and_changed=changed,
        )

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
        """The base, theirs and ours, if Git is known to have merged exactly these."""
        is_known = self.commits.has_known_sides
        return Sides(self.base, self.theirs[0], self.ours) if is_known else None

    def sides_of(self, package: str) -> Sides[GitTree] | None:
        """Return `sides`, unless several merge bases have different versions of a package."""
        folder = site_among(package, self.ours.entries).folder
        is_disputed = any(is_below(path, folder) for path in self.commits.paths_without_base)
        return None if is_disputed else self.sides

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
        if package in self.moved_and_changed:
            return True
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
        case Operation.UNKNOWN if is_applying_mail(git) and not is_empty:
            return "git am --continue"
        # A patch that did not apply at all also stages nothing, but must not be skipped.
        case Operation.UNKNOWN if has_mail_conflicted(git):
            return "git am --skip"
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
