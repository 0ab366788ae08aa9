"""A package that is behind either merges, or is on the dashboard with its true cause."""

import time

import pytest

from pkgupdate.bot import dashboard
from pkgupdate.bot.checks import Checks, Result, judge
from pkgupdate.bot.dashboard_entries import entry_for_stuck_merge
from pkgupdate.bot.hosts.host import host_error
from tests.support.example import git
from tests.support.forks import POLICY, config_map
from tests.support.gitea_server import running_gitea

WORDS = ("--auto-merge=squash", "--dashboard")
DAY = 86400


@pytest.fixture
def wait(monkeypatch):
    """Advance the dashboard's clock, which starts at 2030-01-01."""

    class Clock:
        now, gmtime, strftime = 1893456000, time.gmtime, time.strftime

        @classmethod
        def time(cls):
            return cls.now

    monkeypatch.setattr(dashboard, "time", Clock)
    return lambda days: setattr(Clock, "now", Clock.now + days * DAY)


def unfolded(body):
    return body.replace("\\", "").partition("Last run: ")[0]


def test_a_review_keeps_its_date_through_releases_and_failures(runner, host, wait, monkeypatch):
    runner.publish("v2.0.0")
    runner.job(*WORDS)
    wait(5)
    runner.job(*WORDS)
    assert host.calls.count("dashboard") == 2

    runner.push({"../pkgupdate.yaml": POLICY + "range: [\n"})
    monkeypatch.setenv("CI_JOB_URL", "https://ci.example.com/1")
    runner.job(*WORDS, code=1)
    assert "[log](<https://ci.example.com/1>) | 2030-01-06 | error[" in unfolded(
        host.issues[0].body
    )
    monkeypatch.setenv("CI_JOB_URL", "https://ci.example.com/2")
    runner.job(*WORDS, code=1)
    assert host.calls.count("dashboard") == 3

    monkeypatch.delenv("CI_JOB_URL")
    runner.push({"../pkgupdate.yaml": None})
    runner.publish("v2.0.1")
    runner.job(*WORDS)
    (issue,) = host.issues
    assert "v1.0.0 → v2.0.1 | 2030-01-01 | it needs a review: a major release" in unfolded(
        issue.body
    )


def test_a_decline_that_blocks_later_minor_versions_needs_a_person(runner, host):
    runner.push({"../pkgupdate.yaml": POLICY + "verdict: strict\n"})
    runner.publish("v1.1.0")
    runner.job(*WORDS)
    host.change(0, state="closed")
    runner.job(*WORDS)
    assert unfolded(host.issues[0].body).strip() == "Nothing needs a person."
    assert "add `[retry]` to the pull request's title" in host.issues[0].body

    runner.publish("v1.2.0")
    runner.job(*WORDS)
    assert "declined, and v1.2.0 is proposed only after it" in unfolded(host.issues[0].body)
    runner.job(*WORDS, "--range=patch")
    assert unfolded(host.issues[0].body).strip() == "Nothing needs a person."


def test_a_hold_says_how_to_lift_it(runner, host):
    runner.publish("v1.0.1")
    runner.job(*WORDS)
    host.cancel_auto_merge(0)
    host.change(0, is_draft=True)
    runner.job(*WORDS)
    assert "or mark it as ready and enable its auto-merge |" in unfolded(host.issues[0].body)


def test_a_reviewers_commit_warns_that_deleting_the_branch_declines(runner, host):
    runner.publish("v1.0.1")
    runner.job(*WORDS)
    host.change(0, url="pulls/0")
    runner.edit({"b.yaml": config_map("mine", a=1)})
    git(runner.local, "push", "-q", "origin", "up-p")
    runner.job(*WORDS)
    assert "delete its branch to decline its version" in unfolded(host.issues[0].body)

    git(runner.local, "push", "-q", "origin", ":up-p")
    host.change(0, state="closed")
    assert "1 declined" in runner.job(*WORDS)


