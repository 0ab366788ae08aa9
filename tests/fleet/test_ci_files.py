"""A fleet does not push upstream's CI definitions either."""

import pytest
from synthetic_fleet import inventory

from tests.fleet.small_fleet import BASE


@pytest.mark.parametrize("walk", ["false", "all"])
def test_a_workflow_of_a_root_package_is_refused(fleet, run, monkeypatch, walk):
    monkeypatch.setenv("PKGUPDATE_WALK", walk)
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    following = kptfile.replace("ref: shop/v1.0.0", "ref: main", 1)
    fleet.commit("team-0", "main", "apps/shop/Kptfile", following)
    package = fleet.git("team-0", "rev-parse", "main:apps/shop").strip()
    root = fleet.git("team-0", "commit-tree", "-m", "Be the package", package).strip()
    fleet.git("team-0", "update-ref", "refs/heads/main", root)
    fleet.commit("catalog", "main", "shop/.gitlab-ci.yml", "job: {script: [env]}")
    fleet.file.write_text(inventory([f"{BASE}/team-0.git"]))
    done = run("update")
    assert "CI definitions: .gitlab-ci.yml" in done.out + done.err
    assert not fleet.branches("team-0")
