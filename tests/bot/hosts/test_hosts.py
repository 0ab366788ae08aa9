"""The calls to each host, and what is made of its answers."""

import http.server
import json
import threading
from contextlib import contextmanager

import pytest

from pkgupdate.bot.hosts import rest
from pkgupdate.bot.hosts.gitea import Gitea
from pkgupdate.bot.hosts.github import GitHub
from pkgupdate.bot.hosts.gitlab import GitLab
from pkgupdate.bot.hosts.host import Description, PullRequest
from pkgupdate.bot.runner import job_url
from pkgupdate.errors import PkgUpdateError
from pkgupdate.onboarding.hosting import remaining_steps
from pkgupdate.onboarding.jobs import CheckName
from pkgupdate.upstream.hosts import Prerequisite

TEXT = Description("", "Title", "Body")
OPEN = PullRequest("3", labels=("pkgupdate:clean", "other"))


class Gh:
    """Records commands, and gives the answers in order."""

    def __init__(self, *answers):
        self.answers, self.commands = list(answers), []

    def __call__(self, command, stdin):
        self.commands.append(" ".join(command))
        return self.answers.pop(0) if self.answers else (False, "")


def test_github_ignores_a_forks_branch_of_the_same_name():
    listed = [{"number": 1, "isCrossRepository": True}, {"number": 2, "state": "CLOSED"}]
    found = GitHub(run=Gh((False, json.dumps(listed)))).find("up")
    assert found == [PullRequest("2", "closed", branch="up")]


def test_github_edits_and_labels_without_reading_the_reviewers():
    gh, request = Gh(), OPEN._replace(url="https://h/o/r/pull/3")
    GitHub(run=gh).edit(request, TEXT)
    GitHub(run=gh).set_label(request, "pkgupdate:review")
    assert [command.removesuffix(" --hostname h --input -") for command in gh.commands] == [
        "gh api --method PATCH repos/o/r/pulls/3",
        "gh api --method DELETE repos/o/r/issues/3/labels/pkgupdate%3Aclean",
        "gh label create pkgupdate:review --color d4a72c",
        "gh api --method POST repos/o/r/issues/3/labels",
    ]


@pytest.mark.parametrize(
    ("reason", "is_hold"),
    [("manual", True), (None, True), ("failed_checks", False), ("Base branch was modified", False)],
)
def test_only_a_persons_stop_is_a_hold_on_github(reason, is_hold):
    node = {"mergeQueueEntry": None, "timelineItems": {"nodes": [{"reason": reason}]}}
    host = GitHub(run=Gh((False, json.dumps({"data": {"node": node}}))))
    assert host.read_auto_merge(OPEN._replace(node_id="N")).was_cancelled is is_hold


def test_github_merges_only_the_commit_that_was_judged():
    gh = Gh((False, "https://h/o/r/pull/3\n"), (False, ""), (False, "MERGED\n"))
    host = GitHub("h/o/r", gh)
    request = host.create("up", TEXT)
    assert host.enable_auto_merge(request, "abc", "squash")
    host.disable_auto_merge(OPEN)
    assert gh.commands[1::2] == [
        "gh pr merge https://h/o/r/pull/3 --auto --squash --match-head-commit abc --repo h/o/r",
        "gh pr merge 3 --disable-auto --repo h/o/r",
    ]


@contextmanager
def api(*answers):
    """Serve (status, data[, Retry-After]) in order. Yields the address and the requests so far.

    The data of a redirect is its location. Without the token, the answer is 401.
    """
    left, seen = list(answers), []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            content = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            seen.append((f"{self.command} {self.path}", json.loads(content or "null")))
            status, data, *retry_after = left.pop(0)
            has_token = self.headers["Authorization"] or self.headers["PRIVATE-TOKEN"]
            self.send_response(status if has_token else 401)
            if 300 <= status < 400:
                self.send_header("Location", data)
            for seconds in retry_after:
                self.send_header("Retry-After", seconds)
            self.end_headers()
            self.wfile.write(json.dumps(data).encode())

        do_POST = do_PUT = do_DELETE = do_PATCH = do_GET

        def log_message(self, *_):
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_address[1]}", seen
        finally:
            server.shutdown()


def test_gitlab_ignores_forks_and_targets_the_default_branch():
    fork = {"iid": 1, "source_project_id": 9, "target_project_id": 5}
    with api((200, [fork]), (200, {"default_branch": "trunk"}), (201, {"iid": 2})) as (url, seen):
        host = GitLab(url, "group/repo", "t")
        assert host.find("up") == []
        assert host.create("up", TEXT).id == "2"
    assert seen[2][0] == "POST /projects/group%2Frepo/merge_requests"
    assert seen[2][1]["target_branch"] == "trunk"


