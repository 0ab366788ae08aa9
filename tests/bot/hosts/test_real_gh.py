"""Each call to GitHub, made by the real `gh` and checked against GitHub's published schemas."""

import os
from pathlib import Path

import pytest

from pkgupdate.bot.checks import Checks
from pkgupdate.bot.hosts import rate_limit
from pkgupdate.bot.hosts.connect import CONNECTORS, Repository
from pkgupdate.bot.hosts.host import Description
from pkgupdate.bot.hosts.rate_limit import RateLimit
from pkgupdate.upstream.hosts import Prerequisite
from tests.bot.hosts.free_plans import github_run
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.github_server import running_github

pytestmark = pytest.mark.routes("host")

COMMIT = "a" * 40
TEXT = Description("main", "Title", "Body")
CLOUD, ENTERPRISE = "github.localhost", "enterprise.localhost"
"""`gh` treats the first like github.com."""
JOBS = [("job", CLOUD), ("job", ENTERPRISE)]


def connection(*nodes):
    return {"nodes": nodes, "totalCount": len(nodes), "pageInfo": {"hasNextPage": False}}


def repository_data(server):
    owner = {"__typename": "Organization", "id": "O", "login": "team"}
    request = {
        "__typename": "PullRequest",
        "id": "PR",
        "number": 3,
        "state": "OPEN",
        "url": f"https://{server}/team/cluster/pull/3",
        "title": "Old",
        "body": "Old text",
        "baseRefName": "main",
        "headRefName": "up",
        "headRefOid": COMMIT,
        "headRepositoryOwner": owner,
        "labels": connection({"id": "L", "name": "pkgupdate:clean", "color": "2da44e"}),
        "commits": connection({"commit": {"oid": COMMIT}}),
        "timelineItems": connection(),
        "mergeStateStatus": "BLOCKED",
        **dict.fromkeys(("isCrossRepository", "isDraft"), False),
        **dict.fromkeys(("isInMergeQueue", "isMergeQueueEnabled"), False),
    }
    repository = {
        "id": "R",
        "name": "cluster",
        "owner": owner,
        "sshUrl": f"git@{server}:team/cluster.git",
        "defaultBranchRef": {"name": "main"},
        "viewerPermission": "WRITE",
        "pullRequest": request,
        "pullRequests": connection(request),
        **dict.fromkeys(("hasIssuesEnabled", "hasWikiEnabled", "mergeCommitAllowed"), True),
        **dict.fromkeys(("rebaseMergeAllowed", "squashMergeAllowed"), True),
    }
    search = connection(request) | {"issueCount": 1}
    return {"repository": repository, "node": request, "search": search, "viewer": owner}


@pytest.fixture(scope="module")
def stand_in(processes):
    with running_github() as stand_in:
        yield stand_in


@pytest.fixture(params=[*JOBS, ("fleet", CLOUD)], ids="-".join)
def host(request, stand_in, tmp_path, monkeypatch):
    bot, server = request.param
    url = f"https://{server}/team/cluster.git"
    stand_in.reset(repository_data(server))
    stand_in.answers["meta/get"] = {"installed_version": "3.19.0"}
    (tmp_path / "config.yml").write_text(f"version: 1\nhttp_unix_socket: {stand_in.socket}\n")
    for name in list(os.environ):
        if name.startswith(("GH_", "GITHUB_")):
            monkeypatch.delenv(name)
    for name, value in {
        "PATH": f"{Path(program('gh')).parent}{os.pathsep}{os.environ['PATH']}",
        "GH_CONFIG_DIR": str(tmp_path),
        "XDG_CACHE_HOME": str(tmp_path),
        "XDG_STATE_HOME": str(tmp_path),
        "GH_NO_UPDATE_NOTIFIER": "1",
        "GH_TELEMETRY": "false",
        "GH_TOKEN": "invented",
        "GITHUB_SERVER_URL": f"https://{server}",
    }.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setattr(rate_limit, "user_folder", lambda _: tmp_path)
    monkeypatch.chdir(tmp_path)
    if bot == "job":
        git(tmp_path, "init", "-q")
        git(tmp_path, "remote", "add", "origin", url)
        yield CONNECTORS["github"].for_job()
    else:
        yield CONNECTORS["github"].for_repository(Repository(url, "", RateLimit(server, "run")))
    assert not stand_in.problems
    address = f"api.{CLOUD}" if server == CLOUD else server
    assert stand_in.tokens == {(address, "token invented")}


