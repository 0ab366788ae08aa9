"""Detect paths that are a file on one side and a directory on the other."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Set
from typing import NamedTuple

from pkgupdate.document.values import MISSING
from pkgupdate.errors import PackageError
from pkgupdate.merge.decisions import Place, Rule, Subject
from pkgupdate.merge.judge import Case, Verdict, judge
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import contested
from pkgupdate.package.load.sources import ancestors


class Clash(NamedTuple):
    """Local and added files that cannot coexist: one set is a file, the other lies below it."""

    path: str
    here: frozenset[str]
    new: frozenset[str]

    def judge(self, policy: Policy) -> Verdict:
        """Decide the clash. Local wins by default."""
        is_local_file = self.path in self.here
        kinds = ("directory", "file") if is_local_file else ("file", "directory")
        case = Case(Place(min(self.here)), subject=Subject.FILE, values=Sides(MISSING, *kinds))
        return judge(contested(Rule.EDIT_EDIT, "local"), policy, case)

    def note(self, verdict: Verdict) -> str:
        """Describe which files the verdict removes or omits."""
        upstream, local = verdict.case.values[1:]
        is_taken = verdict.winner == "upstream"
        names = ", ".join(sorted(self.here if is_taken else self.new))
        end = f"removed: {names}" if is_taken else f"left out: {names}"
        return f"there is a {local} here where upstream has a {upstream}; {end}"


def find_clashes(present: Set[str], added: Set[str]) -> list[Clash]:
    """Find clashes among the final paths (`present`), of which `added` are new."""
    here: dict[str, set[str]] = defaultdict(set)
    new: dict[str, set[str]] = defaultdict(set)
    for path in present:
        for directory in ancestors(path):
            if directory in present:
                incoming, existing = (path, directory) if path in added else (directory, path)
                new[directory].add(incoming)
                here[directory].add(existing)
    return [Clash(path, frozenset(here[path]), frozenset(new[path])) for path in sorted(new)]


def refuse_clashes(present: Set[str], added: Set[str]) -> None:
    """Raise PackageError `paths-clash` if `find_clashes` finds any."""
    clashes = find_clashes(present, added)
    if clashes:
        raise PackageError(
            "paths-clash",
            "a file would lie where a folder is, or the other way round",
            why="\n".join(
                f"upstream has {min(clash.new)}, and {min(clash.here)} is here" for clash in clashes
            ),
            hint="move what is here to another place, then run the command again",
        )
