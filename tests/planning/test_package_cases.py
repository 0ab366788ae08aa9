"""The packages in testdata/cases/packages, compared with the results of kpt."""

import shutil
from pathlib import Path

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.upstream.address import parse_address
from tests.planning.package_cases import MARK, PAGE, World, expected, load, names, run_kpt, table
from tests.support.upstream_repo import fetch_package, update_package

OF_KPT = names()[::16]
"""Cases on which the installed kpt is tried again each time."""


@pytest.fixture(scope="module")
def world(tmp_path_factory: pytest.TempPathFactory) -> World:
    return World(tmp_path_factory.mktemp("world"), names())


@pytest.fixture
def cache(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(world.folder / "cache"))


@pytest.mark.parametrize("name", names())
@pytest.mark.slow
def test_package_case_gives_the_expected_result(
    name: str, world: World, cache: None, tmp_path: Path
) -> None:
    case, root = load(name), tmp_path / name
    fetch_package(parse_address(f"{world.catalog.path}.git/{name}@v1"), root)
    world.write(root, case.get("local", {}))
    options = {"ref": case.get("ref", "v2"), "strategy": case.get("strategy"), "allow_dirty": True}
    if "refused" in case:
        with pytest.raises(PkgUpdateError) as caught:
            update_package(root, **options)
        assert caught.value.code == case["refused"]
        assert "error" in case["kpt"]
        return
    plan = update_package(root, **options)
    assert world.short(root) == expected(name)
    is_different = case["kpt"].get("files") != expected(name)
    assert is_different == ("why" in case), "a difference needs its explanation"
    lost = {path for path, short in case.get("local", {}).items() if short} - expected(name).keys()
    told = [*plan.notes, *(f"{d.file} {d.new_path}" for d in plan.decisions)]
    assert all(any(path.partition("/")[0] in text for text in told) for path in lost)


@pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed")
@pytest.mark.parametrize("name", OF_KPT)
@pytest.mark.slow
def test_recorded_results_are_those_of_kpt(name: str, world: World) -> None:
    assert run_kpt(world, name) == load(name)["kpt"]


def test_docs_list_the_differences_from_kpt() -> None:
    assert PAGE.read_text().split(MARK)[1].strip() == table(), "run tests/planning/package_cases.py"
