"""Compute an update plan in memory, and apply it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import Location, PackageError
from pkgupdate.field_paths import positional_segments
from pkgupdate.journal.state import (
    has_unfinished_change,
    lock_package,
    require_no_unfinished_change,
)
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules, fatal_warning_error
from pkgupdate.package.model.file_types import is_lfs_pointer
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import package_dirs
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.record import PackageRecord, PolicyLocation, UpdateRecord
from pkgupdate.planning.refusals import check_package, require_clean_work_tree
from pkgupdate.planning.tracking.package import LocalPackage, Package
from pkgupdate.planning.trees import Workspace
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import (
    POLICY_FILE,
    POLICY_FILES,
    UNDEPLOYED_POLICY,
    declares_policy,
    is_policy_file,
)
from pkgupdate.util.garbage import collect_after
from pkgupdate.util.package_site import site_on_disk
from pkgupdate.util.preload import preload
from pkgupdate.util.repository import path_in_repository
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import WAIVABLE, ReasonName
from pkgupdate.verdict.rules import VerdictRules
from pkgupdate.verdict.versions import VersionStep

if TYPE_CHECKING:
    from pkgupdate.builds.check import BuildReport
    from pkgupdate.builds.outcome import Build
    from pkgupdate.document.values import MaybeValue
    from pkgupdate.merge.decisions import Decision, DecisionKey
    from pkgupdate.merge.policy import OriginOf
    from pkgupdate.merge.sides import Sides
    from pkgupdate.package.changes import FileChange
    from pkgupdate.planning.findings.deployment import PlannedFiles
    from pkgupdate.planning.merging import Narrow
    from pkgupdate.planning.package_plan import PackagePlan
    from pkgupdate.planning.repositories import Repositories


@dataclass(slots=True, eq=False)
class Plan:
    """The changes that an update makes to a package and its subpackages.

    root: the folder of the package.
    packages: the root first, parents before their subpackages.
    changes: paths relative to the root; deletions first, the Kptfiles last.
    notes: messages for the user that are not merge decisions.
    is_rendered: whether any pipeline function ran.
    found: the facts that concern the update as a whole, except its changes, notes and warnings.
        To add one, assign `replace(found, name=value)`.
    """

    root: Path
    packages: list[PackagePlan] = field(default_factory=list)
    changes: list[FileChange] = field(default_factory=list)
    notes: list[NamedNote] = field(default_factory=list)
    is_rendered: bool = False
    skipped_functions: list[str] = field(default_factory=list, kw_only=True)
    found: UpdateRecord = field(default_factory=UpdateRecord, kw_only=True)
    verdict_rules: VerdictRules = field(default_factory=VerdictRules, kw_only=True)
    subject_prefix: str = field(default="", kw_only=True)

    @property
    def record(self) -> UpdateRecord:
        """All facts, as they are now."""
        return replace(
            self.found,
            directory=path_in_repository(self.root),
            shares_folder=bool(site_on_disk(self.root).file),
            packages=tuple(package.record for package in self.packages),
            changes=tuple(self.changes),
            notes=tuple(self.notes),
            warnings=tuple(self.warnings),
        )

    @property
    def builds(self) -> list[Build]:
        """As in `UpdateRecord`."""
        return list(self.found.builds)

    @property
    def review_reasons(self) -> list[MergeWarning]:
        """As in `UpdateRecord`."""
        return list(self.found.review_reasons)

    @property
    def subpackage_steps(self) -> list[VersionStep]:
        """As in `UpdateRecord`."""
        return list(self.found.subpackage_steps)

    @property
    def waived(self) -> tuple[str, ...]:
        """The names of the reasons for a review that the policy waives for the whole package."""
        return tuple(filter(self.verdict_rules.waives, WAIVABLE))

    @property
    def decisions(self) -> list[Decision]:
        """The decisions of all packages, with paths relative to the root."""
        return [
            _relative_to_root(decision, package.directory)
            for package in self.packages
            for decision in package.decisions
        ]

    @property
    def warnings(self) -> list[MergeWarning]:
        """The warnings of all packages, with paths relative to the root."""
        return [w.below(package.directory) for package in self.packages for w in package.warnings]

    @property
    def collisions(self) -> list[Decision]:
        """The decisions where both sides changed the same thing differently."""
        from pkgupdate.merge.decisions import Kind

        return [decision for decision in self.decisions if decision.kind is Kind.COLLISION]

    @property
    def is_empty(self) -> bool:
        """Whether the plan changes no files."""
        return not self.changes


def plan_update(
    root: Path,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
    narrow: Narrow = lambda directory, sides: sides,
) -> Plan:
    """Plan the update of the package at `root` without writing to it.

    narrow: see `Planner`.
    Raises PackageError (package-missing, kptfile-missing, kptfile-broken, upstream-missing,
    package-dirty, package-unmerged, strategy-unknown, local-changes, unreadable, unsafe-path, …),
    UpstreamError (ref-unknown, commit-gone, directory-missing, repo-unreachable, …), and ApplyError
    `update-pending` if an earlier update has to be recovered first.
    """
    check_package(root)
    require_no_unfinished_change(root)
    preload("ask upstream")
    lists_all, fetch_history = settings.build is not None, repositories.run.fetch_history
    package = LocalPackage(root, lists_all=lists_all, fetch_history=fetch_history)
    request, checkout = request._replace(root=root, package=package), package.checkout
    require_clean_work_tree(checkout, allow_dirty=settings.allow_dirty, is_update=True)

    try:
        settings = _with_origin_lookup(root, settings, repositories)

        def stored_sides(directory: str, sides: Sides[Tree]) -> Sides[Tree]:
            return checkout.sides_in_stored_form(directory, narrow(directory, sides))

        plan = plan_in_checkout(
            checkout, checkout.files, settings, request, repositories, stored_sides
        )
        written = (change.path for change in plan.changes)
        require_clean_work_tree(
            checkout, allow_dirty=settings.allow_dirty, written=written, is_update=True
        )
        _attach_origins(root, plan, settings.policy.origin_of, request, repositories)
        plan.root, plan.changes = root, checkout.to_work_tree_form(plan.changes)
        return plan
    except OSError as e:
        raise PackageError(
            "unreadable",
            "a file of the package cannot be read",
            where=Location(file=ascii(str(e.filename or root))[1:-1]),
            why=e,
        ) from e


def is_single_resource_merge(plan: Plan) -> bool:
    """Return whether the plan is one resource-merge of a single package, and nothing else."""
    from pkgupdate.planning.strategies import DEFAULT_STRATEGY

    strategies = [package.strategy for package in plan.packages]
    return strategies == [DEFAULT_STRATEGY] and not plan.packages[0].has_new_rules


def normalized_plan(
    plan: Plan, settings: PackageSettings, request: UpdateRequest, repositories: Repositories
) -> Plan:
    """Convert a field-by-field plan to the normal form that commands report.

    Values without an answer then keep upstream's formatting. Returns `plan` itself if the
    conversion would lose an answer. The other arguments must be those that produced `plan`.
    """
    policy = replace(settings.policy, in_detail=False)
    brief = plan_update(plan.root, settings._replace(policy=policy), request, repositories)

    def chosen_results(plan: Plan) -> dict[DecisionKey, MaybeValue]:
        questions = (question for decision in plan.decisions for question in decision.questions)
        return {q.key: q.result for q in questions if q.key in policy.choices}

    return brief if chosen_results(brief) == chosen_results(plan) else plan


def _with_origin_lookup(
    root: Path, settings: PackageSettings, repositories: Repositories
) -> PackageSettings:
    """Add an origin lookup to the settings if a policy rule needs history."""
    if not any(rule.asks_history for rule in settings.policy.rules):
        return settings
    from pkgupdate.planning.origins import origins_if_available

    return settings._replace(
        policy=replace(settings.policy, origin_of=origins_if_available(root, repositories))
    )


def _attach_origins(
    root: Path,
    plan: Plan,
    origin_of: OriginOf | None,
    request: UpdateRequest,
    repositories: Repositories,
) -> None:
    """Attach the local value's origin to collisions, and on request to other decisions."""
    from pkgupdate.merge.decisions import Kind

    kinds = {Kind.COLLISION, Kind.KEPT} if request.trace_kept else {Kind.COLLISION}
    kinds = set(Kind) if request.trace_all else kinds
    files = {decision.file for decision in plan.decisions if decision.kind in kinds}
    if not files:
        return
    from pkgupdate.planning.origins import attach_local_origin, origins_if_available

    if origin_of is None:
        known = (repositories, None) if request.trace_sources else (None, files)
        origin_of = origins_if_available(root, *known)
    if origin_of:
        for package in plan.packages:
            package.decisions = [
                attach_local_origin(d, package.directory, origin_of) if d.kind in kinds else d
                for d in package.decisions
            ]


