"""Each rule by which a family of tags does, or does not, release a directory."""

from types import SimpleNamespace

import pytest

from pkgupdate.upstream.refs import Refs
from pkgupdate.upstream.tag_families import (
    family_tag_of_commit,
    later_tag_with_changes,
    successor_tag,
    tag_named_by_images,
    tags_with_content,
)


class History:
    """A repository with one commit for each tag, in order. A tag's commit has the tag's name."""

    def __init__(self, tags, *, same=(), image="none", repo="https://example.org/acme/shop"):
        self.repo, self._tags, self._same, self._image = repo, tags.split(), same, image

    def refs(self):
        return Refs({}, {tag: tag for tag in self._tags}, {})

    def commit_time(self, commit):
        return self._tags.index(commit)

    def newest_commit(self, among):
        return max(among, key=self.commit_time)

    def descends_from(self, commit, ancestor):
        return self.commit_time(commit) > self.commit_time(ancestor)

    def content_id(self, commit, path):
        if path.endswith("/Chart.yaml") and not path.startswith("/charts/"):
            return ""
        return "same" if commit in self._same else commit

    def tree(self, commit, directory):
        return {"a.yaml": SimpleNamespace(kind="file", path="a.yaml", oid="a")}

    def read_one(self, oid):
        return f"image: {self._image}\n".encode()

    def run_query(self, command, *_):
        return " ".join(self._tags) if command == "rev-list" else "web\0db"

    def _fetch(self, *_):
        """All objects are here."""

    ensure_all = fetch_trees = cache_history = _fetch


@pytest.mark.parametrize(
    ("tags", "tag"),
    [
        ("server-v2.0.0", "server-v2.0.0"),
        ("web/v1.0.0 server-v2.0.0", None),
        ("v1.0.0 server-v2.0.0", "server-v2.0.0"),
    ],
)
def test_an_image_names_a_family_unless_the_directory_has_its_own(tags, tag):
    history = History(tags, image="web:2.0.0")
    assert tag_named_by_images(history.refs(), "/web", {"2.0.0"}) == tag
    assert family_tag_of_commit(history, "head", "/web") == tag


def test_plain_tags_win_if_an_image_names_one_of_them_too():
    refs = History("v1.0.0 server-v2.0.0").refs()
    assert tag_named_by_images(refs, "/web", {"1.0.0", "2.0.0"}) is None


@pytest.mark.parametrize(("tags", "tag"), [("", "server-v2.0.0"), ("v1.0.0", None)])
def test_history_names_a_family_only_if_there_are_no_plain_tags(tags, tag):
    assert family_tag_of_commit(History(f"{tags} server-v2.0.0"), "head", "/web") == tag


@pytest.mark.parametrize(
    ("tags", "found"),
    [
        ("v1.0.0 server-v1.0.0", ["v1.0.0", "server-v1.0.0"]),
        ("v1.0.0 web/v1.0.0", []),
        ("v1.0.0 db-v1.0.0 helm-chart-1.0.0", ["v1.0.0"]),
    ],
)
def test_tags_of_other_parts_do_not_count_although_they_have_the_content(tags, found):
    history = History(tags, same=["head", *tags.split()])
    assert tags_with_content(history, "head", ["/web"]) == found


@pytest.mark.parametrize(
    ("tags", "tag", "successor"),
    [
        ("v2.7.0 shop-7.0.0 shop-7.1.0", "v2.7.0", "shop-7.1.0"),
        ("v2.7.0 v2.8.0 shop-7.0.0", "v2.7.0", None),
        ("shop-7.0.0 v2.7.0", "v2.7.0", None),
        ("web-v2.7.0 shop-7.0.0", "web-v2.7.0", None),
        ("stable shop-7.0.0", "stable", None),
    ],
)
def test_a_successor_starts_after_the_last_release(tags, tag, successor):
    assert successor_tag(History(tags), tag, "/web") == successor


@pytest.mark.parametrize(
    ("tags", "same", "later"),
    [
        ("web/v3.0.0 v4.0.0", "", "v4.0.0"),
        ("web/v3.0.0 v4.0.0", "web/v3.0.0 v4.0.0", None),
        ("web/v3.0.0 web/v3.1.0 v4.0.0", "", None),
        ("v4.0.0 web/v3.0.0", "", None),
        ("v4.0.0", "", None),
    ],
)
def test_a_wider_family_continues_only_with_a_later_change(tags, same, later):
    assert later_tag_with_changes(History(tags, same=same.split()), "web/v3.0.0", "/web") == later


def test_the_table_says_which_families_release_an_add_on():
    repo = "https://github.com/kubernetes/ingress-nginx"
    tags = "controller-v0.30.0 ingress-nginx-2.0.0"
    assert successor_tag(History(tags, repo=repo), "controller-v0.30.0", "/deploy") is None
    history = History(tags, same=["head", *tags.split()], repo=repo)
    assert tags_with_content(history, "head", ["/deploy"]) == ["controller-v0.30.0"]


def test_a_chart_at_a_commit_does_not_follow_the_programs_tags():
    history = History("v2.0.0 helm-chart-1.0.0")
    assert family_tag_of_commit(history, "v2.0.0", "/charts/web") == "helm-chart-1.0.0"
    assert tags_with_content(history, "v2.0.0", ["/charts/web"]) == []
