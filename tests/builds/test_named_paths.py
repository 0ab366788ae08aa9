"""Which path a string of the team's YAML means."""

import pytest

from pkgupdate.builds.gitops_deployer import Repository
from pkgupdate.builds.named_paths import path_among, string_values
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
