"""The titles of commits and pull requests, and the recognition of those that 0.15.0 wrote."""

from dataclasses import replace

import pytest

from pkgupdate.bot.description import is_titled_like
from pkgupdate.bot.hosts.host import PullRequest
from pkgupdate.bot.records import declining_request, with_revert_noted
from pkgupdate.planning.record import PackageRecord
from pkgupdate.report.report import Report, package_line
from pkgupdate.report.title import update_title, with_stage, without_stage
from pkgupdate.verdict.notes import NamedNote, Note

CHART = PackageRecord(
    "", "web", "helm::https://example.com/web", "/", "resource-merge", "6.9.4", "a" * 64, "6.9.4"
)._replace(to_commit="b" * 64)
GIT = CHART._replace(repo="https://example.com/web.git")
RULES = (NamedNote(Note.RULES_CHANGED, "the rules changed"),)


def report_of(package, **fields):
    return Report("update", **{"directory": "web", "packages": (package,), **fields})


VALUES = report_of(CHART._replace(has_new_values=True))
FILE = report_of(GIT._replace(to_ref="6.9.5"), directory="production", adopted_file="disks.yaml")


@pytest.mark.parametrize(
    ("report", "title"),
    [
        (VALUES, "web with edited values (6.9.4 at bbbbbbb)"),
        (replace(VALUES, notes=RULES), "web with edited values and rules (6.9.4 at bbbbbbb)"),
        (
            report_of(GIT._replace(to_commit="a" * 64), notes=RULES),
            "web with edited rules (6.9.4 at aaaaaaa)",
        ),
        (report_of(CHART), "web with a new render (6.9.4 at bbbbbbb)"),
        (report_of(GIT, notes=RULES), "web to 6.9.4 at bbbbbbb"),
        (FILE, "production/disks.yaml from 6.9.4 to 6.9.5"),
        (replace(FILE, directory=""), "disks.yaml from 6.9.4 to 6.9.5"),
    ],
    ids=["values", "both", "rules", "other Helm", "moved ref", "adopted file", "file at the root"],
)
def test_the_title_says_what_is_applied(report, title):
    assert update_title([report]) == f"Update {title}"
    assert without_stage(with_stage(f"Update {title}", "staging")) == f"Update {title}"


def test_one_commit_for_several_edits_names_no_version():
    assert update_title([VALUES, VALUES]) == "Update 2 packages with edited values"


def test_the_line_in_the_body_stays():
    assert package_line(VALUES.packages[0]).startswith("Update web 6.9.4 with changed values (")
    assert package_line(FILE.packages[0]).startswith("Update web 6.9.4 → 6.9.5 (")


def request_titled(title, state):
    """Someone has rewritten its description, so only the title says what it proposed."""
    return PullRequest("1", state, title=title)


@pytest.mark.parametrize("form", ["{}", "{} in staging", "chore(deps): {}"])
@pytest.mark.parametrize(
    ("report", "old_title"),
    [(VALUES, "Update web to 6.9.4 at bbbbbbb"), (FILE, "Update production from 6.9.4 to 6.9.5")],
    ids=["values", "adopted file"],
)
def test_the_bot_recognizes_the_old_and_the_new_title(report, old_title, form):
    for title in (old_title, update_title([report])):
        request = request_titled(form.format(title), "closed")
        assert declining_request([request], report) == request
        assert is_titled_like(request, update_title([report]), [report])


def test_declined_values_do_not_decline_the_next_edit():
    request = request_titled(update_title([VALUES]), "closed")
    later = report_of(VALUES.packages[0]._replace(to_commit="c" * 64))
    assert declining_request([request], later) is None


def test_the_revert_of_an_update_with_the_old_title_is_noticed():
    merged = request_titled("Update production from 6.9.4 to 6.9.5", "merged")
    assert [r.check for r in with_revert_noted([merged], FILE).review_reasons] == ["reverted"]


def test_a_new_version_is_named_even_if_the_values_changed_too():
    package = CHART._replace(to_ref="7.0.0", has_new_values=True)
    assert "edited" not in update_title([report_of(package)])
