"""A folder `addons` with copies of two upstreams, `a.yaml` and `b.yaml`."""

from pathlib import Path

from tests.support.adoption import resource
from tests.support.example import git
from tests.support.forks import Fork

VERSIONS = ("v1.0.0", "v1.0.1", "v1.0.2")


def copy_text(name, version):
    return resource(name, version=version)


def publish_two_upstreams(fork):
    """Return the address of each file. That of `a.yaml` is in the fork's own upstream."""
    folder = fork.local.parent / "second"
    folder.mkdir()
    upstreams = {"a": fork, "b": Fork(folder, fork.run)}
    for name, upstream in upstreams.items():
        for version in VERSIONS:
            upstream.release({f"{name}.yaml": copy_text(name, version)})
            git(upstream.upstream, "tag", "--force", version)
    return {name: f"{upstream.address}/{name}.yaml" for name, upstream in upstreams.items()}


def share_folder(fork):
    """Commit both copies at v1.0.0, each as a package of its own."""
    from pkgupdate.operations.adopt.owner import Sharing
    from pkgupdate.operations.adopt.package import adopt_package
    from pkgupdate.planning.update_options import PackageSettings, RunOptions, UpdateRequest

    Path("addons").mkdir()
    for name, address in publish_two_upstreams(fork).items():
        file = Path(f"addons/{name}.yaml")
        file.write_text(copy_text(name, VERSIONS[0]))
        options = RunOptions.load(), PackageSettings(), UpdateRequest()
        adopt_package(file, address, *options, sharing=Sharing.SHARED)
    git(fork.local, "add", "-A")
    git(fork.local, "commit", "-qm", "Track both")
