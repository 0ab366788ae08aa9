"""A real API server confirms the verdicts of `schema-violation`."""

import subprocess
import time

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.crds import SCHEMA_CASES, crd, database
from tests.support.schema_cases import FIELD_SCHEMAS, field_cases

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"


@pytest.mark.slow
def test_server_refuses_exactly_the_resources_that_warn(api_server):
    for number, (text, _, _) in enumerate(SCHEMA_CASES):
        definition = yaml.safe_load(text.replace("example.com", f"case{number}.example.com"))
        assert api_server.request("POST", CRDS, definition) == ""
    for number, (_, spec, words) in enumerate(SCHEMA_CASES):
        group = f"case{number}.example.com"
        deadline = time.monotonic() + 30
        while not _is_served(api_server, group):
            assert time.monotonic() < deadline
        refusal = api_server.validate(yaml.safe_load(database(spec).replace("example.com", group)))
        assert bool(refusal) == bool(words), (spec, refusal)


@pytest.mark.slow
def test_server_confirms_each_field_case(api_server, tmp_path):
    """kubectl sends them, because its conversion of YAML to JSON is part of the verdict."""
    assert api_server.request("POST", CRDS, yaml.safe_load(crd(FIELD_SCHEMAS))) == ""
    deadline = time.monotonic() + 30
    while not _is_served(api_server, "example.com"):
        assert time.monotonic() < deadline
    cases = list(field_cases())
    for number, (spec, _, _) in enumerate(cases):
        (tmp_path / f"{number}.yaml").write_text(database(spec).replace("own", f"n{number}", 1))
    command = ["create", "--dry-run=server", "--output=name", "-f", tmp_path]
    done = subprocess.run(
        [program("kubectl"), *api_server.kubectl_options, *command], capture_output=True, text=True
    )
    accepted = {int(name.rpartition("/n")[2]) for name in done.stdout.split()}
    disagreements = [
        (spec, schema)
        for number, (spec, schema, is_refused) in enumerate(cases)
        if is_refused == (number in accepted)
    ]
    assert disagreements == [], done.stderr


def _is_served(api_server, group):
    try:
        return not api_server.request("GET", f"/apis/{group}/v1/databases")
    except ValueError:  # until the CRD is established, the answer is not JSON
        return False
