"""A pytest plugin. With `--fail-on-skip`, a missing program or library cannot hide its tests."""

import pytest

OPTION = "--fail-on-skip"


def pytest_addoption(parser):
    parser.addoption(
        OPTION, action="store_true", help="fail every skipped test that is not marked `may_skip`"
    )


def _fail(report):
    _file, _line, reason = report.longrepr
    report.outcome = "failed"
    report.longrepr = f"{OPTION}: {reason}"


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    is_skipped = report.skipped and not hasattr(report, "wasxfail")
    if is_skipped and item.config.getoption(OPTION) and not item.get_closest_marker("may_skip"):
        _fail(report)
    return report


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector):
    report = yield
    if report.skipped and collector.config.getoption(OPTION):
        _fail(report)
    return report
