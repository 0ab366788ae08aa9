"""The update sequence: lock, plan, ask, refuse, apply, commit.

The command line, the Python API, the review page and the hooks call `run_update`. A walk holds the
lock across its steps, so it calls `plan_and_ask` and `write_update` for each step.
"""

from collections.abc import Callable, Sequence
from contextlib import nullcontext
from pathlib import Path
from typing import NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.merge.decisions import Choices, Decision
from pkgupdate.merge.policy import Target
from pkgupdate.merge.warnings import fatal_warning_error
from pkgupdate.planning.on_disk import apply_plan, lock_and_recover
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.policy.policies import (
    add_protection_changes,
    new_policy_file_notes,
    protection_notes,
)
from pkgupdate.planning.refusals import collisions_error
from pkgupdate.settings.config import Config
from pkgupdate.verdict.notes import NamedNote

Merge = Callable[[Choices], Plan]
"""Plans the update with the given answers to collisions."""
Ask = Callable[[Merge, list[Target]], Plan]
"""Plans with the user's answers, and appends the locations that the user wants protected."""
CollisionRule = Callable[[list[Decision]], PkgUpdateError | None]
"""Returns an error if these collisions must stop the update. Replaces `onConflict: fail`."""


class UpdateResult(NamedTuple):
    """A plan, the reason why it was refused or reverted, and the protections that it adds."""

    plan: Plan
    error: PkgUpdateError | None = None
    protected: Sequence[Target] = ()


def run_update(
    root: Path,
    config: Config,
    merge: Merge,
    *,
    ask: Ask | None = None,
    on_collisions: CollisionRule | None = None,
    commit: Callable[[UpdateResult], None] | None = None,
    dry_run: bool = False,
    gate: Callable[[Plan], PkgUpdateError | None] | None = None,
) -> UpdateResult:
    """Update one package atomically. A refusal or a failed commit is returned, not raised.

    gate: may refuse a plan that nothing else refuses.
    """
    with nullcontext(list[NamedNote]()) if dry_run else lock_and_recover(root) as notes:
        result = plan_and_ask(root, config, merge, ask, on_collisions, dry_run=dry_run)
        result.plan.notes[:0] = notes
        if result.plan.changes:
            result.plan.notes += new_policy_file_notes(root)
        if gate and not result.error:
            result = result._replace(error=gate(result.plan))
        if dry_run or result.error:
            return result
        write_update(result)
        try:
            if commit:
                commit(result)
        except PkgUpdateError as error:
            return result._replace(error=error)
    return result


def plan_and_ask(
    root: Path,
    config: Config,
    merge: Merge,
    ask: Ask | None = None,
    on_collisions: CollisionRule | None = None,
    *,
    dry_run: bool = False,
) -> UpdateResult:
    """Plan an update, ask about its collisions, and determine whether it may be written."""
    protected: list[Target] = []
    plan = ask(merge, protected) if ask else merge({})
    plan.changes = add_protection_changes(root, plan.changes, protected)
    error = refusal_error(config, plan.decisions, on_collisions) or fatal_warning_error(
        plan.warnings
    )
    if not error:
        plan.notes += protection_notes(root, protected, is_planned=dry_run)
    return UpdateResult(plan, error, protected)


def refusal_error(
    config: Config,
    decisions: Sequence[Decision],
    on_collisions: CollisionRule | None = None,
    *,
    can_prompt: bool = True,
) -> PkgUpdateError | None:
    """Return the error that prevents writing a merge, if any.

    can_prompt: the user has been asked about whatever the settings mark `ask`.
    """
    collisions = [decision for decision in decisions if decision.is_unsettled]
    if on_collisions:
        return on_collisions(collisions) if collisions else None
    fails = config.on_collision(can_prompt=can_prompt).refuses
    is_refused = any(d.keeps_from_writing(collisions_fail=fails) for d in decisions)
    return collisions_error(collisions) if is_refused else None


def write_update(result: UpdateResult, *, is_step: bool = False) -> None:
    """Apply an accepted update, and store the schema that a new policy file references."""
    apply_plan(result.plan, is_step=is_step)
    if result.protected:
        from pkgupdate.planning.write_file import store_schema

        store_schema(result.plan.root)
