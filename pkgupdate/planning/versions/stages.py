"""Find the packages that must have had a version before a package with `follows` takes it.

`prod/pkgupdate.policy` has `follows: ../staging`, and `prod/gate` is a copy of `acme/gate/deploy`:

    package in staging    its upstream           `prod/gate` waits for it
    staging/gate          acme/gate/deploy       yes
    staging/eu/proxy      acme/gate/deploy       yes: the same source, under any name
    staging/gate          acme/gate/deploy-ha    yes: the same repository and the same name
    staging/crds          acme/gate/crds         no: one repository may have many add-ons
    staging/gate          other/gate/deploy      no

If staging follows `dev` in turn, `dev/gate` is an indirect copy, and production's depth is 2.
"""

import posixpath
import re
from collections.abc import Hashable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from functools import cache, cached_property
from posixpath import dirname
from typing import NamedTuple

from pkgupdate.errors import Location, PkgUpdateError, PolicyError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import UpstreamSection, normalized_source
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.model.stage_folders import stage_folder
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.planning.upstream_directory import may_be_same_directory
from pkgupdate.planning.versions.branch_history import BranchHistory
from pkgupdate.planning.versions.lock_history import Period, read_locked, read_shared_kptfile
from pkgupdate.planning.versions.stage_versions import EarlierCopy, EarlierStages
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import StageBuilds
from pkgupdate.settings.policy_file import (
    POLICY_FILES,
    FollowedPath,
    followed_paths,
    parse_policy,
    policy_files_in_repository,
)
from pkgupdate.upstream.remote import repository_name, same_repo
from pkgupdate.util.package_site import PackageSite, plain_name, site_among, site_of_kptfile


def find_earlier_stages(
    package: Package, follows: Sequence[FollowedPath], stages: Stages | None
) -> EarlierStages | None:
    """Return None if a package follows nothing. Raises PolicyError `bad-follows`.

    follows: the package's setting, if it is known. stages: None outside a repository.
    """
    if follows and stages is None:
        why = "`follows` needs a Git repository, whose history has the versions of a stage"
        raise _error(why, follows[0].where, "run the command in a clone")
    return stages.earlier_stages_of(package) if stages else None


def stages_of(package: Package, repositories: Repositories) -> Stages | None:
    """Return those of the repository around a package, if there is one."""
    if package.repository is None:
        return None
    known: Stages | None = repositories.stages.get(package.top) if package.top else None
    # The head moves if the run commits its updates.
    if known is None or known.head != package.repository.head:
        known = Stages(package, repositories.run)
    if package.top:
        repositories.stages[package.top] = known
    return known


def stage_name(address: str, other: str) -> str:
    """Return the first folder in which an address differs from that of a copy in another stage.

    >>> stage_name("apps/gate/prod/eu", "apps/gate/staging")
    'prod'
    """
    shared = posixpath.commonpath([address, other])
    return address.removeprefix(shared).strip("/").partition("/")[0] or address or "."


