"""Fetch into the cache with as few round trips and objects as the server allows.

One shallow fetch gets all required commits, without blobs if the server supports filters. A second
gets the blobs below the package directory. A local repository sends small blobs with the commits,
and large ones on demand. Blobs over `maxFileSize` are filtered out in both cases. If a server
refuses fetches by id, all branches and tags are fetched with their history.
"""

import os
from collections.abc import Callable, Iterable, Mapping
from subprocess import Popen
from typing import Final

from pkgupdate.advice import PKG, command
from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.cache import Cache
from pkgupdate.upstream.failures import refuses_clone_filter, refuses_fetch_by_id
from pkgupdate.upstream.gateway import REMOTE, Gateway, GitFailure, Output
from pkgupdate.upstream.remote import Remote
from pkgupdate.util.limits import LIMITS
from pkgupdate.util.lines import plain_lines

HISTORY: Final = "history"
"""Marks a cache that holds commit history."""
LARGE: Final = 8 << 20
"""The size in bytes from which a local repository sends a blob only on demand."""
_FEW_FILES: Final = 1_000
_SMALL_FILE: Final = 128 << 10
"""Most larger files in a small repository are pictures. A package's own come in a second fetch."""
_PARTIAL = "partial"
_UPLOAD_PACK = "git -c uploadpack.allowFilter=true upload-pack"
"""Enables filters for a local repository, regardless of its configuration."""
_PROMISOR = {"remote.upstream.promisor": "true"}
"""Keeps Git from treating omitted objects as corruption.

Set per process: in the repository's config, it would make readers fetch each missing object
separately.
"""
_WHOLE_HISTORY = "--depth=2147483647"
_EVERYTHING = ("+refs/heads/*:refs/pkgupdate/heads/*", "+refs/tags/*:refs/pkgupdate/tags/*")
_LIST = ("ls-remote", "--heads", "--tags", REMOTE)
_FETCH = ("fetch", "--no-tags", "--no-write-fetch-head", "--no-recurse-submodules", "--force")


class FilterRefused(Exception):
    """The server omitted blobs and then refused to send them by id."""


