"""A release has the same date, notes and link as a Git folder, a release asset and a chart."""

import json
import os
import re
import time
from pathlib import Path

import pytest

from pkgupdate.upstream.fetch import Fetcher
from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.helm_repository import helm_repository
from tests.support.public_hosts import public_hosts

pytestmark = pytest.mark.routes("project")

REPO = "https://github.com/o/app"
API = "https://api.github.com/repos/o/app/releases/tags"
CHANGELOG = "## v1.0.1\n\n### Breaking changes\n\n- Tapes are gone.\n- `maxAge` is in days.\n"


class Project:
    """Releases one program in all three ways."""

    def __init__(self, fork, hosts, charts):  # noqa: F811
        self.fork, self.hosts, self.charts = fork, hosts, charts
        self.settings = {"maxAge": 1}
        hosts.answers[API.removesuffix("/releases/tags")] = (200, {}, {})

    def release(self, version, changelog="", page="", published="2020-01-02T00:00:00Z"):
        manifest = config_map(**self.settings, image=f"o/app:{version}")
        self.fork.release({"a.yaml": manifest, "../CHANGELOG.md": changelog}, f"v{version}")
        asset = f"{REPO}/releases/download/v{version}/a.yaml"
        self.hosts.answers[asset] = (200, {}, manifest.encode())
        body = {"body": page, "published_at": published}
        self.hosts.answers[f"{API}/v{version}"] = (200, {}, body)
        if self.charts:
            about = f"appVersion: {version}\nsources: [{REPO}]\n"
            archive = self.charts.publish(f"7{version}", manifest, metadata=about, name="a.yaml")
            index = archive.with_name("index.yaml")
            index.write_text(re.sub("created: .*", f"created: {published}", index.read_text()))

    def get(self):
        if self.charts:
            self.fork.ok("get", "--chart", f"{self.charts.url}/app@71.0.0", "p")
        else:
            self.fork.ok("get", self.address, "p")
        self.fork.edit({})

    def preview(self, *words):
        return self.fork.ok("update", "p@latest", "--dry-run", *words)

    def pages_read(self):
        return [url for url, _ in self.hosts.requests if url.startswith(API)]


@pytest.fixture(params=["git", "asset", pytest.param("chart", marks=pytest.mark.slow)])
def project(request, fork, tmp_path, monkeypatch):  # noqa: F811
    config = tmp_path / "gitconfig"
    config.write_text(
        f'[url "file://{fork.upstream}/.git"]\ninsteadOf = {REPO}.git\ninsteadOf = {REPO}\n'
    )
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(config))
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2020-01-01T00:00:00Z")
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    git(fork.upstream, "config", "uploadpack.allowFilter", "true")
    is_chart = request.param == "chart"
    if is_chart:
        monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
    with helm_repository(tmp_path) as charts, public_hosts(tmp_path, monkeypatch) as hosts:
        made = Project(fork, hosts, charts if is_chart else None)
        asset = f"{REPO}/releases/download/v1.0.0/a.yaml"
        made.address = asset if request.param == "asset" else f"{REPO}.git/p@v1.0.0"
        made.release("1.0.0", page="Of the old version.")
        made.get()
        yield made


without_charts = pytest.mark.parametrize("project", ["git", "asset"], indirect=True)


def test_every_source_has_the_notes_of_every_release_in_the_step(project):
    project.release("1.0.1", CHANGELOG, "First page.")
    project.release("1.0.2", CHANGELOG, "Second page.")
    notes = json.loads(project.preview("--format=json"))["packages"][0]["releaseNotes"]
    commit = git(project.fork.upstream, "rev-parse", "v1.0.2").strip()
    assert [(note["text"], note["url"]) for note in notes] == [
        (CHANGELOG.strip(), f"{REPO}/blob/{commit}/CHANGELOG.md"),
        ("Second page.", f"{REPO}/releases/tag/v1.0.2"),
        ("First page.", f"{REPO}/releases/tag/v1.0.1"),
    ]


def test_an_item_that_the_copy_uses_comes_first_also_in_a_stored_plan(project):
    project.release("1.0.1", CHANGELOG)
    project.fork.ok("plan", "p@latest", "-o", "../plan.json")
    stored = project.fork.ok("plan", "show", "../plan.json", "--format=markdown")
    for markdown in (project.preview("--format=markdown"), stored):
        unfolded = markdown.partition("<details>")[0]
        assert "in days. (**You use** `maxAge=1` in `a.yaml`.)\n  > - Tapes are gone." in unfolded


def test_an_item_on_a_different_value_shows_that_of_the_copy(project):
    project.release("1.0.1", CHANGELOG.replace("`maxAge` is in days", "`maxAge: 0` is refused"))
    unfolded = project.preview("--format=markdown").partition("<details>")[0]
    assert "gone.\n  > - `maxAge: 0` is refused. (Your files have `maxAge=1`.)" in unfolded


def test_an_item_on_what_the_update_removes_says_so(project):
    project.settings = {}
    project.release("1.0.1", CHANGELOG)
    assert "(This update removes `maxAge` for you.)" in project.preview("--format=markdown")


def test_a_rate_limit_is_reported_with_a_link_and_keeps_the_other_notes(project):
    project.release("1.0.1", CHANGELOG)
    project.hosts.answers[f"{API}/v1.0.1"] = (429, {}, b"")
    markdown = project.preview("--format=markdown")
    assert f"[the release page of v1.0.1]({REPO}/releases/tag/v1.0.1) (the rate limit" in markdown
    assert "Tapes are gone" in markdown
    assert "could not read the release page of v1.0.1" in project.preview()


def test_notes_that_were_not_read_are_not_called_missing(project):
    project.release("1.0.1")
    project.hosts.answers[f"{API}/v1.0.1"] = (429, {}, b"")
    assert "were found" not in project.preview()


