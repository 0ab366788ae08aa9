"""A flag whose value cannot be shown must not read as a flag without a value."""

import pytest

from pkgupdate.package.checks.routine.differences import Difference
from pkgupdate.package.checks.routine.wording import describe_difference
from pkgupdate.package.model.manifests import split_manifests


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("--host=a", "--host=$(NAME)", "the value of `--host`"),
        ("--host=$(NAME)", "--host=a", "the value of `--host`"),
        ("--host=a", "--host", "from `--host=a` to `--host`"),
    ],
)
def test_a_changed_flag_is_described_truthfully(old, new, words):
    form = "apiVersion: example.com/v1\nkind: App\nmetadata: {name: web}\nargs: ['%s']\n"
    (before,), (after,) = (split_manifests("app.yaml", form % flag) for flag in (old, new))
    difference = Difference(("args", 0), old, new)
    assert describe_difference(before, after, difference) == f"`args` changes {words}"
