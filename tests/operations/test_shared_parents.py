"""Reverting the updates of forks that have the same parent chart."""

import re
import shlex
import subprocess
from pathlib import Path

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.parent_charts import CACHE, LISTING, NAMES, RELAY, locked_versions, mail, status

__all__ = ["fork", "isolated_home", "mail", "run"]


@pytest.mark.parametrize("order", [NAMES, NAMES[::-1]])
def test_the_latest_is_reverted_first(mail, order):
    for folder in order:
        mail.ok("update", f"{folder}@v1.4.1")
    git(Path(), "add", "-A")
    mail.ok("undo", "mail")
    assert status() == ""


def test_a_refusal_advises_to_revert_the_later_sibling_too(mail):
    mail.ok("update", f"{CACHE}@v1.4.1", f"{RELAY}@v1.4.1")
    refusal = mail.run("undo", CACHE).err
    assert "stash" not in refusal
    mail.ok(*shlex.split(re.search("pkgupdate (undo .*)", refusal)[1]))
    assert status() == ""


def test_the_stash_for_an_edited_parent_takes_the_pin_along(mail):
    mail.ok("update", f"{RELAY}@v1.4.1")
    LISTING.write_text(LISTING.read_text() + "description: later\n")
    stash = re.search("git stash .*", mail.run("undo", RELAY).err)[0]
    subprocess.run(shlex.split(stash), check=True, capture_output=True)
    assert (locked_versions(), status()) == (("1.4.0", "1.4.0"), "")
