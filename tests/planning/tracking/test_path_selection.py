"""vendir's selection of files."""

import json

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.planning.tracking.path_selection import PathSelection, parse_selection

PATHS = ("Kptfile", "web.yaml", "web_test.yaml", "crds/a.yaml", "crds/old/b.yml")


@pytest.mark.parametrize(
    ("include", "exclude", "left_out"),
    [
        pytest.param([], ["deploy/*_test.yaml"], ["web_test.yaml"], id="an exclusion"),
        pytest.param(["deploy/*"], [], PATHS[3:], id="a star stays in its folder"),
        pytest.param(["./deploy/crds/**"], [], PATHS[1:3], id="all below a folder"),
        pytest.param(["**/*.{yaml,yml}"], ["**/old/*"], PATHS[4:], id="an exclusion wins"),
        pytest.param([], ["web.yaml"], [], id="patterns start at the repository's top"),
        pytest.param(["deploy/*.yaml", "**/a.yaml"], [], PATHS[4:], id="any inclusion suffices"),
        pytest.param([], ["**/web.yaml", "**/b.yml"], PATHS[1::3], id="any exclusion suffices"),
        pytest.param([], ["deploy/**/web.yaml"], ["web.yaml"], id="two stars may match nothing"),
        pytest.param([], ["deploy/crds", "deploy/web.yaml/*"], [], id="a part of a path"),
    ],
)
def test_a_stored_selection_takes_what_vendir_took(include, exclude, left_out):
    selection = parse_selection(PathSelection("deploy", include, exclude).format())
    assert [path for path in PATHS if not selection.selects(path)] == list(left_out)


@pytest.mark.parametrize("text", ["{", "[]", '{"version": 2}', '{"version": 1, "root": ""}'])
def test_an_unreadable_selection_is_an_error(text):
    with pytest.raises(PackageError, match="kptfile-broken"):
        parse_selection(text)


@pytest.mark.parametrize(
    "fields",
    [
        pytest.param({"version": 2}, id="a later format"),
        pytest.param({"root": None}, id="no root"),
        pytest.param({"include": "*.yaml"}, id="a pattern instead of a list"),
        pytest.param({"exclude": ["*.md", 1]}, id="a number among the patterns"),
    ],
)
def test_one_wrong_field_makes_a_selection_unreadable(fields):
    stored = json.loads(PathSelection("deploy").format())
    with pytest.raises(PackageError, match="kptfile-broken"):
        parse_selection(json.dumps(stored | fields))
