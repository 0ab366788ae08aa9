"""Collect the results of rendering forked charts, and merge them with those of other builds."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace

from pkgupdate.builds.charts.render import Render
from pkgupdate.builds.comparison import RESOURCE_CHECKS
from pkgupdate.builds.deployers.argo import NEEDS_HELM
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.outcome import Build
from pkgupdate.builds.targets import RepositoryUpdate, Target
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.checks.immutable import IMMUTABLE_FIELD
from pkgupdate.package.checks.refusals import TOO_LARGE
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.references.files import relative_path
from pkgupdate.verdict.notes import NamedNote
from pkgupdate.verdict.rules import VerdictRules


class ChartResults:
    """What the renders of one package show. Paths start at the top of the repository.

    judged_charts: those that were rendered with all values of all users.
    judged_templates: those of which the renders show all that is deployed.
    judged_old_templates: the same before the update.
    checked_applications: by file and name, the charts for which each needs no other build.
    unchecked_applications: by file and name, why Helm's render is not enough.
    """

    def __init__(self, update: RepositoryUpdate, policy: Policy) -> None:
        self._update, self._policy = update, policy
        self.renders: list[Render] = []
        self.builds: list[Build] = []
        self.notes: list[NamedNote] = []
        self.warnings: list[MergeWarning] = []
        self.reasons: list[MergeWarning] = []
        self.judged_charts: list[str] = []
        self.judged_templates: set[str] = set()
        self.judged_old_templates: set[str] = set()
        self.supporting_files: set[str] = set()
        self.checked_applications: dict[tuple[str, str], set[str]] = defaultdict(set)
        self.unchecked_applications: dict[tuple[str, str], str] = {}

    def replaces(self, target: Target) -> bool:
        """Return whether the renders show all that an Application with a Helm source deploys."""
        application = _file_and_name(target.folder)
        charts = self.checked_applications.get(application)
        if application in self.unchecked_applications:
            return False
        if not charts or target.after.obstacle != NEEDS_HELM:
            return False
        inputs = filter(self._update.is_in_package, {*target.before.files, *target.after.files})
        return all(any(is_below(path, chart) for chart in charts) for path in inputs)

    def with_true_cause(self, build: Build) -> Build:
        """Say why an Application stays among the skipped builds although Helm ran."""
        cause = self.unchecked_applications.get(_file_and_name(build.path))
        return build._replace(message=cause) if cause and build.message == NEEDS_HELM else build

    def added_to(self, report: BuildReport) -> BuildReport:
        """Return the report of the other builds together with the findings of the renders."""
        package = self._update.package

        # A kustomization may well deploy an example.
        used = {path for target in report.checked for path in target.after.files}
        undeployed = {relative_path(path, package) for path in self.supporting_files - used}

        def is_judged_by_render(warning: MergeWarning) -> bool:
            if warning.check in RESOURCE_CHECKS and warning.resource and warning.file in undeployed:
                return True
            path = path_in(package, warning.file)
            if warning.check == "destructive-removal" and path not in used:
                return path in self.judged_old_templates
            if (
                warning.check == IMMUTABLE_FIELD
                and parse_resource_id(warning.resource).kind == "Job"
            ):
                return self._is_job_replaced(path)
            return warning.check == TOO_LARGE and any(is_below(path, c) for c in self.judged_charts)

        kept = [warning for warning in report.warnings if not is_judged_by_render(warning)]
        new = _without_repeats(self._placed(self.warnings), kept)
        waivers = VerdictRules(waivers=self._policy.warning_rules)
        reasons = list(waivers.without_waived(self._placed(self.reasons)))
        # An Application that lacks some of its values stays among the skipped builds.
        names = {build.path for build in report.builds}
        return replace(
            report,
            warnings=[*kept, *apply_warning_rules(new, self._policy)],
            builds=sorted([*report.builds, *(b for b in self.builds if b.path not in names)]),
            notes=[*report.notes, *dict.fromkeys(self.notes)],
            review_reasons=[*report.review_reasons, *dict.fromkeys(reasons)],
            all_review_reasons=[*report.all_review_reasons, *reasons],
            renders=self.renders,
            undeployed_files=undeployed,
            rendered_templates={relative_path(path, package) for path in self.judged_templates},
        )

    def _is_job_replaced(self, template: str) -> bool:
        """A name with tags looks the same in both files, but may give a new Job each time."""
        refused = {warning.file for warning in self.warnings if warning.check == IMMUTABLE_FIELD}
        return template in self.judged_templates and template not in refused

    def _placed(self, findings: Iterable[MergeWarning]) -> list[MergeWarning]:
        package = self._update.package
        return [finding._replace(file=relative_path(finding.file, package)) for finding in findings]


def _file_and_name(build: str) -> tuple[str, str]:
    """Return the Application of a build such as `apps.yaml#web+2@prod`."""
    file, _, name = build.rpartition("#")
    return file, name.partition("@")[0].partition("+")[0]


def _without_repeats(
    warnings: Iterable[MergeWarning], known: Iterable[MergeWarning]
) -> Iterator[MergeWarning]:
    """Each release gives a resource its own name, and the files show a plain template's problem."""

    def subject(warning: MergeWarning) -> tuple[object, ...]:
        return warning.check, warning.file, parse_resource_id(warning.resource).kind, warning.path

    of_files, seen = set(map(subject, known)), set()
    for warning in warnings:
        if subject(warning) not in of_files and (subject(warning), warning.resource) not in seen:
            seen.add((subject(warning), warning.resource))
            yield warning
