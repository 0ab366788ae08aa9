"""Choose the name of a package's first policy file.

An Argo CD `directory` source applies `pkgupdate.yaml`, and its unknown kind stops every sync.
Such a package gets `pkgupdate.policy`. An existing file keeps its name.
"""

from collections.abc import Sequence
from pathlib import Path
from typing import Final

from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.policy_declaration import with_policy_declared
from pkgupdate.package.tree import DiskTree, FileState, read_file_state
from pkgupdate.planning.findings.deployers_on_disk import argo_would_apply
from pkgupdate.planning.trees import Workspace
from pkgupdate.settings.policy_file import (
    NEW_POLICY,
    POLICY_FILE,
    UNDEPLOYED_POLICY,
    find_policy_file,
    policy_path,
    read_hidden_policy,
)
from pkgupdate.util.package_site import is_package
from pkgupdate.verdict.notes import NamedNote, Note

HIDDEN_FROM_ARGO: Final = (
    f"Argo CD would apply {POLICY_FILE} and fail, so the new policy file is {UNDEPLOYED_POLICY}. "
    "With that file, the KRM function refuses the package"
)


def must_hide_new_policy(root: Path) -> bool:
    """Return whether a package has no policy yet, and Argo CD would read the usual name."""
    path = policy_path(root)
    if path.name != POLICY_FILE or path.exists() or read_hidden_policy(root):
        return False
    return is_package(root) and argo_would_apply(root, POLICY_FILE, NEW_POLICY.encode())


def with_declaration(root: Path, changes: Sequence[FileChange]) -> list[FileChange]:
    """Extend a package's planned changes, so that its Kptfile declares `pkgupdate.policy`."""
    planned = next((change for change in changes if change.path == KPTFILE), None)
    before = planned.before if planned else read_file_state(DiskTree(root), KPTFILE)
    now = planned.after if planned else before
    assert now is not None
    after = FileState.whole(now.kind, with_policy_declared(now.content))
    others = [change for change in changes if change is not planned]
    return [*others, FileChange(KPTFILE, before, after)]


def declare_if_needed(workspace: Workspace, directory: str, root: Path) -> list[NamedNote]:
    """Prepare the package in a workspace's directory for a policy. root: where it is on disk."""
    has_policy = find_policy_file(workspace.tree("").entries, directory)
    if has_policy or not must_hide_new_policy(root):
        return []
    path = path_in(directory, KPTFILE)
    workspace.rewrite_file(path, with_policy_declared(workspace.read(path), path))
    return [NamedNote(Note.POLICY_FILE_IS_DEPLOYED, HIDDEN_FROM_ARGO)]
