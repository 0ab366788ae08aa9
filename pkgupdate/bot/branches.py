"""The job's checkout, and its update branches on `origin`."""

import os
import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from enum import Enum, auto
from functools import cached_property
from hashlib import sha256
from pathlib import Path
from typing import Final

from pkgupdate.bot import seal
from pkgupdate.bot.changes_id import changes_id, is_changes_id
from pkgupdate.bot.configured_ci import has_checks
from pkgupdate.bot.hosts.commands import last_lines, run_command
from pkgupdate.bot.runner import branch_of_job
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.process import Git
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.planning.tracking.team_repository import FETCH_FLAGS, history_lock
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.host_tokens import token_variables
from pkgupdate.upstream.refs import parse_head
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.package_site import site_of_kptfile, site_on_disk
from pkgupdate.util.regex import regex
from pkgupdate.util.subjects import prefix_of

BRANCH_HINT: Final = (
    "--branch names a new branch for the updates, such as package-updates; "
    "their target is the branch that the job runs on"
)
_MAX_COMMITS: Final = 100
"""How far a proof of ownership is searched for."""
_ALL_COMMITS: Final = "--unshallow"
_HISTORY_STEPS: Final = ("--deepen=50", "--deepen=500", _ALL_COMMITS)
_SIMILARITY: Final = "--find-renames=80%"
"""The Kptfiles of different packages have much in common, so Git's default is too low."""
_AUTHOR: Final = {"user.name": "pkgupdate", "user.email": "pkgupdate@users.noreply.github.com"}
_IDENTITY: Final = regex(r"^(author|committer) (.*) <(.*)> (\d+ [-+]\d+)$", re.MULTILINE)
_NEEDS_WORKFLOW_PERMISSION: Final = regex(r"without `workflows?` (?:scope|permission)")
_UPDATE_MESSAGE: Final = regex(r"^(?:Update .* → .*\)|Upstream-Commit: \w+)$", re.MULTILINE)
"""A line that every update commit has, also those of releases whose jobs did not seal."""


def _git(*words: str) -> str:
    return Git().run_checked(*words).text


def _git_or_empty(*words: str) -> str:
    return Git().run(*words).text


def _ask_origin(*words: str) -> str:
    # A push or a fetch runs hooks too. A credential helper may need the variables, but then a hook
    # could get the token from that helper anyway.
    hidden = [] if _has_credential_helper() else token_variables()
    failed, output = run_command(["git", *words], without=hidden)
    if failed:
        code = "push-refused" if words[0] == "push" else "git-failed"
        why = last_lines(output)
        raise PkgUpdateError(code, f"git {words[0]} failed", why=why, hint=_hint(words[0], why))
    return output.strip()


def _has_credential_helper() -> bool:
    helpers = _git_or_empty("config", "--get-regexp", r"^(credential\..*helper|core\.askpass)$")
    return bool(helpers) or "GIT_ASKPASS" in os.environ


def _hint(command: str, output: str) -> str:
    if command != "push":
        return "check the connection to origin and the job's read access, and run the job again"
    if _NEEDS_WORKFLOW_PERMISSION.search(output):
        return (
            "the branch is older than a change of a workflow: delete the branch if its update is "
            "merged, or give the token the Workflows permission"
        )
    return "check the job's permissions and the server's branch protection rules"


def _fetch_history(ref: str, extent: str = _ALL_COMMITS) -> bool:
    """Fetch earlier commits; return False if the checkout has all of them already."""
    is_shallow = _git("rev-parse", "--is-shallow-repository") == "true"
    if is_shallow:
        _ask_origin("fetch", *FETCH_FLAGS, extent, "origin", ref)
    return is_shallow


def exists_on_origin(branch: str) -> bool:
    """Ask the server, since a job's checkout has only its own branch."""
    return bool(_ask_origin("ls-remote", "origin", f"refs/heads/{branch}"))


def branches_on_origin(prefix: str) -> dict[str, str]:
    """Return the head of each branch whose name starts with a prefix."""
    listing = _ask_origin("ls-remote", "origin", f"refs/heads/{prefix}*")
    rows = (line.split("\t") for line in plain_lines(listing))
    return {ref.removeprefix("refs/heads/"): commit for commit, ref in rows}


