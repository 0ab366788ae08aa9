"""Find out which commits Git is merging. Every hook starts here, so this imports very little."""

from __future__ import annotations

import os
from enum import Enum, auto
from itertools import dropwhile, pairwise, takewhile
from typing import NamedTuple

from pkgupdate.git.process import Git
from pkgupdate.util.package_site import site_of_kptfile
from pkgupdate.util.regex import regex

HOOKS = ("pre-merge-commit", "pre-commit", "prepare-commit-msg", "pre-applypatch", "post-rewrite")
"""Run for a clean merge, resolved conflicts, `rebase --continue` or a clean cherry-pick, `git am`,
and a finished rebase, respectively."""

TRACES = ("MERGE_MSG", "SQUASH_MSG", "REBASE_HEAD", "AUTO_MERGE")
"""The state files and refs that any kind of merge leaves until the next commit."""

NEW_MARKERS = ("diff", "--cached", "--quiet", "--text", "--no-textconv", "-G^<<<")
"""A Git command that fails if conflict markers are staged.

It overrides display attributes such as `-diff` and `diff=sops`.
"""

_GITHEAD = regex(r"GITHEAD_([0-9a-f]{40,64})")
_SQUASHED = regex(r"(?m)^commit ([0-9a-f]{40,64})$")
_REBASE_STEP = regex(r"(?:rebase|pull)\b.*? \((\w+)\): ")
_REFLOG_LENGTH = 1000
_LOG = ("log", "-z", "--no-show-signature")


class Operation(Enum):
    """What combines the two sides."""

    MERGE = auto()
    CHERRY_PICK = auto()
    REVERT = auto()
    REBASE = auto()
    STASH = auto()
    """Uncommitted work is applied: `stash pop`, `--autostash` or `checkout -m`."""
    UNKNOWN = auto()


class MergeCommits(NamedTuple):
    """The commits of a merge, by Git's names for its sides.

    theirs: several in an octopus merge. It is empty, and `base` equals `ours`, if Git has no record
        of what was merged, as after `cherry-pick --no-commit` or a clean `stash pop`.
    start: if HEAD is the result already, the commit onto which the rebase or cherry-pick began.
        The sides are then those of its last picks, since it last stopped.
    """

    operation: Operation
    base: str = "HEAD"
    theirs: tuple[str, ...] = ()
    ours: str = "HEAD"
    start: str | None = None

    @property
    def is_committed(self) -> bool:
        """Whether the merge is over."""
        return self.start is not None

    @property
    def is_own_work_theirs(self) -> bool:
        """Whether the user's own work is replayed onto HEAD; see `--merge` in git-rebase(1)."""
        return self.operation in (Operation.REBASE, Operation.STASH)

    @property
    def may_include_staged_changes(self) -> bool:
        """Whether Git merged into the index, which may have had changes that `ours` lacks."""
        return self.operation in (Operation.REVERT, Operation.STASH)


def merge_in_progress(git: Git) -> MergeCommits | None:
    """Return the merge that is about to be committed, if there is one."""
    if not resolve_ref(git, "HEAD"):
        return None
    if heads := _merged_heads(git):
        base = git.run("merge-base", "HEAD", heads[0]).text.partition("\n")[0]
        return MergeCommits(Operation.MERGE, base, tuple(heads))
    # A cherry-pick, a revert and a stash can each be applied during a paused rebase.
    replayed = resolve_ref(git, "REBASE_HEAD") if rebase_folder(git) else ""
    if (picked := resolve_ref(git, "CHERRY_PICK_HEAD")) and picked != replayed:
        return MergeCommits(Operation.CHERRY_PICK, resolve_ref(git, f"{picked}^"), (picked,))
    if reverted := resolve_ref(git, "REVERT_HEAD"):
        if parent := resolve_ref(git, f"{reverted}^"):
            return MergeCommits(Operation.REVERT, reverted, (parent,))
        return MergeCommits(Operation.UNKNOWN)
    has_message = bool(read_state_file(git, "MERGE_MSG"))
    has_result = bool(resolve_ref(git, "AUTO_MERGE"))
    if has_result and not has_message and (stash := _conflicted_stash(git)):
        return MergeCommits(Operation.STASH, f"{stash}^", (stash,))
    if replayed:
        return MergeCommits(Operation.REBASE, resolve_ref(git, f"{replayed}^"), (replayed,))
    has_conflicts = bool(index_stages(git, "--unmerged"))
    if not (has_message or has_result or has_conflicts or git.run(*NEW_MARKERS).status):
        return None
    # Whatever brings a commit or a mail also prepares its message.
    return MergeCommits(Operation.UNKNOWN if has_message or _is_applying(git) else Operation.STASH)


