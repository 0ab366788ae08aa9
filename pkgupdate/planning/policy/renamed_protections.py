"""Let a protection follow a resource that the update renames or moves.

Upstream renames the Deployment `web` to `frontend`, and the merge follows:

    the entry `Deployment/web` is       the package's own policy afterwards
    in the package's own policy         has `Deployment/frontend` instead
    there, and matches a second `web`   has both entries
    in a parent's policy                gains `Deployment/frontend`; the parent's stays as it is
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from glob import escape
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document.values import Missing, key_text
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.policy import Policy, Target, short_name
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.policy_declaration import with_policy_declared
from pkgupdate.package.tree import FileKind, FileState, Tree
from pkgupdate.planning.policy.new_policy_name import declare_if_needed
from pkgupdate.planning.policy.package_places import PackagePlaces
from pkgupdate.planning.trees import Workspace
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.field_reader import settings_text
from pkgupdate.settings.policy_edit import with_protection, without_protection
from pkgupdate.settings.policy_file import (
    NEW_POLICY,
    POLICY_FILE,
    POLICY_FILES,
    UNDEPLOYED_POLICY,
    declares_policy,
    find_policy_file,
    parse_policy,
)
from pkgupdate.util.package_site import PackageSite
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.planning.plan import Plan
    from pkgupdate.planning.tracking.package import Package
    from pkgupdate.planning.update_options import PackageSettings

_FORMER_NAME: Final = "# before an update renamed it: "


class _Name(NamedTuple):
    """What a target can select a document by. resource: empty for non-KRM YAML."""

    resource: str
    file: str


def follow_renames(plan: Plan, local: Tree, root: Package, settings: PackageSettings) -> None:
    """Add the edits of the policy files to a plan. `--protect` lasts for one update only."""
    own_file = find_policy_file(local.entries)
    stored = {target for policy in settings.policy_files for target in policy.protected}
    stored.update(parse_policy(local.read(own_file), own_file).protected if own_file else ())
    targets = [t for t in dict.fromkeys(settings.policy.protected) if t.directory or t in stored]
    successors: dict[str, dict[Target, Target]] = defaultdict(dict)
    for new, old in renamed_targets(plan.decisions, targets).items():
        successors[new.directory][new._replace(directory="")] = old
    if not successors:
        return
    workspace = Workspace(local)
    workspace.add_changes("", plan.changes)
    for directory, former_targets in successors.items():
        if path_in(directory, KPTFILE) in workspace:
            plan.notes += _edit_policy(workspace, directory, former_targets, root)
    plan.changes = workspace.changes()


def renamed_targets(
    decisions: Iterable[Decision], targets: Sequence[Target]
) -> dict[Target, Target]:
    """Return each target that the new names need, with the one that it continues."""
    former_targets = {}
    for old, new in _renames(decisions):
        covered = {target.path for target in targets if target.names(*new)}
        for target in targets:
            if target.names(*old) and covered.isdisjoint((target.path, ())):
                former_targets[_successor(target, old, new)] = target
    return former_targets


def protections_before(update: Iterable[FileChange], policy: Policy) -> Policy:
    """Return the policy with the protections that an update was made with, to plan it again.

    update: the changes that revert it.
    """
    for path, now, earlier in update:
        if path not in POLICY_FILES or now is None:
            continue
        texts = (settings_text(state.content if state else b"", path) for state in (earlier, now))
        before, after = texts
        if _FORMER_NAME in after:
            old, new = (parse_policy(text, path).protected for text in (before, after))
            kept = (target for target in policy.protected if target not in new)
            return replace(policy, protected=(*kept, *old))
    return policy


def _renames(decisions: Iterable[Decision]) -> Iterator[tuple[_Name, _Name]]:
    """Yield each document's name before and after the update, if that differs."""
    changed: dict[_Name, dict[str, str]] = defaultdict(dict)
    for decision in (decision.as_merged for decision in decisions):
        old, result = _Name(decision.resource, decision.file), decision.result
        if decision.new_path:
            changed[old]["file"] = decision.new_path
        elif decision.resource and result != decision.local:
            text = "" if isinstance(result, Missing) else key_text(result)
            if decision.path in (("metadata", "name"), ("metadata", "namespace")):
                changed[old][str(decision.path[1])] = text
            elif decision.path == ("apiVersion",):
                changed[old]["group"] = text.rpartition("/")[0]
    for old, parts in changed.items():
        file = parts.pop("file", old.file)
        identity = parse_resource_id(old.resource)._replace(**parts)
        yield old, _Name("/".join(filter(None, identity)), file)


def _successor(target: Target, old: _Name, new: _Name) -> Target:
    """Spell the new entry as the old one is. A file's entry would cover its new neighbours too."""
    has_full_name = target.resource == old.resource and old.resource != short_name(old.resource)
    if not parse_resource_id(new.resource).name:
        name = new.file.removeprefix(path_in(target.directory, ""))
    elif has_full_name:
        name = new.resource
    else:
        name = short_name(new.resource)
    return target._replace(resource=escape(name))


def _edit_policy(
    workspace: Workspace, directory: str, former_targets: dict[Target, Target], root: Package
) -> Sequence[NamedNote]:
    """former_targets: each new entry, with the one that it continues."""
    path = find_policy_file(workspace.tree("").entries, directory)
    path = path or _create_policy(workspace, directory, root)
    site = PackageSite(directory) if directory else root.site
    is_shared = Ownership.of(workspace.kptfile(directory), site).shares_policy_file
    text, notes = settings_text(workspace.read(path), path), []
    for new, old in former_targets.items():
        comment = _FORMER_NAME + printable(old.resource)
        text = with_protection(text, Path(), new, is_shared=is_shared, comment=comment)
        note = f"now protected in {path}: {new}, which was {old.resource}"
        notes.append(NamedNote(Note.PROTECTION_ADDED, printable(note)))
    places = PackagePlaces(Path(), workspace.tree(directory))
    for old in dict.fromkeys(target._replace(directory="") for target in former_targets.values()):
        policy = parse_policy(text, path)
        is_only_ours = old in (policy.not_inherited if is_shared else policy.protected)
        if is_only_ours and places.explain_no_match(Target(old.resource)):
            text = without_protection(text, None, policy.protected, old)
    workspace.rewrite_file(path, text.encode())
    return notes


def _create_policy(workspace: Workspace, directory: str, root: Package) -> str:
    """Nobody asked for this file, so it must not get a name that `kubectl apply -f` reads."""
    kptfile = path_in(directory, KPTFILE)
    if root.top and any(map(is_kustomization, _top_files(workspace.tree(directory)))):
        declare_if_needed(workspace, directory, root.top / root.site.address / directory)
    elif root.top and not root.site.file:
        workspace.rewrite_file(kptfile, with_policy_declared(workspace.read(kptfile), kptfile))
    name = UNDEPLOYED_POLICY if declares_policy(workspace.read(kptfile)) else POLICY_FILE
    path = path_in(directory, name)
    workspace.set_file(path, FileState.whole(FileKind.FILE, NEW_POLICY.encode()))
    return path


def _top_files(tree: Tree) -> list[str]:
    return [path for path in tree.entries if "/" not in path]
