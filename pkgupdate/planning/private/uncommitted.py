"""Find the uncommitted files that nobody should be advised to commit or stash."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from typing import TYPE_CHECKING

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.private.inputs import Work
from pkgupdate.planning.private.staging import StagingDecision
from pkgupdate.planning.private.storage import WorkTree

if TYPE_CHECKING:
    from pkgupdate.sources.snapshot import Snapshot


def files_with_secrets(checkout: Checkout, uncommitted: Collection[str]) -> list[str]:
    """Return those of the files that an earlier command held back, or would."""
    files = checkout.files
    work = Work(files, (), snapshot=_stored_base(files), repeat=lambda *_: (), added=uncommitted)
    left_out = StagingDecision(WorkTree(checkout), work).staging.left_out
    return [name for name in left_out if name in uncommitted]


def _stored_base(files: Tree) -> Snapshot | None:
    kptfile = find_kptfile(files)
    if kptfile is None or BASE_FILE not in files.entries:
        return None
    from pkgupdate.sources.base_file import read_base, read_base_tree
    from pkgupdate.sources.snapshot import Snapshot

    with suppress(PkgUpdateError):  # the update reports a damaged base
        base, restored = read_base(files, kptfile), read_base_tree(files, kptfile)
        return Snapshot(restored, restored, base, base, dict(kptfile.tracking), [])
    return None
