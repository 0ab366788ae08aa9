"""Find the Flux and Argo CD resources of a work tree, for the commands that build nothing."""

from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.builds.usage import (
    Reader,
    RepositoryFile,
    kustomizations_using_package,
)
from pkgupdate.package.model.ownership import ownership_on_disk
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.findings.repository_files import files_of_work_tree

if TYPE_CHECKING:
    from pkgupdate.builds.deployers.gitops import GitOpsOverlays


def has_deployers(top: Path) -> bool:
    """Return whether Flux or Argo CD deploys any folder of a repository."""
    overlays, read = _overlays(Checkout(top), {})
    return overlays is not None and overlays.has_deployers(read)


def is_deployed_by_gitops(root: Path) -> bool:
    """Return whether Flux or Argo CD is known to read a file of a package."""
    checkout = Checkout(root)
    overlays, read = _overlays(checkout, {})
    if overlays is None:
        return False
    owner = ownership_on_disk(root)._replace(site=checkout.site)
    return any(any(map(owner.owns_path, inputs.files)) for _, inputs in overlays.deployers(read))


def argo_would_apply(root: Path, name: str, content: bytes) -> bool:
    """Return whether an Argo CD `directory` source would read such a file of a package."""
    checkout = Checkout(root)
    path = checkout.site.path(name)
    overlays, read = _overlays(checkout, {path: RepositoryFile(content)})
    deployers = overlays.deployers(read) if overlays else []
    return any(d.is_directory_source and path in inputs.resources for d, inputs in deployers)


def _overlays(
    checkout: Checkout, added: Mapping[str, RepositoryFile]
) -> tuple[GitOpsOverlays | None, Reader]:
    """Return the deployers of a checkout's folder, and the work tree with some added files."""
    files = files_of_work_tree(checkout.top)

    def read(path: str) -> RepositoryFile | None:
        return added.get(path) or files.read(path)

    if not files.deployer_files():
        return None, read
    from pkgupdate.builds.deployers.gitops import GitOpsOverlays

    folder, paths = checkout.site.folder, [*files.paths, *added]
    users = kustomizations_using_package(folder, files.kustomizations, [read])
    return GitOpsOverlays(folder, files.deployer_files(), paths, files.remotes, users=users), read
