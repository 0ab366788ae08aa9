"""CRD patterns match as in RE2, in bounded time."""

import itertools
import re

import pytest

from pkgupdate.schema.patterns import matches_pattern
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.upstream_repo import write_files

__all__ = ["fork", "isolated_home", "run"]

HOST = "^([a-z0-9]+[-.]?)+$"
LONG_NAME = "payments-gateway.production.internal.examples"


@pytest.mark.integration
@pytest.mark.parametrize(
    "pattern",
    [
        *(HOST, "a", "", "^$", "^a|b$", "^(a|ab)(b|)$", "^a{2,3}b?$", "^(a*)*b$", "^(a?){2}$"),
        *("^[^a]+?$", r"\ba\b", "^(?i:A)b", "(?i)^A.$", r"^(\w-|a){1,2}$", "^(a{2}|b){2,}$"),
    ],
)
def test_short_texts_match_as_with_backtracking(pattern):
    for length in range(6):
        for text in map("".join, itertools.product("ab-", repeat=length)):
            assert matches_pattern(pattern, text) is bool(re.search(pattern, text)), text


@pytest.mark.integration
@pytest.mark.parametrize(
    ("pattern", "text", "expected"),
    [
        (HOST, LONG_NAME * 20, True),
        (HOST, LONG_NAME * 20 + "_", False),
        ("^a$", "a\n", False),
        ("(?m)^a$", "a\n", True),
        (r"^\d$", "\u0663", False),
        (r"^\p{L}$", "a", None),
        ("(?=a)", "a", None),
        ("(", "a", None),
        ("(a?){999999999}", "a", None),
    ],
)
def test_rules_of_re2_and_unknown_results(pattern, text, expected):
    assert matches_pattern(pattern, text) is expected


def test_a_python_with_a_different_parser_leaves_patterns_unchecked(monkeypatch):
    monkeypatch.setattr("pkgupdate.schema.patterns._parser", None)
    assert matches_pattern("^parsed nowhere else$", "a") is None


def test_update_reports_a_value_on_which_backtracking_would_hang(fork, tmp_path):
    def crd(spec):
        schema = f"{{openAPIV3Schema: {{type: object, properties: {{spec: {spec}}}}}}}"
        return (
            "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
            "metadata:\n  name: widgets.example.org\nspec:\n  group: example.org\n"
            "  names: {kind: Widget, plural: widgets}\n"
            f"  versions:\n  - name: v1\n    served: true\n    schema: {schema}\n"
        )

    versions = {"1/crd.yaml": crd("{type: string}"), "2/crd.yaml": crd(f"{{pattern: '{HOST}'}}")}
    write_files(tmp_path, versions)
    fork.ok("get", "--from=../1", "p@1")
    widget = f"apiVersion: example.org/v1\nkind: Widget\nmetadata:\n  name: w\nspec: {LONG_NAME}_\n"
    fork.edit({"widget.yaml": widget})
    assert "the CRD refuses this value (pattern" in fork.ok(
        "update", "p@2", "--from=../2", "-ojson"
    )
