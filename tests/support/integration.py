"""Separate the tests that start processes or compute a lot from the quick ones.

A fixture or test that starts a process asks for the fixture `processes`. Every test that depends
on it is marked `integration`, unless it is marked `quick`. Any other test that starts a process
fails, so that the quick tests stay quick and need only Python and Git.

A test whose cases together take more than about 0.2 s carries the marker `integration` itself.
"""

import sys

import pytest

_started = []


def _record(event, arguments):
    # Libraries ask these once per process, in whichever test imports them first.
    if event == "subprocess.Popen" and list(arguments[1]) not in (
        ["git", "version"],
        ["uname", "-p"],
    ):
        _started.append(arguments[0])


@pytest.fixture(scope="session")
def processes():
    """Declare that a fixture or test starts processes."""


def staged_seeds(count):
    """Return `range(count)` as parameters, of which the first tenth stay in the quick tests."""
    return [
        seed if seed < count / 10 else pytest.param(seed, marks=pytest.mark.integration)
        for seed in range(count)
    ]


def pytest_addoption(parser):
    parser.addoption(
        "--integration-in",
        action="append",
        metavar="FOLDER",
        help="leave out other folders' integration tests that need `processes`; may be repeated",
    )


def pytest_configure(config):
    config.addinivalue_line("markers", "integration: is expensive, or needs `processes`")
    config.addinivalue_line("markers", "quick: stays in the quick tests, despite `processes`")
    sys.addaudithook(_record)


def _is_process_test(item):
    return "processes" in item.fixturenames and not item.get_closest_marker("quick")


@pytest.hookimpl(tryfirst=True)  # before `-m` selects
def pytest_collection_modifyitems(config, items):
    for item in items:
        if _is_process_test(item):
            item.add_marker("integration")
    if names := config.getoption("--integration-in"):
        folders = {config.rootpath / name for name in names}
        items[:] = [
            item for item in items if folders & set(item.path.parents) or not _is_process_test(item)
        ]


def pytest_runtest_logstart():
    _started.clear()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item):
    result = yield
    if _started and "processes" not in item.fixturenames and not item.get_closest_marker("slow"):
        pytest.fail(f"this test starts {_started[0]}: let it or its fixture ask for `processes`")
    return result
