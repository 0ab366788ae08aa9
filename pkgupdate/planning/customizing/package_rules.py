"""Determine the `customize` rules of a package: those that it has, and those that its files follow.

The Kptfile records the latter. Without that record, a resource that does not follow a rule could
be an exception as well as one that is older than the rule.
"""

from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from pkgupdate import profiles
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.kptfile import CUSTOMIZED, Kptfile, read_kptfile
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.package.tree import Tree
from pkgupdate.planning.trees import Workspace
from pkgupdate.settings.customization import (
    NO_CUSTOMIZATION,
    Customization,
    RuleRecord,
    format_record,
    inherited_rules,
    parse_record,
)
from pkgupdate.settings.policy_file import POLICY_FILES, SettingsFile, parse_policy


class PackageRules(NamedTuple):
    """applied: the rules that the files follow. wanted: those that they are to follow.

    remembered: the rules that this update adds to the policy file. Both others include them.
    inferred: the wanted rules that only the Kptfile has, since `adopt` found them.
    """

    applied: Customization
    wanted: Customization
    remembered: Customization = NO_CUSTOMIZATION
    inferred: Customization = NO_CUSTOMIZATION

    def remembering(self, rules: Customization) -> PackageRules:
        """Add rules that the files follow already."""
        applied, wanted = rules.overridden_by(self.applied), rules.overridden_by(self.wanted)
        return PackageRules(applied, wanted, rules, self.inferred.without(rules))


def recorded_rules(kptfile: Kptfile) -> RuleRecord:
    """Read a Kptfile's record of rules. Raises PackageError `kptfile-broken`."""
    return parse_record(kptfile.tracking.get(CUSTOMIZED, ""), kptfile.file)


def applied_rules(kptfile: Kptfile) -> Customization:
    """Return the rules that a Kptfile records. Raises PackageError `kptfile-broken`."""
    return recorded_rules(kptfile).applied


def package_rules(
    kptfile: Kptfile,
    directory: str,
    workspace: Workspace,
    inherited: Customization | None,
    recorded: Tree | None,
) -> PackageRules:
    """Return the rules of the package in a directory. Raises PolicyError and PackageError.

    inherited: see `PackageSettings.rules_for`. recorded: see `UpdateRequest`.
    """
    applied, inferred = recorded_rules(kptfile)
    # Policy files are read as they were before the update, so that upstream cannot add rules.
    _, *parents = dict.fromkeys((directory, *ancestors(directory), ""))
    own = [own_rules(workspace, directory)]
    for parent in parents:
        own.append(_policy_in_folder(workspace.read_from_disk, parent).inherited_customize)
    if recorded and path_in(directory, KPTFILE) in recorded.entries:
        return _rules_of_finished_update(recorded, directory, applied, own[0])
    if inherited is None:
        inherited = applied.without(inferred) if inferred else applied
    # The settings are older than the package's own policy if a walk's first step remembered rules.
    declared = inherited_rules([*own, inherited])
    inferred = inferred.left_open_by(declared)
    return PackageRules(applied, inferred.overridden_by(declared), inferred=inferred)


def own_rules(workspace: Workspace, directory: str) -> Customization:
    """Return the rules in a package's own policy file. A parent's may be for other packages."""
    return _policy_in_folder(workspace.read_from_disk, directory).customize


def _rules_of_finished_update(
    after: Tree, directory: str, applied: Customization, own_before: Customization
) -> PackageRules:
    """Return the rules with which an update ran, whatever the policy says now."""
    path = path_in(directory, KPTFILE)
    wanted, inferred = recorded_rules(read_kptfile(after.read(path), path))
    policy = _policy_in_folder(lambda p: after.read(p) if p in after.entries else None, directory)
    added = policy.customize.without(own_before)
    added_later = added.without(wanted)
    return PackageRules(applied, wanted, inferred=inferred).remembering(added.without(added_later))


def _policy_in_folder(read: Callable[[str], bytes | None], folder: str) -> SettingsFile:
    """Return a folder's policy; an empty one unless it has `customize` rules."""
    for name in POLICY_FILES:
        content = read(path_in(folder, name))
        if content and b"customize" in content.replace(b"\0", b""):  # also in UTF-16
            return parse_policy(content, path_in(folder, name))
    return SettingsFile(Path(folder))


def has_rule_steps(package: Tree) -> bool:
    """Return whether a Kptfile of the package may run a function that acts as a rule."""
    for path in filter(is_kptfile, package.entries):
        text = package.read(path)
        names = profiles.names("customize", "pipeline_rule") if b"mutators" in text else ()
        if any(name.encode() in text for name in names):
            return True
    return False


def record_rules(
    workspace: Workspace,
    directory: str,
    rules: Customization,
    inferred: Customization = NO_CUSTOMIZATION,
) -> None:
    """Record in a package's Kptfile that its files follow these rules. See `RuleRecord`."""
    path = path_in(directory, KPTFILE)
    kptfile = read_kptfile(workspace.read(path), path)
    if recorded_rules(kptfile) != (rules, inferred):
        tracking = kptfile.tracking | {CUSTOMIZED: format_record(rules, inferred)}
        workspace.rewrite_file(path, set_tracking(kptfile, tracking))
