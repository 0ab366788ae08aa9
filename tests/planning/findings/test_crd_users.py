"""An update that removes a part of a CRD names the files of the repository that use it."""

import pytest
import yaml

from tests.support.crds import pool_crd
from tests.support.forks import config_map

NUMBER = {"type": "integer"}
OLD = yaml.safe_dump(pool_crd(("v1", "v2"), size=NUMBER, age=NUMBER))
WITHOUT_VERSION = yaml.safe_dump(pool_crd(("v2",), size=NUMBER, age=NUMBER))
WITHOUT_FIELD = yaml.safe_dump(pool_crd(("v1", "v2"), age={**NUMBER, "minimum": 5}))
UNUSED = "No file here"


def pool(spec="{size: 1}"):
    return f"apiVersion: example.org/v1\nkind: Pool\nmetadata:\n  name: amber\nspec: {spec}\n"


def first_screen(fork, new, files):
    fork.release({"crd.yaml": OLD, "a.yaml": config_map(a="b")}, "v1.0.0")
    fork.get("v1.0.0", files)
    fork.release({"crd.yaml": new}, "v1.0.1")
    return fork.ok("update", "p@v1.0.1", "--dry-run", "--format=markdown").partition("<details>")[0]


@pytest.mark.parametrize(
    "new", [None, WITHOUT_VERSION, WITHOUT_FIELD], ids=["crd", "version", "field"]
)
def test_the_users_are_counted_and_their_files_named(fork, new):
    screen = first_screen(fork, new, {"../apps/a.yaml": pool(), "../apps/b.yaml": pool()})
    assert "2 resources in 2 files: `apps/a.yaml`, `apps/b.yaml`" in screen
    assert UNUSED not in screen


@pytest.mark.parametrize(
    "files",
    [
        pytest.param({}, id="no resource"),
        pytest.param({"../a.yaml": pool("{age: 1}")}, id="a value that an overlay may replace"),
        pytest.param({"../b/a.yaml": pool(), "../b/crds/a.yaml": OLD}, id="a different cluster"),
    ],
)
def test_it_says_that_no_file_uses_it(fork, files):
    screen = first_screen(fork, WITHOUT_FIELD, files)
    assert UNUSED in screen
    assert "amber" not in screen


@pytest.mark.parametrize("files", [{"own.yaml": pool()}, {"../a.yaml": pool("{{ if a }} [")}])
def test_it_does_not_say_so_of_a_user_in_the_package_or_an_unreadable_one(fork, files):
    assert UNUSED not in first_screen(fork, WITHOUT_FIELD, files)


@pytest.mark.parametrize(
    "text",
    [
        pytest.param(f"{{{{- if .Values.a }}}}\n{pool()}{{{{- end }}}}\n", id="template"),
        pytest.param(yaml.safe_dump({"extraObjects": [yaml.safe_load(pool())]}), id="values"),
    ],
)
def test_a_possible_user_that_cannot_be_checked_is_named(fork, text):
    files = {"../old.yaml": text, "../current.yaml": text.replace("/v1", "/v2")}
    screen = first_screen(fork, WITHOUT_VERSION, files)
    assert "`old.yaml` could not be checked" in screen
    assert "current.yaml" not in screen
    assert UNUSED not in screen
