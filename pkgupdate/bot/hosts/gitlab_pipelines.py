"""List everything that GitLab ran for a merge request's head."""

from collections.abc import Iterator, Mapping
from http import HTTPStatus
from typing import Any, Final
from urllib.error import HTTPError

from pkgupdate.bot.checks import Result
from pkgupdate.bot.hosts.host import PullRequest
from pkgupdate.bot.hosts.rest import REFUSED, Api
from pkgupdate.errors import PkgUpdateError

ACTION: Final = "read the pipelines"
_PAGE: Final = 100
_REMOVED: Final = (HTTPStatus.NOT_FOUND, HTTPStatus.GONE)


class CommitPipelines:
    """The pipelines of one commit, their downstream pipelines, and other services' statuses."""

    def __init__(self, api: Api, request: PullRequest) -> None:
        self._api, self._request = api, request
        self._job_ids: set[int] = set()

    def results(self) -> list[Result]:
        """Return them without the jobs that are allowed to fail."""
        results: list[Result] = []
        for pipeline in self._pipelines():
            event = pipeline.get("source"), pipeline["ref"]
            summary = Result("pipeline", pipeline["status"], (), event, pipeline["id"], True)
            results += self._with_jobs(pipeline, summary)
        return [*results, *self._outside_statuses()]

    def _pipelines(self) -> Iterator[Any]:
        request = self._request
        for pipeline in self._list("/pipelines", f"sha={request.commit}&"):
            if pipeline["ref"] != request.base:  # after a fast-forward merge, that one deploys
                yield pipeline
        # A pipeline for merged results runs on a commit of its own. The newest is listed first.
        for pipeline in self._list(f"/merge_requests/{request.id}/pipelines"):
            if pipeline["ref"] == f"refs/merge-requests/{request.id}/merge":
                if not self._merges_head(pipeline["sha"]):
                    return
                yield pipeline

    def _merges_head(self, merge_commit: str) -> bool:
        path = f"/repository/commits/{merge_commit}"
        commit = self._api.call(ACTION, "GET", path, accept=[HTTPStatus.NOT_FOUND])
        return commit is not REFUSED and self._request.commit in commit["parent_ids"]

    def _with_jobs(self, pipeline: Mapping[str, Any], summary: Result) -> Iterator[Result]:
        yield summary
        path = f"/pipelines/{pipeline['id']}"
        for job in (*self._list(f"{path}/jobs"), *self._trigger_jobs(path)):
            self._job_ids.add(job["id"])
            if job.get("allow_failure"):
                continue
            yield summary._replace(name=job["name"], state=job["status"], is_summary=False)
            # By default, a trigger job passes as soon as it has created its pipeline.
            if downstream := job.get("downstream_pipeline"):
                workflow = summary.workflow, job["name"]
                child = summary._replace(
                    name=job["name"], state=downstream["status"], workflow=workflow
                )
                is_in_this_project = downstream.get("project_id") == pipeline.get("project_id")
                yield from self._with_jobs(downstream, child) if is_in_this_project else [child]

    def _trigger_jobs(self, pipeline_path: str) -> list[Any]:
        """GitLab 19.2 deprecates `/bridges` for `/trigger_jobs`, which older servers lack."""
        try:
            return list(self._list(f"{pipeline_path}/bridges"))
        except PkgUpdateError as error:
            cause = error.__cause__
            if not (isinstance(cause, HTTPError) and cause.code in _REMOVED):
                raise
        return list(self._list(f"{pipeline_path}/trigger_jobs"))

    def _outside_statuses(self) -> Iterator[Result]:
        """The listing also has the jobs, but does not say which entries those are."""
        for status in self._list(f"/repository/commits/{self._request.commit}/statuses"):
            is_job, ref = status["id"] in self._job_ids, status.get("ref")
            if not (is_job or status.get("allow_failure") or ref == self._request.base):
                yield Result(status["name"], status["status"], (), ref, status["id"])

    def _list(self, path: str, filters: str = "") -> Iterator[Any]:
        return self._api.pages(ACTION, f"{path}?{filters}per_page={_PAGE}", _PAGE - 1)
