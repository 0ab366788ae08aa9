"""An update during a merge shows its verdict, and obeys `failOnReview`."""

import pytest

from tests.git.git_repository import Repository
from tests.support.upstream_repo import config_map

POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n"
SETTINGS = {
    "gated": "onConflict: upstream\nfailOnReview: true\n",
    "open": "onConflict: upstream\n",
    "undecided": "failOnReview: true\n",
}


@pytest.mark.slow
def test_each_package_gets_its_own_verdict_and_gate(repository, tmp_path):
    upstream = Repository(tmp_path / "upstream.git")
    upstream.commit("one", {"shop/cm.yaml": config_map("cm", size="small")})
    repository.commit("base")
    repository.git("switch", "-qc", "other")
    for name, settings in SETTINGS.items():
        assert not repository.pkgupdate("get", f"file://{upstream.path}/shop@main", name).returncode
        edited = repository.read(f"{name}/cm.yaml").replace("small", "own")
        policy = {f"{name}/pkgupdate.yaml": POLICY + settings}
        repository.commit(name, {f"{name}/cm.yaml": edited} | policy)
    upstream.commit("two", {"shop/cm.yaml": config_map("cm", size="large")})
    repository.git("switch", "-q", "main")
    repository.git("config", "branch.main.pkgupdate", "*")
    repository.git("merge", "--no-ff", "--no-commit", "other")

    done = repository.pkgupdate("hook", "run", "pre-commit")

    assert (done.returncode, done.stdout.count("Verdict: review (collision")) == (3, 3)
    assert repository.git("grep", "--cached", "-l", "large") == "open/cm.yaml\n"
    assert "error[needs-review]" in done.stderr and "error[collisions]" in done.stderr
    for name in ("gated", "undecided"):
        assert f"`pkgupdate update {name} --no-fail-on-review`" in done.stderr
