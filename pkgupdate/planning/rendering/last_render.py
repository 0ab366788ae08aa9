"""Render the merged files of an update."""

from __future__ import annotations

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.checks.namespaces import is_fixed_by_render
from pkgupdate.planning.package_plan import Plan
from pkgupdate.planning.rendering.own_render import render_own_files
from pkgupdate.planning.tracking.own_view import view_without_upstream
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.trees import Workspace
from pkgupdate.planning.update_options import PackageSettings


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