@pytest.mark.parametrize(
    "setting", [("PKGUPDATE_VERDICT", "standard"), ("PKGUPDATE_LOOK_UP_RELEASES", "false")]
)
def test_a_plain_update_and_the_setting_make_no_request(project, monkeypatch, setting):
    project.release("1.0.1", page="A page.")
    monkeypatch.setenv(*setting)
    assert f"{REPO}/releases" in project.preview("--format=markdown")
    assert not project.pages_read()


@pytest.mark.parametrize("project", ["git"], indirect=True)
def test_offline_makes_no_request(project):
    project.release("1.0.1", CHANGELOG, "A page.")
    project.preview()
    project.hosts.contacted.clear()
    assert "CHANGELOG.md" in project.preview("--offline")
    assert not project.hosts.contacted


@without_charts
def test_the_bot_reads_pages_under_the_standard_verdict(project, monkeypatch):
    project.release("1.0.1", page="A page.")
    monkeypatch.delenv("PKGUPDATE_VERDICT")
    assert "A page." in project.fork.ok("bot")


@without_charts
def test_a_backdated_commit_waits_for_the_date_of_its_page(project):
    project.release("1.0.1")
    project.release("1.0.2", published=time.strftime("%FT%TZ", time.gmtime()))
    report = json.loads(project.preview("--minimum-release-age=3d", "--format=json"))
    assert report["packages"][0]["to"]["ref"] == "v1.0.1"
    assert report["verdict"]["status"] == "clean"


@pytest.fixture
def fetches(monkeypatch, tmp_path):
    """The arguments of each `git fetch`, into an empty cache and as over a network."""
    calls, fetch = [], Fetcher._run_git_fetch

    def recorded(self, *words, **options):
        self._is_local = False
        calls.append(words)
        return fetch(self, *words, **options)

    monkeypatch.setattr(Fetcher, "_run_git_fetch", recorded)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
    return calls


def test_the_look_up_costs_nothing_without_a_release_and_never_needs_history(project, fetches):
    project.preview("--minimum-release-age=3d")
    assert not project.pages_read()
    assert not fetches or project.address.endswith("@v1.0.0")
    project.release("1.0.1", CHANGELOG)
    assert "CHANGELOG.md" in project.preview("--minimum-release-age=3d")
    assert {words[0] for words in fetches} == {"--depth=1"}
    assert project.pages_read() == [f"{API}/v1.0.1"]


def causes(project):
    verdict = json.loads(project.preview("--format=json"))["verdict"]
    return [reason.get("cause", reason["name"]) for reason in verdict["reasons"]]


@without_charts
def test_an_unread_page_stops_a_strict_patch_and_a_missing_one_does_not(project):
    project.release("1.0.1")
    project.hosts.answers[f"{API}/v1.0.1"] = (503, {}, b"")
    assert causes(project) == ["release-notes-unread"]
    del project.hosts.answers[f"{API}/v1.0.1"]
    assert causes(project) == []


@pytest.mark.parametrize("project", ["git"], indirect=True)
@pytest.mark.parametrize(
    "setting",
    [
        "warnings: [{check: release-notes, then: ignore}]",
        "verdict: strict\nwarnings: [{check: release-notes, then: ignore}]",
        "verdict: strict\nwarnings: [{check: not-checked/release-notes-unread, then: ignore}]",
    ],
)
def test_an_unread_page_is_no_reason_if_notes_do_not_count(project, monkeypatch, setting):
    monkeypatch.delenv("PKGUPDATE_VERDICT")
    monkeypatch.setenv("PKGUPDATE_LOOK_UP_RELEASES", "true")
    header = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n"
    project.fork.edit({"../pkgupdate.policy": f"{header}{setting}\n"})
    project.release("1.0.1")
    project.hosts.answers[f"{API}/v1.0.1"] = (503, {}, b"")
    assert causes(project) == []


@pytest.mark.parametrize("project", ["git"], indirect=True)
def test_our_own_limits_do_not_stop_a_long_run_of_patches(project):
    project.release("1.0.1")
    for patch in range(2, 36):
        git(project.fork.upstream, "tag", f"v1.0.{patch}")
    assert causes(project) == []
    assert len(project.pages_read()) == 35


def mark_as_prerelease(project, version):
    project.hosts.answers[f"{API}/v{version}"][2]["prerelease"] = True


def chosen(project, ref="latest", *words):
    report = project.fork.ok("update", f"p@{ref}", "--dry-run", "--format=json", *words)
    return json.loads(report)["packages"][0]["to"]["ref"]


@without_charts
def test_a_range_passes_over_what_its_page_marks_as_a_prerelease(project):
    project.release("1.0.1")
    project.release("1.0.2")
    mark_as_prerelease(project, "1.0.2")
    assert chosen(project) == "v1.0.1"
    assert chosen(project, "v1.0.2") == chosen(project, "latest", "--prereleases") == "v1.0.2"
    mark_as_prerelease(project, "1.0.1")
    assert "v1.0.2 is marked as a pre-release" in project.fork.ok("bot")
    assert "v1.0.1" not in project.preview()
    mark_as_prerelease(project, "1.0.0")
    assert chosen(project) == "v1.0.2"


@pytest.mark.parametrize("project", ["git"], indirect=True)
def test_the_minimum_age_does_not_fall_back_on_a_marked_prerelease(project):
    project.release("1.0.1")
    project.release("1.0.2")
    project.release("1.0.3", published=time.strftime("%FT%TZ", time.gmtime()))
    mark_as_prerelease(project, "1.0.2")
    assert chosen(project, "latest", "--minimum-release-age=3d") == "v1.0.1"
