"""A package and the independent subpackages in it: what follows what, in which order.

A package comes before those inside of it, because merging it can bring, move or take away
subpackages. An independent subpackage takes part in that merge if it still stands where the
package around it put it (same upstream, same commit): that is how a new ref for it arrives. Then it
is updated from its own upstream:

- if the package around it went to another ref, and the subpackage is from the same repository, from
  inside that package's directory and had the same old ref, it goes to the same new ref (as in kpt);
- one that has just arrived is left as it came, or fetched if it came as a bare Kptfile, unless that
  would lead back to a package around it, or from a remote repository to one on the user's disk.
"""

from __future__ import annotations

from functools import partial
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.errors import Location, PackageError, PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import (
    LockSection,
    UpstreamSection,
    address_of,
    read_kptfile,
    source_of,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.sources import ancestors, path_in
from pkgupdate.package.load.subpackages import kptfile_dirs, package_dirs
from pkgupdate.package.tree import Tree
from pkgupdate.planning.planner import PackagePlan, Planner
from pkgupdate.printable import printable
from pkgupdate.upstream.address import normal_directory
from pkgupdate.upstream.remote import parse_remote, same_repo

MAX_PACKAGES: Final = 1000
"""Packages in one run; a guard against packages that hold ever more packages."""


_Sections: TypeAlias = "tuple[UpstreamSection | None, LockSection | None]"
"""What the Kptfile of a package says that it follows, and what was fetched."""


class _Around(NamedTuple):
    """A package that was planned, as those inside of it see it."""

    follows: UpstreamSection
    new_ref: str

    def takes_along(self, sub: UpstreamSection) -> bool:
        """Does a subpackage that follows `sub` go to the new ref too?"""
        directory = normal_directory(self.follows.directory).rstrip("/") + "/"
        return (
            self.new_ref != self.follows.ref == sub.ref
            and same_repo(self.follows.repo, sub.repo)
            and f"{normal_directory(sub.directory)}/".startswith(directory)
        )

    def is_same_package(self, sub: UpstreamSection) -> bool:
        """Does `sub` lead to this very package?"""
        return source_of(self.follows) == source_of(sub)


def brings_along(
    around: UpstreamSection, new_ref: str, versions: tuple[Tree, Tree], place: str, sub: _Sections
) -> bool:
    """Does the update of a package to `new_ref` lead the independent one at `place` elsewhere?

    versions: what was fetched of the package around it, and what arrives.
    """
    if sub[0] and _Around(around, new_ref).takes_along(sub[0]):
        return True
    original, upstream = (_sections(tree, place) for tree in versions)
    return original is not None and original != upstream and _is_as_put(original, sub)


class PackageWalk:
    """Plans a package and everything in it that follows an upstream of its own."""

    def __init__(self, planner: Planner, *, strategy: str | None, recurse: bool) -> None:
        self._planner = planner
        self._strategy = strategy
        self._recurse = recurse
        self.plans: list[PackagePlan] = []

    def update(self, ref: str | None) -> None:
        """Plan the root package, to `ref`, and those inside of it."""
        self._update("", ref, self._strategy, ())

    def complete(self) -> None:
        """Only fetch what the root package holds as bare Kptfiles; it itself was just fetched."""
        follows = self._planner.kptfile("").require_upstream()
        self._enter("", (_Around(follows, follows.ref),))

    def _update(
        self, directory: str, ref: str | None, strategy: str | None, around: tuple[_Around, ...]
    ) -> None:
        if len(self.plans) >= MAX_PACKAGES:
            raise PackageError("too-many-packages", f"there are more than {MAX_PACKAGES} packages")
        follows = self._planner.kptfile(directory).require_upstream()
        left_out = partial(self._left_out, directory, follows)
        plan = self._planner.update(directory, ref=ref, strategy=strategy, left_out=left_out)
        self.plans.append(plan)
        if self._recurse:
            new_ref = self._planner.kptfile(directory).require_upstream().ref
            self._enter(directory, (*around, _Around(follows, new_ref)))

    def _enter(self, directory: str, around: tuple[_Around, ...]) -> None:
        """Go on with the independent packages directly inside a planned one."""
        inside = [d for d, independent in self._packages(directory).items() if independent]
        for sub in inside:
            if any(sub.startswith(f"{other}/") for other in inside):
                continue  # it comes with that one
            place = path_in(directory, sub)
            try:
                self._subpackage(place, around)
            except PkgUpdateError as e:
                if not str(e.where):
                    e.where = Location(file=path_in(place, KPTFILE))
                raise

    def _subpackage(self, directory: str, around: tuple[_Around, ...]) -> None:
        on_disk = self._planner.workspace.on_disk(path_in(directory, KPTFILE))
        try:
            kptfile = self._planner.kptfile(directory)
            kptfile.check()
            follows = kptfile.require_upstream()
            source_of(follows)
        except PkgUpdateError as e:
            if on_disk is not None:
                raise
            self._leave(directory, e.why or e.what)
            return
        if kptfile.stores_base:
            self._leave(directory, "its source is not Git; name it to update it")
        elif kptfile.lock is None and any(outer.is_same_package(follows) for outer in around):
            self._leave(directory, "it would hold itself")
        elif _reaches_this_machine(follows, around[-1].follows, on_disk):
            self._leave(directory, "its Kptfile, which came from elsewhere, names a local path")
        elif kptfile.lock is not None and on_disk is None:
            self._enter(directory, (*around, _Around(follows, follows.ref)))
        else:
            leader = next((outer for outer in reversed(around) if outer.takes_along(follows)), None)
            ref, strategy = (leader.new_ref, self._strategy) if leader else (None, None)
            self._update(directory, ref, strategy, around)

    def _leave(self, directory: str, why: str) -> None:
        self._planner.notes.append(f"{printable(directory)} is not fetched: {why}")

    def _packages(self, directory: str) -> dict[str, bool]:
        return package_dirs(self._planner.workspace.tree(directory))

    def _left_out(self, directory: str, around: UpstreamSection, sides: Sides[Tree]) -> list[str]:
        """Which subpackages take no part in the merge of the package around them.

        A note says what that one has in their places, if it is something new.
        """
        local = [d for d, independent in package_dirs(sides.local).items() if independent]
        found = [d for d in local if not (self._recurse and _takes_part(d, around, sides))]
        changed = _changed_dirs(sides) if found else set()
        gone = _dirs(sides.original) - _dirs(sides.upstream) if found else set()
        for sub in found:
            if (folder := sub.rpartition("/")[0]) in gone:
                self._planner.notes.append(
                    f"{printable(path_in(directory, sub))} stays where it is; "
                    f"upstream has nothing in {printable(path_in(directory, folder))} any more"
                )
            here, there = (_sections(tree, sub) for tree in (sides.local, sides.upstream))
            if sub in changed and here and here[0]:
                end = "which does not have it any more"
                if there:
                    other = address_of(there[0]) if there[0] else "a part of its own"
                    end = f"which has {other} there"
                self._planner.notes.append(
                    f"{printable(path_in(directory, sub))} follows {address_of(here[0])}; "
                    f"it was not merged with the package around it, {end}"
                )
        return found


def _reaches_this_machine(
    follows: UpstreamSection, around: UpstreamSection, on_disk: bytes | None
) -> bool:
    """Did a remote upstream bring a Kptfile that follows a repository on the user's own disk?"""
    if parse_remote(follows.repo).scheme != "file" or parse_remote(around.repo).scheme == "file":
        return False
    if on_disk is None:
        return True
    before = read_kptfile(on_disk).upstream
    return before is None or not same_repo(before.repo, follows.repo)


def _takes_part(directory: str, around: UpstreamSection, sides: Sides[Tree]) -> bool:
    """Is the independent local subpackage still where the package around it put it?

    One that both sides added takes part if the two are different packages: that is a collision.
    """
    original, upstream, local = sides.map(lambda tree: _sections(tree, directory))
    if local is None or local[0] is None:
        return True
    if original is not None:
        return _is_as_put(original, local)
    if upstream is None:
        return _was_moved(local, sides)
    part = f"{normal_directory(around.directory).rstrip('/')}/{directory}"
    arriving = upstream[0] or around._replace(directory=part)
    return source_of(arriving) != source_of(local[0])


def _is_as_put(original: _Sections, local: _Sections) -> bool:
    return original[0] == local[0] and original[1] in (None, local[1])


def _was_moved(here: _Sections, sides: Sides[Tree]) -> bool:
    """Did one package that upstream put elsewhere come here as it was, with its folder, say?"""
    before, now = (kptfile_dirs(tree.entries) for tree in (sides.original, sides.local))
    return [_sections(sides.original, place) for place in before - now].count(here) == 1


def _dirs(tree: Tree) -> set[str]:
    """All directories that hold a file, at any depth."""
    return {directory for path in tree.entries for directory in ancestors(path)}


def _changed_dirs(sides: Sides[Tree]) -> set[str]:
    """All directories of a package in which upstream changed something."""
    original, upstream = sides.original.entries, sides.upstream.entries
    paths = original.keys() | upstream.keys()
    changed = (path for path in paths if original.get(path) != upstream.get(path))
    return {directory for path in changed for directory in ancestors(path)}


def _sections(tree: Tree, directory: str) -> _Sections | None:
    """The sections of a package's Kptfile (none if one is broken); None if it is not there."""
    path = f"{directory}/{KPTFILE}"
    if path not in tree.entries:
        return None
    try:
        kptfile = read_kptfile(tree.read(path), path)
        if kptfile.upstream is not None:
            source_of(kptfile.upstream)
    except PkgUpdateError:
        return None, None
    return kptfile.upstream, kptfile.lock
