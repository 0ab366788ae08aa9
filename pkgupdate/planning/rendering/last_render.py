"""Finish an update with `--render`: render the team's edits, and check the final files."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial
from pathlib import Path
from typing import Final

from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.functions.kpt_render import run_validators
from pkgupdate.functions.resources import FileResource
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.sources import FilteredTree, path_in
from pkgupdate.package.package_merge import check_result
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.merging import MergeLog
from pkgupdate.planning.package_plan import PackagePlan, Plan
from pkgupdate.planning.policy.policies import policy_for_subdirectory
from pkgupdate.planning.rendering.render_losses import Losses
from pkgupdate.planning.rendering.render_once import RenderedOnce, render_once
from pkgupdate.planning.rendering.rendered_merge import (
    CHECK,
    FUNCTION_FAILURES,
    RenderedMerge,
    render_local,
)
from pkgupdate.planning.rendering.rendered_version import RenderedVersion
from pkgupdate.planning.tracking.own_view import view_without_upstream
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.trees import Workspace, changed_paths, changed_tree, changes_between
from pkgupdate.planning.update_options import PackageSettings

MAX_COMMITS: Final = 10
"""How far back the settings are searched that wrote a value."""
_UNSAFE: Final = (
    "a step changes this resource again on every run, and may have run on your edit already; "
    "it was merged, but not rendered"
)
_MAKE_IDEMPOTENT: Final = (
    "Check that it has the step's output once. "
    "Then make the step skip its own output, or exclude the resource from it."
)


class LastRender:
    """The root package with its subpackages, because a parent's pipeline also runs on those.

    root: as the merges left it.
    """

    def __init__(
        self, plan: Plan, local: Tree, root: Package, log: MergeLog, settings: PackageSettings
    ) -> None:
        assert settings.render
        self._plan, self._local, self._root, self._log = plan, local, root, log
        self._render, self._policy = settings.render, settings.policy
        self._merged = self._own_files(plan.changes)
        # What changed `customize` rules do is the team's own wish.
        self._before = self._own_files(log.by_rules)

    def render(self) -> list[FileChange]:
        """Run the pipelines, add what they report to the plan, and return their changes."""
        tree, run, unsafe = self._rendered_files()
        self._warn([_unsafe_warning(resource) for resource in unsafe])
        validation = run_validators(tree, self._render)
        self._warn(validation.warnings)
        changes = changes_between(self._merged, tree)
        view = view_without_upstream(self._root.with_files(self._folder(self._plan.changes)))
        run = replace(
            run,
            changes=[*self._log.caught_up, *changes],
            skipped=run.skipped + validation.skipped,
            substituted=run.substituted | validation.substituted,
        )
        self._plan.notes += run.notes
        self._plan.is_rendered, self._plan.skipped_functions = bool(run.ran), run.left_out
        return view.changes_in_folder(changes)

    def check(self, folder: Path | None) -> None:
        """Make the warnings true of the planned files. folder: the root's, if it is on disk."""
        result = self._own_files(self._plan.changes)
        for package in self._plan.packages:
            if merge := self._log.rendered.get(package.directory):
                self._repeat_checks(package, merge, result)
        if self._plan.is_rendered and not self._plan.skipped_functions:
            for package in self._plan.packages:
                package.warnings = [w for w in package.warnings if w.check != "render-pending"]
        if not self._plan.changes_content:
            return
        merged, decisions = self._log.merged, self._plan.decisions
        history = partial(_history, folder)
        losses = Losses(self._merge, result, merged, decisions, self._render, history)
        self._warn(list(losses.warnings(self._policy)))

    def _rendered_files(self) -> RenderedOnce:
        files = self._merged
        if not self._log.sides:  # every package is up to date
            return render_once(files, RenderedVersion(files), self._render)
        merge = self._merge
        if merge.fresh and merge.is_fresh(self._with_merged_kptfile(files)):
            return RenderedOnce(files, merge.fresh.run)
        may_repeat = merge.may_repeat_steps(files)
        try:
            return render_once(files, merge.upstream, self._render, may_repeat=may_repeat)
        except PackageError as error:
            # If it renders upstream's files and failed on ours before, it may meet its own output.
            fails_on_edits = merge.local.fails and bool(merge.upstream.run.ran)
            if not (fails_on_edits and error.code in FUNCTION_FAILURES):
                raise
            cause = " ".join(f"{error.what}: {error.why}".split())
            message = f"your edits were merged, but not rendered, because {cause}"
            self._warn([MergeWarning(CHECK, KPTFILE, "", (), message, _MAKE_IDEMPOTENT)])
            return RenderedOnce(files, merge.upstream.run)

    def _with_merged_kptfile(self, files: Tree) -> Tree:
        """Leave out the new lock, which was written after the merge."""
        merged = (c for c in (*self._log.caught_up, *self._log.merged) if c.path == KPTFILE)
        before = FileChange(KPTFILE, None, read_file_state(self._before, KPTFILE))
        return changed_tree(files, [before, *merged])

    @cached_property
    def _merge(self) -> RenderedMerge:
        """The versions of all packages together. A merge has them if it saw every file."""
        root = self._log.rendered.get("")
        if root and len(self._log.sides) == 1:
            unseen = changed_paths(root.fetched.local, self._before)
            if all(map(is_kptfile, unseen)):
                return root
        original, upstream = Workspace(self._before), Workspace(self._before)
        for directory, sides in self._log.sides.items():
            _replace_package(original, directory, sides.local, sides.original)
            _replace_package(upstream, directory, sides.local, sides.upstream)
        fetched = Sides(original.tree(""), upstream.tree(""), self._before)
        local = render_local(fetched.original, fetched.local, self._render)
        rendered = RenderedVersion.render_if_possible(fetched.upstream, self._render, self._merged)
        return RenderedMerge(fetched, local._replace(files=self._before), rendered, None)

    def _repeat_checks(self, package: PackagePlan, merge: RenderedMerge, planned: Tree) -> None:
        """A merge has checked its own input and output, but a render may have changed both."""
        sides, on_disk = merge.sides, merge.fetched.local
        before, merged, result = (
            Workspace(tree).tree(package.directory)
            for tree in (self._before, self._merged, planned)
        )
        left_out = before.entries.keys() - on_disk.entries.keys()
        merged, result = (FilteredTree(t, lambda p: p not in left_out) for t in (merged, result))
        policy = policy_for_subdirectory(self._policy, package.directory)

        def check_change(old: Tree, new: Tree) -> list[MergeWarning]:
            return check_result(Sides(old, new, old), new, policy)

        outdated, current = [], []
        if changed_paths(merged, result):
            outdated += check_result(sides, merged, policy)
            current += check_result(sides, result, policy)
        if changed_paths(on_disk, sides.local):
            outdated += check_change(sides.local, merged)
            current += check_change(on_disk, result)
        settled = set(outdated) - set(current)
        package.warnings = [warning for warning in package.warnings if warning not in settled]
        new = (warning for warning in dict.fromkeys(current) if warning not in outdated)
        reported = set(self._plan.warnings)  # a parent's checks may have seen the same files
        package.warnings += (w for w in new if w.below(package.directory) not in reported)

    def _warn(self, warnings: Sequence[MergeWarning]) -> None:
        self._plan.packages[0].warnings += apply_warning_rules(warnings, self._policy)

    def _folder(self, changes: Sequence[FileChange]) -> Tree:
        return changed_tree(self._local, changes)

    def _own_files(self, changes: Sequence[FileChange]) -> Tree:
        view = view_without_upstream(self._root.with_files(self._folder(changes)))
        return view.with_function_configs(view.tree)


def _unsafe_warning(resource: FileResource) -> MergeWarning:
    return MergeWarning(CHECK, resource.path, str(resource.identity), (), _UNSAFE, _MAKE_IDEMPOTENT)


def _replace_package(workspace: Workspace, directory: str, local: Tree, version: Tree) -> None:
    """Put an upstream version in a package's place, so that the same outer pipelines reach it."""
    for path in (local.entries.keys() - {KPTFILE}) | version.entries.keys():
        workspace.set_file(path_in(directory, path), read_file_state(version, path))


def _history(folder: Path | None) -> Iterator[Tree]:
    """Yield the last committed versions of the root package, newest first."""
    if folder is None:
        return
    checkout = Checkout(folder)
    with suppress(PkgUpdateError):  # without a history, a doubtful value gets a warning
        for commit in checkout.commits_changing([""])[:MAX_COMMITS]:
            yield changed_tree(checkout.files, checkout.changes_to_restore(commit))
