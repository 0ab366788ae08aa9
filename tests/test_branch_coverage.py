"""The plugin that enforces the coverage floor counts what coverage.py counts."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import branch_coverage, coverage_parts
from tests.support.branch_coverage import ROOT, TABLE, Table, compile_with_probes

pytestmark = pytest.mark.usefixtures("processes")

SAMPLE = '''\
"""A docstring."""
from functools import cache
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    import absent

class Row(NamedTuple):
    """Another one."""
    size: absent.Size
    """Of a field."""

    def stub(self): ...

@cache
def classify(numbers):
    global last
    for number in numbers:
        if number < 0:
            break
        elif number == 0:
            continue
        else:
            last = (
                number
            )
    while True:
        try:
            first = numbers[0]
        except IndexError:
            first = 0
        while first > 5:
            first -= 1
        return first

assert Row.__doc__ == "Another one." and Row._fields == ("size",)
'''


@pytest.mark.parametrize("numbers", [None, (), (0,), (7, -1), (1, 0)])
def test_the_counts_are_those_of_coverage_py(tmp_path, numbers):
    file = tmp_path / "sample.py"
    file.write_text(SAMPLE + ("" if numbers is None else f"classify({numbers})\n"))
    reached = Table()
    exec(compile_with_probes(str(file), reached), {TABLE: reached.has_run, "__name__": __name__})
    for words in (["run", "--branch", "sample.py"], ["json", "--quiet"]):
        subprocess.run([sys.executable, "-m", "coverage", *words], cwd=tmp_path, check=True)
    totals = json.loads((tmp_path / "coverage.json").read_text())["totals"]
    assert len(reached.has_run) == totals["num_statements"] + totals["num_branches"]
    assert sum(reached.has_run) == totals["covered_lines"] + totals["covered_branches"]


@pytest.mark.slow
def test_a_run_below_the_floor_fails_with_the_figure_of_its_workers():
    options = ["-p", "tests.support.branch_coverage", "-n", "1", "tests/util/test_preload.py"]
    command = [sys.executable, "-m", "pytest", "-m", "not integration", *options]
    done = subprocess.run(command, cwd=Path(__file__).parents[1], capture_output=True, text=True)
    (figure,) = (line for line in done.stdout.splitlines() if "the floor is" in line)
    assert 0 < float(figure.partition("%")[0]) < 50
    assert done.returncode == 1 and " failed" not in done.stdout


@pytest.mark.slow
def test_a_part_below_the_floor_passes_and_writes_what_its_workers_ran(tmp_path):
    options = ["-p", "tests.support.branch_coverage", f"--coverage-parts={tmp_path}", "-n", "1"]
    selection = ["-m", "not integration", "--splits=2", "--group=2", "tests/util/test_lines.py"]
    subprocess.run([sys.executable, "-m", "pytest", *options, *selection], cwd=ROOT, check=True)
    part = coverage_parts.Part(**json.loads((tmp_path / "2-of-2.json").read_text()))
    assert set() < set(part.ran) < set(part.collected)
    assert any(part.reached[key] for key in part.reached if key.startswith("pkgupdate/util/lines"))


@pytest.mark.parametrize(("has_run", "exit_code"), [(True, 0), (False, 1)])
def test_the_floor_applies_to_the_joined_parts(tmp_path, monkeypatch, has_run, exit_code):
    monkeypatch.setattr(coverage_parts, "digest_sources", lambda root: "now")
    for number, table in enumerate([{"a": True, "b": False}, {"a": False, "b": has_run}], 1):
        coverage_parts.write_part(tmp_path, coverage_parts.Part(number, 2, "now", [], [], table))
    assert branch_coverage.main(tmp_path) == exit_code
