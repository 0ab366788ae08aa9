"""Fixtures for whole commands, isolated from the user's folders and Git settings."""

import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from pkgupdate.cli import main
from tests.support.details import summarized_reports
from tests.support.example import EXAMPLE, git
from tests.support.forks import Fork
from tests.support.program import Outcome, Run


@pytest.fixture(autouse=True)
def isolated_home(
    tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch
) -> Path:
    """Redirect the cache, state and config to a temporary folder, and return it."""
    # `mktemp` lists the folders of all earlier tests to find a free number.
    homes = tmp_path_factory.getbasetemp() / "homes"
    homes.mkdir(exist_ok=True)
    home = Path(tempfile.mkdtemp(dir=homes))
    for name in ("CACHE", "STATE"):
        monkeypatch.setenv(f"PKGUPDATE_{name}_DIR", str(home / name.lower()))
    monkeypatch.setenv("PKGUPDATE_CONFIG", str(home / "config.yaml"))
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", "/dev/null")
    monkeypatch.setenv("GIT_CONFIG_SYSTEM", str(Path(__file__).parents[1] / "gitconfig"))
    for role in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{role}_NAME", "tester")
        monkeypatch.setenv(f"GIT_{role}_EMAIL", "tester@example.org")
    for name in ("NO_COLOR", "FORCE_COLOR", "KPT_CACHE_DIR", "VISUAL", "EDITOR"):
        monkeypatch.delenv(name, raising=False)
    return home


@pytest.fixture
def run(processes, capsys: pytest.CaptureFixture[str]) -> Run:
    """Run a command in this process."""

    def call(*arguments: object) -> Outcome:
        capsys.readouterr()
        with summarized_reports() as reports:
            code = main([str(argument) for argument in arguments])
        out, err = capsys.readouterr()
        return Outcome(code, out, err, reports)

    return call


@pytest.fixture(scope="session")
def example_cache(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A session-wide cache of the example's repositories and state, filled by the first test."""
    return tmp_path_factory.mktemp("example_cache")


@pytest.fixture(scope="session")
def example(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The fixed location of the example's repositories: a fork records its upstream's path."""
    return tmp_path_factory.mktemp("example")


@pytest.fixture
def upstream(processes, example_cache: Path, example: Path) -> str:
    """The address of the example's upstream, with the tags v1 and v2."""
    repo = example / "upstream"
    shutil.rmtree(example)
    example.mkdir()
    if not (example_cache / "upstream").exists():
        git(example, "init", "-q", "-b", "main", str(repo))
        for version in ("v1", "v2"):
            subprocess.run(["rm", "-rf", repo / "shop"], check=True)
            subprocess.run(["cp", "-R", EXAMPLE / version, repo / "shop"], check=True)
            git(repo, "add", "-A")
            git(repo, "commit", "-qm", version)
            git(repo, "tag", version)
        shutil.copytree(repo, example_cache / "upstream")
    else:
        shutil.copytree(example_cache / "upstream", repo)
    return f"file://{repo}/.git/shop"


@pytest.fixture
def shop(
    upstream: str,
    example_cache: Path,
    example: Path,
    isolated_home: Path,
    run: Run,
    monkeypatch: pytest.MonkeyPatch,
) -> Path:
    """The example package, fetched at v1 and with the local edits, committed."""
    yours = example / "yours"
    places = {example_cache / "home": isolated_home, example_cache / "yours": yours}
    if not (example_cache / "yours").exists():
        git(example, "init", "-q", "-b", "main", str(yours))
        monkeypatch.chdir(yours)
        assert run("get", f"{upstream}@v1", "shop").code == 0
        git(yours, "add", "-A")
        git(yours, "commit", "-qm", "get")
        git(yours, "apply", "--directory=shop", str(EXAMPLE / "local-edits.patch"))
        (yours / "shop" / "hpa.yaml").unlink()
        git(yours, "add", "-A")
        git(yours, "commit", "-qm", "ours")
        for kept, place in places.items():
            shutil.copytree(place, kept)
    else:
        for kept, place in places.items():
            shutil.copytree(kept, place, dirs_exist_ok=True)
    monkeypatch.chdir(yours)
    return yours / "shop"


@pytest.fixture
def fork(tmp_path: Path, run: Run, monkeypatch: pytest.MonkeyPatch) -> Fork:
    made = Fork(tmp_path, run)
    monkeypatch.chdir(made.local)
    return made
