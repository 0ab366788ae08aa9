"""A catalog that stops tagging each folder, and tags the whole repository instead."""

import pytest

from pkgupdate.upstream.repository import Upstream
from tests.inspect.inspect_repos import Monorepo, kptfile


@pytest.fixture
def catalog(processes, tmp_path):
    return Monorepo(tmp_path / "catalog")


def release(catalog, day, tag, content):
    files = {"web/Kptfile": kptfile("web"), "web/a.txt": f"{content}\n", "day.txt": f"{day}\n"}
    catalog.commit(files, f"Release {tag}", day)
    catalog.git("tag", tag)


def publish(catalog, releases):
    """Publish `TAG=CONTENT` words in their order."""
    for day, word in enumerate(releases.split(), 1):
        release(catalog, day, *word.split("="))


def test_the_highest_later_tag_is_named_and_can_be_followed(catalog, work, run):
    publish(catalog, "v2.0.0=a web/v3.0.0=b v4=c v5.0.0=d")
    assert run("get", catalog.address("web", "v3.0.0"), "web").code == 0
    for command in ("outdated", "status", "update"):
        assert "the later tag v5.0.0 changes this" in " ".join(run(command, "web").out.split())
    assert run("update", "web").out.endswith("is at web/v3.0.0, the last tag of its form.\n")
    assert run("update", "web@v5.0.0").code == 0
    assert (work / "web/a.txt").read_text() == "d\n"
    assert run("outdated").out == "Everything is up to date.\n"
    release(catalog, 9, "v6.0.0", "e")
    assert "v5.0.0 → v6.0.0" in run("outdated").out


@pytest.mark.parametrize(
    "releases",
    [
        pytest.param("web/v3.0.0=a v4.0.0=a", id="the folder is unchanged"),
        pytest.param("web/v3.0.0=a v4.0.0=b v5.0.0=a", id="the change was reverted"),
        pytest.param("v9.0.0=a web/v3.0.0=b", id="the higher tag came first"),
    ],
)
def test_a_higher_tag_without_later_changes_is_not_named(catalog, work, run, releases):
    publish(catalog, releases)
    run("get", catalog.address("web", "v3.0.0"), "web")
    assert run("outdated").out == "Everything is up to date.\n"


def test_a_tag_on_another_line_of_history_is_not_named(catalog, work, run):
    publish(catalog, "v1.0.0=a web/v3.0.0=b")
    catalog.git("switch", "--quiet", "--detach", "v1.0.0")
    release(catalog, 5, "v4.0.0", "c")
    run("get", catalog.address("web", "v3.0.0"), "web")
    assert run("outdated").out == "Everything is up to date.\n"


def test_a_tag_that_removes_the_folder_is_named(catalog, work, run):
    publish(catalog, "web/v3.0.0=a")
    run("get", catalog.address("web", "v3.0.0"), "web")
    catalog.git("mv", "web", "site")
    catalog.commit({}, "Move", 2)
    catalog.git("tag", "v4.0.0")
    assert "v4.0.0 moves or removes this package" in " ".join(run("outdated").out.split())


def fetched_by_outdated(catalog, run, monkeypatch, other):
    publish(catalog, f"web/v3.0.0=a {other}=b")
    run("get", catalog.address("web", "v3.0.0"), "web")
    fetched = set()
    monkeypatch.setattr(Upstream, "fetch_trees", lambda _, commits: fetched.update(commits))
    assert run("outdated").out == "Everything is up to date.\n"
    return fetched


@pytest.mark.parametrize("other", ["db/v9.0.0", "db-v9.0.0"])
def test_nothing_is_fetched_without_a_candidate(catalog, work, run, monkeypatch, other):
    assert not fetched_by_outdated(catalog, run, monkeypatch, other)


@pytest.mark.parametrize("other", ["v2.0.0", "v4.0.0-rc.1", "20260101"])
def test_only_the_locked_commit_shows_that_it_is_no_chart(catalog, work, run, monkeypatch, other):
    """A chart could have moved to any plain tag, even one with a lower number."""
    fetched = fetched_by_outdated(catalog, run, monkeypatch, other)
    assert fetched == {catalog.git("rev-parse", "web/v3.0.0").strip()}
