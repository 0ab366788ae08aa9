"""A renamed workload is followed although resources of other kinds keep its old name."""

import pytest

from pkgupdate.api import merge_package

SERVICE = "apiVersion: v1\nkind: Service\nmetadata:\n  name: shop\nspec:\n  selector: {app: shop}\n"
WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
      - name: main
        image: example.com/web:1
        args: [serve, --port=80, --workers=2, --log=json]
        env:
        - {name: MODE, value: live}
"""
EDIT = "        - {name: REGION, value: north}\n"


@pytest.mark.integration
@pytest.mark.parametrize(
    ("before", "after", "is_followed"),
    [
        pytest.param("app: shop", "app: shop", True, id="same"),
        pytest.param("app: shop", "app: shop, shard: a", True, id="gains a label"),
        pytest.param("app: shop, shard: a", "app: shop", True, id="loses a label"),
        pytest.param("app: shop", "app: front", False, id="different"),
        pytest.param("app: shop, part: web", "app: shop, part: mail", False, id="overlapping"),
    ],
)
def test_rename_is_followed_only_if_one_selector_includes_the_other(before, after, is_followed):
    web = WEB.replace("app: shop", before)
    renamed = WEB.replace("name: shop", "name: front").replace("web:1", "web:2")
    renamed = renamed.replace("app: shop", after)
    sides = ({"s.yaml": SERVICE.encode(), "w.yaml": t.encode()} for t in (web, renamed, web + EDIT))
    (change,) = merge_package(*sides).changes
    assert (change.after.content.decode() == renamed + EDIT) == is_followed


def test_a_chart_may_spell_out_its_namespace_and_replace_its_labels():
    head = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: shop\n"
    old = f"{head}  labels: {{app: shop, chart: shop-1, release: a, heritage: Helm}}\n"
    new = f"{head}  namespace: prod\n  labels: {{name: shop, version: v2, instance: a}}\n"
    edit = "immutable: true\n"
    (change,) = merge_package(*({"s.yaml": t.encode()} for t in (old, new, old + edit))).changes
    text = change.after.content.decode()
    assert text.count("kind: Secret") == 1
    assert "namespace: prod" in text and edit in text