def test_a_review_is_shown_by_a_runner_whose_clock_is_behind(runner, host, wait):
    runner.publish("v2.0.0")
    wait(2)
    runner.job(*WORDS)
    wait(-1)
    runner.job(*WORDS)
    assert "it needs a review" in unfolded(host.issues[0].body)


def test_a_failure_of_the_whole_job_is_shown(runner, host):
    runner.job(*WORDS, "missing", code=1)
    assert "| `the job` |" in unfolded(host.issues[0].body)


def test_an_upstream_that_changed_its_tags_needs_a_person(runner, host):
    runner.release({"a.yaml": config_map(a="r21")}, "R21")
    runner.ok("update", "p@R21")
    runner.push({})
    runner.job(*WORDS)
    assert "this tag format is not recognized" in unfolded(host.issues[0].body)


def test_a_closed_dashboard_is_reopened_and_another_job_has_its_own(runner, host):
    runner.job(*WORDS)
    assert unfolded(host.issues[0].body).strip() == "Nothing needs a person."
    host.issues[0] = host.issues[0]._replace(is_open=False)
    runner.job(*WORDS)
    runner.job(*WORDS, "--branch=other")
    assert [issue.is_open for issue in host.issues] == [True, True]


def test_an_idle_job_writes_the_date_of_its_run_once_a_day(runner, host, wait):
    runner.job(*WORDS)
    runner.job(*WORDS)
    assert "Last run: 2030-01-01 (UTC). If a scheduled run is missing" in host.issues[0].body
    wait(1)
    runner.job(*WORDS)
    assert "Last run: 2030-01-02" in host.issues[0].body
    assert host.calls.count("dashboard") == 2


@pytest.mark.parametrize(
    ("old_branch_stays", "branches"), [(False, ["trunk"]), (True, ["main", "trunk"])]
)
def test_the_dashboard_follows_a_renamed_branch(runner, host, wait, old_branch_stays, branches):
    runner.publish("v2.0.0")
    runner.job(*WORDS)
    wait(3)
    git(runner.local, "switch", "-q", "-c", "trunk", "main")
    git(runner.local, "push", "-q", "origin", "trunk")
    origin = runner.local.parent / "origin"
    git(origin, "symbolic-ref", "HEAD", "refs/heads/trunk")
    if not old_branch_stays:
        git(origin, "branch", "-q", "-D", "main")
    runner.step(*WORDS)
    runner.step(*WORDS)
    assert [issue.title for issue in host.issues] == [f"Package updates for {b}" for b in branches]
    assert "| 2030-01-01 | it needs a review" in host.issues[0].body


def test_without_permission_the_job_says_so_and_goes_on(runner, host, monkeypatch):
    def refuse():
        raise host_error("read the dashboard", "HTTP 403")

    monkeypatch.setattr(host, "dashboard_issues", refuse)
    runner.publish("v1.0.1")
    summary = runner.job(*WORDS)
    assert "1 merging" in summary and "The token needs write access to issues." in summary


@pytest.mark.parametrize(
    ("states", "required", "cause"),
    [
        ({"a": "failure", "b": "queued"}, ["c"], "the check `a` failed"),
        ({"ci / lint": "success"}, ["ci / *", "e2e"], "the check `e2e` never started"),
        ({"a": "pending", "b": "queued"}, [], "the checks `a`, `b` did not finish"),
        ({"a": "manual", "b": "created"}, [], "a person must start or approve the check `a`"),
        ({}, [], "no check has started"),
        ({"test [3.11]": "success"}, ["test [3.11]"], "its checks passed"),
    ],
)
def test_a_stuck_merge_names_its_check(states, required, cause):
    checks = judge((Result(*item) for item in states.items()), required)
    assert entry_for_stuck_merge(checks).cause.endswith(cause)


