"""Detect paths that are a file on one side and a directory on the other."""

from collections import defaultdict
from collections.abc import Mapping, Set
from typing import NamedTuple

from pkgupdate.document.values import MISSING
from pkgupdate.errors import PackageError
from pkgupdate.merge.decisions import Decision, Place, Rule, Subject
from pkgupdate.merge.judge import Case, Verdict, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import forced_collision
from pkgupdate.package.load.resource_index import LocalFinder
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.model.sources import ancestors
from pkgupdate.package.tree import FileState


class PathClash(NamedTuple):
    """Local and added files that cannot coexist: one set is a file, the other lies below it."""

    path: str
    ours: frozenset[str]
    new: frozenset[str]

    def pick_winner(self, policy: Policy) -> Verdict:
        """Decide the clash. Local wins by default."""
        is_local_file = self.path in self.ours
        kinds = ("directory", "file") if is_local_file else ("file", "directory")
        case = Case(Place(min(self.ours)), subject=Subject.FILE, values=Sides(MISSING, *kinds))
        return pick_winner(forced_collision(Rule.EDIT_EDIT, "local"), policy, case)

    def describe_verdict(self, verdict: Verdict) -> str:
        """Describe which files the verdict removes or omits."""
        upstream, local = verdict.case.values[1:]
        is_taken = verdict.winner == "upstream"
        names = ", ".join(sorted(self.ours if is_taken else self.new))
        end = f"removed: {names}" if is_taken else f"left out: {names}"
        return f"local has a {local} where upstream has a {upstream}; {end}"


def find_path_clashes(present: Set[str], added: Set[str]) -> list[PathClash]:
    """Find clashes among the final paths (`present`), of which `added` are new."""
    ours: dict[str, set[str]] = defaultdict(set)
    new: dict[str, set[str]] = defaultdict(set)
    for path in present:
        for directory in ancestors(path):
            if directory in present:
                incoming, existing = (path, directory) if path in added else (directory, path)
                new[directory].add(incoming)
                ours[directory].add(existing)
    return [PathClash(path, frozenset(ours[path]), frozenset(new[path])) for path in sorted(new)]


def settle_clashes(loaded: Loaded, files: Mapping[str, FileState | None]) -> list[Decision]:
    """Decide the clashes in a result, and exclude the losing files from the next attempt."""
    local = set(loaded.trees.local.entries)
    written = {path for path, state in files.items() if state}
    decisions = []
    for clash in find_path_clashes((local - files.keys()) | written, written - local):
        verdict = clash.pick_winner(loaded.policy)
        decisions.append(verdict.decision(note=clash.describe_verdict(verdict)))
        if verdict.winner == "upstream":
            assert clash.ours.isdisjoint(loaded.deleted), "a clash could not be resolved"
            loaded.deleted += clash.ours
            loaded.sources.local.hide_files(clash.ours.__contains__)
            loaded.finder = LocalFinder(loaded.sources, loaded.ignore)
        else:
            assert not loaded.blocked >= clash.new, "a clash could not be resolved"
            loaded.blocked |= clash.new
    return decisions


def refuse_clashes(present: Set[str], added: Set[str]) -> None:
    """Raise PackageError `paths-clash` if `find_path_clashes` finds any."""
    clashes = find_path_clashes(present, added)
    if clashes:
        raise PackageError(
            "paths-clash",
            "a file and a directory would have the same path",
            why="\n".join(
                f"upstream has {min(clash.new)}, and local has {min(clash.ours)}"
                for clash in clashes
            ),
            hint="move the local file or directory, then run the command again",
        )
