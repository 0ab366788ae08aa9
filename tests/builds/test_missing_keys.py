"""A pod does not start without a key that it requires."""

import pytest

from pkgupdate.builds.missing_keys import newly_missing_keys
from pkgupdate.package.model.manifests import split_manifests


def built(name, *references):
    variables = "".join(
        f"    - {{name: A, valueFrom: {{configMapKeyRef: {{name: {name}, {fields}}}}}}}\n"
        for fields in ("key: level", *references)
    )
    pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:\n  containers:\n  - name: a\n"
    settings = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\ndata: {{level: a}}\n"
    return split_manifests("a.yaml", f"{pod}    env:\n{variables}---\n{settings}")


@pytest.mark.parametrize(
    ("old", "new", "missing"),
    [
        pytest.param([], ["key: region"], ["region"], id="a new key"),
        pytest.param([], ["key: region, optional: true"], [], id="an optional key"),
        pytest.param(
            ["key: region, optional: true"], ["key: region"], ["region"], id="now required"
        ),
        pytest.param(["key: region"], ["key: region"], [], id="it was missing before"),
    ],
)
def test_only_a_key_that_is_newly_required_is_reported(old, new, missing):
    before, after = built("settings-old", *old), built("settings-new", *new)
    found = newly_missing_keys(dict(zip(after, before, strict=True)), after)
    assert [reference.key for _, reference, _ in found] == missing


def missing_keys(previous, after):
    return [reference.key for _, reference, _ in newly_missing_keys(previous, after)]


def test_a_new_pod_is_checked_for_all_its_keys():
    assert missing_keys({}, built("settings", "key: region")) == ["region"]


def test_a_config_map_outside_the_build_may_have_any_key():
    pod, _ = built("settings", "key: region")
    assert missing_keys({}, [pod]) == []
