"""Finish a stopped merge as far as that needs no answers. `resolve` and both `--fix` run this.

Afterwards every open question is a conflict in the work tree, which `open_files.py` asks.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence, Set
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from pkgupdate.advice import shell_line
from pkgupdate.errors import PkgUpdateError, WriteCheckError
from pkgupdate.git.branch_merge import adapt_rules_to_branch_merge
from pkgupdate.git.checks import apply_finding_rules, check_merge, path_for_user
from pkgupdate.git.driver import Settings, read_settings
from pkgupdate.git.findings import Code, PackageProblem
from pkgupdate.git.kept_resources import KeptUpdate, update_kept_resources
from pkgupdate.git.leftovers import chart_update_steps, remove_leftovers
from pkgupdate.git.markers import MarkerForm
from pkgupdate.git.merge_commits import MergeCommits, merge_to_resolve
from pkgupdate.git.merge_search import UncheckedMerge
from pkgupdate.git.merge_state import GitTree, MergeState, differing_paths
from pkgupdate.git.process import Git
from pkgupdate.git.readings import (
    Readings,
    read_work_tree,
    resolved_paths,
    resolved_without_staging,
    write_readings,
)
from pkgupdate.git.repairs import copies_by_resource, merge_duplicate, restore_functions
from pkgupdate.git.two_updates import UnsettledLock
from pkgupdate.git.undone_deletions import (
    DeletionSearch,
    UndoneDeletion,
    with_deletions,
    with_originals,
)
from pkgupdate.git.whole_merge import Files, WholeMerge
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import DiskTree, Tree
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import load_config
from pkgupdate.settings.policy_file import POLICY_FILES
from pkgupdate.util.package_site import package_folder, package_path, plain_name, site_among
from pkgupdate.util.repository import find_repository


@dataclass(slots=True)
class Resolution:
    """What was done. Paths are relative to the top of the work tree.

    packages, files: those that were merged again. staged: files that the user had resolved.
    postponed: conflicts that depend on the answer about a lock or a policy.
    steps: the commands that the user has to run before the commit.
    """

    packages: list[str] = field(default_factory=list)
    files: set[str] = field(default_factory=set)
    staged: set[str] = field(default_factory=set)
    postponed: set[str] = field(default_factory=set)
    notes: list[str] = field(default_factory=list)
    steps: list[str] = field(default_factory=list)


def resolve_without_questions(
    root: Path,
    commits: MergeCommits,
    *,
    is_wanted: Callable[[Path], bool] = lambda path: True,
    stages: bool = True,
) -> Resolution:
    """Merge the packages again where Git's result is wrong or incomplete, and write the files.

    is_wanted: selects packages and files. stages: also update the index.
    """
    git = Git(root)
    resolver = _Resolver(root, MergeState.read(git, commits))
    for package, inner in resolver.state.touched_packages().items():
        if is_wanted(root / package):
            resolver.resolve_package(package, inner)
    done, form = resolver.done, MarkerForm(resolver.settings.style)
    if done.files:
        write_readings(git, resolver.readings, done.files, resolver.base, form, stages=stages)
    if stages:
        paths = resolved_without_staging(git, resolver.readings)
        done.staged = {path for path in paths - done.files if is_wanted(root / path)}
        git.stage(done.staged)
    return done


def repair_packages(roots: Sequence[Path]) -> Resolution:
    """Resolve these packages without staging, also after the commit. Paths are from the user."""
    done = Resolution()
    tops = {repository[0] for root in roots if (repository := find_repository(root))}
    for top in sorted(tops):
        if commits := merge_to_resolve(Git(top)):
            part = resolve_without_questions(
                top, commits, is_wanted=roots.__contains__, stages=False
            )
            done.files |= {os.path.relpath(top / path) for path in part.files}
            done.notes += part.notes
            done.steps += part.steps
    for root in roots:
        if names := remove_leftovers(root):
            done.files |= {os.path.relpath(package_path(root, name)) for name in names}
            done.steps += chart_update_steps(root, find_kptfile(DiskTree(root)))
    return done


def blocking_findings(
    state: MergeState, result: GitTree, package: str, inner: Set[str]
) -> list[PackageProblem]:
    """Return the errors that a merge brought into a package, with paths relative to it."""
    # Changes that were staged before would look like functions that the merge lost.
    theirs = () if state.commits.may_include_staged_changes else state.theirs
    trees = (tree.own_files(package, inner) for tree in (result, state.base, state.ours, *theirs))
    merged, base, *parents = trees
    earlier = (state.before, *theirs, *(sides.upstream for sides in state.replays.values()))
    return check_merge(merged, base, parents, [tree.own_files(package, inner) for tree in earlier])


def undone_deletions(
    root: Path, state: MergeState, package: str, inner: Set[str]
) -> list[PackageProblem]:
    """Return the staged resources that one branch deleted, with paths relative to the package."""
    git = Git(root)
    with suppress(PkgUpdateError):  # an invalid policy has a finding of its own
        policy = _branch_policy(root / package, read_settings(git))
        deletions = DeletionSearch(git, state, package, inner, policy).undone_in(state.index)
        return [*dict.fromkeys(deletion.finding for deletion in deletions)]
    return []


def wrongly_merged_files(root: Path, state: MergeState, package: str, inner: Set[str]) -> list[str]:
    """Return the staged files of a package that a merge of the entire package would change."""
    git, staged = Git(root), Readings(state.index, state.index)
    try:
        merge = _whole_merge(root, state, package, inner, staged, read_settings(git))
        result = merge.result(resolved_paths(git, state, state.index)) if merge else staged
    except (PkgUpdateError, UncheckedMerge, UnsettledLock):
        return []  # these have findings or warnings of their own
    site = site_among(package, state.index.entries)
    paths = _changed_files(staged, result)
    return sorted(site.stored_name(path.removeprefix(site.path(""))) for path in paths)


def outdated_resources(
    root: Path, state: MergeState, package: str, notes: list[str]
) -> list[PackageProblem]:
    """Report the staged files in which `resolve` would update a resource that the user kept.

    notes: gets a warning for each that it cannot update.
    """
    if state.sides is None:
        return []
    staged = state.index.subtree(package)
    packages: Sides[Tree] = state.sides.map(lambda tree: tree.subtree(package))
    try:
        policy = _branch_policy(root / package, read_settings(Git(root)))
        update = update_kept_resources(root / package, staged, staged, packages, policy)
    except PkgUpdateError:
        return []  # `resolve` could not repair it either
    notes += _obstacle_warnings(package, update)
    text = "a resource that one branch deleted was kept, but it is not at the locked version"
    names = sorted(differing_paths(staged, staged.with_files(update.files)))
    return [PackageProblem(Code.LEFTOVER, name, 0, text) for name in names]


def _obstacle_warnings(package: str, update: KeptUpdate) -> list[str]:
    result = "so it stays at the earlier version if you keep it; then update it by hand"
    return [
        _warning(package, f"the updated branch deleted {name}, and {obstacle}, {result}")
        for name, obstacle in update.obstacles.items()
    ]


def _warning(package: str, text: str) -> str:
    return printable(f"warning: {package or '.'}: {text}")


class _Resolver:
    """Improves the readings of the work tree, package by package."""

    def __init__(self, root: Path, state: MergeState) -> None:
        self._root, self.state, self._git = root, state, Git(root)
        self.settings = read_settings(self._git)
        self.readings, self._resolved = read_work_tree(self._git, state)
        self.base = state.base if state.sides else state.first_base
        self.done = Resolution()
        self._merged_with_parent: set[str] = set()

    def resolve_package(self, package: str, inner: Set[str]) -> None:
        before, site = self.readings, site_among(package, self.readings.ours.entries)
        own = {site.path(name) for r in before for name in r.own_files(package, inner).entries}
        try:
            policy = _branch_policy(self._root / package, self.settings)
            if package not in self._merged_with_parent:
                self._merge_as_whole(package, inner)
        except UnsettledLock:
            self.done.postponed |= own - {site.path(KPTFILE)}
            return
        except UncheckedMerge as error:
            self._warn(package, f"{error}, so upstream's values may be asked about, or stay mixed")
        except WriteCheckError:
            raise
        except PkgUpdateError as error:
            if policies := {p for p in before.open_paths if plain_name(p) in POLICY_FILES}:
                self.done.postponed |= own - policies
            else:
                self._warn(package, f"it is resolved only by file: {error.what}")
            return
        winners: tuple[Winner, ...] = ("upstream", "local")
        self.readings = Readings(
            *(
                self._repair_findings(tree, package, inner, winner, policy)
                for tree, winner in zip(self.readings, winners, strict=True)
            )
        )
        self._redo_deletions(package, inner, policy)
        self._update_kept_resources(package, policy)
        if changed := _changed_files(before, self.readings):
            self.done.packages.append(package)
            self.done.files |= changed

    def _warn(self, package: str, text: str) -> None:
        self.done.notes.append(_warning(package, text))

    def _merge_as_whole(self, package: str, inner: Set[str]) -> None:
        merge = _whole_merge(self._root, self.state, package, inner, self.readings, self.settings)
        if merge is None:
            return
        site = site_among(package, self.readings.ours.entries)
        findings = self._findings(self.readings.ours, package, inner)
        broken = {site.path(f.file) for f in findings if f.code is not Code.DUPLICATE_RESOURCE}
        before, self.readings = self.readings, merge.result(self._resolved, broken)
        if not merge.updates:
            return
        self._merged_with_parent |= inner - merge.separate_subpackages
        self.base = self.base.with_files_of(
            merge.base, differing_paths(self.state.base, merge.base)
        )
        if _changed_files(before, self.readings):
            version = printable(merge.updates.kptfile.require_lock().ref)
            self.done.notes.append(
                f"{printable(package or '.')}: both branches updated it; the result is at {version}"
            )
            folder = path_for_user(self._root / package)
            if steps := chart_update_steps(folder, merge.updates.kptfile):
                self.done.steps += (*steps, shell_line("git", "add", "--", package_folder(folder)))

    def _repair_findings(
        self, tree: GitTree, package: str, inner: Set[str], winner: Winner, policy: Policy
    ) -> GitTree:
        def own_files(tree: GitTree) -> Tree:
            return tree.own_files(package, inner)

        site, sides = site_among(package, tree.entries), self.state.sides
        base, before_last_picks = own_files(self.base), own_files(self.state.ours)
        earlier_copies = cache(
            lambda: copies_by_resource(before_last_picks, before_last_picks.entries)
        )
        for finding in self._findings(tree, package, inner):
            if finding.code is Code.DUPLICATE_RESOURCE:
                ours = own_files(self.state.before)
                # The last picks' base has an earlier pick's copy, whose values would lose silently.
                is_from_earlier_pick = len(earlier_copies()[finding.resource]) > 1
                original = own_files(self.state.first_base) if is_from_earlier_pick else base
                files = merge_duplicate(own_files(tree), finding, original, ours, winner, policy)
            elif finding.code is Code.LOST_FUNCTION and sides:
                versions = Sides(base, own_files(sides.upstream), own_files(sides.local))
                files = restore_functions(own_files(tree), versions)
            else:
                continue
            tree = tree.with_files({site.path(name): state for name, state in files.items()})
        return tree

    def _redo_deletions(self, package: str, inner: Set[str], policy: Policy) -> None:
        search = DeletionSearch(self._git, self.state, package, inner, policy)
        site, open_paths = site_among(package, self.readings.ours.entries), self.readings.open_paths

        def deletions_in(tree: GitTree) -> list[UndoneDeletion]:
            return [d for d in search.undone_in(tree) if self._is_error(d.finding, package)]

        def changed(tree: GitTree, deletions: list[UndoneDeletion], side: str) -> Files:
            return by_path(with_deletions(tree.own_files(package, inner), deletions, side))

        def by_path(files: Files) -> Files:
            return {site.path(name): state for name, state in files.items()}

        theirs, ours = self.readings
        deletions = deletions_in(ours)
        # The merge base has the resource in a different file, but the question has to show it.
        originals = changed(ours, deletions, "original")
        # A file with other conflicts needs the rest of its base for those.
        base = self.base.with_files(
            by_path(with_originals(self.base.own_files(package, inner), deletions))
        )
        self.base = base.with_files({p: originals[p] for p in originals.keys() - open_paths})
        self.readings = Readings(
            theirs.with_files(changed(theirs, deletions_in(theirs), "upstream")),
            ours.with_files(changed(ours, deletions, "local")),
        )

    def _update_kept_resources(self, package: str, policy: Policy) -> None:
        if self.state.sides is None:
            return
        sides = self.state.sides._replace(original=self.base)
        packages: Sides[Tree] = sides.map(lambda tree: tree.subtree(package))
        site = site_among(package, self.readings.ours.entries)

        def updated(reading: GitTree, other: GitTree) -> GitTree:
            own, others = reading.subtree(package), other.subtree(package)
            update = update_kept_resources(self._root / package, own, others, packages, policy)
            warnings = _obstacle_warnings(package, update)
            self.done.notes += [warning for warning in warnings if warning not in self.done.notes]
            return reading.with_files({site.path(name): new for name, new in update.files.items()})

        theirs, ours = self.readings
        self.readings = Readings(updated(theirs, ours), updated(ours, theirs))

    def _findings(self, tree: GitTree, package: str, inner: Set[str]) -> list[PackageProblem]:
        findings = blocking_findings(self.state, tree, package, inner)
        return [finding for finding in findings if self._is_error(finding, package)]

    def _is_error(self, finding: PackageProblem, package: str) -> bool:
        """The policy can allow a finding."""
        errors, _ = apply_finding_rules([finding], self._root / package, package)
        return bool(errors)


def _whole_merge(
    root: Path,
    state: MergeState,
    package: str,
    inner: Set[str],
    current: Readings,
    settings: Settings,
) -> WholeMerge | None:
    """Return None unless two known sides changed the package."""
    if state.sides is None or not state.is_changed_on_both_sides(package):
        return None
    policy = _branch_policy(root / package, settings)
    return WholeMerge(root, package, inner, state.sides, current, policy, settings.winner)


def _branch_policy(package: Path, settings: Settings) -> Policy:
    config = load_config(package, {"prefer_newer": settings.prefer_newer})
    return Policy(
        rules=adapt_rules_to_branch_merge(config.rules),
        protected=config.protected,
        prefer_newer=config["prefer_newer"],
        matching=config["matching"],
    )


def _changed_files(before: Readings, after: Readings) -> set[str]:
    return differing_paths(before.theirs, after.theirs) | differing_paths(before.ours, after.ours)
