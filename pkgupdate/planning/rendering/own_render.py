"""Run a package's pipelines on what it owns, and not on the rest of its folder."""

from dataclasses import replace
from typing import TYPE_CHECKING

from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.ciphertext import refuse_copied_ciphertext
from pkgupdate.planning.customizing.package_rules import applied_rules
from pkgupdate.planning.findings.plan_checks import outermost_pipeline
from pkgupdate.planning.in_memory import decide_staging_in_checkout
from pkgupdate.planning.packages import own_view
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.tracking.own_view import OwnView
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import changed_tree

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.private.inputs import Work
    from pkgupdate.verdict.notes import NamedNote


def render_own_files(view: OwnView, settings: RenderSettings) -> Rendering:
    """Render a package, and return the changes to its folder."""
    files = view.with_function_configs(view.tree)
    rendering = run_pipelines(files, settings, validates=True)
    rendered = rendering.applied_to(files)
    refuse_copied_ciphertext(rendering.changes, rendered)
    warnings = rendering.warnings + rendering.encryption_warnings + rendering.unclear_fields
    kptfile = find_kptfile(files)
    if kptfile and (rules := applied_rules(kptfile)):
        from pkgupdate.planning.customizing.undone_rules import undone_rule_warnings

        warnings += undone_rule_warnings(rendering, files, rendered, rules)
    return replace(rendering, changes=view.changes_in_folder(rendering.changes), warnings=warnings)


def left_to_parents(
    root: Path, changes: Sequence[FileChange], settings: RenderSettings
) -> tuple[list[MergeWarning], list[NamedNote]]:
    """Report the output of a parent package that a render of this one overwrites."""
    package = LocalPackage(root)
    parent = outermost_pipeline(package) if changes else None
    if parent is None:
        return [], []
    from pkgupdate.planning.rendering.outer_pipelines import OuterPipelines, untried_note

    after = changed_tree(package.folder, changes)
    outer = OuterPipelines(package, parent, package.folder, after, settings.mirrors)
    warnings, untried = outer.leftovers({})
    return warnings, [untried_note(outer, untried)] if untried else []


def decide_staging_of_render(plan: Plan, settings: RenderSettings) -> None:
    """Record what may be staged of a render's changes. A step may copy an ignored password."""
    checkout = Checkout(plan.root)

    def repeat(local: Tree, _: object) -> list[FileChange]:
        return render_own_files(own_view(plan.root, local), settings).changes

    def describe_work() -> Work:
        from pkgupdate.planning.private.inputs import Work

        return Work(checkout.files, plan.changes, repeat=repeat)

    decide_staging_in_checkout(plan, checkout, describe_work)
