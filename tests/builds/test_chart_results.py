"""The results of renders among those of the other builds."""

import pytest

from pkgupdate.builds.chart_results import ChartResults
from pkgupdate.builds.deployers.argo import NEEDS_HELM
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.inputs import BuildInputs
from pkgupdate.builds.outcome import Build
from pkgupdate.builds.targets import Target
from pkgupdate.builds.usage import RepositoryFile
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


def target_with(*names, obstacle=NEEDS_HELM):
    files = {f"{PACKAGE}/{name}": RepositoryFile(b"") for name in names}
    inputs = BuildInputs("a.yaml#web@prod", files, obstacle=obstacle)
    return Target(inputs, inputs, is_outside=True)


@pytest.mark.parametrize(
    ("target", "charts", "is_unchecked", "expected"),
    [
        pytest.param(target_with("a/x", "b/x"), "ab", False, True, id="only rendered charts"),
        pytest.param(target_with("a/x", "b/x"), "a", False, False, id="a further source"),
        pytest.param(target_with("a/x"), "a", True, False, id="an incomplete render"),
        pytest.param(target_with("a/x", obstacle="a plugin"), "a", False, False, id="a plugin"),
        pytest.param(target_with(), "", False, False, id="no render"),
    ],
)
def test_renders_replace_the_build_of_an_application_only_if_they_show_all_of_it(
    target, charts, is_unchecked, expected
):
    results = ChartResults(team_files({}).update, Policy())
    results.checked_applications["a.yaml", "web"] = {f"{PACKAGE}/{name}" for name in charts}
    if is_unchecked:
        results.unchecked_applications["a.yaml", "web"] = "rendered without a part"
    assert results.replaces(target) is expected


@pytest.mark.parametrize(
    ("check", "file", "resource", "stays"),
    [
        ("immutable-field", "a/tests/x.yaml", "Service/x", False),
        ("broken-file", "a/tests/x.yaml", "Service/x", True),
        ("stale-override", "a/tests/x.yaml", "", True),
        ("immutable-field", "a/templates/x.yaml", "Service/x", True),
        ("dangling-reference", "a/templates/x.yaml", "batch/Job/x", True),
        ("too-large-to-apply", "a/templates/x.yaml", "ConfigMap/x", False),
        ("too-large-to-apply", "x.yaml", "ConfigMap/x", True),
    ],
)
def test_a_warning_about_a_file_stays_unless_the_render_refutes_it(check, file, resource, stays):
    results = ChartResults(team_files({}).update, Policy())
    results.judged_charts += [f"{PACKAGE}/a", f"{PACKAGE}/b"]
    results.judged_templates.add(f"{PACKAGE}/a/templates/x.yaml")
    results.supporting_files.add(f"{PACKAGE}/a/tests/x.yaml")
    warning = MergeWarning(check, file, resource, (), "")
    assert bool(results.added_to(BuildReport([warning])).warnings) is stays


def test_two_users_with_one_problem_give_one_warning():
    results = ChartResults(team_files({}).update, Policy())
    warning = MergeWarning("immutable-field", f"{PACKAGE}/a.yaml", "Service/x", (), "in prod")
    results.warnings += [warning, warning._replace(message="in test")]
    assert [w.message for w in results.added_to(BuildReport([])).warnings] == ["in prod"]
