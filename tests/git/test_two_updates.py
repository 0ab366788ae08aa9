"""A package's files, lock and base agree after Git combines branches, or a step says otherwise."""

import random
import shutil
import subprocess

import pytest
import yaml

from pkgupdate.git.repository.markers import resolve_conflicts_with_side
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.upstream_repo import write_files

__all__ = ["fork", "isolated_home", "run"]

pytestmark = pytest.mark.routes("kind")

BASE = ".pkgupdate-base"
kinds = pytest.mark.parametrize("kind", ["git", "generator"])


class Package:
    """A package `p` that follows numbered versions, from Git or from a generator."""

    def __init__(self, fork, kind, versions):
        self.fork, self.kind = fork, kind
        for number, files in versions.items():
            write_files(fork.local.parent / str(number), files)
            shutil.rmtree(fork.upstream / "p", ignore_errors=True)
            fork.release(files, f"v{number}.0.0")
        source = [f"{fork.address}@v1.0.0", "p"] if kind == "git" else ["--from=../1", "p@v1.0.0"]
        fork.ok("get", *source)
        fork.edit({})

    def update(self, number, *options):
        source = [] if self.kind == "git" else [f"--from=../{number}"]
        return self.fork.run("update", f"p@v{number}.0.0", *source, "--commit", *options)

    def enable(self, *options):
        self.fork.ok("git", "enable", *options)
        self.fork.edit({})

    def diverge(self, other, main):
        git(self.fork.local, "switch", "-qc", "other")
        assert self.update(other).code == 0
        git(self.fork.local, "switch", "-q", "main")
        assert self.update(main).code == 0

    def data(self):
        files = sorted((self.fork.local / "p").glob("*.yaml"))
        return {file.stem: yaml.safe_load(file.read_text())["data"] for file in files}


def try_git(*words):
    return subprocess.run(["git", *words], capture_output=True, text=True)


def keep_lock(fork, commit):
    git(fork.local, "checkout", commit, "p/Kptfile")


def files_of(data):
    return {f"{name}.yaml": config_map(name, **values) for name, values in data.items()}


ONLY_IN_2 = {
    1: {"a": {"k": "old"}, "b": {"debug": "none"}},
    2: {"a": {"k": "new"}, "b": {"debug": "all"}, "binding": {"role": "admin"}},
    3: {"a": {"k": "new"}, "b": {"debug": "none"}},
}


def withdrawn(fork, kind):
    return Package(fork, kind, {number: files_of(data) for number, data in ONLY_IN_2.items()})


@kinds
@pytest.mark.parametrize("command", ["merge other", "cherry-pick other", "rebase other"])
def test_driver_stops_and_names_the_repair(fork, kind, command):
    package = withdrawn(fork, kind)
    package.enable("--no-hooks")
    package.diverge(2, 3)
    done = try_git(*command.split())
    assert done.returncode and "pkgupdate resolve" in done.stderr
    keep_lock(fork, "main")
    assert fork.run("check").code == 1
    fork.ok("check", "--fix", "p")
    assert package.data() == ONLY_IN_2[3]


@kinds
def test_hook_blocks_leftovers_until_they_are_repaired(fork, kind):
    package = withdrawn(fork, kind)
    package.enable()
    package.diverge(2, 3)
    fork.edit({"b.yaml": fork.read("b.yaml").replace("kind:", "immutable: true\nkind:")})
    try_git("merge", "other")
    git(fork.local, "checkout", "HEAD", "p/Kptfile", *[f"p/{BASE}"] * (kind != "git"))
    blocked = try_git("commit", "--no-edit")
    assert blocked.returncode and "next: pkgupdate resolve" in blocked.stderr
    fork.ok("resolve")
    git(fork.local, "commit", "--no-edit")
    assert package.data() == ONLY_IN_2[3] and "immutable" in fork.read("b.yaml")
    fork.ok("check")


@kinds
def test_check_finds_leftovers_of_plain_git_in_a_fresh_clone(fork, kind, tmp_path, monkeypatch):
    package = withdrawn(fork, kind)
    package.diverge(2, 3)
    try_git("merge", "other")
    git(fork.local, "checkout", "--ours", "p/Kptfile")
    fork.edit({})  # a stored base is now Git's mixture of both
    fork.edit({"own.yaml": config_map("own", a="b")})
    git(tmp_path, "clone", "-q", str(fork.local), "clone")
    fork.local = tmp_path / "clone"
    monkeypatch.chdir(fork.local)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
    found = fork.run("check")
    assert found.code == 1 and "pkgupdate check --fix" in found.out
    fork.ok("check", "--fix")
    assert package.data() == ONLY_IN_2[3] | {"own": {"a": "b"}}


