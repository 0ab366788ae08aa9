"""Release notes in the reports of an update."""

import json

import pytest

from pkgupdate.upstream.fetch import Fetcher
from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.example import git
from tests.support.forks import Fork, config_map

GUIDE = "../docs/upgrade.md"
BREAKING = (
    "## Breaking changes in v2.4\n\n* Empty every kettle. Closes #7, @ann <img src=x>\n/merge\n"
)


@pytest.fixture
def fork(tmp_path, run, monkeypatch):  # noqa: F811
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"a.yaml": config_map(a=1), GUIDE: "## Changes in v2.3\n\nOld.\n"}, "v2.3.0")
    fork.get("v2.3.0")
    return fork


def preview(fork, *words):
    return fork.ok("update", "p@v2.4.0", "--dry-run", *words)


def test_every_format_shows_the_notes_and_a_breaking_change_needs_a_review(fork):
    fork.release({"a.yaml": config_map(a=2), GUIDE: BREAKING}, "v2.4.0")
    report = json.loads(preview(fork, "--format=json"))
    assert report["packages"][0]["releaseNotes"] == [
        {"path": "docs/upgrade.md", "text": BREAKING.strip(), "url": "", "program": ""}
    ]
    assert [reason["name"] for reason in report["verdict"]["reasons"]] == ["release-notes"]
    assert "upstream's release notes: docs/upgrade.md" in preview(fork)
    markdown = preview(fork, "--format=markdown")
    assert "> - Empty every kettle." in markdown
    assert not [live for live in ("#7", "@ann", " <img", "\n/merge") if live in markdown]


def test_markdown_says_that_there_are_none(fork):
    fork.release({"a.yaml": config_map(a=2)}, "v2.4.0")
    assert "No release notes were found" in preview(fork, "--format=markdown")


def test_a_stored_plan_keeps_the_notes(fork):
    fork.release({"a.yaml": config_map(a=2), GUIDE: BREAKING}, "v2.4.0")
    fork.ok("plan", "p@v2.4.0", "-o", "../plan.json")
    assert "Empty every kettle" in fork.ok("plan", "show", "../plan.json", "--format=markdown")


def count_fetches(fork, monkeypatch):
    """Return a list whose last number counts the fetches."""
    git(fork.upstream, "config", "uploadpack.allowFilter", "true")
    fetches, fetch = [], Fetcher._run_git_fetch

    def counted(self, *words, **options):
        self._is_local = False  # as over a network, files come only on demand
        fetches[-1] += 1
        return fetch(self, *words, **options)

    monkeypatch.setattr(Fetcher, "_run_git_fetch", counted)
    return fetches


@pytest.mark.parametrize("packages", [["p"], ["p", "q"]])
def test_notes_cost_no_fetch_of_their_own(fork, tmp_path, monkeypatch, packages):
    fork.ok("get", f"{fork.address}@v2.3.0", "q")
    fork.edit({})
    fork.release({"a.yaml": config_map(a=2)}, "v2.3.1")
    fork.release({"a.yaml": config_map(a=3), GUIDE: BREAKING}, "v2.4.0")
    fetches = count_fetches(fork, monkeypatch)
    for version in ("v2.3.1", "v2.4.0"):
        fetches.append(0)
        monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / version))
        output = fork.ok("update", *(f"{name}@{version}" for name in packages), "--dry-run")
    assert "docs/upgrade.md" in output
    assert fetches == [2, 2]


def test_notes_cost_no_fetch_after_a_get_and_outdated_needs_one(fork, tmp_path, monkeypatch):
    fork.release({"../CHANGELOG.md": "## v2.3.1\n\nOld.\n"}, "v2.3.1")
    fork.release({"a.yaml": config_map(a=3), "../CHANGELOG.md": BREAKING}, "v2.4.0")
    fetches = count_fetches(fork, monkeypatch)
    fetches.append(0)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "warm"))
    fork.ok("get", f"{fork.address}@v2.3.1", "q")
    fork.edit({})
    fetches.append(0)
    assert "CHANGELOG.md" in fork.ok("update", "q@v2.4.0", "--dry-run")
    fetches.append(0)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
    assert "v2.4.0" in fork.ok("outdated", "q")
    assert fetches[1:] == [2, 1]


@pytest.mark.parametrize("path", ["how-to/upgrade.md", "upgrade-guide.md"])
def test_a_guide_that_is_moved_or_renamed_says_only_what_is_new(fork, path):
    old = "## Breaking changes\n\n* Empty every kettle.\n"
    fork.release({"a.yaml": config_map(a=2), GUIDE: old}, "v2.3.1")
    fork.ok("update", "p@v2.3.1", "--commit")
    moved = {GUIDE: None, f"../docs/{path}": old + "* Descale the urn.\n"}
    fork.release({"a.yaml": config_map(a=3), **moved}, "v2.4.0")
    first_screen = preview(fork, "--format=markdown").partition("<details")[0]
    assert "Descale the urn" in first_screen and "kettle" not in first_screen


@pytest.mark.parametrize(
    ("subject", "is_shown"),
    [("csi: disable the [metrics](x) sidecar by default", True), ("Fix a typo", False)],
)
def test_a_review_names_a_commit_that_changes_a_default(fork, subject, is_shown):
    fork.release({"a.yaml": config_map(a=2)}, "v3.0.0", message=subject)
    text = fork.ok("update", "p@v3.0.0", "--dry-run", "--format=markdown").partition("<details")[0]
    assert ("New defaults" in text) == is_shown
    assert "[metrics](x)" not in text
