"""A resource may replace one of the same name or host, if their kinds do the same job."""

import pytest

from pkgupdate.document.stream import Part
from pkgupdate.package.model.related_kinds import replacements
from pkgupdate.references.index import Manifest

INGRESS = "spec: {rules: [{host: shop.example.org}]}"


def manifest(kind, name, text="{}", namespace=""):
    return Manifest(Part(text, "a.yaml", 1), ("", kind, namespace, name))


def pairs(removed, added):
    return list(replacements(removed, added, lambda resource: resource))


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
    before, after = manifest(old, "web", namespace="north"), manifest(new, name, namespace="south")
    assert pairs([before], [after]) == [(before, after)] * expected


@pytest.mark.parametrize(
    ("kind", "spec", "expected"),
    [
        pytest.param("HTTPRoute", "hostnames: [a.org, shop.example.org]", True, id="Gateway API"),
        pytest.param("Route", "host: shop.example.org", True, id="OpenShift"),
        pytest.param("VirtualService", "hosts: [shop.example.org]", True, id="Istio"),
        pytest.param("HTTPProxy", "virtualhost: {fqdn: shop.example.org}", True, id="Contour"),
        pytest.param("HTTPRoute", "hostnames: [a.org]", False, id="another host"),
        pytest.param("Certificate", "hosts: [shop.example.org]", False, id="no route"),
    ],
)
def test_a_route_of_another_name_needs_the_same_host(kind, spec, expected):
    before, after = manifest("Ingress", "web", INGRESS), manifest(kind, "shop", f"spec:\n  {spec}")
    assert pairs([before], [after]) == [(before, after)] * expected


def test_a_name_counts_before_a_host_that_several_routes_share():
    removed = [manifest("Ingress", name, INGRESS) for name in ("web", "admin")]
    route = "spec: {hostnames: [shop.example.org]}"
    added = [manifest("HTTPRoute", name, route) for name in ("shop", "web")]
    assert pairs(removed, added) == [(removed[0], added[1]), (removed[1], added[0])]
