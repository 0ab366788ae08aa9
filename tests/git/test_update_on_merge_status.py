"""`git status` shows `pkgupdate.updateOnMerge`, and what keeps it from working."""

from pkgupdate.git.hooks import enable
from tests.support.upstream_repo import kptfile

HEAD = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata: {name: policy}\n"


def test_status_says_why_update_on_merge_has_no_effect(repository):
    repository.commit("base", {"shop/Kptfile": kptfile("shop")})
    assert not enable.status("local", repository.path).update_on_merge
    repository.git("config", "pkgupdate.updateOnMerge", "true")
    assert "hooks are not installed" in enable.status("local", repository.path).notes[-1]
    assert "`branches`" in enable.enable("local", repository.path).notes[-1]
    repository.write({"shop/pkgupdate.yaml": "branches: 1\n"})
    assert "is invalid" in enable.status("local", repository.path).notes[-1]
    repository.write({"shop/pkgupdate.yaml": HEAD + "branches: [ma*]\n"})
    status = enable.status("local", repository.path)
    assert status.update_on_merge and not status.notes
