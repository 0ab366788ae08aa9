"""Without required checks, no commit merges while a check has failed or is pending."""

import json
import random
import subprocess
import time

import pytest

from pkgupdate.bot.checks import Checks, Result, judge
from pkgupdate.bot.configured_ci import has_checks
from pkgupdate.bot.hosts.github import GitHub
from pkgupdate.bot.hosts.host import Description, PullRequest
from pkgupdate.bot.merging import CloneFacts
from pkgupdate.bot.publish import publish
from pkgupdate.bot.reconcile import Propose
from pkgupdate.bot.records import Record
from pkgupdate.errors import PkgUpdateError
from pkgupdate.onboarding.job_templates import render_template
from tests.bot.hosts.free_plans import FreeGitHub, FreeGitLab, Request, Run, github_run
from tests.support.auto_merge import AUTO
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.seeds import seeds

CHECKS = ("lint", "e2e", "scan")
GREEN = dict.fromkeys(CHECKS, "success")
PLANS = {
    "github": FreeGitHub,
    "github without check runs": lambda: FreeGitHub(refused=("check-runs",)),
    "gitlab": FreeGitLab,
}
every_plan = pytest.mark.parametrize("plan", PLANS)


def run_bot(server, commit, *, has_ci=True, hours_old=0):
    host, record = server.connect(), Record(versions=(commit,))
    text = Description("main", f"Update to {commit}", "Clean.")
    goal = Propose(commit, server.head != commit, text, record, True, "squash")
    clone = CloneFacts(lambda: has_ci, lambda _: time.time() - hours_old * 3600)
    (result,) = publish(host, [{"up": goal}], host.open_requests(), server.push, clone)
    assert result.error is None
    return result


def with_earlier_request(server):
    server.requests.append(Request("old", is_merged=True))
    server.checks["old"] = dict(GREEN)
    return server


@pytest.mark.integration
@every_plan
@pytest.mark.parametrize("seed", seeds(200, default=10))
def test_a_commit_merges_exactly_in_the_first_run_after_all_checks_passed(plan, seed):
    server, chance, release = with_earlier_request(PLANS[plan]()), random.Random(seed), 0
    for _ in range(150):
        commit, event = f"c{release}", chance.choices(["run", "check", "release"], [8, 16, 1])[0]
        if event == "release":
            release += 1
        elif event == "check" and server.head:  # it starts, ends, or is run again
            state = chance.choices(["pending", "failed", "success"], [1, 1, 5])[0]
            server.checks.setdefault(server.head, {})[chance.choice(CHECKS)] = state
        elif event == "run":
            is_green = server.checks.get(commit) == GREEN
            result = run_bot(server, commit)
            assert server.requests[-1].is_merged == bool(result.merged) == is_green
            assert is_green or "once its checks have passed" in result.note_of("up")
            release += is_green
    assert sum(request.is_merged for request in server.requests) > 1


def is_green(runs):
    """State the rule from the commit's history, apart from how the bot groups results."""
    latest, cancelled = {}, set()
    for run in runs:
        for job, state in run.jobs.items():
            if state == "canceled":
                cancelled.add((run.workflow, job))
            elif state != "skipped":
                latest[run.workflow, job, run.event] = state
    has_ended = all(run.state != "pending" for run in runs)
    are_forgiven = cancelled <= {(workflow, job) for workflow, job, _ in latest}
    return has_ended and are_forgiven and set(latest.values()) <= {"success"}


def random_run(number, chance):
    """A host cancels all that is left of a run, so no job of it is pending or fails later."""
    ending = chance.choices(["failed", "canceled", "pending", "success"], [3, 3, 1, 3])[0]
    states = chance.choices(["success", "skipped", ending], [2, 1, 2], k=2)
    if ending == "canceled":
        states = [chance.choice(["canceled", "skipped"]), "canceled"]
    jobs = dict(zip(("lint", "unit"), states, strict=True))
    return Run(number, jobs, chance.choice([1, 1, 2]), chance.choice(["push", "push", "request"]))


@pytest.mark.integration
@every_plan
@pytest.mark.parametrize("seed", seeds(100, default=3))
def test_a_commit_with_several_runs_merges_exactly_if_all_that_ran_is_green(plan, seed):
    chance, verdicts = random.Random(seed), set()
    for _ in range(60):
        server = PLANS[plan]()
        run_bot(server, "c")
        server.runs["c"] = runs = [random_run(n + 1, chance) for n in range(chance.randint(1, 4))]
        assert bool(run_bot(server, "c").merged) == is_green(runs), runs
        verdicts.add(is_green(runs))
    assert verdicts == {True, False}


@every_plan
def test_a_repository_without_ci_merges_in_the_same_run(plan):
    assert run_bot(PLANS[plan](), "c", has_ci=False).merged


@every_plan
def test_checks_on_earlier_pull_requests_are_ci(plan):
    server = with_earlier_request(PLANS[plan]())
    assert not any(run_bot(server, "c", has_ci=False).merged for _ in range(2))


