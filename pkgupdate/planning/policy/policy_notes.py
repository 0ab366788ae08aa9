"""Warn when a policy does not do what it says. Every kind of merge calls this.

`misnamed_policies.py` finds the policies that are not read. `unused_protections.py`
and `list_protections.py` find the protections that match nothing.
"""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.policy.misnamed_policies import (
    misnamed_policies_in_package,
    misnamed_policies_on_disk,
)
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from pkgupdate.settings.policy_file import folder_and_parents
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision
    from pkgupdate.package.changes import FileChange, PackageMerge
    from pkgupdate.settings.config import Config


def ineffective_policy_notes(
    local: Tree,
    changes: Sequence[FileChange],
    decisions: Sequence[Decision],
    settings: PackageSettings,
    request: UpdateRequest,
    upstream: Tree = EMPTY_TREE,
) -> Iterator[NamedNote]:
    """Yield a note for each policy that is not read, and each protection that matches nothing."""
    misnamed = list(misnamed_policies_in_package(local))
    if request.root:
        _, *parents = (folder for folder, _ in folder_and_parents(request.root))
        misnamed += misnamed_policies_on_disk(parents)
    yield from (NamedNote(Note.POLICY_HAS_NO_EFFECT, text) for text in misnamed)
    if not settings.policy.protected:
        return
    from pkgupdate.planning.policy.list_protections import broken_protection_notes
    from pkgupdate.planning.policy.unused_protections import unused_protection_notes
    from pkgupdate.planning.trees import changed_tree

    yield from broken_protection_notes(settings.policy, changes, decisions)
    yield from unused_protection_notes(
        settings.policy.protected,
        settings.policy_files,
        changed_tree(local, changes),
        decisions,
        upstream=upstream,
        is_on_disk=request.root is not None,
        is_one_of_several=request.is_one_of_several,
    )


def merge_policy_notes(local: Tree, merge: PackageMerge, config: Config) -> list[NamedNote]:
    """Return the `ineffective_policy_notes` of a merge of three given trees."""
    if not merge.changes:
        return []
    settings = PackageSettings(policy=config.policy(), policy_files=config.policies)
    return list(
        ineffective_policy_notes(local, merge.changes, merge.decisions, settings, UpdateRequest())
    )
