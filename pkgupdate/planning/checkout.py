"""Convert between a package's work tree files and the content that Git stores.

Files are compared as Git compares them. Line ending conversion and filters are not changes, files
outside a sparse checkout are not deletions, and an ignored file belongs to the package only if
upstream has it.
"""

import os
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import contextmanager, suppress
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import cached_property, partial
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate import profiles
from pkgupdate.advice import shell_line
from pkgupdate.errors import Location, PackageError, PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import Content, content_type
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.package.tree import (
    BLOB_ID_LENGTH,
    DiskTree,
    Entries,
    FileEntry,
    FileKind,
    FileState,
    MemoryTree,
    Overlay,
    Tree,
    blob_id,
    read_file_state,
)
from pkgupdate.package.write_check import check_write
from pkgupdate.planning.line_endings import paths_with_crlf
from pkgupdate.planning.rule_files import ATTRIBUTES, is_rule_file, work_tree_with_rules
from pkgupdate.util.letter_case import spelled_as_on_disk
from pkgupdate.util.lines import has_bare_lf, to_crlf, to_lf
from pkgupdate.util.package_site import site_on_disk
from pkgupdate.util.regex import regex
from pkgupdate.util.repository import (
    LIST_FILES,
    WITH_UNTRACKED,
    common_git_directory,
    find_repository,
    user_git_config_directory,
)

if TYPE_CHECKING:
    from pkgupdate.upstream.gateway import Gateway

_KINDS: Final = {"100644": FileKind.FILE, "100755": FileKind.EXEC, "120000": FileKind.LINK}
_FILTERS: Final = ("filter", "ident", "working-tree-encoding")
"""Attributes that make Git convert more than line endings."""
_UNCHANGED: Final = regex(r"\x00[Sa-z] (\d+) (\w+) \d\t([^\x00]+)")
_OFF: Final = (b"unspecified", b"unset")
IGNORED: Final = "!!"
"""The `git status` code of an ignored file."""
UNTRACKED: Final = "??"


