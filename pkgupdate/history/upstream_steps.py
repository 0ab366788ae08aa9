"""Find the upstream commits between two versions of a package. Each is an ordinary update."""

from collections.abc import Iterator, Sequence
from enum import StrEnum
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.functions.invocation import trailer_values
from pkgupdate.kptfile.kptfile import GIT_FILES, Kptfile
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.planning.trees import CommitTree, changed_tree
from pkgupdate.planning.upstream_directory import located_kptfile, path_in_locked_commit
from pkgupdate.upstream.address import check_ref, normalize_directory
from pkgupdate.upstream.refs import Refs, fetched_tag, package_versions
from pkgupdate.upstream.versions import Version, compare_versions, parse_version

if TYPE_CHECKING:
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.update_options import UpdateRequest
    from pkgupdate.upstream.commits import Commit
    from pkgupdate.upstream.refs import Fetched, ResolvedRef
    from pkgupdate.upstream.repository import Upstream


class Pace(StrEnum):
    """Which commits become steps."""

    CHANGES = "true"
    """First-parent commits that touch the package."""
    TAGS = "tags"
    """Released versions."""
    ALL = "all"
    """All commits that touch the package, including those of merged branches."""


class UpstreamStep(NamedTuple):
    """One upstream commit to merge.

    ref: its tag, the followed branch, or the commit ID.
    is_branch: `ref` is a branch that once pointed to this commit.
    base: the merge base, if it is not the previous step.
    replay_obstacle: why the functions that the step records must not be replayed.
    release: in a walk by tags, the tag that names the step and its commit.
    """

    commit: Commit
    ref: str
    is_branch: bool = False
    base: str = ""
    replay_obstacle: str = ""
    release: str = ""


class UpstreamRoute(NamedTuple):
    """The steps from the commit `start` to the target, oldest first. There is at least one."""

    start: str
    target: ResolvedRef
    steps: Sequence[UpstreamStep]
    directory: str = "/"

    def remaining_after_commit(self, commit: str) -> UpstreamRoute:
        """Return the remaining route for a package locked at this commit."""
        ids = [step.commit.commit for step in self.steps[:-1]]
        done = ids.index(commit) + 1 if commit in ids else 0
        return self._replace(steps=self.steps[-1 if commit == self.target.commit else done :])

    def step_request(self, step: UpstreamStep, request: UpdateRequest, base: str) -> UpdateRequest:
        """Derive one step's request. `base` defaults to the package's lock."""
        request = request._replace(original=base or request.original)
        if step is self.steps[-1]:
            return request._replace(resolved=self.target)
        if not step.is_branch:
            return request._replace(ref=step.ref, resolved=None)
        earlier = self.target._replace(commit=step.commit.commit)
        then = {self.target.commit: earlier.commit}
        return request._replace(ref=step.ref, resolved=earlier, in_place_of=then)


def find_upstream_steps(
    kptfile: Kptfile,
    start: str | None,
    target: str | None,
    pace: Pace,
    repositories: Repositories,
    *,
    prereleases: bool,
    resolved: ResolvedRef | None = None,
) -> UpstreamRoute:
    """Find the steps between two upstream refs, and fetch them together.

    `start` defaults to the lock and `target` to the Kptfile's ref. Raises PackageError
    `upstream-missing` or `lock-missing`, and the errors of `Upstream.resolve`.
    resolved: the target, if it is already resolved.
    """
    kptfile = located_kptfile(kptfile, repositories.open)
    follows, lock = kptfile.require_upstream(), kptfile.require_lock()
    directory = normalize_directory(follows.directory)
    upstream = repositories.open(follows.repo)
    upstream.require_history()
    wanted = check_ref(follows.ref if target is None else target)
    resolved = resolved or upstream.resolve(
        wanted, directory, fetched=lock, prereleases=prereleases
    )
    fetched: Fetched = lock
    if start is not None:
        fetched = upstream.resolve(check_ref(start), directory, prereleases=prereleases)
    commits = upstream.history(
        fetched.commit, resolved.commit, directory, first_parents=pace is not Pace.ALL
    )[::-1]
    if start is None and kptfile.source_type != GIT_FILES:
        path_in_locked_commit(upstream, lock, resolved.commit)  # a wrong path has no steps
    fork = upstream.merge_base(fetched.commit, resolved.commit) if pace is Pace.ALL else ""
    if fork and not _is_package_identical(upstream, fetched.commit, fork, directory):
        commits[:0] = upstream.commits_by_id([fork])  # reverts the release branch's own changes
    refs = (
        upstream.refs()
        if not repositories.run.offline or resolved.kind != "commit"
        else Refs({}, {}, {})
    )
    if pace is Pace.TAGS:
        tags = list(_versions_between(upstream, refs, directory, fetched, resolved, prereleases))
        upstream.cache_history(refs.tags[tag] for tag in tags)  # some may be on other branches
        commits = upstream.commits_by_id([refs.tags[tag] for tag in tags])
        names = dict(zip((commit.commit for commit in commits), tags, strict=True))
    else:
        names = {
            refs.tags[v.tag]: v.tag
            for v in _versions_in_tag_family(upstream, refs, directory, fetched)
        }
    is_at_end = bool(commits) and _is_package_identical(
        upstream, commits[-1].commit, resolved.commit, directory
    )
    if not is_at_end:
        commits += upstream.commits_by_id([resolved.commit])
    is_branch = resolved.kind == "branch"
    steps = [
        UpstreamStep(commit, names[commit.commit])
        if commit.commit in names and not is_branch
        else UpstreamStep(commit, resolved.ref if is_branch else commit.commit, is_branch)
        for commit in commits
    ]
    steps[-1] = UpstreamStep(steps[-1].commit, resolved.ref, is_branch)
    if pace is Pace.TAGS:
        if resolved.kind == "tag":
            names[steps[-1].commit.commit] = resolved.ref
        steps = [step._replace(release=names.get(step.commit.commit, "")) for step in steps]
    ids = [step.commit.commit for step in steps]
    if pace is Pace.ALL and fork:
        parents = upstream.parents(ids)
        bases = {
            commit: commit
            if _is_clean_merge(upstream, commit, parent_ids, directory)
            else parent_ids[0]
            for commit, parent_ids in parents.items()
        }
        upstream.cache_commits(bases.values(), directory)
        first = _commit_if_has_package(upstream, bases.get(ids[0]), directory)
        if ids[0] == fork or (
            first and _is_package_identical(upstream, first, fetched.commit, directory)
        ):
            bases.pop(ids[0], None)  # equivalent to the lock
        steps = [
            step._replace(
                base=_commit_if_has_package(upstream, bases.get(step.commit.commit), directory)
            )
            for step in steps
        ]
    upstream.cache_commits([*ids, resolved.commit], directory)
    found = UpstreamRoute(fetched.commit, resolved, steps, directory)
    return found._replace(steps=list(_mark_unreplayable_steps(upstream, found)))