def plan_tree(
    tree: Tree,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
    narrow: Narrow = lambda directory, sides: sides,
) -> Plan:
    """Plan the update of a package given as a tree.

    tree: has a Kptfile at its root. narrow: see `Planner`.
    Raises the package and upstream errors of `plan_update`, and OSError for unreadable files.
    """
    from pkgupdate.planning.package_walk import NestedPackages
    from pkgupdate.planning.planner import Planner
    from pkgupdate.planning.policy.policies import add_subpackage_protections

    settings = settings._replace(policy=add_subpackage_protections(settings.policy, tree))
    workspace = Workspace(tree)
    originals: dict[str, Tree] = {}

    def narrow_and_keep(directory: str, sides: Sides[Tree]) -> Sides[Tree]:
        originals[directory] = sides.original
        return narrow(directory, sides)

    planner = Planner(workspace, repositories, settings, request, narrow_and_keep)
    walk = NestedPackages(planner, strategy=settings.strategy, recurse=settings.recurse)
    walk.plan_update(request.ref or None)
    plan = Plan(Path(), walk.plans, [], planner.notes, verdict_rules=settings.verdict_rules)
    plan.subject_prefix = settings.subject_prefix
    if settings.render:
        _run_pipelines(plan, workspace, planner.package(""), settings)
    plan.changes = workspace.changes()
    collect_after(sum(len(change.after.content) for change in plan.changes if change.after))
    _withhold_policy_changes(plan, tree, has_policy=bool(settings.policy_files))
    _remove_dropped_waivers(plan, tree)
    _store_remembered_rules(plan, tree)
    plan.found = replace(plan.found, policy_file=_policy_location(tree, planner.package("")))
    if plan.changes:
        _try_pipelines(plan, workspace, originals, settings)
        _check_changes(plan, workspace, tree, settings, request)
        _check_crd_users(plan, planner.package(""), settings)
    return plan


