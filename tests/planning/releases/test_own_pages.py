"""A plain update reads the release pages of an upstream on a public host, but never waits long.

Git reaches `github.com` through a stand-in for ssh, and HTTPS through the proxy of `public_hosts`.
"""

import json
import threading

import pytest

from pkgupdate.planning.releases import own_pages
from pkgupdate.util import preload
from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
from tests.support.forks import config_map
from tests.support.public_hosts import public_hosts

API = "https://api.github.com/repos/o/app/releases/tags"
BREAKING = (200, {}, {"body": "## Breaking changes\n\n- Tapes are gone.\n"})
TAGS = ("v1.0.0", "v1.0.1", "v1.0.2", "v1.1.0")


@pytest.fixture
def hosts(fork, tmp_path, monkeypatch):  # noqa: F811
    ssh = tmp_path / "ssh"
    ssh.write_text(f"#!/bin/sh\nexec git upload-pack '{fork.upstream}'\n")
    ssh.chmod(0o755)
    monkeypatch.setenv("GIT_SSH_COMMAND", str(ssh))
    monkeypatch.setattr(own_pages, "PATIENCE", 60)  # the machine may be busy
    for tag in TAGS:
        fork.release({"a.yaml": config_map(version=tag)}, tag)
    with public_hosts(tmp_path, monkeypatch) as server:
        fork.ok("get", "git@github.com:o/app.git/p@v1.0.0", "p")
        fork.edit({})
        assert not server.contacted
        yield server


@pytest.fixture
def preview(fork):  # noqa: F811
    return lambda ref, *options: fork.ok("update", f"p@{ref}", "--dry-run", *options)


def asked(hosts):
    return sorted(url.removeprefix(f"{API}/") for url, _ in hosts.requests)


def lines_about_notes(report):
    return [line for line in report.splitlines() if "release notes" in line]


@pytest.mark.parametrize("ref", ["v1.0.1", "v1.1.0", "latest"])
def test_a_breaking_page_of_any_release_in_the_step_needs_a_review(hosts, preview, ref):
    hosts.answers[f"{API}/v1.0.1"] = BREAKING
    assert "Verdict: review (release-notes)" in preview(ref)
    assert asked(hosts) == list(TAGS[:2] if ref == "v1.0.1" else TAGS)


def test_a_stored_plan_has_the_same_verdict(hosts, fork):  # noqa: F811
    hosts.answers[f"{API}/v1.0.1"] = BREAKING
    fork.ok("plan", "p@v1.0.1", "-o", "../plan.json")
    assert "Verdict: review (release-notes)" in fork.ok("plan", "show", "../plan.json")


@pytest.mark.parametrize("answer", [(403, {}, b""), (403, {"X-RateLimit-Remaining": "0"}, b"")])
def test_refused_pages_are_one_line_and_no_stop(hosts, preview, answer):
    hosts.otherwise = answer
    report = preview("v1.1.0")
    assert "Verdict: clean" in report
    (line,) = lines_about_notes(report)
    assert "could not read 3 release pages of app" in line


def test_a_silent_host_is_asked_for_all_pages_at_once_and_not_awaited(hosts, preview, monkeypatch):
    arrived, is_over = threading.Semaphore(0), threading.Event()

    def stay_silent(_):
        arrived.release()
        is_over.wait(60)
        return 404, {}, b""

    hosts.otherwise = stay_silent
    monkeypatch.setattr(own_pages, "PATIENCE", 0.2)
    try:
        report = preview("v1.1.0")
        assert all(arrived.acquire(timeout=30) for _ in TAGS[1:])
    finally:
        is_over.set()
        for thread in threading.enumerate():  # a later test may want to fork
            if thread.name == own_pages.THREAD_NAME:
                thread.join(30)
    assert "Verdict: clean" in report
    (line,) = lines_about_notes(report)
    assert "there was no answer in 0.2 seconds" in line


def test_a_page_does_not_change_which_version_is_chosen(hosts, preview):
    hosts.answers[f"{API}/v1.1.0"] = (200, {}, {"body": "", "prerelease": True})
    assert json.loads(preview("latest", "--format=json"))["packages"][0]["to"]["ref"] == "v1.1.0"


@pytest.mark.parametrize("cause", ["a mirror", "the setting"])
def test_pages_that_are_not_asked_for_are_called_so(hosts, preview, fork, monkeypatch, cause):  # noqa: F811
    if cause == "a mirror":
        monkeypatch.setenv("GIT_CONFIG_COUNT", "1")
        monkeypatch.setenv("GIT_CONFIG_KEY_0", "url.git@git.example.com:.insteadOf")
        monkeypatch.setenv("GIT_CONFIG_VALUE_0", "git@github.com:")
    else:
        monkeypatch.setenv("PKGUPDATE_LOOK_UP_RELEASES", "false")
    assert "release notes: not looked up for v1.0.1" in preview("v1.0.1")
    fork.ok("plan", "p@v1.0.1", "-o", "../plan.json")
    assert "were not looked up" in fork.ok("plan", "show", "../plan.json", "--format=markdown")
    assert not hosts.contacted


def test_a_release_asset_has_the_pages_of_its_repository(hosts, fork):  # noqa: F811
    assets = "https://github.com/o/app/releases/download"
    for tag in TAGS[:2]:
        hosts.answers[f"{assets}/{tag}/a.yaml"] = (200, {}, config_map("asset", tag=tag).encode())
    hosts.answers[f"{API}/v1.0.1"] = BREAKING
    fork.ok("get", f"{assets}/v1.0.0/a.yaml", "q")
    fork.edit({})
    assert "Verdict: review (release-notes)" in fork.ok("update", "q@v1.0.1", "--dry-run")


def test_a_thread_beside_the_update_preloads_no_module(monkeypatch):
    monkeypatch.setattr(preload, "_wanted", ["json"])
    thread = threading.Thread(target=preload.import_until, args=[lambda: False], daemon=True)
    thread.start()
    thread.join()
    assert preload._wanted == ["json"]
