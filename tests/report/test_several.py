"""The table of several packages."""

import re

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.report.report import PackageReport
from pkgupdate.report.several import render_text
from tests.support.reports import PACKAGE, deployment, report_of

OLD, NEW = {"a.yaml": deployment()}, {"a.yaml": deployment(args="--b")}
PATCH = PACKAGE._replace(to_ref="v1.0.1")
UPDATED = PackageReport("web", report_of(OLD, NEW, package=PATCH))
LOCKED = PACKAGE._replace(to_ref=PACKAGE.from_ref, to_commit=PACKAGE.from_commit)
CURRENT = PackageReport("db", report_of(OLD, OLD, package=LOCKED))
FAILED = PackageReport("mail", error=PackageError("bad-package", "it is damaged"))


def rows(*packages, **options):
    text = render_text(packages, width=100, **options)
    table = next(block for block in text.split("\n\n") if "PACKAGE" in block)
    return [re.split(r"  +", line) for line in table.splitlines()]


def test_only_a_package_with_an_update_or_an_error_has_a_verdict():
    verdicts = [row[-1] for row in rows(UPDATED, CURRENT, FAILED)]
    assert verdicts == ["VERDICT", "clean", "-", "review (error)"]


def test_the_column_is_left_out_if_no_verdict_is_wanted_or_known():
    assert rows(UPDATED, has_verdicts=False)[0][-1] == "RESULT"
    assert rows(CURRENT)[0][-1] == "RESULT"


def test_only_a_verdict_is_coloured():
    _, updated, current = rows(UPDATED, CURRENT, color=True)
    assert (updated[-1], current[-1]) == ("\x1b[1;32mclean\x1b[0m", "-")
    assert "\x1b" not in "".join(rows(UPDATED, color=True, has_verdicts=False)[1])


@pytest.mark.parametrize(
    ("old", "new", "shown"),
    [
        ("shop/v1", "shop/v2", ["v1", "v2"]),
        ("shop/v1", "store/v2", ["shop/v1", "store/v2"]),
        ("", "v2", ["-", "v2"]),
    ],
)
def test_the_folder_that_two_tags_share_is_left_out(old, new, shown):
    package = PACKAGE._replace(from_ref=old, to_ref=new)
    assert rows(PackageReport("web", report_of(OLD, NEW, package=package)))[1][1:3] == shown
