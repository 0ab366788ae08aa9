"""The strategies that take whole files: fast-forward, force-delete-replace and copy-merge.

No local change is lost, and no change of upstream's Kptfile is left out, without a decision of the
rule `strategy`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Set
from typing import Final

from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.errors import PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import NEW_KPTFILE, STATUS, read_kptfile
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import UNRESTRICTED, Allowed, Case, Restriction, judge, restriction_at
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome, contested
from pkgupdate.package.changes import FileChange, PackageMerge, Stats
from pkgupdate.package.comparison import differences
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.links import outside_links, submodule_note
from pkgupdate.package.load.normalize import is_file_unchanged
from pkgupdate.package.load.resource_index import resources_of
from pkgupdate.package.load.sources import FilteredTree, Source, ancestors, files_of, path_in
from pkgupdate.package.load.subpackages import kptfile_in, package_dirs, without
from pkgupdate.package.package_merge import check_result
from pkgupdate.package.tree import FileKind, FileState, Tree, fingerprint, state_in
from pkgupdate.planning.refusals import listed
from pkgupdate.planning.resource_merge import MergeSettings, resource_merge
from pkgupdate.planning.trees import changed_tree
from pkgupdate.settings.policy_file import is_policy_file

_LOST: Final = "the strategy puts upstream's version in place of the local change"


def fast_forward(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    """Take what upstream changed, once it is sure that nothing local is in the way.

    Local files keep their layout. What an update or a fetch writes itself does not count: the
    Kptfile's name, `upstream` and `upstreamLock`, merge comments. Nor do packages inside of it that
    follow an upstream of their own: what was changed there is kept.
    Raises PackageError `local-changes` with the files.
    """
    followers = [d for d, independent in package_dirs(sides.local).items() if independent]
    differing = local_changes(sides.map(lambda tree: without(tree, followers)))
    if differing:
        raise PackageError(
            "local-changes",
            "the package was changed locally, so it cannot be fast-forwarded",
            why=listed(differing),
            hint="take the changes back, or update with --strategy resource-merge",
        )
    return resource_merge(sides, settings._replace(around=None))


def force_delete_replace(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    """Make every file upstream's, and delete all others; the root Kptfile and policies stay."""
    policies = {path for path in sides.local.entries if is_policy_file(path)}
    paths = {*sides.upstream.entries, *(sides.local.entries.keys() - policies)} - {KPTFILE}
    merge = _replace_but(_followers(sides), sides, paths, settings)
    merge.decisions += _kptfile_stays(sides)
    return merge


