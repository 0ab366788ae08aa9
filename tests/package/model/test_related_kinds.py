"""A resource may replace one of the same name, if their kinds do the same job."""

import pytest

from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.related_kinds import replacements


@pytest.mark.parametrize(
    ("old", "new", "name", "expected"),
    [
        pytest.param("Ingress", "HTTPRoute", "web", True, id="routes"),
        pytest.param("Deployment", "CronJob", "web", True, id="workloads"),
        pytest.param("Secret", "ExternalSecret", "web", True, id="configuration"),
        pytest.param("Ingress", "HTTPRoute", "api", False, id="another name"),
        pytest.param("Ingress", "Deployment", "web", False, id="another job"),
        pytest.param("Service", "Role", "web", False, id="kinds without relatives"),
        pytest.param("Ingress", "Ingress", "web", False, id="the same kind"),
    ],
)
def test_what_replaces_what(old, new, name, expected):
    before, after = Identity("", old, "north", "web"), Identity("", new, "south", name)
    assert list(replacements([before], [after], lambda i: i)) == [(before, after)] * expected
