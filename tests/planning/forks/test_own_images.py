"""A fork's own image never gets upstream's tag or digest."""

import pytest
import yaml

from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.planning.resource_merge import MergeSettings, resource_merge
from pkgupdate.planning.trees import changed_tree
from tests.package.support import tree

SHAPES = {
    "repository": lambda name, tag: {"image": {"repository": name, "tag": tag}},
    "image": lambda name, tag: {"controller": {"image": {"image": name, "tag": tag}}},
    "imageTag": lambda name, tag: {"image": name, "imageTag": tag},
    "reference": lambda name, tag: {"image": f"{name}:{tag}"},
}
UPSTREAM = "example.org/gate/controller"


def merged(values, apps=("1", "1", "1"), **policy):
    """Return the values, the `appVersion`, and whether anything collides."""
    files = (
        {"Chart.yaml": f"name: gate\nappVersion: '{app}'\n", "values.yaml": yaml.safe_dump(data)}
        for data, app in zip(values, apps, strict=True)
    )
    sides = Sides(*map(tree, files))
    merge = resource_merge(sides, MergeSettings(Policy(**policy), updates_root=True))
    result = changed_tree(sides.local, merge.changes)
    data, chart = (yaml.safe_load(result.read(name)) for name in ("values.yaml", "Chart.yaml"))
    return data, chart["appVersion"], any(d.kind is Kind.COLLISION for d in merge.decisions)


@pytest.mark.integration
@pytest.mark.parametrize("shape", SHAPES.values(), ids=SHAPES)
@pytest.mark.parametrize("name", ["acme/shield", "acme/controller"])
@pytest.mark.parametrize(
    ("policy", "winner"), [({}, 2), ({"prefer_newer": True}, 2), ({"on_conflict": "upstream"}, 1)]
)
def test_name_and_tag_come_from_one_side_and_collide(shape, name, policy, winner):
    values = [shape(UPSTREAM, "1.1.0"), shape(UPSTREAM, "1.2.0"), shape(name, "1.0.5")]
    assert merged(values, **policy) == (values[winner], "1", True)


@pytest.mark.parametrize("shape", SHAPES.values(), ids=SHAPES)
def test_a_mirror_follows_upstream(shape):
    mirror = "mirror.example.com/gate/controller"
    values = [shape(UPSTREAM, "1.1.0"), shape(UPSTREAM, "1.2.0"), shape(mirror, "1.0.5")]
    assert merged(values)[0] == shape(mirror, "1.2.0")


def test_no_digest_of_upstream_arrives():
    def image(tag, **digests):
        return {"image": {"image": UPSTREAM, "tag": tag, **digests}}

    own = {"image": {"image": "acme/shield", "tag": "6.5.0"}}
    values = [image("1.1.0", digestChroot="a"), image("1.1.0", digest="b", digestChroot="c"), own]
    assert merged(values) == (own, "1", True)


def test_an_app_version_that_tags_an_own_image_stays():
    values = [SHAPES["repository"](name, "") for name in (UPSTREAM, UPSTREAM, "acme/shield")]
    assert merged(values, ("1.1.0", "1.2.0", "1.0.5")) == (values[2], "1.0.5", True)
