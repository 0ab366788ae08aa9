"""A small fleet on a real Git server, made once and copied for each test.

Three repositories, `team-0` to `team-2`, have two forks each: `apps/shop` and `apps/shop-1`, at
v1.0.0. Those of `team-1` and `team-2` were edited, and the latter collide with v1.1.0.
"""

import os
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[2] / "benchmarks"))

from synthetic_fleet import inventory, make_fleet, serving

from pkgupdate.cli import main
from tests.fleet.small_fleet import BASE, Fleet
from tests.support.program import Outcome, Run


@pytest.fixture(scope="session")
def served(processes, tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Path, int]]:
    """A folder whose repositories are served, and the port."""
    folder = tmp_path_factory.mktemp("served")
    make_fleet(folder / "template", BASE, repositories=3, forks=2, blueprints=2)
    with serving(folder) as port:
        yield folder, port


@pytest.fixture
def fleet(served: tuple[Path, int], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Fleet:
    folder, port = served
    own = folder / tmp_path.name
    shutil.copytree(folder / "template", own)
    config = tmp_path / "gitconfig"
    config.write_text(
        f'[url "git://127.0.0.1:{port}/{own.name}/"]\n\tinsteadOf = {BASE}/\n'
        "[user]\n\tname = you\n\temail = you@example.org\n"
    )
    for name in [name for name in os.environ if name.startswith(("GIT_", "PKGUPDATE_"))]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("PKGUPDATE_LOOK_UP_RELEASES", "false")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(config))
    monkeypatch.setenv("GIT_CONFIG_SYSTEM", str(Path(__file__).parents[1] / "gitconfig"))
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.setenv("PKGUPDATE_CONFIG", str(tmp_path / "config.yaml"))
    monkeypatch.chdir(tmp_path)
    file = tmp_path / "fleet.yaml"
    file.write_text(inventory([f"{BASE}/team-{number}.git" for number in range(3)]))
    return Fleet(own, file)


@pytest.fixture
def run(processes, capsys: pytest.CaptureFixture[str]) -> Run:
    """Run `pkgupdate fleet …` in this process, with two workers."""

    def call(*arguments: object) -> Outcome:
        capsys.readouterr()
        code = main(["fleet", *map(str, arguments), "--workers", "2"])
        out, err = capsys.readouterr()
        return Outcome(code, out, err)

    return call


@pytest.fixture(scope="session")
def kept(processes, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder in which `updated` caches its first fleet."""
    return tmp_path_factory.mktemp("updated")


@pytest.fixture
def updated(fleet: Fleet, run: Run, kept: Path, tmp_path: Path) -> None:
    """Put the fleet in the state after its first update, which is also built once and copied."""
    places = {kept / "served": fleet.folder, kept / "cache": tmp_path / "cache"}
    if any(kept.iterdir()):
        for copy, place in places.items():
            shutil.copytree(copy, place, dirs_exist_ok=True)
    else:
        assert "6 packages: 6 handed in.\n" in run("update").out
        for copy, place in places.items():
            shutil.copytree(place, copy)
