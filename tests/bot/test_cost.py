"""What a scheduled run asks for, with an empty cache as in CI.

The invariant: each upstream and chart index is asked once, and only new versions are fetched.
"""

import os
import shutil
from pathlib import Path

import pytest

from pkgupdate.bot import updating
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.helm_repository import helm_repository

pytestmark = pytest.mark.usefixtures("processes")
WHOLE_HISTORY = "--depth=2147483647"


@pytest.fixture
def calls(tmp_path, monkeypatch):
    """Return a function that runs some work, and lists its requests to upstreams and helm calls."""

    def record(work, helm=None):
        folder, log = tmp_path / "bin", tmp_path / "calls"
        folder.mkdir(exist_ok=True)
        log.write_text("")
        for name, real in (("git", shutil.which("git")), ("helm", helm)):
            (folder / name).write_text(f'#!/bin/sh\necho {name} "$*" >>{log}\nexec {real} "$@"\n')
            (folder / name).chmod(0o755)
        with monkeypatch.context() as patch:
            patch.setenv("PATH", str(folder), prepend=os.pathsep)
            patch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
            work()
        shutil.rmtree(tmp_path / "empty", ignore_errors=True)
        lines = [line.split() for line in log.read_text().splitlines()]
        return [words for words in lines if "upstream" in words or words[0] == "helm"]

    return record


def count(calls, word):
    return sum(word in words for words in calls)


def add_copies(runner, *names):
    for name in names:
        shutil.copytree(runner.local / "p", runner.local / name)
    runner.push({})


@pytest.mark.parametrize("command", ["bot", "outdated", "update --all @latest"])
def test_nothing_new_takes_one_listing_of_refs(runner, host, calls, command):
    add_copies(runner, "q", "r")
    asked = calls(runner.job if command == "bot" else lambda: runner.ok(*command.split()))
    assert (len(asked), count(asked, "ls-remote")) == (1, 1)


def test_images_that_name_no_later_release_cost_no_fetch(runner, host, calls):
    runner.push(
        {"own.yaml": config_map("own", image="acme/app:v1.0.0", sidecarimage="redis:7.2.3")}
    )
    asked = calls(runner.job)
    assert (len(asked), count(asked, "ls-remote")) == (1, 1)


def test_a_release_with_notes_needs_no_history(runner, host, calls):
    add_copies(runner, "q")
    notes = "# v1.0.1\n- Warms the pot\n"
    runner.release({"a.yaml": config_map(a=2), "CHANGELOG.md": notes}, "v1.0.1")
    asked = calls(runner.job)
    assert (count(asked, "ls-remote"), count(asked, WHOLE_HISTORY)) == (1, 0)
    assert ["Warms the pot" in request.body for request in host.requests] == [True, True]


def test_a_release_that_nothing_describes_lists_its_commits(runner, host):
    runner.release({"a.yaml": config_map(a=2)}, "v1.0.1", message="Warm the pot")
    runner.job()
    assert "Warm the pot" in host.requests[0].body


@pytest.mark.parametrize("requests", ["each", "one"])
def test_planning_in_advance_changes_no_pull_request(runner, host, monkeypatch, requests):
    add_copies(runner, "q", "r")
    runner.push({"../q/a.yaml": config_map(a="own")})
    runner.publish("v1.0.1")

    def proposed():
        host.requests.clear()
        runner.job(f"--requests={requests}")
        return [
            (r.body, git(runner.local, "rev-parse", f"{r.branch}^{{tree}}")) for r in host.requests
        ]

    in_advance = proposed()
    monkeypatch.setattr(updating.JobUpdates, "prepare", lambda *_: None)
    assert proposed() == in_advance
    assert len(in_advance) == (3 if requests == "each" else 1)


def write_values(runner, text):
    runner.push({"../values.yaml": text})


@pytest.fixture
def charts(runner, tmp_path, monkeypatch):
    """Two copies of a chart, with one values file."""
    monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
    with helm_repository(tmp_path) as charts:
        charts.publish("1.0.0", config_map(a="'{{ .Values.size }}'"), "size: small\n")
        write_values(runner, "size: large\n")
        for name in ("one", "two"):
            runner.ok("get", "--chart", f"{charts.url}/app@1.0.0", name, "--values", "values.yaml")
        runner.push({})
        charts.requests.clear()
        yield charts


@pytest.mark.slow
def test_unchanged_charts_take_one_index_and_no_render(runner, host, calls, charts):
    asked = calls(lambda: runner.job("--minimum-release-age=3d"), program("helm"))
    assert charts.requests == ["/index.yaml"]
    assert [words[1:3] for words in asked if words[0] == "helm"] == [
        ["repo", "list"],
        ["repo", "add"],
    ]


@pytest.mark.slow
def test_new_chart_versions_take_one_index(runner, host, charts):
    charts.publish("1.0.1", config_map(a="'{{ .Values.size }}'", b=1), "size: small\n")
    runner.job()
    assert (charts.requests.count("/index.yaml"), len(host.requests)) == (1, 2)


@pytest.mark.slow
def test_chart_with_a_recorded_pipe_says_that_the_bot_cannot_update_it(runner, host, charts):
    kptfile = Path("one/Kptfile").read_text()
    runner.push({"../one/Kptfile": kptfile.replace("../values.yaml", "(pipe)")})
    charts.publish("1.0.1", config_map(a="'{{ .Values.size }}'", b=1), "size: small\n")
    summary = runner.job(code=1)
    assert "the bot cannot update such a package" in summary
    assert len(host.requests) == 1


@pytest.mark.slow
def test_edited_values_and_options_are_rendered(runner, host, charts):
    write_values(runner, "size: large  # no effect\n")
    assert "All packages are up to date" in runner.job()

    write_values(runner, "size: 64Gi\n")
    runner.job()
    assert ["64Gi" in request.body for request in host.requests] == [True, True]


@pytest.mark.slow
def test_a_chart_that_was_replaced_is_noticed(runner, host, charts):
    charts.publish("1.0.0", config_map(a="other"))
    assert "digest-changed" in runner.job(code=1)
