"""The job's checkout, and its update branches on `origin`."""

from __future__ import annotations

import re
from collections.abc import Sequence
from hashlib import sha256
from typing import Final

from pkgupdate.bot.hosts.commands import last_lines, run_command
from pkgupdate.bot.runner import branch_of_job
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.process import Git
from pkgupdate.kptfile import KPTFILE
from pkgupdate.util.lines import plain_lines

_FETCH_FLAGS: Final = ("--quiet", "--no-tags", "--no-recurse-submodules")
_AUTHOR: Final = {"user.name": "pkgupdate", "user.email": "pkgupdate@users.noreply.github.com"}


def _git(*words: str) -> str:
    return Git().run_checked(*words).text


def _git_or_empty(*words: str) -> str:
    return Git().run(*words).text


def _ask_origin(*words: str) -> str:
    failed, output = run_command(["git", *words])
    if failed:
        code = "push-refused" if words[0] == "push" else "git-failed"
        hint = "check the job's permissions and the server's branch protection rules"
        raise PkgUpdateError(code, f"git {words[0]} failed", why=last_lines(output), hint=hint)
    return output.strip()


def head_commit() -> str:
    """Return the commit that is checked out."""
    return _git("rev-parse", "HEAD")


def head_subject() -> str:
    """Return the subject of the commit that is checked out."""
    return _git("log", "-1", "--format=%s")


def drop_commits_after(commit: str) -> None:
    """Take the job's own commits off the current branch. Uncommitted files are kept."""
    _git("reset", "--quiet", "--keep", commit)


def branch_suffix(folder: str, folders: Sequence[str]) -> str:
    """Return a branch name for a folder that differs from those of the other `folders`."""
    name = re.sub(r"[^A-Za-z0-9_-]+", "-", folder).strip("-") or "root"
    same = {other for other in (folder, *folders) if other.replace("/", "-") == name}
    is_unique = name == folder or same == {folder}
    return name if is_unique else f"{name}-{sha256(folder.encode()).hexdigest()[:6]}"


def package_folders() -> list[str]:
    """Return the folders of all tracked packages."""
    kptfiles = _git("ls-files", "-z", "--", f"*/{KPTFILE}").split("\0")
    return [path.rpartition("/")[0] for path in kptfiles]


class JobCheckout:
    """The commit that updates start from, and the branch that they target (empty: the default).

    A step leaves its last branch checked out, for later steps to test. The branch's configuration
    records where it started, so that the next update step in the job can go back.
    """

    def __init__(self, branch: str) -> None:
        current = _git_or_empty("branch", "--show-current")
        recorded = _git_or_empty("config", f"branch.{current}.pkgupdateStart")
        start, _, base = recorded.partition(" ")
        self._continues = bool(branch) and current == branch
        if start and not self._continues:
            _git("switch", "--quiet", "--detach", start)
        self.base = base if start else current or branch_of_job()
        self.start = _git_or_empty("rev-parse", "--verify", "--quiet", "HEAD")

    @property
    def has_other_commits(self) -> bool:
        """Whether a pull request would also bring commits that this step did not check."""
        pushed = _git_or_empty("rev-parse", "--verify", "--quiet", f"origin/{self.base or 'HEAD'}")
        is_ahead = bool(pushed) and bool(_git("rev-list", "-1", self.start, f"^{pushed}"))
        # Without a branch on either side, nothing shows what the job's tag adds.
        return self._continues or is_ahead or not (self.base or pushed)

    def start_branch(self, branch: str) -> None:
        """Check out a branch at the start, replacing any local one of that name."""
        for key, value in _AUTHOR.items():
            if not _git_or_empty("config", key):
                _git("config", key, value)
        _git("switch", "--quiet", "--force-create", branch, self.start)
        if branch != self.base and not self._continues:
            _git("config", f"branch.{branch}.pkgupdateStart", f"{self.start} {self.base}")


class RemoteBranch:
    """A branch on `origin`, compared with the commits from `start` to HEAD."""

    def __init__(self, name: str, start: str) -> None:
        self._ref, self._start = f"refs/heads/{name}", start
        self.commit = ""
        if _ask_origin("ls-remote", "origin", self._ref):
            _ask_origin("fetch", *_FETCH_FLAGS, "origin", self._ref)
            self.commit = _git("rev-parse", "FETCH_HEAD")

    @property
    def has_same_files(self) -> bool:
        """Whether it has exactly the files of HEAD."""
        return bool(self.commit) and not _changes(self.commit, "HEAD")

    @property
    def has_same_changes(self) -> bool:
        """Whether it makes the same changes to the same files, perhaps on an older base."""
        steps = _git("rev-list", "--count", f"{self._start}..HEAD")
        base = _git_or_empty("rev-parse", "--verify", "--quiet", f"{self.commit}~{steps}")
        if not (self.commit and base):
            return False
        if _changes(base, self.commit) != _changes(self._start, "HEAD"):
            return False
        # If that base has commits of its own, the branch brings more than these changes.
        self._fetch_history()
        return not _git("rev-list", "-1", base, f"^{self._start}")

    @property
    def has_reviewer_commit(self) -> bool:
        """Whether someone else committed to it, and it is not merged."""
        if not self.commit:
            return False
        # After a squash merge, only the locks show that the branch was merged.
        if self._changed_kptfiles("HEAD").isdisjoint(self._changed_kptfiles(self.commit)):
            return False
        # The last commit may be a job's, such as a formatter's on top of a reviewer's.
        self._fetch_history()
        own = _committer("HEAD")
        by_job = ("--fixed-strings", f"--committer=<{own}>")
        last_update = _git("rev-list", "-1", *by_job, self.commit, "--", f"*{KPTFILE}")
        later = (self.commit, "--not", self._start, last_update or self._start)
        committers = plain_lines(_git("log", "--format=%ce", *later, "--"))
        return bool(set(committers) - {own})

    def _fetch_history(self) -> None:
        if _git("rev-parse", "--is-shallow-repository") == "true":
            _ask_origin("fetch", *_FETCH_FLAGS, "--unshallow", "origin", self._ref)

    def _changed_kptfiles(self, tip: str) -> set[str]:
        names = _git("diff", "--name-only", self._start, tip, "--", f"*{KPTFILE}")
        return set(plain_lines(names))

    def push(self) -> None:
        """Replace it with HEAD, unless someone has pushed since it was fetched."""
        lease = f"--force-with-lease={self._ref}:{self.commit}"
        _ask_origin("push", "--quiet", lease, "origin", f"HEAD:{self._ref}")


def _changes(old: str, new: str) -> str:
    return _git("diff-tree", "-r", "--no-renames", old, new)


def _committer(commit: str) -> str:
    return _git("log", "-1", "--format=%ce", commit, "--")
