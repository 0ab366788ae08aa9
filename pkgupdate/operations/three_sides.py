"""Read the inputs and write the output of `pkgupdate merge`."""

import os
import stat
from collections.abc import Iterator
from pathlib import Path

from pkgupdate.document.encoding import decode
from pkgupdate.errors import ApplyError, Location, PackageError, UsageError
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange, PackageMerge
from pkgupdate.package.tree import (
    EMPTY_TREE,
    DiskTree,
    FileKind,
    FileState,
    MemoryTree,
    Tree,
    read_file_state,
)
from pkgupdate.planning.write_file import write_file
from pkgupdate.util.limits import read_limited
from pkgupdate.verdict.notes import NamedNote, Note

STDOUT = "-"
_PIPED = "stdin.yaml"
"""The assumed file name if all inputs are pipes or devices."""


class ThreeSides:
    """Three versions of a file or folder; any may be absent. `path` overrides the file name.

    Raises UsageError `mixed-sides` or `no-sides`, and PackageError `unreadable`.
    """

    def __init__(
        self,
        original: Path | None,
        upstream: Path | None,
        local: Path | None,
        output: str | None,
        path: str | None = None,
    ) -> None:
        self._output = output
        given = Sides(original, upstream, local)
        here = given.map(
            lambda path: path if path and _exists(path) and not _is_null_path(path) else None
        )
        self.notes = [
            NamedNote(Note.MISSING_SIDE, f"{path} does not exist and is treated as empty")
            for path, found in zip(given, here, strict=True)
            if path and found is None and not _is_null_path(path)
        ]
        kinds = {path.is_dir() for path in here if path}
        if not kinds:
            raise UsageError(
                "no-sides",
                "none of the three versions exists",
                hint="give --original, --upstream and --local",
            )
        if len(kinds) > 1 or (kinds == {True} and output == STDOUT):
            raise UsageError(
                "mixed-sides",
                "cannot merge files with folders"
                if len(kinds) > 1
                else "a folder cannot be written to stdout",
                hint="give three files or three folders, and an --output of that kind",
            )
        self.are_folders = kinds == {True}
        self._name = Path(path).name if path else self._file_name(given)
        self.trees: Sides[Tree] = here.map(self._read_tree)

    def result_text(self, merged: PackageMerge) -> str:
        """Return the merged file as text. Raises UsageError `binary-to-stdout`."""
        state = self._merged_file(merged)
        text = decode(state.content) if state else ""
        if text is None:
            raise UsageError(
                "binary-to-stdout",
                "a binary file cannot be written to stdout",
                hint="use --output FILE",
            )
        return text

    def write_result(self, merged: PackageMerge) -> None:
        """Write the result to the output path, if any. Unrelated files there are kept."""
        if self._output is None or self._output == STDOUT:
            return
        target = Path(self._output)
        if not self.are_folders:
            write_file(target.resolve(strict=_exists(target)), self._merged_file(merged))
            return
        from pkgupdate.journal.journal import apply_changes

        try:
            target.mkdir(parents=True, exist_ok=True)
        except OSError as e:
            raise ApplyError(
                "write-failed",
                "cannot make the output folder",
                where=Location(str(target)),
                why=e,
            ) from e
        apply_changes(target, self._output_changes(DiskTree(target), merged))

    def _file_name(self, given: Sides[Path | None]) -> str:
        """Choose the name that determines the file type."""
        output = Path(self._output) if self._output and self._output != STDOUT else None
        named = [path for path in (given.local, output, given.upstream, given.original) if path]
        files = [path for path in named if path.is_file() or not path.exists()]
        return files[0].name if files else _PIPED

    def _read_tree(self, path: Path | None) -> Tree:
        if path is None:
            return EMPTY_TREE
        if self.are_folders:
            return DiskTree(path)
        try:
            return MemoryTree({self._name: _file_state(path)})
        except OSError as e:
            raise PackageError(
                "unreadable",
                "cannot read the file",
                where=Location(str(path)),
                why=e,
            ) from e

    def _merged_file(self, merged: PackageMerge) -> FileState | None:
        return merged.result(self._name, read_file_state(self.trees.local, self._name))

    def _output_changes(self, target: Tree, merged: PackageMerge) -> Iterator[FileChange]:
        """Yield the changes that turn the output folder into the merge result."""
        wanted = {change.path: change.after for change in merged.changes}
        for path in [p for p in self.trees.local.entries if p not in wanted]:
            if target.entries.get(path) != self.trees.local.entries[path]:
                wanted[path] = read_file_state(self.trees.local, path)
        for path, after in wanted.items():
            before = read_file_state(target, path)
            if before != after:
                yield FileChange(path, before, after)


def _exists(path: Path) -> bool:
    """`Path.exists` is also false without permission. That side would count as deleted."""
    try:
        path.stat()
    except FileNotFoundError, NotADirectoryError:
        return False
    return True


def _is_null_path(path: Path) -> bool:
    """Return whether the path is Git's placeholder for a missing file."""
    return str(path) == os.devnull


def _file_state(path: Path) -> FileState:
    """Read a file or pipe, following symbolic links."""
    mode = path.stat().st_mode
    kind = FileKind.EXEC if stat.S_ISREG(mode) and mode & 0o111 else FileKind.FILE
    with path.open("rb") as file:
        return FileState.whole(kind, read_limited(file, str(path)))
