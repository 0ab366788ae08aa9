"""The checks of a build, as far as they hold for what Helm or Argo CD installs."""

import pytest

from pkgupdate.builds.charts.findings import render_reasons, render_warnings
from pkgupdate.builds.charts.render import Render
from pkgupdate.builds.charts.users import default_user
from pkgupdate.builds.resources import deployable_resources
from pkgupdate.merge.policy import Policy
from pkgupdate.package.checks.deployers import SyncPolicy
from pkgupdate.secrets.masks import NO_MASKS
from tests.builds.charts import renders
from tests.support.chart_renders import MAP

CLAIM = "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data, annotations: {%s}}\n"
LARGE = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: large}\ndata: {a: %s}\n" % (
    "x" * 270_000
)
SERVER_SIDE = SyncPolicy(options=("ServerSideApply=true",))
CASES = {
    "a removed claim": (CLAIM % "", "", None, ["destructive-removal"]),
    "a claim that Helm keeps": (CLAIM % "helm.sh/resource-policy: keep", "", None, []),
    "the same under Argo CD": (
        CLAIM % "helm.sh/resource-policy: keep",
        "",
        SyncPolicy(),
        ["destructive-removal"],
    ),
    "a large object under Helm": ("", LARGE, None, []),
    "a large object under Argo CD": ("", LARGE, SyncPolicy(), ["too-large-to-apply"]),
    "a large object, applied server-side": ("", LARGE, SERVER_SIDE, []),
}


def warnings_of(old, new, sync=None, *, is_private=False):
    before, after = (deployable_resources("web/templates/a.yaml", t.encode()) for t in (old, new))
    users = [default_user("web")._replace(sync=sync)]
    render = Render("web", "web", users, before, after, is_private, NO_MASKS, "web")
    return list(render_warnings(render, Policy(), before, lambda: None))


@pytest.mark.parametrize(("old", "new", "sync", "checks"), CASES.values(), ids=CASES)
def test_the_deployer_decides_about_a_warning(old, new, sync, checks):
    assert [warning.check for warning in warnings_of(old, new, sync)] == checks


def test_a_hint_advises_no_protection():
    [warning] = warnings_of(CLAIM % "", "")
    assert warning.hint == "Back up or migrate the data before pruning."


def test_a_private_render_names_only_the_template_and_the_kind():
    [warning] = warnings_of(CLAIM.replace("name: data", "name: harbour") % "", "", is_private=True)
    assert (warning.file, "harbour" in repr(warning)) == ("web/templates/a.yaml", False)
    assert "PersistentVolumeClaim" in warning.message


JOB = (
    "apiVersion: batch/v1\nkind: Job\nmetadata: {name: %s, annotations: {%s}}\n"
    "spec: {template: {spec: {containers: [{name: a, image: 'a:%s'}]}}}\n"
)


def render_of(old, new):
    before, after = (deployable_resources("web/templates/a.yaml", t.encode()) for t in (old, new))
    return Render("web", "web", [default_user("web")], before, after, False, NO_MASKS, "web")


@pytest.mark.parametrize(
    ("annotation", "later_name", "expected"),
    [
        pytest.param("", "a", ["immutable-field"], id="a fixed name"),
        pytest.param("", None, ["immutable-field"], id="no later render"),
        pytest.param("", "b", [], id="a new name each time"),
        pytest.param("helm.sh/hook: pre-upgrade", "a", [], id="a hook"),
    ],
)
def test_a_changed_job_is_refused_unless_each_upgrade_creates_it(annotation, later_name, expected):
    render = render_of(*(JOB % ("a", annotation, tag) for tag in "12"))
    later = render_of("", JOB % (later_name, "", "2")).after if later_name else None
    warnings = render_warnings(render, Policy(), render.before, lambda: later)
    assert [warning.check for warning in warnings] == expected


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [(CLAIM % "", "", ["undeployed"]), ("", "", []), (CLAIM % "", CLAIM % "a: b", [])],
)
def test_a_chart_that_no_longer_renders_anything_needs_a_review(old, new, expected):
    assert [
        reason.check for reason in render_reasons(render_of(old, new), lambda _: [])
    ] == expected


ONCE, TWICE = MAP % "a: x", MAP % "a: x\n  a: z"
REPEATS = {
    "under Flux": ("templates", ONCE, [renders.FLUX], True),
    "in a new resource": ("templates", "", [renders.FLUX], True),
    "under Argo CD": ("templates", ONCE, [renders.ARGO], False),
    "under both": ("templates", ONCE, [renders.ARGO, renders.FLUX], True),
    "it was repeated before": ("templates", TWICE.replace("z", "w"), [renders.FLUX], False),
    "Helm installs the file as it is": ("crds", ONCE, [renders.FLUX], False),
}


@pytest.mark.parametrize(("folder", "old", "users", "is_reported"), REPEATS.values(), ids=REPEATS)
def test_only_flux_refuses_a_newly_repeated_key(folder, old, users, is_reported):
    render = renders.render_of({f"{folder}/a.yaml": old}, {f"{folder}/a.yaml": TWICE}, *users)
    warnings = render_warnings(render, Policy(), render.before, lambda: None)
    assert any("repeats the key `a`" in warning.message for warning in warnings) is is_reported
