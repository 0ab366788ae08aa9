"""Decide what an update does to the policy files.

A policy belongs to the team, so upstream must not weaken it:

    the update would                          the result
    remove an entry from `protect`            the policy file stays as it is; `withheld`
    drop a waiver that upstream had shipped   the waiver is removed from the local file; a note
    infer a rule, with `--remember`           the rule is added to the file
    rename a protected resource               the entry follows it; see `renamed_protections.py`

`policy_guard.py` defines what weakens a policy.
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import package_dirs
from pkgupdate.package.tree import Tree
from pkgupdate.planning.record import PolicyLocation
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.trees import Workspace
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import (
    POLICY_FILE,
    POLICY_FILES,
    UNDEPLOYED_POLICY,
    declares_policy,
    is_policy_file,
)
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName

if TYPE_CHECKING:
    from pkgupdate.planning.plan import Plan
    from pkgupdate.planning.update_options import PackageSettings


def settle_policy_files(
    plan: Plan, local: Tree, package: Package, settings: PackageSettings
) -> None:
    """Guard the policy files against upstream, then make our own edits to them."""
    _withhold_policy_changes(plan, local, has_policy=bool(settings.policy_files))
    _remove_dropped_waivers(plan, local)
    _store_remembered_rules(plan, local, package)
    if settings.policy.protected:
        from pkgupdate.planning.policy.renamed_protections import follow_renames

        follow_renames(plan, local, package, settings)
    plan.found = replace(plan.found, policy_file=_policy_location(local, package))


def _withhold_policy_changes(plan: Plan, local: Tree, *, has_policy: bool) -> None:
    """Withhold the changes of all merges and functions that would weaken a policy."""
    if not any(is_policy_file(c.path) or c.path.endswith(f"/{KPTFILE}") for c in plan.changes):
        return
    from pkgupdate.planning.policy.policy_guard import withheld_policy_changes

    withheld = withheld_policy_changes(plan.changes, local, has_policy=has_policy)
    if paths := {decision.file for decision in withheld}:
        plan.changes = [change for change in plan.changes if change.path not in paths]
        for package in plan.packages:
            package.decisions = [
                d for d in package.decisions if path_in(package.directory, d.file) not in paths
            ]
        plan.packages[0].decisions += withheld


def _remove_dropped_waivers(plan: Plan, local: Tree) -> None:
    """Remove the waivers that upstream no longer ships, after the guard that would keep them."""
    if not any(package.upstream_settings.dropped for package in plan.packages):
        return
    from pkgupdate.settings.customization_edit import without_settings

    workspace = Workspace(local)
    workspace.add_changes("", plan.changes)
    for package in plan.packages:
        settings = package.upstream_settings
        path = path_in(package.directory, settings.path)
        if not settings.dropped or path not in workspace:
            continue
        # The team has adopted this file's waivers, unless that consent came from upstream too.
        is_accepted = plan.verdict_rules.waives(ReasonName.UPSTREAM_POLICY, file=path)
        if is_accepted and not settings.waives_itself:
            continue
        workspace.rewrite_file(path, without_settings(workspace.read(path), path, settings.dropped))
        keys = ", ".join(dict.fromkeys(key for key, _ in settings.dropped))
        text = f"removed the waivers ({keys}) from {path} that upstream no longer has"
        plan.notes.append(NamedNote(Note.UPSTREAM_WAIVERS_REMOVED, printable(text)))
    plan.changes = workspace.changes()


def _store_remembered_rules(plan: Plan, local: Tree, root: Package) -> None:
    """Add inferred rules to the policy files, after the guard that would withhold them."""
    if not any(package.remembered for package in plan.packages):
        return
    from pkgupdate.planning.customizing.remembering import store_rules
    from pkgupdate.planning.policy.new_policy_name import declare_if_needed

    workspace = Workspace(local)
    workspace.add_changes("", plan.changes)
    for package in plan.packages:
        if package.remembered:
            if root.top:
                folder = root.top / root.site.address / package.directory
                plan.notes += declare_if_needed(workspace, package.directory, folder)
            plan.notes += store_rules(workspace, package.directory, package.remembered, root.site)
    plan.changes = workspace.changes()


def _policy_location(local: Tree, package: Package) -> PolicyLocation:
    has_others = any(package_dirs(local).values()) or bool(package.ownership.excluded)
    is_shared = package.ownership.shares_policy_file or (has_others and not package.site.file)
    if name := next((name for name in POLICY_FILES if name in local.entries), None):
        return PolicyLocation(name, exists=True, is_shared=is_shared)
    is_declared = declares_policy(package.folder.read(KPTFILE))
    return PolicyLocation(UNDEPLOYED_POLICY if is_declared else POLICY_FILE, is_shared=is_shared)
