"""Helm judges the digest of a lock."""

import subprocess

import pytest
import yaml

from pkgupdate.builds.search.chart_parents import dependencies_in
from pkgupdate.planning.forks.chart_lock import ChartLock
from tests.support.conda_programs import program

ENTRIES = [
    {"name": "db", "version": ">=1.0.0 <2.0.0", "repository": "file://../db", "alias": "first"},
    {
        "name": "db",
        "version": "1.0.0",
        "repository": "file://../db",
        "tags": ["a&b", "größe"],
        "condition": "db.enabled",
        "import-values": ["data", {"parent": "a", "child": "b"}],
    },
]


@pytest.mark.integration
def test_the_digest_is_that_of_helm(tmp_path, processes):
    for name, entries in (("db", []), ("shop", ENTRIES)):
        (tmp_path / name).mkdir()
        chart = {"apiVersion": "v2", "name": name, "version": "1.0.0", "dependencies": entries}
        (tmp_path / name / "Chart.yaml").write_text(yaml.safe_dump(chart))
    command = [program("helm"), "dependency", "update", "--skip-refresh", tmp_path / "shop"]
    subprocess.run(command, check=True, capture_output=True)

    lock = ChartLock.parse((tmp_path / "shop/Chart.lock").read_bytes())
    wanted = dependencies_in((tmp_path / "shop/Chart.yaml").read_bytes())
    assert (lock.was_made_for(wanted), lock.was_made_for(wanted[:1])) == (True, False)
    assert lock.versions_of("db") == ["1.0.0", "1.0.0"]


@pytest.mark.parametrize(
    ("repository", "is_refused"),
    [("file://../db", True), ("@stable", False), ("alias:stable", False)],
)
def test_a_digest_proves_nothing_if_helm_replaces_an_alias_first(repository, is_refused):
    wanted = [{"name": "db", "version": "1.0.0", "repository": repository}]
    assert ChartLock(wanted, "sha256:other").is_refused_for(wanted) is is_refused
