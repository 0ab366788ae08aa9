"""The merge that is going on in a repository, and the packages it touches."""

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
from pkgupdate.package.tree import FileEntry, FileKind
from pkgupdate.regex import regex

TRACES = ("MERGE_MSG", "SQUASH_MSG", "REBASE_HEAD", "AUTO_MERGE")
"""What a merge of whatever kind leaves in Git's folder until the next commit: files, or refs."""

NEW_MARKERS = ("diff", "--cached", "--quiet", "--text", "--no-textconv", "-G^<<<")
"""The git command that fails if conflict markers were staged, wherever they come from.

Attributes such as `-diff` and `diff=sops` are about what people see.
"""

_GO_ON = {
    "MERGE_HEAD": "git commit --no-edit",
    "REBASE_HEAD": "git rebase --continue",
    "CHERRY_PICK_HEAD": "git cherry-pick --continue",
    "REVERT_HEAD": "git revert --continue",
}
"""What ends the work that has left this ref. A rebase also leaves that of a pick."""

_GITHEAD = regex(r"GITHEAD_([0-9a-f]{40,64})")
_SQUASHED = regex(r"^commit ([0-9a-f]{40,64})$", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class MergeState:
    """Trees of a merge: what is staged, the common base, and both sides.

    theirs holds more than one tree in a merge of several branches at once, and none where Git does
    not tell what was merged (`cherry-pick --no-commit`, `revert`, `stash pop`); base is ours then.
    """

    index: GitTree
    base: GitTree
    ours: GitTree
    theirs: tuple[GitTree, ...]

    def touched(self) -> set[str]:
        """The paths that the merge brought, or should have brought, to our side."""
        paths = _differing(self.ours, self.index)
        for side in self.theirs:
            paths |= _differing(self.base, side)
        return paths

    def packages(self) -> dict[str, set[str]]:
        """The directories of the touched packages, each with the packages inside it."""
        trees = (self.index, self.base, self.ours, *self.theirs)
        known = package_directories(path for tree in trees for path in tree.entries)
        found = {directory_of(path, known) for path in self.touched()} - {None}
        return {
            directory: {k for k in known if k != directory and is_below(k, directory)}
            for directory in sorted(d for d in found if d is not None)
        }


def read_merge_state(git: Git) -> MergeState | None:
    """The merge, of whatever kind, whose result is about to be committed; None if there is none."""
    if git.run("rev-parse", "-q", "--verify", "HEAD").status:
        return None
    merged = _merged(git)
    if merged is None:
        return None
    base, heads = merged
    return MergeState(
        index_tree(git),
        commit_tree(git, base),
        commit_tree(git, "HEAD"),
        tuple(commit_tree(git, head) for head in heads),
    )


def how_to_go_on(git: Git) -> str:
    """The command for when all is decided; empty where Git waits for none, as after `stash pop`."""
    return next((command for ref, command in _GO_ON.items() if is_present(git, ref)), "")


def names_of_sides(git: Git) -> Sides[str]:
    """What Git calls the versions of a file that has a conflict, by what they are to a person.

    Local is the person's own work. A rebase starts from the other branch and picks the person's
    commits one by one, so these are `theirs` (git-rebase(1), on `--merge`). A merge, pick or revert
    that somebody makes while a rebase waits is one like any other.
    """
    picked = _commit_of(git, "REBASE_HEAD")
    others = [_commit_of(git, ref) for ref in ("MERGE_HEAD", "CHERRY_PICK_HEAD", "REVERT_HEAD")]
    if picked and not {*others} - {"", picked}:
        return GIT_SIDES._replace(upstream=GIT_SIDES.local, local=GIT_SIDES.upstream)
    return GIT_SIDES


def about_sides(names: Sides[str]) -> str:
    """What is local and what is upstream in a conflict, for people."""
    if names == GIT_SIDES:
        return "local is the branch that you are on, upstream is what comes into it"
    return "local is your commit, upstream is what it is rebased onto"


def package_directories(paths: Iterable[str]) -> set[str]:
    """The directories (`""` for the root) that hold a Kptfile."""
    return {p.rpartition("/")[0] for p in paths if is_kptfile(p)}


def directory_of(path: str, packages: set[str]) -> str | None:
    """The innermost package around a file; None if it is in none."""
    return next((parent for parent in _parents(path) if parent in packages), None)


def is_below(directory: str, outer: str) -> bool:
    """Is a directory inside another one, at any depth?"""
    return not outer or directory.startswith(outer + "/")


def _parents(path: str) -> Iterator[str]:
    while path:
        path = path.rpartition("/")[0]
        yield path


def _merged(git: Git) -> tuple[str, list[str]] | None:
    """The common base and the commits being merged, none if Git does not tell them.

    While the hook of a merge runs, Git has not written MERGE_HEAD yet; it names the commits in its
    own environment.
    """
    heads = _read(git, "MERGE_HEAD").split() or _SQUASHED.findall(_read(git, "SQUASH_MSG"))[:1]
    heads = heads or sorted(match[1] for match in map(_GITHEAD.fullmatch, os.environ) if match)
    if heads:
        return git.run("merge-base", "HEAD", heads[0]).text.partition("\n")[0], heads
    for name in ("CHERRY_PICK_HEAD", "REBASE_HEAD"):
        if picked := _commit_of(git, name):
            return git.run("rev-parse", "-q", "--verify", f"{picked}^").text, [picked]
    if any(is_present(git, trace) for trace in TRACES) or git.run(*NEW_MARKERS).status:
        return "HEAD", []
    return None


def _commit_of(git: Git, ref: str) -> str:
    return git.run("rev-parse", "-q", "--verify", ref).text


def is_present(git: Git, trace: str) -> bool:
    """Return whether Git has a state file or a ref of this name."""
    return bool(_read(git, trace)) or not git.run("rev-parse", "-q", "--verify", trace).status


def _read(git: Git, name: str) -> str:
    """A file in Git's folder, empty if it is not there."""
    path = (git.directory or Path()) / git.need("rev-parse", "--git-path", name).text
    return path.read_text("utf-8", "replace") if path.is_file() else ""


def _differing(before: GitTree, after: GitTree) -> set[str]:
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
        self._git = git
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
            self._blobs = self._git.read_blobs(sorted(wanted))
        return self._blobs[self._entries[path].oid]

    def below(self, directory: str, *, without: Iterable[str] = ()) -> GitTree:
        """The files of a directory, by their paths in it; `without` directories inside it."""
        start = f"{directory}/" if directory else ""
        left_out = tuple(f"{inner}/" for inner in without)
        return GitTree(
            self._git,
            {
                path[len(start) :]: entry
                for path, entry in self._entries.items()
                if path.startswith(start) and not path.startswith(left_out)
            },
        )


def index_tree(git: Git) -> GitTree:
    """What is staged. Files that are not merged yet are left out."""
    entries = {}
    for line in git.need("ls-files", "-s", "-z").names:
        about, _, path = line.partition("\t")
        mode, oid, stage = about.split(" ")
        if stage == "0" and mode in _KINDS:
            entries[path] = FileEntry(_KINDS[mode], oid)
    return GitTree(git, entries)


def commit_tree(git: Git, commit: str) -> GitTree:
    """The files of a commit; none if `commit` is empty."""
    entries = {}
    listing = git.need("ls-tree", "-r", "-z", "--full-tree", commit).names if commit else []
    for line in listing:
        about, _, path = line.partition("\t")
        mode, _, oid = about.split(" ")
        if mode in _KINDS:
            entries[path] = FileEntry(_KINDS[mode], oid)
    return GitTree(git, entries)
