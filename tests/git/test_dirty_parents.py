"""A commit takes no uncommitted work in a parent chart along."""

from pathlib import Path

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.parent_charts import CACHE, LISTING, RELAY, locked_versions, mail, status

__all__ = ["fork", "isolated_home", "mail", "run"]
WORK = "description: unfinished\n"


@pytest.mark.parametrize(
    "words",
    [("--commit",), ("--commit", "--dry-run"), ("--walk",), (f"{CACHE}@v1.4.1", "--one-commit")],
)
def test_a_commit_is_refused(mail, words):
    LISTING.write_text(edited := LISTING.read_text() + WORK)
    start = git(Path(), "rev-parse", "HEAD")
    assert "package-dirty" in mail.run("update", f"{RELAY}@v1.4.1", *words).err
    assert (LISTING.read_text(), git(Path(), "rev-parse", "HEAD")) == (edited, start)
    assert status().split() == ["M", str(LISTING)]


def test_work_that_is_only_staged_counts(mail):
    committed = LISTING.read_text()
    LISTING.write_text(committed + WORK)
    git(Path(), "add", str(LISTING))
    LISTING.write_text(committed)
    assert "package-dirty" in mail.run("update", f"{RELAY}@v1.4.1", "--commit").err


def test_without_a_commit_the_work_stays_beside_the_new_pin(mail):
    LISTING.write_text(LISTING.read_text() + WORK)
    mail.ok("update", f"{RELAY}@v1.4.1")
    assert LISTING.read_text().endswith(WORK)
    assert locked_versions() == ("1.4.0", "1.4.1")