def merge_to_resolve(git: Git) -> MergeCommits | None:
    """Return the merge in progress, or else the rebase or cherry-pick that has just made HEAD."""
    commits = merge_in_progress(git)
    if commits and (commits.theirs or commits.operation is Operation.UNKNOWN):
        return commits
    if rebased := finished_rebase(git):
        return rebased
    if commits and git.run("diff", "--quiet", "HEAD").status:
        return commits  # a stash may have been applied since
    return _finished_cherry_pick(git) or commits


def finished_rebase(git: Git) -> MergeCommits | None:
    """Return the rebase that has just made HEAD."""
    steps: list[str] = []
    for (onto, subject), (old_head, _) in pairwise(_reflog(git)):
        if not (step := _REBASE_STEP.match(subject)) or (steps and step[1] == "finish"):
            return None
        # `--apply` runs `post-rewrite` before it logs the end.
        if not steps and step[1] != "finish" and not _is_applying(git):
            return None
        if step[1] == "start":
            picks = takewhile("pick".__eq__, dropwhile("finish".__eq__, steps))
            return _last_picks(git, Operation.REBASE, onto, len([*picks]), [old_head])
        steps.append(step[1])
    return None


def _finished_cherry_pick(git: Git) -> MergeCommits | None:
    entries = _reflog(git)
    count = len([*takewhile(lambda entry: entry[1].startswith("cherry-pick: "), entries)])
    if not 0 < count < len(entries):
        return None
    (last,) = _authorships(git, "-1", "HEAD").values()
    others = _authorships(git, f"--since=@{last.split()[0]}", "--all", "--not", "HEAD")
    tips = [commit for commit, authorship in others.items() if authorship == last]
    return _last_picks(git, Operation.CHERRY_PICK, entries[count][0], count, tips)


def _last_picks(
    git: Git, operation: Operation, start: str, count: int, tips: list[str]
) -> MergeCommits:
    """Describe the last commits of HEAD as a merge, if their originals end at one of `tips`."""

    def last_commits(tip: str) -> list[str]:
        return [*_authorships(git, "--first-parent", f"-{count}", tip).values()]

    picked = last_commits("HEAD")
    originals = [tip for tip in tips if last_commits(tip) == picked] if count else []
    if len(originals) == 1 and (base := resolve_ref(git, f"{originals[0]}~{count}")):
        return MergeCommits(operation, base, (originals[0],), f"HEAD~{count}", start)
    return MergeCommits(operation, start, (), start, start)


def _authorships(git: Git, *revisions: str) -> dict[str, str]:
    """Return each commit's date, author and subject, which are all that a pick keeps."""
    lines = git.run(*_LOG, "--format=%H %at %ae %s", *revisions, "--").output_names
    return dict(line.partition(" ")[::2] for line in lines)


def _reflog(git: Git) -> list[tuple[str, str]]:
    """Return the commit and message of HEAD's latest moves."""
    lines = git.run(*_LOG, "--walk-reflogs", "--format=%H %gs", f"-{_REFLOG_LENGTH}").output_names
    return [line.partition(" ")[::2] for line in lines]


def heads_in_environment() -> list[str]:
    """Return the commits that `git merge` names to its drivers and hooks, before MERGE_HEAD."""
    return sorted(match[1] for match in map(_GITHEAD.fullmatch, os.environ) if match)


