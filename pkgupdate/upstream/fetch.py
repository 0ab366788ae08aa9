"""Bringing objects from the upstream into the cache: as few trips and as few objects as it allows.

One shallow fetch brings every commit that is needed, without blobs where the server can leave them
out; a second one then brings the blobs below the package's directory, all at once. A repository on
this machine sends all but the large ones with the commits; those are fetched when they are read.
What is over the limit of `maxFileSize` stays behind either way. Servers that do not hand out
commits by id are asked for all branches and tags, with their history.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Final

from pkgupdate.errors import UpstreamError
from pkgupdate.limits import LIMITS
from pkgupdate.lines import bare_lines
from pkgupdate.upstream.cache import Cache
from pkgupdate.upstream.failures import refused_filter, refused_ids
from pkgupdate.upstream.gateway import REMOTE, Gateway, GitFailure, Output
from pkgupdate.upstream.remote import Remote

HISTORY: Final = "history"
"""The mark of a cache that has more of some commit than its trees."""
LARGE: Final = 8 << 20
"""Bytes of a blob that a repository on this machine sends only if it is asked for."""
_PARTIAL = "partial"
_UPLOAD_PACK = "git -c uploadpack.allowFilter=true upload-pack"
"""What Git starts for a repository on this machine, whatever that one allows others."""
_WITH_GAPS = {"remote.upstream.promisor": "true"}
"""So that objects which were left out are no damage to Git.

