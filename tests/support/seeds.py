"""Run a part of each sweep by default, and all of it with `--full`.

    @pytest.mark.parametrize("seed", seeds(200, default=10))
    @pytest.mark.parametrize("source", ["git", *full_only("chart", "url")])
    for seed in range(rounds(400, default=50)): ...

Every test module, and every compatibility test, must also run by default.
"""

import pytest

_is_full_run = False


def seeds(count, *, default):
    """Return `range(count)` as parameters, of which the first `default` always run."""
    return [*range(default), *full_only(*range(default, count))]


def full_only(*cases):
    """Return parameters that run only with `--full`. A tuple holds one case's arguments."""
    rows = (case if isinstance(case, tuple) else (case,) for case in cases)
    return [pytest.param(*row, marks=pytest.mark.full) for row in rows]


def rounds(count, *, default):
    """Return how often a loop inside one test runs."""
    return count if _is_full_run else default


def pytest_addoption(parser):
    parser.addoption("--full", action="store_true", help="run every seed and case of the sweeps")


def pytest_configure(config):
    global _is_full_run
    _is_full_run = config.getoption("--full")
    config.addinivalue_line("markers", "full: runs only with --full")


@pytest.hookimpl(tryfirst=True)  # before `-m` and `-k` select
def pytest_collection_modifyitems(config, items):
    if config.getoption("--full"):
        return
    left_out = [item for item in items if item.get_closest_marker("full")]
    items[:] = [item for item in items if not item.get_closest_marker("full")]
    config.hook.pytest_deselected(items=left_out)
    running_modules = {item.path for item in items}
    for item in left_out:
        if item.path not in running_modules or item.path.parent.name == "compat":
            raise pytest.UsageError(
                f"{item.nodeid} is marked `full`: use --full, or let it run by default"
            )
