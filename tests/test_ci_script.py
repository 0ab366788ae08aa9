"""The stages of `.ci/run`, and its rule that no test is skipped."""

import os
import re
import shutil
import subprocess
import sys
import sysconfig
from itertools import chain
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
SCRIPT = (ROOT / ".ci/run").read_text()
STAGES = re.search(r"(?m)^STAGES=\((.*)\)", SCRIPT)[1].split()
WORKFLOW = (ROOT / ".github/workflows/checks.yml").read_text()


def test_every_stage_is_described_and_the_fast_checks_come_first():
    assert re.findall(r"(?m)^# {5}([a-z-]+) +\d+ (?:s|min) ", SCRIPT) == STAGES
    assert set(re.findall(r"(?m)^stage_([a-z-]+)\(\)", SCRIPT)) == {*STAGES, "coverage"}
    assert STAGES[:2] == ["lint", "types"]


def test_the_workflow_runs_every_stage():
    stages = " ".join(re.findall(r"{stages: ([a-z -]+)", WORKFLOW)).split()
    assert list(dict.fromkeys(stages)) == STAGES


def test_the_workflow_runs_every_part_and_applies_the_floor():
    parts = re.findall(r"{stages: tests, part: (\d+)}", WORKFLOW)
    count = len(parts)
    assert list(map(int, parts)) == list(range(1, count + 1))
    assert f"format('--shard {{0}}/{count}', matrix.part)" in WORKFLOW
    assert 'COVERAGE: "yes"' in WORKFLOW
    assert "run: .ci/run coverage" in WORKFLOW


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


ROUTES = """\
import pytest

pytestmark = pytest.mark.routes("source")

@pytest.mark.parametrize("case", [1, 2, 3])
@pytest.mark.parametrize("source", ["git", "url", "chart"])
def test_everywhere(source, case): ...

@pytest.mark.parametrize("source", ["chart"])
def test_only_charts(source): ...
"""


@pytest.mark.usefixtures("processes")
def test_the_main_route_keeps_every_case_and_each_other_route_a_sample(tmp_path):
    listed = collect_sweep(tmp_path / "merge", ROUTES).stdout
    expected = ["git-1", "git-2", "git-3", "url-1", "chart-2", "chart"]
    assert re.findall(r"::\w+\[(.*)\]", listed) == expected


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
    assert re.search(r'schedule: \[{cron: "\d+ \d+ \* \* \d"}\]', WORKFLOW)
    assert re.search(r"FULL: .*event_name == 'schedule'.* && 'full'", WORKFLOW)
    assert ".ci/run $FULL $SHARD $STAGES" in WORKFLOW


STAND_INS = {
    "scripts/environment": "prepare() { :; }",
    "scripts/test": 'echo "pytest $VENV $*"; [ -z "$TESTS_FAIL" ] || exit 1'
    '\n[ -z "$COVERAGE_FILE" ] || touch "$COVERAGE_FILE"',
    **{f"scripts/{name}": "" for name in ("docs", "release", "smoke-wheel")},
    **{f".venv/bin/{name}": "" for name in ("ruff", "mypy", "check-jsonschema", "zizmor")},
    ".venv/bin/python": 'case "$*" in *coverage\\ r*) echo floor; exit $FLOOR; esac; echo true',
}


@pytest.fixture
def ci_run(processes, tmp_path):
    """Run the script with programs that only print their arguments."""
    for path, body in STAND_INS.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(f"#!/bin/sh\n{body}\n")
        (tmp_path / path).chmod(0o755)
    shutil.copytree(ROOT / ".ci", tmp_path / ".ci")

    def run(*words, **variables):
        environment = {"PATH": os.environ["PATH"], **variables}
        command = [tmp_path / ".ci/run", *words]
        return subprocess.run(command, env=environment, capture_output=True, text=True)

    return run


def pytest_runs(done):
    return [line.split() for line in done.stdout.splitlines() if line.startswith("pytest ")]


@pytest.mark.parametrize("mode", [[], ["full"]])
def test_only_a_full_run_passes_the_option_to_each_test_stage(ci_run, mode):
    runs = pytest_runs(ci_run(*mode, "tests", "newer-tests"))
    assert ["--full" in run for run in runs] == [bool(mode)] * 2


@pytest.mark.parametrize(
    ("words", "is_sample"), [([], True), (["full"], False), (["newer-tests"], False)]
)
def test_only_a_default_run_of_all_stages_samples_the_newer_tests(ci_run, words, is_sample):
    *_, newer_tests = pytest_runs(ci_run(*words))
    assert (newer_tests[1], "--splits=3" in newer_tests) == (".venv-python3.15", is_sample)