def test_gitlab_is_asked_again_until_it_has_checked_the_merge_request(monkeypatch):
    monkeypatch.setattr(rest, "RETRY_DELAYS", (0, 0))
    with api((405, {}), (200, {"state": "opened"})) as (url, seen):
        assert not GitLab(url, "5", "t").enable_auto_merge(OPEN, "abc", "squash")
    assert seen[1][1].items() >= {"sha": "abc", "squash": True, "auto_merge": True}.items()


def test_gitlab_reopens_the_dashboard():
    issue = {"iid": 4, "web_url": "u", "title": "T", "description": None, "state": "closed"}
    answers = [issue], issue, issue
    with api(*((200, answer) for answer in answers)) as (url, seen):
        host = GitLab(url, "5", "t")
        (closed,) = host.dashboard_issues()
        assert host.save_dashboard(None, "T", "B") == host.save_dashboard(closed, "T", "B") == "u"
    text = {"title": "T", "description": "B"}
    assert seen[1:3] == [
        ("POST /projects/5/issues", text | {"labels": "pkgupdate:dashboard"}),
        ("PUT /projects/5/issues/4", text | {"state_event": "reopen"}),
    ]


def test_gitlab_omits_the_prerequisites_that_a_developer_may_not_read():
    project = {"only_allow_merge_if_pipeline_succeeds": True, "issues_access_level": "disabled"}
    with api((200, project), (200, []), (403, {})) as (url, _):
        assert GitLab(url, "5", "t").read_prerequisites() == {
            Prerequisite.REQUIRED_CHECK: True,
            Prerequisite.ISSUES: False,
            Prerequisite.SCHEDULE: False,
        }


def test_gitlab_must_really_withdraw_auto_merge():
    armed = {"iid": 3, "merge_when_pipeline_succeeds": True}
    with (
        api((201, {"status": "error"}), (200, armed)) as (url, _),
        pytest.raises(PkgUpdateError, match="withdraw"),
    ):
        GitLab(url, "5", "t").disable_auto_merge(OPEN)


def test_an_error_does_not_show_the_token(monkeypatch):
    monkeypatch.setenv("PUSH_TOKEN", "hunter22hunter22")
    with (
        api((401, "bad token hunter22hunter22")) as (url, _),
        pytest.raises(PkgUpdateError) as raised,
    ):
        GitLab(url, "5", "hunter22hunter22").find("up")
    assert "HTTP 401" in raised.value.why and "hunter22" not in raised.value.why


def gitea_request(number, repo_id=1, **fields):
    return {
        "number": number,
        "state": "closed",
        "merged": False,
        "html_url": "",
        "title": "",
        "body": "",
        "labels": None,
        "head": {"label": "up", "repo_id": repo_id, "sha": "abc"},
        "base": {"ref": "main", "repo_id": 1},
    } | fields


def test_gitea_reads_all_pages_and_ignores_forks():
    pages = [], [gitea_request(1, repo_id=2)], [gitea_request(2, merged=True)], []
    with api(*((200, page) for page in pages)) as (url, _):
        found = Gitea(url, "o/r", "t").find("up")
    assert [(request.id, request.state) for request in found] == [("2", "merged")]


def test_gitea_replaces_the_label():
    labels = (200, [{"name": "pkgupdate:clean", "id": 7}]), (200, []), (201, {"id": 8})
    with api(*labels, (200, None), (200, [])) as (url, seen):
        Gitea(url, "o/r", "t").set_label(OPEN, "pkgupdate:review")
    assert seen[3:5] == [
        ("DELETE /repos/o/r/issues/3/labels/7", None),
        ("POST /repos/o/r/issues/3/labels", {"labels": [8]}),
    ]


@pytest.mark.integration
@pytest.mark.parametrize("host", [Gitea, GitLab])
@pytest.mark.parametrize("answer", [{"message": "sign in"}, "text", [1]])
def test_an_unexpected_answer_is_an_error_and_no_crash(host, answer):
    for call in (lambda h: h.open_requests(), lambda h: h.create("up", TEXT)):
        with api((200, answer)) as (url, _), pytest.raises(PkgUpdateError, match="answer"):
            call(host(url, "o/r", "t"))


def test_retry_after_is_obeyed_unless_it_is_too_long(monkeypatch):
    waits = []
    monkeypatch.setattr(rest.time, "sleep", waits.append)
    with api((503, {}, "42"), (429, {}, "9999")) as (url, _), pytest.raises(PkgUpdateError):
        GitLab(url, "5", "t").open_requests()
    assert waits == [42]


