"""The progress of an unfinished `update --walk`, saved beside the journal after each step."""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, NamedTuple

from pkgupdate.errors import ApplyError, newer_format_error
from pkgupdate.journal.state import lock_package, state_directory, state_error
from pkgupdate.util.locks import atomic_replacement, open_file

_NAME: Final = "stopped-walk"
_FORMAT: Final = 2
"""Format 1 has neither a `format` key nor `resolved`."""


class StoppedWalk(NamedTuple):
    """The state needed by `update --continue`, `--skip` and `--abort`.

    target: the requested ref, or None for the Kptfile's.
    flags: the options that the walk was started with.
    start: the local commit before the walk.
    head: the parent commit for the next step.
    staged: the index before the walk, as a tree; empty until the walk begins.
    edited: the paths with uncommitted changes before the walk.
    since: the package's upstream commit before the walk.
    base: its current upstream commit; a step without effect does not update the lock.
    made: the commits created so far.
    left: the number of remaining steps.
    at, subject: the next upstream commit.
    has_collided: whether that commit has unresolved collisions.
    resolved: the commit, ref and ref type of `target` when the walk began.
    """

    target: str | None
    flags: Mapping[str, Any]
    start: str
    head: str
    staged: str = ""
    edited: Sequence[str] = ()
    since: str = ""
    base: str = ""
    made: Sequence[str] = ()
    left: int = 0
    at: str = ""
    subject: str = ""
    has_collided: bool = False
    resolved: Sequence[Any] = ()


def load_stopped_walk(root: Path) -> StoppedWalk | None:
    """Load the package's unfinished walk; None if there is none or it is another user's.

    Raises ApplyError `journal-broken`, `state-unusable`.
    """
    file = state_directory(root) / _NAME
    try:
        with open_file(file) as stored:
            fields = dict(json.load(stored))
        if (version := fields.pop("format", 1)) > _FORMAT:
            raise newer_format_error("the stopped walk", str(file), version)
        return StoppedWalk(**fields)
    except FileNotFoundError, PermissionError:
        return None
    except OSError as error:
        raise state_error(file.parent, error) from error
    except (ValueError, TypeError) as error:
        raise ApplyError(
            "journal-broken",
            "cannot read the state of the stopped walk",
            why=str(error),
            hint=f"remove {file}; the completed steps are already committed",
        ) from error


def save_walk_progress(root: Path, walk: StoppedWalk | None) -> None:
    """Save the walk's progress, or delete it if None. Raises ApplyError `state-unusable`."""
    with lock_package(root) as state:
        file = state / _NAME
        try:
            if walk is None:
                with suppress(FileNotFoundError):
                    file.unlink()
                return
            with atomic_replacement(file) as new:
                new.touch(0o600)
                new.write_text(json.dumps({"format": _FORMAT, **walk._asdict()}, default=str))
        except OSError as error:
            raise state_error(state, error) from error
