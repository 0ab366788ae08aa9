"""Fetch and compare the upstream versions that the sides of a merge lock."""

from collections.abc import Sequence
from contextlib import suppress

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.file_texts import replace_text
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.kptfile.lock import copy_pinned_upstream, pinned_upstream
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.package.changes import FileChange, PackageMerge
from pkgupdate.package.model.subpackages import find_kptfile, package_dirs
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, MemoryTree, Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.policy.policy_guard import keep_local_policy
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.tracked_resources import TrackedResources
from pkgupdate.planning.tracking.views import customized_view, upstream_view
from pkgupdate.planning.trees import changed_paths, changed_tree, fetched_trees
from pkgupdate.planning.update_options import RunOptions


def locked_commit(kptfile: Kptfile | None) -> str | None:
    """Return the commit or the id of the stored base that a Kptfile locks, if any."""
    with suppress(PkgUpdateError):
        if kptfile and kptfile.lock:
            return kptfile.lock.commit or None
    return None


def both_branches_updated(kptfiles: Sides[Kptfile | None]) -> bool:
    """Return whether the merge base and the two branches lock three different versions."""
    return len(set(kptfiles.map(locked_commit)) - {None}) == len(kptfiles)


def branches_behind_and_updated(packages: Sides[Tree], result: Tree) -> tuple[Tree, Tree] | None:
    """Return the branch without the result's lock and the one with it, unless both or none has it.

    packages: at the merge base and on the two branches.
    """
    _, theirs, ours = packages
    lock = locked_commit(find_kptfile(result))
    is_theirs, is_ours = (locked_commit(find_kptfile(branch)) == lock for branch in (theirs, ours))
    if lock is None or is_theirs == is_ours:
        return None
    return (ours, theirs) if is_theirs else (theirs, ours)


def loser_has_unique_changes(versions: Sides[Tree], winner: Winner) -> bool:
    """Return whether the losing version has changes that the winner lacks."""
    original, theirs, ours = versions
    dropped, locked = (theirs, ours) if winner == "local" else (ours, theirs)
    return mixed_upstream_tree(original, dropped, locked) is not None


def locked_upstream_trees(
    packages: Sides[Tree], secrets: Sequence[Tree] = (), *, offline: bool = True
) -> Sides[Tree] | None:
    """Like `read_locked_trees`, but any failure gives None."""
    with suppress(PkgUpdateError):
        return read_locked_trees(packages, secrets, offline=offline)
    return None


def read_locked_trees(
    packages: Sides[Tree], secrets: Sequence[Tree], *, offline: bool
) -> Sides[Tree] | None:
    """Return the upstream files that three versions of a package lock; None if one is not fetched.

    secrets: the trees from which masked values are restored.
    Raises PkgUpdateError for an invalid lock, stored base, setting or `customize` rule.
    """
    kptfiles = [kptfile for tree in packages if (kptfile := find_kptfile(tree))]
    if all(kptfile.stores_base for kptfile in kptfiles):
        from pkgupdate.sources.base_file import read_base
        from pkgupdate.sources.masking import Masker

        bases = map(read_base, packages, kptfiles)
        trees = (MemoryTree(Masker(b.salt).restore_secrets(b.files, *secrets)) for b in bases)
        return Sides(*(customized_view(tree, kptfiles[-1]) for tree in trees))
    locks = [kptfile.require_lock() for kptfile in kptfiles if not kptfile.stores_base]
    with Repositories(RunOptions.load({"offline": offline or None})) as repositories:
        found = fetched_trees(repositories, locks)
        if sum(lock in found for lock in locks) < len(packages):
            return None
        views = (upstream_view(found[lock], kptfiles[-1].tracking) for lock in locks)
        customized = (customized_view(view, kptfiles[-1]) for view in views)
        return Sides(*map(_copy_to_memory, customized))


def mixed_upstream_tree(
    original: Tree, dropped: Tree, locked: Tree, on_conflict: OnConflict = OnConflict.LOCAL
) -> Tree | None:
    """Return the upstream files as a merge combines them; None if they equal the locked version."""
    changes = merge_versions(Sides(original, dropped, locked), Policy(), on_conflict).changes
    return changed_tree(locked, changes) if changes else None


def merge_versions(sides: Sides[Tree], policy: Policy, on_conflict: OnConflict) -> PackageMerge:
    """Merge upstream's side into the local side, whose protected values stay."""
    inner = [path for path, is_independent in package_dirs(sides.local).items() if is_independent]
    policy = Policy(
        on_conflict=on_conflict, protected=policy.protected, warning_rules=rules_enabling_only()
    )
    return merge_trees(sides, policy=policy, exclude_dirs=inner)


def merged_tree(sides: Sides[Tree], on_conflict: OnConflict) -> Tree:
    """Return the local side with the changes of upstream's side."""
    return changed_tree(sides.local, merge_versions(sides, Policy(), on_conflict).changes)


def decided_as(model: Tree, default: Tree, other: Tree) -> Tree:
    """Return `default`, with those values of `other` that the model has.

    The two are results of one merge with different winners, and the model shows what was chosen.
    """
    if not changed_paths(default, other):
        return default
    model_with_defaults = merged_tree(Sides(other, default, model), OnConflict.LOCAL)
    return merged_tree(Sides(model_with_defaults, model, default), OnConflict.UPSTREAM)


def changes_between_versions(
    package: Package,
    old: Tree,
    new: Tree,
    on_conflict: OnConflict,
    policy: Policy | None = None,
    checkout: Checkout | None = None,
) -> list[FileChange]:
    """Return the changes that bring a package's files from one upstream tree to another.

    checkout: converts the files, if they are those of the work tree.
    """
    tracked = TrackedResources(package, old, new)
    sides = checkout.sides_in_stored_form("", tracked.sides()) if checkout else tracked.sides()
    merge = merge_versions(sides, policy or Policy(), on_conflict)
    merge = keep_local_policy(merge, package.folder, has_policy=True)
    changes = tracked.view.changes_in_folder(merge.changes)
    if checkout:  # the journal compares `before` with the disk, not with the stored form
        changes = [c._replace(before=read_file_state(package.folder, c.path)) for c in changes]
    if package.kptfile.stores_base:
        from pkgupdate.sources.masking import find_placeholders

        return [c for c in changes if not (c.after and find_placeholders({c.path: c.after}))]
    return changes


def with_lock_of(files: Tree, source: Tree) -> dict[str, FileState | None]:
    """Return the Kptfile and the stored base that give a package the lock of a different one."""
    changes = {BASE_FILE: read_file_state(source, BASE_FILE)}
    kptfile, wanted = find_kptfile(files), find_kptfile(source)
    if kptfile and wanted and pinned_upstream(kptfile.document) != pinned_upstream(wanted.document):
        text = copy_pinned_upstream(kptfile.document, wanted.document)
        changes[KPTFILE] = replace_text(files, KPTFILE, text)
    return changes


def _copy_to_memory(tree: Tree) -> Tree:
    files = (path for path, entry in tree.entries.items() if entry.kind is not FileKind.SUBMODULE)
    return MemoryTree({path: state for path in files if (state := read_file_state(tree, path))})
