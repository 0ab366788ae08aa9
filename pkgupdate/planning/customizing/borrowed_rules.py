"""Ask about rules that a package inherits from a policy that was written for a different one.

    infra/disks.yaml, Kptfile, pkgupdate.policy     has the rule `kube-system: storage`
    infra/dns/                                      inherits that, and would move to `storage`

A team may also have put its mirror into that file on purpose, so the rules do apply, unless
the section has `inherit: false`.
"""

import os
from collections.abc import Iterator
from pathlib import Path

from pkgupdate.advice import shell_line
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.ownership import Ownership, ownership_on_disk
from pkgupdate.planning.customizing.package_rules import applied_rules
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.customization import NO_CUSTOMIZATION
from pkgupdate.settings.policy_file import folder_and_parents, read_policy_file
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.package_site import OWN_FILES, PackageSite, can_be_address, is_package
from pkgupdate.verdict.notes import NamedNote, Note


def borrowed_rule_notes(root: Path, kptfile: FileChange) -> Iterator[NamedNote]:
    """Name such rules among those that this change of the package's Kptfile starts to apply."""
    before, after = (
        applied_rules(read_kptfile(state.content)) if state else NO_CUSTOMIZATION
        for state in (kptfile.before, kptfile.after)
    )
    unexplained = after.without(before)
    for folder, below in folder_and_parents(root):
        if not (policy := read_policy_file(folder)):
            continue
        remaining = unexplained.without(policy.inherited_customize if below else policy.customize)
        rules, unexplained = unexplained.without(remaining), remaining
        if rules and below and is_package(folder):
            owner = ownership_on_disk(folder)
            if owner.shares_policy_file:
                text = (
                    f"this package now inherits {abbreviate_names([*rules.describe()])} from "
                    f"{policy.path}, the policy of {abbreviate_names(sorted(owner.listed))}"
                )
                yield NamedNote(Note.RULES_BORROWED, printable(text + _advice(folder, owner)))


def _advice(folder: Path, owner: Ownership) -> str:
    """A package that has a file as its address has a policy that no other inherits."""
    address = next((n for n in sorted(owner.listed) if "/" not in n and can_be_address(n)), None)
    if address is None:
        return ""
    site = PackageSite("", address)
    names = (name for name in OWN_FILES if os.path.lexists(folder / name))
    moves = (shell_line("git", "mv", folder / name, folder / site.path(name)) for name in names)
    return f". If it is meant only for that, run `{' && '.join(moves)}`, and update this one again"
