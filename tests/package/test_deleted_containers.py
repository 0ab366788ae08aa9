"""A container that the team deleted stays deleted, and its new image tag asks no question."""

import pytest

from tests.package.support import collisions, merge, resource, texts

MAIN = "  containers:\n  - {name: web, image: 'shop/web:v1.0.0'}\n"
OTHER = "  - {name: wait, image: 'busybox:1.36'}\n"


def pod(init, name="web"):
    listed = f"  initContainers:\n{init}" if init else ""
    return resource(name, f"spec:\n{listed}{MAIN}", kind="Pod")


def container(image="shop/setup:v1.0.0", command="cp"):
    return f"  - {{name: setup, image: '{image}', command: [{command}]}}\n"


@pytest.mark.parametrize("others", ["", OTHER])
@pytest.mark.parametrize(
    ("changed", "collides"),
    [
        (container("shop/setup:v1.0.1"), False),
        (container("shop/setup:v1.0.0-build2"), False),
        (container(f"shop/setup@sha256:{'a' * 64}"), False),
        (container("shop/migrate:v1.0.1"), True),
        (container("shop/setup:v1.0.1", command="migrate"), True),
    ],
)
def test_a_deleted_container_collides_only_if_more_than_its_tag_changes(changed, collides, others):
    original, upstream, local = ({"a.yaml": pod(c + others)} for c in (container(), changed, ""))
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert bool(collisions(result)) is collides
    assert not result.warnings


@pytest.mark.parametrize("others", ["", OTHER])
@pytest.mark.parametrize(
    ("image", "is_stale"),
    [("shop/setup:v1.0.0", True), ("mirror.corp/setup:v0.9.0", True), ("own/setup:1.0.1", False)],
)
def test_a_container_that_moved_to_another_resource_is_reported(image, is_stale, others):
    original, upstream = ({"a.yaml": pod(container(f"shop/setup:v1.0.{n}") + others)} for n in "01")
    local = {"a.yaml": pod(others), "job.yaml": pod(container(image), name="job")}
    result = merge(original, upstream, local)
    assert [(w.check, w.file) for w in result.warnings] == [("stale-copy", "job.yaml")] * is_stale
