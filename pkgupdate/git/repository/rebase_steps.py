"""Read the steps of a rebase: what it has stopped for, and which commits it left out.

A commit that you drop looks like one that became empty, unless Git's list of steps is known. That
list is deleted right after `post-rewrite`, so the hook stores the dropped commits for `resolve`.
"""

from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress

from pkgupdate.git.repository.git_state import Move, read_state_file
from pkgupdate.git.repository.process import Git
from pkgupdate.util.lines import plain_lines

_RECORD = "pkgupdate-dropped-commits"
_FORMAT = "1"
_DROP = ("drop", "d")
_PICK = ("pick", "p", "reword", "r", "edit", "e")
_SQUASH = ("squash", "s", "fixup", "f")
_SHORTEST_ID = 7


def is_stopped_after_pick(git: Git) -> bool:
    """Return whether the pick that a rebase stopped at is committed, as at an `edit` stop."""
    if not (steps := _done_steps(git)):
        return False
    # Git also intends to amend HEAD if a squash has a conflict.
    waits_for_amendment = read_state_file(git, "rebase-merge/amend") and steps[-1][0] not in _SQUASH
    return bool(waits_for_amendment) or not (git.own_folder / "MERGE_MSG").exists()


def commit_being_picked(git: Git) -> str:
    """Return the commit that a rebase is applying or has stopped at; empty if there is none."""
    if steps := _done_steps(git):
        is_pick = steps[-1][0] in (*_PICK, *_SQUASH)
        return next(iter(_operands(steps[-1:])), "") if is_pick else ""
    return read_state_file(git, "rebase-apply/original-commit").strip()


def dropped_commits(
    git: Git, onto: str, old_head: str, without_successor: Collection[str]
) -> tuple[str, ...]:
    """Return the commits of a rebased branch that the user is known to have left out."""
    if (picked := _picked_commits(git)) is None:
        header, *commits = plain_lines(read_state_file(git, _RECORD)) or [""]
        return tuple(commits) if header == _header(onto, old_head) else ()
    # An interactive rebase stops at an empty pick, so only the user can have skipped it.
    skipped: list[str] = []
    steps = _done_steps(git)
    if steps and not (git.own_folder / "rebase-merge/drop_redundant_commits").exists():
        squashed = _operands(step for step in steps if step[0] in _SQUASH)
        skipped = [commit for commit in without_successor if not commit.startswith(squashed)]
    originals = git.run("rev-list", "--no-merges", f"{onto}..{old_head}").text.split()
    return tuple(c for c in originals if c in skipped or not c.startswith(picked))


def picks_followed_by_commit(moves: Sequence[Move]) -> list[str]:
    """Return the picks at whose `edit` stop the user committed. The last move comes first.

    A commit is split with `git reset HEAD^` and new commits, which keep neither date nor subject.
    """
    picks = []
    has_committed = False
    for move in moves:
        if move.rebase_step == "edit" and has_committed:
            picks.append(move.commit)
        if move.rebase_step:
            has_committed = False
        elif move.message.startswith("commit"):
            has_committed = True
    return picks


def store_dropped_commits(git: Git, onto: str, old_head: str, dropped: tuple[str, ...]) -> None:
    """Keep the answer of `dropped_commits`. Without it, `resolve` may ask a needless question."""
    record = git.own_folder / _RECORD
    with suppress(OSError):
        record.unlink(missing_ok=True)
        if dropped:
            record.write_text("\n".join((_header(onto, old_head), *dropped, "")))


def _header(onto: str, old_head: str) -> str:
    return f"format {_FORMAT} {onto} {old_head}"


def _done_steps(git: Git) -> list[list[str]]:
    lines = plain_lines(read_state_file(git, "rebase-merge/done"))
    return [words for line in lines if (words := line.split()) and words[0] != "#"]


def _operands(steps: Iterable[list[str]]) -> tuple[str, ...]:
    """Return the commits of these steps. An option may come first, as in `fixup -C ID`."""
    return tuple(word for step in steps for word in step[1:3] if len(word) >= _SHORTEST_ID)


def _picked_commits(git: Git) -> tuple[str, ...] | None:
    """Return the ids, which may be abbreviated, that the running rebase was asked to pick."""
    if steps := _done_steps(git):
        return _operands(step for step in steps if step[0] not in _DROP)
    if mails := sorted(git.own_folder.glob("rebase-apply/[0-9]*")):
        texts = (read_state_file(git, f"rebase-apply/{mail.name}") for mail in mails)
        return tuple(text.removeprefix("From ").partition(" ")[0] for text in texts)
    return None
