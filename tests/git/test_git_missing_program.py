"""If the driver is not on PATH or is uninstalled, the other branch's changes are never lost."""

import os
import shutil
from pathlib import Path

import pytest

from pkgupdate.git.hooks import enable
from tests.git.git_repository import Repository
from tests.support import conda_programs

BASE = "a: 1\nb: 1\nc: 1\nd: 1\ne: 1\n"
OURS, THEIRS = "a: 2\nb: 1\nc: 1\nd: 1\ne: 1\n", "a: 1\nb: 2\nc: 1\nd: 1\ne: 1\n"
BOTH = "a: 2\nb: 2\nc: 1\nd: 1\ne: 1\n"
MARKED = "<<<<<<< ours\na: 2\nb: 1\n=======\na: 1\nb: 2\n>>>>>>> theirs\nc: 1\nd: 1\ne: 1\n"
FAR = "a: 1\nb: 1\nc: 1\nd: 1\ne: 2\n"
FILES = ["x.yaml", "with space/it's.yaml", "$(touch pwned).yaml", "-n.yaml", "ü/%A%%.yaml"]
SYSTEM_PATH = "/usr/bin:/bin"


def only(git: str) -> dict[str, str]:
    """Return an environment with this Git and the system's programs, but without pkgupdate."""
    return {"PATH": f"{Path(git).resolve().parent}{os.pathsep}{SYSTEM_PATH}"}


BARE = only(shutil.which("git") or "")


def marked(other_branch: str = "theirs") -> tuple[str, str]:
    """Return the conflict as an older Git labels it, and as one that passes the branches' names."""
    return MARKED, MARKED.replace("ours", "HEAD").replace("theirs", other_branch)


