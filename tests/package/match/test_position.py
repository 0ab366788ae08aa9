"""An edit follows a resource that was renamed in place, but not to one that replaces it."""

import pytest

from tests.package.support import collisions, merge, resource, texts

EDIT = "  paused: true\n"


def workload(name, image="shop:1", role=None):
    """Most of its values contain its role, which is its name by default."""
    labels = f"{{app: {role or name}, part: {role or name}}}"
    body = f"""\
spec:
  selector: {{matchLabels: {labels}}}
  template:
    metadata: {{labels: {labels}}}
    spec:
      containers:
      - {{name: main, image: "{image}", args: [serve, --port=80]}}
"""
    return resource(name, body, kind="Deployment", version="apps/v1")


def service(name, port=80):
    body = f"spec:\n  selector: {{app: {name}, part: {name}}}\n  ports: [{{port: {port}}}]\n"
    return resource(name, body, kind="Service")


def with_patch(name, files):
    listing = "resources:\n- app.yaml\npatches:\n- path: scale.yaml\n"
    patch = resource(name, "spec:\n  replicas: 2\n", kind="Deployment", version="apps/v1")
    return files | {"kustomization.yaml": listing, "scale.yaml": patch}


@pytest.mark.parametrize(("image", "is_followed"), [("shop-api:2", True), ("mail:2", False)])
def test_labels_follow_upstreams_new_name_only_if_the_images_are_related(image, is_followed):
    local, upstream = {"app.yaml": workload("web") + EDIT}, {"app.yaml": workload("front", image)}
    result = merge({"app.yaml": workload("web")}, upstream, local)
    assert (texts(local, result) == {"app.yaml": upstream["app.yaml"] + EDIT}) is is_followed
    assert bool(collisions(result)) is not is_followed
    assert ("heuristic-match" in {warning.check for warning in result.warnings}) is is_followed


@pytest.mark.parametrize(("neighbour", "is_followed"), [("mail", True), ("admin", False)])
def test_an_edit_does_not_move_to_the_service_of_an_existing_workload(neighbour, is_followed):
    original = {"app.yaml": service("web"), "other.yaml": workload(neighbour)}
    local = original | {"app.yaml": service("web") + "  type: LoadBalancer\n"}
    result = merge(original, original | {"app.yaml": service("admin", 81)}, local)
    assert ("name: web" not in texts(local, result)["app.yaml"]) is is_followed


@pytest.mark.parametrize(("image", "is_followed"), [("shop:2", True), ("mail:2", False)])
def test_a_service_follows_the_name_of_its_workload_only_if_that_was_renamed(image, is_followed):
    original = {"app.yaml": service("web"), "workload.yaml": workload("web")}
    upstream = {"app.yaml": service("front"), "workload.yaml": workload("front", image)}
    local = original | {"app.yaml": service("web") + "  type: LoadBalancer\n"}
    result = merge(original, upstream, local)
    assert ("name: web" not in texts(local, result)["app.yaml"]) is is_followed


@pytest.mark.parametrize("edited_file", ["app.yaml", "scale.yaml"])
def test_upstream_may_rename_the_patch_of_a_workload_too(edited_file):
    original = with_patch("web", {"app.yaml": workload("web", role="api")})
    upstream = with_patch("front", {"app.yaml": workload("front", "shop:2", role="api")})
    local = original | {edited_file: original[edited_file] + EDIT}
    result = merge(original, upstream, local)
    assert texts(local, result) == upstream | {edited_file: upstream[edited_file] + EDIT}


def test_upstream_may_rename_a_resource_in_each_variant_of_a_file():
    original = dict.fromkeys(["full.yaml", "lite.yaml"], workload("web"))
    upstream = dict.fromkeys(original, workload("front", "shop:2"))
    local = original | {"lite.yaml": workload("web") + EDIT}
    result = merge(original, upstream, local)
    assert texts(local, result) == upstream | {"lite.yaml": upstream["lite.yaml"] + EDIT}


def test_a_local_patch_with_the_old_name_does_not_contradict_upstreams_rename():
    original = {"app.yaml": workload("web"), "kustomization.yaml": "resources:\n- app.yaml\n"}
    upstream = original | {"app.yaml": workload("front", "shop:2")}
    local = with_patch("web", {"app.yaml": workload("web") + EDIT})
    result = merge(original, upstream, local)
    assert texts(local, result)["app.yaml"] == upstream["app.yaml"] + EDIT
