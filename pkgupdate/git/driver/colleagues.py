"""Distinguish a colleague's change of a protected value from upstream's.

A protection holds against upstream. It is skipped only if the incoming commit cannot have brought
upstream's value:

    the incoming commit                                    the protection
    has that protection, and moves no lock                 is skipped
    moves a lock                                           holds
    lacks that protection, as a vendor branch does         holds
    is unknown, or of a cherry-pick, revert or stash       holds
"""

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.driver.locked_versions import locked_commit
from pkgupdate.git.repository.merge_commits import heads_in_environment
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.rebase_steps import commit_being_picked
from pkgupdate.git.repository.trees import GitTree, tree_of_commit
from pkgupdate.merge.policy import Target
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.package.model.subpackages import find_kptfile, kptfile_dirs
from pkgupdate.settings.policy_file import policy_files_in_repository
from pkgupdate.util.package_site import site_among


def protections_in(tree: GitTree, package: str) -> set[Target]:
    """Return what a package's policies protect in one commit; nothing if one is invalid."""

    def read(path: str) -> bytes | None:
        return tree.read(path) if path in tree.entries else None

    try:
        files = policy_files_in_repository(site_among(package, tree.entries), read)
    except PkgUpdateError:
        return set()
    return {target for file in files for target in file.protected}


def protections_obeyed_by(base: GitTree, incoming: GitTree, package: str) -> set[Target]:
    """Return the incoming commit's protections, unless it moves a lock in or above the package."""
    folder = site_among(package, incoming.entries).folder
    around = {package, "", *ancestors(f"{folder}/")}
    inside = {path_in(folder, inner) for inner in kptfile_dirs(incoming.subtree(package).entries)}
    for address in around | inside:
        old, new = (find_kptfile(tree.subtree(address)) for tree in (base, incoming))
        if locked_commit(old) != locked_commit(new):
            return set()
    return protections_in(incoming, package)


def protections_against_sender(
    git: Git, protected: list[Target], package: str, path: str, theirs: bytes
) -> list[Target]:
    """Return the protections that hold in the driver, which gets only the content of their file.

    protected: each with the `directory` of its policy file.
    """
    if not (commits := _base_and_incoming_commit(git)):
        return protected
    base, incoming = (tree_of_commit(git, commit) for commit in commits)
    # A stash or a cherry-pick can be applied while a rebase has stopped, or right after a merge.
    if path not in incoming.entries or incoming.read(path) != theirs:
        return protected
    obeyed = protections_obeyed_by(base, incoming, package)
    folder = site_among(package, incoming.entries).folder
    return [target for target in protected if _seen_from(folder, target) not in obeyed]


def _base_and_incoming_commit(git: Git) -> tuple[str, str] | None:
    if len(heads := heads_in_environment()) == 1:
        commit = heads[0]
        bases = git.run("merge-base", "--all", "HEAD", commit).text.split()
    elif commit := commit_being_picked(git):
        bases = git.run("rev-parse", "--verify", "--quiet", f"{commit}^").text.split()
    else:
        return None
    return (bases[0], commit) if len(bases) == 1 else None


def _seen_from(folder: str, target: Target) -> Target | None:
    """Return the target of a policy file as the package in a folder inherits it."""
    below = folder.removeprefix(target.directory).strip("/")
    as_written = target._replace(directory="")
    return as_written.inside(below) if below else as_written