def commit_time(commit: str) -> int:
    """Return a commit's committer date as a Unix time."""
    return int(_git("log", "-1", "--no-show-signature", "--format=%ct", commit, "--"))


def head_commit() -> str:
    """Return the commit that is checked out."""
    return _git("rev-parse", "HEAD")


def head_subject() -> str:
    """Return the subject of the commit that is checked out."""
    return _subject("HEAD")


def _subject(commit: str) -> str:
    return _git("log", "-1", "--format=%s", commit, "--")


def drop_commits_after(commit: str) -> None:
    """Take the job's own commits off the current branch. Uncommitted files are kept."""
    _git("reset", "--quiet", "--keep", commit)


@contextmanager
def returning_to_present_branch() -> Iterator[None]:
    """Afterwards, check out again what is checked out now."""
    branch = _git_or_empty("branch", "--show-current")
    target = [branch] if branch else ["--detach", head_commit()]
    yield
    _git("switch", "--quiet", *target)


def branch_suffix(folder: str, folders: Sequence[str]) -> str:
    """Return a branch name for a folder that differs from those of the other `folders`."""
    name = re.sub(r"[^A-Za-z0-9_-]+", "-", folder).strip("-") or "root"
    same = {other for other in (folder, *folders) if other.replace("/", "-") == name}
    is_unique = name == folder or same == {folder}
    return name if is_unique else f"{name}-{sha256(folder.encode()).hexdigest()[:6]}"


def package_folders(commit: str) -> list[str]:
    """Return the addresses of a commit's packages; empty for the root."""
    paths = _git("ls-tree", "-r", "-z", "--name-only", "--full-tree", commit).split("\0")
    return [site.address for site in map(site_of_kptfile, paths) if site]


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

    @cached_property
    def default_branch(self) -> str:
        """The default branch of `origin`; empty if it has none."""
        head = parse_head(_ask_origin("ls-remote", "--symref", "origin", "HEAD").encode())
        return head[0] if head else ""

    @property
    def _base_ref(self) -> str:
        return f"refs/heads/{self.base}" if self.base else "HEAD"

    def has_ci(self) -> bool:
        """Return whether the files at the start configure checks of pull requests."""
        paths = Git().run_checked("ls-tree", "-r", "-z", "--name-only", "--full-tree", self.start)

        def read(path: str) -> bytes:
            return Git().run_checked("cat-file", "blob", f"{self.start}:{path}").stdout

        return has_checks(paths.output_names, read, self.base or self.default_branch)

    def fetch_history(self) -> None:
        """Complete a shallow checkout."""
        with history_lock(Path(_git("rev-parse", "--git-dir"))):
            _fetch_history(self._base_ref)

    def former_addresses(self, folder: str) -> list[str]:
        """Return the addresses from which a package was moved, the latest first."""
        kptfile = posixpath.normpath(site_on_disk(Path(folder)).path(KPTFILE))
        addresses, is_complete = self._trace_moves(kptfile)
        # A shallow checkout needs the commits since the package was created, and no earlier ones.
        for extent in _HISTORY_STEPS:
            if is_complete or not _fetch_history(self._base_ref, extent):
                break
            addresses, is_complete = self._trace_moves(kptfile)
        return addresses

    def _trace_moves(self, kptfile: str) -> tuple[list[str], bool]:
        """Return the former addresses, and whether the Kptfile's creation was certainly found."""
        words = ["log", "--follow", "-z", "--format=%P", "--name-status", "--diff-filter=ACR"]
        words += [_SIMILARITY, self.start, "--", f":(literal){kptfile}"]
        fields = iter(_git(*words).split("\0"))
        addresses: list[str] = []
        for parents in fields:
            # Git also follows a copy, which is another package.
            if not next(fields, "").lstrip().startswith("R"):
                # Where a shallow history ends, every file seems to be added without a parent.
                return addresses, bool(parents)
            source, _ = next(fields), next(fields)
            if site := site_of_kptfile(source):
                addresses.append(site.address or ".")
        return addresses, False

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
        plan = changes_id(self.start, "HEAD")
        sealed = seal.with_seal(headers, seal.with_trailers(message, purpose, plan))
        identity = {
            f"GIT_{role.upper()}_{part}": value
            for role, name, email, date in _IDENTITY.findall(headers)
            for part, value in (("NAME", name), ("EMAIL", email), ("DATE", f"@{date}"))
        }
        words = ["-c", "i18n.commitEncoding=UTF-8", "commit-tree"]
        if _git_or_empty("config", "--type=bool", "commit.gpgSign") == "true":
            words.append("-S")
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
        _fetch_history(self._ref)
        return _git_or_empty("merge-base", one, other)

    def fetch_trees(self, commits: Iterable[str]) -> None:
        """A checkout has them, or Git fetches them on demand."""

    def run_query(self, *args: str) -> str:
        return _git("--literal-pathspecs", *args)


