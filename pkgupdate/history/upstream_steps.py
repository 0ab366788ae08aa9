"""Which commits of upstream lie between two versions of a package, and the merge of one of them.

That merge is an ordinary update: to the package as it was at that commit.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import StrEnum
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.planning.trees import CommitTree, changed_tree
from pkgupdate.upstream.address import check_ref, normal_directory
from pkgupdate.upstream.refs import Refs, fetched_tag, package_versions
from pkgupdate.upstream.versions import Version, compare, parse_version

if TYPE_CHECKING:
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.update_options import UpdateOptions
    from pkgupdate.upstream.commits import Commit
    from pkgupdate.upstream.refs import Fetched, Resolved
    from pkgupdate.upstream.repository import Upstream


class Pace(StrEnum):
    """Which commits are steps."""

    CHANGES = "true"
    """Those that touch the package, and of merged branches only the merges."""
    TAGS = "tags"
    """Released versions."""
    ALL = "all"
    """Those that touch the package, of merged branches, too."""


class UpstreamStep(NamedTuple):
    """One commit of upstream.

    ref: what names it: a tag, the branch that is followed, or the commit itself.
    is_branch: `ref` is the branch, which was at this commit once.
    base: the commit before it, where that is not the step before; empty where it is.
    """

    commit: Commit
    ref: str
    is_branch: bool = False
    base: str = ""


class Route(NamedTuple):
    """The way of a package to a version of upstream.

    start: the commit that it begins at. steps: the oldest first, never none.
    """

    start: str
    target: Resolved
    steps: Sequence[UpstreamStep]

    def after(self, commit: str) -> Route:
        """What is left of it for a package that is at this commit."""
        places = [step.commit.commit for step in self.steps[:-1]]
        done = places.index(commit) + 1 if commit in places else 0
        return self._replace(steps=self.steps[-1 if commit == self.target.commit else done :])

    def options_for(self, step: UpstreamStep, options: UpdateOptions, base: str) -> UpdateOptions:
        """The options of an update that is the merge of one step.

        options: those for the whole way. base: the commit that the package is at; empty takes its
        lock.
        """
        options = options._replace(original=base or options.original)
        if step is self.steps[-1]:
            return options._replace(resolved=self.target)
        if not step.is_branch:
            return options._replace(ref=step.ref, resolved=None)
        earlier = self.target._replace(commit=step.commit.commit)
        then = {self.target.commit: earlier.commit}
        return options._replace(ref=step.ref, resolved=earlier, in_place_of=then)


def route(
    kptfile: Kptfile,
    start: str | None,
    target: str | None,
    pace: Pace,
    repositories: Repositories,
    options: UpdateOptions,
) -> Route:
    """The way of a package from one ref of its upstream to another.

    start: None takes what was fetched. target: None takes the ref in the Kptfile. All that its
    steps need is fetched at once.

    Raises PackageError `upstream-missing`, `lock-missing`, and what `Upstream.resolve` raises.
    """
    follows, lock = kptfile.require_upstream(), kptfile.require_lock()
    directory = normal_directory(follows.directory)
    upstream = repositories.open(follows.repo)
    upstream.require_history()
    wanted = check_ref(follows.ref if target is None else target)
    resolved = options.resolved or upstream.resolve(
        wanted, directory, fetched=lock, prereleases=options.prereleases
    )
    fetched: Fetched = lock
    if start is not None:
        fetched = upstream.resolve(check_ref(start), directory, prereleases=options.prereleases)
    commits = upstream.history(
        fetched.commit, resolved.commit, directory, first_parents=pace is not Pace.ALL
    )[::-1]
    fork = upstream.merge_base(fetched.commit, resolved.commit) if pace is Pace.ALL else ""
    if fork and not _is_same(upstream, fetched.commit, fork, directory):
        commits[:0] = upstream.commits_named([fork])  # takes back what only that branch has
    refs = upstream.refs() if not options.offline or resolved.kind != "commit" else Refs({}, {}, {})
    if pace is Pace.TAGS:
        tags = list(_versions_between(upstream, refs, directory, fetched, resolved, options))
        upstream.ensure_history(refs.tags[tag] for tag in tags)  # some may be on other branches
        commits = upstream.commits_named([refs.tags[tag] for tag in tags])
        names = dict(zip((commit.commit for commit in commits), tags, strict=True))
    else:
        names = {refs.tags[v.tag]: v.tag for v in _versions(refs, directory, fetched)}
    is_at_end = bool(commits) and _is_same(upstream, commits[-1].commit, resolved.commit, directory)
    if not is_at_end:
        commits += upstream.commits_named([resolved.commit])
    is_branch = resolved.kind == "branch"
    steps = [
        UpstreamStep(commit, names[commit.commit])
        if commit.commit in names and not is_branch
        else UpstreamStep(commit, resolved.ref if is_branch else commit.commit, is_branch)
        for commit in commits
    ]
    steps[-1] = UpstreamStep(steps[-1].commit, resolved.ref, is_branch)
    places = [step.commit.commit for step in steps]
    if pace is Pace.ALL and fork:
        parents = upstream.parents(places)
        bases = {
            commit: commit if _only_joins(upstream, commit, above, directory) else above[0]
            for commit, above in parents.items()
        }
        upstream.ensure(bases.values(), directory)
        first = _with_package(upstream, bases.get(places[0]), directory)
        if places[0] == fork or (first and _is_same(upstream, first, fetched.commit, directory)):
            bases.pop(places[0], None)  # it is what the lock says anyway
        steps = [
            step._replace(base=_with_package(upstream, bases.get(step.commit.commit), directory))
            for step in steps
        ]
    upstream.ensure([*places, resolved.commit], directory)
    return Route(fetched.commit, resolved, steps)


def _only_joins(upstream: Upstream, commit: str, parents: Sequence[str], directory: str) -> bool:
    """Does a commit merge two branches, and bring nothing that theirs do not?"""
    if len(parents) != 2 or not (fork := upstream.merge_base(*parents)):
        return False
    upstream.ensure([fork, *parents, commit], directory)

    def tree(name: str) -> Tree:
        return CommitTree(upstream, name, directory)

    sides = Sides(fork, parents[1], parents[0]).map(tree)
    try:
        merge = merge_trees(sides, policy=Policy())
        if any(decision.kind is Kind.COLLISION for decision in merge.decisions):
            return False
        return dict(changed_tree(sides.local, merge.changes).entries) == dict(tree(commit).entries)
    except PkgUpdateError:  # the package is not in all of them
        return False


def _with_package(upstream: Upstream, commit: str | None, directory: str) -> str:
    """The commit, if the package is in it.

    Each commit of a merged branch is merged with the one before it as the original. With the step
    before it as the original, it would take back what others changed meanwhile.
    """
    try:
        return commit if commit and upstream.tree(commit, directory) else ""
    except UpstreamError:
        return ""


def _is_same(upstream: Upstream, one: str, other: str, directory: str) -> bool:
    """Is the package the same at both commits?"""
    if one == other:
        return True
    upstream.ensure([one, other], directory)
    return upstream.tree(one, directory) == upstream.tree(other, directory)


def _versions(refs: Refs, directory: str, fetched: Fetched) -> list[Version]:
    tag = fetched_tag(refs, directory, fetched)
    return package_versions(refs, directory, tag if parse_version(tag) else "")


def _versions_between(
    upstream: Upstream,
    refs: Refs,
    directory: str,
    fetched: Fetched,
    target: Resolved,
    options: UpdateOptions,
) -> Iterator[str]:
    """The released versions after what was fetched, up to the target.

    Where one of the two is no version, history tells what lies between them.
    """
    versions = _versions(refs, directory, fetched)
    named = {version.tag: version for version in versions}
    first = named.get(fetched.ref.removeprefix("refs/tags/"))
    last = named.get(target.ref.removeprefix("refs/tags/"))
    if first is None or last is None:
        between = upstream.history(fetched.commit, target.commit, "", first_parents=False)
        ids = {commit.commit for commit in between}
    for version in versions:
        if version.is_prerelease and not options.prereleases and version != last:
            continue
        if first and last:
            is_between = compare(first, version) < 0 and compare(version, last) <= 0
        else:
            is_between = refs.tags[version.tag] in ids
        if is_between:
            yield version.tag
