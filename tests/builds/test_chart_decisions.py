"""What follows from Helm's answers. `test_chart_check.py` has Helm's real ones."""

import os
import threading

import pytest

from pkgupdate.builds import chart_check
from pkgupdate.builds.chart_check import ChartCheck
from pkgupdate.builds.charts import render as chart_render
from pkgupdate.builds.charts.render import KUBE_VERSION, Renderer, RenderFailure, Version
from pkgupdate.builds.charts.users import Release
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.builds.usage import no_private_files
from pkgupdate.merge.policy import Policy
from tests.support.chart_renders import MAP, METADATA, chart_copy, scripted_helm  # noqa: F401
from tests.support.deployers import resource
from tests.support.team_files import (
    PACKAGE,
    helm_application,
    helm_release,
    reader_of_files,
    team_files,
)

pytestmark = pytest.mark.usefixtures("scripted_helm")

KNOWN = {"r.yaml": helm_release("values: {a: 1}")}
TWO_RELEASES = KNOWN | {
    "s.yaml": helm_release("values: {a: 2}").replace("name: web", "name: other")
}
PARTLY_KNOWN = {"r.yaml": helm_release("valuesFrom: [{kind: Secret, name: s}]")}
OLD, NEW = MAP % "a: old", MAP % "a: new"
SYNTAX = "# fails: Error: parse error at (web/templates/a.yaml:1): unexpected EOF\n"
REFUSAL = "# fails: Error: execution error at (web/templates/a.yaml:1): no\n"
HELPER = '# {{ define "web.name" }}\n'
NO_HELPER = '# fails: Error: template: no template "web.name" associated with template "gotpl"\n'
WITH_DEPENDENCY = {"Chart.yaml": METADATA["Chart.yaml"] + "dependencies: [{name: common}]\n"}
ASKS_CLUSTER = "# {{ .Capabilities.KubeVersion }}\n"


def chart(template, folder="", **others):
    files = METADATA | {"templates/a.yaml": template} | others
    return {folder + name: text for name, text in files.items()}


def check(local, old, new, find_private=no_private_files, is_enabled=True, progress=None):
    old, new = (chart(side) if isinstance(side, str) else side for side in (old, new))
    checked = ChartCheck(team_files(local, old, new), find_private, Policy(), is_enabled=is_enabled)
    checked.run(progress)
    return checked


def outcome(checked):
    results = checked.results
    notes = [note.name.label.removeprefix("chart-") for note in results.notes]
    return [build.status for build in results.builds], notes


FAILURES = {
    "a mistake": (KNOWN, OLD, SYNTAX, ["failed"], []),
    "a mistake beside a question": (KNOWN, OLD, SYNTAX + ASKS_CLUSTER, ["failed"], []),
    "a refusal": (KNOWN, OLD, REFUSAL, ["failed"], []),
    "a refusal that the cluster may lift": (
        KNOWN,
        OLD,
        REFUSAL + ASKS_CLUSTER,
        ["skipped"],
        ["no-longer-renders"],
    ),
    "a newer Kubernetes": (
        KNOWN,
        OLD,
        "# fails: Error: chart requires kubeVersion: >=2",
        ["skipped"],
        ["no-longer-renders"],
    ),
    "no answer": (KNOWN, OLD, "# fails: killed", ["skipped"], ["not-rendered"]),
    "no answer before": (KNOWN, "# fails: killed", NEW, ["skipped"], ["not-rendered"]),
    "an unknown value may lift a refusal": (
        PARTLY_KNOWN,
        OLD,
        REFUSAL,
        ["skipped"],
        ["no-longer-renders"],
    ),
    "no value fixes a mistake": (PARTLY_KNOWN, OLD, SYNTAX, ["skipped"], ["no-longer-renders"]),
    "no value supplies a helper": ({}, OLD + HELPER, NO_HELPER, ["skipped"], ["no-longer-renders"]),
    "no value supplies a new helper": ({}, OLD, NO_HELPER, ["skipped"], ["no-longer-renders"]),
    "a download may supply a new helper": (
        KNOWN,
        OLD,
        chart(NO_HELPER, **WITH_DEPENDENCY),
        [],
        ["no-longer-renders"],
    ),
    "a download lifts no refusal": (
        KNOWN,
        OLD,
        chart(REFUSAL, **WITH_DEPENDENCY),
        ["skipped"],
        ["no-longer-renders"],
    ),
    "a new mistake in a chart that needs values": (
        {},
        REFUSAL,
        SYNTAX,
        ["skipped"],
        ["no-longer-renders"],
    ),
    "an earlier failure": (KNOWN, SYNTAX, NEW, [], ["not-rendered"]),
    "a lasting failure": (KNOWN, REFUSAL, REFUSAL + NEW, ["broken"], ["not-rendered"]),
    "the same without all values": ({}, REFUSAL, REFUSAL + NEW, [], ["not-rendered"]),
    "no failure": (KNOWN, OLD, NEW, ["changed"], []),
    "only a comment changes": (KNOWN, OLD, f"{OLD}---\n# note\n", ["unchanged"], []),
    "no user": ({}, OLD, NEW, ["changed"], ["partly-rendered"]),
}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("local", "old", "new", "builds", "notes"), FAILURES.values(), ids=FAILURES
)
def test_a_build_fails_only_if_nothing_else_can_explain_it(local, old, new, builds, notes):
    assert outcome(check(local, old, new)) == (builds, notes)