class Owner(Enum):
    """Who made the commits that only a branch has."""

    BOT = auto()
    """Also if it has no such commits, or if their changes were merged."""
    REVIEWER = auto()
    """A person has added to an update, or edited it."""
    STRANGER = auto()
    """The branch is not an update branch."""


def foreign_branch_error(name: str) -> PkgUpdateError:
    """Return the refusal to replace a branch that belongs to people."""
    return PkgUpdateError(
        "branch-foreign",
        f"the branch {printable(name)} has commits that pkgupdate did not make",
        why="an update would replace them",
        hint=BRANCH_HINT,
    )


def _changed_paths(old: str, new: str) -> set[str]:
    names = _git("diff-tree", "-r", "-z", "--name-only", "--no-renames", old, new)
    return set(filter(None, names.split("\0")))


class RemoteBranch:
    """A branch on `origin`, as it was when it was fetched."""

    def __init__(self, name: str, checkout: JobCheckout) -> None:
        self._name, self._ref = name, f"refs/heads/{name}"
        self._start, self._base = checkout.start, checkout.base
        self._commits = _CheckoutCommits(self._ref)
        self.commit = ""
        if _ask_origin("ls-remote", "origin", self._ref):
            _ask_origin("fetch", *FETCH_FLAGS, "origin", self._ref)
            self.commit = _git("rev-parse", "FETCH_HEAD")

    def is_equivalent_to(self, commit: str) -> bool:
        """Return whether it has exactly the files of a commit, and would merge as that does.

        The files alone are not enough: after a patch was merged, the waiting minor update still has
        the right files, but conflicts with the target branch.
        """
        has_same_files = bool(self.commit) and not _git("diff-tree", "-r", self.commit, commit)
        return has_same_files and self.has_changes_of(commit)

    def has_changes_of(self, commit: str) -> bool:
        """Return whether it makes the same changes as a commit, perhaps on an older base."""
        if not self.commit:
            return False
        is_same = seal.makes_same_changes(self._commits, self.commit, commit, self._start)
        return is_same and self._has_prefix_of(commit)

    def _has_prefix_of(self, commit: str) -> bool:
        """A commit with an outdated `subjectPrefix` would fail the team's check of subjects."""
        tip = seal.before_branch_updates(self._commits, self.commit, self._start)
        return prefix_of(_subject(tip)) == prefix_of(_subject(commit))

    @cached_property
    def has_conflicts(self) -> bool:
        """Whether Git cannot merge it into the job's commit."""
        if not (self.commit and self._commits.merge_base(self._start, self.commit)):
            return False
        # Exit code 1 is a conflict; Git before 2.38 has no such option, and gives another.
        return Git().run("merge-tree", "--write-tree", self._start, self.commit).status == 1

    def locked_ref(self, folder: str) -> str:
        """Return the version that it has of a package; empty if that cannot be read."""
        path = posixpath.normpath(site_on_disk(Path(folder)).path(KPTFILE))
        with suppress(PkgUpdateError):
            lock = read_kptfile(Git().run_checked("show", f"{self.commit}:./{path}").stdout).lock
            return lock.ref if lock else ""
        return ""

    def changes_lock(self, folder: str) -> bool:
        """Return whether it edits a package's Kptfile."""
        fork_point = self.commit and self._commits.merge_base(self._start, self.commit)
        path = posixpath.normpath(site_on_disk(Path(folder)).path(KPTFILE))
        return bool(fork_point) and path in _changed_paths(fork_point, self.commit)

    @cached_property
    def owner(self) -> Owner:
        """Whose work a force-push would replace. Without proof, a commit is a person's."""
        if not self.commit or self._is_own_work(self.commit) or self._was_squashed():
            return Owner.BOT
        messages = _git("log", "--format=%B", self.commit, "--not", self._start, "--")
        return Owner.REVIEWER if _UPDATE_MESSAGE.search(messages) else Owner.STRANGER

    @property
    def is_sealed(self) -> bool:
        """Whether a job made its last commit, and nobody has edited that."""
        trailers = seal.read_seal(*self._commits.read_commit_message(self.commit))
        return bool(trailers and trailers.is_intact)

    def _is_own_work(self, tip: str) -> bool:
        """Return whether a job made all that a commit adds to the job's commit."""
        tip = seal.before_branch_updates(self._commits, tip, self._start)
        trailers = seal.read_seal(*self._commits.read_commit_message(tip))
        if trailers and trailers.is_intact and self._is_our_target(trailers.purpose.base):
            return True  # below the seal is what a job for our target branch had checked out
        fork_point = self._commits.merge_base(self._start, tip)
        if fork_point == tip:
            return True
        if not trailers:
            return self._is_from_earlier_release(tip)
        # A host's "Rebase" breaks the seal, but keeps the changes that the trailers describe.
        if fork_point and self._has_sealed_changes(fork_point, tip, trailers.plan):
            return True
        below = (c for c in self._unmerged_commits(tip)[1:] if trailers.is_intact)
        step_start = next(
            (c for c in below if self._has_sealed_changes(c, tip, trailers.plan)), None
        )
        return step_start is not None and self._is_own_work(step_start)

    def _has_sealed_changes(self, old: str, new: str, plan: str) -> bool:
        if is_changes_id(plan):
            return changes_id(old, new) == plan
        return seal.blob_changes_id(self._commits, old, new) == plan

    def _is_our_target(self, base: str) -> bool:
        """A job that ran on this very branch sealed a commit on top of other people's."""
        return bool(base) and base == printable(self._base) and self._base != self._name

    def _unmerged_commits(self, tip: str) -> list[str]:
        words = ("--first-parent", f"--max-count={_MAX_COMMITS}", tip, "--not", self._start, "--")
        return _git("rev-list", *words).split()

    def _is_from_earlier_release(self, tip: str) -> bool:
        """Before 0.5, a job's branch had no seal: it ends in an update, and all is the job's."""
        own = _git("var", "GIT_COMMITTER_IDENT").partition("<")[2].partition(">")[0]
        log = _git("log", "-z", "--format=%ce%n%B", tip, "--not", self._start, "--")
        commits = [text.partition("\n") for text in log.split("\0") if text]
        if {email for email, _, _ in commits} != {own} or "\nPkgupdate-Seal: " in log:
            return False
        is_update = [bool(_UPDATE_MESSAGE.search(message)) for _, _, message in commits]
        # Any other address may also be that of a person who runs the bot.
        return is_update[0] if own == _AUTHOR["user.email"] else all(is_update)

    def _was_squashed(self) -> bool:
        """Return whether a commit of the target branch contains all that this branch changes."""
        fork_point = self._commits.merge_base(self._start, self.commit)
        paths = _changed_paths(fork_point, self.commit) if fork_point else set()
        if not paths:
            return False
        since = (f"--max-count={_MAX_COMMITS}", f"{fork_point}..{self._start}", "--", min(paths))
        for commit in self._commits.run_query("rev-list", *since).split():
            if paths.isdisjoint(_changed_paths(commit, self.commit)):
                return True
            # The target branch may have had other changes to the same files.
            merged_tree = _git_or_empty("merge-tree", "--write-tree", commit, self.commit)
            if merged_tree == _git("rev-parse", f"{commit}^{{tree}}"):
                return True
        return False

    def push(self, commit: str) -> None:
        """Replace it with a commit, unless someone has pushed since it was fetched."""
        lease = f"--force-with-lease={self._ref}:{self.commit}"
        _ask_origin("push", "--quiet", lease, "origin", f"{commit}:{self._ref}")

    def delete(self) -> None:
        """Delete it, unless someone has pushed since it was fetched."""
        self.push("")
