"""Render the forked charts that an update changes, with the values of each of their users.

the new chart fails, and                              result
all values and dependencies are here                  the warning `build-failed`
a value or a dependency is missing                    a note
it may only lack the cluster, or a `lookup` there     a note
the old chart fails too, or Helm is missing           a note; only the files are judged
"""

from __future__ import annotations

import shutil
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Final

from pkgupdate.builds.chart_copy import ChartCopy
from pkgupdate.builds.chart_findings import comparison_of, render_reasons, render_warnings
from pkgupdate.builds.chart_render import ChartUse, Render, Renderer, RenderFailure, Version
from pkgupdate.builds.chart_users import ChartUser, ChartUsers, default_user, find_chart_users
from pkgupdate.builds.comparison import RESOURCE_CHECKS
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.gitops_argo import NEEDS_HELM
from pkgupdate.builds.kustomize import SECONDS_IN_TOTAL
from pkgupdate.builds.outcome import Build
from pkgupdate.builds.rendered_chart import is_supporting_file
from pkgupdate.builds.targets import Target
from pkgupdate.builds.team_files import TeamFiles
from pkgupdate.builds.usage import FindPrivate, outermost_charts
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.checks.refusals import TOO_LARGE
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.references.files import relative_path
from pkgupdate.secrets.printable import printable
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.regex import regex
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.rules import VerdictRules

_FAILURE_HINT: Final = "Adapt your values or your edits of the templates to the new version."
_TEST_HOOK: Final = regex(r"""helm\.sh/hook["']?:.*\btest""")
_MAX_NAMED: Final = 4


