"""An update's processes, fetches, reads and syncs are proportional to the change."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from pkgupdate import merge_yaml
from pkgupdate.package.tree import DiskTree
from pkgupdate.planning.on_disk import apply_plan
from tests.support.faults import count
from tests.support.upstream_repo import (
    Repo,
    config_map,
    git,
    kptfile,
    plan_folder,
    plan_in_memory,
)

HEAVY = (
    *("filelock", "git", "jsonpatch", "nodesemver", "pydantic", "rich", "ruamel.yaml", "yaml"),
    *("tomlkit", "pkgupdate.merge.match.positional", "pkgupdate.sources.url"),
    *(
        "pkgupdate.document.write.edits",
        "pkgupdate.package.package_merge",
        "pkgupdate.journal.journal",
    ),
)
COMMANDS = (
    *("version", "status", "config", "ls-files", "hash-object"),
    *("ls-remote", "fetch", "cat-file", "ls-tree", "rev-parse"),
)


class CountingTree(DiskTree):
    """Remembers which files were read and which were hashed."""

    def __init__(self, root: Path) -> None:
        super().__init__(root)
        self.was_read: list[str] = []
        self.was_hashed: list[str] = []

    def read(self, path: str) -> bytes:
        self.was_read.append(path)
        return super().read(path)

    def compute_blob_id(self, path: str) -> str:
        self.was_hashed.append(path)
        return super().compute_blob_id(path)


def resources(number: int, **edited: str) -> dict[str, str | bytes | None]:
    """Files of a package; `edited`: names of those with another value."""
    return {f"r{i}.yaml": config_map(f"r{i}", a=edited.get(f"r{i}", "1")) for i in range(number)}


def fork(up: Repo, use: Repo, number: int, upstream: int, local: int) -> Path:
    """A package of v1, of which so many resources were edited in v2 and here."""

    def inside(files: dict[str, str | bytes | None], folder: str) -> dict[str, str | bytes | None]:
        return {f"{folder}/{name}": content for name, content in files.items()}

    plain = {**resources(number), "Kptfile": kptfile("pkg")}
    new = {**plain, **resources(number, **{f"r{i}": "2" for i in range(upstream)})}
    commit = up.commit({**inside(plain, "pkg"), "other/big.bin": b"x" * 1000}, "v1")
    up.commit({**inside(new, "pkg"), "other/big.bin": b"y" * 1000}, "v2")
    own = resources(number, **{f"r{number - 1 - i}": "mine" for i in range(local)})
    where = f"file://{up.path}|/pkg|v1"
    own["Kptfile"] = kptfile("pkg", upstream=where, lock=f"{where}|{commit}")
    use.commit(inside(own, "pkg"))
    return use.path / "pkg"


def subcommands(log: list[str]) -> list[str]:
    return [line.split()[1] for line in log]


@pytest.mark.parametrize("number", [3, 150])
def test_git_processes_do_not_grow_with_the_package(up: Repo, use: Repo, number: int) -> None:
    log: list[str] = []
    plan = plan_folder(fork(up, use, number, 1, 1), ref="v2", log=log.append)
    assert [change.path for change in plan.changes] == ["r0.yaml", "Kptfile"]
    assert subcommands(log) == ["config", "fetch", "cat-file"]


def test_warm_cache_avoids_downloading_again(up: Repo, use: Repo) -> None:
    package = fork(up, use, 3, 1, 1)
    plan_folder(package, ref="v2")
    log: list[str] = []
    plan_folder(package, ref="v2", log=log.append)
    assert subcommands(log) == ["config", "fetch", "cat-file"]


def test_up_to_date_commit_only_looks_for_a_newer_release(up: Repo, use: Repo) -> None:
    package = fork(up, use, 3, 1, 1)
    commit = git(up.path, "rev-parse", "v1")
    log: list[str] = []
    tree = CountingTree(package)
    plan = plan_in_memory(tree, ref=commit, log=log.append)
    assert plan.packages[0].newer == "v2"
    assert subcommands(log) == ["config", "ls-remote", "fetch", "cat-file"]
    assert set(tree.was_read) == {"Kptfile"}


def test_up_to_date_commit_needs_no_reachable_upstream(up: Repo, use: Repo) -> None:
    package = fork(up, use, 3, 1, 1)
    commit = git(up.path, "rev-parse", "v1")
    up.path.rename(up.path.with_name("gone"))
    plan = plan_in_memory(CountingTree(package), ref=commit)
    assert plan.packages[0].record.is_newer_unknown


def test_only_two_commits_are_fetched(up: Repo, use: Repo, tmp_path: Path) -> None:
    package = fork(up, use, 5, 1, 1)
    for setting in ("allowFilter", "allowAnySHA1InWant"):
        git(up.path, "config", f"uploadpack.{setting}", "true")
    plan_folder(package, ref="v2")
    (cache,) = (path for path in (tmp_path / "cache").iterdir() if path.is_dir())
    objects = git(cache, "cat-file", "--batch-all-objects", "--batch-check=%(objecttype)")
    kinds = objects.split()
    assert kinds.count("commit") == 2
    # Six of the first version, one that changed, and two outside of the package: small ones cost
    # nothing on one machine.
    assert kinds.count("blob") == 9
    assert kinds.count("tree") == 6


@pytest.mark.parametrize("number", [3, 150])
def test_update_starts_only_the_expected_git_processes(
    up: Repo, use: Repo, tmp_path: Path, number: int
) -> None:
    package = fork(up, use, number, 1, 1)
    use.commit({"pkg/own.yaml": config_map("own", a="1")})
    log, program = tmp_path / "log", tmp_path / "bin" / "git"
    program.parent.mkdir()
    program.write_text(f'#!/bin/sh\necho "$*" >>{log}\nexec {shutil.which("git")} "$@"\n')
    program.chmod(0o755)
    path = f"{program.parent}{os.pathsep}{os.environ['PATH']}"
    command = [sys.executable, "-m", "pkgupdate", "update", f"{package}@v2"]
    subprocess.run(command, env={**os.environ, "PATH": path}, check=True, capture_output=True)
    words = [word for word in log.read_text().split() if word in COMMANDS]
    assert words == ["status", "ls-files", "config", "fetch", "cat-file", "config"]


def test_only_what_upstream_changed_is_hashed(up: Repo, use: Repo) -> None:
    tree = CountingTree(fork(up, use, 150, 2, 5))
    plan = plan_in_memory(tree, ref="v2")
    assert len(plan.changes) == 3
    touched = {"r0.yaml", "r1.yaml", "Kptfile"}
    assert set(tree.was_hashed) <= touched
    # The others are searched once for a pin of the old release, which an edit may be.
    untouched = [name for name in tree.was_read if name not in touched]
    assert len(untouched) == len(set(untouched))
    assert sorted(name for name in tree.was_read if name in touched) == sorted(touched)


def test_without_a_release_only_what_upstream_changed_is_read(up: Repo, use: Repo) -> None:
    tree = CountingTree(fork(up, use, 150, 2, 5))
    plan_in_memory(tree, ref="main")
    assert sorted(tree.was_read) == ["Kptfile", "r0.yaml", "r1.yaml"]


def test_of_the_ignored_files_only_an_env_file_is_read(up: Repo, use: Repo, monkeypatch) -> None:
    package = fork(up, use, 3, 1, 1)
    use.commit({".gitignore": ".venv/\n.env\n"})
    (package / ".venv").mkdir()
    names = (".env", ".venv/.env", ".venv/module.py", ".venv/data.yaml")
    for name in names:
        (package / name).write_text("A=1\n")
    was_read, read = set(), DiskTree.read
    monkeypatch.setattr(DiskTree, "read", lambda tree, path: was_read.add(path) or read(tree, path))
    plan_folder(package, ref="v2")
    assert {path for path in was_read if path.endswith(names)} == {".env"}


@pytest.mark.parametrize("changed", [1, 40])
def test_every_written_file_is_synced_once(up: Repo, use: Repo, changed: int) -> None:
    plan = plan_folder(fork(up, use, 50, changed, 1), ref="v2")
    calls = count(lambda: apply_plan(plan))
    files = changed + 1  # the Kptfile too
    assert calls.count("write") == files + 1
    assert calls.count("rename") == files + 2
    # The record, the journal's folder before and after, and the package's folder.
    assert calls.count("fsync") == files + 4


def modules(*arguments: str) -> set[str]:
    """Return the heavy modules that a run loads."""
    code = (
        "import sys; from pkgupdate.cli import main\n"
        # How much is preloaded depends on how long Git takes.
        "from pkgupdate.util import preload; preload.import_module = lambda name: None\n"
        f"code = main({list(arguments)!r})\n"
        f"print('loaded', *[name for name in {HEAVY!r} if name in sys.modules])\n"
        "sys.exit(code)"
    )
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    words = done.stdout.splitlines()[-1].split()
    assert words[0] == "loaded"
    return set(words[1:])


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("option", ["--help", "--version"])
def test_help_and_version_load_nothing_heavy(option: str) -> None:
    assert modules(option) == set()


@pytest.mark.usefixtures("processes")
def test_tree_with_a_path_does_not_import_pydantic(tmp_path: Path) -> None:
    (tmp_path / "Kptfile").write_text(kptfile("pkg"))
    assert "pydantic" not in modules("tree", str(tmp_path))


def test_an_update_loads_only_what_it_needs(up: Repo, use: Repo) -> None:
    package = fork(up, use, 3, 1, 1)
    target = f"{package}@{git(up.path, 'rev-parse', 'v1')}"
    writing = {"pkgupdate.document.write.edits", "pkgupdate.journal.journal"}
    # The ref alone is new. A copy at a commit compares the releases, to advise the newest.
    assert modules("update", target) == {"yaml", "rich", "nodesemver", *writing}
    assert modules("update", target, "--allow-dirty") == {"yaml", "rich", "nodesemver"}
    use.commit({})
    assert modules("update", f"{package}@v2") == {
        "yaml",
        "rich",
        *writing,
        "pkgupdate.package.package_merge",
    }


@pytest.mark.usefixtures("processes")
def test_driver_loads_only_what_it_needs(tmp_path: Path) -> None:
    for name, a, b in ("Oxx", "Ayx", "Bxz"):
        (tmp_path / name).write_text(config_map("c", a=a, b=b))
    files = [str(tmp_path / name) for name in "OAB"]
    assert modules("merge-driver", *files, "c.yaml") == {
        "yaml",
        "pkgupdate.document.write.edits",
        "pkgupdate.package.package_merge",
    }


@pytest.mark.parametrize(("comment", "line_merges"), [("# old", 0), ("# new", 1)])
def test_comments_are_merged_by_line_only_if_one_changed(monkeypatch, comment, line_merges):
    calls = []
    monkeypatch.setattr(
        "pkgupdate.merge.comments.by_line.merge_comments_by_line", lambda *a: calls.append(a)
    )
    text = "a: {}\nb: 0\n{}\nc: 0\nd: {}\n".format
    merged = merge_yaml(text(1, "# old", 1), text(2, comment, 1), text(1, "# old", 2))
    assert merged.text == text(2, comment, 2)
    assert len(calls) == line_merges
