"""Take over a folder from vendir, whose next `sync` would otherwise revert every update."""

from pathlib import Path
from typing import NamedTuple

from pkgupdate.adoption.vendir import VENDIR_FILES, VendirEntry, vendir_entries
from pkgupdate.document.encoding import file_text
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.tree import DiskTree, read_file_state
from pkgupdate.planning.tracking.path_selection import PathSelection
from pkgupdate.references.files import join_path
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import folder_and_parents


class VendirClaim(NamedTuple):
    """The entry of a configuration file by which vendir writes a copy.

    inner: the copy's path below the entry's.
    """

    file: Path
    entry: VendirEntry
    inner: str

    def selection(self) -> str:
        """Return the annotation for its selection of files; empty if it takes all.

        The patterns start at the top of what the entry fetched, which need not be a repository.
        """
        entry = self.entry
        if not (entry.include or entry.exclude):
            return ""
        new_root = str(entry.content.get("newRootPath") or "").strip("/")
        return PathSelection(join_path(new_root, self.inner), entry.include, entry.exclude).format()

    @property
    def handover(self) -> str:
        """What the user has to do."""
        entry = self.entry
        if entry.has_neighbours:  # vendir deletes whatever no entry of a directory accounts for
            step = f"In {self.file}, replace the source of {entry.path} with `manual: {{}}`"
        else:
            step = f"Remove the directory entry of {entry.path} from {self.file}"
        return printable(f"{step}. Until then, `vendir sync` reverts the updates.")


def vendir_claim(copy: Path) -> VendirClaim | None:
    """Find the entry for a folder or file in a `vendir.yml` above it."""
    for folder, below in folder_and_parents(copy):
        if not (below and folder.is_dir()):
            continue
        for name in VENDIR_FILES:
            config = read_file_state(DiskTree(folder, paths=[name]), name)
            for entry in vendir_entries("", file_text(config)):
                if is_below(f"{below}/", entry.path):
                    inner = below.removeprefix(entry.path).strip("/")
                    return VendirClaim(folder / name, entry, inner)
    return None
