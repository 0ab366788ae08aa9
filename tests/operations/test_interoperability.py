"""Packages, repositories and file systems as kpt, Porch, Git and macOS provide them."""

import fcntl
import os
import re
import subprocess
from pathlib import Path

import pytest
import yaml

from pkgupdate.journal import system_calls
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import config_map


@pytest.mark.parametrize("others", [None, {"zone": "a"}])
def test_get_takes_the_options_of_kpt(fork, others):
    context = others and {
        "package-context.yaml": config_map("kptfile.kpt.dev", **others) + "  name: example\n"
    }
    pointer = f"version https://git-lfs.github.com/spec/v1\noid sha256:{'0' * 64}\nsize 1\n"
    fork.release({"logo.png": pointer, **(context or {})}, "v1")
    out = fork.ok("get", f"{fork.address}@v1", "--strategy=fast-forward", "--for-deployment")
    assert "logo.png is a Git LFS pointer" in out
    assert "updateStrategy: fast-forward" in fork.read("Kptfile")
    assert yaml.safe_load(fork.read("package-context.yaml"))["data"] == {"name": "p"} | (
        others or {}
    )


@pytest.fixture
def porch(fork):
    """A clone of `base` from a Porch repository that is registered with the directory `/p`."""
    for number in (1, 2):
        fork.release({"base/a.yaml": config_map(a=number)}, f"p/base/v{number}")
    fork.ok("get", f"{fork.address}/base@p/base/v1", "p")
    fork.edit({"Kptfile": fork.read("Kptfile").replace("directory: /p/base", "directory: base")})
    return fork


@pytest.mark.parametrize(
    ("ref", "directory"), [("v2", "base"), ("latest", "base"), ("main", "/p/base")]
)
def test_the_tag_completes_the_directory_of_a_porch_package(porch, ref, directory):
    assert "v2" in porch.ok("status", "p")
    porch.ok("update", f"p@{ref}")
    assert "a: 2" in porch.read("a.yaml")
    assert porch.read("Kptfile").count(f"directory: {directory}\n") == 2
    porch.ok("check", "p")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (r"commit: \S+", "commit: not-pushed"),
        (r"(?s)upstreamLock:.*", "upstreamLock:\n  type: generic\n  generic: {storeID: db}\n"),
    ],
)
def test_a_porch_lock_without_a_commit_needs_the_original(porch, old, new):
    porch.edit({"Kptfile": re.sub(old, new, porch.read("Kptfile"))})
    assert "--original TAG" in porch.run("update", "p@v2").err
    porch.ok("update", "p@v2", "--original", "v1")
    assert "a: 2" in porch.read("a.yaml")


@pytest.mark.slow
@pytest.mark.parametrize("operation", ["revert", "cherry-pick"])
def test_an_operation_in_progress_is_found_with_reftable(fork, monkeypatch, operation):
    monkeypatch.setenv("PATH", str(Path(program("git")).parent), prepend=os.pathsep)
    for number in (1, 2):
        fork.release({"a.yaml": config_map(a=number)}, f"v{number}")
    fork.get("v1")
    git(fork.local, "refs", "migrate", "--ref-format=reftable")
    for text in "abc":
        fork.edit({"../notes": text})
    assert subprocess.run(["git", operation, "HEAD~"], capture_output=True).returncode == 1
    git(fork.local, "add", "notes")
    assert f"{operation} is in progress" in fork.run("update", "p@v2", "--commit").err


def ignore_case(monkeypatch):
    """Make lookups relative to a directory descriptor ignore case, as APFS does."""

    def insensitive(call):
        def lookup(name, *args, dir_fd=None, **options):
            names = [] if dir_fd is None else [entry.name for entry in os.scandir(dir_fd)]
            name = next((n for n in names if n.lower() == str(name).lower()), name)
            return call(name, *args, dir_fd=dir_fd, **options)

        return lookup

    for name in ("open", "stat", "mkdir", "rmdir", "unlink"):
        monkeypatch.setattr(os, name, insensitive(getattr(os, name)))


@pytest.mark.parametrize(("old", "new"), [("Readme.md", "README.md"), ("Docs/a.md", "docs/a.md")])
def test_a_case_only_rename_is_applied_and_undone(fork, monkeypatch, old, new):
    fork.release({old: "text\n"}, "v1")
    fork.release({old: None, new: "text\n"}, "v2")
    fork.get("v1")
    ignore_case(monkeypatch)
    fork.ok("update", "p@v2")
    assert list(Path("p").rglob("*.md")) == [Path("p", new)]
    fork.ok("undo", "p")
    assert list(Path("p").rglob("*.md")) == [Path("p", old)]


def test_a_local_file_that_differs_only_in_case_is_not_overwritten(fork, monkeypatch):
    fork.release({"a.yaml": config_map(a=1)}, "v1")
    fork.release({"README.md": "upstream\n"}, "v2")
    fork.get("v1", {"Readme.md": "local\n"})
    ignore_case(monkeypatch)
    assert "only in case" in fork.run("update", "p@v2").err
    assert git(fork.local, "status", "--porcelain") == ""


def test_a_full_sync_is_used_where_it_exists(monkeypatch):
    calls = []
    monkeypatch.setattr(fcntl, "F_FULLFSYNC", 51, raising=False)
    monkeypatch.setattr(fcntl, "fcntl", lambda *arguments: calls.append(arguments))
    system_calls.fsync(7)
    assert calls == [(7, 51)]
