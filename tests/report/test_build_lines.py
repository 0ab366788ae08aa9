"""Builds with one result share a line."""

from pkgupdate.builds.outcome import Build
from pkgupdate.report.build_lines import build_lines


def test_successes_share_a_line_and_so_do_failures_of_one_cause():
    builds = [
        Build("prod", "changed", "2 resources changed"),
        Build("eks", "broken", "no certs"),
        Build("dev", "unchanged"),
        Build("gke", "broken", "no certs"),
        Build("test", "changed", "2 resources changed"),
        Build("aks", "broken", "no patch"),
    ]
    assert list(build_lines(builds)) == [
        "3 builds succeed: prod, test (2 resources changed); dev (same output)",
        "builds eks, gke: fails, and did not build before the update (no certs)",
        "build aks: fails, and did not build before the update (no patch)",
    ]


def test_a_single_build_keeps_its_own_line():
    assert list(build_lines([Build("prod", "changed")])) == ["build prod: builds"]