class Fetcher:
    """Runs git commands that talk to the upstream. Those that fetch need the cache's lock."""

    def __init__(self, gateway: Gateway, cache: Cache, remote: Remote) -> None:
        self._gateway = gateway
        self._cache = cache
        self._url = remote.url
        self._is_local = remote.scheme == "file"
        self._listing: Popen[bytes] | None = None
        self._is_ssh = remote.scheme == "ssh"
        self.filtering = True
        self.base = ""
        """The merge base of the update whose target is fetched next, if one is known."""

    def use_git_suffix(self) -> bool:
        """Use `REPO.git` from now on, as some servers require; False if that cannot help."""
        if self._url.endswith(".git") or self._is_local:
            return False
        self._url += ".git"
        return True

    def list_branches_and_tags(self) -> bytes:
        """Return git's list of all branches and tags. Raises GitFailure."""
        return self.finish_listing() or self._run_remote_command(*_LIST).stdout

    def start_listing(self) -> None:
        """Let `list_branches_and_tags` begin now, so that it runs beside the next fetch."""
        # A hardware key or an agent would ask the user to confirm both connections at once.
        may_need_user = self._is_ssh and self._gateway.may_prompt
        if not (self._listing or self._is_local or may_need_user):
            self._listing = self._gateway.start_unattended(*_LIST, config=self._remote_config())

    def finish_listing(self, *, waits: bool = True) -> bytes:
        """Return the result of `start_listing`; empty if there is none."""
        child, self._listing = self._listing, None
        return self._gateway.finish_unattended(child, waits=waits) if child else b""

    def fetched_address(self) -> str:
        """Return the address after Git has applied `insteadOf`. Raises GitFailure."""
        return os.fsdecode(
            self._run_remote_command("ls-remote", "--get-url", REMOTE).stdout
        ).strip()

    def list_head(self) -> bytes:
        """Return the `ls-remote` output for HEAD. Raises GitFailure."""
        return self._run_remote_command("ls-remote", "--symref", REMOTE, "HEAD").stdout

    def list_refs(self, patterns: Iterable[str]) -> bytes:
        """Return the `ls-remote` output for HEAD and the patterns. Raises GitFailure."""
        return self._run_remote_command("ls-remote", "--symref", REMOTE, "HEAD", *patterns).stdout

    def push(self, refspecs: list[str], expected: Mapping[str, str], options: Iterable[str]) -> str:
        """Push, atomically if the server supports it, and return Git's stderr.

        expected: the required current value of each ref. Raises GitFailure.
        """
        args = [f"--force-with-lease={name}:{old}" for name, old in expected.items()]
        args += [f"--push-option={option}" for option in options]
        try:
            return self._run_remote_command(
                "push", "--atomic", "--no-verify", *args, REMOTE, *refspecs
            ).stderr
        except GitFailure as failure:
            if "does not support --atomic" not in failure.stderr:
                raise
            return self._run_remote_command("push", "--no-verify", *args, REMOTE, *refspecs).stderr

    def fetch_commits(
        self, commits: list[str], is_cached: Callable[[str], bool], repo: str, *, depth: int = 1
    ) -> None:
        """Fetch commits with their trees, and with their blobs where the server sends them.

        depth: as `git fetch --depth`; only for a cache without the HISTORY marker. Raises
        UpstreamError `commit-gone`, GitFailure.
        """
        self._cache.remove_fetch_leftovers()
        fetch = self._fetch_target if len(commits) == depth == 1 else self._run_git_fetch
        try:
            output = fetch(f"--depth={depth}", "--stdin", REMOTE, stdin=_commit_refspecs(commits))
        except GitFailure as failure:
            if not refuses_fetch_by_id(failure):
                raise
            output = self.fetch_everything()
            for commit in commits:
                if not is_cached(commit):
                    raise commit_gone_error(commit, repo) from failure
        self.mark_fetched(commits, output)

    def fetch_refs(self, names: Iterable[str], commits: Iterable[str]) -> Output:
        """Fetch full ref names and commits in one round trip, ignoring refs that do not exist.

        Each name gets a `*`, because Git allows a pattern to match nothing. Raises GitFailure.
        """
        self._cache.remove_fetch_leftovers()
        starred = (name.removeprefix("refs/").replace("s/", "*s/", 1) for name in names)
        wanted = [f"+refs/{name}:refs/pkgupdate/{name}" for name in starred]
        kept = [f"+{commit}:refs/pkgupdate/{commit}" for commit in commits]
        return self._fetch_target("--depth=1", "--prune", REMOTE, *wanted, *kept)

    def _fetch_target(self, *options: str, stdin: bytes = b"") -> Output:
        """Fetch the commit of an update, and its files if the repository is small."""
        if self._may_fetch_all_files(self.base):
            self._cache.write_marker(f"{self.base}.small")
            try:
                # Without negotiation, since the server would send deltas to files that we lack.
                return self._run_git_fetch(
                    *options, stdin=stdin, negotiate="noop", up_to=_SMALL_FILE
                )
            except GitFailure as failure:
                if not (refuses_clone_filter(failure) or refuses_fetch_by_id(failure)):
                    raise
        return self._run_git_fetch(*options, stdin=stdin)

    def _may_fetch_all_files(self, base: str) -> bool:
        """Return whether all files of a repository likely cost less than a second connection.

        Only a cached commit shows that it is small. This is done once for each merge base, so that
        repeating an update does not download them again.
        """
        is_filtered = self.filtering and self._cache.has_marker(_PARTIAL) and not self._is_local
        if not (is_filtered and base and self._cache.is_fetched(base)):
            return False
        if self._cache.has_marker(f"{base}.small"):
            return False
        return self._gateway.run("ls-tree", "-r", "-z", base).stdout.count(b"\0") <= _FEW_FILES

    def fetch_everything(self) -> Output:
        """Fetch all branches and tags with their history. Raises GitFailure."""
        self._cache.remove_fetch_leftovers()
        self._cache.write_marker(HISTORY)
        shallow = (self._cache.path / "shallow").exists()
        depth = [_WHOLE_HISTORY] if shallow else []
        return self._run_git_fetch(*depth, "--prune", REMOTE, *_EVERYTHING)

    def omit_blobs(self) -> None:
        """Fetch file contents only on demand from now on, even from this machine."""
        self._cache.write_marker(_PARTIAL)

    def fetch_all_trees(self) -> None:
        """Fetch the whole history without file contents, even from this machine."""
        self.omit_blobs()
        self.fetch_everything()

    def deepen_history(self, commits: list[str]) -> None:
        """Fetch the history of commits. Raises GitFailure."""
        self._cache.remove_fetch_leftovers()
        self._cache.write_marker(HISTORY)
        output = self._run_git_fetch(
            _WHOLE_HISTORY, "--stdin", REMOTE, stdin=_commit_refspecs(commits)
        )
        self.mark_fetched(commits, output)

    def fetch_tag(self, tag: str) -> None:
        """Fetch the object of an annotated tag of a cached commit. Raises GitFailure."""
        self._cache.remove_fetch_leftovers()
        # A depth would hide the history that the cache has below that commit.
        depth = [] if self._cache.has_marker(HISTORY) else ["--depth=1"]
        self._run_git_fetch(*depth, REMOTE, f"+refs/tags/{tag}:refs/pkgupdate/tags/{tag}")

    def fetch_blobs(self, oids: Iterable[str], trees: Iterable[str], known: Iterable[str]) -> None:
        """Fetch the missing blobs below the trees, up to the size limit.

        The size filter applies to blobs requested through a tree, but not by id. `known` lists
        commits whose directories are cached. The server omits everything reachable from them, so a
        file moved in from another directory needs a second fetch. Raises FilterRefused, GitFailure.
        """
        wanted = list(oids)
        tips = [f"--negotiation-tip={commit}" for commit in dict.fromkeys(known)]
        try:
            for having in [tips, []] if tips else [[]]:
                if missing := self._missing_objects(wanted):
                    self._fetch_tree_contents(trees, having, missing)
        except GitFailure as failure:
            if refuses_fetch_by_id(failure):
                raise FilterRefused from failure
            raise

    def _fetch_tree_contents(
        self, trees: Iterable[str], having: list[str], blobs: Iterable[str]
    ) -> None:
        """Fetch the trees' contents, or the blobs by id if the server has no size filter."""
        negotiate = "" if having else "noop"
        try:
            # Without a depth, Git would not ask for trees that it has.
            options = ("--depth=1", *having, "--stdin", REMOTE)
            limit = LIMITS.max_file_size + 1
            self._run_git_fetch(*options, stdin=_oid_lines(trees), negotiate=negotiate, up_to=limit)
        except GitFailure as failure:
            if not refuses_clone_filter(failure):
                raise
            self._run_git_fetch("--stdin", REMOTE, stdin=_oid_lines(blobs), negotiate="noop")

    def repack(self) -> None:
        """Combine all packs, keeping unreachable objects. Raises GitFailure."""
        self._gateway.run("repack", "-a", "-d", "-k", "-q", config=_PROMISOR)
        self._gateway.run("pack-refs", "--all")

    def _missing_objects(self, oids: Iterable[str]) -> list[str]:
        answer = self._gateway.run("cat-file", "--batch-check", stdin=_oid_lines(oids)).stdout
        lines = (line.split() for line in plain_lines(answer.decode()))
        return [fields[0] for fields in lines if fields[1:] == ["missing"]]

    def mark_fetched(self, commits: Iterable[str], output: Output) -> None:
        """Mark commits as fetched. `output` shows whether the server applied the filter."""
        is_filtered = self.filtering and "filtering not recognized" not in output.stderr
        if is_filtered and not self._is_local:
            self._cache.write_marker(_PARTIAL)
        # A server assumes that we have all blobs of earlier commits, even filtered ones.
        whole = not self._cache.has_marker(_PARTIAL)
        for commit in commits:
            self._cache.mark_fetched(commit, whole=whole)

    def _run_git_fetch(
        self, *args: str, stdin: bytes = b"", negotiate: str = "", up_to: int = 0
    ) -> Output:
        """up_to: also fetch the blobs that are smaller, which not every server can do."""
        config = {}
        if self.filtering:
            sends_small_blobs = self._is_local and not self._cache.has_marker(_PARTIAL)
            limit = min(up_to or LARGE * sends_small_blobs, LIMITS.max_file_size + 1)
            which = f"limit={limit}" if limit else "none"
            config = {**_PROMISOR, "remote.upstream.partialCloneFilter": f"blob:{which}"}
        if self._is_local:
            config["remote.upstream.uploadPack"] = _UPLOAD_PACK
        if negotiate:
            config["fetch.negotiationAlgorithm"] = negotiate
        try:
            return self._run_remote_command(*_FETCH, *args, config=config, stdin=stdin)
        except GitFailure as failure:
            if up_to or not self.filtering or not refuses_clone_filter(failure):
                raise
            self.filtering = False
            return self._run_git_fetch(*args, stdin=stdin, negotiate=negotiate)

    def _run_remote_command(
        self, *args: str, config: dict[str, str] | None = None, stdin: bytes = b""
    ) -> Output:
        config = self._remote_config() | (config or {})
        return self._gateway.run_with_user_config(*args, config=config, stdin=stdin)

    def _remote_config(self) -> dict[str, str]:
        if self._gateway.has_config_for_url(f"{self._url}.git"):  # which kpt does not store
            self.use_git_suffix()
        return {"remote.upstream.url": self._url}


def _oid_lines(oids: Iterable[str]) -> bytes:
    return "".join(f"{oid}\n" for oid in dict.fromkeys(oids)).encode()


def _commit_refspecs(commits: Iterable[str]) -> bytes:
    """Return refspecs for the commits. They go to stdin to avoid the argument length limit."""
    return "".join(f"+{commit}:refs/pkgupdate/{commit}\n" for commit in commits).encode()


def commit_gone_error(commit: str, repo: str) -> UpstreamError:
    """Return the error for a commit that the upstream no longer has."""
    return UpstreamError(
        "commit-gone",
        f"commit {commit[:12]} is not in {repo} any more",
        why="a branch was rewritten or a tag was moved, and the server has dropped the commit",
        hint="if this is the package's locked commit, specify another version with the same "
        f"content:\n{command('update', PKG, '--original', 'TAG')}\n"
        "or set upstreamLock.git.commit\n"
        "or let upstream win the collisions: --accept-upstream",
    )
