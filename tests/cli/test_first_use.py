"""The short help, and the hints for a new user's first mistakes."""

import re
import sys

import pytest

from pkgupdate.cli.registry import CORE_COMMANDS
from tests.support.forks import config_map


def test_short_help_fits_on_a_screen(run, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    out = run("-h").out
    assert len(out.splitlines()) <= 30
    assert tuple(re.findall(r"^  ([a-z]+)  ", out, re.MULTILINE)) == CORE_COMMANDS
    out = run("update", "-h").out
    assert len(out.splitlines()) <= 45
    assert "--on-conflict" in out and "update --help" in out and "--walk" not in out
    assert "--render" in out
    long_page = run("update", "--help").out
    assert "--walk" in long_page and "`pkgupdate update -h`" in long_page.splitlines()[-1]


@pytest.mark.parametrize("library", ["jinja2", "starlette", "uvicorn"])
@pytest.mark.parametrize("command", ["review", "git mergetool"])
def test_error_names_the_missing_optional_dependency(run, monkeypatch, command, library):
    monkeypatch.setitem(sys.modules, library, None)
    assert "error[review-unavailable]" in run(*command.split()).err


def test_version_without_an_at_sign_gets_a_hint(fork):
    assert "write @v2.13.0 or PKG@v2.13.0" in fork.run("update", "v2.13.0").err


def test_dry_run_accepts_uncommitted_work_and_names_lfs_pointers(fork):
    fork.release({"cm.yaml": config_map(a=1)}, "v1")
    pointer = f"version https://git-lfs.github.com/spec/v1\noid sha256:{'0' * 64}\nsize 1\n"
    fork.release({"logo.png": pointer}, "v2")
    fork.get("v1")
    (fork.local / "p" / "new.txt").write_text("draft")
    assert "logo.png is a Git LFS pointer" in fork.ok("update", "p@v2", "--dry-run")
    assert "package-dirty" in fork.run("update", "p@v2").err


def test_missing_directory_names_the_ref(fork):
    fork.release({"cm.yaml": config_map(a=1)}, "v1")
    fork.release({"cm.yaml": None}, "v2")
    fork.get("v1")
    for words in (("update", "p@v2"), ("get", f"{fork.address}@v2", "q")):
        assert re.search(r"directory-missing.*at\s+v2\s+\(", fork.run(*words).err, re.DOTALL)