def test_pull_requests_are_listed(host):
    for listed in (
        host.find("up"),
        host.open_requests(),
        host.merged_requests("up"),
        host.latest_merged(5),
    ):
        assert [(r.id, r.branch, r.commit, r.labels) for r in listed] == [
            ("3", "up", COMMIT, ("pkgupdate:clean",))
        ]


def test_a_new_pull_request_is_labelled_and_set_to_merge(host, stand_in):
    stand_in.data["repository"]["pullRequests"] = connection()
    request = host.create("up", TEXT)
    host.set_label(request, "pkgupdate:clean")
    assert not host.enable_auto_merge(request, COMMIT, "squash")
    changes = dict(stand_in.changes)
    wanted = {"headRefName": "up", "baseRefName": "main", "title": "Title", "body": "Body"}
    assert changes["createPullRequest"].items() >= wanted.items()
    assert changes["issues/add-labels"] == {"labels": ["pkgupdate:clean"]}
    wanted = {"pullRequestId": "PR", "mergeMethod": "SQUASH", "expectedHeadOid": COMMIT}
    assert changes["enablePullRequestAutoMerge"].items() >= wanted.items()


def test_a_pull_request_is_withdrawn_edited_and_closed(host, stand_in):
    (request,) = host.open_requests()
    host.disable_auto_merge(request)
    host.edit(request, TEXT)
    host.set_label(request, "pkgupdate:review")
    host.close(request)
    assert [name for name, _ in stand_in.changes] == [
        "disablePullRequestAutoMerge",
        "pulls/update",
        "issues/remove-label",
        "issues/create-label",
        "issues/add-labels",
        "closePullRequest",
    ]
    assert dict(stand_in.changes)["pulls/update"] == TEXT._asdict()


def test_a_cancellation_and_the_merge_queue_are_read(host, stand_in):
    (request,) = host.open_requests()
    event = {"__typename": "AutoMergeDisabledEvent", "id": "E", "reasonCode": "manually_disabled"}
    stand_in.data["node"]["timelineItems"] = connection(event)
    assert host.read_auto_merge(request) == request._replace(was_cancelled=True, cancellation="E")
    stand_in.data["node"]["mergeQueueEntry"] = {"id": "Q"}
    host.disable_auto_merge(host.read_auto_merge(request))
    assert stand_in.changes == [("dequeuePullRequest", {"id": "PR"})]


@pytest.mark.parametrize("host", [("job", CLOUD), ("job", ENTERPRISE)], indirect=True)
def test_the_dashboard_is_written_and_checks_are_read(host, stand_in):
    issue = {"number": 4, "html_url": "u", "title": "T", "body": None, "state": "closed"}
    rule = {"required_status_checks": [{"context": "e2e"}]}
    stand_in.answers |= {
        "issues/list-for-repo": [issue | {"pull_request": {}}, issue],
        "issues/create": issue,
        "checks/list-for-ref": {"check_runs": [github_run("lint", "failure")]},
        "actions/list-workflow-runs-for-repo": {"workflow_runs": [github_run("CI", "failure")]},
        "repos/get-combined-status-for-ref": {"statuses": [{"context": "ci", "state": "pending"}]},
        "repos/get-branch": {"protection": {"required_status_checks": {"contexts": ["ci"]}}},
        "repos/get-branch-rules": [{"type": "required_status_checks", "parameters": rule}],
    }
    (closed,) = host.dashboard_issues()
    assert host.save_dashboard(None, "T", "B") == host.save_dashboard(closed, "T", "B") == "u"
    assert stand_in.changes == [
        ("issues/create", {"title": "T", "body": "B", "labels": ["pkgupdate:dashboard"]}),
        ("issues/update", {"title": "T", "body": "B", "state": "open"}),
    ]
    assert host.read_checks(*host.open_requests()) == Checks(
        ["lint"], ["ci"], [], ["ci", "e2e"], []
    )