def _policy_location(local: Tree, package: Package) -> PolicyLocation:
    has_others = any(package_dirs(local).values()) or bool(package.ownership.excluded)
    is_shared = package.ownership.shares_policy_file or (has_others and not package.site.file)
    if name := next((name for name in POLICY_FILES if name in local.entries), None):
        return PolicyLocation(name, exists=True, is_shared=is_shared)
    is_declared = declares_policy(package.folder.read(KPTFILE))
    return PolicyLocation(UNDEPLOYED_POLICY if is_declared else POLICY_FILE, is_shared=is_shared)


def _try_pipelines(
    plan: Plan, workspace: Workspace, originals: dict[str, Tree], settings: PackageSettings
) -> None:
    if settings.render or not (_changes_content(plan) or settings.is_strict):
        return
    if any("mutators" in decode_lenient(workspace.read(p)) for p in workspace if is_kptfile(p)):
        from pkgupdate.planning.rendering.unrendered import trial_findings

        warnings, notes = trial_findings(workspace, originals, plan.warnings, settings)
        plan.packages[0].warnings += warnings
        plan.notes += notes


def _run_pipelines(
    plan: Plan, workspace: Workspace, root: Package, settings: PackageSettings
) -> None:
    from pkgupdate.package.checks.namespaces import is_fixed_by_render
    from pkgupdate.planning.rendering.own_render import render_own_files
    from pkgupdate.planning.tracking.own_view import view_without_upstream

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


