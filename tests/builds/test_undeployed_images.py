"""The first lines of a report name only the images that a build deploys."""

import pytest

from tests.support.deployers import REMOTE, WEB, kustomization

TOOL = WEB.replace("web", "tool").replace(":1", ":7")
OLD = {"web.yaml": WEB, "tool.yaml": TOOL}
NEW = {"web.yaml": WEB.replace(":1", ":2"), "tool.yaml": TOOL.replace(":7", ":8")}
BOTH = kustomization("", resources=["web.yaml", "tool.yaml"])
ONLY_WEB = "**Images:** `web` 1 → 2 · 1 more that no kustomize build deploys"
DELETE_TOOL = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: tool}, $patch: delete}"


def first_screen_and_folds(site):
    done = site.run("update", "base@v2", "--dry-run", "--format=markdown")
    assert done.code == 0, done.err
    return done.out.split("<details>", 1)


@pytest.mark.parametrize(
    "local",
    [
        kustomization("base", resources=["web.yaml"]),
        kustomization("base", resources=["web.yaml", REMOTE]),
        kustomization("prod", resources=["../base"], patches=[{"patch": DELETE_TOOL}]),
    ],
)
def test_the_image_of_a_workload_that_is_left_out_is_only_in_the_fold(site, local):
    site.prepare(OLD | BOTH, NEW, local)
    first_screen, folds = first_screen_and_folds(site)
    assert ONLY_WEB in first_screen
    assert "tool:7" in folds


def test_a_new_tag_that_matches_no_container_is_not_named(site):
    def pinned(tag):
        images = [{"name": "example.com/tool", "newTag": tag}]
        return kustomization("", resources=["web.yaml"], images=images)

    site.prepare(
        {"web.yaml": WEB} | pinned("7"), {"web.yaml": NEW["web.yaml"]} | pinned("8"), {"a": ""}
    )
    assert ONLY_WEB in first_screen_and_folds(site)[0]


RENAME = [{"name": "example.com/tool", "newName": "mirror.example/their-tool"}]


@pytest.mark.parametrize(
    "local",
    [
        kustomization("prod", resources=["../base"], images=RENAME),
        kustomization("base", resources=["web.yaml", "missing.yaml"]),
        kustomization("prod", resources=["../base"], patches=[{"patch": DELETE_TOOL}])
        | kustomization("staging", resources=["../base"]),
    ],
)
def test_an_image_that_any_build_may_deploy_is_named(site, local):
    site.prepare(OLD | BOTH, NEW, local)
    first_screen, _ = first_screen_and_folds(site)
    assert "`tool` 7 → 8" in first_screen
    assert "no kustomize build" not in first_screen
