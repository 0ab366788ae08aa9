"""The CI job: what it proposes, merges, leaves alone and reports."""

import pytest

from pkgupdate.bot.checks import Checks
from pkgupdate.errors import PkgUpdateError
from pkgupdate.upstream.repository import Upstream
from tests.support.example import git
from tests.support.forks import POLICY, config_map

AUTO = "--auto-merge=squash"

pytestmark = pytest.mark.usefixtures("host")


def test_auto_merge_is_withdrawn_before_a_push_that_is_not_clean(runner, host, monkeypatch):
    runner.publish("v1.1.0")
    assert "1 merging" in runner.job(AUTO)
    clean = runner.pushed()
    assert (host.calls, host.requests[0].commit) == (["create", "label", "squash"], clean)

    runner.publish("v2.0.0")
    heads = []
    monkeypatch.setattr(host, "disable_auto_merge", lambda _: heads.append(runner.pushed()))
    assert "| in review | verdict: review (major-version) |" in runner.job(AUTO)
    assert heads == [clean] != [runner.pushed()]
    assert host.requests[0].labels == ("pkgupdate:review",)


def test_an_unchanged_update_keeps_its_branch_and_a_reviewers_auto_merge(runner, host):
    runner.publish("v2.0.0")
    runner.job(AUTO)
    first = runner.pushed()
    host.change(0, may_auto_merge=True)
    runner.push({"../README.md": "unrelated"})
    runner.job(AUTO)
    assert (runner.pushed(), host.calls) == (first, ["create", "label"])

    host.change(0, must_be_rebased=True)
    runner.job(AUTO)
    assert runner.pushed() != first


def test_a_shallow_checkout_also_keeps_the_branch(runner, tmp_path, monkeypatch):
    runner.publish("v1.1.0")
    runner.job()
    first = runner.pushed()
    runner.push({"../README.md": "unrelated"})
    git(tmp_path, "clone", "-q", "--depth=1", "-b", "main", f"file://{tmp_path}/origin", "shallow")
    monkeypatch.chdir(tmp_path / "shallow")
    assert "1 in review" in runner.step()
    assert runner.pushed() == first


@pytest.mark.parametrize("fields", [{}, {"body": "Not now."}, {"title": "No"}])
def test_a_declined_version_stays_declined_and_the_next_is_proposed(runner, host, fields):
    runner.publish("v1.1.0")
    runner.job()
    host.change(0, state="closed", **fields)
    git(runner.local, "push", "-q", "origin", ":up-p")
    assert "1 declined" in runner.job()
    assert not runner.pushed()
    runner.publish("v1.2.0")
    runner.job()
    assert [r.state for r in host.requests] == ["closed", "open"]


def test_a_reverted_version_is_not_merged_again(runner, host):
    runner.publish("v1.1.0")
    runner.job(AUTO)
    host.change(0, state="merged")
    assert "| in review | verdict: review (reverted) |" in runner.job(AUTO)
    assert not host.requests[1].may_auto_merge


def test_a_title_can_ask_for_a_declined_version_again(runner, host):
    runner.publish("v1.1.0")
    runner.job()
    host.change(0, state="closed", title="[retry] Update p")
    assert "1 in review" in runner.job()


def test_a_reviewers_commit_is_kept_until_its_branch_is_deleted(runner, host, monkeypatch):
    runner.publish("v1.1.0")
    runner.job()
    with monkeypatch.context() as reviewer:
        reviewer.setenv("GIT_COMMITTER_EMAIL", "reviewer@example.org")
        runner.edit({"b.yaml": config_map("mine", a=1)})
    git(runner.local, "push", "-q", "origin", "up-p")
    theirs = runner.pushed()
    runner.publish("v1.2.0")
    assert "has a reviewer's commit" in runner.job(AUTO)
    assert runner.pushed() == theirs and "squash" not in host.calls
    host.change(0, state="closed", commit=theirs)
    assert "merge or delete it" in runner.job(AUTO)
    assert runner.pushed() == theirs
    git(runner.local, "push", "-q", "origin", ":up-p")
    assert "1 merging" in runner.job(AUTO)


@pytest.mark.parametrize("is_last", [True, False])
def test_a_reviewers_commit_withdraws_auto_merge_once(runner, host, monkeypatch, is_last):
    runner.publish("v1.1.0")
    runner.job(AUTO)
    with monkeypatch.context() as reviewer:
        reviewer.setenv("GIT_COMMITTER_EMAIL", "reviewer@example.org")
        runner.edit({"b.yaml": config_map("mine", a=1)})
    if not is_last:
        runner.edit({"b.yaml": config_map("mine", a="formatted")})
    git(runner.local, "push", "-q", "origin", "up-p")
    theirs = runner.pushed()
    assert "has a reviewer's commit" in runner.job(AUTO)
    assert (host.requests[0].may_auto_merge, runner.pushed()) == (False, theirs)
    assert host.requests[0].labels == ("pkgupdate:review",)

    host.change(0, may_auto_merge=True)
    runner.job(AUTO)
    assert host.requests[0].may_auto_merge