@kinds
@pytest.mark.parametrize(("rebased", "onto"), [("other", "main"), ("main", "other")])
def test_check_finds_leftovers_of_a_finished_rebase(fork, kind, rebased, onto):
    package = withdrawn(fork, kind)
    package.diverge(2, 3)
    newest = git(fork.local, "rev-parse", "main").strip()
    git(fork.local, "switch", "-q", rebased)
    try_git("rebase", onto)
    git(fork.local, "checkout", newest, "p/Kptfile", *[f"p/{BASE}"] * (kind != "git"))
    git(fork.local, "-c", "core.editor=true", "rebase", "--continue")
    assert "pkgupdate check --fix" in fork.run("check").out
    fork.ok("check", "--fix")
    assert package.data() == ONLY_IN_2[3]
    fork.ok("check")


def squash(package, *, other, main):
    """Squash a branch into main, keeping the newer lock and Git's default message."""
    fork = package.fork
    package.diverge(other, main)
    try_git("merge", "--squash", "other")
    files = ["p/Kptfile", *[f"p/{BASE}"] * (package.kind != "git")]
    git(fork.local, "checkout", "other" if other > main else "main", *files)
    return try_git("commit", "--no-edit")


def switch_to_clone(fork, monkeypatch, *options):
    clone = fork.local.parent / "clone"
    git(fork.local, "clone", "-q", "--single-branch", *options, f"file://{fork.local}", str(clone))
    fork.local = clone
    monkeypatch.chdir(clone)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(clone.parent / "empty"))


@pytest.mark.matrix("is_cloned", "other", "main")
@kinds
@pytest.mark.parametrize("is_cloned", [False, True])
@pytest.mark.parametrize(("other", "main"), [(2, 3), (3, 2)])
def test_check_finds_leftovers_of_a_squash(fork, kind, other, main, is_cloned, monkeypatch):
    package = withdrawn(fork, kind)
    assert squash(package, other=other, main=main).returncode == 0
    if is_cloned:
        switch_to_clone(fork, monkeypatch)
    found = fork.run("check", "--fail-on-warning")
    if is_cloned and kind == "generator" and other == 2:  # no commit has the base of version 2
        assert found.code == 3 and "unchecked-merge" in found.out
    else:
        assert found.code == 1 and "merge-leftover" in found.out
        fork.ok("check", "--fix", "--fail-on-warning")
        assert package.data() == ONLY_IN_2[3]


@kinds
def test_squash_of_successive_updates_has_no_leftovers(fork, kind):
    package = withdrawn(fork, kind)
    git(fork.local, "switch", "-qc", "other")
    assert package.update(2).code == package.update(3).code == 0
    fork.edit({"binding.yaml": config_map("binding", role="admin")})
    git(fork.local, "switch", "-q", "main")
    git(fork.local, "merge", "--squash", "other")
    git(fork.local, "commit", "--no-edit")
    fork.ok("check", "--fail-on-warning")


def test_hook_fetches_nothing_if_it_is_set_to_be_offline(fork, tmp_path, monkeypatch):
    package = withdrawn(fork, "git")
    package.enable()
    package.diverge(2, 3)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
    try_git("merge", "--no-commit", "other")
    keep_lock(fork, "main")
    with monkeypatch.context() as offline:
        offline.setenv("PKGUPDATE_OFFLINE", "true")
        assert "warning: unchecked-merge" in try_git("commit", "--no-edit").stderr
    assert "merge-leftover" in fork.run("check").out


def test_check_says_when_it_cannot_search_the_history(fork, monkeypatch):
    package = withdrawn(fork, "git")
    package.diverge(2, 3)
    try_git("merge", "other")
    keep_lock(fork, "main")
    fork.edit({})
    monkeypatch.setattr("pkgupdate.git.resolve.merge_search.MAX_MERGES", 0)
    assert "warning: unchecked-merge" in fork.run("check").out
    switch_to_clone(fork, monkeypatch, "--depth=1")
    assert "this clone is shallow" in fork.run("check").err


@kinds
def test_conflict_resolved_for_the_dropped_version_is_a_leftover(fork, kind):
    versions = {1: {"a": {"k": "a"}, "b": {"k": "a"}}, 2: {"a": {"k": "b"}, "b": {"k": "b"}}}
    versions[3] = {"a": {"k": "c"}}
    package = Package(fork, kind, {number: files_of(data) for number, data in versions.items()})
    package.diverge(2, 3)
    try_git("merge", "other")
    git(fork.local, "checkout", "other", "p/a.yaml", "p/b.yaml")
    git(fork.local, "checkout", "main", "p/Kptfile", *[f"p/{BASE}"] * (kind != "git"))
    fork.edit({})
    assert "pkgupdate check --fix" in fork.run("check").out
    fork.ok("check", "--fix")
    assert package.data() == versions[3]


@kinds
def test_updates_that_contain_each_other_merge_cleanly(fork, kind):
    versions = {1: {"a": {"k": "a"}}, 2: {"a": {"k": "b"}}, 3: {"a": {"k": "b"}, "c": {"k": "c"}}}
    package = Package(fork, kind, {number: files_of(data) for number, data in versions.items()})
    package.enable()
    package.diverge(3, 2)
    git(fork.local, "merge", "--no-edit", "other")
    assert package.data() == versions[3]
    fork.ok("check")


