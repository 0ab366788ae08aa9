"""Update a package while Git is merging, and stage the result."""

from __future__ import annotations

from pathlib import Path

from pkgupdate.advice import command, fill_in
from pkgupdate.errors import Location, PkgUpdateError
from pkgupdate.git.hooks.checks import path_for_user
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


def update_and_stage(root: Path, package: str, config: Config) -> PackageReport:
    """Return an error instead of raising it, so that it hides no other package's report."""
    shown, report = path_for_user(root / package), None
    try:
        plan, error, _ = _update(root, package, config)
        if not error:
            Git(root).stage(_paths_to_stage(plan))
        report = report_plan("update", plan, dry_run=bool(error)).readdressed(shown)
    except PkgUpdateError as failure:
        error = failure
    if error:
        fill_in(error, shown)
    return PackageReport(package, report, error, config.policy())


def _update(root: Path, package: str, config: Config) -> UpdateResult:
    folder = root / package
    settings = PackageSettings.from_config(config)._replace(allow_dirty=True)
    updating = f"updating {package or 'the package'} during the merge"
    # A collision needs a review too, so the advised update would be refused without this.
    accept_review = ["--no-fail-on-review"] if config["fail_on_review"] else []

    def update_later(*options: str) -> str:
        update = command("update", path_for_user(folder), *options)
        return f"commit the merge with --no-verify, then run `{update}`"

    def collisions_error(collisions: list[Decision]) -> PkgUpdateError | None:
        if config.on_collision(can_prompt=False).winner is not OnConflict.RULES:
            return None
        return PkgUpdateError(
            "collisions",
            f"{updating} collides with local changes",
            where=Location(collisions[0].file),
            hint=update_later(*accept_review),
        )

    def review_error(plan: Plan) -> PkgUpdateError | None:
        return needs_review_error(report_plan("update", plan), update_later(*accept_review))

    def plan(repositories: Repositories) -> Plan:
        planned = plan_update(folder, settings, UpdateRequest(), repositories)
        if edited := sorted(unstaged_among(Git(root), _paths_to_stage(planned))):
            raise PkgUpdateError(
                "uncommitted-work",
                f"{updating} would stage your changes",
                where=Location(edited[0]),
                hint=update_later(),
            )
        return planned

    with Repositories(RunOptions.load()) as repositories:
        return run_update(
            folder,
            config,
            lambda _: plan(repositories),
            on_collisions=collisions_error,
            is_staged=True,
            gate=review_error if config["fail_on_review"] else None,
        )


def _paths_to_stage(plan: Plan) -> list[str]:
    site = site_in_repository(plan.root)
    return [site.path(change.path) for change in Written.by(plan).staged]
