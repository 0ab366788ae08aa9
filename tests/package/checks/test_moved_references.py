"""A reference that moves to a different namespace is reported exactly if its target stays."""

import json
from itertools import product

import pytest

from tests.package.support import merge, resource


def placed(kind, name, namespace, body="", version="v1"):
    line = f"  namespace: {namespace}\n" if namespace else ""
    return resource(name, line + body, kind=kind, version=version)


def pod(namespace, spec=None, name="agent"):
    fields = "".join(f"  {key}: {json.dumps(value)}\n" for key, value in (spec or {}).items())
    body = f"spec:\n  containers: [{{name: main, image: 'agent:1'}}]\n{fields}"
    return placed("Pod", name, namespace, body)


def dangling(original, upstream, local):
    warnings = merge(original, upstream, local).warnings
    return [warning.message for warning in warnings if warning.check == "dangling-reference"]


USES = {
    "ConfigMap": {"volumes": [{"name": "a", "configMap": {"name": "site"}}]},
    "PersistentVolumeClaim": {"volumes": [{"persistentVolumeClaim": {"claimName": "site"}}]},
    "ServiceAccount": {"serviceAccountName": "site"},
    "Secret": {"imagePullSecrets": [{"name": "site"}]},
}
SITE = {"site.yaml": placed("ConfigMap", "site", "old")}
OLD, NEW = {"a.yaml": pod("old")}, {"a.yaml": pod("new")}
READER = {"a.yaml": pod("old", USES["ConfigMap"])}


@pytest.mark.integration
@pytest.mark.parametrize("kind", USES)
def test_it_warns_exactly_if_the_reference_resolved_and_no_longer_does(kind):
    for after, homes in product(("old", "new"), ((), ("old",), ("new",), ("old", "new"), ("",))):
        targets = {f"site-{home}.yaml": placed(kind, "site", home) for home in homes}
        local = {"a.yaml": pod("old", USES[kind])} | targets
        is_lost = "old" in homes and after not in homes
        message = f"now references {kind} `site` in namespace `new`, but it stays in `old`"
        assert dangling(OLD, {"a.yaml": pod(after)}, local) == [message] * is_lost


@pytest.mark.parametrize(("home", "is_lost"), [("old", True), ("", False)])
def test_a_sealed_secret_provides_its_secret_only_in_its_namespace(home, is_lost):
    sealed = placed("SealedSecret", "site", home, version="bitnami.com/v1alpha1")
    local = {"a.yaml": pod("old", USES["Secret"]), "site.yaml": sealed}
    assert len(dangling(OLD, NEW, local)) == is_lost


def test_the_owner_may_be_renamed_too():
    upstream = {"a.yaml": pod("new", USES["ConfigMap"], "node-agent")}
    assert len(dangling(READER, upstream, READER | SITE)) == 1


def test_the_subject_of_a_binding_may_move_alone():
    def binding(namespace):
        body = f"subjects:\n- {{kind: ServiceAccount, name: site, namespace: {namespace}}}\n"
        return {
            "b.yaml": placed("ClusterRoleBinding", "b", "", body, "rbac.authorization.k8s.io/v1")
        }

    account = {"site.yaml": placed("ServiceAccount", "site", "old")}
    assert len(dangling(binding("old"), binding("new"), binding("old") | account)) == 1


def test_a_target_that_is_removed_during_the_move_is_reported_once():
    (message,) = dangling(OLD | SITE, NEW, READER | SITE)
    assert message.endswith("but this update removes it")


def test_a_target_that_moves_along_is_not_reported():
    upstream = NEW | {"site.yaml": placed("ConfigMap", "site", "new")}
    assert dangling(OLD | SITE, upstream, READER | SITE) == []


@pytest.mark.parametrize(
    "local",
    [
        pytest.param(
            READER
            | SITE
            | {"kustomization.yaml": "namespace: ours\nresources: [a.yaml, site.yaml]"},
            id="a kustomization sets the namespace",
        ),
        pytest.param(
            {
                "a.yaml": pod("old", {"priorityClassName": "site"}),
                "site.yaml": placed("PriorityClass", "site", "old", "", "scheduling.k8s.io/v1"),
            },
            id="a cluster-scoped target",
        ),
    ],
)
def test_a_namespace_without_effect_is_not_reported(local):
    assert dangling(OLD, NEW, local) == []


READS_SITE = {"a.yaml": pod("old", USES["ConfigMap"])} | SITE
LISTING = "resources: [a.yaml, site.yaml]\n"


@pytest.mark.parametrize(
    ("others", "is_reported"),
    [
        pytest.param({"kustomization.yaml": LISTING}, True, id="a plain kustomization"),
        pytest.param({"kustomization.yaml": f"{LISTING}namespace: x"}, False, id="it sets one"),
        pytest.param(
            {"kustomization.yaml": "resources: [site.yaml]\npatches: [{path: a.yaml}]"},
            False,
            id="the pod is a patch",
        ),
    ],
)
def test_a_kustomization_may_decide_the_namespace(others, is_reported):
    assert bool(dangling(OLD | others, NEW | others, READS_SITE | others)) is is_reported


def test_a_target_that_gets_its_namespace_from_a_kustomization_may_be_anywhere():
    own = {"own/site.yaml": SITE["site.yaml"]}
    own["own/kustomization.yaml"] = "resources: [site.yaml]\nnamespace: new\n"
    assert dangling(OLD, NEW, READER | own) == []


def test_a_patch_in_the_new_namespace_is_no_target():
    patch = {"p/site.yaml": placed("ConfigMap", "site", "new")}
    patch["p/kustomization.yaml"] = "patches: [{path: site.yaml}]\n"
    assert len(dangling(OLD, NEW, READS_SITE | patch)) == 1


def test_a_target_that_the_update_removes_is_reported_once():
    [message] = dangling(OLD | SITE, NEW, READS_SITE)
    assert "stays in" not in message


@pytest.mark.parametrize(
    ("volume", "is_reported"),
    [
        pytest.param({"configMap": {"name": "site"}}, True, id="the same reference"),
        pytest.param({"configMap": {"name": "other"}}, False, id="a different name"),
        pytest.param({"secret": {"secretName": "site"}}, False, id="a different kind"),
    ],
)
def test_only_the_same_reference_counts_as_moved(volume, is_reported):
    upstream = {"a.yaml": pod("new", {"volumes": [{"name": "a"} | volume]})}
    messages = dangling(READER, upstream, READS_SITE)
    assert any("in namespace `new`, but it" in message for message in messages) is is_reported