@pytest.mark.parametrize("host", JOBS, indirect=True, ids="-".join)
def test_checks_are_read(host, stand_in):
    (request,) = host.open_requests()
    run = github_run("build", "failure")
    rule = {
        "type": "required_status_checks",
        "parameters": {"required_status_checks": [{"context": "scan"}]},
    }
    stand_in.answers |= {
        "checks/list-for-ref": {"check_runs": [run]},
        "actions/list-workflow-runs-for-repo": {"workflow_runs": [run]},
        "actions/list-jobs-for-workflow-run": {"jobs": [run]},
        "repos/get-branch-rules": [rule],
        "repos/get-combined-status-for-ref": {"statuses": [{"context": "ci", "state": "pending"}]},
    }
    assert host.read_checks(request) == Checks(["build"], ["ci"], [], ["scan"], [])
    stand_in.refused.add("checks/list-for-ref")
    assert host.read_checks(request) == Checks(["build"], ["ci"], [], ["scan"], [])


def test_prerequisites_are_read_as_far_as_the_token_allows(host, stand_in):
    settings = {"has_issues": True, "allow_auto_merge": False, "allow_squash_merge": True}
    stand_in.answers |= {
        "repos/get": settings | {"default_branch": "main"},
        "repos/get-branch-rules": [],
        "actions/list-repo-organization-secrets": {"secrets": [{"name": "UPDATE_TOKEN"}]},
    }
    stand_in.refused.add("actions/list-repo-secrets")
    assert host.read_prerequisites() == {
        Prerequisite.ISSUES: True,
        Prerequisite.SQUASH: True,
        Prerequisite.REQUIRED_CHECK: False,
        Prerequisite.TOKEN: True,
    }


@pytest.mark.parametrize("host", JOBS, indirect=True, ids="-".join)
def test_the_dashboard_is_opened_and_edited(host, stand_in):
    data = {"number": 7, "html_url": "address", "title": "Title", "body": None, "state": "closed"}
    stand_in.answers |= {"issues/create": data, "issues/list-for-repo": [data]}
    assert host.save_dashboard(None, "Title", "Body") == "address"
    (issue,) = host.dashboard_issues()
    host.save_dashboard(issue, "Title", "New")
    assert [name for name, _ in stand_in.changes] == ["issues/create", "issues/update"]
    assert stand_in.changes[1][1] == {"title": "Title", "body": "New", "state": "open"}


def test_the_stand_in_refuses_what_the_schemas_do_not_allow(stand_in):
    stand_in.reset({})
    stand_in.answer("POST", "/graphql", {"query": "{ viewer { nickname } }"})
    stand_in.answer("PUT", "/repos/team/cluster/pulls/3", {})
    stand_in.answer("PATCH", "/repos/team/cluster/pulls/3", {"title": 1, "text": ""})
    assert len(stand_in.problems) == 4


@pytest.mark.parametrize("host", [JOBS[0]], indirect=True, ids="-".join)
def test_on_the_free_plan_no_check_is_required_and_gh_merges_without_auto_merge(host, stand_in):
    stand_in.refused |= {"repos/get-branch-rules", "checks/list-for-ref"}
    run = github_run("build", "success")
    stand_in.answers |= {
        "actions/list-workflow-runs-for-repo": {"workflow_runs": [run]},
        "actions/list-jobs-for-workflow-run": {"jobs": [run]},
        "repos/get-combined-status-for-ref": {"statuses": []},
    }
    (request,) = host.open_requests()
    assert not host.requires_checks("main")
    stand_in.data["node"]["mergeStateStatus"] = "UNSTABLE"
    assert host.read_checks(request).running == ["of an app"]
    stand_in.data["node"]["mergeStateStatus"] = "CLEAN"
    assert host.read_checks(request) == Checks([], [], ["build"], [], [])
    host.enable_auto_merge(request, COMMIT, "squash")
    assert [name for name, _ in stand_in.changes] == ["mergePullRequest"]
