"""Follow an upstream's releases unattended, on a real Gitea with a required check."""

import os
import time
import urllib.request
from pathlib import Path

import pytest

from pkgupdate.bot.hosts import rest
from pkgupdate.bot.hosts.gitea import Gitea
from pkgupdate.bot.runner import job_url
from tests.support.conda_programs import program
from tests.support.encrypted_secrets import RECIPIENT, sops
from tests.support.example import git
from tests.support.forks import POLICY, config_map
from tests.support.gitea_server import running_gitea
from tests.support.helm_repository import helm_repository

pytestmark = pytest.mark.slow
AUTO = "--auto-merge=true"
SQUASH = "--auto-merge=squash"
CHART_SECRET = """\
apiVersion: v1
kind: Secret
metadata:
  name: db
  labels:
    helm.sh/chart: app-{{ .Chart.Version }}
type: Opaque
stringData:
  password: {{ randAlphaNum 16 | quote }}
  users: {{ htpasswd "app" "change-me" | quote }}
"""
CHART_WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  template:
    spec:
      containers:
      - name: web
        image: example.org/web:{{ .Chart.Version }}
        envFrom: [{secretRef: {name: db}}]
"""


@pytest.fixture
def gitea(runner, tmp_path, monkeypatch):
    with running_gitea(tmp_path / "gitea") as gitea:
        git(runner.local, "remote", "set-url", "origin", gitea.address("config"))
        git(runner.local, "push", "-q", "origin", "main")
        gitea.wait_for_first_push("config")
        gitea.require_check("config")
        monkeypatch.setenv("GITEA_ACTIONS", "true")
        monkeypatch.setenv("GITHUB_SERVER_URL", f"http://127.0.0.1:{gitea.port}")
        monkeypatch.setenv("GITHUB_REPOSITORY", "bob/config")
        monkeypatch.setenv("GH_TOKEN", gitea.new_token())
        yield gitea


def test_a_skipped_run_hides_no_failure_and_a_cancelled_twin_is_forgiven(runner, gitea):
    runner.publish("v1.0.1")
    runner.job()
    host = Gitea(f"http://127.0.0.1:{gitea.port}/api/v1", "bob/config", os.environ["GH_TOKEN"])
    (request,) = host.open_requests()

    def failed_after(run, event, state, description=""):
        job = {"context": f"test / unit ({event})", "target_url": f"/runs/{run}/jobs/0"}
        gitea.ask(f"config/statuses/{request.commit}", state="pending", **job)
        gitea.ask(f"config/statuses/{request.commit}", state=state, description=description, **job)
        checks = host.read_checks(request)
        assert not checks.running
        return len(checks.failed)

    assert failed_after(1, "pull_request", "failure") == 1
    assert failed_after(2, "pull_request", "success", "Has been skipped") == 1
    assert failed_after(3, "push", "failure", "Has been cancelled") == 2
    assert failed_after(4, "pull_request", "success") == 0
    gitea.pass_check("config", 1)
    assert "1 merged" in runner.job(AUTO)


def test_clean_releases_merge_and_the_others_wait(runner, gitea):
    def labels(number):
        return [label["name"] for label in gitea.ask(f"config/pulls/{number}")["labels"]]

    runner.publish("v1.1.0")
    for _ in range(2):
        assert "1 merging" in runner.job(AUTO)
    assert labels(1) == ["pkgupdate:clean"]
    assert not gitea.ask("config/pulls/1")["merged"]
    gitea.pass_check("config", 1)
    assert gitea.is_merged_within(60, "config", 1)
    git(runner.local, "switch", "-q", "main")
    git(runner.local, "pull", "-q", "origin", "main")
    assert "All packages are up to date." in runner.job(AUTO)

    # A major version replaces a clean update whose check is still running.
    runner.publish("v1.2.0")
    assert "1 merging" in runner.job(AUTO)
    runner.publish("v2.0.0")
    assert "1 in review" in runner.job(AUTO)
    assert labels(2) == ["pkgupdate:review"]
    gitea.pass_check("config", 2)
    assert not gitea.is_merged_within(8, "config", 2)

    gitea.decline("config", 2)
    assert "1 declined" in runner.job(AUTO)
    runner.publish("v2.0.1")
    assert "1 in review" in runner.job(AUTO)
    (proposed,) = gitea.ask("config/pulls?state=open")
    assert proposed["title"] == "Update p from v1.1.0 to v2.0.1"


@pytest.mark.sweep(1)
@pytest.mark.parametrize(
    "rule", [["--encrypted-regex=^(data|stringData)$"], []], ids=["data-only", "default"]
)
def test_patches_of_a_chart_with_an_encrypted_secret_merge_themselves(
    runner, gitea, tmp_path, monkeypatch, rule
):
    monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
    words, file = ("chart", AUTO), Path("chart/secret.yaml")
    with helm_repository(tmp_path) as charts:
        charts.publish("1.0.0", CHART_SECRET, name="secret.yaml")
        charts.publish("1.0.0", CHART_WORKLOAD)
        runner.ok("get", "--chart", f"{charts.url}/app@1.0.0", "chart")
        sops("encrypt", "--in-place", f"--age={RECIPIENT}", *rule, file)
        encrypted, plain = file.read_text(), sops("decrypt", file)
        runner.push({})
        for number in (1, 2, 3):
            charts.publish(f"1.0.{number}", CHART_WORKLOAD)
            assert "1 merging" in runner.job(*words)
            gitea.pass_check("config", number)
            assert gitea.is_merged_within(60, "config", number)
            git(runner.local, "switch", "-q", "main")
            git(runner.local, "pull", "-q", "origin", "main")
        assert "web:1.0.3" in Path("chart/manifests.yaml").read_text()
        assert (file.read_text(), sops("decrypt", file)) == (encrypted, plain)
        assert "gone back" not in runner.ok("status", "chart")

        charts.publish("1.0.4", f"{CHART_SECRET}  salt: change-me\n", name="secret.yaml")
        assert "1 in review" in runner.job(*words)
        body = gitea.ask("config/pulls/4")["body"]
        assert "upstream adds `stringData.salt`; edit your encrypted file with sops" in body
        assert "pkgupdate choose" not in body


def test_a_branch_stays_ours_after_the_rebase_button_and_a_decline_delays_no_rule(runner, gitea):
    runner.publish("v1.1.0")
    runner.job()
    runner.push({"a.yaml": "# Ours\n" + config_map(a="v1.0.0")})
    # Gitea notices the push, and checks for conflicts, in the background.
    main = runner.pushed("refs/heads/main")
    while not ((pull := gitea.ask("config/pulls/1"))["mergeable"] and pull["base"]["sha"] == main):
        time.sleep(0.05)
    gitea.ask("config/pulls/1/update?style=rebase", "POST")
    assert runner.pushed() != pull["head"]["sha"]
    runner.publish("v1.1.1")
    assert "reviewer's commit" not in runner.job()

    gitea.decline("config", 1)
    runner.push({"../pkgupdate.yaml": POLICY + "customize: {labels: {team: blue}}\n"})
    assert "1 declined. 1 separate input update: 1 in review." in runner.job()
    assert gitea.ask("config/pulls/2")["head"]["ref"] == "up-p.inputs"


@pytest.mark.full
def test_a_squashed_commit_names_the_version_that_it_brings(runner, gitea):
    for version in ("v1.0.1", "v1.0.2"):
        runner.publish(version)
        assert "1 merging" in runner.job(SQUASH)
    assert "1 merging" in runner.job(SQUASH)
    gitea.pass_check("config", 1)
    assert gitea.is_merged_within(60, "config", 1)
    message = gitea.ask("config/branches/main")["commit"]["message"]
    assert message.startswith("Update p from v1.0.0 to v1.0.2")


@pytest.mark.full
def test_a_failure_to_renew_the_schedule_is_no_hold(runner, gitea, monkeypatch):
    send, methods = rest.Api._send, []

    def fail_after_cancelling(api, method, *arguments):
        methods.append(method)
        if methods[-2:] == ["DELETE", "POST"]:
            raise OSError("connection reset")
        return send(api, method, *arguments)

    runner.publish("v1.0.1")
    runner.job(SQUASH)
    runner.publish("v1.0.2")
    with monkeypatch.context() as patch:
        patch.setattr(rest.Api, "_send", fail_after_cancelling)
        assert "could not enable auto-merge" in runner.job(SQUASH, code=1)
    assert "1 merging" in runner.job(SQUASH)

    gitea.ask("config/pulls/1/merge", "DELETE")
    assert "its auto-merge was cancelled" in runner.job(SQUASH)


def test_a_renamed_private_repository_still_gets_its_updates(runner, gitea):
    gitea.ask("config", "PATCH", name="renamed", private=True)
    git(runner.local, "remote", "set-url", "origin", gitea.address("renamed"))
    runner.publish("v1.0.1")
    assert "1 merging" in runner.job(SQUASH)
    assert len(gitea.ask("renamed/pulls")) == 1


def test_the_link_to_the_log_opens_the_jobs_run(runner, gitea, monkeypatch):
    def first_run(repository):
        git(runner.local, "push", "-q", gitea.address(repository), "main")
        for _ in range(300):
            if runs := gitea.ask(f"{repository}/actions/runs")["workflow_runs"]:
                return runs[0]
            time.sleep(0.1)
        pytest.fail("Gitea started no run")

    workflow = "on: push\njobs: {a: {runs-on: any, steps: [{run: 'true'}]}}\n"
    runner.edit({"../.gitea/workflows/a.yml": workflow})
    first_run("config")
    run = first_run("second")
    assert run["id"] != run["run_number"]
    monkeypatch.setenv("GITHUB_REPOSITORY", "bob/second")
    monkeypatch.setenv("GITHUB_RUN_ID", str(run["id"]))
    assert job_url() == run["html_url"]
    with urllib.request.urlopen(job_url()) as page:
        assert page.status == 200


def test_without_a_required_check_the_bot_waits_and_then_deletes_its_branch(runner, gitea):
    def report(number, state, context):
        commit = gitea.ask(f"config/pulls/{number}")["head"]["sha"]
        gitea.ask(f"config/statuses/{commit}", state=state, context=context)

    def waits_because(number, why):
        return why in runner.job(AUTO) and not gitea.is_merged_within(1, "config", number)

    gitea.ask("config/branch_protections/main", "DELETE")
    runner.push({"../.gitea/workflows/test.yml": "on: pull_request\njobs: {}\n"})
    runner.publish("v1.0.1")
    assert waits_because(1, "no check has started")
    report(1, "success", "lint")
    report(1, "failure", "e2e")
    assert waits_because(1, "the check `e2e` failed")
    report(1, "pending", "e2e")
    assert waits_because(1, "the check `e2e` did not finish")
    report(1, "success", "e2e")
    assert "1 merged" in runner.job(AUTO)
    # Forgejo would never carry out a merge that is scheduled after the last check.
    events = [event["type"] for event in gitea.ask("config/issues/1/timeline")]
    assert "merge_pull" in events and "pull_scheduled_merge" not in events

    git(runner.local, "switch", "-q", "main")
    git(runner.local, "pull", "-q", "origin", "main")
    runner.job(AUTO)
    assert not runner.pushed()
    runner.publish("v1.0.2")
    assert waits_because(2, "no check has started")
    report(2, "success", "lint")
    assert waits_because(2, "the check `e2e` did not start")


def test_without_any_ci_the_first_run_merges(runner, gitea):
    gitea.ask("config/branch_protections/main", "DELETE")
    runner.publish("v1.0.1")
    runner.job(AUTO)
    assert gitea.is_merged_within(60, "config", 1)


def test_a_merge_that_lacks_only_an_approval_is_scheduled(runner, gitea):
    rule = {"enable_status_check": False, "required_approvals": 1}
    gitea.ask("config/branch_protections/main", "PATCH", **rule)
    runner.publish("v1.0.1")
    assert "1 merging" in runner.job(AUTO)
    events = [event["type"] for event in gitea.ask("config/issues/1/timeline")]
    assert "pull_scheduled_merge" in events and not gitea.ask("config/pulls/1")["merged"]
