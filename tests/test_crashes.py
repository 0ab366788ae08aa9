"""A crash of pkgupdate fails the test, wherever the command runs and whoever reads its output."""

import asyncio
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

import pkgupdate.cli
from pkgupdate.bot.faults import error_without_message
from pkgupdate.cli import main
from pkgupdate.errors import PackageError
from tests.fork_server.crash_watch import LOG_VARIABLE
from tests.support.crashes import take_crashes, watching_variables

CHECKOUT = Path(__file__).parents[1]


def crashes():
    """Return what the plugin would report for this test, and keep that from the plugin."""
    return take_crashes(os.environ[LOG_VARIABLE])


def test_an_internal_error_is_recorded_with_its_traceback(monkeypatch, tmp_path):
    monkeypatch.setenv("PKGUPDATE_STATE_DIR", str(tmp_path))
    monkeypatch.setattr(pkgupdate.cli, "run_command", lambda words: 1 / 0)
    assert main(["update"]) == 4
    assert "ZeroDivisionError: division by zero" in crashes()


@pytest.mark.parametrize(
    ("code", "is_crash"),
    [(0, False), (1, False), (3, False), (130, False), (4, True), (5, True), (129, True)],
)
def test_only_documented_exit_codes_pass(monkeypatch, code, is_crash):
    monkeypatch.setattr(pkgupdate.cli, "run_command", lambda words: code)
    assert main(["update"]) == code
    assert crashes() == (f"`pkgupdate update` exited with {code}\n" if is_crash else "")


def test_a_bug_in_one_package_of_a_batch_is_recorded():
    error_without_message(PackageError("kptfile-missing", "there is no Kptfile"))
    assert crashes() == ""
    error_without_message(KeyError("name"))
    assert "KeyError: 'name'" in crashes()


def test_a_traceback_in_a_web_page_is_recorded():
    errors = pytest.importorskip("starlette.middleware.errors")

    async def page(scope, receive, send):
        main(7)

    async def discard(message):
        pass

    with pytest.raises(TypeError):
        asyncio.run(errors.ServerErrorMiddleware(page)({"type": "http"}, None, discard))
    assert "pkgupdate printed a traceback" in crashes()


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    ("program", "recorded"),
    [
        pytest.param("cli.run_command = None; cli.main()", "internal error", id="internal error"),
        pytest.param("cli.main(7)", "traceback", id="traceback"),
        pytest.param("Thread(target=cli.main, args=[7]).start()", "traceback", id="thread"),
        pytest.param("1 / 0", "", id="another program's traceback"),
        pytest.param("cli.run_command = lambda _: os._exit(9); cli.main()", "", id="planted exit"),
    ],
)
def test_a_process_with_a_small_environment_is_watched(tmp_path, program, recorded):
    imports = "import os; from threading import Thread; from pkgupdate import cli"
    environment = {"HOME": str(tmp_path), **watching_variables()}
    command = [sys.executable, "-c", f"{imports}; {program}"]
    subprocess.run(command, env=environment, capture_output=True)
    text = crashes()
    assert recorded in text if recorded else text == ""


@pytest.mark.usefixtures("processes")
def test_a_bug_in_the_merge_driver_is_recorded_although_it_exits_with_0(tmp_path):
    for name in "OAB":
        (tmp_path / name).write_text("a: 1\n")
    program = (
        "from pkgupdate import cli; from pkgupdate.git.driver import run;"
        "run._needs_no_structural_merge = None; cli.main()"
    )
    command = [sys.executable, "-c", program, "merge-driver", "O", "A", "B"]
    subprocess.run(command, cwd=tmp_path, capture_output=True, check=True)
    assert "the merge driver reported a bug" in crashes()


@pytest.mark.usefixtures("processes")
@pytest.mark.skipif("TESTS_FORK_SERVER" not in os.environ, reason="there is no fork server")
def test_a_killed_command_is_no_crash():
    command = [sys.executable, "-m", "pkgupdate", "fn"]  # waits for stdin
    with subprocess.Popen(command, stdin=subprocess.PIPE) as program:
        with pytest.raises(subprocess.TimeoutExpired):
            program.wait(0.5)
        program.terminate()
        assert program.wait(20) == -signal.SIGTERM
    assert crashes() == ""


INNER_TESTS = """
import os, subprocess, pytest

pytestmark = pytest.mark.usefixtures("processes")
HIDDEN = "pkgupdate status > /dev/null 2>&1; true"
earlier = {}

def shell(command, **options):
    subprocess.run(command, shell=True, check=True, **options)

def test_fork_server():
    shell(HIDDEN)

def test_ordinary_process():
    shell("unset TESTS_FORK_SERVER; " + HIDDEN)

def test_git_hook(tmp_path):
    shell("git init -q", cwd=tmp_path)
    hook = tmp_path / ".git/hooks/pre-commit"
    hook.write_text("#!/bin/sh\\n" + HIDDEN)
    hook.chmod(0o755)
    shell("git -c user.name=a -c user.email=a@example.org commit --allow-empty -m a", cwd=tmp_path)

@pytest.mark.expects_crash
def test_marked():
    shell(HIDDEN)

def test_earlier():
    earlier.update(os.environ)

def test_later():
    shell(HIDDEN, env=earlier)
"""


@pytest.mark.slow
def test_a_hidden_crash_fails_its_own_test_unless_that_is_marked(tmp_path, processes):
    for folder in ("pkgupdate", "tests/fork_server", "tests/support"):
        shutil.copytree(CHECKOUT / folder, tmp_path / folder)
    for file in ("tests/__init__.py", "tests/conftest.py"):
        shutil.copy(CHECKOUT / file, tmp_path / file)
    with (tmp_path / "pkgupdate/cli/__init__.py").open("a") as module:
        module.write("run_command = None\n")
    (tmp_path / "tests/test_inner.py").write_text(INNER_TESTS)
    outer = ("PYTHONPATH", "TESTS_", "PYTEST_", "GIT_CONFIG")
    environment = {name: value for name, value in os.environ.items() if not name.startswith(outer)}
    environment |= {"HOME": str(tmp_path), "PKGUPDATE_STATE_DIR": str(tmp_path / "state")}
    options = ["-q", "-rf", "-W", "ignore", f"--basetemp={tmp_path}/temp"]
    output = subprocess.run(
        [sys.executable, "-m", "pytest", *options, "tests/test_inner.py"],
        cwd=tmp_path,
        env=environment,
        capture_output=True,
        text=True,
    ).stdout
    failed = [line.split("::")[1].split()[0] for line in output.splitlines() if "FAILED" in line]
    assert failed == ["test_fork_server", "test_ordinary_process", "test_git_hook"], output
    assert output.count("is not marked `expects_crash`:\npkgupdate reported an internal") == 3
    assert "3 failed, 3 passed" in output
    assert "in a process that outlived its test" in output
