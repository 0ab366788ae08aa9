"""Read the repository around a package, and its history. Paths start at its top."""

import os
from abc import ABC, abstractmethod
from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import AbstractContextManager, suppress
from functools import cache, cached_property
from io import BytesIO
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.kptfile import ATTRIBUTES_FILE, is_kptfile
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.ownership import IGNORE_ATTRIBUTE, ignored_paths
from pkgupdate.package.model.sources import parent_folders, path_in
from pkgupdate.package.tree import DiskTree
from pkgupdate.secrets.printable import printable, sanitize_program_output
from pkgupdate.upstream.gateway import Gateway, GitFailure
from pkgupdate.util.file_names import MANIFEST_SUFFIXES, YAML_SUFFIXES
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.locks import locked_file
from pkgupdate.util.permissions import is_denied
from pkgupdate.util.regex import regex
from pkgupdate.util.repository import LIST_FILES, WITH_UNTRACKED

NOW: Final = ""
"""The revision of the files as they are, with uncommitted edits."""
_GREP: Final = ("grep", "-l", "-z", "-F", "-f", "-", "--no-color", "--no-recurse-submodules")
_NOTHING_FOUND: Final = 1
FETCH_FLAGS: Final = ("--quiet", "--no-tags", "--no-recurse-submodules", "--no-auto-gc")
"""A repack in the background would make the next `--deepen` fail."""
_HISTORY_SECONDS: Final = 1800
_STATUSES: Final = ("-z", "--raw", "--no-abbrev", "--no-renames")
LINK_MODE: Final = "120000"
FILE_MODE: Final = "100644"
_INDEXED: Final = regex(r"\x00. (\d+) (\w+) \d\t([^\x00]+)")
_SKIP_WORKTREE: Final = regex(r"\x00[Ss] 1[02]\d+ \w+ \d\t([^\x00]+)")
_UNTRACKED: Final = regex(r"\x00\? ([^\x00]+)")
_SEARCHED_NAMES: Final = (*MANIFEST_SUFFIXES, "kustomization")

