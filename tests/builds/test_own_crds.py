"""Which CRDs count as the package's own."""

from pkgupdate.builds.own_crds import own_crds
from pkgupdate.builds.targets import RepositoryUpdate
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.util.package_site import PackageSite
from tests.support.team_files import reader_of_files, tree


def crd(plural):
    kind = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
    return f"{kind}metadata:\n  name: {plural}.example.com\n"


def test_they_are_those_of_the_packages_manifests_after_the_update():
    old = {"kept.yaml": crd("kept"), "removed.yaml": crd("removed"), "README.md": crd("shown")}
    new = {"kept.yaml": crd("kept"), "added.yaml": crd("added"), "README.md": crd("shown")}
    before, after = (
        reader_of_files(
            {f"web/{name}": text for name, text in files.items()} | {"a.yaml": crd("a")}
        )
        for files in (old, new)
    )
    changed = ["added.yaml", "removed.yaml"]
    owner = Ownership(PackageSite("web"))
    update = RepositoryUpdate(owner, before, before, after, tree(old), changed)
    assert [found.name for found in own_crds(update)] == ["added.example.com", "kept.example.com"]
