"""Put a package back as it was, after its commit has failed.

    a file or its index entry                                  afterwards
    was written or staged by the update                        is restored
    is in the package, was clean, and changed in the attempt   is restored, and a copy is kept
    had uncommitted work, or is outside the package            stays as it is now

Usually a hook made that change. But so may a person while a slow hook runs, hence the copy.
"""

from __future__ import annotations

import os
import time
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory, mkdtemp
from typing import Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.process import PATHS_FROM_STDIN, Git
from pkgupdate.journal.journal import undo
from pkgupdate.journal.state import make_state_directory
from pkgupdate.package.model.ownership import ownership_on_disk
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.written import Written
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

_LOCK_DELAYS: Final = (0.1, 0.2, 0.5, 1, 2)
"""The seconds to wait each time that another Git process has the index."""


class Attempt:
    """The state before a commit. Create it after writing the files, and before staging them.

    paths: the files that the commit stages. has_hooks: a hook may change other files.
    """

    def __init__(
        self,
        git: Git,
        index: Path,
        packages: Sequence[Written],
        paths: Iterable[Path],
        *,
        has_hooks: bool,
    ) -> None:
        assert git.directory
        self._git, self._top = git, git.directory.resolve()
        self._index, self._packages = index, packages
        self._index_before = index.read_bytes() if index.exists() else None
        self._own = {self._name_of(path) for path in paths}
        self._uncommitted_before = self._uncommitted_files() if has_hooks else None

    def revert(self) -> str:
        """Restore the files and their index entries, and say what the user needs to know."""
        regenerated, left = self._changed_meanwhile()
        copies = self._keep_copies(regenerated)
        for package in self._packages:
            undo(package.root, edited_too=True)  # a hook may have reformatted the files
        lines = ["the files and the index were restored"]
        try:
            tracked = self._restore_index_entries({*self._own, *regenerated})
            self._restore_files(regenerated, tracked)
        except PkgUpdateError as error:
            return f"the update was reverted, but not Git's index; see `git status` ({error.why})"
        if regenerated:
            lines.append(f"changed during the commit, and restored too: {_listed(regenerated)}")
        if copies:
            lines.append(f"their changed versions are in {printable(str(copies))}")
        if left:
            lines.append(f"changed too, but kept for their uncommitted work: {_listed(left)}")
        return "\n".join(lines)

    def _name_of(self, path: Path) -> str:
        return Path(os.path.relpath(path, self._top)).as_posix()

    def _uncommitted_files(self) -> dict[str, bytes | None]:
        """Return the packages' files that differ from HEAD, except those that the update wrote."""
        files = {}
        for package in self._packages:
            checkout, owner = Checkout(package.root), ownership_on_disk(package.root)
            written = {change.path for change in package.changes}
            for name, content in checkout.uncommitted_files.items():
                if name not in written and owner.owns(name):
                    files[self._name_of(checkout.path_on_disk(name))] = content
        return {name: content for name, content in files.items() if name not in self._own}

    def _changed_meanwhile(self) -> tuple[list[str], list[str]]:
        """Return the other files that have changed: those that were clean, and the rest."""
        before = self._uncommitted_before
        if before is None:
            return [], []
        now = self._uncommitted_files()
        were_clean = sorted(now.keys() - before.keys())
        had_work = sorted(name for name in before if name not in now or now[name] != before[name])
        return were_clean, had_work

    def _keep_copies(self, names: Sequence[str]) -> Path | None:
        """Keep them beside the journal. They may have a password, so no Git object gets them."""
        files = [name for name in names if (self._top / name).is_file()]
        if not files:
            return None
        folder = Path(mkdtemp(prefix="refused-", dir=make_state_directory(self._packages[0].root)))
        for name in files:
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes((self._top / name).read_bytes())
        return folder

    def _restore_files(self, names: Sequence[str], tracked: Collection[str]) -> None:
        for name in names:
            if name not in tracked:
                (self._top / name).unlink(missing_ok=True)
        if listed := _with_nuls(name for name in names if name in tracked):
            self._write_index("checkout-index", "--force", "--index", "-z", "--stdin", stdin=listed)

    def _restore_index_entries(self, names: Collection[str]) -> Collection[str]:
        """Restore only these entries, since others may have been staged meanwhile.

        Return the names that the index had.
        """
        with TemporaryDirectory(prefix="pkgupdate-") as folder:
            earlier_index = Path(folder, "index")
            if self._index_before is not None:
                earlier_index.write_bytes(self._index_before)
            earlier = Git(self._top, env={"GIT_INDEX_FILE": str(earlier_index)})
            before = _entries(earlier, names)
            announcing = ("diff-files", "--name-only", "-z", "--diff-filter=A")
            announced = set(earlier.run_checked(*announcing).output_names)  # with `git add -N`
        now = _entries(self._git, names)
        differing = [name for name in sorted(names) if before.get(name) != now.get(name)]
        wanted = {n: before[n] for n in differing if n in before and n not in announced}
        if unwanted := _with_nuls(name for name in differing if name not in wanted):
            self._write_index("update-index", "--force-remove", "-z", "--stdin", stdin=unwanted)
        if rows := _with_nuls(f"{entry}\t{name}" for name, entry in wanted.items()):
            self._write_index("update-index", "-z", "--index-info", stdin=rows)
        if listed := _with_nuls(announced.intersection(differing)):
            adding = ("--literal-pathspecs", "add", "--intent-to-add", "--force")
            self._write_index(*adding, *PATHS_FROM_STDIN, stdin=listed)
        return before.keys()

    def _write_index(self, *arguments: str, stdin: bytes) -> None:
        """Git takes the lock of the index, but does not wait for it."""
        lock = self._index.with_name(f"{self._index.name}.lock")
        for delay in _LOCK_DELAYS:
            if not lock.exists():
                break
            time.sleep(delay)
        self._git.run_checked(*arguments, stdin=stdin)


def _entries(git: Git, names: Collection[str]) -> dict[str, str]:
    """Return the mode, object and stage that the index has for each of the files."""
    rows = (row.partition("\t") for row in git.run_checked("ls-files", "-z", "-s").output_names)
    return {name: entry for entry, _, name in rows if name in names}


def _with_nuls(names: Iterable[str]) -> bytes:
    return b"".join(os.fsencode(name) + b"\0" for name in names)


def _listed(names: Sequence[str]) -> str:
    return printable(abbreviate_names(names))
