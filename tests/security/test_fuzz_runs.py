"""A few cases of each kind from `fuzz_runs.py`, including those that once revealed a bug."""

from pathlib import Path

import pytest

from tests.security.fuzz_runs import find
from tests.security.hostile_world import Finding, World


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(("kind", "seed"), [("fetch", 26), ("fetch", 27), ("plan", 28)])
def test_past_failing_seeds_stay_fixed(kind: str, seed: int) -> None:
    assert find(kind, seed) == ""


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("kind", ["prepared-fetch", "prepared-plan"])
def test_prepared_random_runs_find_no_problem(kind: str) -> None:
    assert [found for seed in range(15) if (found := find(kind, seed))] == []


@pytest.mark.integration
def test_random_run_detects_an_unexpected_write(tmp_path: Path) -> None:
    world = World(tmp_path)
    (world.up).mkdir()
    assert world.run("tree", "nowhere").code == 3
    with pytest.raises(Finding, match="wrote, and should only look"):
        world.run("init", ".")