class Checkout:
    """The package at `root` in its repository. Outside a repository, nothing is converted.

    lists_all: `ls_files_output` covers the entire repository with its untracked files.
    site: the package's, from `top`, which is the repository or else the package's folder.
    """

    def __init__(self, root: Path, *, lists_all: bool = False) -> None:
        self._lists_all = lists_all
        site = site_on_disk(root)
        self._root = spelled_as_on_disk(Path(site.folder).resolve())
        self._address, self._stored_name = self._root / site.file, site.stored_name
        self.repository = find_repository(self._root)
        self.top = self.repository[0] if self.repository else self._root
        self.site = site._replace(folder="/".join(self._root.relative_to(self.top).parts))
        self._as_stored: dict[str, FileState] = {}
        self._with_crlf: set[str] = set()
        self._has_met_filter = False  # one may also come from the system's attributes

    @cached_property
    def files(self) -> Tree:
        """The package's files, even outside a sparse checkout. Raises as `git_status_codes`."""
        disk = DiskTree(self._address)
        return (
            Overlay(disk, _GitOnlyTree(self._sparse_checkout_files, self._run_git))
            if self._sparse_checkout_files
            else disk
        )

    @cached_property
    def git_status_codes(self) -> Mapping[str, str]:
        """The two-letter `git status` code of each changed, untracked or ignored file.

        Raises PackageError `git-failed`, UpstreamError `git-missing`.
        """
        if self.repository is None:
            return {}
        options = ("--porcelain", "-z", "--no-renames", "--ignore-submodules=all")
        others = ("--untracked-files=all", "--ignored")
        _, place = self._prefix_and_pathspec()
        records = self._run_git("status", *options, *others, "--", place).split(b"\0")
        entries = (read_status_entry(os.fsdecode(record)) for record in records if record)
        return {self._name_in_package(path): code for path, code in entries}

    @cached_property
    def uncommitted_files(self) -> Mapping[str, bytes | None]:
        """The on-disk content of each file that differs from HEAD; None if it was deleted.

        Raises as `git_status_codes`.
        """
        disk = DiskTree(self._address)
        return {
            path: disk.read(path) if path in disk.entries else None
            for path, state in self.git_status_codes.items()
            if state != IGNORED
        }

    @cached_property
    def ignored_files(self) -> Set[str]:
        """The files that Git ignores. Raises as `git_status_codes`."""
        return {path for path, state in self.git_status_codes.items() if state == IGNORED}

    @cached_property
    def ls_files_output(self) -> str:
        """The output of `git ls-files -z -v --stage`, after a leading NUL.

        Raises as `git_status_codes`.
        """
        if self.repository is None:
            return ""
        scope = WITH_UNTRACKED if self._lists_all else ("--", self._prefix_and_pathspec()[1])
        return "\0" + os.fsdecode(self._run_git(*LIST_FILES, *scope))

    def search_output(self, *arguments: str, stdin: bytes = b"") -> bytes:
        """Run a Git command that fails if it finds nothing, and return what it found."""
        try:
            return self._run_git(*arguments, stdin=stdin)
        except PackageError:
            return b""

    def committed_versions(self, name: str) -> Iterator[bytes]:
        """Yield the contents that a file has had on the current branch, newest first."""
        return filter(
            None, (self.committed_content(commit, name) for commit in self.commits_changing([name]))
        )

    def commits_changing(self, names: Iterable[str]) -> list[str]:
        """List the commits on the current branch that changed these files, newest first."""
        if self.repository is None:
            return []
        places = (self._prefix_and_pathspec()[1] + self._stored_name(name) for name in names)
        # A branch without commits has no HEAD.
        return self._run_git("rev-list", "--ignore-missing", "HEAD", "--", *places).decode().split()

    def is_shallow(self) -> bool:
        """Return whether the clone lacks older commits."""
        if not self.repository:
            return False
        return self._run_git("rev-parse", "--is-shallow-repository").strip() == b"true"

    def committed_content(self, revision: str, name: str) -> bytes | None:
        """Return a file's stored content; None if the revision or the file does not exist."""
        if self.repository is None:
            return None
        with suppress(PackageError):
            return self._run_git("cat-file", "blob", f"{revision}:{self._path_in_repository(name)}")
        return None

    def read_blobs(self, names: Iterable[str]) -> dict[str, bytes]:
        """Return those of the blobs that exist. Each is named as `REVISION:PATH`."""
        from pkgupdate.util.blob_batch import read_blob_batch

        return read_blob_batch(names, lambda feed: self._run_git("cat-file", "--batch", stdin=feed))

    def content_to_store(
        self, file: Path, content: bytes, work_tree: Path | None = None
    ) -> bytes | None:
        """Return what `git add` would store for this content of a file; None if its filter fails.

        work_tree: a folder whose attributes apply instead. The repository gets no object.
        """
        elsewhere = self._options_for_work_tree(work_tree) if work_tree else ()
        path = file.relative_to(self.top).as_posix()
        command = (*elsewhere, "hash-object", "-w", "--stdin", f"--path={path}")
        with suppress(PackageError), self._git_with_temporary_objects() as git:
            oid = self._run_git(*command, stdin=content, git=git).decode().strip()
            return self._run_git("cat-file", "blob", oid, git=git)
        return None

    def changes_to_restore(self, revision: str) -> list[FileChange]:
        """Return the changes that give the files the content of a revision, in work tree form."""
        _, place = self._prefix_and_pathspec()
        options = ("--raw", "-z", "--no-renames", "--no-abbrev", "--ignore-submodules=all")
        fields = os.fsdecode(self._run_git("diff", *options, revision, "--", place)).split("\0")
        old: dict[str, FileState | None] = {
            p: None for p, s in self.git_status_codes.items() if s == UNTRACKED
        }
        for about, name in zip(fields[::2], fields[1::2], strict=False):
            mode, _, oid, *_ = about.removeprefix(":").split()
            state = None
            if kind := _KINDS.get(mode):
                form = ("--filters", f"--path={name}") if kind.is_file else ("blob",)
                state = FileState.whole(kind, self._run_git("cat-file", *form, oid))
            old[self._name_in_package(name)] = state
        return [
            FileChange(path, read_file_state(self.files, path), state)
            for path, state in old.items()
        ]

    def ignored_among(self, names: Iterable[str]) -> set[str]:
        """Return the files that Git ignores and does not track. They need not exist."""
        if self.repository is None:
            return set()
        paths = (self.top / self._path_in_repository(name) for name in names)
        listed = b"".join(os.fsencode(f"{path}\0") for path in paths)
        output = (
            self.search_output("check-ignore", "-z", "--stdin", stdin=listed) if listed else b""
        )
        ignored = (Path(os.fsdecode(path)) for path in output.split(b"\0") if path)
        return {self._name_in_package(path.relative_to(self.top).as_posix()) for path in ignored}

    @cached_property
    def edited_unnoticed(self) -> Set[str]:
        """The edited files that `git status` omits, being skip-worktree or assume-unchanged."""
        if self.repository is None:
            return set()
        entries = self.files.entries
        marked = self._assume_unchanged_files.items()
        return {name for name, stored in marked if name in entries and entries[name] != stored}

    @property
    def may_have_filters(self) -> bool:
        """Whether a file of the package may have a Git filter. Raises as `git_status_codes`."""
        if self.repository is None:
            return False
        around = (folder for folder in self._root.parents if folder.is_relative_to(self.top))
        files = [folder / ATTRIBUTES for folder in (self._root, *around)]
        files.append(common_git_directory(self.repository[1]) / "info" / "attributes")
        files.append(self._attributes_of_user)
        if self._root.is_dir():
            inside = (name for name in self.files.entries if name.endswith(f"/{ATTRIBUTES}"))
            files += map(self.path_on_disk, inside)
        readable = (file for file in files if os.access(file, os.R_OK) and file.is_file())
        return self._has_met_filter or any(b"filter" in file.read_bytes() for file in readable)

    @cached_property
    def _attributes_of_user(self) -> Path:
        output = self._run_git("config", "--type=path", "--default=", "core.attributesFile")
        if configured := os.fsdecode(output).removesuffix("\n"):
            return self.top / configured
        with suppress(RuntimeError):  # a container's user may have no home
            return user_git_config_directory() / "attributes"
        return Path(os.devnull)

    @property
    def may_have_private_files(self) -> bool:
        """Whether Git may lack the plain text of a file. Raises as `git_status_codes`."""
        return bool(self.git_status_codes or self.edited_unnoticed or self.may_have_filters)

    @property
    def is_hidden_by_sparse_checkout(self) -> bool:
        """Whether a sparse checkout hides a package in or below this folder."""
        with suppress(PkgUpdateError):
            return self.repository is not None and any(
                not self._root.exists()
                or (Path(path).name == KPTFILE and not (self._root / path).exists())
                for path in self._assume_unchanged_files
            )
        return False

    @property
    def submodule_command(self) -> str:
        """The command that checks out the enclosing submodule; empty if none is needed.

        Raises as `git_status_codes`.
        """
        if self.repository is None or not (self.repository[0] / ".gitmodules").is_file():
            return ""
        below = self._root.relative_to(self.repository[0]).as_posix()
        around = {below, *ancestors(below)}
        listing = self._run_git("ls-files", "-z", "--full-name", "--stage", "--", ":(top)")
        links = (line.partition(b"\t")[2] for line in listing.split(b"\0") if line[:6] == b"160000")
        submodule = next((path for path in map(os.fsdecode, links) if path in around), "")
        return f"git submodule update --init {shell_line(Path(submodule))}" if submodule else ""

    def sides_in_stored_form(self, directory: str, sides: Sides[Tree]) -> Sides[Tree]:
        """Return the three trees of a package, with local files in Git's stored form."""
        if self.repository is None:
            return sides
        original, upstream = sides.original.entries, sides.upstream.entries
        paths = original.keys() | upstream.keys()
        changed = {path for path in paths if original.get(path) != upstream.get(path)}
        local = self._stored_tree(directory, sides, changed | (paths & {KPTFILE}), is_merged=True)
        return sides._replace(local=local)

    def tree_in_stored_form(self, local: Tree, original: Tree, upstream: Tree) -> Tree:
        """Return all local files in Git's stored form, for comparison."""
        if self.repository is None:
            return local
        return self._stored_tree("", Sides(original, upstream, local), local.entries.keys())

    def to_work_tree_form(self, changes: Iterable[FileChange]) -> list[FileChange]:
        """Convert changes to work tree form, applying smudge filters and line endings.

        Raises PackageError `sparse-checkout` for a skip-worktree or assume-unchanged file, whose
        change would not be committed, and `git-failed` if a filter fails.
        """
        changes = list(changes)
        if self.repository is None:
            return changes
        for path in sorted(change.path for change in changes):
            if path in self._assume_unchanged_files:
                is_hidden = path in self._sparse_checkout_files
                raise PackageError(
                    "sparse-checkout",
                    "upstream changed a file that a sparse checkout hides"
                    if is_hidden
                    else "upstream changed a file marked skip-worktree or assume-unchanged",
                    where=Location(file=path),
                    hint="check it out first: git sparse-checkout add FOLDER, "
                    "or git sparse-checkout disable"
                    if is_hidden
                    else "clear the flags: git update-index --no-skip-worktree "
                    "--no-assume-unchanged FILE",
                )
        filtered = self._filtered_paths(c.path for c in changes if c.path in self._as_stored)
        found = []
        for path, before, after in changes:
            stored = self._as_stored.get(path)
            if before and stored:
                if stored == after:
                    continue
                before = replace(before, stored=stored.content)
            if after and after.kind is not FileKind.LINK:
                kept = written = after.content
                if path in filtered and content_type(kept) is not Content.LFS_POINTER:
                    written = self._checkout_content(path, kept)
                if path in self._with_crlf and b"\0" not in kept:
                    kept, written = to_lf(kept), to_crlf(written)
                if written != kept:
                    check_write(path, after)
                    after = replace(FileState.whole(after.kind, written), stored=kept)
            if after != before:
                found.append(FileChange(path, before, after))
        return self.with_line_endings(found)

    def with_line_endings(self, changes: Iterable[FileChange]) -> list[FileChange]:
        """Give CRLF to the files that are new or generated again, wherever a checkout would."""
        changes = list(changes)
        with_crlf = self._names_with_crlf(changes)
        converted = []
        for path, before, after in changes:
            if after and path in with_crlf:
                check_write(path, after)
                # A diff must show both sides in one form.
                stored = None if before and before.stored is None else to_lf(after.content)
                after = replace(FileState.whole(after.kind, to_crlf(after.content)), stored=stored)
                if after == before:
                    continue
            converted.append(FileChange(path, before, after))
        return converted

    def _names_with_crlf(self, changes: list[FileChange]) -> set[str]:
        if self.repository is None:
            return set()
        contents = {
            self._path_in_repository(path): after.content
            for path, before, after in changes
            if after and _introduces_lf(before, after)
        }
        if not contents:
            return set()
        rules = {self.path_on_disk(c.path): c.after for c in changes if is_rule_file(c.path)}
        if rules:
            with work_tree_with_rules(self.top, map(self.top.joinpath, contents), rules) as folder:
                ask = partial(self.search_output, *self._options_for_work_tree(folder))
                paths = paths_with_crlf(contents, ask)
        else:
            paths = paths_with_crlf(contents, self.search_output)
        names = set(map(self._name_in_package, paths))
        return names - self.ignored_among(names)  # Git never checks those out

    def _options_for_work_tree(self, folder: Path) -> tuple[str, ...]:
        """Return the options with which Git takes this folder for the work tree."""
        assert self.repository
        return "-C", str(folder), "--work-tree=.", f"--git-dir={self.repository[1]}"

    def _stored_tree(
        self, directory: str, sides: Sides[Tree], paths: Set[str], *, is_merged: bool = False
    ) -> Tree:
        """Return the local tree with the files at `paths` in Git's stored form.

        is_merged: the files will be written back, so the conversion must lose nothing.
        """
        local = sides.local
        known = sides.original.entries.keys() | sides.upstream.entries.keys()
        own = [path for path in local.entries if path not in known]
        ignored = {path for path in own if path_in(directory, path) in self.ignored_files}
        converted = self._convert_to_stored_form(
            directory, sides, paths - ignored, is_merged=is_merged
        )
        stored = MemoryTree(dict(converted))
        return Overlay(local, stored, without=ignored) if ignored or stored.entries else local

    def _convert_to_stored_form(
        self, directory: str, sides: Sides[Tree], paths: Iterable[str], *, is_merged: bool
    ) -> Iterator[tuple[str, FileState]]:
        """Yield the stored form of files, unless it is less similar to upstream's version.

        That happens, for example, when a filter encrypts a file that upstream has in plain text.
        """
        local = sides.local
        others: dict[str, tuple[str, Tree | None]] = {}
        for path in paths:
            if (
                path not in local.entries
                or "\n" in path
                or path_in(directory, path) in self._sparse_checkout_files
            ):
                continue
            other = next((side for side in sides[:2] if path in side.entries), None)
            ours, theirs = local.entries[path], other.entries[path] if other else None
            if ours.kind.is_file and (
                theirs is None or (theirs.kind.is_file and ours.oid != theirs.oid)
            ):
                others[path_in(directory, path)] = path, other
        filtered = self._filtered_paths(others)
        contents: dict[str, bytes] = {}
        for place, (path, _) in others.items():
            content = local.read(path)
            if place in filtered or b"\r\n" in content:
                contents[place] = content
        for place, stored in self._apply_clean_filters(contents, filtered):
            (path, other), content = others[place], contents[place]
            if stored == content:
                continue
            if is_merged and place in filtered and self._loses_text(place, content, stored):
                continue
            if other is None or _is_at_least_as_similar(stored, content, other.read(path)):
                if b"\r\n" in content and b"\r\n" not in stored:
                    self._with_crlf.add(place)
                state = FileState.whole(local.entries[path].kind, stored)
                self._as_stored[place] = state
                yield path, state

    def _loses_text(self, path: str, content: bytes, stored: bytes) -> bool:
        """A filter may redact a password, and have no smudge command that brings it back."""
        if content_type(stored) is not Content.TEXT:
            return False
        return not set(content.split()) <= set(self._checkout_content(path, stored).split())

    def _apply_clean_filters(
        self, contents: Mapping[str, bytes], filtered: Set[str]
    ) -> Iterator[tuple[str, bytes]]:
        """Yield each file's content after clean filters and line ending conversion."""
        if filtered:
            from pkgupdate.upstream.objects import ObjectReader

            # Content planned by this update is already in stored form.
            present = [p for p in filtered if self.path_on_disk(p).read_bytes() == contents[p]]
            with self._git_with_temporary_objects() as git, ObjectReader(git) as reader:
                oids = self._hash_files(present, "-w", git=git)
                for path, blob in zip(present, reader.read(oids), strict=True):
                    yield path, blob.data
        if with_crlf := contents.keys() - filtered:
            for path, oid in zip(with_crlf, self._hash_files(with_crlf), strict=True):
                plain = to_lf(contents[path])
                if oid == blob_id(plain, len(oid)):
                    yield path, plain

    def _checkout_content(self, path: str, content: bytes) -> bytes:
        """Return the content that Git would check out for this stored content."""
        with self._git_with_temporary_objects() as git:
            oid = (
                self._run_git("hash-object", "-w", "--stdin", stdin=content, git=git)
                .decode()
                .strip()
            )
            place = self._path_in_repository(path)
            return self._run_git("cat-file", "--filters", f"--path={place}", oid, git=git)

    def stores_as_written(self, names: Sequence[str]) -> bool:
        """Return whether Git would notice edits of some files, and convert only line endings."""
        paths = (f":(top,literal){self._path_in_repository(name)}" for name in names)
        rows = self._run_git("ls-files", "-z", "-v", "--", *paths).split(b"\0")
        is_noticed = all(row.startswith(b"H") for row in rows if row)
        return is_noticed and not self._filtered_paths(names)

    def _filtered_paths(self, paths: Iterable[str]) -> Set[str]:
        """Return the files for which Git converts more than line endings."""
        listed = b"".join(os.fsencode(f"{self._path_in_repository(path)}\0") for path in paths)
        if not listed:
            return set()
        found = self._run_git("check-attr", "-z", "--stdin", *_FILTERS, stdin=listed).split(b"\0")
        named = zip(found[::3], found[2::3], strict=False)
        names = {self._name_in_package(os.fsdecode(p)) for p, value in named if value not in _OFF}
        self._has_met_filter |= bool(names)
        return names

    def _hash_files(
        self, paths: Iterable[str], *options: str, git: Gateway | None = None
    ) -> list[str]:
        """Return the blob ids that Git would store for these files."""
        listed = b"\n".join(os.fsencode(self._path_in_repository(path)) for path in paths)
        command = ("hash-object", "--stdin-paths", *options)
        return self._run_git(*command, stdin=listed, git=git).decode().split()

    @cached_property
    def _sparse_checkout_files(self) -> Mapping[str, FileEntry]:
        """The tracked files that are absent from disk without counting as deleted."""
        if self.repository is None:
            return {}
        return {
            path: entry
            for path, entry in self._assume_unchanged_files.items()
            if not os.path.lexists(self.path_on_disk(path))
        }

    @cached_property
    def _assume_unchanged_files(self) -> Mapping[str, FileEntry]:
        """The files marked skip-worktree or assume-unchanged."""
        prefix, _ = self._prefix_and_pathspec()
        return {
            self._name_in_package(path): FileEntry(_KINDS[mode], oid)
            for mode, oid, path in _UNCHANGED.findall(self.ls_files_output)
            if mode in _KINDS and path.startswith(prefix)
        }

    def path_on_disk(self, name: str) -> Path:
        """Return the absolute path of a file of the package."""
        return self._root / self._stored_name(name)

    def _path_in_repository(self, name: str) -> str:
        return self.site._replace(folder=self._prefix).path(name)

    def _name_in_package(self, path: str) -> str:
        return self._stored_name(path.removeprefix(self._prefix))

    @cached_property
    def _prefix(self) -> str:
        return self._prefix_and_pathspec()[0]

    def _prefix_and_pathspec(self) -> tuple[str, str]:
        """Return the package's path prefix in the repository, and its pathspec."""
        assert self.repository
        below = self._root.relative_to(self.repository[0]).as_posix()
        prefix = "" if below == "." else f"{below}/"
        return prefix, f":(top,literal){prefix}"

    @cached_property
    def _git_gateway(self) -> Gateway:
        from pkgupdate.upstream.gateway import Gateway

        assert self.repository
        top, git_directory = self.repository
        return Gateway(git_directory, work_tree=top)

    @contextmanager
    def _git_with_temporary_objects(self) -> Iterator[Gateway]:
        """Run Git with a temporary object directory, leaving the repository unchanged."""
        from tempfile import TemporaryDirectory

        from pkgupdate.upstream.gateway import Gateway

        assert self.repository
        top, git_directory = self.repository
        where = ("rev-parse", "--path-format=absolute", "--git-path", "objects")
        with TemporaryDirectory(prefix="pkgupdate-") as folder:
            (Path(folder) / "info").mkdir()
            (Path(folder) / "info/alternates").write_bytes(self._run_git(*where))
            yield Gateway(git_directory, work_tree=top, new_objects=Path(folder))

    def _run_git(self, *arguments: str, stdin: bytes = b"", git: Gateway | None = None) -> bytes:
        from pkgupdate.secrets.printable import sanitize_program_output
        from pkgupdate.upstream.gateway import GitFailure

        try:
            return (git or self._git_gateway).run(*arguments, stdin=stdin).stdout
        except GitFailure as e:
            assert self.repository
            trust = (
                f"git config --global --add safe.directory {shell_line(str(self.repository[0]))}"
            )
            raise PackageError(
                "git-failed",
                f"cannot read the Git status of {self._root}",
                why=sanitize_program_output(e.stderr, shows_object_ids=True),
                hint=f"if you trust the repository's owner: {trust}"
                if "dubious ownership" in e.stderr
                else "fix the problem that `git status` reports",
            ) from e


