"""Warn if a conflict was resolved in a way that drops a part of an update.

`git checkout --ours FILE` also discards the other branch's changes that collide with nothing. The
lock still says that the file has them, so later updates would take their absence for local edits.
"""

from collections.abc import Set
from contextlib import suppress
from pathlib import Path

from pkgupdate.advice import command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.driver.line_merge import has_same_documents
from pkgupdate.git.driver.locked_versions import (
    both_branches_updated,
    branches_behind_and_updated,
    locked_commit,
    locked_upstream_trees,
    merge_versions,
)
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import Tree
from pkgupdate.planning.trees import changed_paths, changed_tree
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.versions import is_exact_version


def discarded_update_warning(
    shown: Path, packages: Sides[Tree], result: Tree, resolved: Set[str], policy: Policy
) -> str | None:
    """Describe the files that lack changes of the branch whose lock the result has.

    packages: at the merge base and on the two branches. resolved: the files that had conflicts.
    policy: its protected values are meant to stay behind the update.
    """
    if not (branches := branches_behind_and_updated(packages, result)):
        return None
    base, (behind, updated) = packages.original, branches
    if locked_commit(find_kptfile(base)) == locked_commit(find_kptfile(result)):
        return None  # the result has neither branch's update
    names = resolved - {KPTFILE, BASE_FILE}
    with suppress(PkgUpdateError):
        files = _incomplete_files(Sides(base, updated, result), names, policy)
        if files and both_branches_updated(packages.map(find_kptfile)):
            # A branch that holds a value of the merge base has edited its own, later version.
            locked = Sides(behind, behind, updated)
            if versions := locked_upstream_trees(locked, [result, *packages], offline=False):
                _, old, new = versions
                files = _incomplete_files(Sides(old, new, result), set(files), policy)
        if files:
            advice = _advice(shown, find_kptfile(behind), find_kptfile(updated))
            return (
                f"as you resolved it, {abbreviate_names(files)} lacks changes of the update that "
                f"collide with nothing. If you want them, {advice}"
            )
    return None


def _incomplete_files(trees: Sides[Tree], names: Set[str], policy: Policy) -> list[str]:
    """Return the named files that merging upstream's side again would change, beyond layout."""
    sides: Sides[Tree] = trees.map(lambda tree: FilteredTree(tree, names.__contains__))
    result = sides.local
    complete = changed_tree(result, merge_versions(sides, policy, OnConflict.LOCAL).changes)

    def is_incomplete(name: str) -> bool:
        if name not in result.entries or name not in complete.entries:
            return False  # whether a file exists was the user's decision
        return not has_same_documents(*(decode_lenient(t.read(name)) for t in (result, complete)))

    return list(filter(is_incomplete, changed_paths(result, complete)))


def _advice(shown: Path, behind: Kptfile | None, updated: Kptfile | None) -> str:
    old, new = (kptfile.lock if kptfile else None for kptfile in (behind, updated))
    is_chart = bool(behind and behind.stores_base)
    if not (old and new) or (is_chart and old.ref == new.ref):
        return f"restore what `{command('diff', shown)}` lists after the commit"
    original = old.ref if is_chart or is_exact_version(old.ref) else old.commit
    update = command("update", shown, "--original", original, "--on-conflict", "local")
    return f"commit, and run `{update}`"
