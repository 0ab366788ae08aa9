"""The merge driver's notes about policies without effect. It runs per file, so it reads little."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.process import Git
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.planning.policy.misnamed_policies import misnamed_policies_on_disk

if TYPE_CHECKING:
    from pkgupdate.package.tree import Tree

_MAX_FILES: Final = 100


def policy_notes_for_file(path: str, contents: Sides[bytes], policy: Policy) -> list[str]:
    """Name the policies that are not read, and the protections that just miss this file."""
    notes = list(misnamed_policies_on_disk(Path(path).parents))
    if policy.protected:
        from pkgupdate.package.tree import MemoryTree
        from pkgupdate.planning.policy.unused_protections import file_protection_notes

        versions = [MemoryTree({path: content}) for content in (contents.local, contents.upstream)]
        with suppress(PkgUpdateError):  # an unreadable neighbour must not undo the merge
            notes += file_protection_notes(policy.protected, versions, _files_with_word)
    return notes


def _files_with_word(directory: str, word: str) -> Tree | None:
    """Search the last commit, which also has the files that a sparse checkout hides."""
    from pkgupdate.package.tree import MemoryTree

    git = Git()
    search = ("grep", "-I", "-l", "-z", "-F", "-e", word, "HEAD", "--", directory or ".")
    result = git.run("--literal-pathspecs", *search)
    if result.status > 1 or len(result.output_names) > _MAX_FILES:
        return None
    blobs = git.read_blobs(result.output_names)
    return MemoryTree({name.removeprefix("HEAD:"): content for name, content in blobs.items()})
