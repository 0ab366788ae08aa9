"""Where the walk of a package through upstream's history stands, for as long as it has not ended.

The file lies beside the journal of the package, and is written anew after each step.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, NamedTuple

from pkgupdate.errors import ApplyError, newer_format
from pkgupdate.journal.state import locked, state_directory, state_error
from pkgupdate.locks import open_file, replacing

_NAME: Final = "stopped-walk"
_FORMAT: Final = 2
"""Format 1 has neither a `format` key nor `resolved`."""


class StoppedWalk(NamedTuple):
    """What `update --continue`, `--skip` and `--abort` need to know.

    target: the ref that was asked for, None for that of the Kptfile. flags: how it was asked for.
    start: the local commit before the walk; head: the one that its next step is made on.
    staged: a tree as the index was before the walk; empty until that has begun.
    edited: paths of the repository that were changed and not committed then.
    since: upstream's commit that the package was at then.
    base: upstream's commit that the package is at: a step without effect moves no lock.
    made: the commits of its steps. left: so many steps.
    at: upstream's commit that comes next, and its subject.
    has_collided: does that one wait for a decision?
    resolved: the commit, ref and kind of ref that `target` meant when the walk began.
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


def stopped_walk(root: Path) -> StoppedWalk | None:
    """The walk of the package at `root` that has not ended; None if there is none.

    Of another user's nobody can tell.

    Raises ApplyError `journal-broken`, `state-unusable`.
    """
    file = state_directory(root) / _NAME
    try:
        with open_file(file) as stored:
            fields = dict(json.load(stored))
        if (version := fields.pop("format", 1)) > _FORMAT:
            raise newer_format("the stopped walk", str(file), version)
        return StoppedWalk(**fields)
    except (FileNotFoundError, PermissionError):
        return None
    except OSError as error:
        raise state_error(file.parent, error) from error
    except (ValueError, TypeError) as error:
        raise ApplyError(
            "journal-broken",
            "what is known of the stopped walk cannot be read",
            why=str(error),
            hint=f"remove {file}; the steps that were made are commits",
        ) from error


def keep_walk(root: Path, walk: StoppedWalk | None) -> None:
    """Remember where the walk stands; None: it has ended. Raises ApplyError `state-unusable`."""
    with locked(root) as state:
        file = state / _NAME
        try:
            if walk is None:
                with suppress(FileNotFoundError):
                    file.unlink()
                return
            with replacing(file) as new:
                new.touch(0o600)
                new.write_text(json.dumps({"format": _FORMAT, **walk._asdict()}, default=str))
        except OSError as error:
            raise state_error(state, error) from error
