"""Find out which commits Git is merging. Every hook starts here, so this imports very little."""

from __future__ import annotations

import os
from enum import Enum, auto
from itertools import dropwhile, takewhile
from typing import NamedTuple

from pkgupdate.errors import PackageError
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
SQUASHED_COMMIT = regex(r"(?m)^commit ([0-9a-f]{40,64})$")
_REBASE_STEP = regex(r"(?:rebase|pull)\b.*? \((\w+)\): ")
_PLAIN_MOVES = ("commit", "checkout", "reset")
_CLEAN_PICK, _STOPPED_PICK = "cherry-pick: ", "commit (cherry-pick): "
_REFLOG_LENGTH = 1000
_STASHES_SEARCHED = 20
_STASH_SEARCH_SECONDS = 20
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


class Replay(NamedTuple):
    """The changes from `base` to `theirs`, which Git has applied to `ours` already.

    stops: for each pick at which Git stopped, the new commit and its original, if that is known.
    """

    base: str
    theirs: str
    ours: str
    stops: tuple[tuple[str, str | None], ...] = ()


class MergeCommits(NamedTuple):
    """The commits of a merge, by Git's names for its sides.

    theirs: several in an octopus merge. It is empty, and `base` equals `ours`, if Git has no record
        of what was merged, as after `cherry-pick --no-commit` or a clean `stash pop`.
    start: if HEAD is the result already, the commit onto which the rebase or cherry-pick began.
        The sides are then those of its last picks, since it last stopped.
    replay: an entire rebase, or the picks before the one at which a cherry-pick has stopped.
    """

    operation: Operation
    base: str = "HEAD"
    theirs: tuple[str, ...] = ()
    ours: str = "HEAD"
    start: str | None = None
    replay: Replay | None = None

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
    is_cherry_pick = commits and commits.operation is Operation.CHERRY_PICK
    if commits and is_cherry_pick and (earlier := _finished_cherry_pick(git)):
        # Picks whose originals are unknown, as of `cherry-pick A C`, have an empty base.
        base, theirs = (earlier.base, earlier.theirs[0]) if earlier.theirs else ("", "")
        return commits._replace(replay=Replay(base, theirs, earlier.ours))
    if commits and (commits.theirs or commits.operation is Operation.UNKNOWN):
        return commits
    if rebased := finished_rebase(git):
        return rebased
    if commits and git.run("diff", "--quiet", "HEAD").status:
        return commits  # a stash may have been applied since
    return _finished_cherry_pick(git) or commits


def finished_rebase(git: Git) -> MergeCommits | None:
    """Return the rebase that has just made HEAD."""
    moves = read_reflog(git)
    steps = [move.rebase_step for move in moves]
    # `--apply` runs `post-rewrite` before it logs the end.
    is_over = steps[:1] == ["finish"] or _is_applying(git)
    if not is_over or "start" not in steps[:-1]:
        return None
    start = steps.index("start")
    if "finish" in steps[1:start]:
        return None
    onto = moves[start].commit
    old_head = _head_before_rebase(git, onto) or moves[start + 1].commit
    last_picks = [*takewhile("pick".__eq__, dropwhile("finish".__eq__, steps))]
    commits = _last_picks(git, Operation.REBASE, onto, len(last_picks), [old_head])
    if not (base := git.run("merge-base", onto, old_head).text):
        return commits
    originals = {author: commit for commit, author in _authorships(git, f"{base}..{old_head}")}
    by_hand = [move.commit for move in moves[:start] if move.rebase_step in ("continue", None)]
    stopped = _authorships(git, "--no-walk", *by_hand) if by_hand else []
    stops = tuple((commit, originals.get(author)) for commit, author in stopped)
    return commits._replace(replay=Replay(base, old_head, onto, stops))


def _head_before_rebase(git: Git, onto: str) -> str | None:
    """HEAD's reflog lacks it after `git rebase UPSTREAM BRANCH` from a different branch."""
    branch = git.run("symbolic-ref", "-q", "HEAD").text
    match read_reflog(git, branch) if branch else []:
        case [last, previous, *_] if last.message.endswith(f" onto {onto}"):
            return previous.commit
    return read_state_file(git, "rebase-apply/orig-head").strip() or None


def _finished_cherry_pick(git: Git) -> MergeCommits | None:
    moves = read_reflog(git)
    picks = [*takewhile(lambda move: move.message.startswith((_CLEAN_PICK, _STOPPED_PICK)), moves)]
    if not 0 < len(picks) < len(moves):
        return None
    count = len([*takewhile(lambda move: move.message.startswith(_CLEAN_PICK), picks)])
    [(_, last)] = _authorships(git, "-1", "HEAD")
    others = _authorships(git, f"--since=@{last.split()[0]}", "--all", "--not", "HEAD")
    tips = [commit for commit, authorship in others if authorship == last]
    return _last_picks(git, Operation.CHERRY_PICK, moves[len(picks)].commit, count, tips)


