"""A real API server confirms the verdicts of `schema-violation`."""

import time

import pytest
import yaml

from tests.package.checks.test_crds import SCHEMA_CASES, database

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"


@pytest.mark.slow
def test_server_refuses_exactly_the_resources_that_warn(api_server):
    for number, (crd, _, _) in enumerate(SCHEMA_CASES):
        definition = yaml.safe_load(crd.replace("example.com", f"case{number}.example.com"))
        assert api_server.request("POST", CRDS, definition) == ""
    for number, (_, spec, words) in enumerate(SCHEMA_CASES):
        group = f"case{number}.example.com"
        deadline = time.monotonic() + 30
        while not _is_served(api_server, group):
            assert time.monotonic() < deadline
        refusal = api_server.validate(yaml.safe_load(database(spec).replace("example.com", group)))
        assert bool(refusal) == bool(words), (spec, refusal)


def _is_served(api_server, group):
    try:
        return not api_server.request("GET", f"/apis/{group}/v1/databases")
    except ValueError:  # until the CRD is established, the answer is not JSON
        return False