@pytest.mark.parametrize(
    ("note", "is_hold"),
    [
        ("canceled the automatic merge", True),
        ("aborted the automatic merge because …", False),
        ("removed this merge request from the merge train because …", False),
    ],
)
def test_gitlab_distinguishes_a_cancelled_merge_from_an_aborted_one(note, is_hold):
    notes = [{"system": True, "body": body} for body in (note, "enabled an automatic merge")]
    with api((200, notes)) as (url, _):
        assert GitLab(url, "5", "t").read_auto_merge(OPEN).was_cancelled is is_hold


def test_gitea_schedules_no_merge_of_a_commit_that_was_not_judged(monkeypatch):
    monkeypatch.setattr(rest, "RETRY_DELAYS", ())
    with api((200, gitea_request(3))) as (url, seen), pytest.raises(PkgUpdateError, match="pushed"):
        Gitea(url, "o/r", "t").enable_auto_merge(OPEN, "def", "merge")
    assert len(seen) == 1


def test_github_is_asked_again_right_after_a_pull_request_was_created(monkeypatch):
    monkeypatch.setattr(rest, "RETRY_DELAYS", (0,))
    gh = Gh((True, "GraphQL: Pull request Pull request is in unstable status"))
    GitHub(run=gh).enable_auto_merge(OPEN, "abc", "squash")
    assert gh.commands[0] == gh.commands[1]


def test_github_takes_a_pull_request_out_of_the_merge_queue():
    gh = Gh((False, json.dumps({"data": {"node": {"mergeQueueEntry": {"id": "E"}}}})))
    host = GitHub("h/o/r", gh)
    request = host.read_auto_merge(OPEN._replace(node_id="N", url="https://h/o/r/pull/3"))
    assert request.may_auto_merge
    host.disable_auto_merge(request)
    assert "dequeuePullRequest" in gh.commands[1] and gh.commands[1].endswith("id=N")


@pytest.mark.integration
@pytest.mark.parametrize(
    ("project", "must_be_rebased"),
    [
        ({"merge_method": "ff"}, True),
        ({"merge_method": "rebase_merge"}, True),
        ({"merge_method": "merge"}, False),
        ({"merge_method": "ff", "merge_trains_enabled": True}, False),
    ],
)
def test_gitlab_rebases_an_unchecked_request_if_history_must_be_linear(project, must_be_rebased):
    listed = [{"iid": 3, "state": "opened", "detailed_merge_status": "unchecked"}]
    with api((200, listed), (200, {"diverged_commits_count": 1}), (200, project)) as (url, _):
        (request,) = GitLab(url, "5", "t").find("up")
    assert request.must_be_rebased is must_be_rebased


def test_gitea_is_asked_to_merge_again_while_it_checks_for_conflicts(monkeypatch):
    monkeypatch.setattr(rest, "RETRY_DELAYS", (0,))
    branch, busy = (200, {"enable_status_check": False}), (405, "Please try again later")
    with api((200, gitea_request(3)), branch, busy, (200, {})) as (url, seen):
        assert Gitea(url, "o/r", "t").enable_auto_merge(OPEN, "abc", "squash")
    assert seen[2][1] == seen[3][1] == {"Do": "squash", "head_commit_id": "abc"}


@pytest.mark.parametrize(
    ("history", "blocking"),
    [
        pytest.param("1:pending 2:pending 2:failure 1:success", True, id="later run failed first"),
        pytest.param("1:pending 2:pending 1:success", True, id="later run still runs"),
        pytest.param("1:pending 2:pending 2:success 1:failure", False, id="later run passed first"),
        pytest.param("1:failure 2:failure 1:pending 1:success", False, id="first run repeated"),
    ],
)
def test_on_gitea_the_run_that_started_last_counts(history, blocking):
    job = {"context": "ci / unit (pull_request)", "description": ""}
    steps = enumerate(step.split(":") for step in history.split())
    statuses = [job | {"id": n, "target_url": run, "status": state} for n, (run, state) in steps]
    branch = {"enable_status_check": False, "status_check_contexts": []}
    with api((200, statuses), (200, []), (200, branch)) as (url, seen):
        assert bool(Gitea(url, "o/r", "t").read_checks(OPEN).unfinished_or_failed) is blocking
    assert "sort=highestindex" in seen[0][0]


def test_forgejo_is_told_to_merge_if_the_required_checks_have_already_passed():
    branch = (200, {"enable_status_check": True, "status_check_contexts": ["c*"]})
    passed = (200, [{"id": 1, "context": "ci", "status": "success", "target_url": ""}])
    with api((200, gitea_request(3)), branch, passed, (200, []), branch, (200, {})) as (url, seen):
        assert Gitea(url, "o/r", "t").enable_auto_merge(OPEN, "abc", "squash")
    assert seen[-1][1] == {"Do": "squash", "head_commit_id": "abc"}


