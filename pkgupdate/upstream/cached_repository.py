"""Read an upstream repository through its cache, fetching missing objects.

A damaged cache is rebuilt once, with a note. If the operation fails again, the error is raised.
"""

import contextlib
import threading
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from pathlib import Path
from typing import Self

from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.printable import printable, sanitize_program_output
from pkgupdate.upstream.cache import (
    LOCK_SECONDS,
    CacheDamaged,
    cache_name,
    default_cache_dir,
    usable_cache,
)
from pkgupdate.upstream.failures import (
    classify_failure,
    is_hash_mismatch,
    is_repository_not_found,
    unknown_failure_error,
)
from pkgupdate.upstream.fetch import HISTORY, LARGE, Fetcher, FilterRefused
from pkgupdate.upstream.gateway import Gateway, GitFailure
from pkgupdate.upstream.objects import Absent, ObjectReader, TooLarge, TreeLister
from pkgupdate.upstream.remote import is_non_git_source, parse_remote, raise_bad_address


class CachedRepository:
    """A cached repository. Use it as a context manager to stop its Git process.

    repo: address of the repository alone, with or without `.git`; may hold credentials.
    cache_dir: folder of all caches, by default `default_cache_dir()`.
    offline: never contact the upstream; a cache miss raises UpstreamError `offline-miss`.
    timeout: seconds for each git process and for waiting on another user of the cache.
    log, progress: see `Gateway`. note: receives a message if the cache was damaged.

    Every method may raise UpstreamError: git-missing, repo-unreachable, auth-failed, timeout,
    fetch-interrupted, cache-busy, cache-unwritable, git-failed, offline-miss.
    """

    def __init__(
        self,
        repo: str,
        *,
        cache_dir: Path | None = None,
        offline: bool = False,
        timeout: float | None = None,
        log: Callable[[str], None] | None = None,
        progress: Callable[[str], None] | None = None,
        note: Callable[[str], None] | None = None,
    ) -> None:
        if is_non_git_source(repo):
            raise_bad_address(repo, "it is not a Git repository")
        self._remote = parse_remote(repo)
        self.repo = self._remote.public_url
        self._offline = offline
        self._lock_seconds = LOCK_SECONDS if timeout is None else timeout
        cache_root = (cache_dir or default_cache_dir()).absolute()
        self._cache = usable_cache(cache_root, cache_name(self._remote))
        self._is_checked = self._is_sha256 = False
        self._note = note
        self.git = Gateway(
            self._cache.path, name=self.repo, timeout=timeout, log=log, progress=progress
        )
        self._fetcher = Fetcher(self.git, self._cache, self._remote)
        self._reader = ObjectReader(self.git)
        self._lister = TreeLister(self._reader)
        self._ensured: dict[tuple[str, str | None], None] = {}
        self.in_use = threading.RLock()
        """Held by a thread while it works with this repository, whose Git process is one pipe."""

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Stop the Git process."""
        self._reader.close()

    def read(self, oids: Iterable[str]) -> Iterator[tuple[str, bytes]]:
        """Yield the id and content of each blob, in order, using one Git process.

        Raises UpstreamError `too-large`.
        """
        pending = list(oids)
        done = 0
        is_rebuilt, is_refetched, absent, note = False, False, "", ""
        while True:
            try:
                for blob in self._reader.read(pending[done:]):
                    done += 1
                    if blob.oid == absent and len(blob.data) < LARGE:  # not filtered out
                        note = f"lacked files, which were refetched (object {absent} is missing)"
                    if note:
                        self._report_cache_event(note)
                        note = ""
                    yield blob.oid, blob.data
                return
            except TooLarge as error:
                raise TooLarge(error.oid, error.size, self._blob_path(error.oid)) from error
            except Absent as absence:
                if is_refetched:  # the size filter omitted it again
                    raise TooLarge(absence.oid, path=self._blob_path(absence.oid)) from absence
                self._run_online(self._refetch_all)
                is_refetched, absent = True, absence.oid
            except CacheDamaged as damage:
                if is_rebuilt:
                    raise self._damaged_cache_error(damage) from damage
                self._rebuild_cache()
                is_rebuilt, note = True, _damage_note(str(damage))

    def read_one(self, oid: str) -> bytes:
        """Return the content of one blob; raises as `read`."""
        return next(self.read([oid]))[1]

    def _refetch_all(self) -> None:
        """Fetch all files requested through `cache_commits`, even those marked as cached."""
        try:
            with self._lock_cache():
                self._fetch_blobs(self._ensured)
        except FilterRefused:
            self._rebuild_cache()

    def _blob_path(self, oid: str) -> str:
        """Return a blob's path in the fetched directories; empty if it is not found."""
        for commit, directory in self._ensured:
            if directory is None:
                continue
            for entry in self._lister.list_files(commit, directory, self.repo).values():
                if entry.oid == oid:
                    return printable(f"{directory.rstrip('/')}/{entry.path}")
        return ""

    def _fetch_missing_objects(self, places: Sequence[tuple[str, str | None]]) -> None:
        """Fetch missing (commit, directory) pairs. A directory of None fetches only trees."""
        with self._lock_cache():
            commits = dict.fromkeys(commit for commit, _ in places)
            absent = [commit for commit in commits if not self._cache.is_fetched(commit)]
            if absent and self._cache.has_marker(HISTORY):
                # Commits fetched with history already have their trees. A shallow fetch of such a
                # commit would truncate that history.
                for commit in filter(self._is_cached, absent):
                    self._cache.mark_fetched(commit)
                absent = [commit for commit in absent if not self._cache.is_fetched(commit)]
            if absent:
                self._fetcher.fetch_commits(absent, self._is_cached, self.repo)
            without = [place for place in places if not self._cache.is_fetched(*place)]
            try:
                if without:
                    known = [place for place in self._ensured if self._cache.is_fetched(*place)]
                    self._fetch_blobs(without, known)
            except FilterRefused:
                self._fetcher.filtering = False
                self._discard_cache()
                everything = dict.fromkeys([*commits, *(commit for commit, _ in self._ensured)])
                self._fetcher.fetch_commits(list(everything), self._is_cached, self.repo)
            for commit, directory in without:
                self._cache.mark_fetched(commit, directory)
            if self._cache.has_many_packs():
                self._reader.close()
                self._fetcher.repack()

    def _fetch_blobs(
        self,
        places: Collection[tuple[str, str | None]],
        known: Iterable[tuple[str, str | None]] = (),
    ) -> None:
        """Fetch the files of directories. known: directories that are already cached."""
        trees: list[str] = []
        blobs: list[str] = []
        directories = set()
        for commit, directory in places:
            if directory is None:
                continue
            try:
                entries = self._lister.list_files(commit, directory, self.repo)
                trees.append(self._lister.tree_id(commit, directory, self.repo))
            except UpstreamError as error:
                if error.code != "directory-missing":
                    raise
                if link := self._lister.link_id(commit, directory):
                    trees.append(link)
                    blobs.append(link)
                continue  # reported when the tree is requested
            directories.add(directory)
            blobs += [entry.oid for entry in entries.values() if entry.kind != "submodule"]
        # The server omits all files of a commit that we claim to have, such as its changelog.
        wanted = {commit for commit, directory in places if directory is not None}
        commits = [c for c, directory in known if directory in directories and c not in wanted]
        self._fetcher.fetch_blobs(blobs, trees, commits)

    def _is_cached(self, commit: str) -> bool:
        try:
            self._reader.read_one(commit)
        except CacheDamaged:
            return False
        return True

    @contextlib.contextmanager
    def _lock_cache(self) -> Iterator[None]:
        with self._cache.lock(self._lock_seconds):
            self._create_cache_repository()
            yield

    def _create_cache_repository(self) -> None:
        is_sha256 = self._is_sha256 or any(len(commit) == 64 for commit, _ in self._ensured)
        self._cache.create("sha256" if is_sha256 else "sha1")

    def _discard_cache(self) -> None:
        self._reader.close()
        self._cache.discard()
        self._create_cache_repository()

    def _run_online[T](self, work: Callable[[], T]) -> T:
        """Run an operation that contacts the upstream."""
        if self._offline:
            raise UpstreamError(
                "offline-miss",
                f"the required data from {self.repo} is not in the cache",
                why="the upstream must not be contacted in offline mode",
                hint="run the command once without --offline",
            )
        try:
            return self._run_with_recovery(work)
        except UpstreamError as error:
            if error.code == "repo-unreachable" and self._retry_with_git_suffix(error):
                return self._run_with_recovery(work)
            raise

    def _retry_with_git_suffix(self, error: UpstreamError) -> bool:
        """Switch to `REPO.git` if that may help. Some servers need the suffix, which kpt drops."""
        cause = error.__cause__
        is_missing = isinstance(cause, GitFailure) and is_repository_not_found(cause)
        return is_missing and self._fetcher.use_git_suffix()

    def _verify_cache(self) -> None:
        """Check the cache's files, before Git first runs in it. Raises CacheDamaged."""
        if not self._is_checked:
            self._cache.verify_files()
            self._is_checked = True

    def _run_with_recovery[T](self, work: Callable[[], T]) -> T:
        """Run an operation; if the cache is damaged, rebuild it and retry once."""
        self._create_cache_repository()
        try:
            self._verify_cache()
            return work()
        except GitFailure as failure:
            if is_hash_mismatch(failure):  # a new cache is SHA-1 until the server says otherwise
                self._is_sha256, why = "server sha256" in failure.stderr, ""
            elif error := classify_failure(failure, self._remote):
                raise error from failure
            else:
                why = (
                    sanitize_program_output(
                        failure.stderr, self._remote.secrets, shows_object_ids=True
                    ).partition("\n")[0]
                    or "git failed"
                )
        except CacheDamaged as damage:
            why = str(damage)
        self._rebuild_cache()
        try:
            result = work()
        except GitFailure as failure:
            error = classify_failure(failure, self._remote) or unknown_failure_error(
                failure, self._remote
            )
            raise error from failure
        except CacheDamaged as damage:
            raise self._damaged_cache_error(damage) from damage
        if why:
            self._report_cache_event(_damage_note(why))
        return result

    def _report_cache_event(self, what: str) -> None:
        if self._note:
            self._note(f"the cache of {self.repo} {what}")

    def _rebuild_cache(self) -> None:
        """Discard the cache and refetch everything requested through `cache_commits`."""
        if self._offline:
            raise self._damaged_cache_error(CacheDamaged("it cannot be rebuilt in offline mode"))
        with self._cache.lock(self._lock_seconds):
            self._discard_cache()
        self._is_checked = True
        try:
            self._fetch_missing_objects(list(self._ensured))
        except GitFailure as failure:
            error = classify_failure(failure, self._remote) or unknown_failure_error(
                failure, self._remote
            )
            raise error from failure
        except CacheDamaged as damage:
            raise self._damaged_cache_error(damage) from damage

    def _damaged_cache_error(self, damage: CacheDamaged) -> UpstreamError:
        return UpstreamError(
            "cache-damaged",
            f"the cache of {self.repo} is damaged",
            why=str(damage),
            hint=f"remove {self._cache.path}",
        )


def _damage_note(why: str) -> str:
    return f"was damaged and has been rebuilt ({why})"
