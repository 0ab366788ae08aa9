"""Which of GitLab's pipelines count for a merge request's head."""

from io import BytesIO
from urllib.error import HTTPError

import pytest

from pkgupdate.bot.hosts.gitlab import GitLab
from pkgupdate.bot.hosts.host import PullRequest

MERGED_RESULTS = "refs/merge-requests/3/merge"


def checks(answers):
    host = GitLab("https://h/api/v4", "5", "token")
    host._api._send = lambda _method, path, _data: answers.get(path.partition("?")[0], [])
    return host.read_checks(PullRequest("3", base="main", commit="head"))


def pipeline(number, status, ref="up", **fields):
    return {"id": number, "status": status, "ref": ref, "project_id": 5, **fields}


def job(name, status, **fields):
    return {"id": name, "name": name, "status": status, **fields}


def test_only_jobs_that_must_pass_are_named():
    jobs = [job("a", "failed"), job("b", "failed", allow_failure=True)]
    answers = {"/pipelines": [pipeline(1, "failed")], "/pipelines/1/jobs": jobs}
    assert checks(answers | {"/repository/commits/head/statuses": jobs}).failed == ["a"]


@pytest.mark.parametrize(("parent", "failed"), [("head", ["pipeline"]), ("earlier", [])])
def test_merged_results_count_only_if_they_merge_the_head(parent, failed):
    answers = {
        "/merge_requests/3/pipelines": [pipeline(1, "failed", MERGED_RESULTS, sha="merge")],
        "/repository/commits/merge": {"parent_ids": ["main", parent]},
    }
    assert checks(answers).failed == failed


def test_a_pipeline_of_the_target_branch_is_no_check():
    answers = {
        "/pipelines": [pipeline(1, "failed", "main")],
        "/repository/commits/head/statuses": [job("deploy", "failed", ref="main")],
    }
    assert not checks(answers).started


def test_a_pipeline_in_another_project_counts_by_its_status():
    downstream = pipeline(2, "failed", project_id=6)
    answers = {
        "/pipelines": [pipeline(1, "success")],
        "/pipelines/1/bridges": [job("e2e", "success", downstream_pipeline=downstream)],
        "/pipelines/2/jobs": [job("unreadable", "failed")],
    }
    assert checks(answers).failed == ["e2e"]


def test_trigger_jobs_are_read_from_a_server_without_bridges():
    class Answers(dict):
        def get(self, path, default):
            if path.endswith("/bridges"):
                raise HTTPError(path, 404, "Not Found", {}, BytesIO())
            return super().get(path, default)

    answers = Answers({"/pipelines": [pipeline(1, "success")]})
    answers["/pipelines/1/trigger_jobs"] = [job("e2e", "failed")]
    assert checks(answers).failed == ["e2e"]