def _merged_heads(git: Git) -> list[str]:
    return (
        heads_in_environment()
        or read_state_file(git, "MERGE_HEAD").split()
        or _SQUASHED.findall(read_state_file(git, "SQUASH_MSG"))[:1]
    )


def _conflicted_stash(git: Git) -> str | None:
    """Return the stash whose files are in a conflict. Git keeps it, but does not name it."""
    conflicts = {**index_stages(git, "--resolve-undo"), **index_stages(git, "--unmerged")}
    if not conflicts:
        return None
    for stash in git.run("rev-list", "--walk-reflogs", "refs/stash", "--").text.split():
        changes = git.run("diff-tree", "-r", "-z", "--no-renames", f"{stash}^", stash).output_names
        blobs = {tuple(about.split()[2:4]) for about in changes[::2]}
        for stages in conflicts.values():
            absent = "0" * len(stash)
            if (stages.get(1, absent), stages.get(3, absent)) in blobs:
                return stash
    return None


def is_clean_cherry_pick(git: Git) -> bool:
    """Return whether Git is committing a cherry-pick that never stopped."""
    has_stopped = bool(index_stages(git, "--resolve-undo"))
    return bool(resolve_ref(git, "CHERRY_PICK_HEAD")) and not (has_stopped or rebase_folder(git))


def merge_for_hook(git: Git, hook: str) -> MergeCommits | None:
    """Return the merge that a hook has to check, if it may touch a package."""
    commits = finished_rebase(git) if hook == "post-rewrite" else merge_in_progress(git)
    if commits is None:
        return None
    # It runs for every commit, but the other hooks check all but these two kinds.
    is_needed = commits.operation is Operation.REBASE or hook != "prepare-commit-msg"
    if not (is_needed or is_clean_cherry_pick(git)):
        return None
    return commits if _may_touch_package(git, commits) else None


def _may_touch_package(git: Git, commits: MergeCommits) -> bool:
    """Return whether a changed file is unmerged, or lies beside or below a Kptfile."""
    names = ("diff", "--name-status", "--no-renames", "-z")
    changes = git.run_checked(*names, "--cached", commits.start or commits.ours, "--").output_names
    if "U" in changes[::2] or not commits.base:
        return True
    for head in commits.theirs:
        changes += git.run_checked(*names, commits.base, head, "--").output_names
    paths = changes[1::2]
    kptfiles = git.run_checked("ls-files", "-z", "--full-name", ":/*Kptfile*").output_names
    folders = {site.folder for site in map(site_of_kptfile, (*kptfiles, *paths)) if site}
    return "" in folders or any(path.startswith(f"{f}/") for f in folders for path in paths)


def index_stages(git: Git, option: str, *, below: str = ":/") -> dict[str, dict[int, str]]:
    """Return each file's blob ids by stage. option: `--unmerged` or `--resolve-undo`."""
    stages: dict[str, dict[int, str]] = {}
    for line in git.run_checked("ls-files", option, "-z", "--full-name", below).output_names:
        about, _, path = line.partition("\t")
        _, oid, stage = about.split(" ")
        stages.setdefault(path, {})[int(stage)] = oid
    return stages


def rebase_folder(git: Git) -> str | None:
    """Return the name of the folder with the state of the rebase in progress."""
    folders = ("rebase-merge", "rebase-apply")
    return next((folder for folder in folders if read_state_file(git, f"{folder}/onto")), None)


def _is_applying(git: Git) -> bool:
    """Return whether `git am` or `git rebase --apply` is running."""
    return (git.own_folder / "rebase-apply").is_dir()


def resolve_ref(git: Git, ref: str) -> str:
    """Return the id that a name stands for; empty if it does not exist."""
    return git.run("rev-parse", "-q", "--verify", ref).text


def read_state_file(git: Git, name: str) -> str:
    """Read a file in the Git directory; empty if it does not exist."""
    path = git.own_folder / name
    return path.read_text("utf-8", "replace") if path.is_file() else ""
