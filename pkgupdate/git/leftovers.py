"""Find and remove the upstream changes that a merge keeps although its lock does not have them.

If two branches update a package, Git combines the files of both updates, but the lock can record
only one version. Whatever only the other version has would count as a local edit for ever.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from pkgupdate.advice import command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.locked_versions import (
    locked_commit,
    locked_upstream_trees,
    merge_versions,
    merged_tree,
    mixed_upstream_tree,
)
from pkgupdate.git.merge_commits import MergeCommits, merge_in_progress
from pkgupdate.git.merge_search import MergeSearch, UncheckedMerge
from pkgupdate.git.process import Git
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import DiskTree, FileKind, FileState, Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.policy.policy_guard import keep_local_policy
from pkgupdate.planning.tracking.package import LocalPackage, Package
from pkgupdate.planning.tracking.tracked_resources import TrackedResources
from pkgupdate.planning.trees import changed_tree
from pkgupdate.settings.config import load_config
from pkgupdate.util.repository import find_repository, site_in_repository


def find_leftovers(
    root: Path, commits: MergeCommits | None, staged: Tree | None = None
) -> list[FileChange]:
    """Return the changes that remove a package's leftovers. Raises UncheckedMerge.

    commits: the current merge. staged: a hook's files; without them, the work tree is checked, and
        earlier merges are searched too.
    """
    package = LocalPackage(root)
    files = staged or package.checkout.files
    if not ((lock := locked_commit(find_kptfile(files))) and package.checkout.repository):
        return []
    search = MergeSearch(Git(package.checkout.top), package.site, lock)
    if not (packages := search.merged_updates(commits, in_history=staged is None)):
        return []
    versions = require_versions(packages, [files])
    changes = leftover_changes(package, files, versions, packages.local, is_on_disk=not staged)
    return changes if staged else package.checkout.to_work_tree_form(changes)


def remove_leftovers(root: Path) -> list[str]:
    """Make the files and the stored base on disk match the lock; return the changed files."""
    from pkgupdate.journal.journal import apply_changes
    from pkgupdate.planning.plan import lock_and_recover

    if not (repository := find_repository(root)):
        return []
    git = Git(repository[0])
    commits = merge_in_progress(git)
    changes = _restore_stored_base(root, git, commits)
    with suppress(UncheckedMerge):  # the check that follows reports it
        changes += find_leftovers(root, commits)
    if changes:
        with lock_and_recover(root):
            apply_changes(root, changes)
    return [change.path for change in changes]


def chart_update_steps(root: Path, kptfile: Kptfile | None) -> list[str]:
    """A chart's version includes its values, so the other branch's need a new render."""
    if kptfile is None or kptfile.source_type != "helm":
        return []
    return [f"{command('update', root, '--allow-dirty')}   # with the merged values"]


def require_versions(packages: Sides[Tree], results: Sequence[Tree]) -> Sides[Tree]:
    """Fetch the upstream files that each side locks. Raises UncheckedMerge.

    results: further trees from which masked values are restored.
    """
    if versions := locked_upstream_trees(packages, [*results, *packages], offline=False):
        return versions
    raise UncheckedMerge("two branches updated the package, and one version is unavailable")


def leftover_changes(
    package: LocalPackage,
    files: Tree,
    versions: Sides[Tree],
    winner: Tree,
    *,
    is_on_disk: bool = False,
) -> list[FileChange]:
    """Return the changes that take the losing version's values out of a merge's files.

    versions: upstream's at the merge base, the one that lost, and the locked one.
    winner: the package on the branch whose lock won.
    """
    # The dropped version wins, because a conflict that was resolved its way is a leftover too.
    if not (mixed := mixed_upstream_tree(*versions, OnConflict.UPSTREAM)):
        return []
    policy = Policy()
    with suppress(PkgUpdateError):  # a half-merged policy file has a finding of its own
        policy = load_config(package.root).policy()

    def changes_to(target: Tree) -> list[FileChange]:
        checkout = package.checkout if is_on_disk else None
        owner = package.with_files(files)
        return changes_between_versions(owner, mixed, target, OnConflict.LOCAL, policy, checkout)

    if not (changes := changes_to(versions.local)):
        return []
    # If the winning branch has such a value too, the team chose it: it is an edit.
    owner = package.with_files(winner)
    if edits := changes_between_versions(owner, mixed, versions.local, OnConflict.LOCAL):
        unedited = changed_tree(winner, edits)
        return changes_to(merged_tree(Sides(unedited, winner, versions.local), OnConflict.UPSTREAM))
    return changes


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
    if package.kptfile.stores_base:
        from pkgupdate.sources.masking import find_placeholders

        return [c for c in changes if not (c.after and find_placeholders({c.path: c.after}))]
    return changes


def _restore_stored_base(root: Path, git: Git, commits: MergeCommits | None) -> list[FileChange]:
    """Return the change that replaces a damaged base by the committed one that the lock names."""
    from pkgupdate.sources.base_file import parse_base

    local = DiskTree(root)
    kptfile = find_kptfile(local)
    if not (kptfile and kptfile.stores_base):
        return []

    def matches_lock(content: bytes) -> bool:
        with suppress(PkgUpdateError):
            return parse_base(decode_lenient(content)).content_hash == locked_commit(kptfile)
        return False

    before = read_file_state(local, BASE_FILE)
    if before and matches_lock(before.content):
        return []
    path = site_in_repository(root).path(BASE_FILE)
    heads = ["HEAD", *(commits.theirs if commits else ())]
    listing = git.run("--literal-pathspecs", "rev-list", "--full-history", *heads, "--", path)
    for commit in listing.text.split():
        if matches_lock(content := git.run("cat-file", "blob", f"{commit}:{path}").stdout):
            return [FileChange(BASE_FILE, before, FileState.whole(FileKind.FILE, content))]
    return []
