"""Cherry-pick local commits onto a package by resource and field.

Each commit is a three-way merge with its parent as the original. The commit comes from another fork
of the same upstream, or from the package itself (a self merge).
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Stream
from pkgupdate.errors import PackageError
from pkgupdate.git.repository.process import Git, work_tree_root
from pkgupdate.git.repository.trees import GitTree, differing_paths, tree_of_commit
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import (
    Kptfile,
    format_upstream,
    read_package_kptfile,
)
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.sources import FilteredTree, ancestors
from pkgupdate.package.model.subpackages import find_kptfile, kptfile_dirs
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.clean_work_tree import require_clean_work_tree
from pkgupdate.planning.packages import own_view
from pkgupdate.planning.private.filters import is_ciphertext_file
from pkgupdate.planning.refusals import check_package
from pkgupdate.planning.tracking.own_view import view_without_upstream
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.team_repository import PastCommit, WorkTree
from pkgupdate.planning.trees import Workspace, changed_paths, changes_between
from pkgupdate.planning.upstream_directory import has_same_upstream
from pkgupdate.secrets.locked import is_locked
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import site_among
from pkgupdate.util.repository import find_repository, path_in_repository
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision
    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.package.changes import FileChange, PackageMerge
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.update_options import PackageSettings


@dataclass(slots=True)
class Replay:
    """The net file changes of a replay, and the decisions of all its commits."""

    changes: list[FileChange] = field(default_factory=list)
    decisions: list[Decision] = field(default_factory=list)
    notes: list[NamedNote] = field(default_factory=list)
    warnings: list[MergeWarning] = field(default_factory=list, kw_only=True)


class _Pick(NamedTuple):
    """One package before and after a commit. title: the short commit ID and subject."""

    title: str
    directory: str
    before: Tree
    after: Tree


def replay_commits(
    commits: Sequence[str],
    onto: Path,
    settings: PackageSettings,
    repositories: Repositories,
    *,
    self_merge: bool = False,
) -> Replay:
    """Plan the changes that commits or ranges of the current repository make to a package.

    An argument that changes other forks of the same upstream contributes those changes. Otherwise,
    or with `self_merge`, it contributes its changes to the package itself.

    Raises PackageError `commit-unknown` or `commit-unrelated`, or if the package is not clean.
    """
    check_package(onto)
    checkout = Checkout(onto)
    require_clean_work_tree(checkout, allow_dirty=settings.allow_dirty)
    git = Git(work_tree_root())
    target = read_package_kptfile(onto)
    directory = path_in_repository(onto) if work_tree_root(onto) == work_tree_root() else None
    view = own_view(onto, checkout.files)
    replayer = _Replayer(checkout, Workspace(view.tree), settings)
    for name in commits:
        picks = list(_changes_to_pick(git, name, target, repositories))
        picks = [pick for pick in picks if changed_paths(pick.before, pick.after)]
        others = [pick for pick in picks if pick.directory != directory and not self_merge]
        own = [pick for pick in picks if pick.directory == directory]
        if others:
            replayer.cherry_pick(others)
        elif not all(map(_is_update_commit, own)):
            replayer.reapply_own_commits(own)
        else:
            raise PackageError(
                "commit-unrelated",
                f"{printable(name)} has no local change to replay onto {onto}",
                why="it only fetches or updates the package"
                if own
                else f"{onto} follows {printable(format_upstream(target.require_upstream()))}",
                hint="name a commit that edited this package, or another fork of its upstream",
            )
    replayer.result.changes = checkout.to_work_tree_form(
        view.changes_in_folder(replayer.workspace.changes())
    )
    return replayer.result


@dataclass(slots=True)
class _Replayer:
    """Accumulates replayed commits in a workspace."""

    checkout: Checkout
    workspace: Workspace
    settings: PackageSettings
    result: Replay = field(default_factory=Replay)

    def cherry_pick(self, picks: Iterable[_Pick]) -> None:
        """Merge other forks' commits under the package's policy."""
        for pick in picks:
            self._apply_commit(pick.before, pick.after, self.settings.policy)
            self._add_note(f"{pick.title}, from {pick.directory or 'the repository root'}")

    def reapply_own_commits(self, picks: Sequence[_Pick]) -> None:
        """Reapply the package's own commits. Their values win, even over protected ones.

        An encrypted file wins only as a whole, which would also undo its later changes, such as a
        new password. So it collides if it has changed since.
        """
        policy = self.settings.policy
        filters = tuple(rule for rule in policy.rules if rule.name == "--where")
        winning = Policy(on_conflict=OnConflict.UPSTREAM, kpt_compat=policy.kpt_compat)
        current = self.checkout.tree_in_stored_form(
            self.workspace.tree(""), picks[0].before, picks[-1].after
        )
        base, restored = Workspace(current), Workspace(current)
        encrypted: dict[str, FileState | None] = {}
        for pick in picks:
            if _is_update_commit(pick):  # it would overwrite the restored values again
                self._add_note(f"{pick.title}, skipped because it moves the upstream lock")
                continue
            sides = Sides(_cherry_pick_base(pick, current), pick.after, restored.tree(""))
            restored.add_changes("", self._merge_package(sides, winning).changes)
            self._add_note(f"{pick.title}, reapplied")
            for change in filter(_is_encrypted, changes_between(pick.before, pick.after)):
                if change.path not in encrypted:
                    base.set_file(change.path, change.before)
                encrypted[change.path] = change.after
        for change in filter(_is_encrypted, changes_between(current, restored.tree(""))):
            if change.path not in encrypted:  # renamed or encrypted since, so it has no base
                base.set_file(change.path, None)
        for path, state in encrypted.items():
            restored.set_file(path, state)
        # Report the net effect, in which nothing else collides.
        policy = replace(policy, protected=(), rules=filters)
        self._apply_commit(base.tree(""), restored.tree(""), policy)

    def _apply_commit(self, before: Tree, after: Tree, policy: Policy) -> None:
        sides = self.checkout.sides_in_stored_form(
            "", Sides(before, after, self.workspace.tree(""))
        )
        merge = self._merge_package(sides, policy)
        self.workspace.add_changes("", merge.changes)
        self.result.decisions += merge.decisions
        self.result.warnings += merge.warnings

    def _merge_package(self, sides: Sides[Tree], policy: Policy) -> PackageMerge:
        return merge_trees(sides, policy=policy, schema_entries=self.settings.schema_entries)

    def _add_note(self, text: str) -> None:
        self.result.notes.append(NamedNote(Note.REPLAYED, printable(text)))


def _is_encrypted(change: FileChange) -> bool:
    contents = (state.content for state in (change.before, change.after) if state)
    return any(is_locked(change.path, c) or is_ciphertext_file(c) for c in contents)


def _cherry_pick_base(pick: _Pick, current: Tree) -> Tree:
    """Return the commit's parent, plus its new resources that have since changed their namespace.

    The merge would otherwise add them a second time, in the old namespace.
    """
    files = {}
    for path, entry in pick.after.entries.items():
        unchanged = (pick.before.entries.get(path), current.entries.get(path))
        if file_type(path) is not Route.RESOURCES or entry in unchanged:
            continue
        texts = [
            decode_lenient(tree.read(path)) if path in tree.entries else ""
            for tree in (pick.before, pick.after, current)
        ]
        before, after, now = (
            {key: p.text for p in Stream(text, name=path).parts if (key := document_identity(p))}
            for text in texts
        )
        moved = {key.with_name("", key.name) for key in now if key not in after}
        moved -= {key.with_name("", key.name) for key in before}
        if known := [after[k] for k in after if k not in now and k.with_name("", k.name) in moved]:
            documents = (text.removesuffix("\n") + "\n" for text in (texts[0], *known) if text)
            files[path] = FileState.whole(entry.kind, "---\n".join(documents).encode())
    return Overlay(pick.before, MemoryTree(files)) if files else pick.before


def _changes_to_pick(
    git: Git, name: str, target: Kptfile, repositories: Repositories
) -> Iterator[_Pick]:
    """Yield the changes that a commit or range made to forks of the target's upstream."""
    for commit, parent, subject in _list_commits(git, name):
        before, after = tree_of_commit(git, parent), tree_of_commit(git, commit)
        for fork in _changed_packages(before, after):
            kptfile = _kptfile_with_upstream(after, fork)
            if kptfile and has_same_upstream(kptfile, target, repositories.open):
                old, new = _own_files(before, parent, fork), _own_files(after, commit, fork)
                if find_kptfile(old) is None:  # the commit adopts it
                    old = FilteredTree(old, new.entries.__contains__)
                yield _Pick(f"{commit[:7]} {subject}", fork, old, new)


