"""What the job does with the pull requests and branches that it finds."""

import re
from pathlib import Path

import pytest

from pkgupdate.bot.hosts.host import Description
from tests.support.auto_merge import AUTO, merging
from tests.support.example import git
from tests.support.forks import Fork, config_map
from tests.support.job_requests import merge, open_titles, set_policy

__all__ = ["merging"]


pytestmark = pytest.mark.usefixtures("host")


@pytest.mark.parametrize(("policy", "code"), [("range: patch\n", 0), ("range: [\n", 1)])
def test_a_hold_or_a_failure_pauses_the_pull_request(runner, host, merging, policy, code):
    set_policy(runner, policy)
    runner.job(AUTO, code=code)
    assert not host.requests[0].may_auto_merge
    assert host.requests[0].body.startswith("> **pkgupdate:** paused: ")
    set_policy(runner, "")
    assert "1 merging" in runner.job(AUTO)
    assert len(host.requests) == 1 and "paused" not in host.requests[0].body


def test_a_draft_keeps_its_prefix_through_a_new_release(runner, host, merging):
    host.change(0, title="Draft: Update", is_draft=True)
    runner.publish("v1.2.0")
    assert "because it is a draft" in runner.job(AUTO)
    assert open_titles(host) == {"up-p": "Draft: Update p from v1.0.0 to v1.2.0"}
    assert not host.requests[0].may_auto_merge


def test_an_obsolete_pull_request_is_closed_and_declines_nothing(runner, host, merging):
    git(runner.local, "switch", "-q", "main")
    runner.ok("update", "p@v1.1.0", "--commit")
    runner.push({})
    assert "closed, because the package is up to date" in runner.job(AUTO)
    assert host.calls[-3:] == ["withdraw", "edit", "close"]
    git(runner.local, "switch", "-q", "main")
    git(runner.local, "revert", "--no-edit", "HEAD^")
    runner.push({})
    assert "1 merging" in runner.job(AUTO)


def test_the_pull_request_of_a_deleted_package_is_closed(runner, host, merging):
    git(runner.local, "switch", "-q", "main")
    runner.ok("get", f"{runner.address}@v1.1.0", "q")
    runner.push({"Kptfile": None})
    assert "no longer exists" in runner.job(AUTO)
    assert not host.open_requests()


@pytest.mark.parametrize("words", [["q"], ["q", "--branch=up-p", "--requests=one"], ["--branch=u"]])
def test_the_pull_request_of_another_step_or_job_is_left_alone(runner, host, merging, words):
    before = host.requests[0]
    git(runner.local, "switch", "-q", "main")
    runner.ok("get", f"{runner.address}@v1.1.0", "q")
    runner.push({})
    runner.job(*words)
    assert host.requests[0] == before


@pytest.mark.parametrize("amends", [False, True])
def test_a_commit_with_the_jobs_address_is_not_the_jobs(runner, host, merging, amends):
    (runner.local / "p" / "a.yaml").write_text(config_map(a="fixed"))
    git(runner.local, "commit", "-qa", *(("--amend", "--no-edit") if amends else ("-m", "Fix")))
    git(runner.local, "push", "-qf", "origin", "up-p")
    theirs = runner.pushed()
    assert "has a reviewer's commit" in runner.job(AUTO)
    assert runner.pushed() == theirs and not host.requests[0].may_auto_merge


@pytest.mark.parametrize("how", [("merge", "--no-edit"), ("rebase",)])
def test_updating_the_branch_on_the_host_is_no_edit(runner, host, merging, how):
    runner.push({"../README.md": "unrelated"})
    git(runner.local, "switch", "-q", "up-p")
    git(runner.local, *how, "-q", "main")
    git(runner.local, "push", "-qf", "origin", "up-p")
    updated = runner.pushed()
    assert "1 merging" in runner.job(AUTO) and runner.pushed() == updated
    runner.publish("v1.2.0")
    assert "1 merging" in runner.job(AUTO) and runner.pushed() != updated


def test_a_merge_that_adds_something_is_an_edit(runner, host, merging):
    runner.push({"../README.md": "unrelated"})
    git(runner.local, "switch", "-q", "up-p")
    git(runner.local, "merge", "-q", "--no-commit", "main")
    runner.edit({"b.yaml": config_map("mine", a=1)})
    git(runner.local, "push", "-q", "origin", "up-p")
    assert "has a reviewer's commit" in runner.job(AUTO)


