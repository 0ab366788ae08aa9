"""`setup` says which upstreams are archived, and does not depend on the answer."""

import pytest

from pkgupdate.sources.release_pages import ReleasePages
from tests.onboarding.conftest import SETUP, commit_files
from tests.support.known_upstreams import REPO, shop
from tests.support.public_hosts import public_hosts

API = "https://api.github.com/repos/acme/shop"
ARCHIVED = (200, {}, {"archived": True})


@pytest.fixture
def hosts(processes, tmp_path, monkeypatch):
    with public_hosts(tmp_path, monkeypatch) as server:
        yield server


def note(folder):
    return f"the upstream of {folder}, {REPO}, is archived; its last release is v1.1.0"


def summary(cluster):
    return " ".join(cluster.ok(*SETUP).split())


def test_one_request_names_the_last_release_for_each_copy(cluster, hosts):
    hosts.answers[API] = ARCHIVED
    cluster.release({"one.yaml": shop("v1.2.0-rc.1")}, "v1.2.0-rc.1")
    commit_files(cluster, {"second/all.yaml": shop("v1.1.0")})
    output = summary(cluster)
    assert note("shop") in output and note("second") in output
    assert [url for url, _ in hosts.requests].count(API) == 1


def test_a_release_asset_has_the_repository_in_its_address(cluster, hosts):
    asset = f"{REPO}/releases/download/v1.0.0/all.yaml"
    hosts.answers |= {API: ARCHIVED, asset: (200, {}, shop("v1.0.0").encode())}
    cluster.ok("adopt", "shop", asset)
    assert note("shop") in summary(cluster)


@pytest.mark.parametrize(
    "answer",
    [(200, {}, {"archived": False}), (200, {}, b"<html>"), (200, {}, []), (429, {}, b"")],
)
def test_any_other_answer_is_passed_over(cluster, hosts, answer):
    hosts.answers[API] = answer
    output = summary(cluster)
    assert "shop v1.0.0" in output
    assert "archived" not in output and "rate limit is reached" not in output


def test_the_host_is_not_asked_if_look_ups_are_off(cluster, hosts, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_LOOK_UP_RELEASES", "false")
    summary(cluster)
    assert not hosts.requests


@pytest.mark.parametrize(
    ("repo", "url"),
    [
        ("git@gitlab.com:a/b/r.git", "https://gitlab.com/api/v4/projects/a%2Fb%2Fr"),
        ("https://codeberg.org/o/r", "https://codeberg.org/api/v1/repos/o/r"),
    ],
)
def test_each_host_is_asked_at_its_own_address(hosts, repo, url):
    hosts.answers[url] = ARCHIVED
    assert ReleasePages().is_archived(repo)