Only for single processes: in the repository's own configuration it would make readers fetch each
missing object alone.
"""
_WHOLE_HISTORY = "--depth=2147483647"
_EVERYTHING = ("+refs/heads/*:refs/pkgupdate/heads/*", "+refs/tags/*:refs/pkgupdate/tags/*")
_FETCH = ("fetch", "--no-tags", "--no-write-fetch-head", "--no-recurse-submodules", "--force")


class FilterRefused(Exception):
    """The server left blobs out and then did not hand them out by id."""


class Fetcher:
    """Runs git commands that talk to the upstream. Those that fetch need the cache's lock."""

    def __init__(self, gateway: Gateway, cache: Cache, remote: Remote) -> None:
        self._gateway = gateway
        self._cache = cache
        self._url = remote.url
        self._is_local = remote.scheme == "file"
        self.filtering = True

    def use_git_suffix(self) -> bool:
        """Try `REPO.git` from now on, as some servers want; False if there is nothing to try."""
        if self._url.endswith(".git") or self._is_local:
            return False
        self._url += ".git"
        return True

    def branches_and_tags(self) -> bytes:
        """Return git's list of all branches and tags. Raises GitFailure."""
        return self._talk("ls-remote", "--heads", "--tags", REMOTE).stdout

    def head(self) -> bytes:
        """Return git's answer about the default branch. Raises GitFailure."""
        return self._talk("ls-remote", "--symref", REMOTE, "HEAD").stdout

    def all_refs(self, patterns: Iterable[str]) -> bytes:
        """Return git's list of the default branch and of all refs that fit. Raises GitFailure."""
        return self._talk("ls-remote", "--symref", REMOTE, "HEAD", *patterns).stdout

    def push(self, refspecs: list[str], expected: Mapping[str, str], options: Iterable[str]) -> str:
        """Push, all or nothing where the server knows how; expected: what refs have to be now.

        Returns what Git and the server said. Raises GitFailure.
        """
        words = [f"--force-with-lease={name}:{old}" for name, old in expected.items()]
        words += [f"--push-option={option}" for option in options]
        try:
            return self._talk("push", "--atomic", "--no-verify", *words, REMOTE, *refspecs).stderr
        except GitFailure as failure:
            if "does not support --atomic" not in failure.stderr:
                raise
            return self._talk("push", "--no-verify", *words, REMOTE, *refspecs).stderr

    def commits(
        self, commits: list[str], is_there: Callable[[str], bool], repo: str, *, depth: int = 1
    ) -> None:
        """Fetch commits with their trees, and with their blobs where the server sends them.

        depth: so many of the history of each; only in a cache without the mark HISTORY. Raises
        UpstreamError `commit-gone`, GitFailure.
        """
        self._cache.sweep()
        try:
            output = self._fetch(f"--depth={depth}", "--stdin", REMOTE, stdin=_kept(commits))
        except GitFailure as failure:
            if not refused_ids(failure):
                raise
            output = self.everything()
            for commit in commits:
                if not is_there(commit):
                    raise commit_gone(commit, repo) from failure
        self.record(commits, output)

    def names(self, names: Iterable[str], commits: Iterable[str]) -> Output:
        """Fetch those of the branches and tags that there are, and commits, all in one trip.

        names: in full. Git asks for the list of refs by itself; a name with a star in it is a
        pattern to it, which may match nothing. Raises GitFailure.
        """
        self._cache.sweep()
        starred = (name.removeprefix("refs/").replace("s/", "*s/", 1) for name in names)
        wanted = [f"+refs/{name}:refs/pkgupdate/{name}" for name in starred]
        kept = [f"+{commit}:refs/pkgupdate/{commit}" for commit in commits]
        return self._fetch("--depth=1", "--prune", REMOTE, *wanted, *kept)

    def everything(self) -> Output:
        """Fetch all branches and tags with their history. Raises GitFailure."""
        self._cache.sweep()
        self._cache.record(HISTORY)
        shallow = (self._cache.path / "shallow").exists()
        depth = [_WHOLE_HISTORY] if shallow else []
        return self._fetch(*depth, "--prune", REMOTE, *_EVERYTHING)

    def all_trees(self) -> None:
        """Fetch the whole history without file contents, even from this machine."""
        self._cache.record(_PARTIAL)
        self.everything()

    def deepen(self, commits: list[str]) -> None:
        """Fetch the history of commits. Raises GitFailure."""
        self._cache.sweep()
        self._cache.record(HISTORY)
        output = self._fetch(_WHOLE_HISTORY, "--stdin", REMOTE, stdin=_kept(commits))
        self.record(commits, output)

    def tag(self, tag: str) -> None:
        """Fetch the object of an annotated tag. Raises GitFailure."""
        self._cache.sweep()
        self._fetch("--depth=1", REMOTE, f"+refs/tags/{tag}:refs/pkgupdate/tags/{tag}")

    def blobs(self, oids: Iterable[str], trees: Iterable[str], known: Iterable[str]) -> None:
        """Fetch those blobs below the trees that are neither in the cache nor over the limit.

        Blobs that are asked for by id come whatever their size; those of a tree do not. known:
        commits of which the cache has the same directories. The server leaves out all that these
        commits hold; if that was too much, as a file came from elsewhere in them, a second trip
        asks for everything. Raises FilterRefused, GitFailure.
        """
        wanted = list(oids)
        tips = [f"--negotiation-tip={commit}" for commit in dict.fromkeys(known)]
        try:
            for having in [tips, []] if tips else [[]]:
                if missing := self._missing(wanted):
                    self._fetch_below(trees, having, missing)
        except GitFailure as failure:
            if refused_ids(failure):
                raise FilterRefused from failure
            raise

    def _fetch_below(self, trees: Iterable[str], having: list[str], blobs: Iterable[str]) -> None:
        """Fetch what the trees hold; if the server knows no limit, the blobs of any size."""
        negotiate = "" if having else "noop"
        try:
            # Without a depth, Git would not ask for trees that it has.
            options = ("--depth=1", *having, "--stdin", REMOTE)
            self._fetch(*options, stdin=_lines(trees), negotiate=negotiate, blobs=True)
        except GitFailure as failure:
            if not refused_filter(failure):
                raise
            self._fetch("--stdin", REMOTE, stdin=_lines(blobs), negotiate="noop")

    def repack(self) -> None:
        """Make one pack of all, losing nothing. Raises GitFailure."""
        self._gateway.run("repack", "-a", "-d", "-k", "-q", config=_WITH_GAPS)
        self._gateway.run("pack-refs", "--all")

    def _missing(self, oids: Iterable[str]) -> list[str]:
        answer = self._gateway.run("cat-file", "--batch-check", stdin=_lines(oids)).stdout
        lines = (line.split() for line in bare_lines(answer.decode()))
        return [fields[0] for fields in lines if fields[1:] == ["missing"]]

    def record(self, commits: Iterable[str], output: Output) -> None:
        """Note that these commits came with a fetch that wrote `output`."""
        is_filtered = self.filtering and "filtering not recognized" not in output.stderr
        if is_filtered and not self._is_local:
            self._cache.record(_PARTIAL)
        # A server counts on the blobs of commits that it has sent before, left out or not.
        whole = not self._cache.has(_PARTIAL)
        for commit in commits:
            self._cache.set_ready(commit, whole=whole)

    def _fetch(
        self, *args: str, stdin: bytes = b"", negotiate: str = "", blobs: bool = False
    ) -> Output:
        config = {}
        if self.filtering:
            limit = LIMITS.max_file_size + 1
            which = "none"
            if blobs or (self._is_local and not self._cache.has(_PARTIAL)):
                which = f"limit={limit if blobs else min(limit, LARGE)}"
            config = {**_WITH_GAPS, "remote.upstream.partialCloneFilter": f"blob:{which}"}
        if self._is_local:
            config["remote.upstream.uploadPack"] = _UPLOAD_PACK
        if negotiate:
            config["fetch.negotiationAlgorithm"] = negotiate
        try:
            return self._talk(*_FETCH, *args, config=config, stdin=stdin)
        except GitFailure as failure:
            if blobs or not self.filtering or not refused_filter(failure):
                raise
            self.filtering = False
            return self._fetch(*args, stdin=stdin, negotiate=negotiate)

    def _talk(self, *args: str, config: dict[str, str] | None = None, stdin: bytes = b"") -> Output:
        if self._gateway.names(f"{self._url}.git"):  # which kpt does not store
            self.use_git_suffix()
        config = {"remote.upstream.url": self._url, **(config or {})}
        return self._gateway.ask(*args, config=config, stdin=stdin)


def _lines(oids: Iterable[str]) -> bytes:
    return "".join(f"{oid}\n" for oid in dict.fromkeys(oids)).encode()


def _kept(commits: Iterable[str]) -> bytes:
    """What fetches these commits and keeps them, for stdin: they may be too many for arguments."""
    return "".join(f"+{commit}:refs/pkgupdate/{commit}\n" for commit in commits).encode()


def commit_gone(commit: str, repo: str) -> UpstreamError:
    """Return the error for a commit that the upstream no longer has."""
    return UpstreamError(
        "commit-gone",
        f"commit {commit[:12]} is not in {repo} any more",
        why="a branch was rewritten or a tag was moved, and the server has dropped the commit",
        hint="if this is what the package was fetched from, name another version with the same "
        "content:\npkgupdate update PACKAGE --original REF (or set upstreamLock.git.commit)\n"
        "or let upstream win wherever files differ: --accept-upstream",
    )
