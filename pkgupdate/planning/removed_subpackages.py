"""Complete the original of a remote subpackage that upstream removes.

Upstream has only a Kptfile for it, which references another package. `get` fetched that package's
files, so against the bare Kptfile they would all look like local additions, and keep the subpackage
alive. Its real original is its own locked commit.
"""

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.rewrite import set_upstream
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.package.model.subpackages import find_kptfile, kptfile_dirs
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.resource_merge import MergeSettings, resource_merge
from pkgupdate.planning.trees import Workspace, changes_between, fetched_trees


def with_fetched_subpackages(sides: Sides[Tree], repositories: Repositories) -> Sides[Tree]:
    """Return the trees, with each such subpackage in the original as it was fetched."""
    from pkgupdate.package.match.subpackages import find_renamed_subpackages

    # Upstream's bare Kptfile in a new folder would look like the deletion of the fetched files.
    renamed = {places.original for places in find_renamed_subpackages(sides)}
    remaining = {folder for path in sides.upstream.entries for folder in ancestors(path)}
    pending = sorted(kptfile_dirs(sides.original.entries) - remaining)
    while pending:
        directory = pending.pop()
        if not renamed.isdisjoint((directory, *ancestors(directory))):
            continue
        if fetched := _as_fetched(sides, directory, repositories):
            original = Workspace(sides.original)
            original.add_changes(directory, changes_between(EMPTY_TREE, fetched))
            sides = sides._replace(original=original.tree(""))
            pending += (path_in(directory, inner) for inner in kptfile_dirs(fetched.entries))
    return sides


def _as_fetched(sides: Sides[Tree], directory: str, repositories: Repositories) -> Tree | None:
    """Return None unless local fetched the bare Kptfile's package, and that is still available."""
    bare, local = find_kptfile(sides.original, directory), find_kptfile(sides.local, directory)
    if not (bare and local) or local.source_type:
        return None
    try:
        follows, lock = local.upstream, local.lock
        if not (follows and lock) or bare.lock or bare.upstream != follows:
            return None
        locked = fetched_trees(repositories, [lock]).get(lock)
        if locked is None:
            return None
        workspace = Workspace(Workspace(sides.original).tree(directory))
        first_fetch = Sides(EMPTY_TREE, locked, workspace.tree(""))
        workspace.add_changes("", resource_merge(first_fetch, MergeSettings(Policy())).changes)
        workspace.rewrite_file(KPTFILE, set_upstream(workspace.kptfile(""), follows, lock))
    except PkgUpdateError:  # the subpackage then counts as edited, and stays
        return None
    return workspace.tree("")
