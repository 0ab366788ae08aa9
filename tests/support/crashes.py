"""A pytest plugin. A crash of pkgupdate fails the test, unless it is marked `expects_crash`.

A crash is an internal error, a traceback, or an exit code that docs/errors.md does not list. It
counts even if the test discards the output and the exit code, or if Git or kpt started the command.
An interrupt or a kill comes from outside, and is no crash.

Each test has its own log, which its processes find in their environment, and to which
`tests/fork_server/crash_watch.py` writes. So a process that outlives its test cannot fail a later
one; its crash is listed below the results. A process is not watched if its environment lacks
`PYTHONPATH` or `TESTS_CRASH_LOG`: build a small environment on `watching_variables()`.
"""

import os
import tempfile
import uuid
from io import FileIO
from os import unlink  # bound now, because tests replace the functions of `os`
from pathlib import Path

import pytest

from tests.fork_server.crash_watch import LOG_VARIABLE, watch

MARKER = "expects_crash"
_FOLDER = pytest.StashKey[str]()
_LOG = pytest.StashKey[str]()

watch()  # before a conftest.py imports the commands


def watching_variables() -> dict[str, str]:
    """Return the environment variables with which a process reports its crashes to this test."""
    return {name: os.environ[name] for name in ("PYTHONPATH", LOG_VARIABLE) if name in os.environ}


def take_crashes(log: str) -> str:
    """Return the text of a log, and delete the log."""
    try:
        with FileIO(log) as file:
            text = file.readall().decode(errors="replace")
    except FileNotFoundError:
        return ""
    unlink(log)  # noqa: PTH108
    return text


def pytest_configure(config):
    config.addinivalue_line("markers", f"{MARKER}: makes pkgupdate crash on purpose")
    if hasattr(config, "workerinput"):
        config.stash[_FOLDER] = config.workerinput["crash_logs"]
        return
    folder = tempfile.TemporaryDirectory(prefix="pkgupdate-", ignore_cleanup_errors=True)
    config.add_cleanup(folder.cleanup)
    Path(folder.name).chmod(0o1733)  # a test acts as another user
    config.stash[_FOLDER] = folder.name


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node):
    node.workerinput["crash_logs"] = node.config.stash[_FOLDER]


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    kind = "expected" if item.get_closest_marker(MARKER) else "unexpected"
    item.stash[_LOG] = f"{item.config.stash[_FOLDER]}/{kind}-{uuid.uuid4().hex}"
    os.environ[LOG_VARIABLE] = item.stash[_LOG]
    try:
        return (yield)
    finally:
        os.environ.pop(LOG_VARIABLE, None)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    crashes = take_crashes(item.stash[_LOG])
    if not crashes or item.get_closest_marker(MARKER):
        return report
    if report.failed:
        report.sections.append(("pkgupdate crashed", crashes))
    else:
        report.outcome = "failed"
        report.longrepr = f"pkgupdate crashed, and the test is not marked `{MARKER}`:\n{crashes}"
    return report


def pytest_terminal_summary(terminalreporter, config):
    for log in sorted(Path(config.stash[_FOLDER]).glob("unexpected-*")):
        terminalreporter.section("pkgupdate crashed in a process that outlived its test", red=True)
        terminalreporter.line(take_crashes(str(log)))