def as_earlier_release(runner, host):
    """Remove the seal and the line of state."""
    message = git(runner.local, "log", "-1", "--format=%B").partition("Pkgupdate-Package")[0]
    git(runner.local, "commit", "-q", "--amend", "-m", message)
    git(runner.local, "push", "-qf", "origin", "up-p")
    host.change(0, body=re.sub(r"<!-- pkgupdate-state.*\n", "", host.requests[0].body))


def test_the_branch_of_an_earlier_release_is_still_updated(runner, host, merging):
    as_earlier_release(runner, host)
    runner.publish("v1.2.0")
    assert "1 merging" in runner.job(AUTO)
    assert open_titles(host) == {"up-p": "Update p from v1.0.0 to v1.2.0"}


@pytest.mark.parametrize(
    ("state", "version", "result"),
    [("closed", "", "1 declined"), ("merged", "v1.1.1", "(reverted)")],
)
def test_the_history_of_an_earlier_release_still_counts(
    runner, host, merging, state, version, result
):
    as_earlier_release(runner, host)
    host.change(0, state=state, title=host.requests[0].title if version else "No")
    if version:
        runner.publish(version)
    assert result in runner.job(AUTO)


def test_after_a_revert_it_asks_until_a_person_merges_an_update(runner, host, merging):
    merge(runner, host, 0)
    git(runner.local, "revert", "--no-edit", "HEAD")
    runner.push({})
    runner.publish("v1.1.1")
    assert "review (reverted)" in runner.job(AUTO)
    merge(runner, host, 1)
    runner.publish("v1.1.2")
    assert "1 merging" in runner.job(AUTO)


def test_declining_a_subpackages_version_does_not_decline_the_next(runner, host):
    runner.ok("get", f"{runner.address}@main", "p/db")
    runner.push({})
    runner.release({"a.yaml": config_map(a=2)})
    runner.job()
    host.change(0, state="closed")
    assert "2 declined" in runner.job()
    runner.release({"a.yaml": config_map(a=3)})
    assert "2 in review" in runner.job()


@pytest.mark.parametrize("parent", ["file", "folder", "folder that ships it"])
def test_a_nested_package_has_its_own_pull_request_unless_its_parent_moves_it(
    runner, host, tmp_path, parent
):
    (tmp_path / "other").mkdir()
    other = Fork(tmp_path / "other", runner.run)
    other.release({"db.yaml": config_map("db", a=1)}, "v2.0.0")
    runner.ok("get", f"{runner.address}{'/a.yaml' * (parent == 'file')}@v1.0.0", "outer")
    runner.ok("get", f"{other.address}@v2.0.0", "outer/db")
    runner.push({})
    if parent == "folder that ships it":
        shipped = {f"db/{file.name}": file.read_text() for file in Path("outer/db").iterdir()}
        runner.release(shipped, "v1.0.1")
        runner.ok("update", "outer@v1.0.1")
        runner.push({})
    other.release({"db.yaml": config_map("db", a=2)}, "v2.0.1")
    summary = runner.job()
    has_request = "Update outer/db from v2.0.0 to v2.0.1" in open_titles(host).values()
    assert has_request is (parent != "folder that ships it")
    assert has_request is ("follows its parent" not in summary)


def test_a_download_without_a_list_of_versions_is_not_called_up_to_date(runner, monkeypatch):
    content = config_map("db", a=1).encode()
    monkeypatch.setattr("pkgupdate.sources.url.UrlSource._download", lambda *_: content)
    runner.ok("get", "https://files.example/{version}/db.yaml@1.0.0", "db")
    runner.push({})
    assert "| held back | its source does not list its versions |" in runner.job()


def test_a_release_that_changes_no_manifest_says_so(runner, host):
    runner.release({}, "v1.0.1")
    runner.job()
    assert "Your manifests stay as they are" in host.requests[0].body


def test_a_waiting_minor_update_can_still_be_merged_after_a_patch(runner, host):
    set_policy(runner, "verdict: strict\n")
    for version in ("v1.0.1", "v1.1.0"):
        runner.publish(version)
    runner.job(AUTO)
    assert "The patch v1.0.1 has a separate pull request" in host.find("up-p")[0].body
    assert "v1.1.0 waits in a separate pull request" in host.find("up-p.patch")[0].body
    merge(runner, host, host.requests.index(*host.find("up-p.patch")))
    runner.job(AUTO)
    assert "The patch" not in host.find("up-p")[0].body
    assert open_titles(host) == {"up-p": "Update p from v1.0.1 to v1.1.0"}

    merge(runner, host, host.requests.index(*host.find("up-p")))
    assert runner.read("a.yaml").endswith("v1.1.0\n")


