"""Which family of tags releases a chart."""

import pytest

from pkgupdate.upstream.chart_tags import (
    chart_family_tag,
    chart_version,
    is_numbered_like_chart,
    may_release_chart,
    precedes,
)
from pkgupdate.upstream.refs import Refs


class History:
    """One commit for each `NAME=CHART-VERSION`, in order. All but `head` are tagged."""

    def __init__(self, commits):
        self.versions = dict(commit.split("=") for commit in commits.split())
        self.fetches = 0

    def refs(self):
        return Refs({}, {tag: tag for tag in self.versions if tag != "head"}, {})

    def commit_time(self, commit):
        return list(self.versions).index(commit)

    def content_id(self, commit, path):
        return commit if self.versions[commit] else ""

    def read_one(self, oid):
        return f"version: {self.versions[oid]}\n".encode()

    def fetch_trees(self, commits):
        self.fetches += 1

    ensure_all = fetch_trees


@pytest.mark.parametrize(
    ("commits", "locked", "tag"),
    [
        pytest.param("chart-1.2.0=1.2.0 v1.3.0=1.3.0", "chart-1.2.0", "v1.3.0", id="abandoned"),
        pytest.param("chart-1.3.0=0.0.0 v1.3.0=1.3.0", "chart-1.3.0", "v1.3.0", id="placeholder"),
        pytest.param("chart-2.1.1=2.1.1 v1.3.0=2.1.1", "chart-2.1.1", None, id="a tie"),
        pytest.param("v1.3.0=2.1.1 chart-2.1.1=2.1.1", "v1.3.0", None, id="a tie with plain tags"),
        pytest.param("chart-2.1.1=2.1.1 v1.3.0=2.2.0-dev", "chart-2.1.1", None, id="-dev"),
        pytest.param("web-1.2.1=1.2.1 db-1.3.0=1.3.0", "web-1.2.1", None, id="a different chart"),
        pytest.param("chart-4.2.0=4.2.0 v1.3.0=0.0.0", "v1.3.0", None, id="before the lock"),
        pytest.param("web-1.0.0= chart-2.0.0=2.0.0", "web-1.0.0", None, id="not a chart"),
    ],
)
def test_a_locked_chart_changes_to_the_family_with_its_highest_version(commits, locked, tag):
    assert chart_family_tag(History(commits), "/charts/web", locked, locked) == tag


@pytest.mark.parametrize(
    ("commits", "tag"),
    [
        pytest.param("chart-1.0.0=1.0.0 v2.0.0=1.0.0", "chart-1.0.0", id="it has the number"),
        pytest.param("chart-1.0.0=0.0.0 v1.0.0=0.0.0", "chart-1.0.0", id="a job fills it in"),
        pytest.param("chart-1.0.0=0.0.0 v1.0.0=1.0.0", None, id="only the plain tag has it"),
        pytest.param("web-0.1.0=0.1.0 chart-1.0.0=1.0.0", "chart-1.0.0", id="a later series"),
        pytest.param("v2.0.0=1.0.0 db-chart-1.0.0=1.0.0", None, id="a different chart"),
    ],
)
def test_a_copy_without_a_lock_prefers_the_tags_that_are_named_for_charts(commits, tag):
    assert chart_family_tag(History(commits), "/charts/web") == tag


@pytest.mark.parametrize(("at_head", "tag"), [("4.2.0", "chart-4.2.0"), ("0.0.0", None)])
def test_an_untagged_copy_keeps_an_earlier_family_that_has_its_version(at_head, tag):
    history = History(f"chart-4.2.0=4.2.0 head={at_head} v1.3.0={at_head}")
    assert chart_family_tag(history, "/charts/web", "head") == tag


def test_nothing_is_fetched_if_only_one_family_may_release_the_chart():
    history = History("web-1.0.0=1.0.0 db-2.0.0=2.0.0")
    assert chart_family_tag(history, "/charts/web", "web-1.0.0", "web-1.0.0") is None
    assert history.fetches == 0


@pytest.mark.parametrize("text", ["[", "next"])
def test_an_unreadable_version_is_the_lowest(text):
    assert chart_version(History(f"v1.0.0={text}"), "v1.0.0", "/web").number == "0.0.0"


def test_a_commit_does_not_precede_itself():
    history = History("v1.0.0=1.0.0 v1.1.0=1.1.0")
    assert precedes(history, "v1.0.0", "v1.1.0")
    assert not precedes(history, "v1.0.0", "v1.0.0")


@pytest.mark.parametrize(
    ("family", "expected"),
    [("", True), ("web-helm-chart-", True), ("charts/web/", True), ("db-chart-", False)],
)
def test_a_family_may_release_the_chart_that_it_is_named_for(family, expected):
    assert may_release_chart(family, "/charts/web") is expected


def test_a_family_may_be_named_for_the_whole_path():
    assert may_release_chart("deploy/web/", "/deploy/web")


@pytest.mark.parametrize(
    ("commits", "locked", "tag"),
    [
        pytest.param("v1.3.0=2.2.0-dev chart-2.1.1=2.1.1", "v1.3.0", None, id="a locked -dev"),
        pytest.param("chart-1.0.0=1.0.0 v2.0.0=2.0.0-dev", "", "chart-1.0.0", id="-dev, no lock"),
        pytest.param("v1.0.0=1.0.0 chart-2.0.0-rc.1=2.0.0-rc.1", "", "chart-2.0.0-rc.1", id="rc"),
        pytest.param(
            "v1.0.0=1.0.0 chart-2.0.0=2.0.0 chart-3.0.0-rc.1=3.0.0-rc.1",
            "v1.0.0",
            "chart-2.0.0",
            id="a release before a candidate",
        ),
        pytest.param(
            "v1.0.0=1.0.0 chart-2.0.0=2.0.0 chart-2024.01.05=2.0.0",
            "v1.0.0",
            "chart-2.0.0",
            id="a number before a date",
        ),
    ],
)
def test_only_releases_compete(commits, locked, tag):
    assert chart_family_tag(History(commits), "/charts/web", locked, locked) == tag


@pytest.mark.parametrize(
    ("tag", "expected"),
    [
        ("chart-1.0.0", True),
        ("v2.0.0", False),
        ("v3.0.0", False),
        ("head", False),
        ("v9.0.0", False),
    ],
)
def test_a_tag_is_numbered_like_the_chart_if_that_has_its_version(tag, expected):
    history = History("chart-1.0.0=1.0.0 v2.0.0=1.0.0 v3.0.0= head=1.0.0")
    assert is_numbered_like_chart(history, tag, "/charts/web") is expected


def test_the_history_orders_commits_of_the_same_second():
    history = History("v1.0.0=1.0.0 v1.1.0=1.1.0")
    history.commit_time = lambda _: 0
    history.newest_commit = max
    assert precedes(history, "v1.0.0", "v1.1.0")
    assert not precedes(history, "v1.1.0", "v1.0.0")
    assert not precedes(history, "v1.0.0", "v1.0.0")
