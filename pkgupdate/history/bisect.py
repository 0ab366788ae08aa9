"""Find the upstream commit that breaks the local package.

Each candidate is merged into a temporary copy, where the test command runs. The package is never
modified.
"""

import subprocess
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.errors import PackageError, PkgUpdateError, UsageError
from pkgupdate.history.upstream_steps import Pace, UpstreamRoute, find_upstream_steps
from pkgupdate.kptfile.kptfile import read_package_kptfile
from pkgupdate.package.tree import DiskTree, write_tree
from pkgupdate.planning.on_disk import plan_update
from pkgupdate.planning.trees import changed_tree
from pkgupdate.planning.update_options import UpdateRequest
from pkgupdate.util.scratch import scratch_folder

if TYPE_CHECKING:
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.update_options import PackageSettings
    from pkgupdate.upstream.commits import Commit

_SKIP: Final = 125
_MAX_EXIT_CODE: Final = 127
"""As in `git bisect run`, a higher exit code aborts the search."""


class BisectVerdict(StrEnum):
    """The test result for one version."""

    GOOD = "good"
    BAD = "bad"
    SKIPPED = "skipped"


class Trial(NamedTuple):
    """A tested version. number: its step number, or 0 for the good version."""

    number: int
    ref: str
    commit: Commit | None
    verdict: BisectVerdict


@dataclass(frozen=True, slots=True)
class Bisection:
    """The trials in order, and the first bad commit; several if skips leave it ambiguous."""

    trials: Sequence[Trial]
    culprits: Sequence[Commit]


@dataclass(slots=True)
class _Bisector:
    """A binary search over a route."""

    root: Path
    history: UpstreamRoute
    settings: PackageSettings
    repositories: Repositories
    command: Sequence[str]
    on_trial: Callable[[Trial], None]
    trials: list[Trial] = field(default_factory=list)

    def bisect_commits(self, good: str, bad: str) -> Bisection:
        """Bisect until one step remains, or only skipped ones."""
        count = len(self.history.steps)
        for number, ref, wanted in ((0, good, BisectVerdict.GOOD), (count, bad, BisectVerdict.BAD)):
            if (found := self._test_revision(number, ref)) is not wanted:
                raise PackageError(
                    "bisect-ends",
                    f"expected {ref} to be {wanted}, but the command's result is {found}",
                    why="the search needs a version at which it succeeds, and a later one at which "
                    "it fails, each merged into the local package",
                    hint=f"pass a different ref to --{wanted}, or check the command's output",
                )
        low, high = 0, count
        candidates = set(range(1, count))
        while untried := sorted(n for n in candidates if low < n < high):
            number = untried[len(untried) // 2]
            candidates.discard(number)
            verdict = self._test_revision(number)
            if verdict is BisectVerdict.GOOD:
                low = number
            elif verdict is BisectVerdict.BAD:
                high = number
        return Bisection(self.trials, [step.commit for step in self.history.steps[low:high]])

    def _test_revision(self, number: int, ref: str = "") -> BisectVerdict:
        step = self.history.steps[number - 1] if number else None
        request = UpdateRequest(step.commit.commit if step else ref)
        plan = plan_update(
            self.root, self.settings._replace(build=None), request, self.repositories
        )
        with scratch_folder() as folder:
            copy = Path(folder) / self.root.resolve().name
            write_tree(changed_tree(DiskTree(self.root), plan.changes), copy)
            code = _run_test_command(self.command, copy)
        verdict = {0: BisectVerdict.GOOD, _SKIP: BisectVerdict.SKIPPED}.get(code, BisectVerdict.BAD)
        name = ref or (step.ref if step else "")
        trial = Trial(number, name, step.commit if step else None, verdict)
        self.trials.append(trial)
        self.on_trial(trial)
        return verdict


def bisect_package(
    root: Path,
    good: str | None,
    bad: str,
    command: Sequence[str],
    settings: PackageSettings,
    repositories: Repositories,
    on_trial: Callable[[Trial], None] = lambda trial: None,
) -> Bisection:
    """Find the first upstream commit after `good` (default: the lock) that fails the command.

    The command exits with 0 for good, 125 to skip, and any other code up to 127 for bad. Raises
    `bisect-ends`, `command-failed`, `usage`, and the errors of `route` and `plan_update`.
    """
    kptfile = read_package_kptfile(root)
    good = good or kptfile.require_lock().commit
    history = find_upstream_steps(
        kptfile, good, bad, Pace.CHANGES, repositories, prereleases=settings.prereleases
    )
    return _Bisector(root, history, settings, repositories, command, on_trial).bisect_commits(
        good, bad
    )


def _run_test_command(command: Sequence[str], folder: Path) -> int:
    try:
        done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, check=False)
    except OSError as error:
        raise UsageError(
            "usage",
            f"cannot start {command[0]!r}",
            why=error.strerror or "",
            hint="write the command after --, with an absolute path or a name on PATH",
        ) from error
    if not 0 <= done.returncode <= _MAX_EXIT_CODE:
        raise PkgUpdateError(
            "command-failed",
            f"the command exited with the unexpected code {done.returncode}",
            why="0 means good, 125 skip, and any other code up to 127 bad",
            hint="fix the command",
        )
    return done.returncode
