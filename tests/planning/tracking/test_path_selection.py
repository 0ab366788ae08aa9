"""vendir's selection of files."""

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
    ],
)
def test_a_stored_selection_takes_what_vendir_took(include, exclude, left_out):
    selection = parse_selection(PathSelection("deploy", include, exclude).format())
    assert [path for path in PATHS if not selection.selects(path)] == list(left_out)


@pytest.mark.parametrize("text", ["{", "[]", '{"version": 2}', '{"version": 1, "root": ""}'])
def test_an_unreadable_selection_is_an_error(text):
    with pytest.raises(PackageError, match="kptfile-broken"):
        parse_selection(text)