def _check_changes(
    plan: Plan, workspace: Workspace, local: Tree, settings: PackageSettings, request: UpdateRequest
) -> None:
    """Add the notes, warnings and findings that concern the update as a whole."""
    from pkgupdate.planning.findings.review_reasons import judge_changes, subpackage_steps
    from pkgupdate.planning.policy.policy_notes import ineffective_policy_notes

    plan.notes += lfs_notes(plan.changes)
    plan.notes += ineffective_policy_notes(local, plan.changes, plan.decisions, settings, request)
    if _changes_content(plan):
        from pkgupdate.planning.findings.object_changes import object_changes

        plan.found = replace(plan.found, objects=object_changes(local, plan.changes))
    if any(positional_segments(target.path) for target in settings.policy.protected):
        from pkgupdate.planning.policy.protected_positions import displaced_protection_notes

        plan.notes += displaced_protection_notes(settings.policy.protected, plan.changes)
    # A subpackage's settings do not apply to this run.
    from_upstream = plan.packages[0].upstream_settings
    if from_upstream.waives_itself:
        plan.verdict_rules = plan.verdict_rules.without_waivers_of(ReasonName.UPSTREAM_POLICY)
    nested_steps = tuple(subpackage_steps(plan.changes, plan.packages))
    own_steps = (package.record.version_step for package in plan.packages)
    findings, effect = judge_changes(
        plan.changes,
        local,
        lambda: workspace.tree(""),
        is_strict=settings.is_strict,
        steps=[*filter(None, own_steps), *nested_steps],
        program_steps=plan.packages[0].program_steps,
    )
    _set_reasons(plan, plan.verdict_rules.without_waived([*findings, *from_upstream.findings]))
    plan.found = replace(plan.found, subpackage_steps=nested_steps, effect=effect.value)


def _check_crd_users(plan: Plan, package: Package, settings: PackageSettings) -> None:
    if any(c.before and CRD_KIND.encode() in c.before.content for c in plan.changes):
        from pkgupdate.planning.findings.crd_users import broken_crd_users

        warnings, notes = broken_crd_users(plan.changes, package)
        plan.packages[0].warnings += apply_warning_rules(warnings, settings.policy)
        plan.notes += notes


def _is_own_change(plan: Plan) -> bool:
    """Only upstream's changes need proof, not what the team's new values or rules cause."""
    records = [package.record for package in plan.packages]
    has_new_rules = any(note.name is Note.RULES_CHANGED for note in plan.notes)
    has_new_input = has_new_rules or any(record.has_new_values for record in records)
    return has_new_input and not any(record.version_step for record in records)


def _set_reasons(plan: Plan, reasons: Sequence[MergeWarning]) -> None:
    if _is_own_change(plan):
        reasons = [reason for reason in reasons if reason.check != ReasonName.NOT_ROUTINE]
    if any(reason.check == ReasonName.NOT_ROUTINE for reason in reasons):
        from pkgupdate.package.checks.routine.reasons import is_reported_by

        shown: list[Decision | MergeWarning] = [d for d in plan.decisions if d.is_unsettled]
        shown += (warning for warning in plan.warnings if warning.path)
        reasons = [r for r in reasons if not any(is_reported_by(other, r) for other in shown)]
    plan.found = replace(plan.found, review_reasons=tuple(reasons))


