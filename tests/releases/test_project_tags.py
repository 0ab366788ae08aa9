"""Which of a repository's tags is a chart's, and which a program's."""

import pytest

from pkgupdate.releases.project import Release
from pkgupdate.releases.project_tags import find_tag

CHART = Release(repos=(), version="3.4.0", name="hub")
PROGRAM = CHART._replace(is_program=True)


@pytest.mark.parametrize(
    ("release", "tags", "tag"),
    [
        (CHART._replace(tag="own"), ["own", "hub-3.4.0"], "own"),
        (CHART._replace(version="stable"), ["stable"], None),
        (CHART, ["v3.4.0", "hub-3.4.0", "helm-chart-3.4.0"], "helm-chart-3.4.0"),
        (CHART, ["v3.4.0", "hub-3.4.0"], "hub-3.4.0"),
        (CHART, ["sdk-3.4.0", "sdk-chart-3.4.0"], None),
        (PROGRAM, ["v3.4.0", "hub-3.4.0", "helm-chart-3.4.0"], "v3.4.0"),
        (PROGRAM._replace(tag_prefix="server-v"), ["v3.4.0", "server-v3.4.0"], "server-v3.4.0"),
    ],
)
def test_the_tag_that_fits_best_is_taken(release, tags, tag):
    assert find_tag(release, "acme/hub", tags) == tag