class Stages:
    """The order that a repository's policies declare. All packages of a run share it.

    package: any of the repository's. planned: files that are not written yet, by path.
    """

    def __init__(
        self, package: Package, run: RunOptions, planned: Mapping[str, bytes] = {}
    ) -> None:
        assert package.repository
        self._repository, self._planned = package.repository, planned
        self.head, self._path_for_command = package.repository.head, package.path_for_command
        self._history = BranchHistory(self._repository, run)
        self._groups: dict[Hashable, EarlierStages] = {}
        self._depths: dict[Hashable, tuple[int, set[PackageSite]]] = {}
        self._places, self._exists = cache(self._read_places), cache(self._is_in_repository)
        self._candidates, self._present = cache(self._find_candidates), cache(self._read_present)
        self._setting = cache(self._read_setting)

    @cached_property
    def _paths(self) -> Set[str]:
        return {*self._repository.paths, *self._planned}

    @cached_property
    def _sites(self) -> list[PackageSite]:
        return sorted(filter(None, map(site_of_kptfile, self._paths)))

    def _read(self, path: str) -> bytes | None:
        return self._planned.get(path) or self._history.read(path)

    def earlier_stages_of(self, package: Package) -> EarlierStages | None:
        """Return None if a package follows nothing. Raises PolicyError `bad-follows`."""
        site, places = package.site, tuple(self._places(package.site))
        if not places:
            return None
        upstream = package.kptfile.require_upstream()
        source = _Source(upstream.repo, copied_source(upstream), upstream.directory)
        copies = (copy for place in places for copy in self._copies_in(place, site, source))
        sites = tuple(dict.fromkeys(copies))
        stage = stage_name(site.address, places[0])
        # Packages with equal keys share the result, and so read the history only once.
        # The names of the stages depend on where the paths part.
        partings = tuple(posixpath.commonpath([site.address, place]) for place in places)
        key = (sites, places, partings, stage, source)
        if key not in self._groups:
            depth, reached = self._stages_before(site, source, ())
            direct = [self._earlier_copy(own, site) for own in sites]
            indirect = [self._earlier_copy(own, site) for own in sorted(reached.difference(sites))]
            self._groups[key] = EarlierStages(direct, places, stage, depth, indirect)
        return self._groups[key]

    def _earlier_copy(self, site: PackageSite, later: PackageSite) -> EarlierCopy:
        stage = stage_name(site.address, later.address)
        return EarlierCopy(site.address, stage, self._present(site))

    def users_of(self, package: Package) -> tuple[list[str], list[str]]:
        """Return the overlays that use a package in the last commit, and its deployers' files."""
        if not self.head:
            return [], []
        deployment = self._history.files(self.head).deployment(package.ownership)
        return deployment.overlays, deployment.deployer_files

    def build_problem(self, package: Package, builds: StageBuilds) -> str | None:
        """Return why it is unknown what a package deploys in the last commit."""
        from pkgupdate.builds.kustomize import Builder

        builder = Builder()
        # The job installs kustomize, whether or not this machine has it.
        if not (self.head and builds.is_on and builder.command):
            return None
        deployment = self._history.files(self.head).deployment(package.ownership, may_build=True)
        return deployment.deployed(builds, builder).problem

    def is_followed(self, site: PackageSite) -> bool:
        """Return whether a package is in a place that a policy follows."""
        return any(_is_in(site.address, place) for place in self.followed_places)

    @cached_property
    def followed_places(self) -> list[str]:
        """The paths that any policy follows. Without one, the repository declares no order."""
        places: list[str] = []
        for path in (path for path in self._paths if plain_name(path) in POLICY_FILES):
            content = self._read(path)
            if content and b"follows" in content:  # spares parsing the others
                with suppress(PkgUpdateError):  # the packages that it applies to report it
                    places += map(_place, parse_policy(content, path).follows or ())
        return places

    def is_exempt(self, site: PackageSite) -> bool:
        """Return whether a package has `follows: []`."""
        return self._setting(site) == ()

    def later_stage_of(self, path: str) -> str | None:
        """Return the folder around a path that sets `follows`, or else is named as production."""
        own_folder = dirname(path) if path in self._paths else path
        with suppress(PkgUpdateError):  # the packages that the policy applies to report it
            if follows := self._setting(PackageSite(own_folder)):
                return dirname(follows[0].where.file) or "."
        # A canary may have production's name, and still be the first stage.
        is_followed = any(_is_in(path, place) for place in self.followed_places)
        folder = stage_folder(path)
        if folder and folder.is_production and not is_followed:
            return folder.path
        return None

    def _read_setting(self, site: PackageSite) -> tuple[FollowedPath, ...] | None:
        """Return None if no policy sets `follows`, and an empty tuple for `follows: []`."""
        policies = policy_files_in_repository(site, self._read)
        return followed_paths(policies) if any(p.follows is not None for p in policies) else None

    def _read_places(self, site: PackageSite) -> dict[str, Location]:
        """Return the paths that a package or folder follows, and where a policy says so."""
        places = {}
        for followed in self._setting(site) or ():
            place = _place(followed)
            text, where = followed
            where = where._replace(file=self._path_for_command(where.file))
            hint = "give a folder or package of this repository, relative to this file"
            if f"{place}/".startswith("../") or posixpath.isabs(place):
                raise _error(f"`follows` leads out of the repository: {text}", where, hint)
            if not self._exists(place):
                raise _error(f"`follows` leads to {place}, which does not exist", where, hint)
            places[place] = where
        return places

    def _is_in_repository(self, place: str) -> bool:
        return any(_is_in(path, place) for path in self._paths)

    def _read_present(self, site: PackageSite) -> Period | None:
        locked = read_locked(self._history, site, self.head)
        return locked and Period(self._history, locked)

    def _stages_before(
        self, site: PackageSite, source: _Source, later: tuple[PackageSite, ...]
    ) -> tuple[int, set[PackageSite]]:
        """Return the number of stages before a package, and their copies of its upstream.

        later: the packages through which the search came here.
        """
        if (site, source) in self._depths:
            return self._depths[site, source]
        chain, depth, reached = (*later, site), 0, set[PackageSite]()
        for place, where in self._places(site).items():
            copies = list(self._copies_in(place, site, source))
            reached.update(copies)
            # A stage without a copy counts too, and may follow one that has a copy.
            for earlier in copies or [site_among(place, self._paths)]:
                if earlier in chain:
                    raise _cycle_error([*chain[chain.index(earlier) :], earlier], where)
                earlier_depth, indirect = self._stages_before(earlier, source, chain)
                depth = max(depth, earlier_depth + 1)
                reached |= indirect
        self._depths[site, source] = depth, reached
        return depth, reached

    def _copies_in(self, place: str, later: PackageSite, source: _Source) -> Iterator[PackageSite]:
        """Yield the packages at a followed path for which the package `later` waits."""
        for candidate in self._candidates(place, source):
            # Staging may take `install.yaml`, and production `ha/install.yaml`.
            has_same_name = f"/{later.address}".endswith(candidate.ending)
            if candidate.is_copy or has_same_name:
                if candidate.error:  # to pass over it would let the update skip that stage
                    raise candidate.error
                yield candidate.site

    def _find_candidates(self, place: str, source: _Source) -> list[_Candidate]:
        return list(filter(None, (self._candidate(site, place, source) for site in self._sites)))

    def _candidate(self, site: PackageSite, place: str, source: _Source) -> _Candidate | None:
        is_inside = _is_in(site.address, place)
        # The first package in a folder has that as its address, but people name its file.
        may_own_followed_file = site.folder == dirname(place)
        if not (is_inside or may_own_followed_file):
            return None
        content = self._read(site.path(KPTFILE))
        if content is None:  # it may be deleted, but still in the index
            return None
        ending = site.address.removeprefix(place) if place else f"/{site.address}"
        try:
            kptfile = read_shared_kptfile(content, site.path(KPTFILE))
            upstream = kptfile.upstream
            if not (upstream and same_repo(upstream.repo, source.repo)):
                return None
        except PkgUpdateError as error:
            may_be_copy = repository_name(source.repo).encode() in content
            if is_inside or may_be_copy:
                return _Candidate(site, ending, may_be_copy, error)
            return None
        if is_inside:
            return _Candidate(site, ending, is_copy=source.may_be(upstream))
        if posixpath.basename(place) in kptfile.listed_files:
            return _Candidate(site, ending, is_copy=True)
        return None


class _Source(NamedTuple):
    """An upstream. key: see `copied_source`."""

    repo: str
    key: Hashable
    directory: str

    def may_be(self, other: UpstreamSection) -> bool:
        """Compare it with a package of the same repository, whose path Porch may have shortened."""
        return copied_source(other) == self.key or may_be_same_directory(
            self.directory, other.directory
        )


class _Candidate(NamedTuple):
    """A package at a followed path that may come from the same repository.

    ending: its address below that path. is_copy: it has the same source.
    error: why its Kptfile cannot be read.
    """

    site: PackageSite
    ending: str
    is_copy: bool
    error: PkgUpdateError | None = None


def _place(followed: FollowedPath) -> str:
    """Return the path from the top of the repository, which itself is the empty path."""
    text, where = followed
    place = posixpath.normpath(posixpath.join(dirname(where.file), text))
    return "" if place == "." else place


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
