"""A pull request that the bot has set to merge automatically."""

import pytest

AUTO = "--auto-merge=squash"


@pytest.fixture
def merging(runner, host):
    """The pull request for v1.1.0 waits for its checks."""
    runner.publish("v1.1.0")
    assert "1 merging" in runner.job(AUTO)
