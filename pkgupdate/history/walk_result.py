"""Check the last commit of a walk against the files from before its first one.

A step's own findings cannot do that. It does not report what an earlier step broke, and a later
step, or the user during a stop, may have repaired what it reports.
"""

from collections.abc import Iterable
from pathlib import Path

from pkgupdate.git.repository.commit_gate import INVALID_COMBINATION, Checked
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.package_merge import check_result
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.findings.deployment import PlannedFiles
from pkgupdate.planning.on_disk import check_builds_in_checkout
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import changes_between
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest


def check_walked_files(
    root: Path,
    before: Tree,
    after: Tree,
    reported: Iterable[MergeWarning],
    settings: PackageSettings,
) -> Checked:
    """Build the result, and keep those of the reported invalid resources that are still invalid."""
    warnings = [warning for warning in reported if warning.check == INVALID_COMBINATION]
    if warnings:
        nothing = Sides[Tree](EMPTY_TREE, EMPTY_TREE, EMPTY_TREE)
        remaining = check_result(nothing, after, settings.policy)
        invalid = {(w.resource, w.path) for w in remaining if w.check == INVALID_COMBINATION}
        warnings = [warning for warning in warnings if (warning.resource, warning.path) in invalid]
    unbuilt = Checked(warnings, (), settings.verdict_rules)
    if settings.build is None:
        return unbuilt
    planned = PlannedFiles(before, changes_between(before, after), {}, warnings)
    package = LocalPackage(root, lists_all=True)
    request = UpdateRequest(root=root, package=package)
    report = check_builds_in_checkout(package.checkout, settings, request, planned)
    return Checked(report.warnings, report.builds, settings.verdict_rules) if report else unbuilt
