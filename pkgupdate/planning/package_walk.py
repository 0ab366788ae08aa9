"""Plan a package and its independent subpackages in order.

Parents come first, because merging one can add, move or remove subpackages. An independent
subpackage joins that merge if it still has the upstream and commit that the parent gave it, which
lets the parent change its ref. It is then updated from its own upstream.

As in kpt, a subpackage moves to the parent's new ref if it had the same ref and comes from inside
the parent's upstream directory.

A newly added subpackage is left as it is. A bare Kptfile is fetched, unless that would form a cycle
or lead from a remote repository to a local one.
"""

from functools import partial
from typing import Final, NamedTuple

from pkgupdate.advice import readdress, subpackage
from pkgupdate.errors import Location, PackageError, PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import (
    LockSection,
    UpstreamSection,
    format_upstream,
    normalized_source,
    read_kptfile,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.package.model.subpackages import kptfile_dirs, package_dirs
from pkgupdate.package.tree import Tree
from pkgupdate.planning.fetch_and_merge import Planner
from pkgupdate.planning.plan import PackagePlan
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.remote import parse_remote, same_repo
from pkgupdate.verdict.notes import Note

MAX_PACKAGES: Final = 1000
"""The limit for one package's update, which guards against endlessly nested packages."""


type _Sections = tuple[UpstreamSection | None, LockSection | None]
"""A Kptfile's `upstream` and `upstreamLock`."""


class _ParentPackage(NamedTuple):
    """An enclosing package that has already been planned."""

    follows: UpstreamSection
    new_ref: str

    def subpackage_gets_new_ref(self, sub: UpstreamSection) -> bool:
        """Return whether a subpackage that follows `sub` also moves to the new ref."""
        directory = normalize_directory(self.follows.directory).rstrip("/") + "/"
        return (
            self.new_ref != self.follows.ref
            and sub.ref == self.follows.ref
            and same_repo(self.follows.repo, sub.repo)
            and f"{normalize_directory(sub.directory)}/".startswith(directory)
        )

    def is_same_package(self, sub: UpstreamSection) -> bool:
        """Return whether `sub` references this package itself."""
        return normalized_source(self.follows) == normalized_source(sub)


def retargets_subpackage(
    around: UpstreamSection, new_ref: str, versions: tuple[Tree, Tree], place: str, sub: _Sections
) -> bool:
    """Return whether updating a parent to `new_ref` retargets the subpackage at `place`.

    versions: the parent's original and new upstream trees.
    """
    if sub[0] and _ParentPackage(around, new_ref).subpackage_gets_new_ref(sub[0]):
        return True
    original, upstream = (_upstream_and_lock(tree, place) for tree in versions)
    return original is not None and original != upstream and _has_original_source(original, sub)


class NestedPackages:
    """Plans a package and its independent subpackages."""

    def __init__(self, planner: Planner, *, strategy: str | None, recurse: bool) -> None:
        self._planner = planner
        self._strategy = strategy
        self._recurse = recurse
        self.plans: list[PackagePlan] = []

    def merge_all(self, ref: str | None) -> None:
        """Plan the root package's update to `ref`, then its subpackages."""
        self._merge_package("", ref, self._strategy, ())

    def fetch_subpackages(self) -> None:
        """Fetch the subpackages that a newly fetched root holds as bare Kptfiles."""
        follows = self._planner.kptfile("").require_upstream()
        self._merge_subpackages("", (_ParentPackage(follows, follows.ref),))

    def _merge_package(
        self,
        directory: str,
        ref: str | None,
        strategy: str | None,
        around: tuple[_ParentPackage, ...],
    ) -> None:
        if len(self.plans) >= MAX_PACKAGES:
            raise PackageError("too-many-packages", f"there are more than {MAX_PACKAGES} packages")
        follows = self._whole_upstream(directory)
        left_out = partial(self._excluded_subpackages, directory, follows)
        try:
            plan = self._planner.fetch_and_merge(
                directory, ref=ref, strategy=strategy, left_out=left_out
            )
        except PkgUpdateError as error:
            error.hint = readdress(error.hint, subpackage(directory))
            raise
        self.plans.append(plan)
        # An adopted file does not own the folders beside it.
        if self._recurse and not self._planner.kptfile(directory).listed_files:
            new_ref = self._planner.kptfile(directory).require_upstream().ref
            self._merge_subpackages(directory, (*around, _ParentPackage(follows, new_ref)))

    def _merge_subpackages(self, directory: str, around: tuple[_ParentPackage, ...]) -> None:
        """Plan the independent subpackages directly inside a planned package."""
        inside = [d for d, independent in self._find_subpackages(directory).items() if independent]
        for sub in inside:
            if any(sub.startswith(f"{other}/") for other in inside):
                continue  # planned with its own parent
            place = path_in(directory, sub)
            try:
                self._merge_subpackage(place, around)
            except PkgUpdateError as e:
                if not str(e.where):
                    e.where = Location(file=path_in(place, KPTFILE))
                raise

    def _merge_subpackage(self, directory: str, around: tuple[_ParentPackage, ...]) -> None:
        on_disk = self._planner.workspace.read_from_disk(path_in(directory, KPTFILE))
        try:
            kptfile = self._planner.kptfile(directory)
            kptfile.validate()
            follows = kptfile.require_upstream()
            normalized_source(follows)
        except PkgUpdateError as e:
            if on_disk is not None:
                raise
            self._note_skipped(directory, e.why or e.what)
            return
        if kptfile.stores_base:
            why = "its source is not Git, so it is updated separately"
            self._note_skipped(directory, why, Note.SUBPACKAGE_IS_INDEPENDENT)
        elif kptfile.lock is None and any(outer.is_same_package(follows) for outer in around):
            self._note_skipped(directory, "it would contain itself")
        elif _introduces_local_path(follows, around[-1].follows, on_disk):
            self._note_skipped(directory, "its Kptfile came from a remote, but names a local path")
        elif kptfile.lock is not None and on_disk is None:
            self._merge_subpackages(directory, (*around, _ParentPackage(follows, follows.ref)))
        else:
            follows = self._whole_upstream(directory)
            parent = next(
                (outer for outer in reversed(around) if outer.subpackage_gets_new_ref(follows)),
                None,
            )
            ref, strategy = (parent.new_ref, self._strategy) if parent else (None, None)
            self._merge_package(directory, ref, strategy, around)

    def _whole_upstream(self, directory: str) -> UpstreamSection:
        try:
            return self._planner.located_kptfile(directory).require_upstream()
        except PkgUpdateError as error:
            error.hint = readdress(error.hint, subpackage(directory))
            raise

    def _note_skipped(
        self, directory: str, why: str, name: Note = Note.SUBPACKAGE_NOT_FETCHED
    ) -> None:
        self._planner.note(name, f"{printable(directory)} is not fetched: {why}")

    def _find_subpackages(self, directory: str) -> dict[str, bool]:
        return package_dirs(self._planner.workspace.tree(directory))

    def _excluded_subpackages(
        self, directory: str, around: UpstreamSection, sides: Sides[Tree]
    ) -> list[str]:
        """Return the subpackages excluded from the parent's merge, noting skipped changes."""
        local = [d for d, independent in package_dirs(sides.local).items() if independent]
        found = [
            d for d in local if not (self._recurse and _is_merged_with_parent(d, around, sides))
        ]
        changed = _changed_dirs(sides) if found else set()
        gone = (
            _all_directories(sides.original) - _all_directories(sides.upstream) if found else set()
        )
        for sub in found:
            if (folder := sub.rpartition("/")[0]) in gone:
                self._planner.note(
                    Note.SUBPACKAGE_LEFT_BEHIND,
                    f"{printable(path_in(directory, sub))} stays where it is; "
                    f"upstream has nothing in {printable(path_in(directory, folder))} any more",
                )
            here, there = (_upstream_and_lock(tree, sub) for tree in (sides.local, sides.upstream))
            if sub in changed and here and here[0]:
                end = "which no longer has it"
                if there:
                    other = format_upstream(there[0]) if there[0] else "a dependent subpackage"
                    end = f"which has {other} there"
                self._planner.note(
                    Note.SUBPACKAGE_IS_INDEPENDENT,
                    f"{printable(path_in(directory, sub))} follows {format_upstream(here[0])}; "
                    f"it was not merged with its parent package, {end}",
                )
        return found


def _introduces_local_path(
    follows: UpstreamSection, around: UpstreamSection, on_disk: bytes | None
) -> bool:
    """Return whether a remote upstream introduced a reference to a local repository."""
    if parse_remote(follows.repo).scheme != "file" or parse_remote(around.repo).scheme == "file":
        return False
    if on_disk is None:
        return True
    before = read_kptfile(on_disk).upstream
    return before is None or not same_repo(before.repo, follows.repo)


def _is_merged_with_parent(directory: str, around: UpstreamSection, sides: Sides[Tree]) -> bool:
    """Return whether an independent subpackage joins its parent's merge.

    It does if it still has the upstream and lock that the parent gave it. If both sides added
    different packages at this path, it joins to produce a collision.
    """
    original, upstream, local = sides.map(lambda tree: _upstream_and_lock(tree, directory))
    if local is None or local[0] is None:
        return True
    if original is not None:
        return _has_original_source(original, local)
    if upstream is None:
        return _was_subpackage_moved(local, sides)
    part = f"{normalize_directory(around.directory).rstrip('/')}/{directory}"
    arriving = upstream[0] or around._replace(directory=part)
    return normalized_source(arriving) != normalized_source(local[0])


def _has_original_source(original: _Sections, local: _Sections) -> bool:
    return original[0] == local[0] and original[1] in (None, local[1])


def _was_subpackage_moved(here: _Sections, sides: Sides[Tree]) -> bool:
    """Return whether exactly one original subpackage with these sections was moved locally."""
    before, now = (kptfile_dirs(tree.entries) for tree in (sides.original, sides.local))
    return [_upstream_and_lock(sides.original, place) for place in before - now].count(here) == 1


def _all_directories(tree: Tree) -> set[str]:
    """Return all directories that contain a file, at any depth."""
    return {directory for path in tree.entries for directory in ancestors(path)}


def _changed_dirs(sides: Sides[Tree]) -> set[str]:
    """Return all directories that contain an upstream change."""
    original, upstream = sides.original.entries, sides.upstream.entries
    paths = original.keys() | upstream.keys()
    changed = (path for path in paths if original.get(path) != upstream.get(path))
    return {directory for path in changed for directory in ancestors(path)}


def _upstream_and_lock(tree: Tree, directory: str) -> _Sections | None:
    """Return a Kptfile's sections: (None, None) if it is invalid, None if it is absent."""
    path = f"{directory}/{KPTFILE}"
    if path not in tree.entries:
        return None
    try:
        kptfile = read_kptfile(tree.read(path), path)
        if kptfile.upstream is not None:
            normalized_source(kptfile.upstream)
    except PkgUpdateError:
        return None, None
    return kptfile.upstream, kptfile.lock
