"""The job's checkout, and its update branches on `origin`."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from hashlib import sha256
from typing import Final

from pkgupdate.bot import seal
from pkgupdate.bot.hosts.commands import last_lines, run_command
from pkgupdate.bot.runner import branch_of_job
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.process import Git
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.secrets.printable import printable
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.regex import regex

_FETCH_FLAGS: Final = ("--quiet", "--no-tags", "--no-recurse-submodules")
_AUTHOR: Final = {"user.name": "pkgupdate", "user.email": "pkgupdate@users.noreply.github.com"}
_IDENTITY: Final = regex(r"^(author|committer) (.*) <(.*)> (\d+ [-+]\d+)$", re.MULTILINE)
_UPDATE_MESSAGE: Final = regex(r"^(?:Update .* → .*\)|Upstream-Commit: \w+)$", re.MULTILINE)
"""A line that every update commit has, also those of releases whose jobs did not seal."""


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


def package_folders(commit: str) -> list[str]:
    """Return the folders of a commit's packages; empty for the root."""
    paths = _git("ls-tree", "-r", "-z", "--name-only", "--full-tree", commit).split("\0")
    return [path.rpartition("/")[0] for path in paths if is_kptfile(path)]


class JobCheckout:
    """The commit that updates start from, and the branch that they target (empty: the default).

    A step leaves its last branch checked out, for later steps to test. The branch's configuration
    records where it started, so that the next update step in the job can go back.
    """

    def __init__(self, branch: str) -> None:
        current = _git_or_empty("branch", "--show-current")
        recorded = _git_or_empty("config", f"branch.{current}.pkgupdateStart")
        start, _, base = recorded.partition(" ")
        self.continues = bool(branch) and current == branch
        if start and not self.continues:
            _git("switch", "--quiet", "--detach", start)
        self.base = base if start else current or branch_of_job()
        self.start = _git_or_empty("rev-parse", "--verify", "--quiet", "HEAD")
        for key, value in _AUTHOR.items():
            if branch and not _git_or_empty("config", key):
                _git("config", key, value)

    @property
    def has_other_commits(self) -> bool:
        """Whether a pull request would also bring commits that this step did not check."""
        pushed = _git_or_empty("rev-parse", "--verify", "--quiet", f"origin/{self.base or 'HEAD'}")
        is_ahead = bool(pushed) and bool(_git("rev-list", "-1", self.start, f"^{pushed}"))
        # Without a branch on either side, nothing shows what the job's tag adds.
        return self.continues or is_ahead or not (self.base or pushed)

    def start_branch(self, branch: str) -> None:
        """Check out a branch at the start, replacing any local one of that name."""
        _git("switch", "--quiet", "--force-create", branch, self.start)
        if branch != self.base and not self.continues:
            _git("config", f"branch.{branch}.pkgupdateStart", f"{self.start} {self.base}")

    def seal_head(self, package: str, version: str) -> str:
        """Replace the last commit with a sealed one, and return that."""
        commits = _CheckoutCommits()
        headers, message = commits.read_commit_message("HEAD")
        purpose = seal.RequestPurpose(*map(printable, (package, self.base, version)))
        plan = seal.changes_id(commits, self.start, "HEAD")
        sealed = seal.with_seal(headers, seal.with_trailers(message, purpose, plan))
        identity = {
            f"GIT_{role.upper()}_{part}": value
            for role, name, email, date in _IDENTITY.findall(headers)
            for part, value in (("NAME", name), ("EMAIL", email), ("DATE", f"@{date}"))
        }
        signs = _git_or_empty("config", "--type=bool", "commit.gpgSign") == "true"
        words = ["-c", "i18n.commitEncoding=UTF-8", "commit-tree", *["-S"] * signs]
        words += ["-p", "HEAD^", "HEAD^{tree}"]
        text = sealed.encode("utf-8", "surrogateescape")
        commit = Git(env=identity).run_checked(*words, stdin=text, seconds=None).text
        _git("reset", "--quiet", "--soft", commit)
        return commit


