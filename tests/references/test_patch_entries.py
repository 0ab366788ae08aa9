"""A patch's entry names a file or holds the patch, in each of its spellings."""

import pytest

from pkgupdate.package.model.kustomization import Kustomization
from pkgupdate.references.patch_entries import patch_source

JSON = '{"kind": "Service", "metadata": {"name": "web"}}'


@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        pytest.param("./size.yaml", ("path", "size.yaml"), id="a bare path"),
        pytest.param("a:b.yaml", ("path", "a:b.yaml"), id="a path with a colon"),
        pytest.param("a: b: [", ("path", "a: b: ["), id="no valid YAML"),
        pytest.param("kind: Service\nspec: {}\n", ("patch", "kind: Service\nspec: {}"), id="lines"),
        pytest.param(JSON, ("patch", JSON), id="one line of JSON"),
        pytest.param({"path": "size.yaml"}, ("path", "size.yaml"), id="path"),
        pytest.param({"patch": JSON, "path": ""}, ("patch", JSON), id="patch"),
    ],
)
def test_each_spelling_has_one_normal_form(entry, expected):
    assert patch_source(entry).normalized == expected


@pytest.mark.parametrize("entry", [None, 5, {"target": {"kind": "Service"}}, {"path": ["a"]}])
def test_an_entry_may_have_no_patch(entry):
    assert patch_source(entry) is None


def test_a_patch_on_one_line_is_not_taken_for_a_file():
    (patch,) = Kustomization("kustomization.yaml", {"patchesStrategicMerge": [JSON]}).patches()
    assert (patch.text, patch.path) == (JSON, "")
