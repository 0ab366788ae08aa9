"""Fetch an upstream's history, and compare its commits by ancestry and date."""

import contextlib
from collections.abc import Iterable, Sequence

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream import commits
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.commit_names import CommitNames
from pkgupdate.upstream.failures import refuses_fetch_by_id
from pkgupdate.upstream.fetch import HISTORY, commit_gone_error
from pkgupdate.upstream.gateway import GitFailure

_RECENT = 1_000
"""The history depth at which a comparison of two branches is tried first."""


class CommitGraph(CommitNames):
    """A cached repository that fetches as much history as a question needs."""

    _has_all_history = False
    _uncut: frozenset[tuple[frozenset[str], tuple[str, ...]]] = frozenset()
    _deepened: frozenset[str] = frozenset()

    def newest_commit(self, among: Iterable[str]) -> str:
        """Return the newest commit by ancestry, or by date among unrelated commits.

        Ignores commits that upstream no longer has. Fetches history if possible.
        """
        among = list(among)
        with contextlib.suppress(UpstreamError):
            self.cache_history(among)
        dates = {commit: date for commit, date in self._commit_dates(among).items() if date}
        ids = {self._full_id(commit): commit for commit in reversed(dates)}
        last = self._run_with_recovery(lambda: commits.independent_commits(self.git, list(ids)))
        return max((ids[commit] for commit in last), key=dates.__getitem__, default="")

    def commit_time(self, commit: str) -> int:
        """Return a commit's Unix time; 0 if upstream no longer has it."""
        return self._commit_dates([commit])[commit]

    def descends_from(self, commit: str, ancestor: str) -> bool:
        """Return whether `ancestor` precedes a commit. An older commit needs no history."""
        dates = self._commit_dates((commit, ancestor))
        if not 0 < dates[ancestor] <= dates[commit]:
            return False
        return self.merge_base(commit, ancestor) == self._full_id(ancestor)

    def is_downgrade(self, commit: str, other: str, directory: str, *, is_next: bool) -> bool:
        """Guess whether moving a directory from `other` to `commit` is a downgrade.

        It is if more commits are lost than gained, even across branches. Without history, only
        dates are compared.
        is_next: a branch moved from `other` to `commit`. A later date is then trusted, to avoid
            fetching history on every branch update.
        """
        dates = self._commit_dates((commit, other))
        if not all(dates.values()) or (is_next and dates[commit] > dates[other]):
            return False
        try:
            ahead, behind = self._ahead_behind(commit, other, directory)
        except UpstreamError:
            return dates[commit] < dates[other]
        return behind > 0 and (behind, dates[other]) > (ahead, dates[commit])

    def lacks_changes(self, commit: str, other: str, directory: str) -> bool:
        """Return whether `commit` lacks changes in `other`; True if history is unavailable."""
        try:
            return self._ahead_behind(commit, other, directory)[1] > 0
        except UpstreamError:
            return True

    def only_loses_changes(self, commit: str, other: str, directory: str) -> bool:
        """Return whether `commit` lacks changes in `other` and has none of its own.

        An ancestor is older than its descendant, so most steps need no history. Among commits
        of the same second, only the parent is recognised.
        """
        dates = self._commit_dates((commit, other))
        if not all(dates.values()) or dates[commit] > dates[other]:
            return False
        if dates[commit] == dates[other] and f"\nparent {commit}".encode() not in self._header(
            other
        ):
            return False
        try:
            ahead, behind = self._ahead_behind(commit, other, directory)
        except UpstreamError:
            return False
        return behind > 0 and ahead == 0

    def _ahead_behind(self, commit: str, other: str, directory: str) -> tuple[int, int]:
        """Count the commits to a directory by which `commit` is ahead of and behind `other`."""
        new, old = self._full_id(commit), self._full_id(other)
        if not self._cache.has_marker(HISTORY):
            self._run_online(lambda: self._fetch_recent_commits([new, old]))
        if self._cache.has_marker(HISTORY) or self._is_cut(f"{new}...{old}"):
            self.cache_history([new, old])
        ahead, behind = (len(self._read_log(*span, directory)) for span in ((old, new), (new, old)))
        return ahead, behind

    def _is_cut(self, *revisions: str) -> bool:
        """Return whether some history reaches a commit whose parents Git hides as shallow."""
        try:
            boundary = frozenset((self._cache.path / "shallow").read_text().split())
        except FileNotFoundError:
            return False
        if (boundary, revisions) in self._uncut:
            return False
        if not boundary.isdisjoint(self.run_query("rev-list", *revisions).split()):
            return True
        self._uncut |= {(boundary, revisions)}
        return False

    def _commit_dates(self, commits: Iterable[str]) -> dict[str, int]:
        """Return each commit's Unix timestamp; 0 if upstream no longer has the commit."""
        found = {}
        for commit in commits:
            try:
                full = self._full_id(commit)
                if not self._is_cached(full):
                    self.cache_history([full])
            except UpstreamError as error:
                if error.code not in ("commit-gone", "ref-unknown"):
                    raise
                found[commit] = 0
            else:
                committer = self._header(full).partition(b"\ncommitter ")[2].partition(b"\n")[0]
                found[commit] = int(committer.split()[-2])
        return found

    def _header(self, commit: str) -> bytes:
        """Return a cached commit object without its message."""
        return self._reader.read_one(self._peel(self._full_id(commit))).data.partition(b"\n\n")[0]

    def cache_all_history(self) -> None:
        """Cache the commits and trees of all branches and tags, asking the server once."""

        def fetch() -> None:
            with self._lock_cache():
                self._fetcher.fetch_all_trees()

        if not (self._has_all_history or (self._offline and self._cache.has_marker(HISTORY))):
            self._run_online(fetch)
        self._has_all_history = True

    def commit_times_for_path(self, path: str) -> dict[str, int]:
        """Return the time of each commit to a path on any branch or tag, oldest first.

        The cache's own refs do not count: they keep commits that upstream has since removed.
        """
        self.cache_all_history()
        refs = self.refs()
        tips = "".join(f"{tip}\n" for tip in (*refs.branches.values(), *refs.tags.values()))
        # Offline, the list of refs may be newer than the cached history.
        options = ("--timestamp", "--date-order", "--reverse", "--ignore-missing", "--stdin")
        listed = self.run_query("rev-list", *options, "--", path[1:] or ".", stdin=tips.encode())
        fields = listed.split()
        return {commit: int(time) for time, commit in zip(fields[::2], fields[1::2], strict=True)}

    def run_query(self, *args: str, stdin: bytes = b"") -> str:
        """Run a Git command that reads only cached objects. Paths are literal."""
        output = self._run_with_recovery(
            lambda: self.git.run("--literal-pathspecs", *args, stdin=stdin)
        )
        return output.stdout.decode("utf-8", "surrogateescape")

    def nearest_tag(self, commit: str, *, among: Iterable[str] | None = None) -> str:
        """Return the closest tag among a commit's ancestors, whose history must be cached.

        among: the tags that count, if not all.
        """
        targets = self.refs().tags
        tags = {targets[tag]: tag for tag in (targets if among is None else among)}
        ancestors = self.run_query("rev-list", commit)
        return next((tags[each] for each in ancestors.split() if each in tags), "")

    def _read_log(
        self, old: str, new: str, *paths: str, first_parents: bool = False
    ) -> list[commits.Commit]:
        places = [normalize_directory(path) for path in paths]
        return self._run_with_recovery(
            lambda: commits.log(self.git, old, new, *places, first_parents=first_parents)
        )

    def file_versions(self, commit: str, path: str) -> dict[str, str]:
        """Map each past blob id of a file to the commit that introduced it, newest first.

        Fetches the history.
        """
        last = self._full_id(commit)
        self.cache_history([last])
        return self._run_with_recovery(lambda: commits.file_versions(self.git, last, path))

    def commits_by_id(self, ids: Sequence[str]) -> list[commits.Commit]:
        """Return cached commits by full id, in the given order."""
        return self._run_with_recovery(lambda: commits.commits_by_id(self.git, ids))

    def parents(self, ids: Sequence[str]) -> dict[str, list[str]]:
        """Return the parents of each non-root commit. The history must be cached."""
        return self._run_with_recovery(lambda: commits.parents(self.git, ids))

    def merge_base(self, one: str, other: str) -> str:
        """Return the best common ancestor of two commits; empty if there is none.

        Fetches the history of both.
        """
        first, second = self._full_id(one), self._full_id(other)
        self.cache_history([first, second])
        return self._run_with_recovery(lambda: commits.merge_base(self.git, first, second))

    def cache_history_trees(self, commits: Iterable[str]) -> None:
        """Like `cache_history`, but without file contents even from this machine."""
        if not self._offline:
            with self._lock_cache():
                self._fetcher.omit_blobs()
        self.cache_history(commits)

    def cache_history(self, commits: Iterable[str]) -> None:
        """Cache the history of the commits with a single fetch.

        Raises UpstreamError `commit-gone`.
        """
        wanted = list(dict.fromkeys(self._full_id(commit) for commit in commits))
        if self._has_all_history and all(map(self._is_cached, wanted)):
            return
        is_marked = all(self._cache.has_marker(f"{commit}.log") for commit in wanted)
        # A later shallow fetch may have cut it. If fetching did not help, upstream is shallow too.
        is_unchecked = not self._deepened.issuperset(wanted)
        if not is_marked or (is_unchecked and self._is_cut(*wanted)):
            self._run_online(lambda: self._deepen_history(wanted))
            self._deepened |= set(wanted)

    def _fetch_recent_commits(self, commits: list[str]) -> None:
        with self._lock_cache():
            self._fetcher.fetch_commits(commits, self._is_cached, self.repo, depth=_RECENT)

    def _deepen_history(self, commits: list[str]) -> None:
        with self._lock_cache():
            try:
                self._fetcher.deepen_history(commits)
            except GitFailure as failure:
                if not refuses_fetch_by_id(failure):
                    raise
                self._fetcher.fetch_everything()
                for commit in commits:
                    if not self._is_cached(commit):
                        raise commit_gone_error(commit, self.repo) from failure
            for commit in commits:
                self._cache.write_marker(f"{commit}.log")
