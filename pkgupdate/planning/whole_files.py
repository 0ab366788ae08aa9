"""The whole-file strategies: fast-forward, force-delete-replace and copy-merge.

Every overwritten local change is reported under the rule `strategy`.
"""

from collections.abc import Iterable, Iterator, Set
from contextlib import suppress
from typing import Final

from pkgupdate.document.merge_comment import MERGE_MARK
from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.errors import PackageError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.kptfile import STATUS, initial_kptfile_content, read_kptfile
from pkgupdate.kptfile.rewrite import set_tracking, without_render_status
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import (
    UNRESTRICTED,
    Case,
    pick_winner,
    restriction_at,
)
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome, forced_collision
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.package.changes import FileChange, PackageMerge, Stats
from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.load.links import report_outside_links, submodule_note
from pkgupdate.package.load.list_targets import names_with_items
from pkgupdate.package.load.normalize import is_file_unchanged
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.sources import (
    FilteredTree,
    PackageVersion,
    ancestors,
    files_by_directory,
    path_in,
)
from pkgupdate.package.model.subpackages import find_kptfile, package_dirs, without_directories
from pkgupdate.package.package_merge import check_result
from pkgupdate.package.tree import (
    EMPTY_TREE,
    FileKind,
    FileState,
    Tree,
    fingerprint,
    read_file_state,
)
from pkgupdate.planning.refusals import format_path_list
from pkgupdate.planning.resource_merge import MergeSettings, resource_merge
from pkgupdate.planning.trees import Workspace, changed_tree
from pkgupdate.settings.policy_file import is_policy_file

_OVERWRITTEN: Final = "the strategy overwrites the local change with upstream's version"


