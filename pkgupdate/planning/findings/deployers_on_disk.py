"""Find the Flux and Argo CD resources of a work tree, for the commands that build nothing."""

from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.builds.usage import (
    Reader,
    RepositoryFile,
    kustomizations_using_package,
)
from pkgupdate.package.model.ownership import ownership_on_disk
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.findings.repository_files import RepositoryFiles, files_of_work_tree

if TYPE_CHECKING:
    from pkgupdate.builds.deployers.deployer import Deployer
    from pkgupdate.builds.deployers.gitops import GitOpsOverlays


def has_deployers(top: Path) -> bool:
    """Return whether Flux or Argo CD deploys any folder of a repository."""
    checkout = Checkout(top)
    overlays, read = _overlays(files_of_work_tree(checkout.top), checkout.site.folder, {})
    return overlays is not None and overlays.has_deployers(read)


def is_deployed_by_gitops(root: Path) -> bool:
    """Return whether Flux or Argo CD is known to read a file of a package."""
    checkout = Checkout(root)
    overlays, read = _overlays(files_of_work_tree(checkout.top), checkout.site.folder, {})
    if overlays is None:
        return False
    owner = ownership_on_disk(root)._replace(site=checkout.site)
    return any(any(map(owner.owns_path, inputs.files)) for _, inputs in overlays.deployers(read))


def argo_would_apply(root: Path, name: str, content: bytes) -> bool:
    """Return whether an Argo CD `directory` source would read such a file of a package."""
    checkout = Checkout(root)
    path = checkout.site.path(name)
    files = files_of_work_tree(checkout.top)
    sources = directory_sources(files, checkout.site.folder, {path: RepositoryFile(content)})
    return any(path in applied for _, applied in sources)


def directory_sources(
    files: RepositoryFiles, folder: str, added: Mapping[str, RepositoryFile]
) -> Iterator[tuple[Deployer, Collection[str]]]:
    """Yield each Argo CD `directory` source that may reach a folder, and the files it applies."""
    overlays, read = _overlays(files, folder, added)
    if overlays is None:
        return
    for deployer, inputs in overlays.deployers(read):
        if deployer.is_directory_source:
            yield deployer, inputs.resources


def _overlays(
    files: RepositoryFiles, folder: str, added: Mapping[str, RepositoryFile]
) -> tuple[GitOpsOverlays | None, Reader]:
    """Return the deployers of a folder, and the repository with some added files."""

    def read(path: str) -> RepositoryFile | None:
        return added.get(path) or files.read(path)

    if not files.deployer_files():
        return None, read
    from pkgupdate.builds.deployers.gitops import GitOpsOverlays

    paths = [*files.paths, *added]
    users = kustomizations_using_package(folder, files.kustomizations, [read])
    return GitOpsOverlays(folder, files.deployer_files(), paths, files.remotes, users=users), read
