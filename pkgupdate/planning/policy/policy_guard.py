"""Keep upstream from replacing, weakening or disabling the local policy.

The guard runs on the result of a merge, so no strategy, rule or answer can overrule it. Upstream
may add protections and list rules. A package's first policy may also make updates stricter. Any
other change to a policy file is withheld.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any, Final

from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING, Value
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import PROTECTED, Case, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome
from pkgupdate.package.changes import FileChange, PackageMerge
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import FileState, Tree, fingerprint, read_file_state
from pkgupdate.settings.field_reader import settings_text
from pkgupdate.settings.policy_file import (
    POLICY_FILES,
    UNDEPLOYED_POLICY,
    declares_policy,
    is_policy_file,
    parse_policy,
)
from pkgupdate.settings.strictness import HARMLESS_KEYS, lenient_settings

_WEAKENS: Final = "upstream may only add protections to a policy; copy other changes by hand"


def withheld_policy_changes(
    planned: Iterable[FileChange], local: Tree, *, has_policy: bool
) -> list[Decision]:
    """Return a decision for each change that would weaken or break a policy.

    has_policy: a policy file applies to the package, so a new one could override its settings.
    """
    changes = {change.path: change for change in planned}
    names = (KPTFILE, *POLICY_FILES)
    folders = {p.rpartition("/")[0] for p in changes if p.rpartition("/")[2] in names}
    return [
        _withheld_decision(changes[path], why)
        for folder in sorted(folders)
        for path, why in _refusal_reasons(folder, changes, local, has_policy).items()
    ]


def keep_local_policy(merge: PackageMerge, local: Tree, *, has_policy: bool) -> PackageMerge:
    """Return a merge without the changes of `withheld_policy_changes`."""
    withheld = withheld_policy_changes(merge.changes, local, has_policy=has_policy)
    paths = {decision.file for decision in withheld}
    return replace(
        merge,
        changes=[change for change in merge.changes if change.path not in paths],
        decisions=[d for d in merge.decisions if d.file not in paths] + withheld,
    )


def _refusal_reasons(
    folder: str, changes: Mapping[str, FileChange], local: Tree, has_policy: bool
) -> dict[str, str]:
    """Return the reason for each refused change in one folder."""
    kptfile = path_in(folder, KPTFILE)
    paths = [path_in(folder, name) for name in POLICY_FILES]
    present = [path for path in paths if path in local.entries]
    if not (present or changes.keys() & paths):
        return {}
    after = changes[kptfile].after if kptfile in changes else read_file_state(local, kptfile)
    if (
        folder
        and after is None
        and (kptfile not in changes or _is_subpackage_gone(folder, changes, local))
    ):
        # Not a package, but its policy would apply to any package that arrives in or below it.
        return {
            path: _WEAKENS for path in paths if path in changes and _adds_lenience(changes[path])
        }
    reasons = {}
    is_declared = after is not None and declares_policy(after.content)
    needs_declaration = any(path.endswith(UNDEPLOYED_POLICY) for path in present)
    if kptfile in changes and present and (not after or (needs_declaration and not is_declared)):
        reasons[kptfile] = f"{present[0]} would no longer apply"
    may_override = has_policy and (not folder or kptfile in local.entries)
    for path in (path for path in paths if path in changes):
        if present and path not in present:
            reasons[path] = f"the package already has {present[0]}; copy what you need into it"
        elif not present and path.endswith(UNDEPLOYED_POLICY) and not is_declared:
            reasons[path] = "the Kptfile does not declare this policy file"
        elif why := _why_change_is_refused(changes[path], may_override):
            reasons[path] = why
        else:
            present.append(path)
    return reasons


def _adds_lenience(change: FileChange) -> bool:
    def settings(state: FileState | None) -> list[tuple[str, Any]]:
        if state is None or not state.kind.is_file:
            return []
        try:
            parse_policy(state.content, change.path)
        except PkgUpdateError:  # something else of that name, such as a workflow
            return []
        return lenient_settings(state.content, change.path)

    before = settings(change.before)
    return any(setting not in before for setting in settings(change.after))


def _is_subpackage_gone(folder: str, changes: Mapping[str, FileChange], local: Tree) -> bool:
    """Return whether a subpackage is removed or moved, with nothing left for its policy."""
    files = (p for p in local.entries if p.startswith(f"{folder}/") and not is_policy_file(p))
    return all(path in changes and changes[path].after is None for path in files)


def _why_change_is_refused(change: FileChange, may_override: bool) -> str:
    """Return why a change to a policy file is refused; empty if it is accepted."""
    path, before, after = change
    if after is None or not after.kind.is_file:
        return _WEAKENS
    try:
        old, new = (parse_policy(state.content if state else "", path) for state in (before, after))
    except PkgUpdateError as error:
        return f"the policy would be invalid: {error.what}"
    if new.customize != old.customize:
        return "upstream may not add or change `customize` rules; copy them by hand"
    if not (before or may_override):
        return _WEAKENS if lenient_settings(after.content, path) else ""
    keeps_protections = {*old.protected} <= {*new.protected}
    keeps_protections &= {*old.inherited_protections} <= {*new.inherited_protections}
    keeps_settings = _security_relevant_settings(before) == _security_relevant_settings(after)
    return "" if keeps_protections and keeps_settings else _WEAKENS


def _security_relevant_settings(state: FileState | None) -> dict[Value, Value]:
    data = Document(settings_text(state.content, "")).data if state else None
    return (
        {k: v for k, v in data.items() if k not in HARMLESS_KEYS} if isinstance(data, dict) else {}
    )


def _withheld_decision(change: FileChange, why: str) -> Decision:
    before, after = (fingerprint(state.content) if state else MISSING for state in change[1:])
    case = Case(Place(change.path), subject=Subject.FILE, values=Sides(before, after, before))
    outcome = Outcome(Kind.APPLIED, Rule.UPSTREAM_ONLY, "upstream")
    return pick_winner(outcome, Policy(), case, PROTECTED).decision(note=why)
