"""The checks of a build, as far as they hold for what Helm or Argo CD installs."""

import pytest

from pkgupdate.builds.chart_findings import render_warnings
from pkgupdate.builds.chart_render import Render
from pkgupdate.builds.chart_users import default_user
from pkgupdate.builds.resources import deployable_resources
from pkgupdate.merge.policy import Policy
from pkgupdate.package.checks.deployers import SyncPolicy
from pkgupdate.secrets.masks import NO_MASKS

CLAIM = "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data, annotations: {%s}}\n"
LARGE = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: large}\ndata: {a: %s}\n" % (
    "x" * 270_000
)
SERVER_SIDE = SyncPolicy(options=("ServerSideApply=true",))
CASES = {
    "a removed claim": (CLAIM % "", "", None, ["destructive-removal"]),
    "a claim that Helm keeps": (CLAIM % "helm.sh/resource-policy: keep", "", None, []),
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
