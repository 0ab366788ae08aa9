"""Walking upstream's history: one commit for each step, stopping where somebody has to decide.

After each step the lock is at that step's commit and the package is whole, so that a walk that
breaks off is a shorter one that has ended.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from functools import partial
from pathlib import Path
from shlex import quote
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.errors import ApplyError, PkgUpdateError
from pkgupdate.functions.kpt_render import FAILURES
from pkgupdate.git.commit import (
    check_index,
    commit_updates,
    is_step_of,
    step_message,
    undo_update,
)
from pkgupdate.git.merge_state import commit_tree
from pkgupdate.git.process import PATHS_FROM_STDIN, Git, top_level
from pkgupdate.history.upstream_steps import Route, UpstreamStep
from pkgupdate.journal.journal import begin_walk, last_changes, undo
from pkgupdate.journal.state import place_in_repository
from pkgupdate.journal.stopped_walk import StoppedWalk, keep_walk, stopped_walk
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.kptfile import kptfile_of, read_kptfile
from pkgupdate.lines import bare_lines
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.load.sources import path_in
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import DiskTree, Tree
from pkgupdate.planning.plan import Plan, plan_tree, plan_update
from pkgupdate.planning.trees import changed_tree
from pkgupdate.planning.update import UpdateResult, write
from pkgupdate.printable import printable
from pkgupdate.report.message import path_text
from pkgupdate.report.report import Report, StepLine, over_steps, report_plan

if TYPE_CHECKING:
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.update_options import UpdateOptions


class StepOutcome(StrEnum):
    """What became of a step."""

    MERGED = "merged"
    NO_EFFECT = "no effect"
    COLLIDED = "collided"
    """The walk stops before it."""
    RENDERED = "rendered"
    """It was merged, and functions of the pipeline ran."""
    RENDER_FAILED = "render failed"
    """A function failed; the walk stops before the step."""
    SKIPPED = "skipped"


_STOPS: Final = (StepOutcome.COLLIDED, StepOutcome.RENDER_FAILED)
_WITHOUT_CHANGES: Final = (StepOutcome.NO_EFFECT, *_STOPS)


@dataclass(slots=True)
class Walk:
    """A walk of the package at `root`; call `run` under the package's lock.

    decide: given what merges a step, says what is to be done with it. most: make no more commits
    than this. skips: leave upstream's first change out. dry_run: write nothing.
    """

    root: Path
    way: Route
    options: UpdateOptions
    repositories: Repositories
    decide: Callable[[Callable[[Policy], Plan]], UpdateResult]
    state: StoppedWalk
    most: int | None = None
    skips: bool = False
    dry_run: bool = False
    reports: list[Report] = field(default_factory=list)
    steps: list[StepLine] = field(default_factory=list)
    tree: Tree | None = None
    """The package as the steps of a dry run left it; before the first, None is that on disk."""
    merged: list[tuple[UpstreamStep, Plan]] = field(default_factory=list)
    """The steps of a dry run that would be commits."""

    @property
    def is_changed(self) -> bool:
        """Was anything written?"""
        return any(step.made for step in self.steps)

    def run(self) -> bool:
        """Take the steps; is the package at the target now?

        Raises what `plan_update`, `apply_plan` and `commit_updates` raise; what was done stays.
        """
        steps = self.way.steps
        made = 0
        if not (self.state.staged or self.dry_run):
            begin_walk(self.root)
            git = Git(top_level(self.root))
            staged, edited = git.need("write-tree").text, _changed_since(git, "HEAD", self.root)
            self.state = self.state._replace(staged=staged, edited=sorted(edited))
        for number, step in enumerate(steps):
            self._remember(left=len(steps) - number, at=step)
            if made == self.most:
                return False
            skipped = self.skips and not number
            base = step.commit.commit if skipped else step.base or self.state.base
            options = self.way.options_for(step, self.options, base)
            try:
                result = self.decide(partial(self._plan, options))
            except PkgUpdateError as error:
                if error.code in FAILURES:
                    self._take(step, StepOutcome.RENDER_FAILED, Plan(self.root))
                raise
            plan = result.plan
            if result.error:
                self._take(step, StepOutcome.COLLIDED, plan)
                self.state = self.state._replace(has_collided=True)
                self._remember(left=len(steps) - number, at=step)
                return False
            has_effect = _has_effect(plan.changes)
            outcome = StepOutcome.MERGED if has_effect else StepOutcome.NO_EFFECT
            if has_effect and plan.is_rendered:
                outcome = StepOutcome.RENDERED
            if skipped:
                outcome = StepOutcome.SKIPPED
            if has_effect or (step is steps[-1] and plan.changes):
                self._commit(step, outcome, result)
                made += 1
            else:
                self._take(step, outcome, plan)
                self.state = self.state._replace(base=step.commit.commit)
        if not self.dry_run:
            keep_walk(self.root, None)
        return True

    def _plan(self, options: UpdateOptions, policy: Policy) -> Plan:
        options = options._replace(policy=policy, root=self.root)
        if not self.dry_run:
            return plan_update(self.root, options, self.repositories)
        tree = self.tree or DiskTree(self.root)
        plan = plan_tree(tree, options, repositories=self.repositories)
        plan.root = self.root
        return plan

    def _commit(self, step: UpstreamStep, outcome: StepOutcome, result: UpdateResult) -> None:
        plan = result.plan
        if self.dry_run:
            self.tree = changed_tree(self.tree or DiskTree(self.root), plan.changes)
            self.merged.append((step, plan))
            self._take(step, outcome, plan)
            self.state = self.state._replace(base="")
            return
        write(result, is_step=True)
        message = step_message(report_plan("update", plan), step.commit, step.ref)
        commit = commit_updates({plan.root: plan.changes}, message, date=step.commit.date)
        self._take(step, outcome, plan, commit)
        self.state = self.state._replace(base="", head=commit, made=(*self.state.made, commit))

    def _take(self, step: UpstreamStep, outcome: StepOutcome, plan: Plan, made: str = "") -> None:
        is_written = not self.dry_run and outcome not in _STOPS
        if plan.packages:
            report = report_plan("update", plan, dry_run=not is_written)
        else:
            report = Report("update", dry_run=True)
        self.reports.append(report)
        commit, author, _, date, subject, _ = step.commit
        files = len(plan.changes)
        self.steps.append(
            StepLine(outcome, commit, subject, author, date, step.ref, made, files, report.counts)
        )

    def _remember(self, *, left: int, at: UpstreamStep) -> None:
        commit = at.commit
        self.state = self.state._replace(left=left, at=commit.commit, subject=commit.subject)
        if not self.dry_run:
            keep_walk(self.root, self.state)

    def report(self, notes: Sequence[str], next_steps: Iterable[str]) -> Report:
        """One report of all steps that were taken."""
        first, last = self.reports[0], self.reports[-1]
        done = [
            report
            for report, step in zip(self.reports, self.steps, strict=True)
            if step.made or (self.dry_run and step.outcome not in _WITHOUT_CHANGES)
        ]
        packages = tuple(
            start._replace(to_ref=end.to_ref, to_commit=end.to_commit)
            if done
            else start._replace(to_ref=start.from_ref, to_commit=start.from_commit)
            for start, end in zip(first.packages[:1], (done or [first])[-1].packages, strict=False)
        )
        return last._replace(
            packages=packages,
            items=over_steps(
                item
                for report, step in zip(self.reports, self.steps, strict=True)
                for item in report.items
                # Of a step that was not taken nothing else is true.
                if step.outcome != StepOutcome.COLLIDED or item.decision.kind is Kind.COLLISION
            ),
            changes=tuple(_joined(change for report in done for change in report.changes)),
            notes=(*dict.fromkeys(n for report in self.reports for n in report.notes), *notes),
            warnings=tuple(dict.fromkeys(w for report in self.reports for w in report.warnings)),
            next_steps=tuple(next_steps),
            dry_run=self.dry_run,
            standing="" if self.steps[-1].outcome in _STOPS else last.standing,
            steps=tuple(self.steps),
        )


def new_walk(root: Path, target: str | None, flags: dict[str, object]) -> StoppedWalk:
    """A walk that begins. Raises PackageError `not-a-repository`, `git-failed`."""
    head = Git(top_level(root)).need("rev-parse", "HEAD").text
    return StoppedWalk(target, flags, head, head)


def require_stopped(root: Path) -> StoppedWalk:
    """The walk that stopped. Raises ApplyError `no-walk`."""
    walk = stopped_walk(root)
    if walk is None:
        raise ApplyError(
            "no-walk",
            f"no walk of {root} has stopped",
            hint=f"begin one with: pkgupdate update {quote(str(root))} --walk",
        )
    return walk


def mend_walk(root: Path) -> StoppedWalk:
    """The walk that stopped, between two steps: one may have been killed in the middle of a step.

    What was written and not committed is taken back. Raises what `require_stopped` and
    `undo_update` raise.
    """
    walk = require_stopped(root)
    git = Git(top_level(root))
    lock = kptfile_of(root).lock
    is_written = lock is not None and lock.commit == walk.at
    if is_written and git.need("rev-parse", "HEAD").text == walk.head:
        undo_update(root)
    walk = _with_last_commit(git, walk)
    return walk._replace(head=git.need("rev-parse", "HEAD").text)


def _with_last_commit(git: Git, walk: StoppedWalk) -> StoppedWalk:
    """The walk with the step that was committed just before it was killed, if there is one."""
    head, parents, message = git.need("log", "-1", "--format=%H%n%P%n%B").text.split("\n", 2)
    if parents != walk.head or head in walk.made or not is_step_of(message, walk.at):
        return walk
    made = (*walk.made, head)
    return walk._replace(head=head, made=made, left=walk.left - 1, base="", at="")


class WentBack(NamedTuple):
    """What going back to before a walk did.

    steps: so many of its commits were taken back. others: those of other changes that went with
    them, and their subjects. stays: no commit went, as some of them change more than the package.
    """

    steps: int
    others: Sequence[tuple[str, str]]
    stays: bool


def abort_walk(root: Path) -> WentBack:
    """Go back to before the stopped walk, as `git rebase --abort` does: files, index and commits.

    What else was changed in the package since goes, too. It can be had back by its commits; edits
    that were not committed become one first. Raises ApplyError `no-walk`, `walk-passed` (the branch
    is another one), and what `undo` raises.
    """
    git = Git(top_level(root))
    check_index(git)
    walk = _with_last_commit(git, require_stopped(root))
    start, head = walk.start, git.need("rev-parse", "HEAD").text
    if git.run("merge-base", "--is-ancestor", start, head).status:
        raise ApplyError(
            "walk-passed",
            "the present branch is not the one that the walk is on",
            why=f"it does not hold {start[:7]}, where the walk began",
            hint="go back to that branch first; git reflog tells which it was",
        )
    place = place_in_repository(root)
    elsewhere = f":(top,exclude,literal){place}"
    stays = place != "" and bool(
        git.need("log", "--full-history", "--format=%h", f"{start}..{head}", "--", elsewhere).text
    )
    walked = {path_in(place, change.path) for change in _walked(root)}
    going = walked | _changed_since(git, start, root) - set(walk.edited)
    last = head
    if edits := going & _changed_since(git, head, root):
        last = _commit_aside(git, head, edits, f"Edit {place or 'files'} during a walk")
        git.need("update-ref", "-m", "pkgupdate: edits during a walk", "HEAD", last, head)
    if walked:
        undo(root, whole_walk=True, edited_too=True)
    if others := _changed_since(git, start, root) - set(walk.edited):
        restore = ("restore", f"--source={start}", "--worktree", *PATHS_FROM_STDIN)
        listed = b"\0".join(map(os.fsencode, sorted(others)))
        git.need("--literal-pathspecs", *restore, stdin=listed)
    end = head if stays else start
    gone = bare_lines(git.need("log", "--reverse", "--format=%H %s", f"{end}..{last}").text)
    git.need("update-ref", "-m", "pkgupdate: back to before the walk", "HEAD", end, last)
    git.need("--literal-pathspecs", "reset", "-q", walk.staged, "--", str(root.resolve()))
    keep_walk(root, None)
    commits = [(commit, subject) for commit, _, subject in (line.partition(" ") for line in gone)]
    foreign = [commit for commit in commits if commit[0] not in walk.made]
    return WentBack(len(commits) - len(foreign), foreign, stays)


def _walked(root: Path) -> list[FileChange]:
    """What takes the steps of the walk back; nothing if another command wrote the package since."""
    try:
        return last_changes(root, whole_walk=True)
    except ApplyError as error:
        if error.code != "nothing-to-undo":
            raise
        return []


def _changed_since(git: Git, commit: str, root: Path) -> set[str]:
    """The files of the package that differ from a commit, by their paths in the repository."""
    diff = ("-c", "diff.autoRefreshIndex=true", "--literal-pathspecs", "diff", "--no-ext-diff")
    only = ("--no-renames", "--name-only", "-z", commit, "--", str(root.resolve()))
    return set(git.need(*diff, *only).names)


def _commit_aside(git: Git, head: str, paths: Iterable[str], message: str) -> str:
    """A commit of these files as they are now, on no branch; its id. The index stays as it is."""
    with TemporaryDirectory(prefix="pkgupdate-") as folder:
        aside = Git(git.directory, env={"GIT_INDEX_FILE": str(Path(folder, "index"))})
        aside.need("read-tree", head)
        aside.stage(sorted(paths))
        tree = aside.need("write-tree").text
    return git.need("commit-tree", "-p", head, "-m", message, tree).text


def unlike_one_jump(
    root: Path, walk: StoppedWalk, options: UpdateOptions, repositories: Repositories
) -> Iterator[str]:
    """Where a package that was walked differs from what one step to the same version gives.

    That is so where a value changed there and back, and was changed here as well. What people
    committed where the walk had stopped is left out.
    """
    now = DiskTree(root)
    options = options._replace(root=root)
    before = changed_tree(now, _walked(root))
    jump = changed_tree(before, plan_tree(before, options, repositories=repositories).changes)
    edited = set(_edited_between(root, walk))
    return (place for place in unlike(jump, now) if place not in edited)


def _edited_between(root: Path, walk: StoppedWalk) -> Iterator[str]:
    """Where commits that are no steps changed the package, as `unlike` names it."""
    git, place = Git(top_level(root)), place_in_repository(root)
    since = ("log", "--first-parent", "--format=%H", f"{walk.start}..{walk.head}")
    for commit in git.need(*since, "--", str(root.resolve())).text.split():
        if commit not in walk.made:
            sides = (commit_tree(git, name).below(place) for name in (f"{commit}^", commit))
            yield from unlike(*sides)


def unlike(jump: Tree, walked: Tree) -> Iterator[str]:
    """Where two versions of a package differ, for people: places of values, and of files."""
    before, after = jump.entries, walked.entries
    files = {path for path in before.keys() | after.keys() if before.get(path) != after.get(path)}
    sides = Sides(jump, walked, jump)
    for decision in merge_trees(sides, policy=Policy(in_detail=True), writes=False).decisions:
        if decision.kind is not Kind.KEPT:
            files -= {decision.file, decision.new_path}
            place = " ".join(filter(None, (decision.resource, path_text(decision.path))))
            yield printable(f"{place} in {decision.file}" if place else decision.file)
    yield from map(printable, sorted(files))  # which differ in no value, but in quotes, say


def _has_effect(changes: Iterable[FileChange]) -> bool:
    """Does more change than what Kptfiles say of where they come from?"""
    return any(
        not is_kptfile(change.path)
        or change.before is None
        or change.after is None
        or _shared(change.before.content) != _shared(change.after.content)
        for change in changes
    )


def _shared(kptfile: bytes) -> object:
    try:
        return read_kptfile(kptfile).shared_data
    except PkgUpdateError:
        return kptfile


def _joined(changes: Iterable[FileChange]) -> Iterator[FileChange]:
    """What becomes of each file in the end."""
    found: dict[str, FileChange] = {}
    for change in changes:
        known = found.get(change.path)
        found[change.path] = change._replace(before=known.before) if known else change
    return (change for change in found.values() if change.before != change.after)
