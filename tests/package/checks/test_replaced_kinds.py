"""An update stops if one side replaced a resource that the other side had decided about."""

import pytest

from pkgupdate.merge.policy import Policy, Target
from tests.package.support import collisions, merge, resource

APP = {"app.yaml": resource("app", "", kind="ServiceAccount")}
CONFIG = APP | {"config.yaml": resource("web")}
SECRET = APP | {"secret.yaml": resource("web", "stringData:\n  B: b\n", kind="Secret")}
NEW_KEY = APP | {"config.yaml": resource("web") + "  C: c\n"}
NEW_LABEL = APP | {"config.yaml": resource("web", '  labels: {v: x}\ndata:\n  A: "1"\n')}
UNRELATED = APP | {"role.yaml": resource("web", "rules: []\n", kind="Role")}


def warnings(*sides, policy=None):
    return [(warning.check, warning.resource) for warning in merge(*sides, policy).warnings]


@pytest.mark.parametrize(
    ("upstream", "local", "check"),
    [
        pytest.param(SECRET, APP, "deleted-returns", id="you deleted it"),
        pytest.param(APP, SECRET, "possible-rename", id="upstream removed it"),
        pytest.param(NEW_KEY, SECRET, "possible-rename", id="upstream changed it"),
        pytest.param(SECRET, NEW_KEY, "possible-rename", id="you changed it"),
        pytest.param(NEW_LABEL, SECRET, None, id="upstream changed its metadata"),
        pytest.param(SECRET, CONFIG, None, id="you left it alone"),
        pytest.param(SECRET, SECRET, None, id="both replaced it"),
        pytest.param(UNRELATED, APP, None, id="an unrelated kind"),
    ],
)
def test_what_the_other_side_did_decides(upstream, local, check):
    assert warnings(CONFIG, upstream, local) == ([(check, "Secret/web")] if check else [])


def test_your_edit_of_the_metadata_still_collides():
    assert collisions(merge(CONFIG, SECRET, NEW_LABEL))


@pytest.mark.parametrize(
    "target", [Target("ConfigMap/web"), Target("ConfigMap/web", "data.A"), Target("config.yaml")]
)
def test_a_protected_resource_does_not_silently_run_beside_its_successor(target):
    policy = Policy(protected=(target,))
    assert warnings(CONFIG, SECRET, CONFIG, policy=policy) == [("possible-rename", "Secret/web")]


def listing(*names):
    return {"kustomization.yaml": "resources:\n" + "".join(f"- {name}.yaml\n" for name in names)}


def test_an_unlisted_resource_does_not_silently_return():
    original, upstream = CONFIG | listing("app", "config"), SECRET | listing("secret", "app")
    found = warnings(original, upstream, CONFIG | listing("app"))
    assert ("deleted-returns", "Secret/web") in found


def test_a_patch_replaces_nothing():
    def package(kind):
        patch = resource("web", "$patch: delete\n", kind=kind)
        return APP | {
            "kustomization.yaml": f"patches:\n- path: {kind}.yaml\n",
            f"{kind}.yaml": patch,
        }

    local = APP | {"kustomization.yaml": "patches: []\n"}
    assert "deleted-returns" not in dict(warnings(package("ConfigMap"), package("Secret"), local))