class _CheckoutCommits:
    """Implements `seal.Commits`. ref: the branch whose history a shallow checkout fetches."""

    def __init__(self, ref: str = "HEAD") -> None:
        self._ref = ref

    def read_commit_message(self, commit: str) -> tuple[str, str]:
        content = Git().run_checked("cat-file", "commit", commit).stdout
        headers, _, message = content.decode("utf-8", "surrogateescape").partition("\n\n")
        return headers, message

    def merge_base(self, one: str, other: str) -> str:
        if _git("rev-parse", "--is-shallow-repository") == "true":
            _ask_origin("fetch", *_FETCH_FLAGS, "--unshallow", "origin", self._ref)
        return _git_or_empty("merge-base", one, other)

    def fetch_trees(self, commits: Iterable[str]) -> None:
        """A checkout has them, or Git fetches them on demand."""

    def run_query(self, *args: str) -> str:
        return _git("--literal-pathspecs", *args)


class RemoteBranch:
    """A branch on `origin`, as it was when it was fetched. start: the job's commit."""

    def __init__(self, name: str, start: str) -> None:
        self._ref, self._start = f"refs/heads/{name}", start
        self._commits = _CheckoutCommits(self._ref)
        self.commit = ""
        if _ask_origin("ls-remote", "origin", self._ref):
            _ask_origin("fetch", *_FETCH_FLAGS, "origin", self._ref)
            self.commit = _git("rev-parse", "FETCH_HEAD")

    def has_files_of(self, commit: str) -> bool:
        """Return whether it has exactly the files of a commit."""
        return bool(self.commit) and not _git("diff-tree", "-r", self.commit, commit)

    def has_changes_of(self, commit: str) -> bool:
        """Return whether it makes the same changes as a commit, perhaps on an older base."""
        return bool(self.commit) and seal.makes_same_changes(
            self._commits, self.commit, commit, self._start
        )

    def has_foreign_commits(self) -> bool:
        """Return whether it has commits that we did not make, and that the job's commit lacks."""
        if not self.commit:
            return False
        tip = seal.before_branch_updates(self._commits, self.commit, self._start)
        trailers = seal.read_seal(*self._commits.read_commit_message(tip))
        if trailers and trailers.is_intact:
            return False
        base = self._commits.merge_base(self._start, tip)
        if base == tip:
            return False
        if trailers:  # a host's "Rebase" breaks the seal, but keeps the changes
            return not base or seal.changes_id(self._commits, base, tip) != trailers.plan
        return not self._is_from_earlier_release(tip)

    def _is_from_earlier_release(self, tip: str) -> bool:
        """Before 0.5, a job's branch had no seal: it ends in an update, and all is the job's."""
        _, message = self._commits.read_commit_message(tip)
        commits = (tip, "--not", self._start, "--")
        if not _UPDATE_MESSAGE.search(message) or _git(
            "rev-list", "--grep=^Pkgupdate-Seal: ", *commits
        ):
            return False
        own = _git("var", "GIT_COMMITTER_IDENT").partition("<")[2].partition(">")[0]
        return set(plain_lines(_git("log", "--format=%ce", *commits))) == {own}

    def was_squashed(self, commit: str) -> bool:
        """Return whether the job's commit has its version of each Kptfile that `commit` changes."""
        return self._changed_kptfiles(commit).isdisjoint(self._changed_kptfiles(self.commit))

    def _changed_kptfiles(self, tip: str) -> set[str]:
        names = _git("diff", "--name-only", self._start, tip, "--", f"*{KPTFILE}")
        return set(plain_lines(names))

    def push(self, commit: str) -> None:
        """Replace it with a commit, unless someone has pushed since it was fetched."""
        lease = f"--force-with-lease={self._ref}:{self.commit}"
        _ask_origin("push", "--quiet", lease, "origin", f"{commit}:{self._ref}")
