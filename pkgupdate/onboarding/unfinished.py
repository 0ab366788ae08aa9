"""Remember what `setup` has written but not committed, so that a run after a crash can finish."""

import json
from collections.abc import Mapping, Sequence, Set
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from typing import Final

from pkgupdate.git.repository.process import Git
from pkgupdate.journal.journal import apply_changes, forget_last_change
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.util.package_site import package_path

_FORMAT: Final = 1


class UnfinishedSetup:
    """The file `pkgupdate-setup.json` in Git's folder: the digest of each written file."""

    def __init__(self, top: Path) -> None:
        self._top, self._git = top, Git(top)
        self._file = (
            top / self._git.run_checked("rev-parse", "--git-path", "pkgupdate-setup.json").text
        )

    def record(self, written: Mapping[Path, Sequence[FileChange]]) -> None:
        """Call this before the files are written."""
        digests = {
            package_path(root, change.path).as_posix(): sha256(change.after.content).hexdigest()
            for root, changes in written.items()
            for change in changes
            if change.after
        }
        self._file.write_text(json.dumps({"format": _FORMAT, "files": digests}), encoding="utf-8")

    def forget(self) -> None:
        """Call this once the files are committed, reverted, or left to the user."""
        self._file.unlink(missing_ok=True)

    def revert(self, uncommitted: Set[str]) -> list[str]:
        """Revert an interrupted run, so that this one starts clean.

        If someone has worked on its files since, revert none, and return the uncommitted ones.
        """
        digests = {
            path: digest for path, digest in self._read().items() if (self._top / path).is_file()
        }
        contents = {path: (self._top / path).read_bytes() for path in digests}
        written = {path for path in digests if sha256(contents[path]).hexdigest() == digests[path]}
        left = uncommitted & digests.keys()
        if left != written:
            return sorted(left)
        if changes := [
            FileChange(path, _file(contents[path]), self._committed(path)) for path in left
        ]:
            self._git.run("reset", "--quiet", "--", *(f":(literal){path}" for path in left))
            apply_changes(self._top, changes)
            forget_last_change(self._top)
        return []

    def _read(self) -> dict[str, str]:
        with suppress(OSError, ValueError, KeyError, TypeError):
            data = json.loads(self._file.read_bytes())
            return dict(data["files"]) if data["format"] == _FORMAT else {}
        return {}

    def _committed(self, path: str) -> FileState | None:
        result = self._git.run("cat-file", "--filters", f"HEAD:{path}")
        return None if result.status else _file(result.stdout)


def _file(content: bytes) -> FileState:
    return FileState.whole(FileKind.FILE, content)
