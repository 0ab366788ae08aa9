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
