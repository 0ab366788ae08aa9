"""The repositories and tags of a chart and of its program."""

import pytest

from pkgupdate.releases.project_tags import find_tag
from pkgupdate.sources.chart_projects import chart_releases

GITHUB = "https://github.com"


def releases(*sources, address="https://charts.example.com/hub", **metadata):
    about = {"name": "hub", "version": "1.2.0", "appVersion": "3.4.0", "sources": list(sources)}
    return chart_releases(address, about | metadata)


def test_the_program_is_the_source_with_the_charts_name():
    chart, program = releases(
        f"{GITHUB}/x/exporter", f"{GITHUB}/o/helm-charts/tree/main/hub", f"{GITHUB}/o/hub.git"
    )
    assert chart.repos == (f"{GITHUB}/o/helm-charts", f"{GITHUB}/o/hub")
    assert program.repos == (f"{GITHUB}/o/hub",)


def test_the_table_knows_a_program_that_the_chart_does_not_name():
    _, program = releases(f"{GITHUB}/cloudnative-pg/charts", name="cloudnative-pg")
    assert program.repos == (f"{GITHUB}/cloudnative-pg/cloudnative-pg",)
    assert len(releases(f"{GITHUB}/stranger/charts", name="cloudnative-pg")) == 1


def test_github_pages_name_the_repository_that_serves_a_chart():
    (chart,) = releases(address="https://o.github.io/charts/hub")
    assert chart.repos == (f"{GITHUB}/o/charts",)


@pytest.mark.parametrize(
    "link",
    [
        "http://github.com/o/hub",
        "https://github.com:8443/o/hub",
        "https://github.com.example.org/o/hub",
        "https://gitlab.example.org/o/hub",
        "https://github.com@example.org/o/hub",
        "https://github.com/../hub",
        "https://github.com/o",
        "file:///srv/o/hub",
        {"url": "x"},
    ],
)
def test_only_well_known_hosts_and_the_charts_own_are_named(link):
    assert [release.repos for release in releases(link)] == [()]
    assert releases("https://charts.example.com/o/hub")[0].repos


@pytest.mark.parametrize(
    ("repo", "tag", "is_chart"),
    [
        ("o/charts", "hub-1.2.0", True),
        ("o/charts", "hub-v1.2.0", True),
        ("o/charts", "hub-crds-1.2.0", False),
        ("o/charts", "hub-11.2.0", False),
        ("o/hub", "helm-chart-1.2.0", True),
        ("o/hub", "hub-helm-chart-1.2.0", True),
        ("o/hub", "agent-helm-chart-1.2.0", False),
        ("o/hub-helm", "v1.2.0", True),
        ("o/hub", "v1.2.0", False),
    ],
)
def test_a_chart_is_not_mistaken_for_a_neighbour_or_its_program(repo, tag, is_chart):
    assert bool(find_tag(releases()[0], repo, [tag])) is is_chart


def test_a_program_is_not_mistaken_for_its_chart():
    _, program = releases(f"{GITHUB}/o/hub")
    assert find_tag(program, "o/hub", ["hub-chart-3.4.0", "sdk/v3.4.0"]) is None
    assert find_tag(program, "o/hub", ["hub-3.4.0", "v3.4.0"]) == "v3.4.0"