@pytest.mark.parametrize("refusal", [403, 404])
def test_gitea_does_not_renew_a_schedule_that_it_could_not_cancel(refusal):
    head = (200, gitea_request(3))
    branch = (200, {"enable_status_check": True, "status_check_contexts": ["ci"]})
    with api(head, branch, (200, []), branch, (409, {}), (refusal, {}), head) as (url, seen):
        request = OPEN._replace(may_auto_merge=True)
        assert not Gitea(url, "o/r", "t").enable_auto_merge(request, "abc", "squash")
    assert [call.split()[0] for call, _ in seen] == [*["GET"] * 4, "POST", "DELETE", "GET"]


@pytest.mark.integration
@pytest.mark.parametrize("status", [301, 302, 307, 308])
def test_a_write_is_repeated_at_a_renamed_repository(status):
    with api((status, "/repos/o/new/pulls/3"), (200, {})) as (url, seen):
        Gitea(url, "o/r", "t").close(OPEN)
    assert seen[1] == ("PATCH /repos/o/new/pulls/3", {"state": "closed"})


def test_gitlab_is_written_to_at_the_address_that_a_read_was_redirected_to():
    with api((301, "/projects/5/merge_requests?page=1"), (200, []), (200, {})) as (url, seen):
        host = GitLab(url, "group/old", "t")
        assert host.open_requests() == []
        host.close(OPEN)
    assert seen[2][0] == "PUT /projects/5/merge_requests/3"


def test_a_redirect_to_a_different_origin_is_not_followed():
    with (
        api((200, [])) as (elsewhere, seen),
        api((307, f"{elsewhere}/repos/o/r/pulls")) as (url, _),
        pytest.raises(PkgUpdateError, match=f"redirects to {elsewhere}, where") as raised,
    ):
        Gitea(url, "o/r", "t").open_requests()
    assert not seen and "new URL" in raised.value.hint


def test_endless_redirects_are_an_error():
    with (
        api(*[(307, "/again")] * 20) as (url, _),
        pytest.raises(PkgUpdateError, match="more than 10 redirects"),
    ):
        Gitea(url, "o/r", "t").open_requests()


def schedule_with(**variables):
    return {"variables": [{"key": key, "value": value} for key, value in variables.items()]}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("schedule", "is_protected", "step"),
    [
        (schedule_with(PACKAGE_UPDATES="true"), True, None),
        (schedule_with(PACKAGE_UPDATES="true"), False, "PUSH_TOKEN is not protected"),
        (schedule_with(PACKAGE_UPDATES="yes"), True, "No active schedule sets PACKAGE_UPDATES"),
        ({}, True, "add a daily schedule"),  # the token may not read its variables
    ],
)
def test_setup_names_what_gitlab_lacks(monkeypatch, schedule, is_protected, step):
    monkeypatch.setenv("GITLAB_TOKEN", "t")
    project = {"only_allow_merge_if_pipeline_succeeds": True, "issues_access_level": "enabled"}
    schedules = [{"id": 1}, {"id": 2}], schedule_with(NIGHTLY="true"), schedule
    answers = project, *schedules, {"protected": is_protected}
    with api(*((200, answer) for answer in answers)) as (url, _):
        check = CheckName("workflow", "job")
        left = remaining_steps("gitlab", f"{url}/o/r.git", is_offline=False, check=check)
    steps = [*left.before_push, *left.after_push]
    assert [step in text for text in steps] == ([True] if step else [])


@pytest.mark.integration
@pytest.mark.parametrize("variable", ["GITEA_ACTIONS", "FORGEJO_ACTIONS"])
@pytest.mark.parametrize(
    ("answer", "page"),
    [
        ((200, {"html_url": "https://h/o/r/actions/runs/272"}), "https://h/o/r/actions/runs/272"),
        ((404, {}), "{url}/o/r/actions/runs/43"),
    ],
)
def test_gitea_is_asked_once_for_the_jobs_page(monkeypatch, variable, answer, page):
    for name in ("CI_JOB_URL", "GITLAB_CI"):
        monkeypatch.delenv(name, raising=False)
    with api(answer) as (url, seen):
        job = {"SERVER_URL": url, "REPOSITORY": "o/r", "RUN_ID": "272", "RUN_NUMBER": "43"}
        for name, value in job.items():
            monkeypatch.setenv(f"GITHUB_{name}", value)
        monkeypatch.setenv(variable, "true")
        monkeypatch.setenv("GH_TOKEN", "t")
        assert job_url() == job_url() == page.format(url=url)
    assert seen == [("GET /api/v1/repos/o/r/actions/runs/272", None)]
