"""Read the repository around a package, and its history. Paths start at its top."""

from __future__ import annotations

import os
from abc import ABC, abstractmethod
from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import AbstractContextManager, suppress
from functools import cache, cached_property
from io import BytesIO
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.kptfile import ATTRIBUTES_FILE
from pkgupdate.package.model.ownership import IGNORE_ATTRIBUTE, ignored_paths
from pkgupdate.package.model.sources import parent_folders, path_in
from pkgupdate.package.tree import DiskTree
from pkgupdate.secrets.printable import printable, sanitize_program_output
from pkgupdate.upstream.gateway import Gateway, GitFailure
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.locks import locked_file

NOW: Final = ""
"""The revision of the files as they are, with uncommitted edits."""
_GREP: Final = ("grep", "-l", "-z", "-F", "-f", "-", "--no-color", "--no-recurse-submodules")
_NOTHING_FOUND: Final = 1
FETCH_FLAGS: Final = ("--quiet", "--no-tags", "--no-recurse-submodules", "--no-auto-gc")
"""A repack in the background would make the next `--deepen` fail."""
_HISTORY_SECONDS: Final = 1800
_STATUSES: Final = ("-z", "--raw", "--no-abbrev", "--no-renames")


class Revision(NamedTuple):
    """A commit, or `NOW`."""

    id: str
    parents: tuple[str, ...]


class Change(NamedTuple):
    """What a commit did to a file. status: such as `A`. blob: its new content."""

    status: str
    blob: str


class LogEntry(NamedTuple):
    """A commit. time: its committer's. changes: by path."""

    revision: Revision
    time: int
    subject: str
    changes: dict[str, Change]


class TeamRepository(ABC):
    """A work tree, or a commit of a repository. Every method may raise PkgUpdateError."""

    def __init__(self) -> None:
        self._query = cache(self._run_query)

    @property
    @abstractmethod
    def head(self) -> str:
        """The current commit; empty if there is none yet."""

    @property
    @abstractmethod
    def paths(self) -> Set[str]:
        """The present files, except those that Git ignores."""

    @abstractmethod
    def read(self, path: str, revision: str = NOW) -> bytes | None:
        """Return a file's content; None if it does not exist. Also raises OSError."""

    @abstractmethod
    def read_blobs(self, commit: str, paths: Mapping[str, str]) -> Iterator[bytes]:
        """Yield the contents of several files of a commit. paths: by blob id."""

    @abstractmethod
    def remote_urls(self) -> list[str]:
        """Return the addresses by which a deployer may know this repository."""

    @abstractmethod
    def search(self, words: Collection[str]) -> Iterable[str]:
        """Return at least the manifests and kustomizations that contain one of the words."""

    @abstractmethod
    def _run_query(self, *arguments: str) -> str:
        """Run a Git command that reads the history. Paths are literal."""

    @abstractmethod
    def _check_attribute(self, paths: Collection[str]) -> str:
        """Run `git check-attr -z` for the `IGNORE_ATTRIBUTE`."""

    def _uncommitted_paths(self) -> list[str]:
        return []

    def _attribute_files(self, paths: Collection[str]) -> Iterable[bytes | None]:
        return (self.read(path_in(folder, ATTRIBUTES_FILE)) for folder in parent_folders(paths))

    def ignored(self, paths: Collection[str]) -> set[str]:
        """Return the paths that have the `IGNORE_ATTRIBUTE`."""
        # Few repositories use it, so most updates need no further process.
        contents = filter(None, self._attribute_files(paths)) if paths else ()
        if not any(IGNORE_ATTRIBUTE.encode() in content for content in contents):
            return set()
        return ignored_paths(self._check_attribute(paths))

    def changes_to(self, paths: Iterable[str], start: str, *, most: int = -1) -> list[Revision]:
        """List the commits up to `start` that changed one of some files, newest first."""
        options = ("--format=%H %P", "--no-follow", "--no-show-signature", f"--max-count={most}")
        log = self._query("log", *options, start, "--", *paths) if start else ""
        lines = (line.split() for line in log.split("\n") if line)
        return [Revision(commit, tuple(parents)) for commit, *parents in lines]

    def first_parent_log(self, start: str, most: int) -> Iterator[LogEntry]:
        """Yield a commit and its first parents, each with its changes to the first parent."""
        options = ("--first-parent", "--diff-merges=first-parent", "--no-show-signature")
        form = "--format=%x00%ct %H %P%x09%s"
        log = self._run_query("log", *options, *_STATUSES, form, f"--max-count={most}", start, "--")
        for record in f"\0{log}".removesuffix("\0").split("\0\0")[1:]:
            head, _, changes = record.partition("\0\n")
            ids, _, subject = head.partition("\t")
            time, commit, *parents = ids.split()
            revision = Revision(commit, tuple(parents))
            yield LogEntry(revision, int(time), subject, _by_path(changes.split("\0")))

    def changes_between(self, old: str, new: str) -> dict[str, Change]:
        """Return each file that differs between two commits."""
        return _by_path(_split(self._run_query("diff-tree", "-r", *_STATUSES, old, new)))

    def list_files(self, commit: str) -> dict[str, tuple[str, str]]:
        """Return the mode and the blob id of each file of a commit."""
        files = {}
        for record in _split(self._run_query("ls-tree", "-r", "-z", "--full-tree", commit)):
            entry, _, path = record.partition("\t")
            mode, kind, blob = entry.split()
            if kind == "blob":
                files[path] = mode, blob
        return files

    def changed_paths(self, revision: Revision) -> list[str]:
        """List the files of its first parent that a revision edits or deletes."""
        if revision.id == NOW:
            return self._uncommitted_paths()
        options = ("-r", "-z", "--name-only", "--no-renames", "--diff-filter=a")
        return _split(self._query("diff-tree", *options, revision.parents[0], revision.id))

    @property
    def is_shallow(self) -> bool:
        """Whether some of the history is missing."""
        return self._query("rev-parse", "--is-shallow-repository").strip() == "true"

    def is_cut_off(self, revision: Revision) -> bool:
        """Return whether a commit has parents that a shallow clone lacks."""
        if revision.parents or revision.id == NOW:
            return False
        headers = self._query("cat-file", "commit", revision.id).partition("\n\n")[0]
        return "\nparent " in headers

    def deepen(self) -> bool:
        """Fetch the rest of a shallow history if that is allowed, and return whether it was."""
        return False

    def fetch_ancestors(self, commit: str) -> bool:
        """Fetch more of the history that ends at a commit. Return False if that has failed."""
        return False


