"""Remember which changes the last command made in a repository, for `undo` without a package.

The file is beside the packages' journals, because it must outlast their records: after they are
undone, those that remain must not count as the last run. It is JSON with `format`, `run`, and the
ids of the run's `records`. Without a readable one, no record belongs to the last run.
"""

import json
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from pkgupdate.journal.state import state_directory
from pkgupdate.util.locks import atomic_replacement, open_file
from pkgupdate.util.repository import find_repository
from pkgupdate.util.run_id import current_run

_FORMAT: Final = 1
_NAME: Final = "last-run"


def add_to_last_run(root: Path, record_id: str) -> None:
    """Note a finished change of the package at `root`. A failure does not fail that change."""
    if find_repository(root.resolve()) is None:
        return  # nothing is committed here
    file = _file_for(root)
    run, records = _read(file)
    earlier = records if run == current_run() else []
    content = {"format": _FORMAT, "run": current_run(), "records": [*earlier, record_id]}
    with suppress(OSError):
        file.unlink(missing_ok=True)  # if the write fails, the earlier run must not stay the last
        with atomic_replacement(file) as new:
            new.touch(0o600)
            new.write_text(json.dumps(content), encoding="utf-8")


def is_in_last_run(root: Path, record_id: str) -> bool:
    """Return whether the last command that changed any package made this change."""
    return record_id in _read(_file_for(root))[1]


def _file_for(root: Path) -> Path:
    return state_directory(root).with_name(_NAME)


def _read(file: Path) -> tuple[str, Sequence[str]]:
    with suppress(OSError, ValueError), open_file(file) as stream:
        match json.load(stream):
            case {"format": version, "run": str(run), "records": list(ids)} if version == _FORMAT:
                return run, ids
    return "", []