class _GitOnlyTree:
    """A tree of files that exist in Git but not on disk."""

    def __init__(self, entries: Mapping[str, FileEntry], run: Callable[..., bytes]) -> None:
        self._blobs = entries
        self._run = run
        self.entries = Entries(entries, self._look_up_entry)

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        return self._run("cat-file", "blob", self._blobs[path].oid)

    def _look_up_entry(self, path: str) -> FileEntry:
        entry = self._blobs[path]
        is_own = len(entry.oid) == BLOB_ID_LENGTH
        return entry if is_own else entry._replace(oid=blob_id(self.read(path)))


def content_for_checkout(file: Path, content: bytes) -> bytes:
    """Return the content of a single new file with the line endings that a checkout would give."""
    change = FileChange(file.name, None, FileState.whole(FileKind.FILE, content))
    (converted,) = Checkout(file.parent).with_line_endings([change])
    assert converted.after
    return converted.after.content


def _introduces_lf(before: FileState | None, after: FileState) -> bool:
    """Return whether a file gets its first lines that end with LF alone."""
    had_lf = before is not None and has_bare_lf(before.content)
    return after.kind.is_file and not had_lf and has_bare_lf(after.content)


def read_status_entry(entry: str) -> tuple[str, str]:
    """Return the path and code of a `git status` entry. An untracked `.DS_Store` is ignored."""
    code, path = entry[:2], entry[len("XY ") :]
    return path, IGNORED if code == UNTRACKED and is_desktop_file(path) else code


def is_desktop_file(path: str) -> bool:
    """Return whether a desktop or an editor makes files of this name."""
    name = path.rpartition("/")[2]
    return any(fnmatchcase(name, pattern) for pattern in profiles.names("desktop", "desktop_file"))


def _is_at_least_as_similar(one: bytes, other: bytes, target: bytes) -> bool:
    """Return whether `one` is at least as similar to the target, by type and shared lines."""
    lines = set(target.split(b"\n"))
    similarity = [
        (content_type(each) is content_type(target), len(lines.intersection(each.split(b"\n"))))
        for each in (one, other)
    ]
    return similarity[0] >= similarity[1]