def plan_in_checkout(
    checkout: Checkout,
    tree: Tree,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
    narrow: Narrow = lambda directory, sides: sides,
) -> Plan:
    """Plan a tree as `plan_tree` does, and check the builds that use it at `request.root`."""

    if request.root and not request.package:
        request = request._replace(package=LocalPackage(request.root, lists_all=True))

    def check_builds(planned: PlannedFiles) -> BuildReport | None:
        from pkgupdate.planning.findings.deployment import check_deployment

        if request.root is None:
            return None
        return check_deployment(checkout, planned, settings, request.planned, request.pending)

    return plan_and_build(tree, settings, request, check_builds, repositories, narrow)


def plan_and_build(
    tree: Tree,
    settings: PackageSettings,
    request: UpdateRequest,
    check_builds: Callable[[PlannedFiles], BuildReport | None],
    repositories: Repositories,
    narrow: Narrow = lambda directory, sides: sides,
) -> Plan:
    """Plan a tree as `plan_tree` does, and add the findings of the builds that use it."""
    originals: dict[str, Tree] = {}
    partial: list[str] = []

    def narrow_and_record_trees(directory: str, sides: Sides[Tree]) -> Sides[Tree]:
        narrowed = narrow(directory, sides)
        originals[directory] = sides.original
        if narrowed.upstream is not sides.upstream:
            partial.append(directory)
        return narrowed

    plan = plan_tree(tree, settings, request, repositories, narrow_and_record_trees)
    if settings.build is None or partial:
        return plan
    changes_content = _changes_content(plan)
    builds = _add_builds(plan, tree, settings, originals, check_builds) if changes_content else None
    package, step = request.package, plan.packages[0].record
    if package and step.version_step and (builds or _may_have_pins(package, step)):
        from pkgupdate.planning.versions.neighbours import neighbour_notes

        changes = plan.changes if changes_content else []
        plan.notes += neighbour_notes(package, step, changes, builds, plan.notes)
    return plan


def _may_have_pins(package: Package, step: PackageRecord) -> bool:
    """Outside its builds, a package with workloads has pins only in its own folder."""
    owner = package.ownership
    if owner.listed and not all(map(owner.owns, package.folder.entries)):
        return True
    return not step.has_images and package.may_have_neighbours


def _add_builds(
    plan: Plan,
    tree: Tree,
    settings: PackageSettings,
    originals: Mapping[str, Tree],
    check_builds: Callable[[PlannedFiles], BuildReport | None],
) -> BuildReport | None:
    from pkgupdate.planning.findings.deployment import PlannedFiles
    from pkgupdate.planning.findings.object_changes import as_kustomized

    steps = (*plan.record.version_steps(), *plan.packages[0].program_steps)
    planned = PlannedFiles(tree, plan.changes, originals, plan.warnings, steps)
    if report := check_builds(planned):
        from pkgupdate.planning.findings.review_reasons import with_findings_of_builds

        for package in plan.packages:
            below = ((w, w.below(package.directory)) for w in package.warnings)
            package.warnings = [w for w, placed in below if placed in report.warnings]
        plan.packages[0].warnings += [w for w in report.warnings if w not in planned.warnings]
        plan.notes += report.notes
        if any(warning.check == "schema-violation" for warning in report.warnings):
            plan.notes = [note for note in plan.notes if note.name is not Note.CRD_USERS]
        of_builds = report.review_reasons
        _set_reasons(plan, with_findings_of_builds(plan.review_reasons, of_builds, report.inputs))
        plan.found = replace(plan.found, builds=tuple(report.builds))
        plan.found = replace(plan.found, undeployed_images=report.undeployed_images)
        plan.found = replace(plan.found, objects=as_kustomized(plan.found.objects))
    return report


def lfs_notes(changes: list[FileChange]) -> Iterator[NamedNote]:
    """Name the Git LFS pointers among the written files."""
    for change in changes:
        if change.after and is_lfs_pointer(change.after.content):
            text = f"{printable(change.path)} is a Git LFS pointer; its content is not fetched"
            yield NamedNote(Note.LFS_POINTER, text)