def test_a_strict_package_takes_one_minor_version_at_a_time_and_still_gets_patches(runner, host):
    set_policy(runner, "verdict: strict\nwarnings: [{check: not-routine, then: ignore}]\n")
    runner.push({"../README.md": ""})
    for version in ("v1.0.1", "v1.1.0", "v1.1.1", "v1.2.0"):
        runner.publish(version)
    summary = runner.job(AUTO)
    assert "1 package: 1 in review. 1 separate patch update: 1 merging." in summary
    assert "v1.2.0 follows later" in summary
    assert open_titles(host) == {
        "up-p": "Update p from v1.0.0 to v1.1.1",
        "up-p.patch": "Update p from v1.0.0 to v1.0.1",
    }
    merge(runner, host, 0)
    runner.job(AUTO)
    assert open_titles(host) == {"up-p": "Update p from v1.1.1 to v1.2.0"}


def test_a_hold_follows_a_patch_to_its_own_branch(runner, host):
    set_policy(runner, "verdict: strict\n")
    runner.release({"README.md": "1"}, "v1.0.1")
    assert "1 merging" in runner.job(AUTO)
    host.cancel_auto_merge(0)
    runner.release({"README.md": "2"}, "v1.1.0")
    assert runner.job(AUTO).count(": 1 in review.") == 2


def test_the_summary_says_if_auto_merge_relies_on_the_default_verdict(runner):
    assert "`verdict` is not set" in runner.job(AUTO)
    assert "verdict" not in runner.job()
    set_policy(runner, "verdict: standard\n")
    assert "verdict" not in runner.job(AUTO)


def test_the_command_takes_a_package_and_options(runner, host):
    runner.publish("v1.1.0")
    assert "1 merging" in runner.ok("bot", "p", "--branch=up", "--requests=each", AUTO)
    refused = runner.run("bot", "--minimum-release-age=3")
    assert refused.code == 2 and "such as 3d" in refused.err


def test_the_command_stops_workflow_commands_only_where_they_exist(runner, monkeypatch):
    assert "::" not in runner.ok("bot")
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    assert runner.ok("bot").startswith("::stop-commands::")


def test_a_strict_fleet_takes_the_same_step(runner, tmp_path):
    set_policy(runner, "verdict: strict\n")
    for version in ("v1.1.0", "v1.1.1", "v1.2.0"):
        runner.publish(version)
    inventory = tmp_path / "fleet.yaml"
    member = f"{{url: 'file://{tmp_path}/origin', branch: main}}"
    inventory.write_text(
        f"apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\nrepositories: [{member}]\n"
    )
    output = runner.ok("fleet", "plan", "--fleet", inventory, "--workers=1", "--format=json")
    assert '"to": "v1.1.1"' in output


@pytest.mark.parametrize("newer", [(), ("v1.0.3",)])
def test_a_rollback_to_a_version_in_between_counts_as_a_revert(runner, host, newer):
    runner.publish("v1.0.1")
    runner.publish("v1.0.2")
    runner.job(AUTO)
    merge(runner, host, 0)
    runner.ok("update", "p@v1.0.1")
    runner.push({})
    for version in newer:
        runner.publish(version)
    assert "review (reverted)" in runner.job(AUTO)


def test_a_hold_outlives_a_change_of_the_mode(runner, host):
    runner.publish("v1.0.1")
    runner.job(AUTO, "--requests=one")
    host.change(0, is_draft=True)
    assert "someone held the pull request that it replaces" in runner.job(AUTO)
    assert [(r.state, r.may_auto_merge) for r in host.requests] == [
        ("closed", False),
        ("open", False),
    ]


@pytest.mark.parametrize("modes", [("one", "each"), ("each", "one")])
def test_a_decline_outlives_a_change_of_the_mode(runner, host, modes):
    runner.publish("v1.0.1")
    runner.job(f"--requests={modes[0]}")
    host.change(0, state="closed")
    assert "1 declined" in runner.job(AUTO, f"--requests={modes[1]}")


def test_an_earlier_releases_request_stops_merging_after_a_change_of_the_mode(runner, host):
    runner.publish("v1.0.1")
    runner.job(AUTO, "--requests=one")
    lines = host.requests[0].body.splitlines(keepends=True)
    host.change(0, body="".join(line for line in lines if "pkgupdate-state" not in line))
    runner.job(AUTO)
    assert not host.requests[0].may_auto_merge