Entry = tuple[str, str]
"""A file's mode and its blob id. An untracked file has no id."""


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
        self._blobs: dict[str, bytes] = {}
        self._read_error: PkgUpdateError | None = None
        self._has_too_large_file = False

    @property
    @abstractmethod
    def head(self) -> str:
        """The current commit; empty if there is none yet."""

    @property
    @abstractmethod
    def entries(self) -> Mapping[str, Entry]:
        """The present files, except the untracked ones that Git ignores."""

    @property
    def paths(self) -> Set[str]:
        """The paths of the `entries`."""
        return self.entries.keys()

    def read_file(self, path: str) -> RepositoryFile | None:
        """Return a present file or symlink; None if there is none. Also raises OSError."""
        if path not in self.entries:
            return None
        mode, blob = self.entries[path]
        if blob not in self._blobs:
            self._load_with_similar_files(path)
        return RepositoryFile(self._blobs[blob], mode == LINK_MODE)

    def _load_with_similar_files(self, path: str) -> None:
        """Whoever reads one manifest reads most of them, and each batch costs a process."""
        if self._read_error:  # a server that is gone would be asked again for each file
            raise self._read_error
        paths = [path] if self._has_too_large_file else [path, *self._similar_files(path)]
        try:
            self.contents(self.head, {self.entries[wanted][1]: wanted for wanted in paths})
        except PkgUpdateError as error:
            if error.code != "too-large":
                self._read_error = error
                raise
            if self._has_too_large_file:
                raise
            self._has_too_large_file = True  # it fails its batch, but must not hide the others
            self._load_with_similar_files(path)

    def _similar_files(self, path: str) -> Iterable[str]:
        if self._may_deploy(path):
            return filter(self._may_deploy, self._stored_paths)
        if path.endswith(MANIFEST_SUFFIXES):
            return (other for other in self._stored_paths if other.endswith(MANIFEST_SUFFIXES))
        return ()

    def _may_deploy(self, path: str) -> bool:
        """Any YAML file may belong to Flux or Argo CD, and any symlink may lead to a package."""
        is_named_so = path.endswith(YAML_SUFFIXES) or is_kustomization(path) or is_kptfile(path)
        return is_named_so or self.entries[path][0] == LINK_MODE

    @property
    def _stored_paths(self) -> Collection[str]:
        """The files that only Git has."""
        return self.entries.keys()

    def contents(self, commit: str, paths: Mapping[str, str]) -> list[bytes]:
        """Like `read_blobs`, but read each blob only once in a run."""
        if missing := {blob: path for blob, path in paths.items() if blob not in self._blobs}:
            self._blobs.update(zip(missing, self.read_blobs(commit, missing), strict=True))
        return [self._blobs[blob] for blob in paths]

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
        for folder in parent_folders(paths):
            yield self.read(path_in(folder, ATTRIBUTES_FILE))
        yield self._attributes_of_clone()

    def _attributes_of_clone(self) -> bytes | None:
        return None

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

    def list_files(self, commit: str) -> dict[str, Entry]:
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
    """A repository on disk. fetch_history: see `RunOptions`.

    listing: returns `Checkout.ls_files_output` for the whole repository, which spares a process.
    """

    def __init__(
        self,
        top: Path,
        git_directory: Path,
        fetch_history: Callable[[], object] | None = None,
        listing: Callable[[], str] | None = None,
    ) -> None:
        super().__init__()
        self._top, self._disk = top, DiskTree(top)
        self._git = Gateway(git_directory, work_tree=top)
        self._fetch_history = fetch_history
        self._fetched_depth = 5
        self._listing = listing or (lambda: "\0" + self._query(*LIST_FILES, *WITH_UNTRACKED))
        self._fetch_searched_files = cache(self._fetch_hidden_manifests)

    @cached_property
    def head(self) -> str:
        """The commit that is checked out."""
        return self._query("rev-parse", "--verify", "--quiet", "HEAD").strip()

    @cached_property
    def entries(self) -> Mapping[str, Entry]:
        """The files of the index, and the untracked ones."""
        entries = {path: (mode, blob) for mode, blob, path in _INDEXED.findall(self._listing())}
        for path in self._untracked_paths:
            entries[path] = (LINK_MODE if self._is_link_on_disk(path) else FILE_MODE), ""
        return entries

    @cached_property
    def _untracked_paths(self) -> list[str]:
        return _UNTRACKED.findall(self._listing())

    @cached_property
    def _stored_paths(self) -> Collection[str]:
        """Those that a sparse checkout hides. Some may be on the disk nevertheless."""
        return self._hidden_paths()

    def _hidden_paths(self) -> set[str]:
        return set(_SKIP_WORKTREE.findall(self._listing()))

    @cached_property
    def absent_paths(self) -> Set[str]:
        """The files that a sparse checkout keeps off the disk."""
        return {path for path in self._stored_paths if not os.path.lexists(self._top / path)}

    def read_file(self, path: str) -> RepositoryFile | None:
        """Read from the disk, also an ignored file such as the input of a `secretGenerator`.

        A hidden file is read as Git stores it: a filter might decrypt what no mask knows.
        """
        if file := self._read_from_disk(path):
            return file
        return self._read_stored(path) if path in self._stored_paths else None

    def _read_stored(self, path: str) -> RepositoryFile | None:
        self._fetch_searched_files()
        return super().read_file(path)

    def _read_from_disk(self, path: str) -> RepositoryFile | None:
        with suppress(FileNotFoundError, NotADirectoryError, IsADirectoryError):
            return RepositoryFile(self._disk.read(path), self._is_link_on_disk(path))
        return None

    def _is_link_on_disk(self, path: str) -> bool:
        return os.path.islink(self._disk.full_path(path))  # noqa: PTH114

    def _fetch_hidden_manifests(self) -> None:
        """Ask the server of a partial clone once, for all that a search may read."""
        paths = [p for p in self._stored_paths if _is_searched(p) or self._may_deploy(p)]
        if paths and self._promisor and self.head:
            self._fetch_missing_blobs(self.head, {self.entries[path][1] for path in paths})

    def read(self, path: str, revision: str = NOW) -> bytes | None:
        """A file that a sparse checkout hides is read from the index."""
        if revision == NOW:
            file = self.read_file(path)
            return file.content if file else None
        name = f"{revision}:{path}"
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
        # `grep --untracked` would skip the committed files that match a `.gitignore`.
        paths = {*self._grep("--no-cached", words), *self._untracked_paths}
        paths.update(self._unreadable_paths)
        if self._stored_paths:
            paths.update(self._search_index(words))
        return paths

    @cached_property
    def _unreadable_paths(self) -> list[str]:
        """Git skips a file that it may not read. Whoever reads a search's results reports it."""
        searched = (path for path in self.entries if _is_searched(path))
        return [path for path in searched if is_denied(self._disk.full_path(path))]

    def _search_index(self, words: Collection[str]) -> list[str]:
        self._fetch_searched_files()
        return self._grep("--cached", words)

    def _grep(self, scope: str, words: Collection[str]) -> list[str]:
        patterns = b"\n".join((*map(os.fsencode, words), BOM_UTF16_LE, BOM_UTF16_BE))
        names = [f":(icase)*{name}*" for name in _SEARCHED_NAMES]
        return _split(os.fsdecode(self._run(*_GREP, scope, "--", *names, stdin=patterns)))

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

    def _attributes_of_clone(self) -> bytes | None:
        with suppress(OSError):
            return (self._git.git_dir / "info/attributes").read_bytes()
        return None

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


class PastCommit(TeamRepository):
    """A repository as it was at a commit."""

    def __init__(self, repository: TeamRepository, commit: str) -> None:
        super().__init__()
        self._repository, self._commit = repository, commit
        self._blobs = repository._blobs  # most files are the same in many commits

    @property
    def head(self) -> str:
        """That commit."""
        return self._commit

    @cached_property
    def entries(self) -> Mapping[str, Entry]:
        """Its files."""
        return self._repository.list_files(self._commit)

    def read(self, path: str, revision: str = NOW) -> bytes | None:
        """Read from that commit, unless another is given."""
        return self._repository.read(path, revision or self._commit)

    def read_blobs(self, commit: str, paths: Mapping[str, str]) -> Iterator[bytes]:
        """As the repository does."""
        return self._repository.read_blobs(commit, paths)

    def remote_urls(self) -> list[str]:
        """Those of today."""
        return self._repository.remote_urls()

    def search(self, words: Collection[str]) -> Iterable[str]:
        """Leave the search to the caller."""
        return self.paths

    def _run_query(self, *arguments: str) -> str:
        return self._repository._run_query(*arguments)

    def _check_attribute(self, paths: Collection[str]) -> str:
        return self._repository._check_attribute(paths)

    def _attributes_of_clone(self) -> bytes | None:
        return self._repository._attributes_of_clone()


def _is_searched(path: str) -> bool:
    """Apply the pathspecs of `WorkTree._grep`."""
    return any(name in path.lower() for name in _SEARCHED_NAMES)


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