class ChartCheck:
    """The renders of one package's charts. Paths start at the top of the repository.

    find_private: unlike that of the update, it also answers for the package's own files.
    """

    def __init__(
        self, files: TeamFiles, find_private: FindPrivate, policy: Policy, *, is_enabled: bool
    ) -> None:
        self._files, self._update, self._find_private = files, files.update, find_private
        self._policy, self._is_enabled = policy, is_enabled
        self._deadline = time.monotonic() + SECONDS_IN_TOTAL
        self._renders: list[Render] = []
        self._users: dict[str, tuple[ChartCopy, Sequence[ChartUser]]] = {}
        self._builds: list[Build] = []
        self._notes: list[NamedNote] = []
        self._warnings: list[MergeWarning] = []
        self._reasons: list[MergeWarning] = []
        self._judged_templates: set[str] = set()
        self._supporting_files: set[str] = set()
        self._judged_charts: list[str] = []
        # The chart of each Application that needs no other build, by its file and name.
        self._applications: dict[tuple[str, str], set[str]] = defaultdict(set)
        self.inputs: set[str] = set()

    def run(self, progress: Callable[[str], None] | None = None) -> None:
        """Render each chart that changes, or whose values do."""
        update = self._update
        paths = {path_in(update.package, n) for n in (*update.files.entries, *update.changed)}
        for folder in outermost_charts(paths):
            names = [relative_path(path, folder) for path in paths if is_below(path, folder)]
            old, new = (ChartCopy(folder, names, read) for read in (update.before, update.after))
            if CHART_FILE in old.files and CHART_FILE in new.files:
                if progress:
                    progress(f"chart {printable(folder or '.')}")
                self._check_chart(old, new)

    def _check_chart(self, old: ChartCopy, new: ChartCopy) -> None:
        update, folder = self._update, new.folder
        users = earlier = find_chart_users(self._files, folder, may_build=self._is_enabled)
        self._users[folder] = old, users.known
        inputs = {path for user in users.known for path in user.inputs}
        if any(update.before(path) != update.after(path) for path in inputs):
            files = self._files.before_update()
            earlier = find_chart_users(files, folder, may_build=self._is_enabled)
        elif old.files == new.files:
            return
        # A package of manifests may come with a chart that nobody here installs.
        is_package = folder == update.package or update.after(path_in(folder, KPTFILE))
        if not (users.known or users.others or is_package):
            return
        if not (self._is_enabled and shutil.which("helm")):
            why = "helm is not on PATH" if self._is_enabled else "`build` is off"
            self._note_not_rendered(new, "", why)
            return
        self.inputs |= inputs
        previous = {user.build_name: user.release for user in earlier.known}
        groups: dict[str, list[ChartUser]] = defaultdict(list)
        for user in _with_distinct_names(users.known) or [default_user(folder)]:
            groups[repr((previous.get(user.build_name, user.release), user.release))].append(user)
        count = len(self._renders)
        for group in groups.values():
            before = Version(old, previous.get(group[0].build_name, group[0].release))
            self._check_release(before, Version(new, group[0].release), group)
        if len(self._renders) > count:
            self._note_what_is_left_out(old, new, users)
            self._supporting_files.update(_supporting_files(old, new))
        if users.are_complete and len(self._renders) == count + len(groups):
            self._judged_charts.append(folder)
            self._judged_templates.update(_fully_rendered_templates(new))
        self._settle_applications(old, new, users)

    def _check_release(self, old: Version, new: Version, users: Sequence[ChartUser]) -> None:
        if time.monotonic() > self._deadline:
            limit = f"the limit of {SECONDS_IN_TOTAL} seconds for all renders is reached"
            self._note_not_rendered(new.chart, "", limit)
            return
        renderer, is_private = Renderer(old, new), self._has_private_input(old.chart, users)
        try:
            before, after, masks = renderer.compare()
        except RenderFailure as failure:
            self._add_failure(failure, old.chart, new.chart, users, is_private=is_private)
            return
        name, folder = users[0].build_name, new.chart.folder
        render = Render(name, folder, users, before, after, is_private, masks, self._update.package)
        self._renders.append(render)
        count = comparison_of(render).changed_resource_count
        if not count:
            self._builds += (Build(user.build_name, "unchanged") for user in users)
            return
        if is_private:
            text = (
                f"what {_chart_name(new.chart)} renders{_given_values(users[0])} is checked but "
                "not shown, since Git ignores or encrypts one of its inputs"
            )
            self._add_note(Note.CHART_OUTPUT_PRIVATE, text)
        remark = f"{count} {'resource' if count == 1 else 'resources'} changed"
        self._builds += (Build(user.build_name, "changed", remark) for user in users)
        # Only upstream's own output shows which images the team's values send to a mirror.
        original = ChartCopy(folder, old.chart.files, self._update.original)
        is_customized = (
            old.release.values or old.release.defaults or _is_edited(old.chart, original)
        )
        base = (renderer.with_defaults(original) if is_customized else None) or before
        self._warnings += render_warnings(render, self._policy, base, renderer.of_next_revision)
        self._reasons += render_reasons(render)

    def _has_private_input(self, chart: ChartCopy, users: Sequence[ChartUser]) -> bool:
        values = {path for user in users for path in user.inputs}
        # A generator of a ConfigMap also reads files that Git does not have.
        is_untracked = any(self._update.after(p) and not self._files.followed(p) for p in values)
        return is_untracked or bool(self._find_private({*chart.inputs, *values}))

    def _add_failure(
        self,
        failure: RenderFailure,
        old: ChartCopy,
        new: ChartCopy,
        users: Sequence[ChartUser],
        *,
        is_private: bool,
    ) -> None:
        error, given = str(failure), _given_values(users[0])
        if is_private:
            place = f" about {failure.template}" if failure.template in new.templates else ""
            error = f"Helm's message{place} is not shown, since an input is private"
        if failure.is_earlier_version:
            self._note_not_rendered(new, given, f"it failed before the update too: {error}")
            return
        complete = [user for user in users if user.is_complete]
        lacking = [] if complete else list(users[0].unknown or ["your values"])
        lacking += _missing_parts(old, new)
        # `fail` and `required` may depend on the cluster, unlike a mistake in the syntax.
        is_refusal = failure.is_refusal and new.depends_on_cluster(failure.template)
        if failure.is_inconclusive or is_refusal:
            lacking.append("your cluster")
        if lacking:
            text = (
                f"{_chart_name(new)} no longer renders{given}: {error}. "
                f"Check whether it does with {abbreviate_names(lacking, most=_MAX_NAMED)}"
            )
            self._add_note(Note.CHART_NO_LONGER_RENDERS, text)
            return
        file = path_in(
            new.folder, failure.template if failure.template in new.files else CHART_FILE
        )
        message = f"the build of {complete[0].build_name} now fails: {error}"
        warning = MergeWarning("build-failed", file, "", (), message, _FAILURE_HINT)
        self._warnings.append(warning._replace(brief=f"the build now fails: {error}"))
        self._builds += (Build(user.build_name, "failed", error) for user in complete)

    def _note_not_rendered(self, chart: ChartCopy, given: str, why: str) -> None:
        text = f"only the files of {_chart_name(chart)} were checked, not its output{given}: {why}"
        self._add_note(Note.CHART_NOT_RENDERED, text)

    def _note_what_is_left_out(self, old: ChartCopy, new: ChartCopy, users: ChartUsers) -> None:
        unknown = [what for user in users.known for what in user.unknown]
        unknown += (f"the values of {other}" for other in users.others)
        if not (users.known or users.others):
            unknown.append("your values, since no HelmRelease or Application here uses it")
        if lacking := list(dict.fromkeys([*_missing_parts(old, new), *unknown])):
            listed = abbreviate_names(lacking, most=_MAX_NAMED)
            self._add_note(
                Note.CHART_PARTLY_RENDERED, f"{_chart_name(new)} was rendered without {listed}"
            )

    def _add_note(self, name: Note, text: str) -> None:
        if (note := NamedNote(name, printable(text))) not in self._notes:
            self._notes.append(note)

    def _settle_applications(self, old: ChartCopy, new: ChartCopy, users: ChartUsers) -> None:
        """A dependency that changes unseen leaves an Application as unchecked as it was."""
        if old.dependencies != new.dependencies and _missing_parts(old, new):
            return
        built = {build.path for build in self._builds}
        named = _with_distinct_names(users.known)
        incomplete = {u.file for u in named if not (u.is_complete and u.build_name in built)}
        for user in users.known:
            if user.sync and user.file not in incomplete:
                self._applications[user.file, user.name].add(new.folder)

    def replaces(self, target: Target) -> bool:
        """Return whether the renders show all that an Application with a Helm source deploys."""
        file, _, name = target.folder.rpartition("#")
        charts = self._applications.get((file, name.partition("@")[0].partition("+")[0]))
        if not charts or target.after.obstacle != NEEDS_HELM:
            return False
        inputs = filter(self._update.is_in_package, {*target.before.files, *target.after.files})
        return all(any(is_below(path, chart) for chart in charts) for path in inputs)

    def added_to(self, report: BuildReport) -> BuildReport:
        """Return the report of the other builds together with the findings of the renders."""
        package = self._update.package

        # A kustomization may well deploy an example.
        used = {path for target in report.checked for path in target.after.files}
        undeployed = {relative_path(path, package) for path in self._supporting_files - used}

        def is_judged_by_render(warning: MergeWarning) -> bool:
            if warning.check in RESOURCE_CHECKS and warning.resource and warning.file in undeployed:
                return True
            path = path_in(package, warning.file)
            return warning.check == TOO_LARGE and any(
                is_below(path, c) for c in self._judged_charts
            )

        kept = [warning for warning in report.warnings if not is_judged_by_render(warning)]
        new = _without_repeats(self._placed(self._warnings), kept)
        waivers = VerdictRules(waivers=self._policy.warning_rules)
        reasons = list(waivers.without_waived(self._placed(self._reasons)))
        # An Application that lacks some of its values stays among the skipped builds.
        names = {build.path for build in report.builds}
        return replace(
            report,
            warnings=[*kept, *apply_warning_rules(new, self._policy)],
            builds=sorted([*report.builds, *(b for b in self._builds if b.path not in names)]),
            notes=[*report.notes, *self._notes],
            review_reasons=[*report.review_reasons, *dict.fromkeys(reasons)],
            all_review_reasons=[*report.all_review_reasons, *reasons],
            renders=self._renders,
            chart_uses=self._uses_of,
            undeployed_files=undeployed,
            rendered_templates={relative_path(path, package) for path in self._judged_templates},
        )

    def _uses_of(self, folder: str) -> list[ChartUse]:
        if folder not in self._users:
            return []
        chart, known = self._users[folder]
        renders = [render for render in self._renders if render.chart == folder]
        uses = []
        for user in _with_distinct_names(known) or [default_user(folder)]:
            if render := next((r for r in renders if user in r.users), None):
                uses.append(ChartUse(user, render, render.is_private))
            else:
                uses.append(ChartUse(user, None, self._has_private_input(chart, [user])))
        return uses

    def _placed(self, findings: Iterable[MergeWarning]) -> list[MergeWarning]:
        package = self._update.package
        return [finding._replace(file=relative_path(finding.file, package)) for finding in findings]


