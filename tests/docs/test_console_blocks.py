"""Every command in the documentation prints the output that is shown."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.docs.console_blocks import ROOT, main, output_matches, run, steps_of
from tests.support.conda_programs import program

PAGES = [
    page
    for page in (ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md")))
    if steps_of(page.read_text())
]


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
@pytest.mark.slow
def test_commands_print_what_the_page_shows(
    page: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    steps = steps_of(page.read_text())
    words = {word for step in steps for word in step.command.split()}
    for name in words & {"kpt", "git-crypt"}:
        if not shutil.which(name):
            pytest.skip(f"{name} is not installed")
    for name in words & {"helm", "sops"}:
        monkeypatch.setenv("PATH", str(Path(program(name)).parent), prepend=os.pathsep)
    if any(word in step.command for step in steps for word in ("--where", "when:")):
        pytest.importorskip("cel_expr_python")
    for step, output in zip(steps, run(steps, tmp_path.resolve()), strict=True):
        if step.shown is not None and not output_matches(step.shown, output):
            assert output == step.shown, f"$ {step.command}"


@pytest.mark.usefixtures("processes")
def test_documented_commands_run_in_the_sandbox_shell(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """In the shell that `scripts/try --shell` opens."""
    page = ROOT / "docs" / "git.md"
    main(["--sandbox", str(tmp_path), str(page)])
    told = capsys.readouterr().out
    assert "https://git.example.com/catalog.git" in told
    assert all(command in page.read_text() for command in re.findall(r"before: (.*)", told))
    shell = ["bash", "--rcfile", str(tmp_path / ".bashrc"), "-i"]
    typed = (
        "git branch --list update\npkgupdate get https://git.example.com/catalog.git/shop@v1 new\n"
    )
    environment = os.environ | {"HOME": str(tmp_path), "PKGUPDATE_CACHE_DIR": "/no/such/folder"}
    done = subprocess.run(shell, input=typed, env=environment, capture_output=True, text=True)
    assert done.stdout.startswith("  update\nGet new v1 (b1ac695, resource-merge)\n")


def test_missing_page_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(SystemExit, match=r"there is no page docs/nope\.md"):
        main(["--sandbox", str(tmp_path), "docs/nope.md"])


def test_docs_contain_console_blocks() -> None:
    assert len(PAGES) > 3


@pytest.mark.parametrize(
    ("shown", "output", "expected"),
    [
        ("a\nb\n", "a\nb\n", True),
        ("a\nb\n", "a\n", False),
        ("a\n…\nd\n", "a\nb\nc\nd\n", True),
        ("a\n…\n", "a\n", True),
        ("…\nd\n", "a\nb\n", False),
    ],
)
def test_ellipsis_matches_any_lines(shown: str, output: str, expected: bool) -> None:
    assert output_matches(shown, output) is expected
