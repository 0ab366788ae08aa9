"""The stages of `.ci/run`, and its rule that no test is skipped."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
SCRIPT = (ROOT / ".ci/run").read_text()
STAGES = re.search(r"(?m)^STAGES=\((.*)\)", SCRIPT)[1].split()


def test_every_stage_is_described_and_the_fast_checks_come_first():
    assert re.findall(r"(?m)^# {5}([a-z-]+) +\d+ (?:s|min) ", SCRIPT) == STAGES
    assert re.findall(r"(?m)^stage_([a-z-]+)\(\)", SCRIPT) == STAGES
    assert STAGES[:2] == ["lint", "types"]


def test_the_workflow_runs_every_stage():
    workflow = (ROOT / ".github/workflows/checks.yml").read_text()
    jobs = re.search(r"stages: \[(.*)\]", workflow)[1]
    assert jobs.replace(",", "").split() == STAGES


def test_an_unknown_stage_is_refused_before_any_stage_runs():
    done = subprocess.run([ROOT / ".ci/run", "lint", "typo"], capture_output=True, text=True)
    assert (done.returncode, done.stdout) == (2, "")
    assert 'no stage "typo"' in done.stderr


@pytest.mark.parametrize(
    ("source", "passes"),
    [
        ("def test_it(): pytest.skip('no helm')", False),
        ("@pytest.mark.skipif(True, reason='no helm')\ndef test_it(): ...", False),
        ("pytest.importorskip('absent', reason='no helm')", False),
        ("@pytest.mark.may_skip\ndef test_it(): pytest.skip('no helm')", True),
    ],
)
def test_a_skipped_test_fails_unless_it_may_skip(tmp_path, source, passes):
    (tmp_path / "test_sample.py").write_text(f"import pytest\n{source}\n")
    options = ["--disable-plugin-autoload", "-p", "tests.support.fail_on_skip", "--fail-on-skip"]
    command = [sys.executable, "-m", "pytest", *options, tmp_path]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert (done.returncode == 0) is passes
    assert ("--fail-on-skip: Skipped: no helm" in done.stdout) is not passes