def test_a_package_whose_versions_cannot_be_listed_is_not_up_to_date(runner, monkeypatch):
    def without_listing(_upstream):
        raise PkgUpdateError("git-failed", "the listing timed out")

    monkeypatch.setattr(Upstream, "refs", without_listing)
    assert "| failed | error[git-failed]: the listing timed out" in runner.job(code=1)


def test_a_second_step_targets_the_branch_of_the_job(runner, host):
    runner.ok("get", f"{runner.address}@v1.0.0", "q")
    runner.push({})
    runner.publish("v1.1.0")
    runner.job("p")
    runner.step(AUTO, "q")
    assert [r.base for r in host.requests] == ["main", "main"]
    assert git(runner.local, "rev-list", "--count", "main..up-q").strip() == "1"
    assert host.requests[1].may_auto_merge


def test_commits_of_an_earlier_step_are_never_merged_automatically(runner, host):
    runner.publish("v1.1.0")
    runner.edit({"../made-by-the-job": "x"})
    assert "review (other-commits)" in runner.job(AUTO)
    assert "squash" not in host.calls


def test_a_policys_refusal_becomes_a_review_but_an_input_still_fails(runner, host, monkeypatch):
    runner.push({"a.yaml": config_map(a="mine"), "../pkgupdate.yaml": POLICY + "onConflict: ask\n"})
    runner.publish("v1.1.0")
    assert "| in review | verdict: review (collision) |" in runner.job(AUTO)
    monkeypatch.setenv("PKGUPDATE_ON_CONFLICT", "fail")
    summary = runner.job(code=1)
    assert "| failed | error[collisions]" in summary and "up to date" not in summary


@pytest.mark.parametrize(
    ("words", "reason"),
    [
        (["--range=minor"], "v2.0.0 is outside the range minor"),
        (["--range=^7"], "no version tag matches"),
        (["--range=kptfile"], "v2.0.0 has changes, but the range is kptfile"),
        (["p@v1.0.0"], "v2.0.0 is outside the ref v1.0.0"),
        (["--minimum-release-age=3d"], "v2.0.0 reaches the minimum release age on 2"),
    ],
)
def test_a_newer_version_is_always_named(runner, host, words, reason):
    assert "All packages are up to date." in runner.job()
    runner.publish("v2.0.0")
    assert f"| held back | {reason}" in runner.job(*words)
    assert host.calls == []


def test_the_highest_release_that_is_old_enough_is_proposed(runner, host, monkeypatch):
    with monkeypatch.context() as past:
        past.setenv("GIT_COMMITTER_DATE", "2020-01-01T00:00:00Z")
        runner.publish("v1.1.0")
        runner.release({"a.yaml": config_map(a="old commit, new tag")})
    git(runner.upstream, "tag", "-a", "-m", "release", "v1.2.0")
    assert "v1.2.0 reaches the minimum" in runner.job("--minimum-release-age=3d")
    assert host.requests[0].title == "Update p from v1.0.0 to v1.1.0"


def test_a_broken_kptfile_fails_without_stopping_the_others(runner):
    runner.push({"../broken/Kptfile": "kind: ["})
    runner.publish("v1.1.0")
    assert "2 packages: 1 failed, 1 in review." in runner.job(code=1)


def test_without_pull_requests_the_job_reports_or_pushes(runner, host):
    runner.publish("v1.1.0")
    assert "1 available" in runner.job("--branch=")
    assert "1 pushed" in runner.job("--requests=none")
    assert runner.pushed("up") and host.calls == []


@pytest.mark.parametrize(
    "words",
    [
        ["--auto-merge=soon"],
        ["--minimum-release-age=3"],
        ["--range=newest"],
        ["--unknown"],
        [AUTO, "--requests=none"],
    ],
)
def test_bad_inputs_are_refused(runner, words):
    refused = runner.run("bot", "--branch=up", "--requests=each", *words)
    assert refused.code == 2
    assert words[0][2:].partition("=")[0] in refused.err.splitlines()[0]


def test_a_bare_kptfile_is_fetched(runner):
    runner.push({"a.yaml": None, "Kptfile": runner.read("Kptfile").partition("upstreamLock:")[0]})
    assert "1 available" in runner.job("--branch=")


def test_a_failed_check_is_not_called_merging(runner, host):
    runner.publish("v1.1.0")
    runner.job(AUTO)
    host.checks = Checks(failed=["unit"])
    summary = runner.job(AUTO)
    assert "1 blocked" in summary and "`unit` failed" in summary and "merging" not in summary
