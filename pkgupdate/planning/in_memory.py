"""Compute an update plan in memory. `draft_plan` is the main path of an update."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.advice import PKG, command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.merge.decisions import Kind
from pkgupdate.package.tree import Tree
from pkgupdate.planning.generator_masks import masks_of_generators
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.policy.policies import add_subpackage_protections
from pkgupdate.planning.policy.policy_changes import settle_policy_files
from pkgupdate.planning.private.given_words import record_given_words
from pkgupdate.planning.record import Staging
from pkgupdate.planning.trees import Workspace, may_have_mutators
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from pkgupdate.secrets.encryption import ciphertexts, mentions_ciphertext
from pkgupdate.settings.config import ACCEPT_UPSTREAM, ORIGINAL, MergeOptions
from pkgupdate.upstream.remote import is_non_git_source
from pkgupdate.util.garbage import collect_after

if TYPE_CHECKING:
    from collections.abc import Callable

    from pkgupdate.merge.sides import Sides
    from pkgupdate.package.changes import FileChange
    from pkgupdate.planning.checkout import Checkout
    from pkgupdate.planning.fetch_and_merge import Planner
    from pkgupdate.planning.findings.deployment import CheckBuilds
    from pkgupdate.planning.late_edits import Checked
    from pkgupdate.planning.merging import MergeLog, Narrow
    from pkgupdate.planning.private.inputs import Repeat, Work
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.sources.snapshot import Snapshot


def plan_tree(
    tree: Tree,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
    narrow: Narrow = lambda directory, sides: sides,
    *,
    check_builds: CheckBuilds | None = None,
) -> Plan:
    """Plan the update of a package given as a tree.

    tree: has a Kptfile at its root.
    check_builds: builds what uses the package; None if there is no repository around it.
    Raises the package and upstream errors of `plan_update`, and OSError for unreadable files.
    """
    draft = draft_plan(tree, settings, request, repositories, narrow, check_builds=check_builds)
    has_generated_secrets = draft.snapshot is not None and bool(draft.snapshot.private)
    if has_generated_secrets:  # without a work tree, nothing else can be private
        from pkgupdate.planning.private.staging import decide_staging
        from pkgupdate.planning.private.storage import Storage

        decide_staging(draft.plan, Storage(), draft.work(draft.plan.changes))
    else:
        draft.plan.staging = Staging()
    return draft.plan


def decide_staging_in_checkout(
    plan: Plan, checkout: Checkout, work: Callable[[], Work], *, has_given_values: bool = False
) -> None:
    """Record what may be staged of a finished plan. See `planning/private/`.

    has_given_values: the user may have given a setter its value, which can be a password.
    """
    from pkgupdate.planning.rule_files import is_rule_file

    may_have_private_input = (
        has_given_values
        or checkout.may_have_private_files
        or any(change.path == BASE_FILE or is_rule_file(change.path) for change in plan.changes)
        or any(
            mentions_ciphertext(decode_lenient(c.before.content)) for c in plan.changes if c.before
        )
        or adds_ignored_file(plan, checkout)
    )
    if not may_have_private_input:  # this spares most updates several modules
        plan.staging = Staging()
        return
    from pkgupdate.planning.private.staging import decide_staging
    from pkgupdate.planning.private.storage import WorkTree

    decide_staging(plan, WorkTree(checkout), work())


def masking_function_errors(settings: PackageSettings, checkout: Checkout) -> PackageSettings:
    """Keep a checkout's private values out of the errors of a plan that renders."""
    if not settings.render:
        return settings
    from pkgupdate.planning.local_masks import with_masked_errors

    return settings._replace(render=with_masked_errors(settings.render, checkout))


def adds_ignored_file(plan: Plan, checkout: Checkout) -> bool:
    """Return whether a plan creates a file that Git ignores."""
    added = (change.path for change in plan.changes if change.after and not change.before)
    return bool(checkout.ignored_among(added))


class Draft(NamedTuple):
    """A plan for which it is still open what may be staged, with what that decision needs."""

    plan: Plan
    tree: Tree
    upstream: Mapping[str, Sides[Tree]]
    snapshot: Snapshot | None
    repeat: Repeat
    fetched: Mapping[str, Sides[Tree]]
    given_configs: Collection[str] = ()

    def work(self, changes: Sequence[FileChange]) -> Work:
        """Describe the update, given its final changes."""
        from pkgupdate.planning.private.inputs import Work

        work = Work(self.tree, changes, self.upstream, self.snapshot, self.repeat)
        return work._replace(fetched=self.fetched, given_configs=self.given_configs)


