"""Finding the commit of upstream whose changes break a package as it is here.

Each version that is tried is merged into a copy of the local package, in which the command runs.
The package itself, its repository and its lock are never touched.
"""

from __future__ import annotations

import subprocess
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.errors import PackageError, PkgUpdateError, UsageError
from pkgupdate.history.upstream_steps import Pace, Route, route
from pkgupdate.kptfile.kptfile import kptfile_of
from pkgupdate.package.tree import DiskTree, write_tree
from pkgupdate.planning.plan import plan_update
from pkgupdate.planning.trees import changed_tree

if TYPE_CHECKING:
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.update_options import UpdateOptions
    from pkgupdate.upstream.commits import Commit

_SKIP: Final = 125
_MOST: Final = 127
"""A greater exit code is no answer, but a fault of the command (as for `git bisect run`)."""


class Verdict(StrEnum):
    """What the command said of a version."""

    GOOD = "good"
    BAD = "bad"
    SKIPPED = "skipped"


class Trial(NamedTuple):
    """A version that was tried. number: its place on the way, 0 for the good one."""

    number: int
    ref: str
    commit: Commit | None
    verdict: Verdict


@dataclass(frozen=True, slots=True)
class Bisection:
    """What came out.

    trials: in the order in which they were made. culprits: one commit, or several where versions
    that had to be skipped leave it open.
    """

    trials: Sequence[Trial]
    culprits: Sequence[Commit]


@dataclass(slots=True)
class _Search:
    """The search on one way. verdicts: by the number of steps taken."""

    root: Path
    way: Route
    options: UpdateOptions
    repositories: Repositories
    command: Sequence[str]
    tell: Callable[[Trial], None]
    trials: list[Trial] = field(default_factory=list)

    def run(self, good: str, bad: str) -> Bisection:
        """Halve the way until one step is left, or none that can be tried."""
        count = len(self.way.steps)
        for number, ref, wanted in ((0, good, Verdict.GOOD), (count, bad, Verdict.BAD)):
            if (found := self._try(number, ref)) is not wanted:
                raise PackageError(
                    "bisect-ends",
                    f"the command finds {ref} {found}, not {wanted}",
                    why="the search needs a version at which it succeeds, and a later one at which "
                    "it fails, each merged into the package as it is here",
                    hint=f"name another ref with --{wanted}, or see what the command says",
                )
        low, high = 0, count
        open_ones = set(range(1, count))
        while untried := sorted(n for n in open_ones if low < n < high):
            number = untried[len(untried) // 2]
            open_ones.discard(number)
            verdict = self._try(number)
            if verdict is Verdict.GOOD:
                low = number
            elif verdict is Verdict.BAD:
                high = number
        return Bisection(self.trials, [step.commit for step in self.way.steps[low:high]])

    def _try(self, number: int, ref: str = "") -> Verdict:
        step = self.way.steps[number - 1] if number else None
        options = self.options._replace(ref=step.commit.commit if step else ref)
        plan = plan_update(self.root, options, self.repositories)
        with tempfile.TemporaryDirectory(prefix="pkgupdate-") as folder:
            copy = Path(folder) / self.root.resolve().name
            write_tree(changed_tree(DiskTree(self.root), plan.changes), copy)
            code = _run(self.command, copy)
        verdict = {0: Verdict.GOOD, _SKIP: Verdict.SKIPPED}.get(code, Verdict.BAD)
        name = ref or (step.ref if step else "")
        trial = Trial(number, name, step.commit if step else None, verdict)
        self.trials.append(trial)
        self.tell(trial)
        return verdict


def bisect_package(
    root: Path,
    good: str | None,
    bad: str,
    command: Sequence[str],
    options: UpdateOptions,
    repositories: Repositories,
    tell: Callable[[Trial], None] = lambda trial: None,
) -> Bisection:
    """Find the commit between two refs of upstream whose changes make the command fail.

    command: exits with 0 for a good package, 125 for one that cannot be judged, up to 127 for a bad
    one. tell: hears of each version that was tried.

    Raises PackageError `bisect-ends`, PkgUpdateError `command-failed`, UsageError `usage`, and what
    `route` and `plan_update` raise.
    """
    kptfile = kptfile_of(root)
    good = good or kptfile.require_lock().commit
    way = route(kptfile, good, bad, Pace.CHANGES, repositories, options)
    return _Search(root, way, options, repositories, command, tell).run(good, bad)


def _run(command: Sequence[str], folder: Path) -> int:
    try:
        done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, check=False)
    except OSError as error:
        raise UsageError(
            "usage",
            f"cannot start {command[0]!r}",
            why=error.strerror or "",
            hint="write the command after --, with a path that does not depend on the folder",
        ) from error
    if not 0 <= done.returncode <= _MOST:
        raise PkgUpdateError(
            "command-failed",
            f"the command ended with {done.returncode}, which is no answer",
            why="0 says good, 125 cannot be judged, 1 to 127 bad",
            hint="mend the command",
        )
    return done.returncode