@pytest.mark.parametrize(
    ("checks", "needs_person"),
    [
        pytest.param(Checks(failed=["unit"]), True, id="failed"),
        pytest.param(Checks(manual=["unit"]), True, id="manual"),
        pytest.param(Checks(running=["unit"]), False, id="running"),
        pytest.param(Checks(failed=["unit"], required=["lint"]), False, id="not required"),
    ],
)
def test_a_check_that_blocks_a_merge_needs_a_person_at_once(runner, host, checks, needs_person):
    runner.publish("v1.0.1")
    host.checks = checks
    runner.job(*WORDS)
    assert ("the check `unit`" in unfolded(host.issues[0].body)) is needs_person


@pytest.mark.slow
def test_a_clean_update_that_does_not_merge_is_shown_after_two_days(
    runner, tmp_path, monkeypatch, wait
):
    with running_gitea(tmp_path / "gitea") as gitea:
        git(runner.local, "remote", "set-url", "origin", gitea.address("config"))
        git(runner.local, "push", "-q", "origin", "main")
        gitea.wait_for_first_push("config")
        gitea.require_check("config")
        gitea.ask("config/issues", title="Other", body="Text")
        monkeypatch.setenv("GITEA_ACTIONS", "true")
        monkeypatch.setenv("GITHUB_SERVER_URL", f"http://127.0.0.1:{gitea.port}")
        monkeypatch.setenv("GITHUB_REPOSITORY", "bob/config")
        monkeypatch.setenv("GH_TOKEN", gitea.new_token())

        def after_a_day():
            runner.job(*WORDS)
            wait(1)
            (issue,) = gitea.ask("config/issues?type=issues&labels=pkgupdate:dashboard")
            return unfolded(issue["body"])

        runner.publish("v1.0.1")
        assert after_a_day() == after_a_day() == "Nothing needs a person.\n\n"
        assert "| 2030-01-01 | it is clean, but not merged: the check `ci` never" in after_a_day()
        commit = gitea.ask("config/pulls/2")["head"]["sha"]
        gitea.ask(f"config/statuses/{commit}", state="failure", context="ci")
        assert "the check `ci` failed" in after_a_day()


def test_an_untracked_copy_is_listed_until_it_is_dismissed(runner, host):
    address = "https://example.com/v1.0.0/shop.yaml"
    runner.push({"../shop/shop.yaml": f"# from {address}\n{config_map(a='b')}"})
    runner.job(*WORDS)
    assert "`pkgupdate adopt shop/shop.yaml " in host.dashboard_issues()[0].body
    runner.push({"../.gitattributes": "shop/** pkgupdate-ignore\n"})
    runner.job(*WORDS)
    assert "Not tracked" not in host.dashboard_issues()[0].body


def test_the_commands_of_an_error_can_be_copied_from_the_page(runner, host):
    """Outside of code, an invisible character follows `@`, so that it mentions nobody."""
    runner.publish("v1.1.0")
    runner.push({"Kptfile": runner.read("Kptfile").partition("upstreamLock")[0]})
    runner.job("p@v1.1.0", *WORDS, code=1)
    assert "`pkgupdate update p@v1.1.0 --original TAG`" in host.issues[0].body
    assert "The job runs in" not in host.issues[0].body


def test_a_job_in_a_subfolder_says_where_its_commands_run(runner, host, monkeypatch):
    monkeypatch.chdir("p")
    runner.job(*WORDS)
    assert "The job runs in `p`. Run this page's commands there." in host.issues[0].body


def test_a_commit_pin_is_not_sent_to_releases_that_do_not_exist(runner, host):
    runner.ok("update", f"p@{runner.release({'b.yaml': config_map('b')})}")
    runner.push({})
    git(runner.upstream, "tag", "-d", "v1.0.0")
    runner.release({"c.yaml": config_map("c")})
    runner.job(*WORDS)
    rows = unfolded(host.issues[0].body)
    assert "1 newer commit on main" in rows and "choose a branch or a newer commit" in rows
