"""Read the merge in progress in a repository, and find the packages that it touches."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from pkgupdate.git.markers import GIT_SIDES
from pkgupdate.git.process import Git
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.ownership import sharing_packages, without_neighbours
from pkgupdate.package.tree import FileEntry, FileKind, Tree
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import PackageSite, site_among, site_of_kptfile
from pkgupdate.util.regex import regex

TRACES = ("MERGE_MSG", "SQUASH_MSG", "REBASE_HEAD", "AUTO_MERGE")
"""The state files and refs that any kind of merge leaves until the next commit."""

NEW_MARKERS = ("diff", "--cached", "--quiet", "--text", "--no-textconv", "-G^<<<")
"""A Git command that fails if conflict markers are staged.

It overrides display attributes such as `-diff` and `diff=sops`.
"""

_CONTINUE_COMMANDS = {
    "MERGE_HEAD": "git commit --no-edit",
    "REBASE_HEAD": "git rebase --continue",
    "CHERRY_PICK_HEAD": "git cherry-pick --continue",
    "REVERT_HEAD": "git revert --continue",
}
"""The command that continues each operation. Order matters: a rebase also sets CHERRY_PICK_HEAD."""

_GITHEAD = regex(r"GITHEAD_([0-9a-f]{40,64})")
_SQUASHED = regex(r"^commit ([0-9a-f]{40,64})$", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class MergeState:
    """The trees of a merge: the index, the merge base and both sides.

    `theirs` has several trees in an octopus merge. It is empty, and `base` equals `ours`, if Git
    does not record what was merged (`cherry-pick --no-commit`, `revert`, `stash pop`).
    """

    index: GitTree
    base: GitTree
    ours: GitTree
    theirs: tuple[GitTree, ...]

    def touched_paths(self) -> set[str]:
        """Return the paths that the merge changed, or should have changed, on our side."""
        paths = _differing_paths(self.ours, self.index)
        for side in self.theirs:
            paths |= _differing_paths(self.base, side)
        return paths

    def touched_packages(self) -> dict[str, set[str]]:
        """Map the address of each touched package to the directories of its subpackages."""
        trees = (self.index, self.base, self.ours, *self.theirs)
        known = package_directories(path for tree in trees for path in tree.entries)
        touched = self.touched_paths()
        sites = {site for tree in trees for site in tree.sharing_packages_with(touched)}
        folders = {containing_package(path, known) for path in touched}
        sites |= {PackageSite(folder) for folder in folders if folder is not None}
        return {
            site.address: {k for k in known if k != site.folder and is_subdirectory(k, site.folder)}
            for site in sorted(sites)
        }


def read_merge_state(git: Git) -> MergeState | None:
    """Return the merge that is about to be committed, if there is one."""
    if git.run("rev-parse", "-q", "--verify", "HEAD").status:
        return None
    merged = _merge_base_and_heads(git)
    if merged is None:
        return None
    base, heads = merged
    return MergeState(
        index_tree(git),
        tree_of_commit(git, base),
        tree_of_commit(git, "HEAD"),
        tuple(tree_of_commit(git, head) for head in heads),
    )


def commits_being_merged(git: Git) -> Sides[str] | None:
    """Return the base, theirs and ours of the two-sided merge, pick or revert in progress."""
    base, heads = _merge_base_and_heads(git) or ("", [])
    if not heads and (reverted := _resolve_ref(git, "REVERT_HEAD")):
        base, heads = reverted, [_resolve_ref(git, f"{reverted}^")]
    return Sides(base, heads[0], "HEAD") if base and len(heads) == 1 and heads[0] else None


def continue_command(git: Git) -> str:
    """Return the command to run after resolving; empty if none is needed, as after `stash pop`."""
    return next(
        (command for ref, command in _CONTINUE_COMMANDS.items() if has_state_file_or_ref(git, ref)),
        "",
    )


def git_side_names(git: Git) -> Sides[str]:
    """Map original, upstream and local to Git's base, theirs and ours.

    Local is always the user's own work. A rebase replays that work onto the other branch, so Git
    calls it `theirs` (see `--merge` in git-rebase(1)). A merge, cherry-pick or revert made during a
    paused rebase has the usual sides.
    """
    picked = _resolve_ref(git, "REBASE_HEAD")
    others = [_resolve_ref(git, ref) for ref in ("MERGE_HEAD", "CHERRY_PICK_HEAD", "REVERT_HEAD")]
    if picked and not {*others} - {"", picked}:
        return GIT_SIDES._replace(upstream=GIT_SIDES.local, local=GIT_SIDES.upstream)
    return GIT_SIDES


def branch_names(git: Git) -> Sides[str]:
    """Return what the user calls the sides of the merge in progress. See `git_side_names`."""
    if git_side_names(git) == GIT_SIDES:
        local = git.run("symbolic-ref", "-q", "--short", "HEAD").text or "HEAD"
        _, heads = _merge_base_and_heads(git) or ("", [])
        other = _name_of_commit(git, heads[0]) if len(heads) == 1 else "incoming"
    else:
        is_applying = _read_git_state_file(git, "rebase-apply/onto")
        folder = "rebase-apply" if is_applying else "rebase-merge"
        branch = _read_git_state_file(git, f"{folder}/head-name").strip()
        local = branch.removeprefix("refs/heads/") if branch.startswith("refs/") else "your commit"
        onto = _read_git_state_file(git, f"{folder}/onto").strip()
        other = _name_of_commit(git, onto) if onto else "HEAD"
    return Sides("original", printable(other), printable(local))


def _name_of_commit(git: Git, commit: str) -> str:
    """Return a branch or tag at a commit, preferably the one being merged, or else its id."""
    options = (f"--points-at={commit}", "--format=%(refname:short)")
    refs = git.run("for-each-ref", *options, "refs/heads", "refs/remotes", "refs/tags").text.split()
    title = _read_git_state_file(git, "MERGE_MSG").partition("\n")[0]
    return max(refs, key=lambda ref: f"'{ref}'" in title, default=commit[:7])


def describe_sides(names: Sides[str]) -> str:
    """Explain to the user which branch is local and which is upstream."""
    return f"local is {names.local}, upstream is {names.upstream}"


def package_directories(paths: Iterable[str]) -> set[str]:
    """Return the directories (`""` for the root) that contain a Kptfile."""
    return {p.rpartition("/")[0] for p in paths if is_kptfile(p)}


def containing_package(path: str, packages: set[str]) -> str | None:
    """Return the innermost package that contains a file, if any."""
    return next((parent for parent in _parent_directories(path) if parent in packages), None)


def is_subdirectory(directory: str, outer: str) -> bool:
    """Return whether a directory is inside `outer`, at any depth."""
    return not outer or directory.startswith(outer + "/")


def _parent_directories(path: str) -> Iterator[str]:
    while path:
        path = path.rpartition("/")[0]
        yield path


def _merge_base_and_heads(git: Git) -> tuple[str, list[str]] | None:
    """Return the merge base and the commits being merged, as far as Git records them.

    During `pre-merge-commit`, MERGE_HEAD does not exist yet; GITHEAD_* variables name the commits.
    """
    heads = (
        _read_git_state_file(git, "MERGE_HEAD").split()
        or _SQUASHED.findall(_read_git_state_file(git, "SQUASH_MSG"))[:1]
    )
    heads = heads or sorted(match[1] for match in map(_GITHEAD.fullmatch, os.environ) if match)
    if heads:
        return git.run("merge-base", "HEAD", heads[0]).text.partition("\n")[0], heads
    for name in ("CHERRY_PICK_HEAD", "REBASE_HEAD"):
        if picked := _resolve_ref(git, name):
            return git.run("rev-parse", "-q", "--verify", f"{picked}^").text, [picked]
    if any(has_state_file_or_ref(git, trace) for trace in TRACES) or git.run(*NEW_MARKERS).status:
        return "HEAD", []
    return None


def _resolve_ref(git: Git, ref: str) -> str:
    return git.run("rev-parse", "-q", "--verify", ref).text


def has_state_file_or_ref(git: Git, trace: str) -> bool:
    """Return whether Git has a state file or a ref of this name."""
    return (
        bool(_read_git_state_file(git, trace))
        or not git.run("rev-parse", "-q", "--verify", trace).status
    )


def _read_git_state_file(git: Git, name: str) -> str:
    """Read a file in the Git directory; empty if it does not exist."""
    path = (git.directory or Path()) / git.run_checked("rev-parse", "--git-path", name).text
    return path.read_text("utf-8", "replace") if path.is_file() else ""


def _differing_paths(before: GitTree, after: GitTree) -> set[str]:
    paths = before.entries.keys() | after.entries.keys()
    return {path for path in paths if before.entries.get(path) != after.entries.get(path)}


_KINDS = {
    "100644": FileKind.FILE,
    "100755": FileKind.EXEC,
    "120000": FileKind.LINK,
    "160000": FileKind.SUBMODULE,
}


class GitTree:
    """Files by path, with contents that are read from the object store when first needed.

    Contents are read for the whole tree at once, in one process.
    """

    def __init__(self, git: Git, entries: Mapping[str, FileEntry]) -> None:
        self._git_section = git
        self._entries = entries
        self._blobs: dict[str, bytes] | None = None

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path."""
        return self._entries

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        if self._blobs is None:
            wanted = {e.oid for e in self._entries.values() if e.kind is not FileKind.SUBMODULE}
            self._blobs = self._git_section.read_blobs(sorted(wanted))
        return self._blobs[self._entries[path].oid]

    def sharing_packages_with(self, paths: set[str]) -> list[PackageSite]:
        """Return the packages with a file as their address that have one of these files."""
        kptfiles = {path: entry for path, entry in self._entries.items() if site_of_kptfile(path)}
        packages = sharing_packages(GitTree(self._git_section, kptfiles))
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
            self._git_section,
            {
                site.stored_name(path[len(start) :]): entry
                for path, entry in self._entries.items()
                if path.startswith(start) and not path.startswith(left_out)
            },
        )


def index_tree(git: Git) -> GitTree:
    """Return the staged files, excluding unmerged paths."""
    entries = {}
    for line in git.run_checked("ls-files", "-s", "-z").output_names:
        about, _, path = line.partition("\t")
        mode, oid, stage = about.split(" ")
        if stage == "0" and mode in _KINDS:
            entries[path] = FileEntry(_KINDS[mode], oid)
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
        if mode in _KINDS:
            entries[path] = FileEntry(_KINDS[mode], oid)
    return GitTree(git, entries)