def _own_files(tree: GitTree, commit: str, fork: str) -> Tree:
    """Return what a fork owns in a commit, with the resources that were moved in its folder."""
    folder, repository = tree.subtree(fork), find_repository(Path())
    if repository is None or find_kptfile(folder) is None:
        return folder
    site = site_among(fork, tree.entries)
    package = Package(site, lambda: folder, lambda: PastCommit(WorkTree(*repository), commit))
    return view_without_upstream(package).tree


def _is_update_commit(pick: _Pick) -> bool:
    before, after = find_kptfile(pick.before), find_kptfile(pick.after)
    return before is None or after is None or before.lock != after.lock


def _list_commits(git: Git, name: str) -> Iterator[tuple[str, str, str]]:
    """Yield the ID, first parent and subject of a commit or first-parent range, oldest first."""
    which = ("--no-walk=unsorted", "--first-parent", "--reverse", "--format=%H%x00%P%x00%s")
    found = git.run("log", *which, "--end-of-options", name, "--")
    if found.status:
        raise PackageError(
            "commit-unknown",
            f"there is no commit {printable(name)} in this repository",
            why=found.error_output,
            hint="run this inside the repository that has the commit",
        )
    if not found.text:
        return
    for line in found.text.split("\n"):
        commit, parents, subject = line.split("\0", 2)
        yield commit, parents.partition(" ")[0], subject


def _changed_packages(before: GitTree, after: GitTree) -> Iterable[str]:
    """Return the innermost package with an upstream for each changed file."""
    changed = differing_paths(before, after)
    packages = {"" for path in after.entries if path == KPTFILE} | kptfile_dirs(after.entries)
    found = dict.fromkeys(site.address for site in after.sharing_packages_with(changed))
    for path in sorted(changed):
        for directory in (*ancestors(path), ""):
            if directory in packages and _kptfile_with_upstream(after, directory):
                found[directory] = None
                break
    return found


def _kptfile_with_upstream(tree: GitTree, directory: str) -> Kptfile | None:
    kptfile = find_kptfile(tree.subtree(directory))
    return kptfile if kptfile and kptfile.upstream else None
