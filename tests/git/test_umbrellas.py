"""`check` and the hooks report an umbrella chart that Helm refuses to build."""

from pathlib import Path

import pytest

from tests.support.chart_renders import helm_on_path
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.forks import POLICY
from tests.support.parent_charts import (
    CACHE,
    LOCK,
    RELAY,
    commit_parent,
    listing_with,
    locked_versions,
    mail,
)

__all__ = ["fork", "helm_on_path", "isolated_home", "mail", "run"]


def start_merge(branch):
    git(Path(), "merge", "--no-commit", "--no-ff", branch)


def test_check_names_a_pin_that_does_not_fit_unless_the_policy_accepts_it(mail):
    commit_parent(listing_with(relay="1.3.0"))
    done = mail.run("check")
    assert done.code == 1
    assert done.out.count("mail/Chart.yaml: umbrella-mismatch: depends on relay 1.3.0") == 1
    waiver = "warnings:\n- {check: umbrella-mismatch, then: ignore}\n"
    Path("pkgupdate.policy").write_text(POLICY + waiver)
    assert mail.run("check").code == 0


def test_check_names_a_dependency_without_a_version(mail):
    LOCK.unlink()
    Path("mail/Chart.yaml").write_text(listing_with(relay='""'))
    mail.edit({})
    done = mail.run("check")
    assert done.code == 1 and "gives no version for relay" in done.out


def test_check_names_conflict_markers_in_the_umbrella_chart(mail):
    listing = Path("mail/Chart.yaml")
    conflict = "<<<<<<< HEAD\nappVersion: a\n=======\nappVersion: b\n>>>>>>> other\n"
    listing.write_text(conflict + listing.read_text())
    done = mail.run("check")
    assert (done.code, done.out.count("mail/Chart.yaml:1: conflict-markers")) == (1, 1)


def test_an_archive_of_the_fork_holds_it_back_on_purpose(mail):
    Path("mail/charts").mkdir()
    Path("mail/charts/relay-1.3.0.tgz").touch()
    commit_parent(listing_with(relay="1.3.0"))
    assert mail.run("check").code == 0


def test_the_hook_sees_an_umbrella_chart_that_only_the_other_branch_has(mail):
    git(Path(), "switch", "-qc", "other")
    Path("site").mkdir()
    Path("site/Chart.yaml").write_text(listing_with().replace("file://", "file://../mail/"))
    mail.edit({})
    git(Path(), "switch", "-q", "main")
    mail.ok("update", f"{RELAY}@v1.4.1", "--commit")
    start_merge("other")
    done = mail.run("hook", "run", "pre-commit")
    assert done.code == 1 and "site/Chart.yaml: umbrella-mismatch" in done.out + done.err


@pytest.fixture
def two_updates(mail):
    git(Path(), "switch", "-qc", "other")
    mail.ok("update", f"{RELAY}@v1.4.1", "--commit")
    git(Path(), "switch", "-q", "main")
    mail.ok("update", f"{CACHE}@v1.4.2", "--commit")
    with pytest.raises(Exception, match="merge"):
        start_merge("other")
    return mail


def test_resolve_merges_the_lock(two_updates):
    two_updates.ok("resolve")
    assert locked_versions() == ("1.4.2", "1.4.1")
    assert git(Path(), "ls-files", "--unmerged") == ""
    two_updates.ok("hook", "run", "pre-commit")


@pytest.mark.usefixtures("helm_on_path")
def test_the_hook_does_not_list_the_values_that_it_cannot_know(two_updates, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_BUILD", "true")
    two_updates.ok("resolve")
    done = two_updates.run("hook", "run", "pre-commit")
    assert "rendered without" not in done.out + done.err


def test_the_hook_refuses_one_side_of_the_lock(two_updates):
    git(Path(), "checkout", "--theirs", str(LOCK))
    git(Path(), "add", str(LOCK))
    done = two_updates.run("hook", "run", "pre-commit")
    assert done.code == 1 and "mail/Chart.lock: umbrella-mismatch" in done.out + done.err
