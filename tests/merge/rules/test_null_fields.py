"""Upstream's empty field does not collide with a local list or map, unless null has a meaning."""

import pytest

from pkgupdate import merge_package
from pkgupdate.merge.policy import Policy

POD = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n  - name: web\n    "
RELEASE = (
    "apiVersion: example.com/v1\nkind: Release\nmetadata:\n  name: web\nspec:\n  values:\n    "
)
ENV = "env: [{name: REGION, value: north}]"


def merge(head, *fields, others=None, **options):
    files = ({"web.yaml": f"{head}tty: true\n    {field}\n", **(others or {})} for field in fields)
    encoded = ({path: text.encode() for path, text in side.items()} for side in files)
    return merge_package(*encoded, **options)


def collides(merged):
    return any(decision.kind == "collision" for decision in merged.decisions)


@pytest.mark.parametrize("local", [ENV, "args: [serve]", "resources: {limits: {cpu: 1}}"])
@pytest.mark.parametrize("is_added", [True, False])
def test_the_local_content_stays(local, is_added):
    empty = local.partition(" ")[0]
    merged = merge(POD, *(("", empty) if is_added else (empty, "")), local)
    assert [decision.kind for decision in merged.decisions] == ["kept"]
    assert not merged.changes


@pytest.mark.parametrize(
    ("head", "options"),
    [
        pytest.param(
            POD, {"others": {"kustomization.yaml": "patches: [{path: web.yaml}]"}}, id="patch"
        ),
        pytest.param(POD, {"policy": Policy(sees_one_file=True)}, id="merge driver"),
        pytest.param(RELEASE, {}, id="inline values"),
        pytest.param("web:\n    ", {}, id="values file"),
    ],
)
def test_a_null_that_may_delete_something_collides(head, options):
    assert collides(merge(head, "", "env:", ENV, **options))


def test_a_local_null_collides():
    assert collides(merge(POD, "", ENV, "env: null"))
