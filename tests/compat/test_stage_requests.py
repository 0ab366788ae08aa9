"""The job reads the pull request and the dashboard that 0.8.0 left for a follower."""

import json
from pathlib import Path

import pytest

from pkgupdate.bot.hosts.host import Issue, PullRequest
from tests.bot.conftest import isolated_home, run  # noqa: F401
from tests.bot.stages.conftest import new_team  # noqa: F401
from tests.support.copies import copies, source  # noqa: F401

RECORDED = json.loads(
    (Path(__file__).parents[2] / "testdata/releases/stages-50a5a6d5.json").read_text()
)
"""For the same repository as `team`, on 2023-11-23."""
OLD_TITLE = RECORDED["request"]["title"]
NEW_TITLE = f"{OLD_TITLE} in prod"
either_title = pytest.mark.parametrize("title", [OLD_TITLE, NEW_TITLE])
with_and_without_record = pytest.mark.parametrize("body", [RECORDED["request"]["body"], "Mine."])


@pytest.fixture
def team(new_team):  # noqa: F811
    team = new_team("staging/gate", "prod/gate")
    team.release("1.0.1")
    team.take("staging/gate", "1.0.1")
    team.wait()
    fields = RECORDED["request"] | {"labels": tuple(RECORDED["request"]["labels"])}
    team.host.requests.append(PullRequest("0", url="pulls/0", **fields))
    return team


def test_an_open_pull_request_and_the_dashboards_date_remain(team):
    team.host.issues.append(Issue("0", "issues/1", is_open=True, **RECORDED["dashboard"]))
    (request,) = team.run_bot().values()
    assert (request.id, request.title, request.may_auto_merge) == ("0", NEW_TITLE, True)
    assert "2023-11-23" in team.needs_a_person


@either_title
@with_and_without_record
def test_a_decline_counts(team, title, body):
    team.host.change(0, state="closed", title=title, body=body)
    assert not team.run_bot()


@either_title
@with_and_without_record
def test_a_revert_counts(team, title, body):
    team.host.change(0, state="merged", title=title, body=body)
    (request,) = team.run_bot().values()
    assert not request.may_auto_merge and "changes that you reverted before" in request.body


@either_title
def test_a_rollback_to_a_version_in_between_counts(team, title):
    team.host.change(0, state="merged", title=title.replace("v1.0.1", "v1.0.9"))
    team.take("prod/gate", "1.0.1")
    team.release("1.0.2")
    team.take("staging/gate", "1.0.2")
    team.wait()
    (request,) = team.run_bot().values()
    assert "changes that you reverted before" in request.body
