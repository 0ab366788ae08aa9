"""The job reads the pull request and the dashboard that earlier releases left for a later stage."""

import json
from pathlib import Path

import pytest

from pkgupdate.bot.hosts.host import Issue, PullRequest
from tests.bot.conftest import isolated_home, run  # noqa: F401
from tests.bot.stages.conftest import new_team  # noqa: F401
from tests.support.copies import copies, source  # noqa: F401

RELEASES = Path(__file__).parents[2] / "testdata/releases"
TITLE = "Update prod/gate from v1.0.0 to v1.0.1 in prod"
with_and_without_record = pytest.mark.parametrize("edit", [{}, {"body": "Mine."}])


@pytest.fixture(params=["50a5a6d5", "8e7dcb5b"])
def recorded(request):
    """For the same repository as `team`, on 2023-11-23. Titles name the stage since 0.9.0."""
    return json.loads((RELEASES / f"stages-{request.param}.json").read_text())


@pytest.fixture
def team(new_team, recorded):  # noqa: F811
    team = new_team("staging/gate", "prod/gate")
    team.release("1.0.1")
    team.take("staging/gate", "1.0.1")
    team.wait()
    fields = recorded["request"] | {"labels": tuple(recorded["request"]["labels"])}
    team.host.requests.append(PullRequest("0", url="pulls/0", **fields))
    return team


def test_an_open_pull_request_and_the_dashboards_date_remain(team, recorded):
    team.host.issues.append(Issue("0", "issues/1", is_open=True, **recorded["dashboard"]))
    (request,) = team.run_bot().values()
    assert (request.id, request.title, request.may_auto_merge) == ("0", TITLE, True)
    assert "2023-11-23" in team.needs_a_person


@with_and_without_record
def test_a_decline_counts(team, edit):
    team.host.change(0, state="closed", **edit)
    assert not team.run_bot()


@with_and_without_record
def test_a_revert_counts(team, edit):
    team.host.change(0, state="merged", **edit)
    (request,) = team.run_bot().values()
    assert not request.may_auto_merge and "changes that you reverted before" in request.body


def test_a_rollback_to_a_version_in_between_counts(team, recorded):
    title = recorded["request"]["title"]
    team.host.change(0, state="merged", title=title.replace("v1.0.1", "v1.0.9"))
    team.take("prod/gate", "1.0.1")
    team.release("1.0.2")
    team.take("staging/gate", "1.0.2")
    team.wait()
    (request,) = team.run_bot().values()
    assert "changes that you reverted before" in request.body
