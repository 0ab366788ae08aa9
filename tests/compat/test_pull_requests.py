"""The job respects the pull requests, holds and declines that the job of 0.5.0 left."""

import json
from pathlib import Path

import pytest

from tests.bot.conftest import host, isolated_home, run, runner  # noqa: F401
from tests.support.auto_merge import AUTO, merging  # noqa: F401

RECORDED = Path(__file__).parents[2] / "testdata/releases/pull-requests-2e63077a.json"
"""For the same repository as `merging`, after the event that is the key and one more run."""


@pytest.mark.parametrize(
    ("case", "merges", "merges_next"),
    [
        ("merging", True, True),
        ("paused", True, True),
        ("obsolete", True, True),
        ("declined", False, True),
        ("draft", False, False),
        ("label", False, False),
        ("cancelled", False, False),
    ],
)
@pytest.mark.usefixtures("merging")
def test_only_what_a_person_stopped_stays_stopped(runner, host, case, merges, merges_next):  # noqa: F811
    recorded = json.loads(RECORDED.read_text())[case]
    host.change(0, **recorded | {"labels": tuple(recorded["labels"])})
    runner.job(AUTO)
    expected = [] if case == "declined" else [merges]
    assert [request.may_auto_merge for request in host.open_requests()] == expected
    runner.publish("v1.2.0")
    runner.job(AUTO)
    assert [request.may_auto_merge for request in host.open_requests()] == [merges_next]
    assert len(host.requests) == 1 + (recorded["state"] == "closed")