def test_a_run_on_another_branch_leaves_the_request_open(runner, host, monkeypatch):
    runner.publish("v1.0.1")
    runner.job(AUTO)
    git(runner.local, "switch", "-qc", "try", "main")
    runner.ok("update", "p@v1.0.1", "--commit")
    git(runner.local, "push", "-q", "origin", "try")
    runner.step(AUTO)
    assert [request.state for request in host.requests] == ["open"]


def test_a_hold_returns_with_its_tag(runner, host):
    runner.publish("v1.0.1")
    runner.job(AUTO)
    host.change(0, is_draft=True)
    git(runner.upstream, "tag", "--delete", "v1.0.1")
    runner.job(AUTO)
    git(runner.upstream, "tag", "v1.0.1")
    runner.job(AUTO)
    assert [(r.state, r.may_auto_merge) for r in host.requests] == [
        ("closed", False),
        ("open", False),
    ]


def test_a_patch_does_not_merge_around_a_reviewers_fix(runner, host, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    runner.publish("v1.0.1")
    runner.job(AUTO)
    git(runner.local, "switch", "-q", "up-p")
    runner.edit({"b.yaml": config_map("fix", a=1)})
    git(runner.local, "push", "-q", "origin", "up-p")
    runner.publish("v1.1.0")
    runner.job(AUTO)
    assert [request.may_auto_merge for request in host.requests] == [False, False]


def test_a_strangers_pull_request_from_a_branch_that_we_once_used_is_not_touched(
    runner, host, merging
):
    merge(runner, host, 0)
    git(runner.local, "switch", "-qC", "up-p", "main")
    runner.edit({"../mine.txt": "mine"})
    git(runner.local, "push", "-qf", "origin", "up-p")
    strangers = host.create("up-p", Description("main", "Mine", "My text"))
    runner.publish("v1.2.0")
    assert "up-p has a reviewer's commit" in runner.job(AUTO)
    assert host.open_requests() == [strangers]


def test_a_patch_is_proposed_once_while_the_next_minor_version_is_too_young(
    runner, host, monkeypatch
):
    set_policy(runner, "verdict: strict\nminimumReleaseAge: 3d\n")
    with monkeypatch.context() as clock:
        clock.setenv("GIT_COMMITTER_DATE", "2020-01-01T00:00:00Z")
        runner.publish("v1.0.1")
    runner.publish("v1.1.0")
    runner.job(AUTO)
    assert list(open_titles(host).values()) == ["Update p from v1.0.0 to v1.0.1"]


def test_a_persons_auto_merge_ends_when_a_newer_release_is_pushed(runner, host):
    runner.publish("v1.1.0")
    runner.job()
    host.change(0, may_auto_merge=True)
    runner.job()
    assert host.requests[0].may_auto_merge
    runner.publish("v1.2.0")
    runner.job()
    assert not host.requests[0].may_auto_merge


def test_a_new_prefix_renames_the_pull_request_and_its_commit(runner, host, merging):
    set_policy(runner, "subjectPrefix: 'chore(deps):'\n")
    assert "1 merging" in runner.job(AUTO)
    title = "chore(deps): update p from v1.0.0 to v1.1.0"
    assert len(host.requests) == 1 and open_titles(host) == {"up-p": title}
    assert git(runner.local, "show", "-s", "--format=%s", runner.pushed("up-p")).strip() == title


@pytest.mark.parametrize("prefix", ["", "fix: ", "[OPS-1] "])
def test_a_closed_pull_request_declines_with_any_prefix(runner, host, merging, prefix):
    host.change(0, state="closed", body="", title=f"{prefix}Update p from v1.0.0 to v1.1.0")
    set_policy(runner, "subjectPrefix: 'chore(deps): '\n")
    runner.job(AUTO)
    assert open_titles(host) == {}


def test_a_run_merges_only_one_update_of_a_package(runner, host, monkeypatch):
    set_policy(runner, "verdict: strict\n")
    for version in ("v1.0.1", "v1.1.0"):
        runner.release({"README.md": version}, version)
    merges = []
    monkeypatch.setattr(host, "enable_auto_merge", lambda *call: merges.append(call) or True)
    summary = runner.job(AUTO)
    assert len(merges) == 1
    assert "1 merged" in summary and "this run merged a different update" in summary