def _withhold_policy_changes(plan: Plan, local: Tree, *, has_policy: bool) -> None:
    """Withhold the changes of all merges and functions that would weaken a policy."""
    if not any(is_policy_file(c.path) or c.path.endswith(f"/{KPTFILE}") for c in plan.changes):
        return
    from pkgupdate.planning.policy.policy_guard import withheld_policy_changes

    withheld = withheld_policy_changes(plan.changes, local, has_policy=has_policy)
    if paths := {decision.file for decision in withheld}:
        plan.changes = [change for change in plan.changes if change.path not in paths]
        for package in plan.packages:
            package.decisions = [
                d for d in package.decisions if path_in(package.directory, d.file) not in paths
            ]
        plan.packages[0].decisions += withheld


def _remove_dropped_waivers(plan: Plan, local: Tree) -> None:
    """Remove the waivers that upstream no longer ships, after the guard that would keep them."""
    if not any(package.upstream_settings.dropped for package in plan.packages):
        return
    from pkgupdate.settings.customization_edit import without_settings

    workspace = Workspace(local)
    workspace.add_changes("", plan.changes)
    for package in plan.packages:
        settings = package.upstream_settings
        path = path_in(package.directory, settings.path)
        is_accepted = plan.verdict_rules.waives(ReasonName.UPSTREAM_POLICY, file=path)
        if not settings.dropped or path not in workspace:
            continue
        if is_accepted and not settings.waives_itself:
            continue
        workspace.rewrite_file(path, without_settings(workspace.read(path), path, settings.dropped))
        keys = ", ".join(dict.fromkeys(key for key, _ in settings.dropped))
        text = f"removed the waivers ({keys}) from {path} that upstream no longer has"
        plan.notes.append(NamedNote(Note.UPSTREAM_WAIVERS_REMOVED, printable(text)))
    plan.changes = workspace.changes()


def _store_remembered_rules(plan: Plan, local: Tree) -> None:
    """Add inferred rules to the policy files, after the guard that would withhold them."""
    if not any(package.remembered for package in plan.packages):
        return
    from pkgupdate.planning.customizing.remembering import store_rules

    workspace = Workspace(local)
    workspace.add_changes("", plan.changes)
    for package in plan.packages:
        if package.remembered:
            plan.notes += store_rules(workspace, package.directory, package.remembered)
    plan.changes = workspace.changes()


def apply_plan(plan: Plan, *, is_step: bool = False) -> None:
    """Write a plan atomically.

    is_step: the plan is one step of a walk.
    Raises ApplyError as `journal.apply_changes` does, and PkgUpdateError `collisions` if a policy
    rule requires a manual decision.
    """
    if refused := [d for d in plan.collisions if d.keeps_from_writing(collisions_fail=False)]:
        from pkgupdate.planning.refusals import collisions_error

        raise collisions_error(refused)
    if error := fatal_warning_error(plan.warnings):
        raise error
    if plan.changes:
        from pkgupdate.journal.journal import apply_changes

        apply_changes(plan.root, plan.changes, is_step=is_step)


@contextmanager
def lock_and_recover(root: Path) -> Iterator[list[NamedNote]]:
    """Lock the package, recover any interrupted update, and yield notes about the recovery.

    Raises ApplyError `package-locked`, and what `journal.recover` raises.
    """
    check_package(root)
    with lock_package(root):
        recovered = None
        if has_unfinished_change(root):
            from pkgupdate.journal.journal import recover

            recovered = recover(root)
        text = f"an earlier update was interrupted; it was {recovered} first"
        yield [NamedNote(Note.RECOVERED, text)] if recovered else []


def _changes_content(plan: Plan) -> bool:
    return not all(is_kptfile(change.path) for change in plan.changes)


def _relative_to_root(decision: Decision, directory: str) -> Decision:
    if not directory:
        return decision
    new_path = path_in(directory, decision.new_path) if decision.new_path else ""
    return decision._replace(file=path_in(directory, decision.file), new_path=new_path)