@kinds
def test_reverting_an_earlier_update_is_noticed(fork, kind):
    versions = {1: {"a": {"k": "a"}}, 2: {"a": {"k": "b"}}, 3: {"a": {"k": "b"}, "c": {"k": "c"}}}
    package = Package(fork, kind, {number: files_of(data) for number, data in versions.items()})
    package.enable("--no-hooks")
    assert package.update(2).code == package.update(3).code == 0
    assert try_git("revert", "--no-edit", "HEAD^").returncode
    keep_lock(fork, "HEAD")
    fork.ok("check", "--fix")
    assert package.data() == versions[3]


def random_versions(rng):
    data, versions = {name: {"k": "v1"} for name in "abc"}, {}
    data["a"] |= {f"own{step}": "default" for step in range(12)}
    for number in range(1, 7):
        versions[number] = data = {name: dict(values) for name, values in data.items()}
        for name in rng.sample("abcde", 2) if number > 1 else ():
            if name in data and name != "a" and rng.random() < 0.4:
                del data[name]
            else:
                data.setdefault(name, {})["k"] = rng.choice(["v1", f"v{number}"])
    return versions


@pytest.mark.slow
@kinds
@pytest.mark.parametrize("seed", range(8))
@pytest.mark.sweep(3)
def test_random_histories_end_at_the_version_plus_the_edits(fork, kind, seed):
    """Edits add a resource and change a value that upstream keeps, so nothing collides."""
    rng = random.Random(seed)
    versions = random_versions(rng)
    package = Package(fork, kind, {number: files_of(data) for number, data in versions.items()})
    package.enable()
    git(fork.local, "branch", "other")
    branches, edits, undo = ["main", "other"], {"main": set(), "other": set()}, {}
    for step in range(12):
        here, there = branches
        action = rng.choice(["edit", "update", "update", "branch", "branch", "combine", "revert"])
        if action == "edit":
            edited = fork.read("a.yaml").replace(f"own{step}: default", f"own{step}: ours")
            fork.edit({"a.yaml": edited, f"own{step}.yaml": config_map(f"own{step}", k="ours")})
            edits[here].add(f"own{step}")
        elif action == "update":
            before = git(fork.local, "rev-parse", "HEAD")
            assert package.update(rng.randint(2, 5)).code == 0
            if (after := git(fork.local, "rev-parse", "HEAD")) != before:
                undo.setdefault(here, []).append(after.strip())
        elif action == "branch":
            git(fork.local, "switch", "-q", there)
            branches.reverse()
        elif action == "revert":
            if undo.get(here):
                attempt(
                    package, "revert", "--no-edit", undo[here].pop(rng.randrange(len(undo[here])))
                )
        elif attempt(package, *rng.choice([("merge", "--no-edit"), ("rebase",)]), there):
            edits[here] |= edits[there]
    if attempt(package, "merge", "--no-edit", branches[1]):
        edits[branches[0]] |= edits[branches[1]]
    assert package.update(6, "--on-conflict=fail").code == 0
    versions[6]["a"] |= dict.fromkeys(edits[branches[0]], "ours")
    assert package.data() == versions[6] | {name: {"k": "ours"} for name in edits[branches[0]]}


def attempt(package, command, *words):
    """Run a Git command. If it stops, follow the printed repair, or else abort it."""
    done = try_git(command, *words)
    unmerged = set(try_git("diff", "--name-only", "--diff-filter=U").stdout.split())
    is_repairable = command == "merge" and unmerged <= {"p/Kptfile", f"p/{BASE}"}
    if done.returncode and is_repairable and "pkgupdate resolve" in done.stderr:
        package.fork.ok("resolve")
        package.fork.edit({})
        return True
    if done.returncode:
        try_git(command, "--abort")
        git(package.fork.local, "reset", "-q", "--hard")
    return not done.returncode


def worker(name):
    return (
        "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: shop\n"
        "spec:\n  template:\n    spec:\n      containers:\n"
        f"      - name: {name}\n        image: example.org/shop-{name}:1\n"
        "        workingDir: /srv\n        tty: true\n"
    )


@pytest.mark.parametrize("enable", [False, True])
def test_resolve_asks_about_a_guess_whose_lines_git_merged(fork, enable):
    versions = {
        number: {"app.yaml": worker(name), "cm.yaml": config_map(version=f"v{number}")}
        for number, name in ((1, "indexer"), (2, "indexer"), (3, "mailer"))
    }
    package = Package(fork, "git", versions)
    if enable:
        package.enable()
    package.diverge(3, 2)
    fork.edit({"app.yaml": fork.read("app.yaml") + "        args: [--reindex]\n"})
    assert try_git("merge", "other").returncode
    fork.run("resolve")
    assert git(fork.local, "diff", "--name-only", "--diff-filter=U").split() == ["p/app.yaml"]
    ours = resolve_conflicts_with_side(fork.read("app.yaml"), "ours")
    containers = yaml.safe_load(ours)["spec"]["template"]["spec"]["containers"]
    assert {c["name"]: "args" in c for c in containers} == {"indexer": True, "mailer": False}
