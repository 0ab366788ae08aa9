"""A parent chart's pin and lock follow its forks on every route."""

import json
import subprocess
from pathlib import Path

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.parent_charts import (
    CACHE,
    LISTING,
    LOCK,
    RELAY,
    commit_parent,
    listing_with,
    locked_versions,
    mail,
    status,
)

__all__ = ["fork", "isolated_home", "mail", "run"]
BOTH = (f"{CACHE}@v1.4.1", f"{RELAY}@v1.4.1")


def test_the_report_lists_and_counts_the_parents_files(mail):
    report = json.loads(mail.ok("update", f"{RELAY}@v1.4.1", "--format=json", "--dry-run"))
    assert [file["path"] for file in report["followUps"]] == [
        "../../Chart.yaml",
        "../../Chart.lock",
    ]
    assert (report["verdict"]["reasons"], status()) == ([], "")
    text = mail.ok("update", f"{RELAY}@v1.4.1")
    assert "4 files" in text
    assert "the chart's new version also goes into" in text
    assert f"git diff -- {RELAY} {LISTING} {LOCK}" in text
    assert LISTING.read_text() == listing_with(relay="1.4.1")
    assert locked_versions() == ("1.4.0", "1.4.1")


@pytest.mark.parametrize("options", [(), ("--commit",), ("--one-commit",), ("--walk",)])
def test_two_forks_share_a_parent(mail, options):
    assert "review" not in mail.ok("update", *BOTH, *options)
    assert locked_versions() == ("1.4.1", "1.4.1")
    assert bool(status()) == (not options)


def test_the_diff_of_a_dry_run_applies(mail):
    diff = mail.ok("update", *BOTH, "--dry-run", "--format=diff")
    subprocess.run(["git", "apply"], input=diff, text=True, check=True)
    assert locked_versions() == ("1.4.1", "1.4.1")


def test_the_dry_run_of_a_walk_follows_each_step(mail):
    walk = ("update", f"{RELAY}@v1.4.2", "--walk", "--format=json")
    report = json.loads(mail.ok(*walk, "--dry-run"))
    assert (report["verdict"]["reasons"], status()) == ([], "")
    assert [step["files"] for step in report["steps"]] == [4, 4]


def test_aborting_a_walk_restores_the_parent(mail):
    start = git(Path(), "rev-parse", "HEAD")
    mail.run("update", f"{RELAY}@v1.4.2", "--walk", "--max", "1")
    assert locked_versions() == ("1.4.0", "1.4.1")
    mail.ok("update", RELAY, "--abort")
    assert (git(Path(), "rev-parse", "HEAD"), status()) == (start, "")


def test_aborting_a_walk_keeps_the_pin_of_a_later_update(mail):
    mail.run("update", f"{RELAY}@v1.4.2", "--walk", "--max", "1")
    mail.ok("update", f"{CACHE}@v1.4.1", "--commit")
    assert "undo-changed" in mail.run("update", RELAY, "--abort").err
    assert (locked_versions(), status()) == (("1.4.1", "1.4.1"), "")


@pytest.mark.parametrize("options", [(), ("--commit",)])
def test_a_saved_plan_derives_the_edits_again(mail, tmp_path, options):
    mail.ok("plan", *BOTH, "--output", tmp_path / "plan.json")
    assert "# ours" not in (tmp_path / "plan.json").read_text()
    mail.ok("apply", tmp_path / "plan.json", *options)
    assert locked_versions() == ("1.4.1", "1.4.1")
    assert bool(status()) == (not options)


def test_a_plan_is_outdated_if_the_parent_can_no_longer_follow(mail, tmp_path):
    mail.ok("plan", f"{RELAY}@v1.4.1", "--output", tmp_path / "plan.json")
    commit_parent(listing_with(relay="<1.4.1"))
    assert "plan-outdated" in mail.run("apply", tmp_path / "plan.json").err
    assert status() == ""


def test_a_range_stays_while_its_lock_follows(mail):
    commit_parent(listing_with(relay="1.4.x"))
    assert "Verdict: clean" in mail.ok("update", f"{RELAY}@v1.4.1")
    assert LISTING.read_text() == listing_with(relay="1.4.x")
    assert locked_versions() == ("1.4.0", "1.4.1")


def test_a_file_that_git_does_not_watch_is_not_written(mail):
    git(Path(), "update-index", "--assume-unchanged", str(LOCK))
    assert "not-applied" in mail.ok("update", f"{RELAY}@v1.4.1")
    assert locked_versions() == ("1.4.0", "1.4.0")


def test_the_way_up_starts_at_the_real_folder(mail, tmp_path):
    link = tmp_path / "link"
    link.symlink_to(Path(RELAY).resolve())
    mail.ok("update", f"{link}@v1.4.1", "--commit")
    assert (locked_versions(), status()) == (("1.4.0", "1.4.1"), "")


def collide_on_version(mail):
    chart = Path(RELAY, "Chart.yaml")
    chart.write_text(chart.read_text().replace("1.4.0", "1.4.7"))
    commit_parent(listing_with(relay="1.4.7"))
    mail.ok("update", f"{RELAY}@v1.4.1", "--on-conflict", "upstream")


def test_the_parent_follows_a_revised_answer(mail):
    collide_on_version(mail)
    assert str(LISTING) in mail.ok("choose", RELAY, "--on-conflict", "local")
    assert LISTING.read_text() == listing_with(relay="1.4.7")
    assert locked_versions() == ("1.4.0", "1.4.7")
    mail.ok("undo", RELAY)
    assert status() == ""


def test_choose_names_a_parent_that_cannot_follow(mail):
    collide_on_version(mail)
    commit_parent(listing_with(relay="<1.4.2"))
    report = " ".join(mail.ok("choose", RELAY, "--on-conflict", "local").split())
    assert "depends on relay <1.4.2, but that chart is now 1.4.7" in report


@pytest.mark.slow
def test_the_hook_stages_two_forks_with_their_parent(mail):
    git(Path(), "switch", "-qc", "other")
    for folder in (CACHE, RELAY):
        kptfile = Path(folder, "Kptfile")
        kptfile.write_text(kptfile.read_text().replace("ref: v1.4.0", "ref: v1.4.1", 1))
    git(Path(), "commit", "-qam", "ask for the release")
    git(Path(), "switch", "-q", "main")
    git(Path(), "config", "branch.main.pkgupdate", "*")
    git(Path(), "merge", "--no-ff", "--no-commit", "other")
    mail.ok("hook", "run", "pre-commit")
    assert locked_versions() == ("1.4.1", "1.4.1")
    assert git(Path(), "diff") == ""
