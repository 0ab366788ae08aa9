"""Render the merged files of an update, and check what that costs the team."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.checks.namespaces import is_fixed_by_render
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.merging import MergeLog
from pkgupdate.planning.package_plan import Plan
from pkgupdate.planning.rendering.own_render import render_own_files
from pkgupdate.planning.rendering.render_losses import Losses
from pkgupdate.planning.tracking.own_view import view_without_upstream
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.trees import Workspace, changed_tree
from pkgupdate.planning.update_options import PackageSettings

MAX_COMMITS: Final = 10
"""How far back the settings are searched that wrote a value."""


def render_workspace(
    plan: Plan, workspace: Workspace, root: Package, settings: PackageSettings
) -> None:
    """Run the pipelines on the merged files, and drop the warnings that this settles."""
    assert settings.render
    rendering = render_own_files(view_without_upstream(root), settings.render)
    plan.packages[0].warnings += apply_warning_rules(rendering.warnings, settings.policy)
    workspace.add_changes("", rendering.changes)
    plan.notes += rendering.notes
    plan.is_rendered = bool(rendering.ran)
    plan.skipped_functions = rendering.left_out
    rendered = {change.path: change for change in rendering.changes}

    def is_settled(warning: MergeWarning) -> bool:
        if warning.check == "render-pending":
            return bool(rendering.ran) and not rendering.left_out
        if warning.check != "stale-namespace" or warning.file not in rendered:
            return False
        _, *states = rendered[warning.file]
        before, after = (decode_lenient(state.content) if state else "" for state in states)
        return is_fixed_by_render(warning, before, after)

    for package in plan.packages:
        package.warnings = [
            w for w in package.warnings if not is_settled(w.below(package.directory))
        ]


def warn_of_losses(
    plan: Plan,
    local: Tree,
    root: Package,
    log: MergeLog,
    settings: PackageSettings,
    folder: Path | None,
) -> None:
    """Warn where the planned files undo the team's work. folder: the root's, if it is on disk."""
    assert settings.render
    # What changed `customize` rules do is the team's own wish.
    before = _own_files(root, changed_tree(local, log.by_rules))
    result = _own_files(root, changed_tree(local, plan.changes))
    original, upstream = Workspace(before), Workspace(before)
    for directory, sides in log.sides.items():
        _replace_package(original, directory, sides.local, sides.original)
        _replace_package(upstream, directory, sides.local, sides.upstream)
    sides = Sides(original.tree(""), upstream.tree(""), before)
    losses = Losses(sides, result, log.merged, settings.render, partial(_history, folder))
    warnings = losses.warnings(plan.decisions, settings.policy)
    plan.packages[0].warnings += apply_warning_rules(warnings, settings.policy)


def _own_files(root: Package, folder: Tree) -> Tree:
    view = view_without_upstream(root.with_files(folder))
    return view.with_function_configs(view.tree)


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
