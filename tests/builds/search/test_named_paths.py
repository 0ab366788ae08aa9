"""Which path a string of the team's YAML means."""

import pytest

from pkgupdate.builds.deployers.deployer import Repository
from pkgupdate.builds.search.named_paths import may_be_in_repository, path_among, string_values
from tests.support.deployers import URL
from tests.support.team_files import PACKAGE, team_files


@pytest.mark.parametrize(
    ("text", "path"),
    [("./web", PACKAGE), (PACKAGE, PACKAGE), ("${ROOT}/vendor/web", PACKAGE), ("a/web", None)],
)
def test_a_path_starts_at_its_file_or_at_the_root(text, path):
    files = team_files({"vendor/a.yaml": f"apps:\n- folder: {text}\n"})
    [value] = string_values(files.documents("vendor/a.yaml"), set())
    assert value.keys == ("apps", "folder")
    assert path_among({PACKAGE}, value, Repository(files.paths, files.update.after)) == path


def test_a_file_beside_the_value_comes_before_the_one_at_the_root():
    files = team_files({"apps/a.yaml": "file: x.yaml\n", "apps/x.yaml": ""})
    [value] = string_values(files.documents("apps/a.yaml"), set())
    assert path_among({"x.yaml"}, value, Repository(files.paths, files.update.after)) is None


def test_an_alias_repeats_no_value():
    files = team_files({"a.yaml": "a: &a {path: x}\nb: [*a, *a]\n"})
    assert [value.text for value in string_values(files.documents("a.yaml"), set())] == ["x"]


@pytest.mark.parametrize("field", ["files: [{path: x}]", "valuesFiles: [x]", "path: x"])
@pytest.mark.parametrize(("url", "is_own"), [(URL, True), ("https://example.com/other.git", False)])
def test_the_address_beside_a_path_says_which_repository_has_it(field, url, is_own):
    files = team_files({"a.yaml": f"git: {{{field}, repoURL: '{url}'}}\n"})
    value = next(string_values(files.documents("a.yaml"), set()))
    assert may_be_in_repository(value, files) is is_own
