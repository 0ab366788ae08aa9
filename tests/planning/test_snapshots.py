"""The version with which a package starts to follow a source other than Git."""

import pytest

from pkgupdate.planning.snapshots import start_tracking
from pkgupdate.planning.trees import Workspace
from pkgupdate.sources.addresses import SourceAddress
from tests.support.memory_storage import kptfile, tree

CHART = "https://charts.example.com/web"


@pytest.mark.parametrize(
    ("address", "version"),
    [
        pytest.param(SourceAddress("helm", CHART), "latest", id="a chart"),
        pytest.param(SourceAddress("helm", CHART, "1.2.0"), "1.2.0", id="a named version"),
        pytest.param(
            SourceAddress("url", "https://example.com/{version}/web.yaml"), "latest", id="releases"
        ),
        pytest.param(SourceAddress("url", "https://example.com/web.yaml"), None, id="a fixed URL"),
    ],
)
def test_a_source_with_versions_starts_at_the_latest_unless_one_is_named(address, version):
    workspace = Workspace(tree({"Kptfile": kptfile()}))
    assert start_tracking(workspace, address, {}) == version
    assert workspace.kptfile("").tracking["source"] == address.source
