"""Find the resources that one branch deleted, and that came back because the other moved them.

    file        base    one branch    the other    Git's result
    all.yaml    a, x    a             a            a: both made the same change
    x.yaml      -       -             x            x: only one branch added the file

Git runs no driver for either file, so only a comparison of the entire package shows the loss.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Set
from contextlib import suppress
from dataclasses import dataclass
from typing import NamedTuple

from pkgupdate.git.driver.branch_merge import NotStructural, TwoWays, merge_file
from pkgupdate.git.driver.locked_versions import both_branches_updated
from pkgupdate.git.hooks.findings import Code, PackageProblem
from pkgupdate.git.repository.git_state import index_stages
from pkgupdate.git.repository.merge_commits import Replay
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import GitTree, differing_paths, tree_of_commit
from pkgupdate.git.resolve.file_replay import is_contained_in_head
from pkgupdate.git.resolve.repairs import Copy, copies_by_resource, replace_documents
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.util.package_site import site_among


class UndoneDeletion(NamedTuple):
    """A resource of the result.

    texts: the resource before the move, and in each reading. Both readings lack it, unless it was
        also edited, is protected, or Git has committed it; then they differ, and the user is asked.
    """

    copy: Copy
    resource: str
    texts: Sides[str]

    @property
    def finding(self) -> PackageProblem:
        """What a hook reports."""
        text = f"{self.resource}: one branch deleted it, but the other moved it here"
        return PackageProblem(Code.LEFTOVER, self.copy.file, 0, text, resource=self.resource)


def with_deletions(
    files: Tree, deletions: Iterable[UndoneDeletion], side: str
) -> dict[str, FileState | None]:
    """Return the changed files, with one of the `texts` in place of each resource."""
    replacements: dict[str, dict[int, str | None]] = defaultdict(dict)
    for copy, _, texts in deletions:
        replacements[copy.file][copy.number] = getattr(texts, side) or None
    return replace_documents(files, replacements)


def with_originals(base: Tree, deletions: Iterable[UndoneDeletion]) -> dict[str, FileState | None]:
    """Return the changed files of a merge base that has the move, as after an earlier pick."""
    in_base = (
        deletion._replace(copy=copy)
        for deletion in deletions
        for copy in copies_by_resource(base, [deletion.copy.file])[deletion.resource]
    )
    return with_deletions(base, in_base, "original")


@dataclass(frozen=True, slots=True)
class DeletionSearch:
    """The search in one package. inner: the folders of its subpackages."""

    git: Git
    state: MergeState
    package: str
    inner: Set[str]
    policy: Policy

    def undone_in(self, result: GitTree) -> Iterator[UndoneDeletion]:
        """Yield the undone deletions that the user has not decided. One may come twice."""
        sides = self.state.sides_of(self.package)
        # After two updates, the deletion may be that of the version that lost.
        if sides and not self._has_two_updates(sides):
            yield from self._undone(sides, result, asks=self.state.commits.is_committed)
        for replay, sides in self.state.replays.items():
            for deletion in self._undone(sides, result, asks=not replay.is_stash):
                resource = deletion.resource
                if self._was_deletion_left_out(resource, replay):
                    continue
                if any(self._was_decided(resource, *stop) for stop in replay.stops):
                    continue
                if self._has_two_updates(sides) and self._was_deleted_by_update(resource, replay):
                    continue
                yield deletion

    def _has_two_updates(self, sides: Sides[GitTree]) -> bool:
        return both_branches_updated(sides.map(self._files).map(find_kptfile))

    def _was_deletion_left_out(self, resource: str, replay: Replay) -> bool:
        """Return whether a commit that deletes the resource was dropped or skipped."""
        return any(
            commit in replay.dropped or not is_contained_in_head(self.git, commit)
            for commit in {*replay.dropped, *replay.without_successor}
            if self._deletes(commit, resource)
        )

    def _was_deleted_by_update(self, resource: str, replay: Replay) -> bool:
        """The pick of the earlier update is often empty and dropped, so it is not among `stops`."""
        kptfile = site_among(self.package, self.state.index.entries).path(KPTFILE)
        commits = (replay.theirs, replay.ours, f"^{replay.base}")
        updates = self.git.run("--literal-pathspecs", "rev-list", *commits, "--", kptfile)
        return any(self._deletes(commit, resource) for commit in updates.text.split())

    def _undone(
        self, sides: Sides[GitTree], result: GitTree, *, asks: bool
    ) -> Iterator[UndoneDeletion]:
        base, theirs, ours = sides
        if not (originals := self._removed_from_same_file(sides)):
            return
        in_theirs, in_ours, in_result = (self._added(base, tree) for tree in (theirs, ours, result))
        for resource, original in originals.items():
            is_moved_by_both = in_theirs[resource] and in_ours[resource]
            if is_moved_by_both or len(in_result[resource]) != 1:
                continue
            [copy] = in_result[resource]
            texts = Sides(original.text, "", copy.text)
            if not in_ours[resource]:  # a stash lacks it too, if its new file was untracked
                texts = Sides(original.text, copy.text, "")
            with suppress(NotStructural):
                merged = merge_file(texts, copy.file, policy=self.policy)
                if asks:
                    merged = TwoWays(texts.upstream, texts.local)
                if not self._was_answered(copy, merged):
                    readings = texts._replace(upstream=merged.upstream, local=merged.local)
                    yield UndoneDeletion(copy, resource, readings)

    def _removed_from_same_file(self, sides: Sides[GitTree]) -> dict[str, Copy]:
        base, theirs, ours = sides
        names = self._changed_files(base, theirs) & self._changed_files(base, ours)
        originals, *branches = (copies_by_resource(self._files(tree), names) for tree in sides)
        return {
            resource: original
            for resource, copies in originals.items()
            for original in copies
            if all(copy.file != original.file for side in branches for copy in side[resource])
        }

    def _added(self, base: GitTree, tree: GitTree) -> dict[str, list[Copy]]:
        """Return each resource's copies in the files that did not have it in the base."""
        names = self._changed_files(base, tree)
        before, after = (copies_by_resource(self._files(side), names) for side in (base, tree))
        for resource, originals in before.items():
            files = {original.file for original in originals}
            after[resource] = [copy for copy in after[resource] if copy.file not in files]
        return after

    def _was_answered(self, copy: Copy, merged: TwoWays) -> bool:
        """Return whether the user resolved a conflict that may have been about this resource."""
        path = site_among(self.package, self.state.index.entries).path(copy.file)
        if not (stages := index_stages(self.git, "--resolve-undo").get(path)):
            return False
        was_about_entire_file = not {2, 3} <= stages.keys()
        return was_about_entire_file or not merged.is_clean

    def _was_decided(self, resource: str, commit: str, original: str | None) -> bool:
        """Return whether a pick that stopped brought the resource back, or had deleted it."""
        if self._has(commit, resource) and not self._has(f"{commit}^", resource):
            return True
        return original is not None and self._deletes(original, resource)

    def _deletes(self, commit: str, resource: str) -> bool:
        return self._has(f"{commit}^", resource) and not self._has(commit, resource)

    def _has(self, commit: str, resource: str) -> bool:
        files = self._files(tree_of_commit(self.git, commit))
        return resource in copies_by_resource(files, files.entries)

    def _changed_files(self, before: GitTree, after: GitTree) -> set[str]:
        return differing_paths(before.subtree(self.package), after.subtree(self.package))

    def _files(self, tree: GitTree) -> Tree:
        return tree.own_files(self.package, self.inner)
