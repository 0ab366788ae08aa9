"""`pkgupdate git enable`, `disable` and `status`."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from pkgupdate.errors import ApplyError, PackageError
from pkgupdate.git.hooks import enable
from pkgupdate.git.hooks.enable import (
    add_attributes_block,
    has_attributes_block,
    remove_attributes_block,
)
from tests.git.git_repository import Repository

TEXTS = {
    "empty": "",
    "of the user": "*.yaml text\n/vendor/** -diff\n",
    "without a last newline": "*.png binary",
    "with CRLF": "*.png binary\r\n*.yaml text\r\n",
    "with a byte order mark": "\ufeff*.png binary\n",
}


@pytest.mark.parametrize("text", TEXTS.values(), ids=TEXTS)
def test_attributes_are_restored_exactly(text: str) -> None:
    once = add_attributes_block(text)
    assert has_attributes_block(once) and add_attributes_block(once) == once
    assert once.endswith(text.removeprefix("\ufeff"))
    assert remove_attributes_block(once) == text


def test_disable_removes_a_file_that_enable_created() -> None:
    made = add_attributes_block(None)
    assert add_attributes_block(made) == made
    assert remove_attributes_block(made) is None
    assert remove_attributes_block(made + "*.png binary\n") == "*.png binary\n"
    assert remove_attributes_block(None) is None


def snapshot(root: Path) -> dict[str, tuple[int, bytes]]:
    """Files and folders, each with its mode and content."""
    return {
        str(path.relative_to(root)): (
            path.lstat().st_mode,
            path.read_bytes() if path.is_file() else b"",
        )
        for path in root.rglob("*")
        if "index" not in path.name and not path.name.endswith(".sample")
    }


def test_enable_is_idempotent_and_disable_reverts_it(repository: Repository) -> None:
    repository.commit("base", {"a": "", ".gitattributes": "*.png binary\n"})
    before = snapshot(repository.path)
    first = enable.enable("local", repository.path)
    assert enable.program_in_driver_command(first.driver) == shutil.which("pkgupdate")
    assert first.driver_scope == "local"
    assert all(first.merged_by_us.values()) and all(h.installed for h in first.hooks)
    enabled = snapshot(repository.path)
    assert enable.enable("local", repository.path) == first
    assert snapshot(repository.path) == enabled
    off = enable.disable("local", repository.path)
    assert not off.driver and not off.has_attributes and not any(h.installed for h in off.hooks)
    assert snapshot(repository.path) == before
    enable.disable("local", repository.path)
    assert snapshot(repository.path) == before


OWN = """\
[merge "pkgupdate"]
\tname = mine
\tdriver = mine %A
[mergetool "pkgupdate"]
\tcmd = mine
"""
CONFIGS = {
    "a comment at the end": "# mine\n",
    "no last line end": "[a]\n\tb = 1",
    "settings of the same names": OWN,
    "includes": "[include]\n\tpath = other\n",
    "hooks folder does not exist yet": "[core]\n\thooksPath = ci/git/hooks\n",
}


@pytest.mark.parametrize("text", CONFIGS.values(), ids=CONFIGS)
@pytest.mark.slow
def test_disable_restores_configuration_and_folders(repository: Repository, text: str) -> None:
    config = repository.path / ".git" / "config"
    with config.open("a") as file:
        file.write(text)
    shutil.rmtree(repository.path / ".git" / "hooks")
    before = snapshot(repository.path)
    first = enable.enable("local", repository.path)
    assert enable.program_in_driver_command(first.driver) == shutil.which("pkgupdate")
    assert enable.enable("local", repository.path) == first
    assert enable.disable("local", repository.path).driver == ("mine %A" if text == OWN else "")
    assert snapshot(repository.path) == before


def test_disable_keeps_settings_added_after_enable(repository: Repository) -> None:
    enable.enable("local", repository.path)
    settings = {"pkgupdate.onConflict": "ours", "include.path": "other", "remote.a.url": "b"}
    for name, value in settings.items():
        repository.git("config", "--add", name, value)
    (repository.path / ".git" / "pkgupdate" / "other").touch()
    enable.disable("local", repository.path)
    for name, value in settings.items():
        assert repository.git("config", "--get-all", name) == f"{value}\n"
    assert (repository.path / ".git" / "pkgupdate" / "other").exists()


def test_locked_git_config_is_an_error(repository: Repository) -> None:
    (repository.path / ".git" / "config.lock").touch()
    with pytest.raises(PackageError) as caught:
        enable.enable("local", repository.path, with_hooks=False)
    assert caught.value.code == "git-failed" and "config.lock" in str(caught.value.why)


def test_committed_attributes_have_no_effect_without_a_driver(
    repository: Repository,
) -> None:
    """Git reads them from the index where the file is gone."""
    enable.enable("local", repository.path)
    repository.commit("ours", {})
    assert not any(enable.disable("local", repository.path).merged_by_us.values())


def test_user_attributes_take_precedence(repository: Repository) -> None:
    repository.write({".gitattributes": "Kptfile merge=union\n"})
    status = enable.enable("local", repository.path)
    assert status.merged_by_us == {"Kptfile": False, "*.yaml": True, "*.yml": True}


def hook(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("#!/bin/sh\n" + text)
    path.chmod(0o755)


def test_existing_hook_is_chained_and_restored(repository: Repository) -> None:
    path = repository.path / ".git" / "hooks" / "pre-commit"
    hook(path, "echo earlier >> ran; exit ${FAIL:-0}\n")
    earlier = path.read_bytes()
    status = enable.enable("local", repository.path)
    assert [h.name for h in status.hooks if h.chained] == ["pre-commit"]
    repository.commit("one", {"a": "1"})
    assert repository.read("ran") == "earlier\n"
    failing = repository.run("git", "commit", "--allow-empty", "-m", "two", FAIL="3")
    assert failing.returncode != 0
    enable.disable("local", repository.path)
    assert path.read_bytes() == earlier and path.stat().st_mode & 0o111


def test_a_hook_that_is_not_executable_stays_off(repository: Repository) -> None:
    path = repository.path / ".git" / "hooks" / "pre-commit"
    hook(path, "exit 1\n")
    path.chmod(0o644)
    enable.enable("local", repository.path)
    repository.commit("one", {"a": "1"})
    enable.disable("local", repository.path)
    assert path.stat().st_mode & 0o111 == 0


def test_our_hook_stays_where_pre_commit_runs_it(repository: Repository) -> None:
    path = repository.path / ".git" / "hooks" / "pre-commit"
    hook(path, "exit 0\n")
    enable.enable("local", repository.path)
    path.rename(path.with_name("pre-commit.legacy"))
    hook(path, "exec $(dirname $0)/pre-commit.legacy\n")
    manager = path.read_bytes()
    status = enable.enable("local", repository.path)
    assert path.read_bytes() == manager and status.hooks[1].installed
    enable.disable("local", repository.path)
    assert path.read_bytes() == manager
    assert path.with_name("pre-commit.legacy").read_text() == "#!/bin/sh\nexit 0\n"


PROGRAM = """\
#!/usr/bin/env python3
import sys, os, helper
open("ran", "a").write(os.path.basename(sys.argv[0]) + helper.END)
"""


@pytest.mark.parametrize("kind", ["program", "link"])
def test_chained_hook_runs_under_its_own_name(repository: Repository, kind: str) -> None:
    """Some dispatch by it, and some import what lies beside them."""
    hooks = repository.path / ".git" / "hooks"
    path = hooks / "pre-commit"
    hook(hooks / "dispatch", "")
    (hooks / "dispatch").write_text(PROGRAM)
    (hooks / "helper.py").write_text("END = '\\n'\n")
    if kind == "link":
        path.symlink_to("dispatch")
    else:
        (hooks / "dispatch").rename(path)
    before = snapshot(repository.path)
    status = enable.enable("local", repository.path)
    assert [h.name for h in status.hooks if h.chained] == ["pre-commit"]
    repository.git("commit", "-q", "--allow-empty", "-m", "one", PYTHONDONTWRITEBYTECODE="1")
    assert repository.read("ran") == "pre-commit\n"
    (repository.path / "ran").unlink()
    enable.disable("local", repository.path)
    after = {name: seen for name, seen in snapshot(repository.path).items() if name in before}
    assert after == before and path.is_symlink() == (kind == "link")
    assert not list(hooks.glob("*before-pkgupdate*"))


def test_existing_hooks_are_never_overwritten(repository: Repository) -> None:
    path = repository.path / ".git" / "hooks" / "pre-commit"
    path.parent.mkdir(exist_ok=True)
    path.symlink_to("/bin/true")
    enable.enable("local", repository.path)
    path.unlink()
    path.symlink_to("/bin/true")  # the manager of the first one has made it again
    enable.enable("local", repository.path)
    path.unlink()
    hook(path, "exit 1\n")
    with pytest.raises(ApplyError) as caught:
        enable.enable("local", repository.path)
    assert caught.value.code == "hook-aside-exists"
    assert path.read_text() == "#!/bin/sh\nexit 1\n"


def test_hooks_path_is_honoured(repository: Repository) -> None:
    repository.git("config", "core.hooksPath", "ci/hooks")
    status = enable.enable("local", repository.path)
    assert status.hooks[0].path == repository.path / "ci/hooks" / "pre-merge-commit"
    assert status.hooks[0].path.exists()


def test_hooks_that_are_switched_off_are_an_error(repository: Repository) -> None:
    repository.git("config", "core.hooksPath", "/dev/null")
    with pytest.raises(ApplyError) as caught:
        enable.enable("local", repository.path)
    assert caught.value.code == "hooks-not-writable"
    assert enable.enable("local", repository.path, with_hooks=False).driver


def test_worktrees_share_driver_and_hooks(repository: Repository, tmp_path: Path) -> None:
    repository.commit("base", {"a": ""})
    other = tmp_path / "other"
    repository.git("worktree", "add", "-q", str(other))
    status = enable.enable("local", other)
    assert status.attributes_file == other / ".gitattributes"
    assert (repository.path / ".git" / "hooks" / "pre-commit").exists()
    assert enable.status("local", repository.path).driver


@pytest.mark.usefixtures("processes")
def test_bare_repositories_use_their_own_attributes(tmp_path: Path) -> None:
    bare = tmp_path / "bare.git"
    subprocess.run(["git", "init", "-q", "--bare", str(bare)], check=True)
    status = enable.enable("local", bare)
    assert status.attributes_file == bare / "info" / "attributes"


@pytest.mark.usefixtures("processes")
def test_global_enable_and_disable(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(tmp_path / "gitconfig"))
    Path(os.environ["HOME"]).mkdir(exist_ok=True)
    status = enable.enable("global", tmp_path)
    assert status.driver_scope == "global" and status.hooks == ()
    assert status.attributes_file == tmp_path / "config" / "git" / "attributes"
    assert status.attributes_file.exists()
    enable.disable("global", tmp_path)
    assert not status.attributes_file.exists()
    assert [path.name for path in tmp_path.iterdir()] == ["home"]
    own = tmp_path / "own-attributes"
    own.write_text("*.png binary\n")
    subprocess.run(["git", "config", "--global", "core.attributesFile", str(own)], check=True)
    assert enable.enable("global", tmp_path).attributes_file == own
    enable.disable("global", tmp_path)
    assert own.read_text() == "*.png binary\n"


@pytest.mark.usefixtures("processes")
def test_enable_outside_a_repository_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(PackageError) as caught:
        enable.enable("local", tmp_path)
    assert caught.value.code == "not-a-repository"


def test_enable_status_and_disable_commands_report_the_setup(repository: Repository) -> None:
    assert "hook        pre-commit: installed" in repository.pkgupdate("git", "enable").stdout
    shown = json.loads(repository.pkgupdate("git", "status", "--format", "json").stdout)
    assert f"{shutil.which('pkgupdate')} merge-driver %O %A %B %L %P" in shown["driver"]
    assert shown["mergedByUs"] == {"Kptfile": True, "*.yaml": True, "*.yml": True}
    assert "driver      not registered" in repository.pkgupdate("git", "disable").stdout
    assert repository.pkgupdate("git", "enable", "--local", "--global").returncode == 2


def test_disable_keeps_attributes_that_the_team_has_committed(repository: Repository) -> None:
    enable.enable("local", repository.path)
    repository.commit("attributes")
    status = enable.disable("local", repository.path)
    assert not status.driver and "is committed, so it stays" in status.notes[0]
    assert repository.git("status", "--porcelain") == ""


def test_a_block_that_git_checked_out_with_crlf_is_current():
    checked_out = add_attributes_block(None).replace("\n", "\r\n")
    assert add_attributes_block(checked_out) == checked_out
