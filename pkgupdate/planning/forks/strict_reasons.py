"""Decide which changes to a forked chart's files are routine under the strict verdict.

the changed file                                       is judged
documentation, a test, or values for upstream's CI     not at all, unless something reads it
a template that the renders show whole                 by what changes in the output
a helper, if the renders show every template whole     the same
`Chart.yaml`, in its number and description            not at all
any other, such as `values.yaml` or a CRD              by its own changes
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from pkgupdate.builds.charts.findings import comparison_of, shown_finding
from pkgupdate.builds.charts.paths import is_resource_template, is_template, is_template_or_crd
from pkgupdate.builds.charts.rendered_chart import is_supporting_file
from pkgupdate.builds.review_reasons import strict_reasons
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.files import relative_path
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.regex import regex
from pkgupdate.verdict.reasons import ReasonName

if TYPE_CHECKING:
    from pkgupdate.builds.findings import BuildReport
    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.plan import Plan

_STRICT: Final = (ReasonName.NOT_ROUTINE, ReasonName.STRUCTURAL_CHANGE)
_REACHES_OTHER_TEMPLATES: Final = regex(
    r"\{\{-?\s*define\b|\b(?:set|unset|merge\w*|mustMerge\w*)\s"
)
_DESCRIPTION: Final = frozenset(
    {"version", "description", "home", "icon", "keywords", "maintainers", "sources"}
)
_INCLUDES_FILE: Final = "Template.BasePath"


def judge_fork_strictly(
    plan: Plan, folder: str, before: Tree, after: Tree, builds: BuildReport | None
) -> None:
    """Correct the reasons of a plan whose package, in a folder of its repository, is a chart."""
    files = {reason.file for reason in plan.review_reasons if reason.check in _STRICT}
    if not files:
        return
    templates = _templates(before) | _templates(after)
    built: set[str] = set()
    if builds:
        for target in builds.checked:
            built.update(target.after.files)
    unbuilt = (path for path in files if path_in(folder, path) not in built)
    unread = {path for path in unbuilt if _is_unread(path, templates)}
    shown = {path for path in files if builds and _is_shown(path, templates, after, builds)}
    settled = unread | shown

    def is_settled(reason: MergeWarning) -> bool:
        return reason.check in _STRICT and (reason.file in settled or _only_describes_chart(reason))

    reasons = [reason for reason in plan.review_reasons if not is_settled(reason)]
    if builds and shown:
        of_output = plan.verdict_rules.without_waived(_reasons_of_output(plan, builds))
        reasons += (reason for reason in dict.fromkeys(of_output) if reason not in reasons)
    plan.found = replace(plan.found, review_reasons=tuple(reasons))


def _only_describes_chart(reason: MergeWarning) -> bool:
    """Upstream's release gives the size of the step, whatever number the chart has."""
    return reason.file == CHART_FILE and bool(reason.path) and reason.path[0] in _DESCRIPTION


def _templates(chart: Tree) -> dict[str, str]:
    paths = (p for p, entry in chart.entries.items() if is_template(p) and entry.kind.is_file)
    return {path: decode_lenient(chart.read(path)) for path in paths}


def _is_unread(path: str, templates: dict[str, str]) -> bool:
    """A template may read any file of its chart, as in `.Files.Glob "examples/*"`."""
    if not is_supporting_file(path) or is_template_or_crd(path):
        return False
    lines = (line for text in templates.values() if ".Files" in text for line in plain_lines(text))
    top = path.partition("/")[0]
    return not any(".Files" in line and (f'"{top}' in line or '"*' in line) for line in lines)


def _is_shown(path: str, templates: dict[str, str], after: Tree, builds: BuildReport) -> bool:
    """Return whether the renders show everything that a change of a template can do."""
    if path not in builds.rendered_templates:
        return False
    deployed = filter(is_resource_template, after.entries)
    hidden = [name for name in deployed if name not in builds.rendered_templates]
    is_included = any(_INCLUDES_FILE in templates.get(name, "") for name in hidden)
    may_reach_others = is_included or _REACHES_OTHER_TEMPLATES.search(templates.get(path, ""))
    return not (hidden and may_reach_others)


def _reasons_of_output(plan: Plan, builds: BuildReport) -> Iterator[MergeWarning]:
    steps = (*plan.record.version_steps(), *plan.packages[0].program_steps)
    known: Sequence[MergeWarning] = builds.all_review_reasons
    for render in builds.renders:
        for finding in strict_reasons(comparison_of(render), known, steps):
            shown = shown_finding(finding, render)
            yield shown._replace(file=relative_path(shown.file, render.package))