class WorkTree(TeamRepository):
    """A repository on disk. fetch_history: see `RunOptions`."""

    def __init__(
        self, top: Path, git_directory: Path, fetch_history: Callable[[], object] | None
    ) -> None:
        super().__init__()
        self._top, self._disk = top, DiskTree(top)
        self._git = Gateway(git_directory, work_tree=top)
        self._fetch_history = fetch_history
        self._fetched_depth = 5
        self._is_sparse = (git_directory / "info/sparse-checkout").exists()

    @cached_property
    def head(self) -> str:
        """The commit that is checked out."""
        return self._query("rev-parse", "--verify", "--quiet", "HEAD").strip()

    @cached_property
    def paths(self) -> Set[str]:
        """The files of the index, and the untracked ones."""
        return set(_split(self._query("ls-files", "-z", "-c", "-o", "--exclude-standard")))

    @cached_property
    def _hidden_paths(self) -> Set[str]:
        records = _split(self._query("ls-files", "-z", "-t")) if self._is_sparse else ()
        return {record[2:] for record in records if record.startswith("S")}

    def read(self, path: str, revision: str = NOW) -> bytes | None:
        """A file that a sparse checkout hides is read from the index."""
        if revision == NOW and path not in self._hidden_paths:
            with suppress(FileNotFoundError, NotADirectoryError, IsADirectoryError):
                return self._disk.read(path)
            return None
        name = f"{revision or ':0'}:{path}"
        try:
            return self._run("cat-file", "blob", name)
        except PackageError:
            if self._run("rev-parse", "--verify", "--quiet", name):
                raise  # a partial clone could not download it
            return None

    def read_blobs(self, commit: str, paths: Mapping[str, str]) -> Iterator[bytes]:
        """One process reads them all."""
        self._fetch_missing_blobs(commit, paths.keys())
        requests = "".join(f"{blob}\n" for blob in paths).encode()
        output = BytesIO(self._run("cat-file", "--batch=%(objectsize)", stdin=requests))
        for path in paths.values():
            size = output.readline().strip()
            if not size.isdigit():  # a partial clone could not download it
                raise PackageError("git-failed", printable(f"cannot read {path} at {commit[:12]}"))
            yield output.read(int(size) + 1)[:-1]

    def _fetch_missing_blobs(self, commit: str, blobs: Set[str]) -> None:
        """A partial clone would ask its server for each one by itself."""
        if len(blobs) < 2 or self._promisor is None:
            return
        listed = self._run_query("rev-list", "--objects", "--missing=print", "--no-walk", commit)
        missing = blobs & {line[1:] for line in listed.split("\n") if line.startswith("?")}
        if missing:
            fetch = ("-c", "fetch.negotiationAlgorithm=noop", "fetch", *FETCH_FLAGS)
            options = ("--no-write-fetch-head", "--filter=blob:none", "--stdin")
            with suppress(PackageError):  # reading them tries again, and names the file
                self._run(*fetch, *options, self._promisor, stdin="\n".join(missing).encode())

    @cached_property
    def _promisor(self) -> str | None:
        """The remote from which a partial clone gets what it lacks."""
        settings = self._query("config", "--type=bool", "--get-regexp", r"^remote\..*\.promisor$")
        names = (line for line in plain_lines(settings) if line.endswith(".promisor true"))
        return next((n.removeprefix("remote.").removesuffix(".promisor true") for n in names), None)

    def remote_urls(self) -> list[str]:
        """Those of all remotes."""
        settings = self._query("config", "--get-regexp", r"^remote\..*\.url$")
        return [line.partition(" ")[2] for line in plain_lines(settings)]

    def search(self, words: Collection[str]) -> Iterable[str]:
        """Git cannot search UTF-16, so all such files are returned."""
        patterns = b"\n".join((*map(os.fsencode, words), BOM_UTF16_LE, BOM_UTF16_BE))
        manifests = [f":(icase)*{suffix}*" for suffix in (*MANIFEST_SUFFIXES, "Kustomization")]
        scopes = ("--no-cached", "--cached") if self._is_sparse else ("--no-cached",)
        outputs = (self._run(*_GREP, scope, "--", *manifests, stdin=patterns) for scope in scopes)
        # `grep --untracked` would skip the committed files that match a `.gitignore`.
        untracked = self._query("ls-files", "-z", "-o", "--exclude-standard")
        return set(_split(os.fsdecode(b"".join(outputs)) + untracked))

    def deepen(self) -> bool:
        """Only one attempt is made."""
        fetch, self._fetch_history = self._fetch_history, None
        if fetch is None:
            return False
        with suppress(PkgUpdateError):  # the history then stays shallow, which is reported
            fetch()
        self._query.cache_clear()
        return True

    def fetch_ancestors(self, commit: str) -> bool:
        """Each call fetches ten times as many commits, and moves no branch."""

        def has_parents() -> bool:
            self._query.cache_clear()
            return bool(self._query("rev-parse", f"{commit}^@"))

        self._fetched_depth *= 10
        remotes = self._query("remote").split()
        remote = remotes[0] if remotes and "origin" not in remotes else "origin"
        with suppress(PkgUpdateError, OSError), history_lock(self._git.git_dir):
            if not has_parents():  # another package may just have fetched them
                depth = f"--deepen={self._fetched_depth}"
                self._run("fetch", *FETCH_FLAGS, "--no-write-fetch-head", depth, remote, commit)
        return has_parents()

    def _uncommitted_paths(self) -> list[str]:
        return _split(self._query("diff-index", "-z", "--name-only", "--no-renames", self.head))

    def _attribute_files(self, paths: Collection[str]) -> Iterable[bytes | None]:
        yield from super()._attribute_files(paths)
        with suppress(OSError):
            yield (self._git.git_dir / "info/attributes").read_bytes()

    def _check_attribute(self, paths: Collection[str]) -> str:
        listed = b"".join(os.fsencode(f"{path}\0") for path in paths)
        return os.fsdecode(self._run("check-attr", "-z", "--stdin", IGNORE_ATTRIBUTE, stdin=listed))

    def _run_query(self, *arguments: str) -> str:
        return os.fsdecode(self._run("--literal-pathspecs", *arguments))

    def _run(self, *arguments: str, stdin: bytes = b"") -> bytes:
        try:
            return self._git.run(*arguments, stdin=stdin).stdout
        except GitFailure as failure:
            if failure.status == _NOTHING_FOUND:
                return b""
            raise PackageError(
                "git-failed",
                f"cannot read the repository at {self._top}",
                why=sanitize_program_output(failure.stderr, shows_object_ids=True),
                hint="fix the problem that Git reports",
            ) from failure