def _with_distinct_names(users: Sequence[ChartUser]) -> list[ChartUser]:
    """One Application may have the chart in two sources, and a set may leave its names open."""
    distinct: dict[str, ChartUser] = {}
    for user in users:
        named, number = user, 1
        while named.build_name in distinct:
            number += 1
            named = user._replace(name=f"{user.name}+{number}")
        distinct[named.build_name] = named
    return list(distinct.values())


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


def _is_edited(chart: ChartCopy, original: ChartCopy) -> bool:
    """A downloaded dependency is no edit."""
    own = (name for name in chart.files if not name.endswith((".tgz", ".lock")))
    return any(chart.files[name] != original.files.get(name) for name in own)


def _missing_parts(old: ChartCopy, new: ChartCopy) -> list[str]:
    """Name what the render of the new chart lacks, apart from values."""
    parts = [f"the dependency `{name}`" for name in new.absent_dependencies]
    old_subcharts, new_subcharts = (
        {path: content for path, content in chart.files.items() if is_below(path, "charts")}
        for chart in (old, new)
    )
    if new_subcharts and new_subcharts == old_subcharts and old.dependencies != new.dependencies:
        parts.append("the new versions of its dependencies")
    # Helm reads only a chart's other files through `.Files`.
    reads_any = new.mentions(".Files")
    links = (path for path in new.links if reads_any or not path.endswith((".md", "LICENSE")))
    return parts + [f"the symlink `{path}`" for path in links]


def _supporting_files(old: ChartCopy, new: ChartCopy) -> Iterator[str]:
    for name in old.files.keys() | new.files.keys():
        if is_supporting_file(name) and {"templates", "crds"}.isdisjoint(name.split("/")):
            yield path_in(new.folder, name)


def _fully_rendered_templates(chart: ChartCopy) -> Iterator[str]:
    """Yield the templates that give the cluster what they gave us. A render has no test hooks."""
    for name, text in chart.templates.items():
        if not (chart.depends_on_cluster(name) or _TEST_HOOK.search(text)):
            yield path_in(chart.folder, name)


def _chart_name(chart: ChartCopy) -> str:
    return f"the chart `{chart.folder}`" if chart.folder else "the chart"


def _given_values(user: ChartUser) -> str:
    return f" for {user.title}" if user.kind else " with its default values"
