"""When a forked chart's version names its base."""

from pathlib import Path
from types import SimpleNamespace

import pytest

import pkgupdate
from pkgupdate.adoption.base import Candidate
from pkgupdate.adoption.chart_release import earlier_chart_release
from pkgupdate.upstream.refs import Refs, ResolvedRef
from tests.support.upstream_repo import Repo


def chart(version, name="relay", settings=0):
    values = "".join(f"setting{number}: {number}\n" for number in range(100 + settings))
    return {
        "relay/Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: {version}\n",
        "relay/values.yaml": values,
    }


@pytest.mark.parametrize(
    ("own", "new_lines", "base"),
    [
        pytest.param(("1.4.0-acme.1",), 10, "relay-1.4.0", id="a suffix"),
        pytest.param(("1.4.0", "mail"), 10, "relay-1.4.0", id="a renamed chart"),
        pytest.param(("1.4.0",), 11, "relay-1.5.0", id="the release lacks too much"),
    ],
)
def test_the_version_counts_only_for_a_close_release(own, new_lines, base, tmp_path, processes):
    upstream = Repo(tmp_path / "up.git")
    upstream.commit(chart("1.4.0"), "relay-1.4.0")
    upstream.commit(chart("1.5.0", settings=new_lines), "relay-1.5.0")
    for name, text in chart(*own, settings=new_lines).items():
        Path(tmp_path, name).parent.mkdir(exist_ok=True)
        Path(tmp_path, name).write_text(text)
    adoption = pkgupdate.adopt(tmp_path / "relay", f"file://{upstream.path}/relay", dry_run=True)
    assert adoption.base.tag == base


class History:
    """One commit for each `TAG=CHART-VERSION`, in order. Without a version it has no chart."""

    def __init__(self, commits):
        self.versions = dict(commit.split("=") for commit in commits.split())

    def refs(self):
        return Refs({}, {tag: tag for tag in self.versions}, {})

    def resolve(self, tag, _directory):
        return ResolvedRef(tag, tag, "tag")

    def commit_time(self, commit):
        return list(self.versions).index(commit)

    def content_id(self, commit, _path):
        return commit if self.versions[commit] else ""

    def tree(self, commit, _path):
        return {"Chart.yaml": SimpleNamespace(path="Chart.yaml", oid=commit, kind="file")}

    def read_one(self, oid):
        return f"name: mail\nversion: {self.versions[oid]}\n".encode()

    def fetch_trees(self, *_):
        """All commits are here."""

    ensure_all = cache_commits = fetch_trees


NAMED = {
    "an earlier release": ("v1.4.0=1.4.0 v1.5.0=1.5.0", "1.4.0", "v1.4.0"),
    "with the fork's suffix": ("v1.3.0=1.3.0 v1.4.0=1.4.0 v1.5.0=1.5.0", "1.4.0-acme.1", "v1.4.0"),
    "not the candidate of that release": (
        "v1.4.0-rc.1=1.4.0-rc.1 v1.4.0=1.4.0 v1.5.0=1.5.0",
        "1.4.0-acme.1",
        "v1.4.0",
    ),
    "a candidate by its own number": (
        "v1.4.0-rc.1=1.4.0-rc.1 v1.4.0=1.4.0 v1.5.0=1.5.0",
        "1.4.0-rc.1",
        "v1.4.0-rc.1",
    ),
    "the base itself": ("v1.4.0=1.4.0 v1.5.0=1.5.0", "1.5.0", None),
    "a later release": ("v1.5.0=1.5.0 v1.6.0=1.6.0", "1.6.0", None),
    "no version": ("v1.4.0=1.4.0 v1.5.0=1.5.0", "next", None),
    "a tag for charts": ("chart-1.4.0=1.4.0 v1.5.0=1.5.0", "1.4.0", "chart-1.4.0"),
    "a tag with the chart's name": ("mail-1.4.0=1.4.0 v1.5.0=1.5.0", "1.4.0", "mail-1.4.0"),
    "the tag of a different chart": ("db-1.4.0=1.4.0 v1.5.0=1.5.0", "1.4.0", None),
    "the application's number": ("v1.4.0=0.3.0 v1.5.0=0.4.0", "1.4.0", None),
    "a job fills the version in": ("chart-1.4.0=0.0.0 v1.5.0=0.0.0", "1.4.0", "chart-1.4.0"),
    "the folder did not exist": ("chart-1.4.0= v1.5.0=1.5.0", "1.4.0", None),
    "the base's family wins": ("chart-1.4.0=1.4.0 v1.4.0=1.4.0 v1.5.0=1.5.0", "1.4.0", "v1.4.0"),
    "two other families": ("chart-1.4.0=1.4.0 mail-1.4.0=1.4.0 v1.5.0=1.5.0", "1.4.0", None),
}


@pytest.mark.parametrize(("commits", "own_version", "tag"), NAMED.values(), ids=NAMED)
def test_the_version_names_at_most_one_release_before_the_base(commits, own_version, tag):
    base = Candidate("v1.5.0", "", "v1.5.0", "v1.5.0", 1.0, "/relay")
    copy = {"Chart.yaml": f"name: mail\nversion: {own_version}\n".encode()}
    release = earlier_chart_release(History(commits), copy, base)
    assert (release and release.ref) == tag
