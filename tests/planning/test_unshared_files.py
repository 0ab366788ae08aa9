"""An ignored file that misses an update is named; one that was only edited is not."""

import json
from pathlib import Path

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.helm_repository import helm_repository
from tests.support.registry_fixtures import programs

__all__ = ["fork", "isolated_home", "programs", "run"]
pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("programs")]

SECRET = """\
apiVersion: v1
kind: Secret
metadata:
  name: app
  labels:
    helm.sh/chart: app-{{ .Chart.Version }}
    chart: app-{{ .Chart.Version }}
stringData:
  host: {{ .Values.host }}
  password: change-me
"""
FILE = Path("p/secret.yaml")


@pytest.fixture
def chart(tmp_path, fork):
    with helm_repository(tmp_path) as charts:
        for version, more in (("1.0.0", ""), ("1.0.1", ""), ("1.0.2", "  user: app\n")):
            charts.publish(version, SECRET + more, name="secret.yaml")
        Path(".gitignore").write_text("secret.yaml\n")
        Path("values.yaml").write_text("host: old-db\n")
        fork.ok("get", f"--chart={charts.url}/app@1.0.0", "p", "--values=values.yaml")
        fork.edit({})
        yield fork


def names_the_file(fork, address="p", *words):
    report = json.loads(fork.ok("update", address, "--format=json", *words))
    return "secret.yaml" in json.dumps(report["verdict"]["reasons"])


@pytest.mark.parametrize(("version", "is_named"), [("1.0.1", False), ("1.0.2", True)])
def test_both_clones_learn_of_a_change_beyond_the_version_label(chart, version, is_named):
    own = FILE.read_text().replace("change-me", "our-password")
    FILE.unlink()  # as in a colleague's clone
    assert names_the_file(chart, f"p@{version}", "--commit") is is_named
    FILE.write_text(own)
    assert names_the_file(chart) is is_named
    assert "gone back" not in chart.run("status", "p").out


def test_a_reverted_value_is_named_until_it_is_corrected(chart):
    Path("values.yaml").write_text("host: wrong-db\n")
    assert not names_the_file(chart, "p", "--commit")
    git(chart.local, "revert", "--no-edit", "HEAD")
    assert names_the_file(chart)
    FILE.write_text(FILE.read_text().replace("wrong-db", "old-db"))
    assert not names_the_file(chart)


def test_own_edits_are_not_named_over_three_updates(chart):
    FILE.write_text(FILE.read_text().replace("change-me", "our-password") + "  extra: ours\n")
    for version in ("1.0.1", "1.0.2", "1.0.2"):
        assert not names_the_file(chart, f"p@{version}", "--commit")


def test_an_own_value_for_a_new_key_is_not_named(chart):
    chart.ok("update", "p@1.0.2", "--commit")
    FILE.write_text(FILE.read_text().replace("user: app", "user: ours"))
    assert not names_the_file(chart)


@pytest.mark.parametrize("is_ignored", [True, False], ids=["ignored", "deleted"])
def test_a_git_upstream_changes_a_file_that_this_clone_lacks(fork, is_ignored):
    for number in (0, 1):
        files = {"a.yaml": config_map("a"), "secret.yaml": config_map("b", key=number)}
        fork.release(files, f"v1.0.{number}")
    fork.get("v1.0.0")
    FILE.unlink()
    Path(".gitignore").write_text("secret.yaml\n" * is_ignored)
    fork.edit({})
    assert names_the_file(fork, "p@v1.0.1") is is_ignored