@pytest.mark.parametrize(("local", "lacking"), [(PARTLY_KNOWN, "Secret `s`"), ({}, "your values")])
def test_the_note_on_a_failure_names_what_the_render_lacked(local, lacking):
    [note] = check(local, OLD, SYNTAX).results.notes
    assert note.endswith(f"Check whether it does with {lacking}")


@pytest.mark.parametrize(
    ("local", "old", "new"),
    [
        pytest.param(KNOWN, chart(OLD), chart(OLD), id="nothing changes"),
        pytest.param(KNOWN, {"a.yaml": OLD}, chart(NEW), id="a new chart"),
        pytest.param(KNOWN, chart(OLD), {"a.yaml": NEW}, id="a removed chart"),
        pytest.param({}, chart(OLD, "helm/"), chart(NEW, "helm/"), id="an unused chart"),
    ],
)
def test_some_charts_are_not_rendered(local, old, new):
    assert outcome(check(local, old, new)) == ([], [])


@pytest.mark.parametrize(
    "local",
    [
        pytest.param({"r.yaml": helm_release("", f"./{PACKAGE}/helm")}, id="a release"),
        pytest.param({"helmfile.yaml": f"chart: ./{PACKAGE}/helm"}, id="an unread user"),
        pytest.param({f"{PACKAGE}/helm/Kptfile": "kind: Kptfile"}, id="a Kptfile"),
    ],
)
def test_a_chart_in_a_subfolder_is_rendered_if_something_shows_its_use(local):
    shown = []
    checked = check(local, chart(OLD, "helm/"), chart(NEW, "helm/"), progress=shown.append)
    assert (outcome(checked)[0], shown) == (["changed"], [f"chart {PACKAGE}/helm"])


def test_a_chart_is_rendered_if_only_a_values_file_of_its_user_changes():
    local = {"app.yaml": helm_application("{valueFiles: [../prod/v.yaml]}", f"{PACKAGE}/helm")}
    old, new = (chart(OLD, "helm/") | {"prod/v.yaml": f"a: {n}"} for n in "12")
    assert outcome(check(local, old, new)) == (["unchanged"], [])


def test_nothing_is_rendered_with_builds_off_or_after_the_time_limit(monkeypatch):
    [off] = check(KNOWN, OLD, NEW, is_enabled=False).results.notes
    monkeypatch.setattr(chart_check, "SECONDS_IN_TOTAL", -1)
    [late] = check(KNOWN, OLD, NEW).results.builds
    assert off.endswith("`build` is off")
    assert late.status == "skipped" and late.message.endswith("seconds for all renders is reached")


@pytest.mark.parametrize(
    ("local", "is_judged"), [(KNOWN, True), (PARTLY_KNOWN, False), ({}, False)]
)
def test_a_render_speaks_for_the_templates_only_with_all_values(local, is_judged):
    assert check(local, OLD, NEW).results.judged_charts == [PACKAGE] * is_judged


def test_a_chart_is_not_judged_if_it_fails_for_one_of_its_users():
    local = KNOWN | {"app.yaml": helm_application("{}")}
    checked = check(local, OLD, NEW + SYNTAX.replace("fails", "fails --is-upgrade"))
    assert (outcome(checked)[0], checked.results.judged_charts) == (["failed", "changed"], [])


def test_only_documentation_and_tests_count_as_undeployed():
    others = {"README.md": "", "values.yaml": "", "templates/tests/a.yaml": "", "ci/a.yaml": ""}
    results = check(KNOWN, chart(OLD, **others), chart(NEW, **others)).results
    assert results.supporting_files == {f"{PACKAGE}/README.md", f"{PACKAGE}/ci/a.yaml"}