def draft_plan(
    tree: Tree,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
    narrow: Narrow = lambda directory, sides: sides,
    *,
    check_builds: CheckBuilds | None = None,
) -> Draft:
    """Do all of `plan_tree` except for deciding what may be staged."""
    from pkgupdate.planning.fetch_and_merge import Planner

    def make_planner(local: Tree, request: UpdateRequest) -> tuple[Planner, PackageSettings]:
        # A subpackage may be merged with its parent, so its protections must be known beforehand.
        protected = settings._replace(policy=add_subpackage_protections(settings.policy, local))
        return Planner(Workspace(local), repositories, protected, request, narrow), protected

    def repeat(local: Tree, snapshot: Snapshot | None) -> list[FileChange]:
        again = request._replace(snapshot=snapshot, deferred=None)
        planner, protected = make_planner(local, again)
        repeated = _plan_with(planner, local, protected, again, repositories, files_only=True)
        for edit in plan.late_edits:  # only the checks find these, and they are not repeated
            from pkgupdate.planning.field_edits import apply_file_edit

            if edit.decision.file in planner.workspace:
                apply_file_edit(repeated, planner.workspace, edit)
        return repeated.changes

    planner, protected = make_planner(tree, request)
    plan = _plan_with(planner, tree, protected, request, repositories, check_builds)
    if planner.snapshot and planner.snapshot.is_generating and plan.changes:
        from pkgupdate.planning.private.copied_secrets import masks_of_snapshot
        from pkgupdate.planning.private.masked_plan import hide_in_plan

        hide_in_plan(plan, masks_of_snapshot(planner.snapshot, request.root))
    package = planner.package("")
    if masks := masks_of_generators(tree, plan.changes, package.top, package.site.folder):
        from pkgupdate.planning.private.masked_plan import hide_in_plan

        hide_in_plan(plan, masks)
    log = planner.merger.log
    record_given_words(plan, log, planner.snapshot, request.root)
    return Draft(plan, tree, log.sides, planner.snapshot, repeat, log.fetched, log.given_configs)


def _plan_with(
    planner: Planner,
    tree: Tree,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
    check_builds: CheckBuilds | None = None,
    *,
    files_only: bool = False,
) -> Plan:
    """files_only: stop when the files are final, without correcting decisions or checking."""
    from pkgupdate.planning.package_walk import NestedPackages

    # Fetch, customise and merge each package. The result is only in the workspace.
    workspace = planner.workspace
    if request.deferred:
        workspace.add_changes("", request.deferred.changes)
    packages = NestedPackages(planner, strategy=settings.strategy, recurse=settings.recurse)
    packages.merge_all(request.ref or None)
    plan = Plan(Path(), packages.plans, [], planner.notes, verdict_rules=settings.verdict_rules)
    plan.subject_prefix = settings.subject_prefix
    if request.deferred:
        plan.packages[0].decisions += request.deferred.collisions
    plan.found = replace(plan.found, options=_options_to_record(plan, settings, request))
    log, merged = planner.merger.log, workspace.changes()

    show_step = partial(_show_step, repositories, plan.packages[0].name)

    # Fill in setters, and render, after the last merge: a parent's pipeline runs on subpackages.
    plan.changes, last_render = merged, None
    if request.setters or log.given_setters:
        from pkgupdate.planning.setters.filled_fields import finish_given_setters

        finish_given_setters(plan, workspace, log, settings, request.setters)
        plan.changes = workspace.changes()
    if settings.render:
        from pkgupdate.planning.rendering.last_render import LastRender

        show_step("rendering", f"{len(tree.entries):,} files")
        last_render = LastRender(plan, tree, planner.package(""), log, settings)
        workspace.add_changes("", last_render.render())
        plan.changes = workspace.changes()
    collect_after(sum(len(change.after.content) for change in plan.changes if change.after))

    # Guard the policy after rendering, because a function could weaken it as a merge could.
    root_package = planner.package("")
    settle_policy_files(plan, tree, root_package, settings)
    plan.found = replace(plan.found, adopted_file=root_package.file_among_others)

    # The merge substitutes setters too, so this is needed even without a render.
    _refuse_copied_ciphertext(plan.changes, workspace, request)

    if files_only:
        return plan

    # The files are final now. Where more than a merge changed them, compare them with the disk.
    if rewritten := log.prepared | _paths_that_differ(merged, plan.changes):
        from pkgupdate.planning.accounting import account_for_changes

        account_for_changes(plan, tree, log, rewritten)
    if not plan.changes:
        _hold_to_promise(plan, settings)
        return plan

    # The checks come after that, because they judge the final files and decisions.
    show_step("checking", f"{len(plan.changes):,} changed files")
    if last_render:
        last_render.check(request.root)
    if request.deferred:
        known = set(plan.warnings)
        plan.packages[0].warnings += (w for w in request.deferred.warnings if w not in known)
    from pkgupdate.builds.outcome import failed_program_notes
    from pkgupdate.planning.late_edits import LateEdits
    from pkgupdate.util.runner import shared_runs

    if settings.build is None or log.is_partial:
        check_builds = None
    show_build = partial(show_step, "building what uses")
    check = partial(_check, planner, tree, settings, request, check_builds, show_build)
    # A finding may call for a further edit, such as raising a pin; the checks then run again.
    late_edits = LateEdits(plan, planner, settings, check)
    with shared_runs() as runs:
        plan = late_edits.checked_plan(offers_pins=request.offers_pins)
    log.quoted_words |= runs.quoted_words
    plan.notes += failed_program_notes(runs.failures, plan.found.builds)
    _hold_to_promise(plan, settings)  # last, so that it sees every decision
    show_step("preparing the report of", f"{len(plan.changes):,} changed files")
    if not settings.render:  # otherwise the merge has not seen the output
        _mark_kept_output(plan, log, settings)
    return plan


