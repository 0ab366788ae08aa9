"""Find the packages that must have had a version before a package with `follows` takes it."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Hashable, Iterator, Sequence
from functools import cache, cached_property
from typing import NamedTuple

from pkgupdate.errors import Location, PkgUpdateError, PolicyError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, UpstreamSection, normalized_source
from pkgupdate.package.model.sources import is_below
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.team_repository import TeamRepository
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.planning.versions.lock_history import Period, read_locked, read_shared_kptfile
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import (
    FollowedPath,
    followed_paths,
    policy_files_in_repository,
)
from pkgupdate.upstream.remote import repository_name, same_repo
from pkgupdate.util.package_site import PackageSite, site_among, site_of_kptfile


class Leader(NamedTuple):
    """stage: its stage's name. present: None if it has no committed lock."""

    address: str
    stage: str
    present: Period | None


class Leaders(NamedTuple):
    """What a package follows.

    places: the paths of `follows`, from the top of the repository.
    stage: the name of the follower's own stage. depth: the number of stages before it.
    indirect: the leaders of its leaders, and so on.
    """

    packages: Sequence[Leader]
    places: Sequence[str]
    stage: str
    depth: int
    indirect: Sequence[Leader]


def find_leaders(
    package: Package, follows: Sequence[FollowedPath], run: RunOptions
) -> Leaders | None:
    """Return None if a package follows nothing. Raises PolicyError `bad-follows`.

    follows: the package's setting, if it is known.
    """
    repository, site = package.repository, package.site
    if repository is None:
        if follows:
            why = "`follows` needs a Git repository, whose history has the versions of a stage"
            raise _error(why, follows[0].where, "run the command in a clone")
        return None
    stages = _Stages(repository, package)
    places = stages.places(site)
    if not places:
        return None
    depth = stages.depth(site, ())
    sites = dict.fromkeys(leader for place in places for leader in stages.leaders(site, place))

    def read_leader(leader: PackageSite) -> Leader:
        locked = read_locked(repository, leader, repository.head)
        present = locked and Period(repository, locked, run)
        return Leader(leader.address, stage_name(leader.address, site.address), present)

    indirect = [read_leader(leader) for leader in sorted(set(stages.reached) - set(sites))]
    stage = stage_name(site.address, next(iter(places)))
    return Leaders([*map(read_leader, sites)], list(places), stage, depth, indirect)


def stage_name(address: str, other: str) -> str:
    """Return `prod` for `apps/gate/prod/eu` beside `apps/gate/staging`."""
    shared = posixpath.commonpath([address, other])
    return address.removeprefix(shared).strip("/").partition("/")[0] or address or "."


class _Stages:
    """The stages before one package."""

    def __init__(self, repository: TeamRepository, package: Package) -> None:
        self._repository, self._package = repository, package
        self._upstream = package.kptfile.require_upstream()
        self._read = cache(repository.read)
        self.reached: list[PackageSite] = []
        """The packages that `depth` has passed."""
        self._depths: dict[PackageSite, int] = {}

    @cached_property
    def _sites(self) -> list[PackageSite]:
        return sorted(filter(None, map(site_of_kptfile, self._repository.paths)))

    def places(self, site: PackageSite) -> dict[str, Location]:
        """Return the paths that a package or folder follows, and where a policy says so."""
        places = {}
        for text, where in followed_paths(policy_files_in_repository(site, self._read)):
            place = posixpath.normpath(posixpath.join(posixpath.dirname(where.file), text))
            place = "" if place == "." else place
            where = where._replace(file=self._package.path_for_command(where.file))
            hint = "give a folder or package of this repository, relative to this file"
            if f"{place}/".startswith("../") or posixpath.isabs(place):
                raise _error(f"`follows` leads out of the repository: {text}", where, hint)
            if not any(_is_in(path, place) for path in self._repository.paths):
                raise _error(f"`follows` leads to {place}, which does not exist", where, hint)
            places[place] = where
        return places

    def depth(self, site: PackageSite, followers: tuple[PackageSite, ...]) -> int:
        """Count the stages before a package. Those that lack its upstream count too."""
        if site not in self._depths:
            chain, depth = (*followers, site), 0
            for place, where in self.places(site).items():
                leaders = list(self.leaders(site, place))
                self.reached += leaders
                for leader in leaders or [site_among(place, self._repository.paths)]:
                    if leader in chain:
                        raise _cycle_error([*chain[chain.index(leader) :], leader], where)
                    depth = max(depth, self.depth(leader, chain) + 1)
            self._depths[site] = depth
        return self._depths[site]

    def leaders(self, follower: PackageSite, place: str) -> Iterator[PackageSite]:
        """Yield the packages of the same upstream at a path.

        One repository may have many add-ons, so the path in it must be the same too, unless the
        local name is. Staging may take `install.yaml`, and production `ha/install.yaml`.
        """
        source = copied_source(self._upstream)
        for site in self._sites:
            if _is_in(site.address, place):
                name = site.address.removeprefix(place).strip("/")
                is_namesake = not name or f"/{follower.address}".endswith(f"/{name}")
                kptfile = self._kptfile_of_same_repo(site, is_namesake=is_namesake)
                if kptfile and (is_namesake or copied_source(kptfile.require_upstream()) == source):
                    yield site
            elif site.folder == posixpath.dirname(place):
                # The first package in a folder has that as its address, but people name its file.
                kptfile = self._kptfile_of_same_repo(site, is_namesake=False)
                if kptfile and posixpath.basename(place) in kptfile.listed_files:
                    yield site

    def _kptfile_of_same_repo(self, site: PackageSite, *, is_namesake: bool) -> Kptfile | None:
        path = site.path(KPTFILE)
        content = self._read(path)
        if content is None:  # it is deleted, but still in the index
            return None
        try:
            kptfile = read_shared_kptfile(content, path)
            is_same = kptfile.upstream and same_repo(kptfile.upstream.repo, self._upstream.repo)
        except PkgUpdateError:
            if is_namesake or repository_name(self._upstream.repo).encode() in content:
                raise  # it may be a leader
            return None
        return kptfile if is_same else None


def copied_source(upstream: UpstreamSection) -> Hashable:
    """Return what the copies of one add-on share. Some paths have the release's number in them."""
    repo, directory = normalized_source(upstream)
    return repo, re.sub(r"\d+(?:\.\d+)+", "", directory)


def _is_in(path: str, place: str) -> bool:
    return path == place or is_below(path, place)


def _cycle_error(cycle: Sequence[PackageSite], where: Location) -> PolicyError:
    names = " → ".join(site.address or "." for site in cycle)
    hint = "remove it from the first stage, or give that stage `follows: []`"
    return _error(f"`follows` forms a cycle: {names}", where, hint)


def _error(what: str, where: Location, hint: str) -> PolicyError:
    return PolicyError("bad-follows", printable(what), where=where, hint=hint)
