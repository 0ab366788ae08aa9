"""Plan the update of a package in a work tree, and apply the plan."""

import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.errors import Location, PackageError
from pkgupdate.journal.state import (
    ANSWERED,
    has_unfinished_change,
    lock_package,
    require_no_unfinished_change,
    state_directory,
)
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.warnings import fatal_warning_error
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.clean_work_tree import require_clean_work_tree
from pkgupdate.planning.in_memory import (
    Draft,
    decide_staging_in_checkout,
    draft_plan,
    masking_function_errors,
)
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.refusals import check_package, collisions_error
from pkgupdate.planning.resource_merge import parent_packages
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import may_have_mutators
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.preload import preload
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.builds.check import BuildReport
    from pkgupdate.document.values import MaybeValue
    from pkgupdate.merge.decisions import DecisionKey
    from pkgupdate.merge.policy import OriginOf
    from pkgupdate.merge.sides import Sides
    from pkgupdate.planning.findings.deployment import PlannedFiles
    from pkgupdate.planning.forks.follow_ups import Unwritten
    from pkgupdate.planning.merging import Narrow
    from pkgupdate.planning.repositories import Repositories


def plan_update(
    root: Path,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
    narrow: Narrow = lambda directory, sides: sides,
) -> Plan:
    """Plan the update of the package at `root` without writing to it.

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

    def stored_sides(directory: str, sides: Sides[Tree]) -> Sides[Tree]:
        # Upstream's files are as Git stores them, without filters or converted line endings.
        return checkout.sides_in_stored_form(directory, narrow(directory, sides))

    try:
        settings = _with_origin_lookup(root, settings, repositories)
        settings = masking_function_errors(settings, checkout)
        check_builds = partial(check_builds_in_checkout, checkout, settings, request)

        def draft_for(request: UpdateRequest) -> Draft:
            inputs = checkout.files, settings, request, repositories, stored_sides
            return draft_plan(*inputs, check_builds=check_builds)

        draft = draft_for(request)
        plan = draft.plan
        if settings.render and _is_ordinary_merge(plan, request):
            from pkgupdate.planning.rendering.deferred_render import with_deferred_render
            from pkgupdate.planning.rendering.old_output import OldOutput

            if all(package.from_commit == package.to_commit for package in plan.packages):
                plan = with_deferred_render(
                    plan, checkout, settings, request, repositories, lambda r: draft_for(r).plan
                )
            old_output = OldOutput(plan, root, checkout, settings, repositories)
            plan.packages[0].warnings += old_output.warnings()
        # Only now is it known which other files, beside the package's own, the update writes.
        written = (change.path for change in plan.changes)
        require_clean_work_tree(
            checkout, allow_dirty=settings.allow_dirty, written=written, is_update=True
        )
        _attach_origins(root, plan, settings.policy.origin_of, request, repositories)
        plan.root, plan.changes = root, checkout.to_work_tree_form(plan.changes)
        work = partial(draft.work, plan.changes)
        decide_staging_in_checkout(plan, checkout, work, has_given_values=bool(draft.given_configs))
        _report_unshared_files(plan, checkout)
        _report_undecrypted_files(plan, checkout)
        report_borrowed_rules(plan)
        let_parents_follow(plan, package, settings, request.planned)
        return plan
    except OSError as e:
        raise PackageError(
            "unreadable",
            "a file of the package cannot be read",
            where=Location(file=ascii(str(e.filename or root))[1:-1]),
            why=e,
        ) from e


def let_parents_follow(
    plan: Plan, package: LocalPackage, settings: PackageSettings, unwritten: Unwritten
) -> None:
    """Add the edits that a chart's new version calls for in the charts that contain it."""
    changes_chart = any(change.path.endswith(CHART_FILE) for change in plan.changes)
    if changes_chart and not settings.policy.kpt_compat:
        from pkgupdate.planning.forks.follow_ups import add_follow_ups

        add_follow_ups(plan, package, unwritten)


