import pytest

from pkgupdate.builds.held_images.package import MergedPackage, PackageFiles
from pkgupdate.merge.sides import Sides
from tests.package.support import link, tree
from tests.support.deployers import NEW_TAG, WEB
from tests.support.held_images import COPY, held
from tests.support.upstream_repo import Repo, config_map


def test_an_independent_subpackage_is_checked_against_its_own_upstream(site, tmp_path):
    inner = Repo(tmp_path / "inner")
    inner.commit({"web.yaml": WEB})
    site.prepare({"a.yaml": config_map("a", x="1")}, {"a.yaml": config_map("a", x="2")}, {})
    assert site.run("get", f"file://{inner.path}/.git@main", "base/inner").code == 0
    site.use.commit({"base/inner/eu.yaml": COPY})
    inner.commit(NEW_TAG)
    assert held(site) == [("inner/eu.yaml", "apps/Deployment/web-eu")]


def test_an_independent_subpackage_is_no_copy_of_its_parent(site, tmp_path):
    inner = Repo(tmp_path / "inner")
    inner.commit({"eu.yaml": COPY}, "v1")
    site.prepare({"web.yaml": WEB}, NEW_TAG, {})
    assert site.run("get", f"file://{inner.path}/.git@v1", "base/inner").code == 0
    site.use.commit({})
    assert held(site) == []


KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: inner}\n"


def package(original, upstream, local=None):
    return MergedPackage("", Sides(original, upstream, local or original).map(tree))


def test_only_changed_files_that_may_have_images_count():
    same = {"same.yaml": WEB}
    original = same | dict.fromkeys(["web.yaml", "gone.json", "Kustomization", "README.md"], "a")
    upstream = same | dict.fromkeys(["web.yaml", "new.yaml", "Kustomization", "README.md"], "b")
    changed = package(original | {"link.yaml": link("web.yaml")}, upstream).changed_files()
    assert sorted(changed) == ["Kustomization", "gone.json", "web.yaml"]


@pytest.mark.parametrize(
    ("original", "upstream", "expected"),
    [
        pytest.param({"web.yaml": WEB}, NEW_TAG, True, id="a raise"),
        pytest.param({"old.yaml": WEB}, NEW_TAG, True, id="a raise in a moved file"),
        pytest.param({"old.yaml": WEB}, {"web.yaml": WEB}, False, id="only a move"),
        pytest.param({"web.yaml": WEB}, NEW_TAG | {"web.yaml": "a: b"}, False, id="a removal"),
        pytest.param(
            {"all.yaml": WEB}, NEW_TAG | {"all.yaml": "a: b"}, True, id="a raise in a split file"
        ),
        pytest.param(
            {"Chart.yaml": "appVersion: 1"}, {"Chart.yaml": "appVersion: 2"}, True, id="a chart"
        ),
    ],
)
def test_the_scan_follows_images_between_files(original, upstream, expected):
    assert package(original, upstream).scan().may_raise is expected


def test_a_package_owns_its_files_but_not_those_of_a_package_that_the_team_added():
    shared = {"sub/Kptfile": KPTFILE, "README.md": ""}
    added = ["own.yaml", "sub/deep/own.yaml", "inner/deep/web.yaml"]
    local = shared | dict.fromkeys(added, WEB) | {"inner/Kptfile": KPTFILE}
    merged = package(shared | {"old.yaml": WEB}, shared | {"new.yaml": WEB}, local)
    files = PackageFiles(merged, "apps", lambda path: None, lambda path: None, merged.sides.local)
    assert files.own_files == {"apps/own.yaml", "apps/sub/deep/own.yaml"}
    assert files.is_own("apps/old.yaml") and files.is_own("apps/new.yaml")
    assert not files.is_own("own.yaml")
    assert not files.is_own("apps/absent.yaml")
