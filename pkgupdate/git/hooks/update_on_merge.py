"""Update a package while Git is merging, and stage the result."""

from collections.abc import Mapping, Set
from copy import copy
from pathlib import Path
from typing import Final

from pkgupdate.advice import command, fill_in
from pkgupdate.errors import Location, PkgUpdateError
from pkgupdate.git.hooks.checks import path_for_user
from pkgupdate.git.repository.commit_gate import Checked, CommitGate, report_to_show
from pkgupdate.git.repository.failed_commit import take_back_unstaged
from pkgupdate.git.repository.own_work import unstaged_among
from pkgupdate.git.repository.process import Git
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.policy import OnConflict
from pkgupdate.planning.on_disk import plan_update
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update import UpdateResult, run_update
from pkgupdate.planning.update_options import PackageSettings, RunOptions, UpdateRequest
from pkgupdate.planning.written import Written
from pkgupdate.report.report import PackageReport, report_plan
from pkgupdate.report.verdict import needs_review_error
from pkgupdate.settings.config import Config
from pkgupdate.util.repository import site_in_repository

_GATE: Final = CommitGate()
"""Git gives a hook no terminal to ask at."""


def update_and_stage(root: Path, packages: Mapping[str, Config]) -> list[PackageReport]:
    """Return errors instead of raising them, so that none hides another package's report."""
    plans: dict[str, Plan] = {}
    errors: dict[str, PkgUpdateError] = {}
    for package, config in packages.items():
        earlier = (plan for name, plan in plans.items() if name not in errors)
        own = {path for plan in earlier for path in _paths_to_stage(plan)}
        try:
            plans[package], error, _ = _update(root, package, config, own)
        except PkgUpdateError as failure:
            error = failure
        if error:
            errors[package] = error
    written = {p: plan for p, plan in plans.items() if plan.changes and p not in errors}
    errors |= _stage_together(root, written)

    reports = []
    for package, config in packages.items():
        shown, error, report = path_for_user(root / package), errors.get(package), None
        if package in plans:
            report = report_plan("update", plans[package], dry_run=bool(error)).readdressed(shown)
            report = report_to_show(report, error)
        if error:
            fill_in(error, shown)
        reports.append(PackageReport(package, report, error, config.policy()))
    return reports


def _stage_together(root: Path, written: Mapping[str, Plan]) -> dict[str, PkgUpdateError]:
    """Stage the updates, or revert them all: they share the merge commit. Return their errors."""
    if error := _GATE.broken_refusal([*map(Checked.of, written.values())]):
        kept = take_back_unstaged(plan.root for plan in written.values())
        errors = {package: copy(error) for package in written}
        for package, own in errors.items():
            remedy = f"{_update_later(root / package)}, repair the result, and commit both"
            own.hint = "\n".join([remedy, *kept])
        return errors
    try:
        Git(root).stage(path for plan in written.values() for path in _paths_to_stage(plan))
        for plan in written.values():
            Git(root).stage_executable_bits(Written.by(plan).executable_bits)
    except PkgUpdateError as failure:
        return dict.fromkeys(written, failure)
    return {}


def _update_later(folder: Path, *options: str) -> str:
    update = command("update", path_for_user(folder), *options)
    return f"commit the merge with --no-verify, then run `{update}`"


def _update(root: Path, package: str, config: Config, own: Set[str]) -> UpdateResult:
    """own: the files that earlier updates wrote, such as those of the same parent chart."""
    folder = root / package
    settings = PackageSettings.from_config(config)._replace(allow_dirty=True)
    updating = f"updating {package or 'the package'} during the merge"
    # A collision needs a review too, so the advised update would be refused without this.
    accept_review = ["--no-fail-on-review"] if config["fail_on_review"] else []

    def collisions_error(collisions: list[Decision]) -> PkgUpdateError | None:
        if config.on_collision(can_prompt=False).winner is not OnConflict.RULES:
            return None
        return PkgUpdateError(
            "collisions",
            f"{updating} collides with local changes",
            where=Location(collisions[0].file),
            hint=_update_later(folder, *accept_review),
        )

    def refusal(plan: Plan) -> PkgUpdateError | None:
        way_out = _update_later(folder, *accept_review)
        if error := _GATE.private_refusal(plan):
            error.hint = f"{way_out}; or {error.hint}"
        elif config["fail_on_review"]:
            error = needs_review_error(report_plan("update", plan), way_out)
        return error

    def plan(repositories: Repositories) -> Plan:
        planned = plan_update(folder, settings, UpdateRequest(), repositories)
        paths = [path for path in _paths_to_stage(planned) if path not in own]
        if edited := sorted(unstaged_among(Git(root), paths)):
            raise PkgUpdateError(
                "uncommitted-work",
                f"{updating} would stage your changes",
                where=Location(edited[0]),
                hint=_update_later(folder),
            )
        return planned

    with Repositories(RunOptions.load()) as repositories:
        return run_update(
            folder,
            config,
            lambda _: plan(repositories),
            on_collisions=collisions_error,
            gate=refusal,
        )


def _paths_to_stage(plan: Plan) -> list[str]:
    site = site_in_repository(plan.root)
    return [site.path(change.path) for change in Written.by(plan).staged]
