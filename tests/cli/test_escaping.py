"""Names and values are escaped, so that Git, a Git host or a browser does not interpret them."""

from pathlib import Path

import pytest

from tests.support.example import git
from tests.support.forks import config_map

MARKERS = ["[skip ci]", "[CI SKIP]", "[no ci]", "[skip actions]", "[actions skip]", "[skip-ci]"]


@pytest.mark.parametrize("option", ["--commit", "--walk"])
def test_commit_message_escapes_upstream_text(fork, option, monkeypatch):
    monkeypatch.setenv("GIT_AUTHOR_EMAIL", "name[bot]@example.org")
    fork.release({"cm.yaml": config_map(a="x", b="x")}, "v1")
    files = {"cm.yaml": config_map(a='"#123456"', b="x [skip ci]")}
    fork.release(files, "v2", message=f"Bump {' '.join(MARKERS)} skip-checks: true")
    fork.get("v1")
    fork.ok("update", "p@v2", option)
    message = git(fork.local, "log", "-1", "--format=%B")
    assert "Bump (skip ci)" in message
    assert not [text for text in (*MARKERS, "skip-checks:", "123456") if text in message]
    assert ("Upstream-Author: tester <name[bot]@example.org>" in message) == (option == "--walk")


def test_folder_name_is_escaped_in_an_html_summary(fork):
    fork.release({"cm.yaml": config_map(a="x")}, "v1")
    fork.release({"cm.yaml": config_map(a="z")}, "v2")
    fork.ok("get", f"{fork.address}@v1", "<u class=zz>p")
    fork.get("v1")
    assert "<summary>&lt;u class=zz&gt;p" in fork.ok("update", "--all", "@v2", "-o", "markdown")


def test_git_applies_a_diff_with_unusual_names(fork):
    names = ["grün/a\tb.txt", 'a"b\\c.txt', "a b.txt"]
    fork.release(dict.fromkeys(names, "old\n"), "v1")
    fork.release(dict.fromkeys(names, "new\n"), "v2")
    fork.get("v1")
    Path("patch").write_text(fork.ok("update", "p@v2", "--dry-run", "--format=diff"))
    git(fork.local, "apply", "patch")
    assert {fork.read(name) for name in names} == {"new\n"}
