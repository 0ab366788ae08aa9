"""The results of renders among those of the other builds."""

import pytest

from pkgupdate.builds.chart_results import ChartResults
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.gitops_argo import NEEDS_HELM
from pkgupdate.builds.outcome import Build
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.warnings import MergeWarning
from tests.support.team_files import PACKAGE, team_files


def test_an_incomplete_render_leaves_its_application_skipped_with_the_true_cause():
    results = ChartResults(team_files({}).update, Policy())
    results.builds.append(Build("a.yaml#web@prod", "unchanged"))
    results.unchecked_applications["a.yaml", "web"] = "rendered without a part"
    skipped = (Build(name, "skipped", NEEDS_HELM) for name in ("a.yaml#web@prod", "b.yaml#web"))
    report = results.added_to(BuildReport([], list(map(results.with_true_cause, skipped))))
    assert [build.result for build in report.builds] == [
        "skipped (rendered without a part)",
        f"skipped ({NEEDS_HELM})",
    ]


@pytest.mark.parametrize(
    ("is_judged", "is_in_render", "stays"),
    [(True, False, False), (True, True, True), (False, False, True)],
)
def test_a_complete_render_decides_whether_a_job_is_edited(is_judged, is_in_render, stays):
    results, template = ChartResults(team_files({}).update, Policy()), f"{PACKAGE}/templates/a.yaml"
    of_file = MergeWarning("immutable-field", "templates/a.yaml", "batch/Job/{{ .x }}", (), "")
    if is_judged:
        results.judged_templates.add(template)
    if is_in_render:
        results.warnings.append(of_file._replace(file=template, resource="batch/Job/shop/a"))
    assert results.added_to(BuildReport([of_file])).warnings == ([of_file] if stays else [])
