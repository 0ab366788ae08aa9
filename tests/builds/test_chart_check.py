"""Which charts are rendered, and what a failure means. Whole updates are in `forked-charts/`."""

import pytest

from pkgupdate.builds.chart_check import ChartCheck
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.usage import no_private_files
from pkgupdate.merge.policy import Policy
from tests.support.chart_renders import MAP, METADATA, helm_on_path  # noqa: F401
from tests.support.team_files import helm_application, helm_release, team_files

KNOWN = {"r.yaml": helm_release("values: {a: 1}")}
PARTLY_KNOWN = {"r.yaml": helm_release("valuesFrom: [{kind: Secret, name: s}]")}
WORKS, FAILS = MAP % "a: x", '{{ fail "no" }}'
NEEDS_API = '{{ if not (.Capabilities.APIVersions.Has "example.org/v1") }}{{ fail "no" }}{{ end }}'
CASES = {
    "all values are known": (KNOWN, WORKS, FAILS, ["build-failed"], []),
    "a value is unknown": (PARTLY_KNOWN, WORKS, FAILS, [], ["chart-no-longer-renders"]),
    "no user is known": ({}, WORKS, FAILS, [], ["chart-no-longer-renders"]),
    "the cluster may have the API": (KNOWN, WORKS, NEEDS_API, [], ["chart-no-longer-renders"]),
    "the syntax is wrong": (KNOWN, WORKS, NEEDS_API + "{{ end }}", ["build-failed"], []),
    "it failed before": (KNOWN, FAILS, WORKS, [], ["chart-not-rendered"]),
    "it renders with some values": (PARTLY_KNOWN, WORKS, "", [], ["chart-partly-rendered"]),
}


def report_of(local, old, new, folder=""):
    versions = (METADATA | {"templates/a.yaml": text} for text in (old, new))
    files = team_files(local, *({folder + n: t for n, t in v.items()} for v in versions))
    check = ChartCheck(files, no_private_files, Policy(), is_enabled=True)
    check.run()
    return check.added_to(BuildReport([]))


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize(("local", "old", "new", "checks", "notes"), CASES.values(), ids=CASES)
def test_a_failure_is_a_warning_only_if_nothing_is_missing(local, old, new, checks, notes):
    report = report_of(local, old, new)
    assert [warning.check for warning in report.warnings] == checks
    assert [note.name.label for note in report.notes] == notes


@pytest.mark.usefixtures("helm_on_path")
def test_equal_values_are_rendered_once():
    other = {"prod/r.yaml": helm_release("values: {a: 2}")}
    report = report_of(KNOWN | {"lab/r.yaml": KNOWN["r.yaml"]} | other, WORKS, MAP % "a: z")
    assert [len(render.users) for render in report.renders] == [2, 1]
    assert [build.path for build in report.builds] == [
        "lab/r.yaml#web",
        "prod/r.yaml#web",
        "r.yaml#web",
    ]
    assert report.rendered_templates == {"templates/a.yaml"}


@pytest.mark.usefixtures("helm_on_path")
def test_a_chart_that_renders_nothing_any_more_needs_a_review():
    assert [reason.check for reason in report_of(KNOWN, WORKS, "").review_reasons] == ["undeployed"]


@pytest.mark.usefixtures("helm_on_path")
def test_a_refusal_that_only_the_cluster_may_explain_is_not_checked():
    assert [build.status for build in report_of(KNOWN, WORKS, NEEDS_API).builds] == ["skipped"]


@pytest.mark.usefixtures("helm_on_path")
def test_an_application_is_rendered_as_an_install():
    users = KNOWN | {"a.yaml": helm_application("{valuesObject: {a: 1}}")}
    report = report_of(users, WORKS, MAP % "a: is-{{ .Release.IsInstall }}")
    values = {render.user.kind: render.after[0].data["data"]["a"] for render in report.renders}
    assert values == {"HelmRelease": "is-false", "Application": "is-true"}


@pytest.mark.usefixtures("helm_on_path")
def test_an_install_in_place_of_an_upgrade_is_noted_and_keeps_the_search_for_words():
    refusal = '{{ if .Release.IsUpgrade }}{{ fail "no" }}{{ end }}\n'
    report = report_of(KNOWN, refusal + WORKS, refusal + MAP % "a: z")
    assert [note.name.label for note in report.notes] == ["chart-rendered-for-install"]
    assert report.rendered_templates == set()


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize(
    ("name", "checks"), [("{{ randAlpha 9 | lower }}", []), ("fixed", ["immutable-field"])]
)
def test_a_job_with_a_random_name_is_created_again(name, checks):
    job = (
        f"apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: migrate-{name}\n"
        "spec: {template: {spec: {containers: [{name: m, image: 'm:%d'}]}}}\n"
    )
    assert [warning.check for warning in report_of(KNOWN, job % 1, job % 2).warnings] == checks


def test_without_helm_a_note_says_so(monkeypatch):
    monkeypatch.setenv("PATH", "")
    report = report_of(KNOWN, WORKS, FAILS)
    assert (report.builds, report.rendered_templates) == ([], set())
    assert [note.endswith("helm is not on PATH") for note in report.notes] == [True]


def test_a_chart_that_only_comes_with_the_package_is_left_alone():
    report = report_of({}, WORKS, FAILS, folder="extras/chart/")
    assert (report.warnings, report.builds, report.notes) == ([], [], [])
