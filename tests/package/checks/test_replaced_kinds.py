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


@pytest.mark.parametrize(
    ("original", "upstream", "local"),
    [
        pytest.param(["app"], ["secret", "app"], ["app", "own"], id="it was never listed"),
        pytest.param(["app", "config"], ["app"], ["app"], id="its successor is not listed"),
        pytest.param(
            ["app", "config"], ["app", "secret"], ["own", "app", "config"], id="you still list it"
        ),
    ],
)
def test_nothing_returns_unless_you_unlisted_it_and_its_successor_is_listed(
    original, upstream, local
):
    own = {"own.yaml": resource("own", "", kind="ServiceAccount")}
    sides = CONFIG | listing(*original), SECRET | listing(*upstream), CONFIG | own | listing(*local)
    assert "deleted-returns" not in dict(warnings(*sides))


@pytest.mark.parametrize("patched", ["config", "secret"])
def test_a_patch_and_a_resource_do_not_replace_each_other(patched):
    patches = {"kustomization.yaml": f"patches:\n- path: {patched}.yaml\n"}
    none = {"kustomization.yaml": "patches: []\n"}
    original = CONFIG | (patches if patched == "config" else none)
    upstream = SECRET | (patches if patched == "secret" else none)
    assert "deleted-returns" not in dict(warnings(original, upstream, APP | none))


def test_a_replacement_that_both_made_hides_no_other():
    def resources(kind, *names):
        return {f"{kind}-{name}.yaml": resource(name, "", kind=kind) for name in names}

    original, upstream = (APP | resources(kind, "web", "db") for kind in ("ConfigMap", "Secret"))
    local = APP | resources("Secret", "web")
    assert warnings(original, upstream, local) == [("deleted-returns", "Secret/db")]


def test_only_the_protected_resource_is_said_to_run_beside_its_successor():
    def others(kind, name):
        return {f"{kind}-{name}.yaml": resource(name, "", kind=kind)}

    original = CONFIG | others("ConfigMap", "gone") | others("ConfigMap", "stays")
    upstream = SECRET | others("Secret", "gone") | others("Secret", "stays")
    upstream |= others("ConfigMap", "stays")
    local = original | {"ConfigMap-stays.yaml": resource("stays")}
    policy = Policy(protected=(Target("ConfigMap/web"),))
    assert warnings(original, upstream, local, policy=policy) == [("possible-rename", "Secret/web")]


def test_an_unrelated_deletion_by_both_does_not_question_a_replacement():
    def package(kind, *others):
        documents = [resource("web", "", kind=kind), *others]
        return {"all.yaml": "---\n".join([APP["app.yaml"], *documents])}

    original = package("ConfigMap", resource("old", "", kind="Job"))
    assert warnings(original, package("Secret"), package("ConfigMap")) == []


def test_a_resource_that_upstream_keeps_is_not_said_to_be_replaced():
    def package(*resources):
        return {"all.yaml": "---\n".join(resource(name, "", kind=kind) for kind, name in resources)}

    original = package(("ConfigMap", "web"), ("Job", "old"))
    upstream = package(("ConfigMap", "web"), ("Secret", "web"))
    assert (
        warnings(original, upstream, original, policy=Policy(protected=(Target("Job/old"),))) == []
    )
