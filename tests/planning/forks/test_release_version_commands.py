"""A HelmRelease that waits for a new version of a forked chart."""

import pytest

from tests.support.chart_renders import helm_on_path
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.pinned_charts import chart
from tests.support.team_files import helm_release

__all__ = ["fork", "helm_on_path", "isolated_home", "run"]
pytestmark = pytest.mark.usefixtures("helm_on_path")
OLD = chart("2.1.0", "0.5")
NEW_IMAGE, NEW_README = chart("2.1.4", "0.5"), {"README.md": "# Web\n"}
REVISION = "reconcileStrategy: Revision"


def update(fork, own_version, release, chart_fields=""):
    fork.release(OLD, "v1.0.0")
    fork.release(release, "v1.0.1")
    metadata = OLD["Chart.yaml"].replace("1.0.0", own_version)
    user = helm_release("interval: 5m", "./p", chart_fields=chart_fields)
    fork.get("v1.0.0", {"Chart.yaml": metadata, "../apps/web.yaml": user})
    return " ".join(fork.ok("update", "p@v1.0.1", "--build").split())


@pytest.mark.parametrize(
    ("own_version", "release", "chart_fields", "version"),
    [
        pytest.param("6.2.0", NEW_IMAGE, "", "6.2.1", id="an own number"),
        pytest.param("1.0.0-acme.9", NEW_IMAGE, "", "1.0.0-acme.10", id="a suffix"),
        pytest.param("6.2.0", NEW_README, "", "6.2.0", id="the output stays"),
        pytest.param("6.2.0", NEW_IMAGE, REVISION, "6.2.0", id="Flux follows commits"),
    ],
)
def test_the_version_rises_only_if_flux_waits(fork, own_version, release, chart_fields, version):
    assert "Verdict: clean" in update(fork, own_version, release, chart_fields)
    assert f"\nversion: {version}\n" in fork.read("Chart.yaml")


def test_upstreams_own_version_stays_and_needs_a_review(fork):
    report = update(fork, "1.0.0", NEW_IMAGE)
    assert "Verdict: review (not-applied)" in report
    assert REVISION in report
    assert "\nversion: 1.0.0\n" in fork.read("Chart.yaml")
