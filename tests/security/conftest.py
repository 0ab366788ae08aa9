"""Isolate every test from the user's folders. A marker file shows whether a program ran."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from pkgupdate.cli import main
from tests.security.hostile_repo import RawRepo
from tests.security.hostile_run import Outcome, Run
from tests.support.details import details_of, summarized_reports

COMMAND = re.compile(r"^\s*::\w[^\n]*::|##\w*\[", re.MULTILINE)
"""What the runners of GitHub, Azure and TeamCity carry out when a program writes it."""


@pytest.fixture(autouse=True)
def isolated_home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("CACHE", "STATE"):
        monkeypatch.setenv(f"PKGUPDATE_{name}_DIR", str(tmp_path / "own" / name.lower()))
    monkeypatch.setenv("PKGUPDATE_CONFIG", str(tmp_path / "own" / "config.yaml"))
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    monkeypatch.setenv("GIT_CONFIG_SYSTEM", str(Path(__file__).parents[1] / "gitconfig"))
    for role in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{role}_NAME", "tester")
        monkeypatch.setenv(f"GIT_{role}_EMAIL", "tester@example.org")
    for name in ("NO_COLOR", "FORCE_COLOR", "KPT_CACHE_DIR", "VISUAL", "EDITOR"):
        monkeypatch.delenv(name, raising=False)


@pytest.fixture
def up(processes, tmp_path: Path) -> RawRepo:
    """The hostile upstream."""
    return RawRepo(tmp_path / "up")


@pytest.fixture
def work(processes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The user's folder, which is the working directory."""
    folder = tmp_path / "work"
    folder.mkdir()
    monkeypatch.chdir(folder)
    return folder


@pytest.fixture
def marker(tmp_path: Path) -> Iterator[Path]:
    """The file that a test's planted programs would create."""
    path = tmp_path / "a-program-ran"
    yield path
    assert not path.exists(), "code from the package was run"


@pytest.fixture
def run(processes, capsys: pytest.CaptureFixture[str]) -> Run:
    """Run a command in this process. It must not crash, or print raw escapes or CI commands."""

    def call(*arguments: object) -> Outcome:
        capsys.readouterr()
        with summarized_reports() as reports:
            code = main([str(argument) for argument in arguments])
        outcome = Outcome(code, *capsys.readouterr(), details_of(reports))
        assert code in (0, 1, 2, 3), outcome.shown
        assert "Traceback" not in outcome.shown
        characters = set(outcome.shown.replace("\r\n", "\n"))  # as the lines of some files end
        raw = [char for char in characters if not char.isprintable() and char not in "\n\t"]
        assert not raw, raw
        printed = outcome.out + outcome.err  # only printing escapes CI commands
        assert not COMMAND.search(printed), COMMAND.search(printed)
        return outcome

    return call
