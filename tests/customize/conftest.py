"""An upstream with releases, and a repository that holds a copy of it in `p`."""

from pathlib import Path

import pytest

from tests.support.command_fixtures import isolated_home, run
from tests.support.customized_copy import Copy
from tests.support.program import Run

__all__ = ["isolated_home", "run"]


@pytest.fixture
def copy(tmp_path: Path, run: Run, monkeypatch: pytest.MonkeyPatch) -> Copy:
    made = Copy(tmp_path, run)
    monkeypatch.chdir(made.local.path)
    return made
