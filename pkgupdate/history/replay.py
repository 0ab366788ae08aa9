"""Carrying local commits of a package over to another package that follows the same upstream.

The difference of a commit is a three-way merge with its parent as the original: a cherry-pick by
structure, with the report of an update.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.errors import PackageError
from pkgupdate.git.merge_state import GitTree, commit_tree
from pkgupdate.git.process import Git, top_level
from pkgupdate.journal.state import place_in_repository
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, UpstreamSection, address_of, kptfile_of, source_of
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.sources import ancestors
from pkgupdate.package.load.subpackages import kptfile_dirs, kptfile_in
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.refusals import check_clean, check_package
from pkgupdate.planning.trees import Workspace
from pkgupdate.printable import printable

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision
    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.package.changes import FileChange
    from pkgupdate.planning.update_options import UpdateOptions


@dataclass(slots=True)
class Replay:
    """What replaying does to a package; `changes` as a whole, `decisions` of all commits."""

    changes: list[FileChange] = field(default_factory=list)
    decisions: list[Decision] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    warnings: list[MergeWarning] = field(default_factory=list, kw_only=True)


def replay_commits(commits: Sequence[str], onto: Path, options: UpdateOptions) -> Replay:
    """Work out what these commits, in this order, change in the package at `onto`.

    commits: of the repository around the working directory, also as `A..B`; each, or one of such a
    range, has to change a package that follows the same directory of the same upstream.

    Raises PackageError `commit-unknown`, `commit-unrelated`, and what `check_package` and
    `check_clean` raise.
    """
    check_package(onto)
    checkout = Checkout(onto)
    check_clean(checkout, allow_dirty=options.allow_dirty)
    git = Git(top_level())
    target = kptfile_of(onto)
    default_plan_path = place_in_repository(onto) if top_level(onto) == top_level() else None
    workspace = Workspace(checkout.files)
    result = Replay()
    for name in commits:
        found = len(result.notes)
        for commit, parent, subject in _commits(git, name):
            before, after = commit_tree(git, parent), commit_tree(git, commit)
            for fork in _changed_packages(before, after):
                if fork == default_plan_path or not _is_fork(after, fork, target):
                    continue
                sides: Sides[Tree] = Sides(
                    before.below(fork), after.below(fork), workspace.tree("")
                )
                merge = merge_trees(
                    checkout.as_stored("", sides),
                    policy=options.policy,
                    schema_entries=options.schema_entries,
                )
                workspace.take("", merge.changes)
                result.decisions += merge.decisions
                result.warnings += merge.warnings
                result.notes.append(printable(f"{commit[:7]} {subject}, from {fork or 'the top'}"))
        if len(result.notes) == found:
            raise PackageError(
                "commit-unrelated",
                f"commit {printable(name)} changes no package that follows the same upstream",
                why=f"{onto} follows {printable(address_of(target.require_upstream()))}",
                hint="name a commit that changed another copy of this package",
            )
    result.changes = checkout.on_disk(workspace.changes())
    return result


def _commits(git: Git, name: str) -> Iterator[tuple[str, str, str]]:
    """The commit of this name, or those of a range, the oldest first, of merged branches the merge.

    Of each its id, that of its first parent (empty for the first commit), and its subject.
    """
    which = ("--no-walk=unsorted", "--first-parent", "--reverse", "--format=%H%x00%P%x00%s")
    found = git.run("log", *which, "--end-of-options", name, "--")
    if found.status:
        raise PackageError(
            "commit-unknown",
            f"there is no commit {printable(name)} in this repository",
            why=found.reason,
            hint="run this inside of the repository that has the commit",
        )
    for line in found.text.split("\n") if found.text else ():
        commit, parents, subject = line.split("\0", 2)
        yield commit, parents.partition(" ")[0], subject


def _changed_packages(before: GitTree, after: GitTree) -> Iterable[str]:
    """The folders of the packages that differ, each file counted for the nearest one around it
    that follows an upstream."""
    paths = before.entries.keys() | after.entries.keys()
    changed = {path for path in paths if before.entries.get(path) != after.entries.get(path)}
    packages = {"" for path in after.entries if path == KPTFILE} | kptfile_dirs(after.entries)
    found: dict[str, None] = {}
    for path in sorted(changed):
        for directory in (*ancestors(path), ""):
            if directory in packages and _upstream(after, directory):
                found[directory] = None
                break
    return found


def _upstream(tree: GitTree, directory: str) -> UpstreamSection | None:
    """What the package in a directory follows."""
    kptfile = kptfile_in(tree, directory)
    return kptfile.upstream if kptfile else None


def _is_fork(tree: GitTree, directory: str, target: Kptfile) -> bool:
    upstream = _upstream(tree, directory)
    return upstream is not None and source_of(upstream) == source_of(target.require_upstream())
