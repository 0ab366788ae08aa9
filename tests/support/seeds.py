"""Run a part of each sweep by default, and all of it with `--full`.

    write                                       by default, this runs
    parametrize("seed", seeds(200, default=9))  the first nine seeds
    parametrize("a", ["x", *full_only("y")])    only "x"
    range(rounds(400, default=50))              50 rounds; also for Hypothesis' `max_examples`
    @pytest.mark.sweep(5)                       five of the test's cases, evenly spaced
    @pytest.mark.matrix("source", "command")    the fewest cases that have each value of both
    @pytest.mark.routes("source")               each case of the first source, a third of the others
    @pytest.mark.full                           nothing

These are for repetition: seeds, and one assertion over a product of tables. Distinct handwritten
cases all run by default.

Every test module, and every compatibility test, must also run by default. A test that the command
line names with `::` runs all its cases, so that it includes one that failed in CI.
"""

from collections import Counter, defaultdict
from itertools import groupby
from pathlib import Path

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
    config.addinivalue_line("markers", "sweep(count): without --full, only this many cases run")
    config.addinivalue_line("markers", "matrix(*names): without --full, each value once")
    config.addinivalue_line("markers", "routes(name): without --full, a sample of later values")


def _evenly_spaced(cases, count):
    return {cases[number * len(cases) // count] for number in range(count)}


def _covering(cases, names):
    """Choose cases until each value of each named argument is in one."""

    def values(case):
        return {(name, repr(case.callspec.params[name])) for name in names}

    def rank(case):
        """Prefer new values. Among equals, spread the values that must be repeated anyway."""
        counts = [uses[value] for value in values(case)]
        return -counts.count(0), sum(counts)

    all_values, uses, chosen = set().union(*map(values, cases)), Counter(), set()
    while all_values - set(uses):
        case = min(cases, key=rank)
        chosen.add(case)
        uses.update(values(case))
    return chosen


def _unsampled_routes(items):
    """Yield the cases of a module's later routes, except every third one."""
    routes_by_module = defaultdict(lambda: defaultdict(list))
    for item in items:
        marker = item.get_closest_marker("routes")
        arguments = item.callspec.params if hasattr(item, "callspec") else {}
        is_sampled = item.get_closest_marker("matrix") or item.get_closest_marker("sweep")
        if marker and marker.args[0] in arguments and not is_sampled:
            routes_by_module[item.path][arguments[marker.args[0]]].append(item)
    for routes in routes_by_module.values():
        main, *others = routes.values()
        on_main_route = {case.originalname for case in main}
        for number, cases in enumerate(others):
            repeated = [case for case in cases if case.originalname in on_main_route]
            # Each route starts at a different case.
            sample = repeated[number % 3 :: 3] or repeated
            yield from (case for case in repeated if case not in sample)


def _default_cases(items):
    by_test = sorted(items, key=lambda item: item.nodeid.partition("[")[0])
    for _, group in groupby(by_test, key=lambda item: item.nodeid.partition("[")[0]):
        cases = [case for case in group if not case.get_closest_marker("full")]
        if len(cases) < 2:
            yield from cases
        elif sweep := cases[0].get_closest_marker("sweep"):
            yield from _evenly_spaced(cases, *sweep.args)
        elif matrix := cases[0].get_closest_marker("matrix"):
            yield from _covering(cases, matrix.args)
        else:
            yield from cases


@pytest.hookimpl(tryfirst=True)  # before `-m` and `-k` select
def pytest_collection_modifyitems(config, items):
    if config.getoption("--full"):
        return
    named = {
        Path(argument.partition("::")[0]).resolve() for argument in config.args if "::" in argument
    }
    running = set(_default_cases(items))
    running -= set(_unsampled_routes([item for item in items if item in running]))
    running |= {item for item in items if item.path in named}
    left_out = [item for item in items if item not in running]
    items[:] = [item for item in items if item in running]
    config.hook.pytest_deselected(items=left_out)
    running_modules = {item.path for item in items}
    for item in left_out:
        if item.path not in running_modules or item.path.parent.name == "compat":
            raise pytest.UsageError(
                f"{item.nodeid} runs only with --full; pass that, or let it run by default"
            )
