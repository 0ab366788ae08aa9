"""Upstream's CI definitions never reach the host before a person has read them."""

import pytest

from tests.support.example import git
from tests.support.forks import POLICY

WORKFLOW = ".gitea/workflows/publish.yml"


@pytest.mark.parametrize(
    ("policy", "is_pushed", "has_workflow"),
    [
        ("", False, False),
        (f"protect: [{{resource: {WORKFLOW}}}]\n", True, False),
        ("warnings: [{check: tool-file, then: ignore}]\n", True, True),
    ],
    ids=["by default", "protected", "waived"],
)
def test_a_workflow_is_pushed_only_with_a_waiver(runner, host, policy, is_pushed, has_workflow):
    git(runner.local, "mv", "p/Kptfile", "p/a.yaml", ".")
    runner.push({"../pkgupdate.yaml": POLICY + policy})
    runner.release({WORKFLOW: "on: push\n"}, "v1.0.1")
    summary = runner.job("--requests=one", code=0 if is_pushed else 1)
    commit = runner.pushed("up")
    assert bool(commit) == is_pushed == bool(host.open_requests())
    if is_pushed:
        assert (WORKFLOW in git(runner.local, "ls-tree", "-r", commit)) == has_workflow
    else:
        assert WORKFLOW in summary
