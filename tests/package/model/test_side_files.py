"""Documentation, tests and samples do not run, unless a kustomization uses them."""

import pytest

from pkgupdate.package.model.side_files import unlisted_side_files
from tests.support.team_files import tree

PATHS = ("app.yaml", "README.md", "examples/a.yaml", "tests/b.yaml", "overlays/test/c.yaml")


@pytest.mark.parametrize(
    ("kustomization", "listed"),
    [
        ("resources: [app.yaml, .]", ""),
        ("resources: [examples/a.yaml]", "examples/a.yaml"),
        ("resources: [./examples]", "examples/a.yaml"),
        ("patches: [{path: tests/b.yaml}]", "tests/b.yaml"),
        ("configMapGenerator: [{name: a, files: [index=README.md]}]", "README.md"),
    ],
)
def test_a_file_that_a_kustomization_uses_may_run(kustomization, listed):
    files = {
        "kustomization.yaml": kustomization,
        "examples/kustomization.yaml": "resources: [a.yaml]",
    }
    expected = tuple(path for path in PATHS[1:4] if path != listed)
    assert unlisted_side_files(PATHS, lambda: tree(files)) == expected