@pytest.mark.parametrize("refused", [("check-runs", "actions/runs"), ("/status",)])
def test_checks_that_the_token_cannot_read_are_pending(refused):
    server = FreeGitHub(refused=refused)
    run_bot(server, "c")
    server.checks["c"] = GREEN
    result = run_bot(server, "c")
    assert not result.merged and "read access to Actions and Commit statuses" in result.note_of(
        "up"
    )


def test_a_check_that_only_some_earlier_pull_requests_had_is_not_awaited():
    server = with_earlier_request(FreeGitHub())
    server.requests.append(Request("docs", is_merged=True))
    server.checks |= {"docs": {"lint": "success"}, "c": {"lint": "success"}}
    assert [bool(run_bot(server, "c").merged) for _ in range(2)] == [False, True]


@every_plan
@pytest.mark.parametrize("state", ["success", "pending", "failed", None])
def test_a_usual_check_that_never_starts_delays_a_green_commit_only_for_hours(plan, state):
    server = with_earlier_request(PLANS[plan]())
    run_bot(server, "c")
    server.checks["c"] = {"lint": state} if state else {}
    assert not run_bot(server, "c", hours_old=5).merged
    assert bool(run_bot(server, "c", hours_old=7).merged) == (state == "success")


@pytest.mark.parametrize("reads_check_runs", [True, False])
@pytest.mark.parametrize(
    ("other", "has_jobs", "is_green"),
    [
        (github_run("ci", "failure", suite=2), True, True),
        (github_run("ci", "cancelled", suite=2), True, True),
        (github_run("ci", "failure", suite=2, event="push"), True, False),
        (github_run("ci", "cancelled", suite=2, event="push"), True, True),
        (github_run("ci", "failure", suite=2) | {"run_started_at": "repeated"}, True, False),
        (github_run("ci", None, suite=2), False, False),
        (github_run("ci", "cancelled", suite=2, workflow=2), True, False),
        (github_run("e2e", None, suite=2, workflow=2), False, False),
        (github_run("e2e", "startup_failure", suite=2, workflow=2), False, False),
    ],
)
def test_on_github_the_newest_run_of_each_workflow_counts(
    reads_check_runs, other, has_jobs, is_green
):
    workflows = [github_run("ci", "success", suite=3), other]
    jobs = workflows if has_jobs else workflows[:1]
    assert is_green_on_github(workflows, jobs, reads_check_runs) is is_green


@pytest.mark.parametrize("reads_check_runs", [True, False])
@pytest.mark.parametrize("earlier", ["failure", "success", None])
def test_on_github_a_run_that_a_label_skips_replaces_nothing(reads_check_runs, earlier):
    runs = [github_run("ci", "skipped", suite=2), github_run("ci", earlier)]
    assert is_green_on_github(runs, runs, reads_check_runs) is (earlier == "success")


def checks_on_github(workflows, jobs, reads_check_runs, merge_state="CLEAN"):
    def gh(command, _stdin):
        path = " ".join(command)
        own = [job for job in jobs if f"runs/{job['id']}/" in path]
        answer = {"workflow_runs": workflows, "check_runs": jobs, "jobs": own, "statuses": []}
        is_refused = "/rules/" in path or ("check-runs" in path and not reads_check_runs)
        return is_refused, merge_state if "pr view" in path else json.dumps(answer)

    return GitHub("h/o/r", gh).read_checks(PullRequest("1", commit="c"))


def is_green_on_github(*arguments):
    return not checks_on_github(*arguments).unfinished_or_failed


@pytest.mark.parametrize("reads_check_runs", [True, False])
def test_a_job_with_continue_on_error_is_named_as_github_shows_it(reads_check_runs):
    workflows, jobs = [github_run("ci", "success")], [github_run("a", "failure")]
    assert checks_on_github(workflows, jobs, reads_check_runs, "UNSTABLE").failed == ["a"]


@pytest.mark.parametrize("reads_check_runs", [True, False])
@pytest.mark.parametrize(
    ("event", "cancelled_run", "passed_run", "failed"),
    [
        pytest.param("pull_request", {}, {"unit": "success"}, [], id="all ran later"),
        pytest.param("pull_request", {}, {"unit": "skipped"}, ["unit"], id="label skips tests"),
        pytest.param("push", {}, {"deploy": "skipped"}, [], id="twin for a different event"),
        pytest.param(
            "pull_request", {"deploy": "skipped"}, {"deploy": "skipped"}, [], id="both skip it"
        ),
        pytest.param("push", {"unit": "cancelled"}, {"unit (arm)": "success"}, [], id="matrix"),
        pytest.param(
            "push", {"on ${{ matrix.os }}": "cancelled"}, {"on arm": "success"}, [], id="expression"
        ),
        pytest.param("push", {"e2e": "cancelled"}, {"e2e / up": "success"}, [], id="called"),
        pytest.param(
            "push",
            {"${{ matrix.os }}": "cancelled"},
            {},
            ["${{ matrix.os }}"],
            id="only an expression",
        ),
        pytest.param(
            "push",
            {"unit": "cancelled"},
            {"unit": "skipped", "unit (docs)": "success"},
            ["unit"],
            id="similar job in the passed run",
        ),
        pytest.param(
            "push",
            {"unit": "cancelled", "unit (docs)": "success"},
            {},
            ["unit"],
            id="similar job in the cancelled run",
        ),
    ],
)
def test_on_github_a_cancelled_run_is_forgiven_only_if_its_jobs_passed(
    reads_check_runs, event, cancelled_run, passed_run, failed
):
    workflows = [github_run("ci", "cancelled", event=event), github_run("ci", "success", suite=2)]
    jobs = [github_run(name, state) for name, state in cancelled_run.items()]
    jobs += [
        github_run(n, state, suite=2) for n, state in {"lint": "success", **passed_run}.items()
    ]
    assert checks_on_github(workflows, jobs, reads_check_runs).failed == failed


