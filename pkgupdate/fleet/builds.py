"""Build a package's overlays from a commit, since a fleet has no work tree."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING

from pkgupdate.builds.deployers.search import Users, may_have_gitops_resources, with_gitops_files
from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.tree import FileKind
from pkgupdate.planning.findings.deployment import (
    PlannedFiles,
    RepositoryFiles,
    check_in_repository,
)
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.package_site import PackageSite

if TYPE_CHECKING:
    from pkgupdate.builds.check import BuildReport
    from pkgupdate.fleet.orders import Batch
    from pkgupdate.planning.update_options import PackageSettings
    from pkgupdate.upstream.downstream import Downstream


def check_builds_at_commit(
    batch: Batch,
    repository: Downstream,
    site: PackageSite,
    settings: PackageSettings,
    planned: PlannedFiles,
) -> BuildReport | None:
    """Build the kustomizations that use a package. Any YAML file may belong to Flux or Argo CD."""
    tip, package, owner = batch.tip, site.folder, planned.ownership(site)
    entries = repository.tree(tip, "/")
    links = {path for path, entry in entries.items() if entry.kind == FileKind.LINK.value}
    paths = [path for path in entries if is_kustomization(path) or path in links]
    outside = [p for p in entries if p.endswith(YAML_SUFFIXES) and not owner.owns_path(p)]
    needed = [path for path in (*paths, *outside) if not is_below(path, package)]
    repository.ensure_all((tip, _place_to_fetch(path)) for path in needed)

    @cache
    def read_from_commit(path: str) -> RepositoryFile | None:
        entry = entries.get(path)
        if entry is None or entry.kind == FileKind.SUBMODULE.value:
            return None
        repository.cache_commits([tip], _place_to_fetch(path))
        return RepositoryFile(repository.read_one(entry.oid), path in links)

    def remotes() -> list[str]:
        return [batch.member.name]

    def add_gitops_users(users: Users, in_package: list[str]) -> Users:
        matches = []
        for path in outside:
            file = read_from_commit(path)
            if file and may_have_gitops_resources(file.content):
                matches.append(path)
        all_paths = [*entries, *in_package]
        return with_gitops_files(
            users,
            owner,
            all_paths,
            matches,
            remotes,
            may_build=bool(settings.build),
        )

    files = RepositoryFiles(read_from_commit, paths, add_gitops_users, entries.keys, remotes)
    return check_in_repository(owner, files, planned, settings)


def _place_to_fetch(path: str) -> str:
    """A name with a control character is no address, and must not stop the other packages."""
    return f"/{path}" if path.isprintable() else "/"
