"""`setup` can be finished despite a commit hook, an interruption or a sparse checkout."""

from pathlib import Path

import pytest

from pkgupdate.onboarding import run
from tests.onboarding.conftest import SETUP, commit_files
from tests.support.example import git

UPDATES = ".github/workflows/package-updates.yml"


def status(cluster):
    return git(cluster.local, "status", "--porcelain", "--untracked-files=all")


def test_a_refused_commit_names_the_option_that_leaves_it_to_the_user(cluster):
    hook = Path(".git/hooks/commit-msg")
    hook.parent.mkdir(exist_ok=True)
    hook.write_text("#!/bin/sh\nexit 1\n")
    hook.chmod(0o755)
    assert "--no-commit" in cluster.run(*SETUP).err and not status(cluster)
    output = cluster.ok(*SETUP, "--no-commit")
    written = [line[3:] for line in status(cluster).splitlines()]
    assert {UPDATES, "shop/Kptfile"} <= {*written} and all(path in output for path in written)


@pytest.fixture
def interrupted(cluster, monkeypatch):
    def interrupt(*_):
        raise KeyboardInterrupt

    with monkeypatch.context() as patched:
        patched.setattr(run, "_commit", interrupt)
        assert cluster.run(*SETUP).code
    assert UPDATES in status(cluster)
    return cluster


def test_the_next_run_finishes_an_interrupted_one(interrupted):
    interrupted.ok(*SETUP)
    assert not status(interrupted)
    assert {UPDATES, "shop/Kptfile"} <= {*git(interrupted.local, "ls-files").split()}


def test_an_edit_after_the_interruption_is_kept_and_the_files_are_named(interrupted):
    Path("pkgupdate.policy").write_text(Path("pkgupdate.policy").read_text() + "range: minor\n")
    output = " ".join(interrupted.ok(*SETUP).split())
    assert "range: minor" in Path("pkgupdate.policy").read_text()
    assert all(f"commit {path}" in output for path in (UPDATES, "pkgupdate.policy"))


def test_a_job_outside_a_sparse_checkout_is_not_overwritten(cluster):
    cluster.ok(*SETUP)
    edited = Path(UPDATES).read_text().replace(" --auto-merge squash", "")
    commit_files(cluster, {UPDATES: edited})
    git(cluster.local, "sparse-checkout", "set", "shop")
    output = cluster.ok("setup", "--install-from", SETUP[-1].replace("1.0.0", "1.1.0"))
    assert git(cluster.local, "show", f"HEAD:{UPDATES}") == edited
    assert "outside your sparse checkout" in " ".join(output.split())
