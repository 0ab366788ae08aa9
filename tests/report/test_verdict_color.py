"""The verdict at a glance: its colour, the table of several packages, and `--quiet`."""

import re

import pytest

from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import Fork, config_map

__all__ = ["isolated_home", "run"]

GREEN, YELLOW, CYAN, END = "\x1b[1;32m", "\x1b[1;33m", "\x1b[36m", "\x1b[0m"
SEVERAL = ("update", "p@v1.0.1", "q@v2.0.0", "r", "--dry-run")


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    for size, tag in (("s", "v1.0.0"), ("m", "v1.0.1"), ("l", "v2.0.0")):
        fork.release({"a.yaml": config_map(size=size, owner="nobody")}, tag)
    for name in ("q", "r"):
        fork.ok("get", f"{fork.address}@v1.0.0", name)
    fork.get("v1.0.0", {"a.yaml": config_map(size="s", owner="us")})
    return fork


@pytest.mark.parametrize(
    "flag", ["--format=text", "--format=details", "--format=mutations", "--quiet"]
)
def test_clean_and_review_differ_in_colour(fork, flag):
    flags = ("--dry-run", "--color=always", flag)
    assert f"{GREEN}Verdict: clean.{END}" in fork.ok("update", "p@v1.0.1", *flags)
    assert f"{YELLOW}Verdict: review (major-version).{END}" in fork.ok("update", "p@v2.0.0", *flags)


@pytest.mark.parametrize("flag", ["--format=text", "--quiet"])
def test_the_verdict_of_several_packages_is_coloured(fork, flag):
    out = fork.ok(*SEVERAL, "--color=always", flag)
    assert f"{YELLOW}Verdict: review (major-version).{END}" in out


@pytest.mark.parametrize("flag", ["--format=text", "--verbose", "--format=mutations"])
def test_local_edits_are_not_dark_blue(fork, flag):
    out = fork.ok("update", "p@v1.0.1", "--dry-run", "--color=always", flag)
    assert CYAN in out
    assert not re.search(r"\x1b\[(\d+;)?34m", out)


def test_the_table_gives_the_verdict_of_each_package(fork):
    out = fork.ok(*SEVERAL)
    assert re.search(r"(?m)^PACKAGE .* RESULT +VERDICT$", out)
    assert re.search(r"(?m)^p .* to update +clean$", out)
    assert re.search(r"(?m)^q .* to update +review \(major-version\)$", out)
    assert re.search(r"(?m)^r .*  -$", out)
    coloured = fork.ok(*SEVERAL, "--color=always")
    assert f"  {GREEN}clean{END}\n" in coloured
    assert f"  {YELLOW}review (major-version){END}\n" in coloured
    assert "| to update | review (major-version) |" in fork.ok(*SEVERAL, "--format=markdown")


def test_a_failed_package_is_not_clean_in_the_table(fork):
    out = fork.run("update", "p@v1.0.1", "q@v9", "--dry-run").out
    assert re.search(r"(?m)^q .* error\[\S+\] +review \(error\)$", out)


def test_a_run_without_updates_has_no_verdicts(fork):
    assert "VERDICT" not in fork.ok("update", "--all")
