"""Update the packages of the job's checkout."""

import os
from collections.abc import Collection, Iterable
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pkgupdate.bot.grouping import group_updates
from pkgupdate.git.repository.commit import read_changelog
from pkgupdate.git.repository.commit_gate import CommitGate
from pkgupdate.operations.batch import PlanInputs, plan_in_parallel, shares_a_build
from pkgupdate.operations.keyword_frontend import KeywordFrontend
from pkgupdate.operations.target import PackageTarget, Targets
from pkgupdate.operations.update import PackageUpdates
from pkgupdate.util.package_site import package_path
from pkgupdate.util.repository import site_in_repository
from pkgupdate.verdict.notes import Note

if TYPE_CHECKING:
    from pkgupdate.bot.summary import Outcome
    from pkgupdate.planning.plan import Plan
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.update_options import RunOptions
    from pkgupdate.planning.versions.answers import VersionChoice
    from pkgupdate.report.report import PackageReport, Report
    from pkgupdate.settings.config import Config

_SETTINGS_OF_INPUTS = ("on_conflict", "fail_on_warning", "fail_on_review")


class _JobFrontend(KeywordFrontend):
    def __init__(self, choice: VersionChoice | None, run: RunOptions) -> None:
        super().__init__({})
        self.request = self.request._replace(choice=choice)
        self.run = run
        del self.flags["walk"]  # a policy may ask for one commit per step

    def commit_gate(self, config: Config) -> CommitGate:
        # The commit goes to the bot's own branch, where a person can repair it.
        return CommitGate(accepts_broken=True)

    def add_upstream_data(self, report: Report, plan: Plan) -> Report:
        # The commit's id differs in every run, and would rewrite the description each time.
        notes = tuple(note for note in report.notes if note.name is not Note.COMMITTED)
        return replace(report, notes=notes, changelog=read_changelog(plan.packages, self.run))


class JobUpdates:
    """Commits or previews the updates of a job.

    for_review: a pull request follows, so that a person can decide what the policy refuses.
    """

    def __init__(self, repositories: Repositories, *, commit: bool, for_review: bool) -> None:
        self._repositories = repositories
        self._commit, self._for_review = commit, for_review
        self._plans: dict[tuple[str, bool], Plan] = {}

    def prepare(self, outcomes: Iterable[Outcome], mode: str) -> None:
        """Fetch and plan all new versions at once, from the commit that every branch starts at."""
        moving = {(o.folder, o.is_patch): o for o in outcomes if o.is_wanted and o.is_moving}
        if len(moving) < 2:
            return
        targets = [(Path(o.folder), o.choice.target.ref) for o in moving.values() if o.choice]
        self._repositories.fetch_in_advance(targets, lambda root: False)
        earlier: dict[Outcome, list[str]] = {}
        for group in group_updates(mode, moving.values()):
            addresses = [site_in_repository(Path(outcome.folder)).address for outcome in group]
            for position, outcome in enumerate(group):
                earlier[outcome] = addresses[:position]

        def inputs(key: tuple[str, bool]) -> PlanInputs | None:
            updates, target = self._updates_of(moving[key])
            given = updates.single_step_inputs(target)
            if not (given and self._commit):
                return given
            settings, request = given
            return settings, request._replace(pending=earlier[moving[key]])

        roots = {key: Path(outcome.folder) for key, outcome in moving.items()}
        self._plans = plan_in_parallel(roots, inputs, self._repositories)

    def update(self, outcome: Outcome, earlier: Iterable[Report]) -> PackageReport:
        """Commit an update, or preview it. Raises PkgUpdateError.

        earlier: the updates that the current branch already has.
        """
        key = outcome.folder, outcome.is_patch
        plan = None if outcome.is_for_inputs else self._plans.pop(key, None)
        if plan and shares_a_build(plan, earlier):
            plan = None
        updates, target = self._updates_of(outcome)
        done = updates.update_package(target, self._repositories, plan, {})
        if self._commit and self._for_review and done.report and not done.error:
            _remove_new_ignored_files(target.root, done.report)
        return done

    def _updates_of(self, outcome: Outcome) -> tuple[PackageUpdates, PackageTarget]:
        root, frontend = Path(outcome.folder), _JobFrontend(outcome.choice, self._repositories.run)
        if not self._commit:
            frontend.flags["allow_dirty"] = True
        if self._for_review:
            explicit = [n for n in _SETTINGS_OF_INPUTS if os.environ.get(f"PKGUPDATE_{n.upper()}")]
            frontend.flags |= flags_for_review(frontend.load_config(root), explicit)
        target = PackageTarget(root, outcome.ref)
        targets = Targets((target,), are_many=False)
        updates = PackageUpdates(frontend, targets, dry_run=not self._commit, commit=self._commit)
        return updates, target


def _remove_new_ignored_files(root: Path, report: Report) -> None:
    """Git would carry them into the job's next branch, whose update adds them again."""
    if any(note.name is Note.IGNORED_FILE_UPDATED for note in report.notes):
        return  # one of them may be a renamed file with edits that Git does not have
    for note in report.notes:
        if note.name is Note.IGNORED_FILE_ADDED:
            for name in note.files:
                package_path(root, name).unlink(missing_ok=True)  # a later step may have deleted it


def flags_for_review(config: Config, explicit: Collection[str]) -> dict[str, Any]:
    """Return the flags that turn a policy's refusal into a pull request that needs a review.

    explicit: the settings that were given for this run, and so still apply.
    """
    flags: dict[str, Any] = {"fail_on_warning": False, "fail_on_review": False}
    if config.on_collision(can_prompt=False).refuses:
        flags["on_conflict"] = "rules"
    return {name: value for name, value in flags.items() if name not in explicit}
