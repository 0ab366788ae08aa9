"""Additions and local functions that have no effect after the update."""

import pytest

from tests.support.merge_warnings import make_resource, pod, warnings_for
from tests.support.upstream_repo import kptfile

WEB = make_resource(
    "Deployment", body="  labels: {tier: web}\nspec: {containers: [{name: app, image: a/web}]}"
)
FILES = {"web.yaml": WEB, "service.yaml": make_resource("Service")}
NEW = {"new.yaml": make_resource("ServiceAccount")}


def listing(*names):
    return {"kustomization.yaml": f"resources: [{', '.join(names)}]\n"}


@pytest.mark.parametrize("path", ["new.yaml", "rbac/new.yaml"])
def test_new_file_missing_from_the_local_kustomization_is_reported(path):
    (warning,) = warnings_for(FILES, FILES | {path: NEW["new.yaml"]}, FILES | listing(*FILES))
    assert warning.startswith("unlisted-file no local kustomization lists")


def test_new_file_in_an_unbuilt_folder_is_not_reported():
    original = FILES | {"examples/a.yaml": make_resource("Pod")}
    upstream = original | {"examples/b.yaml": make_resource("Secret")}
    assert warnings_for(original, upstream, original | listing(*FILES)) == []


def test_first_kustomization_omits_a_local_file():
    (warning,) = warnings_for(FILES, FILES | listing(*FILES), FILES | NEW)
    assert "upstream's new kustomization does not list" in warning


def pipeline(entry):
    return {"Kptfile": kptfile("a", more=f"pipeline:\n  mutators:\n  - {entry}\n")}


def replacing(target):
    config = make_resource("ApplyReplacements", "r", f"replacements: [{{targets: [{target}]}}]")
    return pipeline("{image: apply-replacements:v0.1.1, configPath: r.yaml}") | {"r.yaml": config}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("local", "old", "new"),
    [
        (pipeline("{image: f, selectors: [{name: web, kind: Deployment}]}"), "e: web", "e: shop"),
        (pipeline("{image: f, exclude: [{labels: {tier: web}}]}"), "tier: web", "tier: shop"),
        (pipeline("{image: set-image, configMap: {name: a/web}}"), "a/web", "b/web"),
        (pipeline("{image: search-replace, configMap: {by-value: a/web}}"), "a/web", "b/web"),
        (replacing("{select: {kind: Deployment, name: web}}"), "e: web", "e: shop"),
        (replacing("{fieldPaths: ['spec.containers.[name=app].image']}"), "e: app", "e: main"),
    ],
)
def test_function_that_no_longer_matches_is_reported(local, old, new):
    original = FILES | {"Kptfile": kptfile("a")}
    (warning,) = warnings_for(
        original, original | {"web.yaml": WEB.replace(old, new)}, FILES | local
    )
    assert warning.startswith("stale-override")
    assert (
        warnings_for(original, original | {"web.yaml": WEB + "status: {}\n"}, FILES | local) == []
    )


def test_deprecated_service_account_field_counts_as_a_reference():
    own = {"own.yaml": pod("serviceAccount: web")}
    (warning,) = warnings_for(FILES | NEW, FILES, FILES | NEW | own)
    assert "references ServiceAccount `web`" in warning


@pytest.mark.parametrize(
    "addition",
    [
        "args: [--watch-namespace=shop]",
        "args: ['--namespaces=other,shop']",
        "args:\n  - --namespace\n  - shop",
        "env:\n  - name: WATCH_NAMESPACE\n    value: shop",
        "url: http://db.shop.svc:80",
    ],
)
def test_old_namespace_inside_a_new_value_is_reported(addition):
    original = make_resource("Pod", body="  namespace: shop\nspec:\n  a: b")
    found = warnings_for(original, f"{original}  {addition}\n", original.replace("shop", "mine"))
    assert [w for w in found if w.startswith("stale-namespace")] == [
        "stale-namespace Pod/mine/web: references namespace `shop`, which is `mine` locally"
    ]


@pytest.mark.parametrize("name", ["kustomization.yaml", "kustomization.yml", "Kustomization"])
@pytest.mark.parametrize("text", ["namespace: mine\n", "{namespace: mine}\n"])
def test_namespace_of_a_kustomization_covers_an_addition_under_each_file_name(name, text):
    def account(name, namespace):
        return make_resource("ServiceAccount", name, body=f"  namespace: {namespace}")

    original = {"a.yaml": account("a", "shop")}
    upstream = original | {"b.yaml": account("b", "shop")}
    local = {"a.yaml": account("a", "mine")}
    assert warnings_for(original, upstream, local)[0].startswith("stale-namespace")
    assert warnings_for(original, upstream, local | {name: text}) == []
