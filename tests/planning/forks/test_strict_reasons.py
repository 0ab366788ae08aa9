"""Which changed files of a forked chart keep their own reason under the strict verdict."""

import pytest

from pkgupdate.builds.findings import BuildReport
from pkgupdate.planning.forks.strict_reasons import judge_fork_strictly
from pkgupdate.planning.record import UpdateRecord
from pkgupdate.verdict.reasons import ReasonName, review_finding
from tests.package.support import tree
from tests.planning.stand_ins import deployment, render
from tests.support.memory_storage import plan_of

WEB, HELPER, OTHER = "templates/web.yaml", "templates/_helpers.tpl", "templates/other.yaml"
CHART = {
    WEB: "kind: Deployment\n",
    HELPER: '{{- define "name" }}web{{ end }}\n',
    OTHER: "kind: Service\n",
    "templates/job.yaml": "kind: Job\n",
}


def judged(reasons, files=CHART, builds=None):
    plan = plan_of()
    plan.found = UpdateRecord(review_reasons=tuple(reasons))
    judge_fork_strictly(plan, "", tree(files), tree(files), builds)
    return plan.review_reasons


def not_routine(file):
    return review_finding(ReasonName.NOT_ROUTINE, "its text changes", file)


@pytest.mark.parametrize(
    ("file", "template", "needs_review"),
    [
        pytest.param("README.md", "", False, id="documentation"),
        pytest.param("ci/a.yaml", "", False, id="values for upstream's CI"),
        pytest.param("values.yaml", "", True, id="the values"),
        pytest.param("templates/tests/a.yaml", "", True, id="a test that Helm renders"),
        pytest.param("ci/a.yaml", 'data:\n  a: {{ .Files.Get "ci/a.yaml" }}', True, id="read"),
        pytest.param("README.md", '{{ .Files.Glob "*.md" }}', True, id="read by a pattern"),
        pytest.param(
            "ci/a.yaml", '{{ .Files.Get "files/a" }}', False, id="a different one is read"
        ),
        pytest.param(
            "ci/a.yaml", 'team: "ci"\na: {{ .Files.Get "files/a" }}', False, id="a mere mention"
        ),
    ],
)
def test_a_supporting_file_counts_only_if_a_template_reads_it(file, template, needs_review):
    assert bool(judged([not_routine(file)], CHART | {OTHER: template})) is needs_review


def test_an_example_in_the_documentation_reads_nothing():
    files = CHART | {"README.md": '{{ .Files.Get "ci/a.yaml" }}'}
    assert judged([not_routine("ci/a.yaml")], files) == []


def test_other_reasons_about_a_supporting_file_stay():
    other = review_finding(ReasonName.NOT_CHECKED, "it is too large", "README.md")
    assert judged([not_routine("README.md"), other]) == [other]


@pytest.mark.parametrize(
    ("file", "hidden", "other_text", "needs_review"),
    [
        pytest.param(WEB, [], "", False, id="a template that is shown"),
        pytest.param(WEB, [WEB], "", True, id="a template that is hidden"),
        pytest.param(WEB, [OTHER], "", False, id="an unrelated one is hidden"),
        pytest.param(
            WEB,
            [OTHER, "templates/job.yaml"],
            '{{ include (print $.Template.BasePath "/web.yaml") . }}',
            True,
            id="a hidden one includes it",
        ),
        pytest.param(HELPER, [], "", False, id="a helper, and all are shown"),
        pytest.param(HELPER, [OTHER], "", True, id="a helper that a hidden one may use"),
    ],
)
def test_a_template_is_left_to_renders_that_show_all_its_effects(
    file, hidden, other_text, needs_review
):
    builds = BuildReport([], rendered_templates=CHART.keys() - hidden)
    assert bool(judged([not_routine(file)], CHART | {OTHER: other_text}, builds)) is needs_review


def builds_that_change_the_output():
    changed = render(deployment("web:1"), deployment("web:1") + "  paused: true\n")
    return BuildReport([], renders=[changed], rendered_templates=set(CHART))


def test_the_change_in_the_output_replaces_that_in_the_template():
    [reason] = judged([not_routine(WEB)], builds=builds_that_change_the_output())
    assert (reason.file, reason.resource) == (WEB, "apps/Deployment/web")


def test_a_changed_value_is_not_reported_again_for_its_output():
    reasons = [not_routine("values.yaml")]
    assert judged(reasons, builds=builds_that_change_the_output()) == reasons


@pytest.mark.parametrize(
    ("file", "field", "needs_review"),
    [
        ("Chart.yaml", "version", False),
        ("Chart.yaml", "description", False),
        ("Chart.yaml", "kubeVersion", True),
        ("values.yaml", "version", True),
    ],
)
def test_what_only_describes_the_chart_is_routine(file, field, needs_review):
    assert bool(judged([not_routine(file)._replace(path=(field,))])) is needs_review
