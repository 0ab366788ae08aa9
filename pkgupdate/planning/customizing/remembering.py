"""Store the rules that `--remember` inferred in a package's policy file."""

from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.trees import Workspace
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.customization import Customization
from pkgupdate.settings.customization_edit import with_rules
from pkgupdate.settings.policy_file import (
    POLICY_FILE,
    UNDEPLOYED_POLICY,
    declares_policy,
    find_policy_file,
)
from pkgupdate.util.package_site import PackageSite
from pkgupdate.verdict.notes import NamedNote, Note


def store_rules(
    workspace: Workspace, directory: str, rules: Customization, site: PackageSite
) -> list[NamedNote]:
    """Add rules to the policy file of the package in a directory. Returns notes for the user.

    site: that of the workspace's root package.
    """
    kptfile = workspace.read(path_in(directory, KPTFILE))
    own_site = PackageSite(directory) if directory else site
    is_shared = Ownership.of(read_kptfile(kptfile), own_site).shares_policy_file
    path = find_policy_file(workspace.tree("").entries, directory)
    if path:
        workspace.rewrite_file(
            path, with_rules(workspace.read(path), path, rules, is_shared=is_shared)
        )
    else:
        is_declared = declares_policy(kptfile)
        path = path_in(directory, UNDEPLOYED_POLICY if is_declared else POLICY_FILE)
        content = with_rules(b"", path, rules, is_shared=is_shared)
        workspace.set_file(path, FileState.whole(FileKind.FILE, content))
    texts = (printable(f"remembered in {path}: {rule}") for rule in rules.describe())
    return [NamedNote(Note.RULES_REMEMBERED, text) for text in texts]
