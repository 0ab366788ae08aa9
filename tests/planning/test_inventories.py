"""An inventory belongs to one deployment, so no update touches it."""

import pytest

from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
from tests.support.forks import config_map

FILE = "resourcegroup.yaml"


def inventory(number, api="kpt.dev/v1alpha1"):
    return f"apiVersion: {api}\nkind: ResourceGroup\nmetadata:\n  name: inventory-{number}\n"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({}, {FILE: inventory(1)}),
        ({}, {"live/rg.yaml": inventory(1)}),
        ({FILE: inventory(1)}, {FILE: inventory(3)}),
        ({FILE: inventory(2)}, {FILE: None}),
    ],
    ids=["added", "added elsewhere", "changed", "removed"],
)
def test_the_local_inventory_stays_the_only_one(fork, before, after):  # noqa: F811
    fork.release({"a.yaml": config_map(a=1), **before}, "v1.0.0")
    fork.get("v1.0.0", {FILE: inventory(2)})
    fork.release({"a.yaml": config_map(a=2), **after}, "v1.0.1")
    assert "Verdict: clean" in fork.ok("update", "p@v1.0.1")
    assert fork.read(FILE) == inventory(2) and "a: 2" in fork.read("a.yaml")
    assert {path.name for path in fork.local.glob("p/**/*.yaml")} == {"a.yaml", FILE}


def test_a_cloud_resource_group_is_no_inventory(fork):  # noqa: F811
    fork.release({"a.yaml": config_map(a=1)}, "v1.0.0")
    fork.get("v1.0.0")
    fork.release({FILE: inventory(1, "resources.azure.com/v1")}, "v1.0.1")
    fork.ok("update", "p@v1.0.1")
    assert "azure" in fork.read(FILE)