def fast_forward(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    """Apply upstream's changes if there are no local changes.

    Local formatting is kept. Merge comments and the Kptfile's name, `upstream` and `upstreamLock`
    do not count as changes. Neither do edits in independent subpackages, which are kept. Raises
    PackageError `local-changes`, listing the files.
    """
    subpackages = [d for d, independent in package_dirs(sides.local).items() if independent]
    differing = local_changes(sides.map(lambda tree: without_directories(tree, subpackages)))
    if differing:
        raise PackageError(
            "local-changes",
            "the package was changed locally, so it cannot be fast-forwarded",
            why=format_path_list(differing),
            hint="revert the changes, or update with --strategy resource-merge",
        )
    merge = resource_merge(sides, settings._replace(around=None))
    if merge.changes:
        merge.changes = _with_render_status_cleared(sides.local, merge.changes, subpackages)
    return merge


def _with_render_status_cleared(
    local: Tree, changes: list[FileChange], independent: list[str]
) -> list[FileChange]:
    """Add the removal of each render status, which describes the previous version, as kpt does."""
    workspace = Workspace(local)
    workspace.add_changes("", changes)
    own = without_directories(workspace.tree(""), independent)
    for path in [*filter(is_kptfile, own.entries)]:
        if own.entries[path].kind.is_file and b"status" in (content := own.read(path)):
            with suppress(PackageError):  # a broken Kptfile is reported by the merge
                workspace.rewrite_file(path, without_render_status(read_kptfile(content, path)))
    return workspace.changes()


def force_delete_replace(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    """Replace all files with upstream's, except local policy files. The root Kptfile is merged."""
    policies = {path for path in sides.local.entries if is_policy_file(path)}
    paths = {*sides.upstream.entries, *(sides.local.entries.keys() - policies)}
    return _replace_except_kptfiles(sides, paths, settings)


def copy_merge(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    """Copy upstream's files over the local ones, and delete what upstream deleted.

    The root Kptfile is merged.
    """
    paths = {*sides.upstream.entries, *sides.original.entries}
    return _replace_except_kptfiles(sides, paths, settings)


def _kptfile_only_subpackages(sides: Sides[Tree]) -> list[str]:
    """Return the independent subpackages for which upstream has only a Kptfile.

    Their other files come from their own upstream, so they are not local additions.
    """
    independent = [d for d, follows in package_dirs(sides.local).items() if follows]
    contents = files_by_directory(independent, sides.upstream.entries)
    return [d for d in independent if contents[d] == {f"{d}/{KPTFILE}"}]


def _replace_except_kptfiles(
    sides: Sides[Tree], paths: set[str], settings: MergeSettings
) -> PackageMerge:
    """Replace files, but merge the root Kptfile and those of `_kptfile_only_subpackages`.

    In a file that the policy restricts, only the unrestricted parts are replaced.
    """
    packages = [*_kptfile_only_subpackages(sides), ""]
    kptfiles = {path_in(directory, KPTFILE) for directory in packages}
    left_out = frozenset(packages)
    wanted = {path for path in paths - kptfiles if left_out.isdisjoint(ancestors(path))}
    restricted = set(_files_under_protect_or_scope(sides.local, wanted, settings.policy))
    merge = _replace_with_upstream(sides, wanted - restricted, settings)
    if restricted:
        parts = _replace_unrestricted_parts(sides, restricted, settings)
        merge = PackageMerge(
            merge.changes + parts.changes, merge.decisions + parts.decisions, merge.stats
        )
    kptfile = resource_merge(
        sides.map(lambda tree: FilteredTree(tree, kptfiles.__contains__)), settings
    )
    merge = PackageMerge(
        merge.changes + kptfile.changes, kptfile.decisions + merge.decisions, kptfile.stats
    )
    merge.warnings = check_result(sides, changed_tree(sides.local, merge.changes), settings.policy)
    return merge


def _files_under_protect_or_scope(
    local: Tree, paths: Iterable[str], policy: Policy
) -> Iterator[str]:
    """Yield the files that `protect` or `scope` restricts."""
    if not (policy.protected or policy.scope):
        return
    source = PackageVersion(local, Stats())
    for path in paths:
        is_resources = path in local.entries and file_type(path) is not Route.PLAIN
        resources = file_documents(source, path) if is_resources else ()
        names = {""}.union(*map(names_with_items, resources))
        if any(restriction_at(policy, Place(path, name), ()) is not UNRESTRICTED for name in names):
            yield path


def _replace_unrestricted_parts(
    sides: Sides[Tree], paths: Set[str], settings: MergeSettings
) -> PackageMerge:
    """Replace the unrestricted parts of files by merging with local as the base."""
    sources = sides.map(lambda tree: PackageVersion(tree, Stats()))
    as_fetched = Sides(sides.local, sides.upstream, sides.local)
    merge = resource_merge(
        as_fetched.map(lambda tree: FilteredTree(tree, paths.__contains__)), settings
    )
    edited = {path for path in paths if not is_file_unchanged(path, sources)}
    merge.decisions = [
        d._replace(kind=Kind.COLLISION, rule=Rule.STRATEGY, note=_OVERWRITTEN)
        if d.kind is Kind.APPLIED and d.file in edited
        else d
        for d in merge.decisions
    ]
    return merge


def local_changes(sides: Sides[Tree]) -> list[str]:
    """Return the locally changed files, ignoring metadata written by a fetch or update."""
    found = {
        difference.place.file
        for difference in diff_trees(sides.original, sides.local)
        if file_type(difference.place.file) is not Route.KPTFILE
        or difference.place.path[:1] != STATUS  # written by tools, not users
    }
    if _is_kptfile_unchanged(sides):
        found.discard(KPTFILE)
    return sorted(found)


def _replace_with_upstream(
    sides: Sides[Tree], paths: Iterable[str], settings: MergeSettings
) -> PackageMerge:
    """Replace the files that differ from upstream's, ignoring metadata written by a fetch."""
    deletions: list[FileChange] = []
    writes: list[FileChange] = []
    decisions: list[Decision] = []
    stats = Stats()
    sources = sides.map(lambda tree: PackageVersion(tree, stats))
    for path in sorted(paths):
        entry = sides.upstream.entries.get(path)
        if entry is not None and entry.kind is FileKind.SUBMODULE:
            decisions.append(submodule_note(path))
            continue
        states = _file_states(sides, path)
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
            verdict = pick_winner(
                forced_collision(Rule.STRATEGY, "upstream"),
                Policy(),
                _whole_file_case(path, states),
            )
            decisions.append(verdict.decision(note=_OVERWRITTEN))
        elif is_new:
            is_applied = Outcome(Kind.APPLIED, Rule.STRATEGY, "upstream")
            decisions.append(
                pick_winner(is_applied, Policy(), _whole_file_case(path, states)).decision()
            )
    if settings.merge_comments:
        writes = _with_merge_comments(writes, sides.upstream, settings)
    return PackageMerge(deletions + writes, decisions + report_outside_links(writes), stats)


def _with_merge_comments(
    writes: list[FileChange], upstream: Tree, settings: MergeSettings
) -> list[FileChange]:
    """Write upstream's resources as `get` does, so that a later rename keeps their match.

    As in a resource merge, an adopted file that has no merge comments gets none.
    """
    resources = (change for change in writes if file_type(change.path) is Route.RESOURCES)
    paths = {c.path for c in resources if not c.before or MERGE_MARK.encode() in c.before.content}
    if not paths:
        return writes
    written = FilteredTree(upstream, paths.__contains__)
    first_fetch: Sides[Tree] = Sides(EMPTY_TREE, written, EMPTY_TREE)
    without_checks = Policy(warning_rules=rules_enabling_only())
    merge = resource_merge(first_fetch, settings._replace(policy=without_checks, around=None))
    fetched = {change.path: change.after for change in merge.changes}
    commented = (change._replace(after=fetched.get(change.path, change.after)) for change in writes)
    return [change for change in commented if change.after != change.before]


def _file_states(sides: Sides[Tree], path: str) -> Sides[FileState | None]:
    def file_state(tree: Tree) -> FileState | None:
        entry = tree.entries.get(path)
        if entry is None or entry.kind is FileKind.SUBMODULE:
            return None
        return read_file_state(tree, path)

    return sides.map(file_state)


def _whole_file_case(path: str, states: Sides[FileState | None]) -> Case:
    def state_fingerprint(state: FileState | None) -> MaybeValue:
        return MISSING if state is None else fingerprint(state.content)

    return Case(Place(path), subject=Subject.FILE, values=states.map(state_fingerprint))


def _is_kptfile_unchanged(sides: Sides[Tree]) -> bool:
    """Return whether the root Kptfile equals the original, except for per-copy fields.

    If upstream has no Kptfile, the original is the default that a fetch creates.
    """
    local = find_kptfile(sides.local)
    if local is None:
        return False
    created = set_tracking(read_kptfile(initial_kptfile_content(local)), local.tracking)
    fetched = find_kptfile(sides.original) or read_kptfile(created)
    return local.data_without_own_fields == fetched.data_without_own_fields
