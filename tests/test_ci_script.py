"""The stages of `.ci/run`, and its rule that no test is skipped."""

import re
import shutil
import subprocess
import sys
import sysconfig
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


@pytest.mark.usefixtures("processes")
def test_an_unknown_stage_is_refused_before_any_stage_runs():
    done = subprocess.run([ROOT / ".ci/run", "lint", "typo"], capture_output=True, text=True)
    assert (done.returncode, done.stdout) == (2, "")
    assert 'no stage "typo"' in done.stderr


@pytest.mark.usefixtures("processes")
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


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    ("decorator", "parameter", "outcome"),
    [
        ("", "", "1 failed"),
        ("", "repository", "1 deselected"),
        ("@pytest.mark.quick", "repository", "1 passed"),
    ],
)
def test_a_quick_test_starts_no_undeclared_process(tmp_path, decorator, parameter, outcome):
    (tmp_path / "test_sample.py").write_text(
        "import pytest, subprocess\n@pytest.fixture\ndef repository(processes): ...\n"
        f"{decorator}\ndef test_it({parameter}): subprocess.run('true')\n"
    )
    options = ["--disable-plugin-autoload", "-p", "tests.support.integration"]
    command = [sys.executable, "-m", "pytest", *options, "-m", "not integration", tmp_path]
    assert outcome in subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout


@pytest.mark.usefixtures("processes")
def test_integration_tests_can_be_limited_to_folders(tmp_path):
    for name in ("git", "cli"):
        (tmp_path / name).mkdir()
        (tmp_path / name / f"test_{name}.py").write_text(
            "def test_quick(): ...\ndef test_integration(processes): ...\n"
            "import pytest\n@pytest.mark.integration\ndef test_expensive(): ...\n"
        )
    options = ["--disable-plugin-autoload", "-p", "tests.support.integration", "--co", "-q"]
    command = [sys.executable, "-m", "pytest", *options, "--integration-in=git"]
    listed = subprocess.check_output(command, cwd=tmp_path, text=True)
    assert [line for line in listed.splitlines() if "::" in line] == [
        "cli/test_cli.py::test_quick",
        "cli/test_cli.py::test_expensive",
        "git/test_git.py::test_quick",
        "git/test_git.py::test_integration",
        "git/test_git.py::test_expensive",
    ]


@pytest.mark.usefixtures("processes")
def test_processes_run_the_checkout(tmp_path):
    program = Path(shutil.which("pkgupdate")).resolve()
    assert program.parent == Path(sysconfig.get_path("scripts")).resolve()
    code = "import pkgupdate; print(pkgupdate.__file__)"
    loaded = subprocess.check_output([sys.executable, "-S", "-c", code], cwd=tmp_path, text=True)
    assert Path(loaded.strip()).is_relative_to(ROOT)


SWEEP = """\
import pytest
from tests.support.seeds import full_only, rounds, seeds

@pytest.mark.parametrize("seed", seeds(3, default=1))
def test_seed(seed): ...

@pytest.mark.parametrize(("kind", "size"), [("a", rounds(9, default=2)), *full_only(("b", 1))])
def test_case(kind, size): ...
"""


def collect_sweep(folder, source, *options):
    folder.mkdir()
    (folder / "test_sweep.py").write_text(source)
    plugins = ["--disable-plugin-autoload", "-p", "tests.support.seeds"]
    command = [sys.executable, "-m", "pytest", *plugins, "--co", "-q", *options]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True)


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    ("options", "cases"), [((), ["0", "a-2"]), (("--full",), ["0", "1", "2", "a-9", "b-1"])]
)
def test_only_a_full_run_has_every_case_of_a_sweep(tmp_path, options, cases):
    listed = collect_sweep(tmp_path / "merge", SWEEP, *options).stdout
    assert re.findall(r"::\w+\[(.*)\]", listed) == cases


@pytest.mark.usefixtures("processes")
def test_a_named_test_runs_all_its_cases(tmp_path):
    listed = collect_sweep(tmp_path / "merge", SWEEP, "test_sweep.py::test_seed").stdout
    assert re.findall(r"::\w+\[(.*)\]", listed) == ["0", "1", "2"]


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    ("folder", "source"),
    [("merge", f"{SWEEP}\npytestmark = pytest.mark.full\n"), ("compat", SWEEP)],
    ids=["whole module", "compatibility test"],
)
def test_every_module_and_compatibility_test_runs_by_default(tmp_path, folder, source):
    done = collect_sweep(tmp_path / folder, source)
    assert done.returncode == pytest.ExitCode.USAGE_ERROR
    assert "runs only with --full" in done.stderr


MARKED = """\
import pytest

@pytest.mark.matrix("kind", "name", "size")
@pytest.mark.parametrize("size", [1, 2])
@pytest.mark.parametrize(("kind", "name"), [("a", "x"), ("a", "y"), ("b", "x")])
def test_tables(kind, name, size): ...

@pytest.mark.sweep(2)
@pytest.mark.parametrize("seed", range(10, 20))
def test_sweep(seed): ...
"""


@pytest.mark.usefixtures("processes")
def test_a_matrix_runs_each_value_once_and_a_sweep_some_cases(tmp_path):
    listed = collect_sweep(tmp_path / "merge", MARKED).stdout
    cases = ["a-x-1", "a-y-2", "b-x-1", "10", "15"]
    assert re.findall(r"::\w+\[(.*)\]", listed) == cases


def test_a_weekly_workflow_runs_all_seeds():
    workflow = (ROOT / ".github/workflows/checks.yml").read_text()
    assert re.search(r'schedule: \[{cron: "\d+ \d+ \* \* \d"}\]', workflow)
    assert re.search(r"FULL: .*event_name == 'schedule'.* && 'full'", workflow)
    assert ".ci/run $FULL $STAGES" in workflow


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("mode", [[], ["full"]])
def test_only_a_full_run_passes_the_option_to_each_test_stage(tmp_path, mode):
    programs = {"scripts/test": 'echo "pytest $*"', ".venv/bin/python": "echo true"}
    for path, body in {**programs, "scripts/environment": "prepare() { :; }"}.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(f"#!/bin/sh\n{body}\n")
        (tmp_path / path).chmod(0o755)
    shutil.copytree(ROOT / ".ci", tmp_path / ".ci")
    stages = [stage for stage in STAGES if stage.endswith("tests")]
    printed = subprocess.check_output([tmp_path / ".ci/run", *mode, *stages], text=True)
    runs = [line.split() for line in printed.splitlines() if line.startswith("pytest ")]
    assert ["--full" in run for run in runs] == [bool(mode)] * 2