def _hold_to_promise(plan: Plan, settings: PackageSettings) -> None:
    """A package that is up to date has no decision, and need not load the gate."""
    if any(package.decisions for package in plan.packages):
        from pkgupdate.planning.promise import hold_plan_to_promise

        hold_plan_to_promise(plan, settings.policy)


def _check(
    planner: Planner,
    tree: Tree,
    settings: PackageSettings,
    request: UpdateRequest,
    check_builds: CheckBuilds | None,
    show_build: Callable[[str], None],
    plan: Plan,
) -> Checked:
    from pkgupdate.planning.findings.plan_checks import (
        check_files,
        check_held_images,
        check_users,
        check_users_without_builds,
    )
    from pkgupdate.planning.late_edits import Checked

    log, workspace = planner.merger.log, planner.workspace
    if may_have_mutators(workspace, workspace.read):
        from pkgupdate.planning.setters.questions import report_setter_questions

        report_setter_questions(plan, workspace, log, settings.policy, asks=request.asks_setters)
    check_files(plan, workspace, planner.package(""), log, settings, request)

    if settings.versions.range and plan.warnings:
        _name_version_in_render_hints(plan)

    # Build last, because the output of a build can confirm or clear a warning about the files.
    builds = None
    if check_builds and not request.builds_only_for_pins:
        builds = check_users(plan, tree, request.package, log.sides, check_builds, show_build)
    elif request.package:
        check_users_without_builds(plan, tree, request.package, settings)
    for_pins = request.builds_only_for_pins
    held = check_held_images(
        plan, planner, settings, builds, check_builds, builds_only_for_pins=for_pins
    )
    return Checked(plan, builds, held)


def _mark_kept_output(plan: Plan, log: MergeLog, settings: PackageSettings) -> None:
    for package in plan.packages:
        sides = log.sides.get(package.directory)
        has_kept = package.edited_neighbours or any(d.kind is Kind.KEPT for d in package.decisions)
        if sides and has_kept and may_have_mutators(sides.local.entries, sides.local.read):
            from pkgupdate.planning.rendering.own_edits import mark_kept_output

            mark_kept_output(package, sides, settings.function_mirrors)


def _show_step(repositories: Repositories, package: str, step: str, detail: str) -> None:
    if repositories.run.progress:
        repositories.run.progress(f"{step} {package}: {detail}")


def _refuse_copied_ciphertext(
    changes: list[FileChange], workspace: Workspace, request: UpdateRequest
) -> None:
    """Load the check only for an update that writes any ciphertext."""
    if request.is_intermediate:
        return
    if any(ciphertexts(decode_lenient(change.after.content)) for change in changes if change.after):
        from pkgupdate.planning.ciphertext import refuse_copied_ciphertext

        refuse_copied_ciphertext(changes, workspace.tree(""), request.root)


def _name_version_in_render_hints(plan: Plan) -> None:
    """With a range, a command without a version would take the next release instead."""
    ref = plan.packages[0].to_ref
    plain, exact = (command("update", PKG, "--render", ref=each) for each in (None, ref))
    for package in plan.packages:
        package.warnings = [w._replace(hint=w.hint.replace(plain, exact)) for w in package.warnings]


def _options_to_record(
    plan: Plan, settings: PackageSettings, request: UpdateRequest
) -> MergeOptions | None:
    if settings.options is None:
        return None
    root, options = plan.packages[0], list(settings.options)
    # Another version of a download is not cached, so `choose` could not merge with it again.
    if request.original is not None and not is_non_git_source(root.repo):
        options.append((ORIGINAL, root.from_commit))  # a branch may move
    if request.accept_upstream:
        options.append((ACCEPT_UPSTREAM, "true"))
    return tuple(options)


def _paths_that_differ(one: list[FileChange], other: list[FileChange]) -> set[str]:
    before, after = ({change.path: change.after for change in changes} for changes in (one, other))
    changed = {path for path in before.keys() & after.keys() if before[path] != after[path]}
    return changed | (before.keys() ^ after.keys())
