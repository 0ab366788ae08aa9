"""The results of renders among those of the other builds."""

from pkgupdate.builds.chart_results import ChartResults
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.gitops_argo import NEEDS_HELM
from pkgupdate.builds.outcome import Build
from pkgupdate.merge.policy import Policy
from tests.support.team_files import team_files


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
