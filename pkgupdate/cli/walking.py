"""What `update` does with a walk through upstream's history: begin it, go on, go back."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import nullcontext
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.cli import collisions, console
from pkgupdate.cli.options import flags_of, load, update_settings
from pkgupdate.cli.write_file import store_schema
from pkgupdate.errors import ApplyError, PkgUpdateError, UsageError
from pkgupdate.git.commit import check_commit
from pkgupdate.history.stepwise import (
    StepOutcome,
    StepPlan,
    Walk,
    WentBack,
    abort_walk,
    mend_walk,
    new_walk,
    require_stopped,
    unlike_one_jump,
)
from pkgupdate.history.upstream_steps import Pace, route
from pkgupdate.journal.stopped_walk import stopped_walk
from pkgupdate.kptfile.kptfile import kptfile_of
from pkgupdate.merge.decisions import Kind
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.plan import exclusive
from pkgupdate.planning.policies import with_protections
from pkgupdate.planning.refusals import check_clean, check_package
from pkgupdate.planning.repositories import Repositories
from pkgupdate.printable import printable
from pkgupdate.report.display import count
from pkgupdate.report.report import PackageReport
from pkgupdate.upstream.refs import Resolved

if TYPE_CHECKING:
    import typer

    from pkgupdate.cli.target import Target, Targets
    from pkgupdate.journal.stopped_walk import StoppedWalk
    from pkgupdate.merge.decisions import Choices
    from pkgupdate.merge.policy import Policy
    from pkgupdate.merge.policy import Target as Place
    from pkgupdate.planning.plan import Plan
    from pkgupdate.settings.config import Config


def begin(
    context: typer.Context,
    target: Target,
    repositories: Repositories | None,
    *,
    original: str | None,
    most: int | None,
    dry_run: bool,
) -> PackageReport:
    """Walk a package to its target, or, in a dry run, say what that would do.

    original: see `update`. Raises what an update with `--commit` raises.
    """
    root, ref = target
    flags = flags_of(context)
    state = new_walk(root, ref, flags)._replace(base=original or "")
    config = load(context, root)
    return _walk(_Settings(config, config), root, state, repositories, most=most, dry_run=dry_run)


def go_on(
    context: typer.Context,
    target: Target,
    repositories: Repositories | None,
    *,
    most: int | None,
    skips: bool,
    dry_run: bool,
) -> PackageReport:
    """Go on with a walk that stopped, as it was asked for then.

    `--on-conflict` decides the step that it stopped at, and no other one. Raises ApplyError
    `no-walk`.
    """
    root, ref = target
    state = require_stopped(root)
    if ref is not None:
        raise UsageError(
            "usage",
            "a walk goes on to where it was to go",
            hint=f"leave @{printable(ref)} out, or begin another one with --walk",
        )
    now = flags_of(context)
    others = {name: word for name, word in now.items() if name != "on_conflict"}
    later = {**others, **state.flags}
    settings = _Settings(load(context, root, {**state.flags, **now}), load(context, root, later))
    state = state._replace(flags=later)
    return _walk(settings, root, state, repositories, most=most, skips=skips, dry_run=dry_run)


def with_stopped_walks(targets: Targets) -> Targets:
    """Of many packages those with a walk that has stopped. Raises ApplyError `no-walk`."""
    if not targets.are_many:
        return targets
    stopped = tuple(target for target in targets.packages if stopped_walk(target.root))
    if not stopped:
        require_stopped(targets.packages[0].root)
    return targets._replace(packages=stopped)


def abort(targets: Targets) -> int:
    """Take stopped walks back, files and commits."""
    for root, _ in reversed(targets.packages):  # as their commits lie on each other
        with exclusive(root):
            back = abort_walk(root)
        console.result("\n".join(_went_back(root, back)) + "\n")
    return 0


def _went_back(root: Path, back: WentBack) -> Iterator[str]:
    if back.stays:
        yield f"{root}: its files are as before the walk; the commits stay, as there are others"
        yield f"next: git commit -- {quote(str(root))}"
    else:
        yield f"{root}: back to before the walk; took {count(back.steps, 'commit')} back"
    for commit, subject in back.others:
        yield f"  and {commit[:7]} {printable(subject)}   # git cherry-pick {commit[:7]}"


def _refuse_another(root: Path) -> None:
    """Raise ApplyError `walk-unfinished` if a walk of the package has stopped."""
    if walk := stopped_walk(root):
        again = f"pkgupdate update {quote(str(root))}"
        raise ApplyError(
            "walk-unfinished",
            f"a walk of {root} has stopped and not ended",
            why=f"{count(len(walk.made), 'commit')} made, {count(walk.left, 'step')} to go",
            hint=f"go on: {again} --continue\ngo back to before it: {again} --abort",
        )


class _Settings(NamedTuple):
    """first: for the first step. later: for all others."""

    first: Config
    later: Config


def _walk(
    settings: _Settings,
    root: Path,
    state: StoppedWalk,
    repositories: Repositories | None,
    *,
    most: int | None,
    skips: bool = False,
    dry_run: bool = False,
) -> PackageReport:
    config = settings.later
    options = update_settings(config, state.target)
    if options.policy.conflict_markers:
        raise UsageError(
            "usage",
            "a walk could commit conflict markers",
            hint="leave one of --walk and --conflict-markers out",
        )
    error: PkgUpdateError | None = None
    notes: list[str] = []
    with (
        Repositories.shared(repositories, options) as opened,
        nullcontext(notes) if dry_run else exclusive(root) as notes,
    ):
        check_package(root)
        if not dry_run:
            check_commit(root)
        if state.staged and not dry_run:
            state = mend_walk(root)._replace(flags=state.flags)
        elif not dry_run:
            _refuse_another(root)
        if skips and not state.at:
            raise UsageError(
                "usage",
                "the walk was killed, and waits before no step that could be left out",
                hint=f"pkgupdate update {quote(str(root))} --continue",
            )
        check_clean(Checkout(root), allow_dirty=options.allow_dirty)
        console.task(f"asking for upstream's commits of {root}")
        pace = Pace.CHANGES if config["walk"] == "false" else Pace(config["walk"])
        kptfile = kptfile_of(root)
        # Of merged branches, what is left cannot be told from where the package is.
        since = (state.since if pace is Pace.ALL else "") or state.base or None
        options = options._replace(resolved=Resolved(*state.resolved) if state.resolved else None)
        way = route(kptfile, since, state.target, pace, opened, options)
        options = options._replace(resolved=way.target)
        if state.since:
            way = way.after(state.base or kptfile.require_lock().commit)
        state = state._replace(since=state.since or way.start, resolved=way.target)
        walk = Walk(root, way, options, opened, _decider(settings, root), state)
        walk.most, walk.skips, walk.dry_run = most, skips, dry_run
        try:
            is_there = walk.run()
            if is_there and walk.is_changed and not dry_run:
                notes += _unlike_notes(unlike_one_jump(root, walk.state, options, opened))
        except PkgUpdateError as failure:
            if not walk.reports:
                raise
            is_there, error = False, failure
    if walk.steps[-1].outcome == StepOutcome.COLLIDED:
        error = _stopped(root, walk)
    report = walk.report(notes, () if dry_run else _next_steps(root, walk, is_there=is_there))
    return PackageReport(str(root), report, error, config.policy())


def _decider(settings: _Settings, root: Path) -> Callable[[Callable[[Policy], Plan]], StepPlan]:
    """Merges a step; where the settings say that its collisions are to fail, or to be asked for and
    nobody answers, it is refused."""
    configs = iter((settings.first,))

    def decide(merge: Callable[[Policy], Plan]) -> StepPlan:
        config = next(configs, settings.later)
        protected: list[Place] = []

        def with_choices(choices: Choices) -> Plan:
            return merge(config.policy(choices))

        if config["on_conflict"] == "ask" and not console.is_interactive():
            plan = with_choices({})
            return StepPlan(plan, is_refused=bool(plan.collisions))
        try:
            plan = collisions.merge_with_answers(config, with_choices, protected, root)
        except PkgUpdateError as error:
            if error.code != "stopped":
                raise
            return StepPlan(with_choices({}), is_refused=True)
        plan.changes = with_protections(root, plan.changes, protected)
        if protected:
            store_schema(root)
        return StepPlan(plan, collisions.is_refused(config, plan))

    return decide


def _unlike_notes(places: Iterable[str]) -> Iterator[str]:
    for place in places:
        yield f"{place} is not as one step to the same version would leave it"


def _stopped(root: Path, walk: Walk) -> PkgUpdateError:
    step, report = walk.steps[-1], walk.reports[-1]
    found = report.of_kind(Kind.COLLISION)
    again = f"pkgupdate update {quote(str(root))}"
    return PkgUpdateError(
        "walk-stopped",
        f"the walk stopped before {step.commit[:7]} {printable(step.subject)}: "
        f"{count(len(found), 'collision')}",
        why=f"in {', '.join(dict.fromkeys(printable(item.decision.file) for item in found))}",
        hint=f"decide: {again} --continue --on-conflict upstream, local or ask\n"
        f"leave this step out: {again} --skip\n"
        f"go back to before the walk: {again} --abort",
    )


def _next_steps(root: Path, walk: Walk, *, is_there: bool) -> Iterator[str]:
    made, name = sum(bool(step.made) for step in walk.steps), quote(str(root))
    if made:
        yield f"git log --patch -{made} -- {name}"
        yield f"pkgupdate undo --walk {name}   # takes the walk back; without --walk, its last step"
    if not is_there and walk.steps[-1].outcome != StepOutcome.COLLIDED:
        yield f"pkgupdate update {name} --continue"