def _last_picks(
    git: Git, operation: Operation, start: str, count: int, tips: list[str]
) -> MergeCommits:
    """Describe the last commits of HEAD as a merge, if their originals end at one of `tips`."""

    def last_commits(tip: str) -> list[str]:
        return [author for _, author in _authorships(git, "--first-parent", f"-{count}", tip)]

    picked = last_commits("HEAD")
    originals = [tip for tip in tips if last_commits(tip) == picked] if count else []
    if len(originals) == 1 and (base := resolve_ref(git, f"{originals[0]}~{count}")):
        return MergeCommits(operation, base, (originals[0],), f"HEAD~{count}", start)
    return MergeCommits(operation, start, (), start, start)


def _authorships(git: Git, *revisions: str) -> list[tuple[str, str]]:
    """Return each commit with its date, author and subject, which are all that a pick keeps."""
    lines = git.run(*_LOG, "--format=%H %at %ae %s", *revisions, "--").output_names
    return [line.partition(" ")[::2] for line in lines]


class Move(NamedTuple):
    """An entry of a reflog."""

    commit: str
    tree: str
    message: str

    @property
    def rebase_step(self) -> str | None:
        """Such as `start`, `pick`, `continue` or `finish`."""
        step = _REBASE_STEP.match(self.message)
        return step[1] if step else None


def read_reflog(git: Git, ref: str = "HEAD") -> list[Move]:
    """Return the latest moves of a ref, the last one first."""
    options = ("--walk-reflogs", "--format=%H %T %gs", f"-{_REFLOG_LENGTH}", ref, "--")
    return [Move(*line.split(" ", 2)) for line in git.run(*_LOG, *options).output_names]


def heads_in_environment() -> list[str]:
    """Return the commits that `git merge` names to its drivers and hooks, before MERGE_HEAD."""
    return sorted(match[1] for match in map(_GITHEAD.fullmatch, os.environ) if match)


def _merged_heads(git: Git) -> list[str]:
    return (
        heads_in_environment()
        or read_state_file(git, "MERGE_HEAD").split()
        or SQUASHED_COMMIT.findall(read_state_file(git, "SQUASH_MSG"))[:1]
    )


def _conflicted_stash(git: Git) -> str | None:
    """Return the stash whose files are in a conflict. Git keeps it, but does not name it."""
    conflicts = {**index_stages(git, "--resolve-undo"), **index_stages(git, "--unmerged")}
    if not conflicts:
        return None
    for stash in git.run("rev-list", "--walk-reflogs", "refs/stash", "--").text.split():
        blobs = set(_changed_blobs(git, f"{stash}^", stash).values())
        for stages in conflicts.values():
            absent = "0" * len(stash)
            if (stages.get(1, absent), stages.get(3, absent)) in blobs:
                return stash
    return None


def cleanly_applied_stash(git: Git) -> Replay | None:
    """Return the stash that was applied without a conflict since the last commit.

    Git records only the result. `stash pop` also drops the stash, so all commits are searched.
    """
    result = resolve_ref(git, "AUTO_MERGE")
    # A clean rebase or cherry-pick leaves AUTO_MERGE too, but has committed it.
    picks = (move for move in read_reflog(git) if not move.message.startswith(_PLAIN_MOVES))
    if not result or any(pick.tree == result for pick in picks):
        return None
    applied = _changed_blobs(git, "HEAD", result)
    for stash in _latest_stashes(git):
        stashed = _changed_blobs(git, f"{stash}^", stash)
        changed_since = _changed_blobs(git, f"{stash}^", "HEAD")
        uncontested = {path: stashed[path] for path in stashed.keys() - changed_since.keys()}
        if stashed.keys() & applied.keys() and uncontested.items() <= applied.items():
            return Replay(f"{stash}^", stash, "HEAD")
    return None


def _latest_stashes(git: Git) -> list[str]:
    listing = ("--batch-all-objects", "--unordered", "--batch-check=%(objectname) %(objecttype)")
    try:
        objects = git.run("cat-file", *listing, seconds=_STASH_SEARCH_SECONDS).stdout.split(b"\n")
    except PackageError:  # a huge repository must still be able to commit
        return []
    commits = b"\n".join(line.split()[0] for line in objects if line.endswith(b" commit"))
    stashes = ("--merges", "--grep=^On .*: ", "--grep=^WIP on ", f"-{_STASHES_SEARCHED}")
    return git.run("rev-list", *stashes, "--no-walk", "--stdin", stdin=commits).text.split()


def _changed_blobs(git: Git, old: str, new: str) -> dict[str, tuple[str, ...]]:
    """Return the old and new id of each changed file. That of a missing file has only zeros."""
    changes = git.run("diff-tree", "-r", "-z", "--no-renames", old, new).output_names
    return {
        p: tuple(about.split()[2:4]) for about, p in zip(changes[::2], changes[1::2], strict=True)
    }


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
    if commits.replay:
        paths += _changed_blobs(git, commits.replay.base, commits.replay.theirs)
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