@pytest.mark.parametrize(
    ("helm", "old", "cause"),
    [
        ("{}", OLD, None),
        ("{}", SYNTAX, "its chart did not render before the update"),
        ("{valueFiles: [/absent.yaml]}", OLD, "rendered without `/absent.yaml`"),
    ],
)
def test_an_application_is_checked_only_by_a_complete_render(helm, old, cause):
    results = check({"app.yaml": helm_application(helm)}, old, NEW).results
    assert results.unchecked_applications.get(("app.yaml", "web")) == cause
    assert (("app.yaml", "web") in results.checked_applications) == (cause is None)


@pytest.mark.parametrize("private", ["r.yaml", f"{PACKAGE}/templates/a.yaml"])
def test_the_error_of_a_chart_with_a_private_input_is_not_shown(private):
    checked = check(KNOWN, OLD, SYNTAX, lambda paths: set(paths) & {private})
    [warning] = checked.results.warnings
    assert warning.message.endswith("is not shown, since an input is private")
    assert [use.is_private for use in checked.added_to(BuildReport([])).chart_uses(PACKAGE)] == [
        True
    ]


@pytest.mark.parametrize(("local", "name"), [(KNOWN, "r.yaml#web"), ({}, PACKAGE)])
def test_each_use_of_a_chart_has_its_render(local, name):
    report = check(local, OLD, NEW).added_to(BuildReport([]))
    [use] = report.chart_uses(PACKAGE)
    assert (use.user.build_name, use.render.name, use.is_private) == (name, name, False)
    assert report.chart_uses("elsewhere") == []


def results_of_merge(original, local, merged):
    """Each side is the text of the chart's only template."""
    readers = (team_files(KNOWN, chart(text)).update.after for text in (original, local, merged))
    files = team_files(KNOWN, chart(original), chart(merged))
    update = files.update._replace(
        **dict(zip(("original", "before", "after"), readers, strict=True))
    )
    checked = ChartCheck(
        TeamFiles(update, files.paths, list), no_private_files, Policy(), is_enabled=True
    )
    checked.run()
    return checked.results


JOB = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: web}\nspec: {backoffLimit: 1}\n"


@pytest.mark.parametrize(
    ("local", "expected"),
    [
        pytest.param(f"{OLD}---\n{JOB}", [], id="no edit"),
        pytest.param(f"{OLD}---\n{JOB}status: {{}}", ["batch/Job/default/web"], id="an edit of it"),
        pytest.param(f"{MAP % 'a: own'}---\n{JOB}", [], id="an edit beside it"),
    ],
)
def test_a_resource_that_leaves_the_render_needs_a_review_if_it_was_edited(local, expected):
    reasons = results_of_merge(f"{OLD}---\n{JOB}", local, NEW).reasons
    assert [reason.resource for reason in reasons] == expected


HOOK = NEW.replace("data:\n  a", "  annotations: {helm.sh/hook: pre-install}\ndata:\n  a")


@pytest.mark.parametrize(
    ("old", "new", "is_reported"),
    [
        pytest.param(JOB, NEW, True, id="upstream adds it too"),
        pytest.param(OLD, NEW, False, id="it was there twice"),
        pytest.param("", HOOK, False, id="a hook"),
    ],
)
@pytest.mark.parametrize("own", ["0", "z"], ids=["yours is first", "yours is last"])
def test_a_resource_that_is_now_rendered_twice_is_reported(own, old, new, is_reported):
    template = {f"templates/{own}.yaml": MAP % "a: own"}
    warnings = check(KNOWN, chart(old) | template, chart(new) | template).results.warnings
    assert [warning.check for warning in warnings] == ["possible-duplicate"] * is_reported


def pod_with(*flags):
    container = {"name": "web", "image": "web:1", "args": ["--port=80", *flags]}
    return resource("v1", "Pod", {"containers": [container]})


@pytest.mark.parametrize(
    ("original", "local", "merged", "is_reported"),
    [
        pytest.param([], ["--wait=5m"], ["--wait=5m", "--wait=9s"], True, id="upstream's wins"),
        pytest.param([], ["--wait=5m"], ["--wait=9s", "--wait=5m"], False, id="yours wins"),
        pytest.param(
            [], ["--to=a"], ["--to=a", "--to=b", "--to=c"], False, id="upstream repeats it"
        ),
        pytest.param(
            ["--to=a"], ["--to=b"], ["--to=b", "--to=c"], False, id="upstream adds a second"
        ),
    ],
)
def test_a_flag_that_both_sides_add_is_no_repeatable_flag(original, local, merged, is_reported):
    results = results_of_merge(*(pod_with(*flags) for flags in (original, local, merged)))
    assert ("stale-override" in [warning.check for warning in results.warnings]) == is_reported