def copy_merge(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    """Copy upstream's files over the local ones, and delete what upstream deleted.

    The root Kptfile is merged.
    """
    paths = {*sides.upstream.entries, *sides.original.entries}
    return _replace_but([*_followers(sides), ""], sides, paths, settings)


def _followers(sides: Sides[Tree]) -> list[str]:
    """The packages inside of which upstream has only Kptfiles that say what they follow.

    Their other files come from there, and are no local ones.
    """
    independent = [d for d, follows in package_dirs(sides.local).items() if follows]
    contents = files_of(independent, sides.upstream.entries)
    return [d for d in independent if contents[d] == {f"{d}/{KPTFILE}"}]


def _replace_but(
    packages: list[str], sides: Sides[Tree], paths: set[str], settings: MergeSettings
) -> PackageMerge:
    """Replace these files, but merge the Kptfiles of some packages, and leave what is in those.

    Of a file that upstream may not change as a whole, the other parts become upstream's.
    """
    kptfiles = {path_in(directory, KPTFILE) for directory in packages}
    left_out = frozenset(packages)
    wanted = {path for path in paths - kptfiles if left_out.isdisjoint(ancestors(path))}
    restricted = set(_restricted(sides.local, wanted, settings.policy))
    merge = _replace(sides, wanted - restricted)
    if restricted:
        parts = _replace_parts(sides, restricted, settings)
        merge = PackageMerge(
            merge.changes + parts.changes, merge.decisions + parts.decisions, merge.stats
        )
    if kptfiles:
        kptfile = resource_merge(
            sides.map(lambda tree: FilteredTree(tree, kptfiles.__contains__)), settings
        )
        merge = PackageMerge(
            merge.changes + kptfile.changes, kptfile.decisions + merge.decisions, kptfile.stats
        )
    merge.warnings = check_result(sides, changed_tree(sides.local, merge.changes), settings.policy)
    return merge


def _restricted(local: Tree, paths: Iterable[str], policy: Policy) -> Iterator[str]:
    """The files in which the policy keeps something from upstream."""
    if not (policy.protected or policy.scope):
        return
    source = Source(local, Stats())
    for path in paths:
        is_resources = path in local.entries and route_of(path) is not Route.PLAIN
        resources = resources_of(source, path) if is_resources else ()
        names = {"", *(str(resource.identity or "") for resource in resources)}
        if any(restriction_at(policy, Place(path, name), ()) is not UNRESTRICTED for name in names):
            yield path


def _replace_parts(sides: Sides[Tree], paths: Set[str], settings: MergeSettings) -> PackageMerge:
    """Make all of these files upstream's but for what the policy keeps, as if nobody had edited
    them since they were fetched."""
    sources = sides.map(lambda tree: Source(tree, Stats()))
    as_fetched = Sides(sides.local, sides.upstream, sides.local)
    merge = resource_merge(
        as_fetched.map(lambda tree: FilteredTree(tree, paths.__contains__)), settings
    )
    edited = {path for path in paths if not is_file_unchanged(path, sources)}
    merge.decisions = [
        d._replace(kind=Kind.COLLISION, rule=Rule.STRATEGY, note=_LOST)
        if d.kind is Kind.APPLIED and d.file in edited
        else d
        for d in merge.decisions
    ]
    return merge


def local_changes(sides: Sides[Tree]) -> list[str]:
    """The files that differ from the original by more than a fetch or an update leaves behind."""
    found = {
        difference.place.file
        for difference in differences(sides.original, sides.local)
        if route_of(difference.place.file) is not Route.KPTFILE
        or difference.place.path[:1] != STATUS  # what tools note there is nobody's change
    }
    if _is_kptfile_unchanged(sides):
        found.discard(KPTFILE)
    return sorted(found)


def _replace(sides: Sides[Tree], paths: Iterable[str]) -> PackageMerge:
    """Upstream's version of every path in place of the local one, as far as it is another one.

    What a fetch wrote into a file makes it no other one.
    """
    deletions: list[FileChange] = []
    writes: list[FileChange] = []
    decisions: list[Decision] = []
    stats = Stats()
    sources = sides.map(lambda tree: Source(tree, stats))
    for path in sorted(paths):
        entry = sides.upstream.entries.get(path)
        if entry is not None and entry.kind is FileKind.SUBMODULE:
            decisions.append(submodule_note(path))
            continue
        states = _states(sides, path)
        is_as_fetched = states.local is not None and is_file_unchanged(path, sources)
        if states.local == states.upstream or (
            is_as_fetched and states.original == states.upstream
        ):
            continue
        change = FileChange(path, states.local, states.upstream)
        (deletions if states.upstream is None else writes).append(change)
        is_lost = states.local is not None and not is_as_fetched
        is_new = states.original != states.upstream
        if is_lost or (states.local is None and states.original is not None):
            verdict = judge(contested(Rule.STRATEGY, "upstream"), Policy(), _case(path, states))
            decisions.append(verdict.decision(note=_LOST))
        elif is_new:
            is_applied = Outcome(Kind.APPLIED, Rule.STRATEGY, "upstream")
            decisions.append(judge(is_applied, Policy(), _case(path, states)).decision())
    return PackageMerge(deletions + writes, decisions + outside_links(writes), stats)


def _kptfile_stays(sides: Sides[Tree]) -> list[Decision]:
    states = _states(sides, KPTFILE)
    if states.original == states.upstream:
        return []
    note = "the root Kptfile stays as it is with this strategy, but for ref and lock"
    outcome = contested(Rule.STRATEGY, "upstream")
    restriction = Restriction(Allowed.NOTHING, Rule.STRATEGY)
    return [judge(outcome, Policy(), _case(KPTFILE, states), restriction).decision(note=note)]


def _states(sides: Sides[Tree], path: str) -> Sides[FileState | None]:
    def state(tree: Tree) -> FileState | None:
        entry = tree.entries.get(path)
        if entry is None or entry.kind is FileKind.SUBMODULE:
            return None
        return state_in(tree, path)

    return sides.map(state)


def _case(path: str, states: Sides[FileState | None]) -> Case:
    def value(state: FileState | None) -> MaybeValue:
        return MISSING if state is None else fingerprint(state.content)

    return Case(Place(path), subject=Subject.FILE, values=states.map(value))


def _is_kptfile_unchanged(sides: Sides[Tree]) -> bool:
    """Is the root Kptfile the original one, but for what is the package's own?

    Where upstream has none, a fetch makes one.
    """
    local = kptfile_in(sides.local)
    if local is None:
        return False
    created = set_tracking(read_kptfile(NEW_KPTFILE), local.tracking)
    fetched = kptfile_in(sides.original) or read_kptfile(created)
    return local.shared_data == fetched.shared_data