def test_without_check_runs_a_cancelled_job_leaves_the_checks_of_apps_unknown():
    runs = [github_run("ci", "success"), github_run("ci", "cancelled", suite=2, event="push")]
    with pytest.raises(PkgUpdateError) as raised:
        checks_on_github(runs, runs, False, "UNSTABLE")
    assert "a token that can read check runs" in raised.value.hint


def test_a_passed_check_hides_no_failed_one_of_the_same_name():
    states = ("success", "failure", "success")
    assert judge(Result("build", state) for state in states).failed == ["build"]


def test_auto_merge_of_an_earlier_commit_ends_if_checks_are_no_longer_required(runner, host):
    runner.push({"../Jenkinsfile": "pipeline {}"})
    runner.publish("v1.0.1")
    runner.job(AUTO)
    host.has_required_checks = False
    runner.publish("v1.0.2")
    assert "no check has started" in runner.job(AUTO)
    assert not host.requests[0].may_auto_merge
    host.checks = Checks(passed=["build"])
    runner.job(AUTO)
    assert host.requests[0].may_auto_merge


WORKFLOW = ".github/workflows/a.yml"
PIPELINE = render_template("gitlab.yml", "pkgupdate", [])


@pytest.mark.parametrize(
    ("path", "text", "expected"),
    [
        (WORKFLOW, render_template("actions-updates.yml", "pkgupdate", []), False),
        (WORKFLOW, render_template("actions-check.yml", "pkgupdate", []), True),
        (WORKFLOW, "on: push", True),
        (WORKFLOW, "'on': [schedule, pull_request_target]", True),
        (WORKFLOW, "on: {push: {paths: [apps]}}", True),
        (WORKFLOW, "on: {push: {branches: ['**']}}", True),
        (WORKFLOW, "on: {push: {tags: [v*]}}", False),
        (WORKFLOW, "on: workflow_dispatch", False),
        (WORKFLOW, "on: [", True),
        (".github/workflows/README.md", "on: push", False),
        (".github/actions/a/action.yml", "runs: {}", False),
        (".gitlab-ci.yml", PIPELINE, True),
        (
            ".gitlab-ci.yml",
            f"stages: [test]\n{PIPELINE[PIPELINE.index('update-packages') :]}",
            False,
        ),
        (".gitlab-ci.yml", "include: [{template: a.yml}]", True),
        (".woodpecker.yml", "", True),
        ("apps/web.yaml", "on: push", False),
    ],
)
def test_files_show_whether_a_pull_request_gets_checks(path, text, expected):
    assert has_checks([path], lambda _: text.encode(), "main") is expected


@pytest.mark.parametrize(
    ("state", "has_own_commit", "stays"),
    [("merged", False, False), ("merged", True, True), ("closed", False, True)],
)
def test_only_a_merged_branch_of_the_bot_is_deleted(runner, host, state, has_own_commit, stays):
    runner.publish("v1.0.1")
    runner.job()
    if has_own_commit:
        git(runner.local, "switch", "-q", "up-p")
        runner.edit({"b.yaml": config_map("own", a=1)})
        git(runner.local, "push", "-q", "origin", "up-p")
    host.change(0, state=state, commit=runner.pushed())
    if state == "merged":
        git(runner.local, "switch", "-q", "main")
        git(runner.local, "merge", "-q", "--squash", "up-p")
        runner.push({})
    runner.job()
    assert bool(runner.pushed()) is stays


def test_no_git_command_of_a_job_starts_maintenance(runner, host, monkeypatch):
    create, seen = host.create, []

    def create_and_ask_git(*arguments):
        seen.append(subprocess.check_output(["git", "config", "maintenance.auto"], text=True))
        return create(*arguments)

    git(runner.local, "config", "maintenance.auto", "true")
    monkeypatch.setattr(host, "create", create_and_ask_git)
    runner.publish("v1.0.1")
    runner.job()
    assert seen == ["false\n"]
    assert git(runner.local, "config", "maintenance.auto").strip() == "true"


def test_a_push_that_needs_the_workflows_permission_says_so(runner, host, tmp_path, capsys):
    hook = tmp_path / "origin/hooks/update"
    hook.parent.mkdir(exist_ok=True)
    hook.write_text("#!/bin/sh\necho 'refusing to update a.yml without `workflow` scope'; exit 1\n")
    hook.chmod(0o755)
    runner.publish("v1.0.1")
    runner.job(code=1)
    assert "Workflows permission" in capsys.readouterr().out
