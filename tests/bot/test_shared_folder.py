"""Each copy in a shared folder gets its own pull request, from the bot and from a fleet."""

from pathlib import Path

import pytest

from tests.support.example import git
from tests.support.forks import POLICY
from tests.support.shared_folder import share_folder


@pytest.fixture
def shared(runner):
    git(runner.local, "rm", "-rq", "p")
    share_folder(runner)
    Path("addons/pkgupdate.policy.b-yaml").write_text(
        f"{POLICY}protect:\n- resource: ConfigMap/b\n"
    )
    git(runner.local, "add", "-A")
    git(runner.local, "commit", "-qm", "Protect b")
    git(runner.local, "push", "-q", "origin", "main")
    return runner


def files_by_branch(runner):
    origin = runner.local.parent / "origin"
    branches = git(origin, "for-each-ref", "--format=%(refname:short)", "refs/heads").split()
    changes = (git(origin, "diff", "--name-only", f"main...{b}").split() for b in branches)
    return sorted(filter(None, changes))


EXPECTED = [["addons/Kptfile.a-yaml", "addons/a.yaml"], ["addons/Kptfile.b-yaml"]]


def test_the_bot_proposes_each_copy_on_its_own_branch(shared, host):
    for _ in range(2):
        summary = shared.job()
        assert files_by_branch(shared) == EXPECTED
    assert "addons/a.yaml" in summary and "addons/b.yaml" in summary


def test_a_fleet_proposes_each_copy_on_its_own_branch(shared, tmp_path):
    git(tmp_path / "origin", "symbolic-ref", "HEAD", "refs/heads/main")
    shared.ok("fleet", "discover", f"file://{tmp_path}/origin")
    for _ in range(2):
        output = shared.ok("fleet", "update", "--range", "latest", "--workers", "1")
        assert files_by_branch(shared) == EXPECTED, output
