"""Submit updates to a real Gitea."""

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.fleet.small_fleet import BASE, Fleet
from tests.support.gitea_server import USER, Gitea, running_gitea
from tests.support.program import Run

pytestmark = pytest.mark.slow


@pytest.fixture
def gitea(fleet: Fleet, tmp_path: Path) -> Iterator[Gitea]:
    """The repositories of the fleet, on a Gitea of its own."""
    with running_gitea(tmp_path / "gitea") as server:
        address = f"http://{USER}@127.0.0.1:{server.port}/bob"
        for repository in ("catalog", "team-0", "team-1", "team-2"):
            fleet.git(repository, "push", "--quiet", f"{address}/{repository}.git", "--all")
            fleet.git(repository, "push", "--quiet", f"{address}/{repository}.git", "--tags")
            server.wait_for_first_push(repository)
        config = Path(os.environ["GIT_CONFIG_GLOBAL"])
        config.write_text(
            f'[url "{address}/"]\n\tinsteadOf = {BASE}/\n'
            "[user]\n\tname = you\n\temail = you@example.org\n"
        )
        yield server


def test_pull_requests_are_opened_replaced_and_left_alone_after_manual_commits(
    fleet: Fleet, gitea: Gitea, run: Run, tmp_path: Path
) -> None:
    fleet.add_to_inventory(
        "groups:\n- select: {directory: /shop}\n  handIn:\n    refsFor: true\n"
        '    pushOptions: ["description={base64}{body}"]\n'
    )
    assert "3 packages: 3 handed in.\n" in run("update").out
    assert "3 packages: 3 in review.\n" in run("update").out
    (pull,) = gitea.ask("team-2/pulls")
    assert pull["title"] == "Update apps/shop from shop/v1.0.0 to shop/v1.1.0"
    assert "<summary>1 collision" in pull["body"]

    clone = tmp_path / "clone"

    def commit(branch: str) -> None:
        (clone / "apps/shop/README.md").write_text(f"by a person, on {branch}")
        subprocess.run(["git", "commit", "-qam", "mine"], cwd=clone, check=True)

    def push(*words: str) -> None:
        command = ["git", "push", "-q", "origin", *words]
        subprocess.run(command, cwd=clone, check=True, capture_output=True)

    subprocess.run(["git", "clone", "-q", f"{BASE}/team-0.git", clone], check=True)
    commit("main")
    push("main")
    assert "1 handed in, 2 in review" in run("update").out
    (after,) = gitea.ask("team-0/pulls")
    assert after["head"]["sha"] != pull["head"]["sha"]

    subprocess.run(["git", "fetch", "-q", "origin", "refs/pull/1/head"], cwd=clone, check=True)
    subprocess.run(["git", "checkout", "-q", "FETCH_HEAD"], cwd=clone, check=True)
    commit("the pull request")
    push("HEAD:refs/for/main", "-o", "topic=pkgupdate/apps/shop-v1.1.0")
    gitea.ask("team-1/pulls/1/merge", Do="squash")
    outcome = run("update")
    assert "3 packages: 1 taken over, 1 in review, 1 up to date.\n" in outcome.out
    assert "team-0:apps/shop: refs/pull/1/head has manual commits; left alone" in outcome.out


def test_clean_updates_merge_and_a_declined_one_stays_closed(
    fleet: Fleet, gitea: Gitea, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("GITEA_TOKEN", gitea.new_token())
    fleet.file.write_text(
        fleet.file.read_text().replace(f"{BASE}/team", gitea.address("team")[:-4])
    )
    fleet.add_to_inventory(
        "groups:\n- select: {directory: /shop}\n  handIn: {host: gitea, autoMerge: squash}\n"
    )
    for team in ("team-0", "team-1"):
        gitea.require_check(team)
    first = run("update")
    assert "3 packages: 1 handed in, 2 merging.\n" in first.out, first.err
    (pull,) = gitea.ask("team-2/pulls")
    assert [label["name"] for label in pull["labels"]] == ["pkgupdate:review"]

    gitea.pass_check("team-0", 1)
    assert gitea.is_merged_within(60, "team-0", 1)
    gitea.ask("team-2/pulls/1", "PATCH", state="closed")
    gitea.ask(f"team-2/branches/{pull['head']['ref']}", "DELETE")
    assert "3 packages: 1 up to date, 1 merging, 1 declined.\n" in run("update").out
    assert gitea.ask("team-2/pulls?state=open") == []


@pytest.mark.full
def test_a_fleet_rolls_back_as_the_manual_says(fleet, gitea, run, monkeypatch):
    monkeypatch.setenv("GITEA_TOKEN", gitea.new_token())
    inventory = fleet.file.read_text().replace(f"{BASE}/team", gitea.address("team")[:-4])
    group = "groups:\n- select: {directory: /shop}\n  handIn: {host: gitea, autoMerge: squash}\n"

    def manifest(team):
        return gitea.ask(f"{team}/contents/apps/shop/web.yaml")["content"]

    def open_requests(team):
        return gitea.ask(f"{team}/pulls?state=open")

    before = manifest("team-1")
    for team in ("team-0", "team-1"):
        gitea.require_check(team)
    fleet.file.write_text(inventory + group)
    assert "1 handed in, 2 merging" in run("update").out
    gitea.pass_check("team-1", 1)
    assert gitea.is_merged_within(60, "team-1", 1)
    assert manifest("team-1") != before

    fleet.file.write_text(f"{inventory}{group}  target: shop/v1.0.0\n")
    rollback = run("update")
    assert "1 handed in, 2 up to date" in rollback.out and "review (downgrade" in rollback.out
    assert not open_requests("team-0") and not open_requests("team-2")
    (request,) = open_requests("team-1")
    gitea.pass_check("team-1", request["number"])
    assert not gitea.is_merged_within(1, "team-1", request["number"])
    gitea.merge("team-1", request["number"])
    assert manifest("team-1") == before
    assert "3 up to date" in run("update").out

    fleet.file.write_text(inventory + group)
    assert "declined" not in run("update").out
    assert all(map(open_requests, ("team-0", "team-1", "team-2")))
