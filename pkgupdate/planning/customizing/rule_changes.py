"""Bring the existing resources in line with `customize` rules that were added, changed or removed.

The result is what an overlay would give: upstream's values follow the new rules, and values that
were edited locally stay.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from typing import Final, NamedTuple

from pkgupdate.customize.trees import CustomizedTree, all_images, customized_tree, moved_identity
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules, rules_enabling_only
from pkgupdate.package.changes import FileChange
from pkgupdate.package.package_merge import check_result, merge_trees
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.customizing.customized import (
    mirror_notes,
    separation_warnings,
    stale_namespace_warnings,
)
from pkgupdate.planning.customizing.package_rules import PackageRules
from pkgupdate.planning.trees import changed_paths, changed_tree
from pkgupdate.settings.customization import Customization
from pkgupdate.verdict.notes import NamedNote, Note

_CORRECTED: Final = (
    "Review the changes to this file; later updates keep any exception that you make."
)


class RuleChange(NamedTuple):
    """What new rules do to the local files.

    decisions: those that need a person.
    """

    changes: list[FileChange]
    decisions: list[Decision]
    warnings: list[MergeWarning]
    notes: list[NamedNote]


def apply_rule_change(
    fetched: Sides[Tree],
    rules: PackageRules,
    policy: Policy,
    narrow: Callable[[Sides[Tree]], Sides[Tree]],
) -> RuleChange:
    """Merge the difference between two sets of rules into the local files.

    fetched: the trees of the update, without any rules. narrow: see `Planner`.
    """
    applied, wanted = rules.applied, rules.wanted
    old, new = customized_tree(fetched.original, applied), customized_tree(fetched.original, wanted)
    sides = narrow(Sides(old, new, fetched.local))
    # A namespace moves as a whole, with the resources that only local has. Moving the merge base
    # too lets the merge match every resource by its identity.
    moves = _namespace_moves(old, applied.namespaces, wanted.namespaces)
    moved_base = customized_tree(sides.original, Customization(moves))
    moved_local = customized_tree(sides.local, Customization(moves))
    keeping_edits = Policy(
        on_conflict=OnConflict.LOCAL,
        protected=policy.protected,
        warning_rules=rules_enabling_only(),
    )
    merge = merge_trees(Sides(moved_base, sides.upstream, moved_local), policy=keeping_edits)
    result = changed_tree(moved_local, merge.changes)
    changes = list(_differences(sides.local, result))
    notes = [NamedNote(Note.RULES_CHANGED, text) for text in _change_notes(rules, len(changes))]
    if not changes:
        return RuleChange([], [], [], notes)
    paths = [change.path for change in changes]
    images = all_images(result, paths) - all_images(sides.local, paths)
    warnings = check_result(sides, result, policy)
    own = [*_partly_followed_rules(old, new, moved_local, moves, paths[0], bool(images))]
    if applied.edition != wanted.edition:
        message = "the rules now do more or less than in the release that last applied them"
        own += (MergeWarning("new-rule", path, "", (), message, _CORRECTED) for path in paths)
    manifests = filter(moved_local.is_manifest, sorted(result.entries)) if moves else ()
    whole_files = [FileChange(path, None, read_file_state(result, path)) for path in manifests]
    own += stale_namespace_warnings(whole_files, moves)
    own += separation_warnings(new, wanted.namespaces, old)
    undecided = [d for d in merge.decisions if d.kind is Kind.COLLISION and d.is_whole]
    notes += mirror_notes(images & _mirrored_images(new))
    return RuleChange(changes, undecided, warnings + apply_warning_rules(own, policy), notes)


def _change_notes(rules: PackageRules, file_count: int) -> Iterator[str]:
    for rule in rules.applied.without(rules.wanted).describe():
        yield f"rule no longer applied: {rule}"
    for rule in rules.wanted.without(rules.applied).describe():
        yield f"rule now applied: {rule}"
    if file_count:
        files = "1 existing file" if file_count == 1 else f"{file_count} existing files"
        yield f"the changed rules edit {files}; values that you had edited stay"


def _mirrored_images(tree: CustomizedTree) -> set[str]:
    return {new for old, new in tree.images(tree.entries).items() if new != old}


def _namespace_moves(
    original: CustomizedTree, applied: Mapping[str, str], wanted: Mapping[str, str]
) -> dict[str, str]:
    """Return the local namespaces that move as a whole, with their new names."""
    if applied == wanted:
        return {}
    upstreams = {identity.namespace for identity in original.source_identities(original.entries)}
    destinations = defaultdict(set)
    for name in upstreams | applied.keys() | wanted.keys():
        destinations[applied.get(name, name)].add(wanted.get(name, name))
    moves = {}
    for old, names in destinations.items():
        if old and len(names) == 1 and old not in names:
            moves[old] = names.pop()
    return moves


def _differences(before: Tree, after: Tree) -> Iterator[FileChange]:
    for path in changed_paths(before, after):
        yield FileChange(path, read_file_state(before, path), read_file_state(after, path))


def _partly_followed_rules(
    old: CustomizedTree,
    new: CustomizedTree,
    local: CustomizedTree,
    moves: Mapping[str, str],
    file: str,
    renames_images: bool,
) -> Iterator[MergeWarning]:
    """Warn if the copy followed a new rule in part: the rest may have been deliberate."""
    upstreams = set(old.source_identities(old.entries)) if moves else set()
    present = set(local.source_identities(local.entries)) if moves else set()
    for name, destination in moves.items():
        had_moved = {moved_identity(i, moves) for i in upstreams if i.namespace == name}
        had_stayed = [identity for identity in present if identity.namespace == name]
        if had_stayed and had_moved & present:
            message = f"part of the package was in `{destination}`; the rest left `{name}` now"
            yield MergeWarning("new-rule", file, "", (), message)
    if renames_images:
        mirrored = _mirrored_images(new) - _mirrored_images(old)
        if mirrored & all_images(local.source):
            message = "some images were mirrored by hand; the rule now mirrors the others too"
            yield MergeWarning("new-rule", file, "", (), message)
