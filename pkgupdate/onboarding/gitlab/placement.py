"""Place our jobs so that the team's jobs run for the same events as before, and still decide.

GitLab judges a merge request by its own pipeline if it has one, and otherwise by that of its
branch. The check must therefore join the kind that the team's tests use, and never displace it.
"""

from typing import Final, NamedTuple

from pkgupdate.onboarding.gitlab.events import (
    Answer,
    Event,
    allows_pipeline,
    events_of,
    includes_job,
)
from pkgupdate.onboarding.gitlab.pipeline import EDGE_STAGES, Pipeline, UnclearPipeline

_FOR_MERGE_REQUESTS: Final = '$CI_PIPELINE_SOURCE == "merge_request_event"'
_FOR_REQUESTS_FROM_OTHER_BRANCHES: Final = (
    f"{_FOR_MERGE_REQUESTS} && $CI_MERGE_REQUEST_SOURCE_BRANCH_NAME != $CI_DEFAULT_BRANCH"
)
_FOR_BRANCHES: Final = (
    '$CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH'
)


class Placement(NamedTuple):
    """Where our jobs go.

    check_conditions: any of them starts the check.
    scheduled_jobs: those of the team that our schedule may start too.
    """

    stage: str = "test"
    check_stage: str = "test"
    check_conditions: tuple[str, ...] = (_FOR_MERGE_REQUESTS,)
    scheduled_jobs: tuple[str, ...] = ()
    blocks_schedules: bool = False


def place_jobs(pipeline: Pipeline, default_branch: str) -> Placement:
    """Raises UnclearPipeline if no place is known to be harmless."""
    events, jobs = events_of(default_branch), pipeline.jobs()
    if not pipeline.stages:
        raise UnclearPipeline("it has no stage but .pre and .post")
    # A job in an earlier stage would delay the team's later ones, and stop them if it fails.
    stage = pipeline.stages[-1] if jobs or "stages" in pipeline.data else "test"

    def runs(name: str, event: Event) -> Answer:
        certainty = Answer.MAYBE if name in pipeline.conditional else Answer.YES
        return min(certainty, includes_job(pipeline, jobs[name], event))

    at_edge = [name for name, job in jobs.items() if job.get("stage") in EDGE_STAGES]
    regular = [name for name in jobs if name not in at_edge]

    def has_regular_job(event: Event) -> Answer:
        return max((runs(name, event) for name in regular), default=Answer.NO)

    def has_pipeline(event: Event) -> Answer:
        return min(allows_pipeline(pipeline, event), has_regular_job(event))

    for_requests, for_branches = (
        has_pipeline(events.merge_request),
        has_pipeline(events.branch_push),
    )
    conditions: tuple[str, ...]
    if for_requests is Answer.NO:
        is_allowed = allows_pipeline(pipeline, events.merge_request) is not Answer.NO
        uses_requests = is_allowed and for_branches is Answer.NO
    else:
        uses_requests = has_regular_job(events.merge_request) is Answer.YES or not for_branches
    started = [events.default_branch_push, events.schedule]
    if uses_requests:
        # A request from main to production may be judged by the pipeline of main.
        has_own_pipeline = has_regular_job(events.request_from_default_branch) is Answer.YES
        would_displace = not has_own_pipeline and has_pipeline(events.default_branch_push)
        condition = _FOR_REQUESTS_FROM_OTHER_BRANCHES if would_displace else _FOR_MERGE_REQUESTS
        check_stage, conditions = stage, (condition,)
        started.append(events.merge_request)
    elif for_requests is Answer.NO:
        check_stage, conditions = stage, (_FOR_BRANCHES,)
        started.append(events.branch_push)
    else:  # from this stage, the check joins either kind, and starts neither
        check_stage, conditions = EDGE_STAGES[-1], (_FOR_MERGE_REQUESTS, _FOR_BRANCHES)

    for event in started:
        is_new = allows_pipeline(pipeline, event) and has_regular_job(event) is not Answer.YES
        if woken := [name for name in at_edge if is_new and runs(name, event)]:
            raise UnclearPipeline(f"{woken[0]} may then run where there is no pipeline today")
    allows_schedules = allows_pipeline(pipeline, events.schedule) is not Answer.NO
    scheduled = (name for name in jobs if allows_schedules and runs(name, events.schedule))
    return Placement(stage, check_stage, conditions, tuple(scheduled), not allows_schedules)