def _report_unshared_files(plan: Plan, checkout: Checkout) -> None:
    deleted = (d.file for d in plan.decisions if d.is_deleted_locally)
    written = {change.path for change in plan.changes}
    absent = [name for name in {*deleted} - written if name not in checkout.files.entries]
    if absent:
        from pkgupdate.planning.unshared_files import absent_file_notes

        plan.notes += absent_file_notes(checkout, absent, plan.changes)
    if written & checkout.ignored_files:
        from pkgupdate.planning.tracked_copies import tracked_copy_notes

        plan.notes += tracked_copy_notes(checkout, plan.changes)
    if BASE_FILE in checkout.files.entries and checkout.ignored_files:
        from pkgupdate.planning.unshared_files import stale_file_notes

        plan.notes += stale_file_notes(checkout, os.path.relpath(plan.root))
    elif checkout.ignored_files:
        from pkgupdate.planning.unshared_files import reverted_update_notes

        plan.notes += reverted_update_notes(checkout, plan.root, plan.packages[0].to_commit)


def _report_undecrypted_files(plan: Plan, checkout: Checkout) -> None:
    # The system's attributes file can name a filter too, and ciphertext has no resources.
    if checkout.may_have_filters or any(not collision.resource for collision in plan.collisions):
        from pkgupdate.planning.undecrypted_files import locked_file_notes

        plan.notes += locked_file_notes(plan, checkout.files)
    if not plan.changes:
        return
    if may_have_mutators(checkout.files.entries, checkout.files.read):
        from pkgupdate.planning.undecrypted_files import unknown_setter_notes

        plan.notes += unknown_setter_notes(plan, checkout.files)
    for folder, texts in parent_packages(plan.root):
        from pkgupdate.planning.undecrypted_files import parent_config_notes

        plan.notes += parent_config_notes(plan, folder, texts)


def report_borrowed_rules(plan: Plan) -> None:
    """Name the new `customize` rules that come from the policy of a different package."""
    kptfile = next((change for change in plan.changes if change.path == KPTFILE), None)
    if kptfile and any(note.name is Note.RULES_CHANGED for note in plan.notes):
        from pkgupdate.planning.customizing.borrowed_rules import borrowed_rule_notes

        plan.notes += borrowed_rule_notes(plan.root, kptfile)


def _is_ordinary_merge(plan: Plan, request: UpdateRequest) -> bool:
    """A hook or a replay repeats a decision, and `--original` or a reset replaces the base."""
    from pkgupdate.planning.strategies import DEFAULT_STRATEGY

    is_ordinary = request.applies_limits and request.original is None
    return is_ordinary and all(package.strategy == DEFAULT_STRATEGY for package in plan.packages)


def check_builds_in_checkout(
    checkout: Checkout, settings: PackageSettings, request: UpdateRequest, planned: PlannedFiles
) -> BuildReport | None:
    """Build what uses a package in a work tree."""
    from pkgupdate.planning.findings.deployment import check_deployment

    assert request.package is not None
    package = request.package
    return check_deployment(checkout, package, planned, settings, request.planned, request.pending)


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
    kinds = {Kind.COLLISION}
    if request.trace_kept:
        kinds.add(Kind.KEPT)
    if request.trace_all:
        kinds.update(Kind)
    files = {decision.file for decision in plan.decisions if decision.kind in kinds}
    if not files:
        return
    from pkgupdate.planning.origins import attach_local_origin, origins_if_available

    if origin_of is None and request.trace_sources:
        origin_of = origins_if_available(root, repositories)
    elif origin_of is None:
        origin_of = origins_if_available(root, None, files)
    if origin_of:
        for package in plan.packages:
            package.decisions = [
                attach_local_origin(d, package.directory, origin_of) if d.kind in kinds else d
                for d in package.decisions
            ]


def apply_plan(plan: Plan, *, is_step: bool = False) -> None:
    """Write a plan atomically.

    is_step: the plan is one step of a walk.
    Raises ApplyError as `journal.apply_changes` does, and PkgUpdateError `collisions` if a policy
    rule requires a manual decision.
    """
    if refused := [d for d in plan.collisions if d.keeps_from_writing(collisions_fail=False)]:
        raise collisions_error(refused)
    if error := fatal_warning_error(plan.warnings):
        raise error
    if plan.changes:
        from pkgupdate.journal.journal import apply_changes

        follow_ups, options = plan.found.follow_ups, plan.found.options
        apply_changes(plan.root, plan.changes, follow_ups, is_step=is_step, options=options)
        renew_answers(plan.root, plan.decisions)


def renew_answers(root: Path, decisions: Iterable[Decision]) -> None:
    """Replace the answers to the previous update by those of the one that was just written."""
    with suppress(OSError):
        (state_directory(root) / ANSWERED).unlink()
    if keys := [p.key for d in decisions for p in d.places if p.rule is Rule.CHOICE]:
        from pkgupdate.planning.answered import record_answers

        record_answers(root, keys)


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
