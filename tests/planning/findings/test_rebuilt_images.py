"""Only a mirror is known to have upstream's new tag."""

import json

import pytest

from pkgupdate.references.image_ref import is_mirror_of
from tests.support.forks import POLICY

POD = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n  - name: web\n"
CONFIG = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  a.yaml: |\n"
FORMS = {
    "field": ("a.yaml", POD + "    image: NAME:TAG\n"),
    "flag": ("a.yaml", POD + "    args:\n    - --helper=NAME:TAG\n"),
    "embedded": ("a.yaml", CONFIG + "    image: NAME:TAG\n    other: 1\n"),
    "values": ("values.yaml", "image:\n  repository: NAME\n  tag: TAG\n"),
    "kustomization": (
        "kustomization.yaml",
        "kind: Kustomization\nimages:\n- name: web\n  newName: NAME\n  newTag: TAG\n",
    ),
}


def prepare(fork, form, local_name, policy=""):
    path, template = FORMS[form]

    def files(name, tag):
        return {path: template.replace("NAME", name).replace("TAG", tag)}

    for tag in ("v1.0.0", "v1.0.1"):
        fork.release(files("quay.io/shop/web", tag), tag)
    fork.get("v1.0.0", files(local_name, "v1.0.0") | {"pkgupdate.yaml": POLICY + policy})


def unknown_tags(fork):
    report = json.loads(fork.ok("update", "p@v1.0.1", "--format", "json"))
    reasons = report["verdict"]["reasons"]
    return [reason["message"] for reason in reasons if reason.get("cause") == "unknown-image-tag"]


@pytest.mark.parametrize("form", FORMS)
def test_the_image_of_another_owner_gets_the_tag_and_needs_a_review(fork, form):
    prepare(fork, form, "ghcr.io/someone/web")
    [message] = unknown_tags(fork)
    assert "ghcr.io/someone/web:v1.0.1 may not exist" in message and "quay.io/shop/web" in message


@pytest.mark.parametrize("form", FORMS)
def test_a_mirror_follows_without_a_review(fork, form):
    prepare(fork, form, "mirror.corp/quay/shop/web")
    assert not unknown_tags(fork)
    assert "v1.0.1" in fork.read(FORMS[form][0])


@pytest.mark.parametrize(
    "policy",
    [
        "warnings:\n- {check: not-checked/unknown-image-tag, then: ignore}\n",
        "customize:\n  registries: {quay.io/shop: ghcr.io/someone}\n",
    ],
)
def test_a_waiver_or_a_registry_rule_vouches_for_the_image(fork, policy):
    prepare(fork, "field", "ghcr.io/someone/web", policy)
    assert not unknown_tags(fork)
    assert "ghcr.io/someone/web:v1.0.1" in fork.read("a.yaml")


@pytest.mark.parametrize(
    ("name", "source", "is_mirror"),
    [
        ("docker.io/shop/web", "shop/web", True),
        ("ghcr.io/shop/web", "quay.io/shop/web", True),
        ("mirror.corp:5000/quay.io/shop/web", "quay.io/shop/web", True),
        ("mirror.corp/hub/redis", "redis", True),
        ("public.ecr.aws/docker/library/redis", "redis", True),
        ("mirror.corp/k8s/pause", "registry.k8s.io/pause", True),
        ("someone/web", "shop/web", False),
        ("mirror.corp/web", "quay.io/shop/web", False),
        ("mirror.corp/workshop/web", "quay.io/shop/web", False),
        ("quay.io/shop/web-arm64", "quay.io/shop/web", False),
        ("bitnami/redis", "redis", False),
        ("ghcr.io/someone/pause", "registry.k8s.io/pause", False),
    ],
)
def test_a_mirror_keeps_the_whole_path(name, source, is_mirror):
    assert is_mirror_of(name, source) is is_mirror
