"""Look for `moved-value` where the other warnings lack the sides of the merge.

If one branch deletes a value and the other moves it to a different file, both remove it from the
same file. A rebase then drops the deletion's commit as empty, and a stash applies without a trace.
"""

from collections.abc import Iterator, Set
from pathlib import Path

from pkgupdate.git.hooks.checks import config_after_merge, located_warnings
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.trees import GitTree
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import (
    MOVED_VALUE,
    MergeWarning,
    apply_warning_rules,
    rules_enabling_only,
)
from pkgupdate.package.package_merge import check_result


def replayed_move_warnings(
    root: Path, state: MergeState, package: str, inner: Set[str]
) -> Iterator[MergeWarning]:
    """Check a package against an entire rebase, a stash or a revert."""
    only_moves = Policy(warning_rules=rules_enabling_only(MOVED_VALUE), merges_branches=True)
    for sides in _unchecked_sides(state, package):
        own = sides.map(lambda tree: tree.own_files(package, inner))
        if warnings := check_result(own, state.index.own_files(package, inner), only_moves):
            policy = config_after_merge(root / package).policy()
            yield from located_warnings(
                apply_warning_rules(warnings, policy), root / package, package
            )


def _unchecked_sides(state: MergeState, package: str) -> Iterator[Sides[GitTree]]:
    for replay, replayed in state.replays.items():
        # The changes of a commit that the user dropped are meant to be missing.
        if replay.is_stash or (replay.without_successor and not replay.dropped):
            yield replayed
    if state.commits.may_include_staged_changes and (sides := state.sides_of(package)):
        yield sides
