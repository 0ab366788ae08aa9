"""Run the hooks: check every package that a merge touches before it is committed."""

from __future__ import annotations

from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path

from pkgupdate.errors import Location, PkgUpdateError
from pkgupdate.git.checks import (
    apply_finding_rules,
    check_leftovers,
    check_merge,
    config_after_merge,
    merge_warnings,
)
from pkgupdate.git.findings import Code, PackageProblem
from pkgupdate.git.hooks import updates_on_merge
from pkgupdate.git.merge_builds import check_merged_builds
from pkgupdate.git.merge_state import MergeState, read_merge_state
from pkgupdate.git.process import Git, work_tree_root
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning, fatal_warning_error
from pkgupdate.package.tree import Tree
from pkgupdate.settings.config import Config, load_config
from pkgupdate.util.repository import site_in_repository


@dataclass(slots=True)
class HookOutcome:
    """A hook's result. fixed: packages merged again; updated: packages updated from upstream."""

    findings: list[PackageProblem] = field(default_factory=list)
    fixed: list[str] = field(default_factory=list)
    updated: list[str] = field(default_factory=list)
    warnings: list[MergeWarning] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def run_hook(
    *, fix: bool = False, may_update: bool = True, directory: Path | None = None
) -> HookOutcome:
    """Check the packages of the merge in progress, if there is one.

    fix: merge half-merged packages again from the merge base, and stage the result. Unmerged paths
        are left to the user.
    may_update: update the packages that are configured to update on merge.
    Raises PkgUpdateError `several-branches` or `side-unknown` if a fix is impossible, and the
    errors of an update.
    """
    root = work_tree_root(directory)
    git = Git(root)
    state = read_merge_state(git)
    if state is None:
        return HookOutcome()
    if unmerged := git.run_checked("diff", "--name-only", "--diff-filter=U", "-z").output_names:
        return HookOutcome(
            [PackageProblem(Code.MARKERS, path, 0, "not merged yet") for path in unmerged]
        )
    outcome = HookOutcome()
    for package, inner in state.touched_packages().items():
        site = site_in_repository(root / package)
        problems = _check_merged_package(state, package, inner)
        findings, reduced = apply_finding_rules(problems, root / package, package)
        outcome.warnings += reduced
        if findings and fix:
            _remerge_and_stage(git, root, state, package, inner)
            outcome.fixed.append(package)
        staged = state.index.own_files(package, inner)
        if not findings:
            findings, unchecked = check_leftovers(root / package, package, staged)
            outcome.warnings += unchecked
        outcome.findings += [finding for finding in findings if finding not in outcome.findings]
        if not findings and len(state.theirs) == 1:
            trees = (state.index, state.base, state.theirs[0], state.ours)
            merged, *sides = (tree.own_files(package, inner) for tree in trees)
            warnings = merge_warnings(root / package, Sides(*sides), merged)
            config = config_after_merge(root / package)
            if built := check_merged_builds(root, state, package, config, warnings):
                warnings = built.warnings
                outcome.notes += built.notes
            found = [warning.at(site) for warning in warnings]
            outcome.warnings += [warning for warning in found if warning not in outcome.warnings]
    if outcome.fixed:
        again = run_hook(directory=directory)
        outcome.findings, outcome.updated = again.findings, again.updated
        outcome.warnings, outcome.notes = again.warnings, again.notes
    elif (
        may_update
        and not outcome.findings
        and state.theirs
        and not fatal_warning_error(outcome.warnings)
    ):
        _update_on_merge(git, root, state, outcome)
    return outcome


def _check_merged_package(state: MergeState, package: str, inner: set[str]) -> list[PackageProblem]:
    merged, base, ours, *theirs = (
        tree.own_files(package, inner)
        for tree in (state.index, state.base, state.ours, *state.theirs)
    )
    return check_merge(merged, base, [ours, *theirs])


def _remerge_and_stage(
    git: Git, root: Path, state: MergeState, package: str, inner: set[str]
) -> None:
    from pkgupdate.git.branch_merge import adapt_rules_to_branch_merge
    from pkgupdate.git.driver import read_settings
    from pkgupdate.git.markers import MarkerForm
    from pkgupdate.git.remerge import remerge_package, write_and_stage

    if not state.theirs:
        raise PkgUpdateError(
            "side-unknown",
            f"{package or 'the package'} cannot be merged again",
            why="Git keeps no record of what was merged",
            hint="correct the files, or redo the merge or cherry-pick without --no-commit",
        )
    if len(state.theirs) > 1:
        raise PkgUpdateError(
            "several-branches",
            f"{package or 'the package'} cannot be merged again from several branches at once",
            hint="merge the branches one after the other",
        )
    trees = (state.base, state.theirs[0], state.ours)
    sides: Sides[Tree] = Sides(*(tree.own_files(package, inner) for tree in trees))
    settings = read_settings(git)
    config = load_config(root / package, {"prefer_newer": settings.prefer_newer})
    policy = Policy(
        rules=adapt_rules_to_branch_merge(config.rules),
        protected=config.protected,
        prefer_newer=config["prefer_newer"],
        matching=config["matching"],
    )
    write_and_stage(
        git, root, package, remerge_package(sides, MarkerForm(settings.style), policy=policy)
    )


def _update_on_merge(git: Git, root: Path, state: MergeState, outcome: HookOutcome) -> None:
    """Update and stage the packages that are configured to update on this branch.

    They are selected by the globs in `branch.NAME.pkgupdate` and, if `pkgupdate.updateOnMerge` is
    set, by `branches` in their policies.
    """
    branch = git.run("symbolic-ref", "-q", "--short", "HEAD").text
    globs = git.run("config", "-z", "--get-all", f"branch.{branch}.pkgupdate").output_names
    opted_in = updates_on_merge(git)
    for package in state.touched_packages():
        named_here = any(fnmatchcase(package or ".", glob) for glob in globs)
        if not (named_here or opted_in):
            continue
        config = load_config(root / package)
        asks = opted_in and any(fnmatchcase(branch, glob) for glob in config.branches)
        if named_here or asks:
            _update_and_stage_package(git, root, package, config, outcome)


def _update_and_stage_package(
    git: Git, root: Path, package: str, config: Config, outcome: HookOutcome
) -> None:
    """Update and stage a package. Undecided collisions raise."""
    from pkgupdate.merge.policy import OnConflict
    from pkgupdate.planning.plan import plan_update
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.update import run_update
    from pkgupdate.planning.update_options import PackageSettings, RunOptions, UpdateRequest

    def collisions_error(collisions: list[Decision]) -> PkgUpdateError | None:
        if config.on_collision(can_prompt=False).winner is not OnConflict.RULES:
            return None
        return PkgUpdateError(
            "collisions",
            f"updating {package or 'the package'} during the merge collides with local changes",
            where=Location(collisions[0].file),
            hint="commit the merge with --no-verify, then run `pkgupdate update`",
        )

    folder = root / package
    settings = PackageSettings.from_config(config)._replace(allow_dirty=True)
    with Repositories(RunOptions.load()) as repositories:
        done = run_update(
            folder,
            config,
            lambda _: plan_update(folder, settings, UpdateRequest(), repositories),
            on_collisions=collisions_error,
        )
    if done.error:
        raise done.error
    site = site_in_repository(folder)
    git.stage(site.path(change.path) for change in done.plan.changes)
    outcome.updated += [package] if done.plan.changes else []
    outcome.warnings += (warning.at(site) for warning in done.plan.warnings)
    outcome.notes += done.plan.notes
