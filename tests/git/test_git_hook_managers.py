"""Hooks of husky, lefthook, pre-commit and people's own folders run beside ours."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from pkgupdate.git.hooks import enable
from tests.git.git_repository import Repository
from tests.git.hook_managers import Unavailable, programs_of

pytestmark = pytest.mark.slow

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
CM = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  a: 1\n"
SCRIPT = "#!/bin/sh\necho theirs >>.git/ran\n"

# What each is told to run, and how it is installed in a repository.
FILES = {
    "husky": {".husky/pre-commit": "echo theirs >>.git/ran\n"},
    "lefthook": {
        "lefthook.yml": "pre-commit:\n  jobs:\n    - run: echo theirs >>.git/ran\n",
    },
    "pre-commit": {
        ".pre-commit-config.yaml": "repos:\n- repo: local\n  hooks:\n  - id: ran\n    name: ran\n"
        "    language: system\n    always_run: true\n    pass_filenames: false\n"
        "    entry: sh -c 'echo theirs >>.git/ran'\n"
    },
    "a folder": {"ci/hooks/pre-commit": SCRIPT},
}
INSTALL = {
    "husky": ("husky",),
    "lefthook": ("lefthook", "install"),
    "pre-commit": ("pre-commit", "install"),
    "a folder": ("git", "config", "core.hooksPath", "ci/hooks"),
}


@pytest.fixture(scope="session", params=FILES)
def manager(request: pytest.FixtureRequest) -> Iterator[tuple[str, str]]:
    """The name of a manager, and the folder of its program."""
    name = str(request.param)
    try:
        yield name, "" if name == "a folder" else str(programs_of(name))
    except Unavailable as error:
        pytest.skip(f"{name} cannot be installed: {error}")


@pytest.fixture
def shop(
    repository: Repository, manager: tuple[str, str], monkeypatch: pytest.MonkeyPatch
) -> Repository:
    """A package that holds a resource twice after `cherry-pick theirs`."""
    monkeypatch.setenv("PATH", f"{manager[1]}{os.pathsep}{os.environ['PATH']}")
    repository.write(dict(FILES[manager[0]]))
    for path in repository.path.glob("ci/hooks/*"):
        path.chmod(0o755)
    repository.commit("base", {"shop/Kptfile": KPTFILE})
    repository.git("checkout", "-q", "-b", "theirs")
    repository.commit("theirs", {"shop/one.yaml": CM})
    repository.git("checkout", "-q", "main")
    repository.commit("ours", {"shop/two.yaml": CM})
    return repository


def hook_files(repository: Repository) -> dict[str, tuple[int, bytes]]:
    folders = (".git/hooks", ".husky", "ci")
    return {
        str(path.relative_to(repository.path)): (path.lstat().st_mode, path.read_bytes())
        for folder in folders
        for path in (repository.path / folder).rglob("*")
        if path.is_file() and path.suffix != ".sample"
    }


def install(repository: Repository, name: str) -> None:
    done = repository.run(*INSTALL[name])
    assert done.returncode == 0, done.stdout + done.stderr


def both_run(repository: Repository) -> None:
    ran = repository.path / ".git" / "ran"
    repository.write({"README": "x\n"})
    repository.git("add", "README")
    repository.git("commit", "-q", "-m", "one")
    assert ran.read_text() == "theirs\n"
    ran.unlink()
    repository.git("cherry-pick", "-n", "theirs")
    stopped = repository.run("git", "commit", "-q", "-m", "two")
    assert stopped.returncode == 1
    assert "duplicate-resource" in stopped.stdout + stopped.stderr
    repository.git("reset", "-q", "--hard")
    ran.unlink(missing_ok=True)


def test_enable_works_after_a_hook_manager_is_installed(
    shop: Repository, manager: tuple[str, str]
) -> None:
    install(shop, manager[0])
    before = hook_files(shop)
    for _ in range(2):
        status = enable.enable("local", shop.path)
    assert all(hook.installed for hook in status.hooks)
    changed = {
        p: text for p, (_, text) in hook_files(shop).items() if before.get(p, (0, b""))[1] != text
    }
    assert len(changed) == len(status.hooks)
    assert not any(str(Path.home()).encode() in text for text in changed.values())
    both_run(shop)
    enable.disable("local", shop.path)
    assert hook_files(shop) == before


def test_enable_works_before_a_hook_manager_is_installed(
    shop: Repository, manager: tuple[str, str]
) -> None:
    enable.enable("local", shop.path)
    install(shop, manager[0])
    enable.enable("local", shop.path)
    both_run(shop)
    enable.disable("local", shop.path)
    after = hook_files(shop)
    for path in (shop.path / ".git" / "hooks").iterdir():
        path.unlink()
    install(shop, manager[0])
    assert hook_files(shop) == after


@pytest.mark.parametrize("manager", ["pre-commit"], indirect=True)
def test_the_manuals_recipe_stops_a_merge_with_a_duplicate_key(shop: Repository) -> None:
    page = (Path(__file__).parents[2] / "docs/git.md").read_text()
    (recipe,) = re.findall(r"```yaml\n([^`]*repo: local[^`]*)```", page)
    shop.commit("recipe", {".pre-commit-config.yaml": recipe})
    shop.git("checkout", "-q", "-b", "last")
    shop.commit("last", {"shop/two.yaml": CM + "immutable: true\n"})
    shop.git("checkout", "-q", "main")
    shop.commit("first", {"shop/two.yaml": "immutable: false\n" + CM})
    install(shop, "pre-commit")
    merged = shop.run("git", "merge", "--no-edit", "last")
    assert merged.returncode == 1
    assert "'immutable' is given twice" in merged.stdout + merged.stderr


@pytest.mark.parametrize("manager", ["lefthook"], indirect=True)
def test_the_advised_entries_survive_when_lefthook_rewrites_its_hooks(shop: Repository) -> None:
    install(shop, "lefthook")
    (note,) = enable.enable("local", shop.path).notes
    entries = note.partition("\n")[2] + "\n"
    page = (Path(__file__).parents[2] / "docs/git.md").read_text()
    assert re.findall(r"```yaml\n(pre-merge-commit:[^`]*)```", page)[0] in entries
    shop.commit("entries", {"lefthook.yml": entries})
    install(shop, "lefthook")
    status = enable.enable("local", shop.path)
    assert all(hook.is_run_by_lefthook for hook in status.hooks) and not status.notes
    for command, code in (("merge --no-edit theirs", 1), ("rebase theirs", 0)):
        done = shop.run("git", *command.split())
        assert done.returncode == code
        assert (done.stdout + done.stderr).count("duplicate-resource") == 1
        shop.git("reset", "-q", "--hard")
