"""Domain knowledge is data in the profiles, and stays out of the generic algorithms."""

import re
import tomllib
from pathlib import Path

import pytest

from pkgupdate import profiles

PROGRAM = Path(__file__).parents[2] / "pkgupdate"
GENERIC = [*sorted((PROGRAM / "matching").glob("*.py")), PROGRAM / "merge/walk.py"]
PYTHON_WORDS = {"Node", "List", "Event", "Status", "Rule", "Subject", "Counter", "Policy", "Match"}


@pytest.mark.parametrize("file", GENERIC, ids=lambda file: file.name)
def test_generic_module_names_no_kubernetes_type(file):
    schema = (PROGRAM / "schema/kubernetes.json").read_text()
    types = set(re.findall(r'\b([A-Z][A-Za-z]+)"', schema)) - PYTHON_WORDS
    assert {"Deployment", "ConfigMap", "Secret"} <= types
    assert not types & set(re.findall(r"\w+", file.read_text()))


@pytest.mark.integration
@pytest.mark.parametrize("file", sorted(PROGRAM.glob("profiles/*.toml")), ids=lambda f: f.name)
def test_every_profile_row_names_its_source(file):
    rows = [row for table in tomllib.loads(file.read_text()).values() for row in table]
    assert rows
    assert not [row for row in rows if not row.get("source")]


@pytest.mark.integration
@pytest.mark.parametrize("file", sorted(PROGRAM.glob("profiles/*.toml")), ids=lambda f: f.name)
def test_a_profile_is_the_same_if_it_is_parsed_table_by_table(file):
    assert dict(profiles.load(file.stem)) == tomllib.loads(file.read_text())
