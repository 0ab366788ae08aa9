"""A broken environment gives a clear error and exit code 3, never a traceback."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.crashes import watching_variables
from tests.support.example import git
from tests.support.program import Run, run_alone
from tests.support.terminal import at_a_terminal

PROGRAM = [sys.executable, "-m", "pkgupdate"]
KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n"
CONFIG = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: straße\ndata:\n  a: {}\n"


NOBODY = """
import pwd, sys
def getpwuid(uid): raise KeyError(uid)
pwd.getpwuid = getpwuid
from pkgupdate.cli import main
main()
"""


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    "command", ["config show", "get file:///nowhere.git/web@v1", "update", "git enable --global"]
)
def test_missing_home_directory_is_an_error(tmp_path: Path, command: str) -> None:
    (tmp_path / "Kptfile").write_text(KPTFILE)
    done = subprocess.run(
        [sys.executable, "-c", NOBODY, *command.split()],
        cwd=tmp_path,
        env={"PATH": os.environ["PATH"], **watching_variables()},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 3
    assert "error[no-home]" in done.stderr and "set HOME" in done.stderr


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("command", ["status", "update", "check", "get file:///nowhere.git/web"])
def test_deleted_working_directory_is_an_error(tmp_path: Path, command: str) -> None:
    (tmp_path / "gone").mkdir()
    script = 'cd gone && rmdir ../gone && exec "$@"'
    done = subprocess.run(
        ["sh", "-c", script, "sh", *PROGRAM, *command.split()],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 3
    assert "error[folder-gone]" in done.stderr


@pytest.mark.parametrize("command", ["update", "diff", "log", "status", "undo", "recover"])
def test_file_given_as_a_package_is_an_error(
    tmp_path: Path, run: Run, monkeypatch: pytest.MonkeyPatch, command: str
) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "web.yaml").touch()
    outcome = run(command, "web.yaml")
    assert outcome.code == 3
    assert "error[package-missing]: web.yaml is a file, not a folder" in outcome.err


def test_package_in_a_submodule_can_be_updated(shop: Path, run: Run, tmp_path: Path) -> None:
    outer = tmp_path / "outer"
    git(tmp_path, "init", "-q", "-b", "main", str(outer))
    allowed = ("-c", "protocol.file.allow=always", "submodule")
    git(outer, *allowed, "--quiet", "add", str(shop.parent), "sub")
    git(outer, "commit", "-qm", "submodule")
    assert run("update", outer / "sub" / "shop@v2", "--commit").code == 0
    assert git(outer / "sub", "log", "-1", "--format=%s").startswith("Update shop from v1 to v2")
    git(outer, "submodule", "--quiet", "deinit", "--force", "sub")
    outcome = run("update", outer / "sub")
    assert outcome.code == 3 and "error[kptfile-missing]" in outcome.err
    assert "git submodule update --init sub" in outcome.err
    assert "git submodule update --init sub" in run("update", outer / "sub" / "shop").err
    outcome = run("get", f"file://{tmp_path}/shop.git/shop@v1", outer / "sub")
    assert outcome.code == 3 and "git submodule update --init sub" in outcome.err


@pytest.mark.usefixtures("processes")
def test_non_ascii_names_work_in_an_ascii_locale(tmp_path: Path) -> None:
    up, yours = tmp_path / "up", tmp_path / "yours"
    for folder in (up, yours):
        git(tmp_path, "init", "-q", "-b", "main", str(folder))
    (up / "bücher").mkdir()
    (up / "bücher" / "Kptfile").write_text(KPTFILE)
    for version in ("v1", "v2"):
        (up / "bücher" / "ä.yaml").write_text(CONFIG.format(version))
        git(up, "add", "-A")
        git(up, "commit", "-qm", version)
        git(up, "tag", version)
    ascii_only = {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0"}
    for command in (f"get file://{up}/.git/bücher@v1", "update bücher@v2 --allow-dirty", "status"):
        done = subprocess.run(
            [*PROGRAM, *command.split()],
            cwd=yours,
            env=os.environ | ascii_only,
            capture_output=True,
            check=False,
        )
        assert done.returncode == 0, done.stderr
        assert "bücher" in done.stdout.decode()
    text = (yours / "bücher" / "ä.yaml").read_text()
    assert "name: straße\n" in text and "a: v2\n" in text


@pytest.mark.integration
@pytest.mark.parametrize(
    ("editor", "words", "answers"),
    [
        ("no-such-editor --wait", "no-such-editor --wait cannot be started", "e\n7\n"),
        ("'", "' cannot be started", "e\n7\n"),
        ("false", "false exited with 1", "e\nu\n"),
    ],
)
def test_failing_editor_keeps_the_previous_answer(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, editor: str, words: str, answers: str
) -> None:
    """The answer that was given before is kept."""
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setenv("EDITOR", editor)
    for name, value in (("original", 1), ("upstream", 2), ("local", 3)):
        text = CONFIG.format(value) + f"  b: {value}\n"
        (tmp_path / f"{name}.yaml").write_text(text)
    sides = [f"--{n}={tmp_path / n}.yaml" for n in ("original", "upstream", "local")]
    output = tmp_path / "out.yaml"
    arguments = ["merge", *sides, f"--output={output}", "--on-conflict=ask"]
    code, shown = at_a_terminal(arguments, f"l\n{answers}")
    assert code == 0 and words in shown
    value = 7 if "7" in answers else 2
    assert output.read_text() == CONFIG.format(3) + f"  b: {value}\n"


@pytest.mark.usefixtures("processes")
def test_commit_in_a_missing_folder_is_an_error(tmp_path: Path) -> None:
    outcome = run_alone("update", "nope@v2", "--commit", cwd=tmp_path)
    assert outcome.code == 3 and "there is no folder nope" in outcome.err


@pytest.mark.parametrize("command", ["update", "diff", "undo"])
def test_a_symlink_loop_given_as_a_package_is_an_error(tmp_path: Path, run: Run, command) -> None:
    (tmp_path / "loop").symlink_to("loop")
    outcome = run(command, str(tmp_path / "loop"))
    assert outcome.code == 3
    assert "loop" in outcome.err
