"""Findings depend neither on how the YAML is written, nor on the preconditions of the checks.

The cases are those of the other tests in this folder: each runs again, and every merge and
comparison that it asks for is repeated in each style.
"""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.package.support import merge, resource
from tests.support.seeds import rounds

SERVICE = resource("mine", "spec:\n  selector:\n    app: web\n", kind="Service")


def pod(app="web", image="web:1", more=""):
    body = f"  labels:\n    app: {app}\nspec:\n  containers:\n  - image: {image}\n{more}"
    return resource("web", body, kind="Pod")


def with_tab(text):
    return text.replace("\n  name:", "\n\tname:")


def broken_files(original, upstream, local):
    warnings = merge(original, upstream, local).warnings
    return [(w.file, w.message) for w in warnings if w.check == "broken-file"]


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_every_case_of_the_checks_has_the_same_findings_in_each_style():
    tests = Path(__file__).parents[2]
    cases = [tests / "package/checks", tests / "verdict/test_strict.py"]
    options = ["-p", "tests.support.every_style", "-q", "-m", "not slow and not integration"]
    options += ["--every", str(rounds(1, default=10))]
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *options, *cases],
        cwd=tests.parent,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout


def test_changed_manifest_that_is_not_valid_yaml_is_reported():
    new = pod(more="  hostNetwork: true\n")
    assert broken_files({"a.yaml": pod()}, {"a.yaml": new}, {"a.yaml": with_tab(pod())}) == [
        ("a.yaml", "line 4 is not valid YAML, so it was not checked")
    ]


@pytest.mark.parametrize(
    ("new", "files"), [(pod(app="site"), ["mine.yaml"]), (pod(image="web:2"), [])]
)
def test_invalid_local_file_is_reported_only_if_the_update_may_affect_it(new, files):
    local = {"a.yaml": pod(), "mine.yaml": with_tab(SERVICE)}
    assert [file for file, _ in broken_files({"a.yaml": pod()}, {"a.yaml": new}, local)] == files


def test_tag_in_a_string_does_not_make_a_typo_a_template():
    alert = resource("a", 'data:\n  text: "{{ $labels.pod }} is down"\n  a: b\n\tc: d\n')
    assert [file for file, _ in broken_files({}, {"a.yaml": alert}, {})] == ["a.yaml"]


@pytest.mark.parametrize(
    "body", ["{{- if .a }}\ndata:\n  a: b\n{{- end }}\n", 'data:\n  a: "{{ include "a" . }}"\n']
)
def test_template_is_not_reported(body):
    assert broken_files({}, {"a.yaml": resource("a", body)}, {}) == []


def test_manifest_in_another_encoding_is_reported():
    ((_, message),) = broken_files({}, {"a.yaml": f"# caf\xe9\n{pod()}".encode("latin-1")}, {})
    assert message.startswith("it is not UTF-8 text: line 1")