RELEASE = Release("web", "shop", {})


def renderer(old, new, release=RELEASE, **others):
    charts = (chart_copy({"templates/a.yaml": text} | others) for text in (old, new))
    return Renderer(*(Version(copy, release) for copy in charts))


@pytest.mark.parametrize(
    ("fields", "files", "flag", "is_given"),
    [
        ({}, {}, "--is-upgrade", True),
        ({"is_upgrade": False}, {}, "--is-upgrade", False),
        ({}, {}, f"--kube-version={KUBE_VERSION}", True),
        ({"kube_version": "1.30"}, {}, "--kube-version=1.30", True),
        ({"integers": ("a=1",)}, {}, "--set=a=1", True),
        ({}, {"values.schema.json": "{}"}, "values.schema.json", True),
        ({"checks_schema": False}, {"values.schema.json": "{}"}, "values.schema.json", False),
        ({}, {"values.schema.json": '{"$ref": "b.json"}'}, "values.schema.json", False),
    ],
)
def test_helm_gets_the_flags_of_the_release(fields, files, flag, is_given, request):
    renderer(OLD, OLD, RELEASE._replace(**fields), **files).compare()
    assert {flag in run for run in request.getfixturevalue("scripted_helm")} == {is_given}


NO_UPGRADE = REFUSAL.replace("fails", "fails --is-upgrade")
ASKS_UPGRADE = "# {{ .Release.IsUpgrade }}\n"


def test_a_chart_that_always_refused_an_upgrade_is_rendered_as_an_install():
    refuses = NO_UPGRADE + ASKS_UPGRADE
    rendering = renderer(OLD + refuses, NEW + refuses, **{"templates/b.yaml": ""})
    [old], [new], _ = rendering.compare()
    assert (old.data["data"], new.data["data"]) == ({"a": "old"}, {"a": "new"})
    assert rendering.lacks_upgrade


@pytest.mark.parametrize(
    ("old", "new"),
    [
        pytest.param(OLD + ASKS_UPGRADE, NO_UPGRADE, id="only the new version refuses"),
        pytest.param(NO_UPGRADE, NEW, id="no template asks"),
    ],
)
def test_any_other_failure_of_an_upgrade_stands(old, new):
    with pytest.raises(RenderFailure):
        renderer(old, new).compare()


@pytest.mark.parametrize(
    ("is_upgrade", "name"), [(True, "job-2"), (False, "job-.Release.Revision")]
)
def test_only_an_upgrade_has_a_later_revision(is_upgrade, name):
    template = OLD.replace("name: web", "name: job-.Release.Revision")
    release = RELEASE._replace(is_upgrade=is_upgrade)
    [later] = renderer(template, template, release).of_next_revision()
    assert later.name == name


@pytest.mark.parametrize(
    ("kind", "metadata", "expected"),
    [
        ("ConfigMap", "\n  name: web", "shop"),
        ("ConfigMap", "{name: web}", "shop"),
        ("ConfigMap", "\n  name: web\n  namespace: ''", "shop"),
        ("ConfigMap", "{name: web, namespace: own}", "own"),
        ("Namespace", "{name: web}", ""),
    ],
)
def test_a_resource_gets_the_namespace_of_the_release(kind, metadata, expected):
    template = f"apiVersion: v1\nkind: {kind}\nmetadata: {metadata}\n"
    [resource], _, _ = renderer(template, template).compare()
    assert (resource.name, resource.namespace) == ("web", expected)
    assert resource.text.count("namespace:") == bool(expected)


@pytest.mark.parametrize(
    "old",
    [
        pytest.param(chart(REFUSAL + ASKS_CLUSTER), id="the cluster"),
        pytest.param(chart(REFUSAL, **WITH_DEPENDENCY), id="a dependency"),
        pytest.param(chart("# fails: Error: chart requires kubeVersion: >=2\n"), id="Kubernetes"),
    ],
)
def test_a_chart_that_never_rendered_is_not_broken_if_the_render_lacks_something(old):
    new = old | {"templates/b.yaml": NEW}
    assert outcome(check(KNOWN, old, new)) == ([], ["not-rendered"])


def test_a_render_without_a_dependency_speaks_for_no_template():
    checked = check(KNOWN, chart(OLD, **WITH_DEPENDENCY), chart(NEW, **WITH_DEPENDENCY))
    assert checked.added_to(BuildReport([])).rendered_templates == set()


@pytest.mark.parametrize("error", [SYNTAX, REFUSAL], ids=["a mistake", "a refusal"])
def test_a_failure_is_certain_if_stand_ins_make_up_for_all_unknown_values(error):
    local = {"r.yaml": helm_release("valuesFrom: [{kind: Secret, name: s, targetPath: key}]")}
    assert outcome(check(local, OLD, error)) == (["failed"], [])


