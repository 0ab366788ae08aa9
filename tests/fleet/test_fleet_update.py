"""Updates of many forks, on branches of a real server."""

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from synthetic_fleet import inventory

from pkgupdate.cli import main
from pkgupdate.cli.commands import fleet as command
from pkgupdate.document.stream import Stream
from pkgupdate.fleet import rollout
from pkgupdate.fleet.engine import Engine
from pkgupdate.fleet.outcome import PackageOutcome
from pkgupdate.fleet.rollout import Rollout
from tests.fleet.small_fleet import BASE, Fleet, validated_json
from tests.support.program import Run
from tests.support.terminal import at_a_terminal

SHOP, OTHER = "apps/shop-v1.1.0", "apps/shop-1-v1.1.0"


@pytest.mark.slow
def test_update_branch_equals_an_update_in_a_clone(
    fleet: Fleet, run: Run, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    outcome = run("update", "--log", "log.jsonl")
    assert (outcome.code, outcome.err) == (0, "")
    assert "6 packages: 6 handed in.\n" in outcome.out
    for team in ("team-0", "team-1", "team-2"):
        assert set(fleet.branches(team)) == {SHOP, OTHER}
        fleet.git(team, "fsck", "--strict", "--no-dangling")
    clone = tmp_path / "clone"
    subprocess.run(["git", "clone", "-q", f"{BASE}/team-1.git", str(clone)], check=True)
    assert main(["update", f"{clone}/apps/shop@shop/v1.1.0", "--commit", "--quiet"]) == 0
    subprocess.run(["git", "fetch", "-q", "origin", f"pkgupdate/{SHOP}"], cwd=clone, check=True)
    diff = ["git", "diff", "--stat", "HEAD", "FETCH_HEAD"]
    assert subprocess.run(diff, cwd=clone, capture_output=True, check=True).stdout == b""
    changed = fleet.git("team-1", "diff", "--name-only", "main", f"pkgupdate/{SHOP}")
    assert "apps/shop/pdb.yaml\n" in changed and "apps/shop-1/" not in changed
    told = [json.loads(line) for line in Path("log.jsonl").read_text().splitlines()]
    assert {(line["state"], line["to"]) for line in told} == {
        ("handed in", "shop/v1.1.0"),
        ("handed in", "shop-1/v1.1.0"),
    }
    assert sum(line["counts"]["collided"] for line in told) == 2


@pytest.mark.usefixtures("updated")
@pytest.mark.slow
def test_branch_is_rebuilt_only_if_the_update_changes(fleet: Fleet, run: Run) -> None:
    before = {team: fleet.branches(team) for team in ("team-0", "team-1", "team-2")}
    fleet.commit("team-0", "main", "README.md", "not in the package")
    fleet.commit("team-1", "main", "apps/shop/README.md", "in the package")
    fleet.commit("team-2", f"pkgupdate/{SHOP}", "apps/shop/README.md", "by a person")
    taken = fleet.branches("team-2")
    outcome = run("update")
    assert outcome.code == 1  # somebody has to look at what a person has taken over
    assert "6 packages: 1 taken over, 1 handed in, 4 in review.\n" in outcome.out
    assert f"team-2:apps/shop: pkgupdate/{SHOP} has manual commits; left alone" in outcome.out
    assert fleet.branches("team-0") == before["team-0"]
    assert fleet.branches("team-2") == taken
    after = fleet.branches("team-1")
    assert after[OTHER] == before["team-1"][OTHER] and after[SHOP] != before["team-1"][SHOP]
    assert fleet.git("team-1", "rev-parse", f"{after[SHOP]}^") == fleet.git(
        "team-1", "rev-parse", "main"
    )


@pytest.mark.slow
def test_upstream_commits_outside_the_package_cause_no_update(fleet: Fleet, run: Run) -> None:
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    following = kptfile.replace("ref: shop/v1.0.0", "ref: main")
    fleet.commit("team-0", "main", "apps/shop/Kptfile", following)
    fleet.file.write_text(inventory([f"{BASE}/team-0.git"]) + "  packages: [apps/shop]\n")
    assert "1 handed in" in run("update").out
    pushed = fleet.branches("team-0")
    fleet.commit("catalog", "main", "README.md", "# Blueprints")
    assert "1 in review" in run("update").out
    assert fleet.branches("team-0") == pushed
    fleet.git("team-0", "update-ref", "refs/heads/main", "refs/heads/pkgupdate/apps/shop-main")
    fleet.commit("catalog", "main", "shop-1/notes.md", "of another one")
    assert "1 up to date" in run("update").out
    fleet.commit("catalog", "main", "shop/notes.md", "of this one")
    assert "1 handed in" in run("update").out
    changed = fleet.git("team-0", "diff", "--name-only", "main", "pkgupdate/apps/shop-main")
    assert changed.split() == ["apps/shop/Kptfile", "apps/shop/notes.md"]


@pytest.mark.slow
def test_gitattributes_decide_the_stored_line_endings(fleet: Fleet, run: Run) -> None:
    kept = "# as it is\r\n"
    for path in ("notes.txt", "more.txt"):
        fleet.commit("catalog", "main", f"shop/{path}", "one\r\ntwo\r\n")
    fleet.git("catalog", "tag", "shop/v1.2.0", "main")
    fleet.commit("team-0", "main", ".gitattributes", "* text=auto filter=no\nmore.txt -text\n")
    fleet.commit("team-0", "main", "apps/shop/own.yaml", kept)
    for name, value in (("clean", "false"), ("required", "true")):
        subprocess.run(["git", "config", "--global", f"filter.no.{name}", value], check=True)
    assert run("update").code == 0
    branch = "pkgupdate/apps/shop-v1.2.0:apps/shop"
    assert fleet.git("team-0", "show", f"{branch}/notes.txt") == "one\ntwo\n"
    assert fleet.git("team-0", "show", f"{branch}/more.txt") == "one\r\ntwo\r\n"
    assert fleet.git("team-0", "show", f"{branch}/own.yaml") == kept
    assert fleet.git("team-1", "show", f"{branch}/notes.txt") == "one\r\ntwo\r\n"


@pytest.mark.usefixtures("updated")
def test_amended_branch_counts_as_taken_over(fleet: Fleet, run: Run, tmp_path: Path) -> None:
    clone = tmp_path / "clone"
    words = ["git", "clone", "-q", "-b", f"pkgupdate/{SHOP}", f"{BASE}/team-0.git", str(clone)]
    subprocess.run(words, check=True)
    amend = ["git", "-c", "user.name=ann", "commit", "-q", "--amend", "--no-edit", "--allow-empty"]
    subprocess.run(amend, cwd=clone, check=True)
    subprocess.run(["git", "push", "-qf"], cwd=clone, check=True)
    fleet.commit("team-0", "main", "apps/shop/README.md", "so that the update would be another one")
    assert "1 taken over" in run("update").out


@pytest.mark.slow
def test_concurrent_push_is_detected_by_the_server(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Between the look at the repositories and the push, another run, and then a person."""
    roll_out = Rollout.update_packages

    def meanwhile(rollout: Rollout, engine: Engine, *, dry_run: bool) -> Iterator[PackageOutcome]:
        monkeypatch.setattr(Rollout, "update_packages", roll_out)
        monkeypatch.setenv("GIT_COMMITTER_DATE", "1767225600 +0000")
        assert "6 handed in" in run("update").out
        fleet.commit("team-0", f"pkgupdate/{SHOP}", "apps/shop/README.md", "by a person")
        yield from roll_out(rollout, engine, dry_run=dry_run)

    monkeypatch.setattr(Rollout, "update_packages", meanwhile)
    assert "6 packages: 1 taken over, 5 in review.\n" in run("update").out


@pytest.mark.usefixtures("updated")
def test_edited_commit_counts_as_taken_over_regardless_of_dates(fleet: Fleet, run: Run) -> None:
    """As `git rebase --autosquash --committer-date-is-author-date` leaves it."""
    branch = f"refs/heads/pkgupdate/{SHOP}"
    ours = fleet.git("team-0", "cat-file", "commit", branch)
    tree = fleet.git("team-0", "rev-parse", "main^{tree}").strip()
    edited = f"tree {tree}\n{ours.partition(chr(10))[2]}".encode()
    words = ("hash-object", "-t", "commit", "-w", "--stdin")
    fleet.git("team-0", "update-ref", branch, fleet.git("team-0", *words, stdin=edited).strip())
    taken = fleet.branches("team-0")
    fleet.commit("team-0", "main", "apps/shop/README.md", "so that the update would be another one")
    assert "1 taken over" in run("update").out
    assert fleet.branches("team-0") == taken


@pytest.mark.usefixtures("updated")
@pytest.mark.slow
def test_identical_update_is_not_pushed_again(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Those who have approved it would have to do so again."""
    before = fleet.branches("team-0")
    fleet.commit("team-0", "main", "README.md", "not in the package")
    monkeypatch.setattr(rollout, "__version__", "another one")
    for told in ("plan", "update"):
        assert "6 packages: 6 in review.\n" in run(told).out
    assert fleet.branches("team-0") == before


@pytest.mark.slow
def test_manually_created_branch_is_kept_regardless_of_its_name(fleet: Fleet, run: Run) -> None:
    """It has no commit of its own yet."""
    fleet.git("team-0", "branch", f"pkgupdate/{SHOP}", "main")
    main = fleet.git("team-0", "rev-parse", "main").strip()
    assert "6 packages: 6 handed in.\n" in run("update").out
    assert set(fleet.branches("team-0")) == {SHOP, f"{SHOP}-2", OTHER}
    fleet.git("team-0", "update-ref", "refs/heads/main", f"refs/heads/pkgupdate/{SHOP}-2")
    assert "5 in review, 1 up to date.\n" in run("update", "--prune").out
    assert fleet.branches("team-0")[SHOP] == main
    assert set(fleet.branches("team-0")) == {SHOP, OTHER}
    mine = "apps/shop-1-mine"  # comes before ours
    fleet.git("team-0", "branch", f"pkgupdate/{mine}", f"pkgupdate/{OTHER}")
    fleet.commit("team-0", f"pkgupdate/{mine}", "apps/shop-1/README.md", "by a person")
    fleet.commit("team-0", "main", "apps/shop-1/README.md", "so that the update is another one")
    before = fleet.branches("team-0")
    outcome = run("update", "--prune")
    assert "1 handed in, 4 in review, 1 up to date.\n" in outcome.out
    assert f"team-0:apps/shop-1: pkgupdate/{mine} has manual commits" in outcome.out
    after = fleet.branches("team-0")
    assert after[mine] == before[mine] and after[OTHER] != before[OTHER]


@pytest.mark.usefixtures("updated")
def test_review_status_works_with_any_default_branch_name(fleet: Fleet, run: Run) -> None:
    before = fleet.branches("team-0")
    fleet.git("team-0", "branch", "--move", "main", "trunk")
    assert "6 packages: 6 in review.\n" in run("update", "--prune").out
    assert fleet.branches("team-0") == before
    fleet.git("team-0", "branch", "main", "trunk")  # as another one
    assert "6 packages: 2 handed in, 4 in review.\n" in run("update", "--prune").out
    assert fleet.branches("team-0").items() > before.items()


@pytest.mark.usefixtures("updated")
@pytest.mark.slow
def test_branches_with_manual_commits_are_always_reported(fleet: Fleet, run: Run) -> None:
    fleet.commit("team-0", f"pkgupdate/{SHOP}", "apps/shop/README.md", "by a person")
    rewritten = fleet.git(
        "team-1", "commit-tree", "main^{tree}", "-p", "main", "-m", "Mine"
    ).strip()
    fleet.git("team-1", "update-ref", f"refs/heads/pkgupdate/{OTHER}", rewritten)
    fleet.commit("catalog", "main", "shop/README.md", "more")
    fleet.git("catalog", "tag", "shop/v1.2.0", "main")
    fleet.git("catalog", "tag", "shop-1/v1.2.0", "main")
    outcome = run("update", "--prune", "--log", "log.jsonl")
    assert outcome.code == 1
    assert "6 packages: 6 handed in.\n" in outcome.out
    assert f"team-0:apps/shop: pkgupdate/{SHOP} has manual commits; left alone" in outcome.out
    assert f"team-1:apps/shop-1: pkgupdate/{OTHER} has manual commits" in outcome.out
    assert outcome.out.count("left alone") == 2
    assert f'"takenOver": ["pkgupdate/{SHOP}"]' in Path("log.jsonl").read_text()
    assert set(fleet.branches("team-0")) == {SHOP, "apps/shop-v1.2.0", "apps/shop-1-v1.2.0"}
    for team, branch in (("team-0", SHOP), ("team-1", OTHER)):
        fleet.git(team, "update-ref", "refs/heads/main", f"refs/heads/pkgupdate/{branch}")
    outcome = run("update", "--prune")
    assert "left alone" not in outcome.out  # all of it has landed
    kept = f"team-0:pkgupdate/{SHOP}, team-1:pkgupdate/{OTHER}"
    assert f"kept merged branches that end in a manual commit: {kept}\n" in outcome.err
    assert SHOP in fleet.branches("team-0")


@pytest.mark.usefixtures("updated")
def test_squashed_and_reverted_update_is_submitted_again(fleet: Fleet, run: Run) -> None:
    before = fleet.git("team-0", "rev-parse", "main^{tree}").strip()
    for tree, told in (
        (f"pkgupdate/{SHOP}^{{tree}}", "5 in review, 1 up to date"),
        (before, "1 handed in, 5 in review"),
    ):
        fleet.commit("team-0", "main", "README.md", "meanwhile")
        commit = fleet.git("team-0", "commit-tree", tree, "-p", "main", "-m", "Another").strip()
        fleet.git("team-0", "update-ref", "refs/heads/main", commit)
        assert told in run("update").out
    assert "6 in review" in run("update").out


@pytest.mark.slow
def test_manual_commits_count_as_merged_after_a_squash_or_rebase(fleet: Fleet, run: Run) -> None:
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    following = kptfile.replace("ref: shop/v1.0.0", "ref: main")
    fleet.commit("team-0", "main", "apps/shop/Kptfile", following)
    teams = {"team-0": "apps/shop-main", "team-1": SHOP}
    entries = [f"{BASE}/{team}.git" for team in teams]
    fleet.file.write_text(f"{inventory(entries)}groups: [{{select: {{directory: /shop}}}}]\n")
    assert "2 handed in" in run("update").out
    for (team, branch), steps in zip(teams.items(), (("",), ("~2", "~1", "")), strict=True):
        fleet.commit(team, f"pkgupdate/{branch}", "apps/shop/README.md", "by a reviewer")
        fleet.commit(team, f"pkgupdate/{branch}", "CHANGES.md", "by a reviewer")
        for step in steps:
            tree = f"pkgupdate/{branch}{step}^{{tree}}"
            commit = fleet.git(team, "commit-tree", tree, "-p", "main", "-m", "Update (#7)")
            fleet.git(team, "update-ref", "refs/heads/main", commit.strip())
        fleet.commit(team, "main", "apps/shop/README.md", "later")
    outcome = run("update")
    assert (outcome.code, "2 up to date" in outcome.out) == (0, True)
    fleet.commit("catalog", "main", "shop/notes.md", "more")
    pushed = fleet.branches("team-0"), fleet.branches("team-1")
    for told in ("1 handed in, 1 up to date", "1 in review, 1 up to date"):
        assert told in run("update", "--prune").out
    assert fleet.branches("team-0").keys() == {"apps/shop-main", "apps/shop-main-2"}
    assert fleet.branches("team-0").items() > pushed[0].items()
    assert fleet.branches("team-1") == pushed[1]


@pytest.mark.usefixtures("updated")
@pytest.mark.slow
def test_merged_branches_are_deleted_on_request(fleet: Fleet, run: Run) -> None:
    fleet.git("team-0", "update-ref", "refs/heads/main", f"refs/heads/pkgupdate/{SHOP}")
    for name in (SHOP, OTHER, "apps/gone-v1"):  # whose commands have failed
        fleet.git("team-0", "update-ref", f"refs/pkgupdate/pending/{name}", "main")
    assert "1 up to date" in run("update").out
    assert set(fleet.branches("team-0")) == {SHOP, OTHER}
    fleet.git("team-0", "config", "receive.denyDeletes", "true")
    outcome = run("update", "--prune", "--quiet")
    assert outcome.code == 3
    assert outcome.out == "6 packages: 5 in review, 1 up to date.\n"
    assert f"refused to delete pkgupdate/{SHOP}" in outcome.err
    assert "why: deletion prohibited" in outcome.err
    fleet.git("team-0", "config", "receive.denyDeletes", "false")
    assert "deleted 1 branch no longer" in run("update", "--prune").err
    assert set(fleet.branches("team-0")) == {OTHER}
    pending = fleet.git("team-0", "for-each-ref", "--format=%(refname)", "refs/pkgupdate/")
    assert pending == f"refs/pkgupdate/pending/{OTHER}\n"
    fleet.add_to_inventory("groups: [{target: '@~1.0.0'}]\n")
    assert "6 packages: 6 up to date.\n" in run("update").out  # a range leads no fork back
    fleet.file.write_text(fleet.file.read_text().replace("@~1.0.0", "@v1.0.0"))
    assert "note: this downgrades from shop/v1.1.0 to shop/v1.0.0, which" in run("plan").out
    nothing = fleet.git("team-1", "mktree").strip()
    emptied = fleet.git("team-1", "commit-tree", nothing, "-p", "main", "-m", "Move away").strip()
    fleet.git("team-1", "update-ref", "refs/heads/main", emptied)
    run("update", "--prune")
    assert fleet.branches("team-1") == {}


@pytest.mark.slow
def test_no_two_updates_of_a_repository_share_a_branch(fleet: Fleet, run: Run) -> None:
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    fleet.git("team-0", "branch", "release-1", "main")
    fleet.commit("team-0", "release-1", "apps/shop/README.md", "another one")
    for place in ("apps/my shop", "apps/my-shop", "apps/my\x1bshop"):
        fleet.add_package("team-0", place, kptfile)
    address = f"{BASE}/team-0.git"
    other = f"- url: {address}\n  branch: release-1\n  packages: [apps/shop]\n"
    fleet.file.write_text(inventory([address]) + other)
    outcome = run("update", "--log", "log.jsonl")
    assert "6 packages: 1 failed, 5 handed in.\n" in outcome.out
    assert "team-0:apps/shop-1" in outcome.out
    lines = [json.loads(line) for line in Path("log.jsonl").read_text().splitlines()]
    assert sorted(line["base"] for line in lines) == ["main"] * 5 + ["release-1"]
    assert "error[unsafe-path]: the folder 'apps/my\\x1bshop' cannot" in outcome.err
    names = {SHOP, OTHER, f"{SHOP}-for-release-1", "apps/my-shop-v1.1.0"}
    (hashed,) = set(fleet.branches("team-0")) - names
    assert hashed.startswith("apps/my-shop-") and len(fleet.branches("team-0")) == 5
    assert "6 packages: 1 failed, 5 in review.\n" in run("update", "--prune").out
    assert "team-0@release-1:apps/shop" in run("update", "--verbose").out
    assert len(fleet.branches("team-0")) == 5


@pytest.mark.slow
def test_two_packages_may_share_a_name(fleet: Fleet, run: Run) -> None:
    """At the top of a repository and in a folder; and where name and version meet elsewhere."""
    kptfile = fleet.git("team-1", "show", "main:apps/shop/Kptfile")
    other = fleet.git("team-1", "show", "main:apps/shop-1/Kptfile")
    fleet.add_package("team-1", "", kptfile.replace("name: shop\n", "name: eu\n", 1))
    fleet.add_package("team-1", "eu", other)
    for place, ref in {"eu": "eu-main", "eu-eu": "main"}.items():
        following = kptfile.replace("ref: shop/v1.0.0", f"ref: {ref}")
        fleet.add_package("team-2", place, following)
    fleet.git("catalog", "branch", "eu-main", "main")
    listed = inventory([f"{BASE}/team-{n}.git" for n in (1, 2)])
    fleet.file.write_text(listed.replace(".git\n", ".git\n  packages: [., eu*]\n"))
    assert "4 packages: 4 handed in.\n" in run("update").out
    pushed = fleet.branches("team-1")
    assert set(pushed) == {"eu-v1.1.0", "eu-v1.1.0-2"}
    assert set(fleet.branches("team-2")) == {"eu-eu-main", "eu-eu-main-2"}
    fleet.git("team-1", "update-ref", "refs/heads/main", "refs/heads/pkgupdate/eu-v1.1.0")
    assert "3 in review, 1 up to date.\n" in run("update", "--prune").out
    assert fleet.branches("team-1").items() < pushed.items()


@pytest.mark.slow
def test_branch_name_conflict_does_not_block_other_packages(fleet: Fleet, run: Run) -> None:
    """Git has no branch beside a folder of that name."""
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    fleet.add_package("team-0", f"apps/{SHOP[5:]}/eu", kptfile)
    fleet.git("team-1", "branch", "pkgupdate", "main")
    fleet.git("team-2", "branch", f"pkgupdate/{OTHER}/mine", "main")
    outcome = run("update")
    assert "7 packages: 2 failed, 5 handed in.\n" in outcome.out
    assert "why: refs/heads/pkgupdate is in the way\n  hint: rename" in outcome.err
    assert set(fleet.branches("team-0")) == {f"{SHOP}-2", f"{SHOP}/eu-v1.1.0", OTHER}
    assert set(fleet.branches("team-2")) == {SHOP, f"{OTHER}/mine", f"{OTHER}-2"}
    fleet.git("team-2", "update-ref", "-d", f"refs/heads/pkgupdate/{OTHER}/mine")
    fleet.add_package("team-2", f"apps/{SHOP[5:]}/eu", kptfile)
    outcome = run("update")
    assert "8 packages: 3 failed, 5 in review.\n" in outcome.out
    assert f"why: refs/heads/pkgupdate/{SHOP} is in the way" in outcome.err


def test_broken_repository_neither_stops_others_nor_leaks_secrets(
    fleet: Fleet, run: Run, tmp_path: Path
) -> None:
    secret = "https://bob:hunter2@git.example.com"
    config = tmp_path / "gitconfig"
    config.write_text(config.read_text().replace("[user]", f"\tinsteadOf = {secret}/\n[user]"))
    fleet.file.write_text(fleet.file.read_text().replace(BASE, secret))
    (fleet.folder / "team-1.git" / "HEAD").write_text("garbage")
    fleet.commit("team-2", "main", "apps/shop/pkgupdate.yaml", "nothing: a policy\n")
    outcome = run("update", "--log", "log.jsonl")
    assert outcome.code == 3
    assert "5 packages: 2 failed, 3 handed in.\n" in outcome.out
    assert "error[policy-shape]" in outcome.err and "  in: team-2:apps/shop\n" in outcome.err
    assert "  in: team-1:*\n" in outcome.err
    message = fleet.git("team-0", "log", "-1", "--format=%B", f"pkgupdate/{SHOP}")
    log = Path("log.jsonl").read_text()
    lines = [json.loads(line) for line in log.splitlines()]
    lost = [line for line in lines if line["repository"] == f"{BASE}/team-1.git"]
    assert [(line["directory"], line["state"]) for line in lost] == [("*", "failed")]
    for told in (outcome.out, outcome.err, log, message):
        assert "hunter2" not in told and "stringData.key c" not in told


@pytest.mark.slow
def test_submitting_many_updates_needs_confirmation(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(command, "_MAX_UNCONFIRMED", 5)
    outcome = run("update")
    assert outcome.code == 0 and "6 to hand in" in outcome.out
    assert (
        "6 packages need confirmation, so this is a dry run: nothing is pushed; to push, add --yes"
        in (" ".join(outcome.err.split()))
    )
    assert "add --yes" in run("update", "-qq").err
    assert fleet.branches("team-0") == {}
    assert "6 handed in" in run("update", "--yes").out
    assert run("update").err == ""  # there is nothing to push
    fleet.git("team-0", "update-ref", "refs/heads/main", f"refs/heads/pkgupdate/{SHOP}")
    fleet.commit("team-1", "main", "apps/shop/README.md", "so that the update is another one")
    before = fleet.branches("team-0"), fleet.branches("team-1")
    assert "nothing is pushed" in run("update", "--prune").err
    assert (fleet.branches("team-0"), fleet.branches("team-1")) == before


def test_a_package_may_be_in_a_hidden_folder(fleet: Fleet, run: Run) -> None:
    for name in ("Kptfile", "web.yaml"):
        content = fleet.git("team-0", "show", f"main:apps/shop/{name}")
        fleet.commit("team-0", "main", f".deploy/shop/{name}", content)
    fleet.file.write_text(inventory([f"{BASE}/team-0.git"]) + "  packages: [.deploy/*]\n")
    assert "1 handed in" in run("update").out
    fleet.commit("team-0", "main", "README.md", "something else")
    assert run("update").out.endswith("\n1 package: 1 in review.\n")


def test_unwritable_log_fails_before_any_work(fleet: Fleet, run: Run) -> None:
    outcome = run("update", "--log", "no/folder/log.jsonl")
    assert outcome.code == 3 and "error[write-failed]" in outcome.err
    assert fleet.branches("team-0") == {}


def test_plan_reports_changes_and_pushes_nothing(fleet: Fleet, run: Run) -> None:
    outcome = run("plan", "-v")
    assert outcome.code == 0
    assert outcome.out.count("+ readinessProbe") == 3  # six packages, of which two each are equal
    assert "==> team-2:apps/shop, team-2:apps/shop-1 <==\n\nCollisions (1)" in outcome.out
    assert fleet.branches("team-0") == {}


def test_plan_shows_a_collision_once_although_each_fork_has_its_own_value(fleet, run):
    for team, memory in (("team-0", "3Gi"), ("team-1", "5Gi")):
        web = fleet.git(team, "show", "main:apps/shop/web.yaml")
        fleet.commit(team, "main", "apps/shop/web.yaml", web.replace("256Mi", memory))
    fleet.add_to_inventory("groups: [{select: {directory: /shop}}]\n")
    shown = run("plan").out
    assert shown.count("==> ") == 1 and "3Gi" in shown and "5Gi" not in shown
    assert "as in team-0:apps/shop; names or values differ in others" in shown
    assert "readinessProbe" not in shown and "-v shows" in shown
    assert "5Gi" in run("plan", "-v").out


@pytest.mark.slow
def test_terminal_shows_fleet_progress(fleet: Fleet) -> None:
    code, shown = at_a_terminal(["fleet", "update", "--no-pager"], columns=80)
    assert code == 0
    assert "\r\n  team-0:apps/shop\r\n" in shown  # below a table that fits
    assert max(map(len, shown.rpartition("RESULT")[2].split("\r\n"))) <= 80
    assert f"{BASE}/team-2.git apps/shop-1" in shown
    assert "0 of 3 repositories" in shown and "6 of 6 packages" in shown


@pytest.mark.expects_crash
def test_file_that_fails_verification_is_not_pushed(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    render = Stream.render
    monkeypatch.setattr(Stream, "render", lambda *given: render(*given).replace("\n", "", 1))
    Path("fleet.yaml").write_text(inventory([f"{BASE}/team-0.git"]))
    outcome = run("update")
    assert outcome.code and "write-check" in outcome.out + outcome.err
    assert not fleet.branches("team-0")


def test_a_package_may_be_the_whole_repository_and_follow_a_branch(
    fleet: Fleet, run: Run, tmp_path: Path
) -> None:
    """In a repository with SHA-256 objects."""
    top = tmp_path / "top"
    subprocess.run(["git", "init", "-q", "-b", "trunk", "--object-format=sha256", top], check=True)
    tree = subprocess.run(
        ["git", f"--git-dir={fleet.folder}/team-0.git", "archive", "main:apps/shop"],
        capture_output=True,
        check=True,
    )
    subprocess.run(["tar", "-x"], input=tree.stdout, cwd=top, check=True)
    kptfile = top / "Kptfile"
    kptfile.write_text(kptfile.read_text().replace("ref: shop/v1.0.0", "ref: main"))
    for words in (["add", "--all"], ["commit", "-qm", "Take the shop"]):
        subprocess.run(["git", *words], cwd=top, check=True)
    subprocess.run(["git", "clone", "-q", "--bare", top, fleet.folder / "top.git"], check=True)
    fleet.file.unlink()
    assert run("discover", f"{BASE}/top.git").code == 0
    assert "1 handed in" in run("update").out
    assert set(fleet.branches("top")) == {"shop-main"}
    assert "pdb.yaml\n" in fleet.git("top", "diff", "--name-only", "trunk", "pkgupdate/shop-main")


def test_files_that_the_krm_function_skipped_are_still_due(fleet: Fleet, run: Run) -> None:
    fleet.commit("catalog", "main", "shop/NOTES.md", "new")
    fleet.git("catalog", "tag", "shop/v1.2.0", "main")
    old, new = (fleet.git("catalog", "rev-parse", f"shop/v1.{n}.0^0").strip() for n in (0, 2))
    kptfile = yaml.safe_load(fleet.git("team-0", "show", "main:apps/shop/Kptfile"))
    kptfile["upstream"]["git"]["ref"] = "shop/v1.2.0"
    kptfile["upstreamLock"]["git"] |= {"ref": "shop/v1.2.0", "commit": new}
    pending = [{"commit": old, "path": "/shop", "files": ["NOTES.md"]}]
    kptfile["metadata"]["annotations"] = {"pkgupdate.dev/pending": json.dumps(pending)}
    fleet.commit("team-0", "main", "apps/shop/Kptfile", yaml.dump(kptfile))
    fleet.file.write_text(inventory([f"{BASE}/team-0.git"]))
    shown = run("status").out
    assert "1 pending file" in shown and "2 forks, 2 behind." in shown
    versions = validated_json(run("status", "--format", "json").out)["versions"]
    assert [version.get("pendingFiles") for version in versions] == [["NOTES.md"], None]
    assert "2 packages: 2 handed in." in run("update").out
    assert fleet.git("team-0", "show", "pkgupdate/apps/shop-v1.2.0:apps/shop/NOTES.md") == "new"


def test_the_hint_for_a_missing_lock_names_the_fork(fleet: Fleet, run: Run) -> None:
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    fleet.add_package("team-0", "apps/no lock", kptfile.partition("upstreamLock")[0])
    assert "pkgupdate adopt 'apps/no lock'" in run("status").err
