"""A version label that only lacks upstream's `v` follows upstream."""

import pytest

from pkgupdate import merge_yaml


@pytest.mark.parametrize(
    ("local", "merged", "kind"),
    [("web-2.6.0", "web-2.7.0", "applied"), ("web-2.5.0", "web-v2.7.0", "collision")],
)
def test_chart_label_keeps_its_spelling(local, merged, kind):
    result = merge_yaml(*(f"helm.sh/chart: {v}\n" for v in ("web-v2.6.0", "web-v2.7.0", local)))
    assert result.text == f"helm.sh/chart: {merged}\n"
    assert [decision.kind for decision in result.decisions] == [kind]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("before", "after", "collides"),
    [
        ("{app.kubernetes.io/version: v1.5.3}", "{app.kubernetes.io/version: v1.6.0}", False),
        ("{chart: web-1.5.3, tier: web}", "{chart: web-1.6.0, tier: web}", False),
        ("{chart: web-1.5.3, tier: web}", "{chart: web-1.6.0, tier: db}", True),
        ("{chart: web-1.5.3}", "{chart: shop-1.6.0}", True),
        ("{images: [{newTag: v1.5.3}]}", "{images: [{newTag: v1.6.0}]}", True),
        ("{timeout: '1.5'}", "{timeout: '2.5'}", True),
        ("{address: 10.0.0.1}", "{address: 10.0.0.2}", True),
    ],
)
@pytest.mark.parametrize("local", ["name: web\n", "name: web\nlabels: {own: mine}\n"])
def test_a_deleted_field_collides_only_if_more_than_a_version_changes(
    before, after, local, collides
):
    result = merge_yaml(*(f"name: web\nlabels: {labels}\n" for labels in (before, after)), local)
    assert result.text == local
    assert ("collision" in [decision.kind for decision in result.decisions]) == collides


@pytest.mark.parametrize(
    ("local", "warns"),
    [
        pytest.param("{repository: web, tag: v1.5.3}, other: a:1.5.3", True, id="split"),
        pytest.param("{repository: web, tag: 1.5.3}, other: a:1.5.3", True, id="without-v"),
        pytest.param("{own: mine}, other: a:1.5.3, pinned: web:v1.5.3", True, id="moved"),
        pytest.param("{repository: web, tag: v1.5.3}", True, id="beside-a-second-deletion"),
        pytest.param("{own: mine}, other: mirror/a:1.5.3", False, id="same-version-as-before"),
        pytest.param("{repository: web, tag: v1.6.0}, other: a:1.5.3", False, id="new-version"),
    ],
)
def test_a_deleted_field_warns_if_its_old_version_moved(local, warns):
    original, upstream = (f"{{image: web:{v}}}, other: a:1.5.3" for v in ("v1.5.3", "v1.6.0"))
    result = merge_yaml(*(f"{{app: {side}}}\n" for side in (original, upstream, local)))
    assert [warning.check for warning in result.warnings] == (["moved-value"] if warns else [])


def test_a_version_that_moved_within_a_list_item_warns():
    images = ("image: web:1.4.0", "image: web:1.5.0", "repository: web, tag: 1.4.0")
    result = merge_yaml(*(f"parts: [{{name: web, {image}}}]\n" for image in images))
    assert [warning.check for warning in result.warnings] == ["moved-value"]