def test_a_plain_run_differs_from_a_part_only_in_its_selection(ci_run):
    [whole] = pytest_runs(ci_run("tests"))
    [part] = pytest_runs(ci_run("--shard", "1/3", "tests"))
    assert whole == [word for word in part if not word.startswith(("--split", "--group"))]


@pytest.mark.parametrize(
    ("mode", "variables", "is_measured"),
    [([], {}, False), (["full"], {}, True), ([], {"COVERAGE": "yes"}, True)],
    ids=["default", "full", "workflow"],
)
def test_only_a_full_run_and_the_workflow_measure_coverage(ci_run, mode, variables, is_measured):
    done = ci_run(*mode, "tests", **variables)
    has_plugin = ["--cov" in run for run in pytest_runs(done)]
    assert (done.returncode, has_plugin) == (0, [is_measured])
    assert ("floor" in done.stdout) is is_measured


def test_a_run_below_the_floor_fails(ci_run):
    assert ci_run("full", "tests", FLOOR="1").returncode == 1
    assert ci_run("coverage", FLOOR="1").returncode == 1


def test_the_floor_needs_every_part(ci_run):
    for part in ("1/2", "2/2"):
        done = ci_run("coverage")
        assert (done.returncode, "is missing" in done.stderr) == (1, True)
        ci_run("full", "--shard", part, "tests")
    assert "floor" in ci_run("coverage").stdout


@pytest.mark.parametrize("mode", [[], ["full"]])
def test_a_failed_test_ends_the_run(ci_run, mode):
    done = ci_run(*mode, "tests", "newer-tests", TESTS_FAIL="yes")
    assert (done.returncode, len(pytest_runs(done))) == (1, 1)
    assert "floor" not in done.stdout


def test_a_shard_selects_its_part_of_both_test_stages(ci_run):
    done = ci_run("full", "--shard", "2/5", "tests", "newer-tests")
    tests, newer_tests = pytest_runs(done)
    assert {"--full", "--group=2", "--splits=5"} <= set(tests) & set(newer_tests)
    assert "floor" not in done.stdout


@pytest.mark.parametrize("words", [[], ["tests"], ["0/3"], ["4/3"], ["1/0"], ["1"], ["1/3/5"]])
def test_a_shard_that_does_not_exist_is_refused(ci_run, words):
    done = ci_run("--shard", *words)
    assert (done.returncode, done.stdout) == (2, "")
    assert "such as 1/3" in done.stderr


def test_the_projects_python_runs_every_test_and_the_latest_one_may_skip(ci_run):
    tests, newer_tests = pytest_runs(ci_run("--shard", "1/3", "tests", "newer-tests"))
    version = (ROOT / ".python-version").read_text().strip()
    assert (tests[1], "--fail-on-skip" in tests) == (f".venv-python{version}", True)
    assert (newer_tests[1], "--fail-on-skip" in newer_tests) == (".venv-python3.15", False)


UNSELECTED = """
def test_integration(processes): ...

@pytest.mark.slow
@pytest.mark.parametrize("case", range(4))
def test_slow(case): ...
"""


@pytest.mark.integration
@pytest.mark.parametrize("mode", [[], ["--full"]], ids=["default", "full"])
def test_the_parts_share_the_selected_tests_evenly_and_run_each_once(ci_run, tmp_path, mode):
    folder = tmp_path / "sample"
    folder.mkdir()
    (folder / "conftest.py").write_text(
        'pytest_plugins = ["tests.support.integration", "tests.support.seeds"]'
    )
    for name in ("first", "second"):
        (folder / f"test_{name}.py").write_text(SWEEP + MARKED + UNSELECTED)

    def collect(*options):
        plugins = ["--disable-plugin-autoload", "-p", "pytest_split.plugin"]
        selection = [*mode, "-m", "not slow", "--integration-in=other"]
        command = [sys.executable, "-m", "pytest", *plugins, *selection, "--co", "-q", *options]
        listed = subprocess.check_output(command, cwd=folder, text=True)
        return re.findall(r"(?m)^test_\w+\.py::.*\]$", listed)

    parts = []
    for part in ("1/3", "2/3", "3/3"):
        [run] = pytest_runs(ci_run("--shard", part, "tests"))
        parts.append(collect(*(word for word in run if word.startswith(("--split", "--group")))))
    assert sorted(chain(*parts)) == sorted(collect())
    assert sorted(map(len, parts)) == ([14, 14, 14] if mode else [4, 5, 5])
