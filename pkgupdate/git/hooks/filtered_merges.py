"""Say where a Git filter's ciphertext, or a Git LFS pointer, keeps a hook from checking a merge.

A hook reads files as Git stores them. So it cannot see these:

    such a file                                         what may be wrong
    was renamed on one branch, and edited on the other  both files define the same resource
    is a function's config, and was changed             a new setter value misses resources
    was changed on both branches, and is one of theirs  the other branch's change is lost
"""

from pkgupdate.advice import PKG, command
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.file_types import Route, file_type, is_lfs_pointer
from pkgupdate.package.model.subpackages import function_config_paths
from pkgupdate.package.tree import Tree
from pkgupdate.planning.trees import changed_paths
from pkgupdate.secrets.locked import is_locked
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names


def unread_file_warnings(sides: Sides[Tree], merged: Tree) -> list[MergeWarning]:
    """sides: a package that both branches changed."""
    theirs, ours = (_changed_unread_files(sides.original, side, merged) for side in sides[1:])
    warnings = []
    added = (theirs ^ ours) - sides.original.entries.keys()
    # Git cannot follow a rename, so the merge keeps the old file if the other branch edited it.
    kept = {name for name in theirs ^ ours if _is_deleted_on_one_side(sides, name)}
    if added and kept:
        hint = "Check that no resource is in both, and that your edits are in the one that stays."
        warnings.append(_warning(added | kept, merged, hint))
    configs: set[str] = set()
    for changed, other_branch in ((theirs, sides.local), (ours, sides.upstream)):
        if _changes_resources(sides.original, other_branch):
            configs |= changed.intersection(function_config_paths(merged, ""))
    if configs:
        hint = f"Run `{command('render', PKG)}`, in case a new value has not reached every file."
        warnings.append(_warning(configs, merged, hint))
    if lost := {name for name in theirs & ours if _is_from_one_side(sides, merged, name)}:
        hint = "It is one branch's version, so repeat the other branch's own edits in it, if any."
        warnings.append(_warning(lost, merged, hint))
    return warnings


def _changed_unread_files(base: Tree, branch: Tree, merged: Tree) -> set[str]:
    names = set(changed_paths(base, branch)) & branch.entries.keys() & merged.entries.keys()
    files = (name for name in names if merged.entries[name].kind.is_file)
    return {name for name in files if _obstacle(name, merged.read(name))}


def _obstacle(name: str, content: bytes) -> str:
    """Say why a blob is not the content of its file; empty if it is."""
    if is_locked(name, content):
        return "a Git filter encrypts"
    return "Git LFS stores" if is_lfs_pointer(content) else ""


def _changes_resources(base: Tree, branch: Tree) -> bool:
    names = set(changed_paths(base, branch)) & branch.entries.keys()
    return any(file_type(name) is Route.RESOURCES for name in names)


def _is_from_one_side(sides: Sides[Tree], merged: Tree, name: str) -> bool:
    theirs, ours = sides.upstream.entries[name], sides.local.entries[name]
    return theirs != ours and merged.entries[name] in (theirs, ours)


def _is_deleted_on_one_side(sides: Sides[Tree], name: str) -> bool:
    is_on_both = name in sides.upstream.entries and name in sides.local.entries
    return name in sides.original.entries and not is_on_both


def _warning(names: set[str], merged: Tree, hint: str) -> MergeWarning:
    listed = printable(abbreviate_names(sorted(names)))
    obstacles = sorted({_obstacle(name, merged.read(name)) for name in names})
    message = f"the hook cannot read {listed}, which {' or '.join(obstacles)}"
    return MergeWarning("unchecked-merge", KPTFILE, "", (), message, hint)
