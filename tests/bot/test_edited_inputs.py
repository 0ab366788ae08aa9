"""The team's own edits are proposed once, whatever becomes of a newer version."""

import os
from pathlib import Path

import pytest

from pkgupdate.bot.updating import JobUpdates
from pkgupdate.errors import PkgUpdateError
from tests.support.auto_merge import AUTO
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.helm_repository import helm_repository
from tests.support.job_requests import merge, open_titles, set_policy

RULE = "customize: {labels: {team: blue}}\n"
INPUTS = "up-p.inputs"


def number(host, branch):
    return host.requests.index(host.find(branch)[0])


@pytest.fixture
def declined(runner, host):
    runner.publish("v1.1.0")
    runner.job()
    host.change(0, state="closed")
    set_policy(runner, RULE)


@pytest.mark.parametrize(("mode", "branch"), [("each", INPUTS), ("release", INPUTS), ("one", "up")])
def test_a_rule_is_proposed_once_after_a_decline(runner, host, declined, mode, branch):
    words = f"--requests={mode}"
    assert "1 declined. 1 separate input update: 1 in review." in runner.job(words)
    pushed = runner.pushed(branch)
    proposed = git(runner.local, "show", f"{pushed}:p/a.yaml")
    assert "team: blue" in proposed and "v1.0.0" in proposed
    assert open_titles(host)[branch].startswith("Update p with edited rules (v1.0.0 at ")
    runner.job(words)
    assert (len(host.requests), runner.pushed(branch)) == (2, pushed)
    merge(runner, host, 1)
    assert "separate" not in runner.job(words)
    assert len(host.requests) == 2


@pytest.mark.parametrize("policy", ["", "range: patch\n"])
def test_it_closes_when_the_edit_is_reverted_and_declines_nothing(runner, host, declined, policy):
    runner.job()
    set_policy(runner, policy)
    assert "no edited inputs left" in runner.job()
    assert not host.open_requests()
    set_policy(runner, RULE)
    runner.job()
    assert list(open_titles(host)) == [INPUTS]


@pytest.mark.parametrize(("closed", "kept"), [("up-p", INPUTS), (INPUTS, "up-p")])
def test_closing_one_pull_request_does_not_decline_the_other(runner, host, closed, kept):
    runner.publish("v1.1.0")
    set_policy(runner, RULE)
    runner.job()
    assert git(runner.local, "branch", "--show-current").strip() == "up-p"
    host.change(number(host, closed), state="closed")
    assert "1 declined" in runner.job()
    assert (list(open_titles(host)), len(host.requests)) == ([kept], 2)


def test_it_closes_when_the_newer_version_is_merged(runner, host):
    runner.publish("v1.1.0")
    set_policy(runner, RULE)
    runner.job("--requests=release")
    merge(runner, host, number(host, "up-p"))
    assert "All packages are up to date" in runner.job("--requests=release")
    assert not host.open_requests()


def test_a_young_version_does_not_delay_a_rule_and_later_replaces_it(runner, host):
    runner.publish("v1.0.1")
    set_policy(runner, RULE)
    assert "1 held back. 1 separate input update" in runner.job(AUTO, "--minimum-release-age=3d")
    assert "a different pull request replaces it" in runner.job(AUTO)
    assert list(open_titles(host)) == ["up-p"]


def test_an_error_at_the_locked_version_is_reported_and_fails_no_job(runner, host, monkeypatch):
    update = JobUpdates.update

    def fail_for_inputs(self, outcome, earlier):
        done = update(self, outcome, earlier)
        error = PkgUpdateError("git-failed", "the version is gone")
        return done._replace(error=error) if outcome.is_for_inputs else done

    monkeypatch.setattr(JobUpdates, "update", fail_for_inputs)
    runner.publish("v1.1.0")
    set_policy(runner, RULE)
    assert "the version is gone" in runner.job()
    assert list(open_titles(host)) == ["up-p"]


@pytest.mark.slow
def test_values_are_rendered_with_the_locked_chart(runner, host, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
    with helm_repository(tmp_path) as charts:
        charts.publish("1.0.0", config_map(a="'{{ .Values.size }}'", b="old"))
        runner.push({"../values.yaml": "size: small\n"})
        runner.ok("get", "--chart", f"{charts.url}/app@1.0.0", "web", "--values", "values.yaml")
        runner.push({})
        charts.publish("1.1.0", config_map(a="'{{ .Values.size }}'", b="new"))
        runner.job("web")
        host.change(0, state="closed")
        runner.push({"../values.yaml": "size: large\n"})
        runner.job("web")
        assert host.requests[1].title.startswith("Update web with edited values (1.0.0 at ")
        host.change(1, state="closed")
        assert "1 separate input update: 1 declined" in runner.job("web")

        runner.push({"../values.yaml": "size: huge\n"})
        runner.job("web")
        merge(runner, host, 2)
        rendered = "".join(path.read_text() for path in Path("web").glob("*.yaml"))
        assert "huge" in rendered and "b: old" in rendered
        host.change(0, title="[retry]")
        summary = runner.job("web")
    assert "1 in review" in summary and "reverted" not in summary and "separate" not in summary
