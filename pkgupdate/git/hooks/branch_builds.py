"""Find the builds that a branch breaks, for `pkgupdate check --build`.

A build that fails on the target branch too is no finding: it would block every pull request.
Text that Flux rejects gives a note on any branch, since no comparison would ever show it.
"""

import os
from collections.abc import Sequence
from pathlib import Path
from typing import Final

from pkgupdate.builds.held_images.check import once_per_remedy
from pkgupdate.errors import UsageError
from pkgupdate.git.hooks.checks import config_after_merge
from pkgupdate.git.hooks.findings import Code, PackageProblem
from pkgupdate.git.hooks.held_images import held_by_merge
from pkgupdate.git.hooks.merge_builds import check_merged_builds
from pkgupdate.git.repository.merge_commits import MergeCommits, Operation
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git, work_tree_root
from pkgupdate.git.repository.trees import index_tree, tree_of_commit
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.local_masks import local_masks
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import package_path
from pkgupdate.verdict.notes import Note

_TARGET_VARIABLES: Final = (
    "GITHUB_BASE_REF",  # also on Gitea
    "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
    "CI_DEFAULT_BRANCH",
)
_USUAL_TARGETS: Final = ("origin/HEAD", "origin/main", "origin/master", "main", "master")
_SHOWN_NOTES: Final = (
    Note.NOTHING_BUILT,
    Note.REPOSITORY_UNREADABLE,
    Note.STOPS_BUILD,
    Note.CHART_NOT_RENDERED,
    Note.CHART_NO_LONGER_RENDERS,
    Note.PROGRAM_FAILED,
    Note.DEPENDENCY_IS_STALE,
)
_HINT: Final = "fix the kustomization or chart on this branch"


def broken_builds(roots: Sequence[Path], start: Path) -> tuple[list[PackageProblem], list[str]]:
    """Return the findings, with paths relative to `start`, and notes on what else to check.

    Raises UsageError `usage` if the target branch is unknown.
    """
    top = work_tree_root(roots[0]).resolve()
    git = Git(top)
    base = tree_of_commit(git, _fork_point(git))
    state = MergeState(MergeCommits(Operation.UNKNOWN), index_tree(git), base, base, ())
    problems: list[PackageProblem] = []
    notes: list[str] = []
    for root in (root.resolve() for root in roots if root.resolve().is_relative_to(top)):
        package = "/".join(root.relative_to(top).parts)
        config = config_after_merge(root, build=True)
        report = check_merged_builds(top, state, package, config, [], notes_all_rejections=True)
        if report is None:
            continue
        for warning in report.warnings:
            if warning.check == Code.BUILD:
                file = Path(os.path.relpath(package_path(root, warning.file), start)).as_posix()
                problems.append(PackageProblem(Code.BUILD, file, 0, warning.message, _HINT))
        held = once_per_remedy(held_by_merge(state, package, (), config.policy(), report))
        reasons = (*report.review_reasons, *held)
        for reason in reasons:
            notes.append(
                printable(". ".join(filter(None, (f"needs a review: {reason.text}", reason.hint))))
            )
        notes += _masked([str(note) for note in report.notes if note.name in _SHOWN_NOTES], root)
        unchecked = (build for build in report.builds if build.status in ("skipped", "broken"))
        notes += (printable(f"build {build.report_line}") for build in unchecked)
    # Packages share overlays.
    return list(dict.fromkeys(problems)), list(dict.fromkeys(notes))


def _masked(notes: list[str], root: Path) -> list[str]:
    """A build also reads the package's ignored files, and a note may quote them."""
    if not notes:
        return []
    matcher = local_masks(Checkout(root)).matcher
    return [matcher.hide(note) for note in notes]


def _fork_point(git: Git) -> str:
    """Return the last commit that the branch shares with its target."""
    named = [f"origin/{name}" for name in map(os.environ.get, _TARGET_VARIABLES) if name]
    # GitLab names this commit, and does not fetch the target branch of a merge request.
    given = os.environ.get("CI_MERGE_REQUEST_DIFF_BASE_SHA", "")
    for target in filter(None, (given, *named, *_USUAL_TARGETS)):
        if commit := git.run("merge-base", "--end-of-options", "HEAD", target).text:
            return commit
    raise UsageError(
        "usage",
        "--build compares with the target branch, which this clone does not have",
        hint="fetch all branches with their history, or run: git remote set-head origin --auto",
    )