class PastCommit(WorkTree):
    """A repository on disk, as it was at a commit."""

    def __init__(self, top: Path, git_directory: Path, commit: str) -> None:
        super().__init__(top, git_directory, None)
        self.head = commit
        self.paths = set(_split(self._query("ls-tree", "-r", "-z", "--name-only", commit)))

    def read(self, path: str, revision: str = NOW) -> bytes | None:
        """Read from that commit, unless another is given."""
        return super().read(path, revision or self.head)

    def search(self, words: Collection[str]) -> Iterable[str]:
        """Leave the search to the caller."""
        return self.paths

    def _uncommitted_paths(self) -> list[str]:
        return []


def history_lock(git_directory: Path) -> AbstractContextManager[object]:
    """Packages are planned concurrently, but Git deepens a clone only once at a time."""
    return locked_file(git_directory / "pkgupdate-history.lock", _HISTORY_SECONDS)


def _by_path(fields: Sequence[str]) -> dict[str, Change]:
    """Read Git's raw format: two modes, two ids and a status, and then the path."""
    changes = {}
    for record, path in zip(fields[::2], fields[1::2], strict=False):
        *_, blob, status = record.split()
        changes[path] = Change(status, blob)
    return changes


def _split(output: str) -> list[str]:
    return output.split("\0")[:-1]
