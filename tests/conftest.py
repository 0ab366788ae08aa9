"""Shared fixtures: a count of function calls, and figures for the test summary.

Figures that tests record with `record_property("figure", TEXT)` are printed below the results.
"""

import gc
import os
import signal
import socket
import subprocess
import sys
import sysconfig
import tempfile
import threading
from collections.abc import Callable
from cProfile import Profile
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings

from pkgupdate.util.text_cache import TextCache

# How long an example takes says how busy the machine is. Every run has the same examples: a fault
# found by chance would blame a change that has nothing to do with it. To look for new ones there is
# `--hypothesis-profile random`.
settings.register_profile(
    "random", deadline=None, suppress_health_check=[HealthCheck.too_slow], print_blob=True
)
settings.register_profile("repeatable", settings.get_profile("random"), derandomize=True)
settings.load_profile("repeatable")
# Tests start the program by the hundred: it is compiled once, whatever the environment says.
os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
# kpt and kubectl end before it pays for them to look for garbage.
os.environ.setdefault("GOGC", "off")
# In a job nobody is asked; the tests that sit at a terminal are not one, wherever they run.
os.environ.pop("CI", None)
# xdist tells its workers how wide the terminal is that the tests were started at.
os.environ.pop("COLUMNS", None)
# Results must not depend on the kustomize on PATH. tests/builds turns builds on, with its own.
os.environ["PKGUPDATE_BUILD"] = "false"
# Release pages are on public hosts. Tests of the look-up turn it on, with servers on loopback.
os.environ["PKGUPDATE_LOOK_UP_RELEASES"] = "false"
# The verdicts that tests expect are those of the default mode.
os.environ.pop("PKGUPDATE_VERDICT", None)
# Bare function images are those of the catalog.
os.environ.pop("KPT_IMAGE_PREFIX", None)
# A shell ignores SIGINT in background jobs, and the tests of interrupts would inherit that.
if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
    signal.signal(signal.SIGINT, signal.default_int_handler)

pytest_plugins = [
    "tests.support.crashes",
    "tests.support.fail_on_skip",
    "tests.support.folders",
    "tests.support.integration",
    "tests.support.seeds",
]

CHECKOUT = Path(__file__).parents[1]
FORK_SERVER = Path(__file__).with_name("fork_server")

Calls = Callable[[Callable[[], object]], int]


def pytest_configure(config: pytest.Config) -> None:
    """Prepare the environment that the workers and all their processes inherit."""
    if hasattr(config, "workerinput"):
        _fork_beside_xdists_thread(config)
        return
    _run_only_the_checkout(config)
    _leave_out_sample_hooks(config)
    _prepend("PYTHONPATH", FORK_SERVER)  # for its sitecustomize.py
    if sys.platform == "linux":
        _start_fork_server(config)


def _fork_beside_xdists_thread(config: pytest.Config) -> None:
    """xdist reads its pipe in a thread that `threading` does not know, and that no fork needs.

    If it counted, no command that a test runs in this process would use workers.
    """
    from pkgupdate.package import workers

    workers._thread_count = threading.active_count
    config.addinivalue_line("filterwarnings", "ignore:This process .* is multi-threaded")


def _run_only_the_checkout(config: pytest.Config) -> None:
    """Git, kpt and shells look for `pkgupdate` on PATH, where a user may have another one."""
    program = Path(sysconfig.get_path("scripts"), "pkgupdate")
    if not program.exists():
        raise pytest.UsageError(f"{program} does not exist; scripts/test installs it")
    folder = tempfile.TemporaryDirectory(prefix="pkgupdate-")
    config.add_cleanup(folder.cleanup)
    Path(folder.name, "pkgupdate").symlink_to(program)
    # kpt must not start containers, even where an engine runs.
    Path(folder.name, "docker").write_text("#!/bin/sh\nexit 1\n")
    Path(folder.name, "docker").chmod(0o755)
    _prepend("PATH", folder.name)
    _prepend("PYTHONPATH", CHECKOUT)


def _leave_out_sample_hooks(config: pytest.Config) -> None:
    """Tests create, copy and delete thousands of repositories, whose files are mostly samples."""
    folder = tempfile.TemporaryDirectory(prefix="pkgupdate-")
    config.add_cleanup(folder.cleanup)
    Path(folder.name).chmod(0o755)  # a test acts as another user
    Path(folder.name, "hooks").mkdir()
    Path(folder.name, "info").mkdir()
    Path(folder.name, "info/exclude").touch()
    os.environ["GIT_TEMPLATE_DIR"] = folder.name


def _prepend(variable: str, folder: Path | str) -> None:
    os.environ[variable] = os.pathsep.join(filter(None, (str(folder), os.environ.get(variable))))


def _start_fork_server(config: pytest.Config) -> None:
    """Start one fork server for all processes of the run."""
    folder = tempfile.TemporaryDirectory(prefix="pkgupdate-")
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(f"{folder.name}/socket")
    listener.listen(64)
    server = subprocess.Popen(
        [sys.executable, FORK_SERVER / "server.py", str(listener.fileno())],
        stdin=subprocess.PIPE,
        pass_fds=[listener.fileno()],
    )
    listener.close()  # so that nobody waits for a server that is gone
    os.environ["TESTS_FORK_SERVER"] = f"{folder.name}/socket"

    def end() -> None:
        server.communicate()
        folder.cleanup()

    config.add_cleanup(end)


@pytest.hookimpl(trylast=True)  # after `-m` selects
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Begin with the files whose tests have their own timeout, lest one ends the run alone."""
    long_files = {item.path for item in items if item.get_closest_marker("timeout")}
    items.sort(key=lambda item: item.path not in long_files)


@pytest.hookimpl(wrapper=True)
def pytest_collection():
    """Nearly all that is collected stays alive, so looking for garbage in it is wasted."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.enable()


def pytest_collection_finish() -> None:
    """Freeze existing objects, because scanning them for garbage takes a tenth of the run time."""
    gc.collect()
    gc.freeze()
    gc.set_threshold(50_000)


@pytest.fixture
def calls() -> Calls:
    """Count the function calls of some work, a measure that does not depend on machine load."""

    def count(work: Callable[[], object]) -> int:
        _clear_text_caches()
        profile = Profile()
        profile.runcall(work)
        return sum(entry.callcount for entry in profile.getstats())

    return count


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    figures = [
        str(text)
        for report in terminalreporter.getreports("passed")
        for name, text in report.user_properties
        if name == "figure" and report.when == "call"
    ]
    if figures:
        terminalreporter.section("figures")
        for line in sorted(figures):
            terminalreporter.line(line)


@pytest.fixture(autouse=True)
def empty_text_caches():
    """Some tests count parses, or lower a limit."""
    _clear_text_caches()


def _clear_text_caches():
    for cache in TextCache.instances:
        cache.clear()
