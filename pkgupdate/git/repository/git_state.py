"""Read Git's refs, reflog, index and state files. Hooks start here, so this imports very little."""

from typing import NamedTuple

from pkgupdate.git.repository.process import Git
from pkgupdate.util.regex import regex

LOG = ("log", "-z", "--no-show-signature")
_REBASE_STEP = regex(r"(?:rebase|pull)\b.*? \((\w+)\): ")
_PATCHED_BLOBS = regex(r"(?m)^index ([0-9a-f]+)\.\.([0-9a-f]+)")
_PLAIN_MOVES = ("commit", "checkout", "reset")
_REFLOG_LENGTH = 1000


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


class BlobChange(NamedTuple):
    """The ids of a file before and after a change. That of a missing file is empty."""

    old: str
    new: str


def read_reflog(git: Git, ref: str = "HEAD") -> list[Move]:
    """Return the latest moves of a ref, the last one first."""
    options = ("--walk-reflogs", "--format=%H %T %gs", f"-{_REFLOG_LENGTH}", ref, "--")
    return [Move(*line.split(" ", 2)) for line in git.run(*LOG, *options).output_names]


def uncommitted_result(git: Git) -> str:
    """Return the tree that Git's default strategy wrote last, unless it has been committed.

    A clean rebase or cherry-pick leaves AUTO_MERGE behind.
    """
    if not (result := resolve_ref(git, "AUTO_MERGE")):
        return ""
    picks = (move for move in read_reflog(git) if not move.message.startswith(_PLAIN_MOVES))
    return "" if any(pick.tree == result for pick in picks) else result


def changed_blobs(git: Git, old: str, new: str | None = None) -> dict[str, BlobChange]:
    """Return the files that differ between two trees, or between one and the index."""
    compare = ("diff-tree", "-r", old, new) if new else ("diff-index", "--cached", old)
    fields = git.run(*compare, "-z", "--no-renames", "--").output_names
    return {
        path: BlobChange(*(oid if oid.strip("0") else "" for oid in about.split()[2:4]))
        for about, path in zip(fields[::2], fields[1::2], strict=True)
    }


def index_stages(git: Git, option: str, *, below: str = ":/") -> dict[str, dict[int, str]]:
    """Return each file's blob ids by stage. option: `--unmerged` or `--resolve-undo`."""
    stages: dict[str, dict[int, str]] = {}
    for line in git.run_checked("ls-files", option, "-z", "--full-name", below).output_names:
        about, _, path = line.partition("\t")
        _, oid, stage = about.split(" ")
        stages.setdefault(path, {})[int(stage)] = oid
    return stages


def conflict_stages(git: Git) -> dict[str, dict[int, str]]:
    """Return the `index_stages` of the conflicts, whether they are open or resolved."""
    return {**index_stages(git, "--resolve-undo"), **index_stages(git, "--unmerged")}


def rebase_folder(git: Git) -> str | None:
    """Return the name of the folder with the state of the rebase in progress."""
    folders = ("rebase-merge", "rebase-apply")
    return next((folder for folder in folders if read_state_file(git, f"{folder}/onto")), None)


def is_applying(git: Git) -> bool:
    """Return whether `git am` or `git rebase --apply` is running."""
    return (git.own_folder / "rebase-apply").is_dir()


def is_applying_mail(git: Git) -> bool:
    """Return whether `git am` is running, and not on behalf of a rebase."""
    return (git.own_folder / "rebase-apply/applying").exists()


def has_mail_conflicted(git: Git) -> bool:
    """Return whether the current patch of `git am` has conflicts, open or resolved.

    The index may still remember those of an earlier patch or merge. Git takes the base and their
    side from the blobs that the patch names, so these identify its own.
    """
    if not is_applying_mail(git):
        return False
    blobs = _PATCHED_BLOBS.findall(read_state_file(git, "rebase-apply/patch"))
    old_ids, new_ids = tuple(old for old, _ in blobs), tuple(new for _, new in blobs)
    return any(
        stages.get(1, "").startswith(old_ids) or stages.get(3, "").startswith(new_ids)
        for stages in conflict_stages(git).values()
    )


def resolve_ref(git: Git, ref: str) -> str:
    """Return the id that a name stands for; empty if it does not exist."""
    return git.run("rev-parse", "-q", "--verify", ref).text


def read_state_file(git: Git, name: str) -> str:
    """Read a file in the Git directory; empty if it does not exist."""
    path = git.own_folder / name
    return path.read_text("utf-8", "replace") if path.is_file() else ""