@pytest.fixture
def program(processes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The program in a folder with an awkward name, first in PATH."""
    real = shutil.which("pkgupdate")
    assert real
    link = tmp_path / "100%A of $HOME's bin" / "pkgupdate"
    link.parent.mkdir()
    link.symlink_to(real)
    monkeypatch.setenv("PATH", f"{link.parent}{os.pathsep}{os.environ['PATH']}")
    return link


def fill(repository: Repository, paths: list[str] = FILES) -> None:
    """Create `theirs`, with edits next to main's, and `far`, with edits of distant lines."""
    repository.commit("base", dict.fromkeys(paths, BASE))
    enable.enable("local", repository.path, with_hooks=False)
    repository.commit("attributes")
    for branch, text in (("theirs", THEIRS), ("far", FAR)):
        repository.git("checkout", "-q", "-b", branch, "main")
        repository.commit(branch, dict.fromkeys(paths, text))
    repository.git("checkout", "-q", "main")
    repository.commit("ours", dict.fromkeys(paths, OURS))


def contents(repository: Repository) -> dict[str, str]:
    return {path: repository.read(path) for path in FILES}


def test_driver_runs_when_it_is_not_on_the_path(repository: Repository, program: Path) -> None:
    fill(repository)
    repository.git("merge", "-q", "--no-edit", "theirs", **BARE)
    assert contents(repository) == dict.fromkeys(FILES, BOTH)


BROKEN = {
    "uninstalled": None,
    "its environment moved": "#!/no/such/python\n",
    "not executable": "",
    "its modules are missing": "#!/usr/bin/env python3\nimport no_such_module\n",
    "a crash": "#!/bin/sh\nkill -SEGV $$\n",
    "killed": "#!/bin/sh\nkill -KILL $$\n",
}


@pytest.mark.parametrize("text", BROKEN.values(), ids=BROKEN)
@pytest.mark.slow
def test_missing_driver_falls_back_to_a_line_merge(
    repository: Repository, program: Path, text: str | None
) -> None:
    fill(repository)
    program.unlink()
    if text is not None:
        program.write_text(text)
        program.chmod(0o755 if text else 0o644)
    done = repository.run("git", "merge", "--no-edit", "theirs", **BARE)
    assert done.returncode == 1 and "git merges its lines" in done.stderr
    assert contents(repository) in [dict.fromkeys(FILES, text) for text in marked()]
    assert repository.unmerged() == {path: [1, 2, 3] for path in FILES}
    assert not (repository.path / "pwned").exists()
    repository.git("merge", "--abort")
    repository.git("merge", "-q", "--no-edit", "far", **BARE)
    assert contents(repository) == dict.fromkeys(FILES, FAR.replace("a: 1", "a: 2"))
    assert repository.git("status", "--porcelain") == ""


@pytest.mark.parametrize("is_installed", [True, False])
@pytest.mark.parametrize("newer_git", ["enables", "merges"])
def test_markers_have_labels_when_a_different_git_merges(
    repository: Repository,
    program: Path,
    monkeypatch: pytest.MonkeyPatch,
    newer_git: str,
    is_installed: bool,
) -> None:
    newer, system = only(conda_programs.program("git")), {"PATH": SYSTEM_PATH}
    enabling, merging = (newer, system) if newer_git == "enables" else (system, newer)
    monkeypatch.setenv("PATH", f"{program.parent}{os.pathsep}{enabling['PATH']}")
    fill(repository, ["x.yaml"])
    branch = "it's$(id)"
    repository.git("checkout", "-q", "-b", branch, "theirs")
    repository.commit("clash", {"x.yaml": BASE.replace("a: 1", "a: 3")})
    repository.git("checkout", "-q", "main")
    if not is_installed:
        program.unlink()
    assert repository.run("git", "merge", branch, **merging).returncode == 1
    lines = repository.read("x.yaml").splitlines()
    labels = [line[8:] for line in lines if line.startswith(("<<<<<<<", ">>>>>>>"))]
    assert labels == ["HEAD", branch] or (merging is system and labels == ["ours", "theirs"])


def test_binary_file_stays_ours_when_the_driver_is_missing(
    repository: Repository, program: Path
) -> None:
    repository.commit("base", {"x.yaml": b"\0base"})
    enable.enable("local", repository.path, with_hooks=False)
    repository.commit("attributes")
    repository.git("checkout", "-q", "-b", "theirs")
    repository.commit("theirs", {"x.yaml": b"\0theirs"})
    repository.git("checkout", "-q", "main")
    repository.commit("ours", {"x.yaml": b"\0ours"})
    program.unlink()
    assert repository.run("git", "merge", "theirs", **BARE).returncode == 1
    assert repository.read("x.yaml") == "\0ours"
    assert repository.unmerged() == {"x.yaml": [1, 2, 3]}


def test_missing_driver_fallback_works_in_a_linked_worktree(
    repository: Repository, program: Path, tmp_path: Path
) -> None:
    fill(repository, FILES[1:2])
    other = tmp_path / "linked  tree"
    repository.git("worktree", "add", "-q", "--detach", str(other), "main")
    repository.git("-C", str(other), "merge", "-q", "--no-edit", "theirs", **BARE)
    assert (other / FILES[1]).read_text() == BOTH
    program.unlink()
    repository.git("-C", str(other), "reset", "-q", "--hard", "main")
    assert repository.run("git", "-C", str(other), "merge", "theirs", **BARE).returncode == 1
    assert (other / FILES[1]).read_text() in marked()


def test_missing_driver_fallback_works_in_a_submodule(
    repository: Repository, program: Path, tmp_path: Path
) -> None:
    outer = Repository(tmp_path / "outer")
    fill(repository, FILES[1:2])
    url = str(repository.path)
    outer.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "add", url, "the module")
    module = outer.path / "the module"
    enable.enable("local", module, with_hooks=False)
    outer.git("-C", str(module), "merge", "-q", "--no-edit", "origin/theirs", **BARE)
    assert (module / FILES[1]).read_text() == BOTH
    program.unlink()
    outer.git("-C", str(module), "reset", "-q", "--hard", "origin/main")
    done = outer.run("git", "-C", str(module), "merge", "origin/theirs", **BARE)
    assert done.returncode == 1 and (module / FILES[1]).read_text() in marked("origin/theirs")