def _mark_unreplayable_steps(upstream: Upstream, found: UpstreamRoute) -> Iterator[UpstreamStep]:
    """Mark the steps whose own trailers do not describe the change that they merge."""

    def commits_with_trailers(old: str, new: str) -> set[str]:
        commits = upstream.history(old, new, found.directory)
        return {commit.commit for commit in commits if trailer_values(commit.body)}

    ahead = commits_with_trailers(found.start, found.target.commit)
    folded = ahead - {step.commit.commit for step in found.steps}
    previous = found.start
    for step in found.steps:
        commit, obstacle = step.commit.commit, ""
        if folded and folded & commits_with_trailers(previous, commit):
            obstacle = "a function is recorded in a commit within this step; use --walk=all"
        elif commit not in ahead and trailer_values(step.commit.body):
            obstacle = "the commit is not a new change to the package"
        yield step._replace(replay_obstacle=obstacle)
        previous = commit


def _is_clean_merge(
    upstream: Upstream, commit: str, parents: Sequence[str], directory: str
) -> bool:
    """Return whether a commit is a clean merge of two branches with no changes of its own."""
    if len(parents) != 2 or not (fork := upstream.merge_base(*parents)):
        return False
    upstream.cache_commits([fork, *parents, commit], directory)

    def commit_tree(name: str) -> Tree:
        return CommitTree(upstream, name, directory)

    sides = Sides(fork, parents[1], parents[0]).map(commit_tree)
    try:
        merge = merge_trees(sides, policy=Policy())
        if any(decision.kind is Kind.COLLISION for decision in merge.decisions):
            return False
        return dict(changed_tree(sides.local, merge.changes).entries) == dict(
            commit_tree(commit).entries
        )
    except PkgUpdateError:  # some of the commits lack the package
        return False


def _commit_if_has_package(upstream: Upstream, commit: str | None, directory: str) -> str:
    """Return the commit if it contains the package, or else an empty string.

    A branch commit needs its parent as the merge base. With the previous step as the base, it would
    revert concurrent changes.
    """
    try:
        return commit if commit and upstream.tree(commit, directory) else ""
    except UpstreamError:
        return ""


def _is_package_identical(upstream: Upstream, one: str, other: str, directory: str) -> bool:
    """Return whether the package is identical at both commits."""
    if one == other:
        return True
    upstream.cache_commits([one, other], directory)
    if not (upstream.content_id(one, directory) and upstream.content_id(other, directory)):
        return False  # the package was moved
    return upstream.tree(one, directory) == upstream.tree(other, directory)


def _versions_in_tag_family(
    upstream: Upstream, refs: Refs, directory: str, fetched: Fetched
) -> list[Version]:
    tag = fetched_tag(refs, directory, fetched)
    family_tag = tag if parse_version(tag) else upstream.family_tag(directory, fetched)
    return package_versions(refs, directory, family_tag)


def _versions_between(
    upstream: Upstream,
    refs: Refs,
    directory: str,
    fetched: Fetched,
    target: ResolvedRef,
    prereleases: bool,
) -> Iterator[str]:
    """Yield the version tags after the lock, up to the target.

    If either end is not a version, use commit ancestry instead of version order.
    """
    versions = _versions_in_tag_family(upstream, refs, directory, fetched)
    named = {version.tag: version for version in versions}
    first = named.get(fetched.ref.removeprefix("refs/tags/"))
    last = named.get(target.ref.removeprefix("refs/tags/"))
    if first is None or last is None:
        # Not `history`, which leaves out the merge commits that releases are often tagged on.
        start = upstream.locked_commit(fetched.commit)
        upstream.cache_history([start, target.commit])
        ids = set(upstream.run_query("rev-list", f"{start}..{target.commit}").split())
    for version in versions:
        if version.is_prerelease and not prereleases and version != last:
            continue
        if first and last:
            is_between = (
                compare_versions(first, version) < 0 and compare_versions(version, last) <= 0
            )
        else:
            is_between = refs.tags[version.tag] in ids
        if is_between:
            yield version.tag