@pytest.mark.parametrize(
    ("merged", "knows_upstream", "expected"),
    [
        pytest.param(OLD, True, ["stale-override"], id="the default returns"),
        pytest.param(MAP % "a: own\n  b: new", True, [], id="the edit stays"),
        pytest.param(OLD, False, [], id="upstream's new version is unknown"),
    ],
)
def test_a_lost_edit_is_found_with_upstreams_own_renders(merged, knows_upstream, expected):
    files = team_files(KNOWN, chart(MAP % "a: own"), chart(merged))
    shipped = team_files(KNOWN, chart(OLD)).update.after
    update = files.update._replace(original=shipped, upstream=shipped if knows_upstream else None)
    checked = ChartCheck(
        TeamFiles(update, files.paths, list), no_private_files, Policy(), is_enabled=True
    )
    checked.run()
    assert [warning.check for warning in checked.results.warnings] == expected


CRD = (
    "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
    "metadata:\n  name: routes.example.org\nspec: {versions: [%s]}\n"
)
OLD_CRD, NEW_CRD = CRD % "{name: v1}", CRD % "{name: v1}, {name: v2}"


@pytest.mark.parametrize(
    ("local", "deployed", "expected"),
    [
        pytest.param({}, set(), ["crd-not-upgraded"], id="nothing else applies it"),
        pytest.param({}, {f"{PACKAGE}/crds/a.yaml"}, [], id="an overlay lists the file"),
        pytest.param({"infra/crd.yaml": NEW_CRD}, set(), [], id="the team has a copy"),
    ],
)
def test_a_changed_crd_may_be_deployed_apart_from_the_chart(local, deployed, expected):
    old, new = (chart(OLD) | {"crds/a.yaml": crd} for crd in (OLD_CRD, NEW_CRD))
    files = team_files(KNOWN | local, old, new)
    checked = ChartCheck(files, no_private_files, Policy(), is_enabled=True)
    checked.run(deployed_files=lambda: deployed)
    assert [warning.check for warning in checked.results.warnings] == expected


def test_a_failure_is_not_certain_if_a_whole_secret_is_unknown_too():
    sources = "{kind: Secret, name: s, targetPath: key}, {kind: Secret, name: whole}"
    local = {"r.yaml": helm_release(f"valuesFrom: [{sources}]")}
    assert outcome(check(local, OLD, REFUSAL)) == (["skipped"], ["no-longer-renders"])


@pytest.mark.parametrize(("function", "count"), [("quote", 2), ("randAlpha", 3), ("unknown", 3)])
def test_only_a_chart_that_may_vary_is_rendered_again(function, count, request):
    check({}, OLD, f"{NEW}# {{{{ {function} 5 }}}}\n")
    assert len(request.getfixturevalue("scripted_helm")) == count


def test_the_renders_of_all_releases_run_side_by_side(monkeypatch):
    all_running, run = threading.Barrier(4), chart_render.run

    def run_together(*arguments):
        all_running.wait(timeout=30)
        return run(*arguments)

    monkeypatch.setattr(chart_render, "run", run_together)
    monkeypatch.setattr(os, "cpu_count", lambda: 4)
    checked = check(TWO_RELEASES, OLD, OLD + "\n")
    assert outcome(checked) == (["unchanged", "unchanged"], [])


@pytest.mark.parametrize(
    ("edited", "count"),
    [
        pytest.param("metadata: # kpt-merge: /web", 2, id="the comment of get"),
        pytest.param("metadata: # {{ .Values.a }}", 3, id="any other comment"),
    ],
)
def test_upstreams_own_chart_is_rendered_only_for_an_edited_fork(edited, count, request):
    files = team_files({}, chart(OLD), chart(NEW))
    before = reader_of_files(chart(OLD.replace("metadata:", edited), f"{PACKAGE}/"))
    files = TeamFiles(files.update._replace(before=before), files.paths, list)
    ChartCheck(files, no_private_files, Policy(), is_enabled=True).run()
    assert len(request.getfixturevalue("scripted_helm")) == count


def test_one_question_finds_the_private_inputs_of_all_releases():
    questions = []

    def find_private(paths):
        questions.append(paths)
        return set(paths) & {"s.yaml"}

    checked = check(TWO_RELEASES, OLD, NEW, find_private)
    privacy = {render.user.file: render.is_private for render in checked.results.renders}
    assert (privacy, len(questions)) == ({"r.yaml": False, "s.yaml": True}, 1)
