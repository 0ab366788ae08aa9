"""Find the Flux and Argo CD resources of a work tree, for the commands that build nothing."""

from __future__ import annotations

from functools import cache, partial
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.builds.gitops_search import find_gitops_files, remote_urls
from pkgupdate.builds.usage import all_listed_paths, disk_reader
from pkgupdate.planning.checkout import Checkout

if TYPE_CHECKING:
    pass


def has_deployers(top: Path) -> bool:
    """Return whether Flux or Argo CD deploys any folder of a repository."""
    checkout = Checkout(top, lists_all=True)
    files = find_gitops_files(checkout.search_output)
    if not files:
        return False
    from pkgupdate.builds.gitops import is_own_url
    from pkgupdate.builds.gitops_deployer import Repository
    from pkgupdate.builds.gitops_reading import DeployerReader

    repository = Repository(
        sorted(all_listed_paths(checkout.ls_files_output)), disk_reader(checkout.top)
    )
    remotes = cache(partial(remote_urls, checkout.search_output))
    reader = DeployerReader(repository, files, partial(is_own_url, remotes=remotes), None)
    return bool(reader.deployers(lambda _: True))
