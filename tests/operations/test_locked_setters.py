"""A clone that cannot read the setters asks for a review only if a field needs their values."""

from pathlib import Path

import pytest

from tests.support.forks import config_map

KPTFILE = """\
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: p
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/apply-setters:v0.2.0
    configPath: setters.yaml
"""
HOST = "example.com # kpt-set: ${host}"
NOTE = "setters.yaml is still encrypted in this clone, so new fields do not get its values"


def report_of_update(fork, changed_files):
    files = {
        "Kptfile": KPTFILE,
        "setters.yaml": config_map("setters", host="example.com"),
        "web.yaml": config_map(host=HOST),
    }
    fork.release(files, "v1.0.0")
    fork.release(changed_files, "v1.0.1")
    Path(".gitattributes").write_text("setters.yaml filter=git-crypt\n")
    fork.get("v1.0.0", {"setters.yaml": b"\0GITCRYPT\0\xf3\x9a"})
    return " ".join(fork.ok("update", "p@v1.0.1").split())


@pytest.mark.parametrize(
    "changed_files",
    [
        pytest.param({"web.yaml": config_map(host=HOST, peer=HOST)}, id="new-field"),
        pytest.param({"db.yaml": config_map("db", host=HOST)}, id="new-file"),
        pytest.param({"db.json": config_map("db", host=HOST)}, id="yaml-in-json-file"),
        pytest.param(
            {"db.yaml": config_map("db", host=HOST) + "{{ if .x }}\n  z: 1\n{{ end }}\n"},
            id="new-template",
        ),
        pytest.param(
            {"web.yaml": config_map(host="example.com:80 # kpt-set: ${host}:80")}, id="new-pattern"
        ),
    ],
)
def test_a_field_that_needs_a_setter_value_is_reported(fork, changed_files):
    assert NOTE in report_of_update(fork, changed_files)


@pytest.mark.parametrize(
    "changed_files",
    [
        pytest.param({"README.md": f"host: {HOST}\n"}, id="example-in-readme"),
        pytest.param({"web.yaml": config_map(host=HOST) + f"  # peer: {HOST}\n"}, id="comment"),
        pytest.param({"web.yaml": config_map(host=HOST, help=f"'{HOST}'")}, id="in-a-string"),
    ],
)
def test_text_that_only_mentions_a_setter_is_not_reported(fork, changed_files):
    assert NOTE not in report_of_update(fork, changed_files)
