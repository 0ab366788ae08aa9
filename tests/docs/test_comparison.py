"""The documented comparison with kpt has the figures that both tools give today."""

import re
import shutil
import subprocess
import sys

import pytest

from pkgupdate import merge_yaml
from tests.docs.console_blocks import ROOT


@pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed")
@pytest.mark.slow
def test_comparison_page_has_the_current_figures() -> None:
    done = subprocess.run(
        [sys.executable, ROOT / "tools" / "compare_with_kpt.py"],
        capture_output=True,
        text=True,
        check=True,
    )
    page = (ROOT / "docs" / "measurements.md").read_text()
    assert page.split("<!-- comparison -->")[1] == f"\n{done.stdout}\n"


def test_readme_has_the_figures_of_the_page() -> None:
    page = (ROOT / "docs" / "measurements.md").read_text()
    readme = (ROOT / "README.md").read_text()
    for row in ("lines changed", "comments lost", "values lost that nobody changed"):
        figures = [
            re.search(rf"^\| {row}.*? \|((?: \d+ \|)+)$", text, re.MULTILINE)
            for text in (page, readme)
        ]
        assert all(figures)
        assert len({figure[1] for figure in figures if figure}) == 1
    silent, _, _ = _cells(page, "local values overwritten, silently")
    _, reported, local = _cells(page, "local values overwritten, reported")
    assert (
        f"| local values overwritten | {silent}, silently | {reported}, reported | {local} |"
        in readme
    )


def _cells(page: str, row: str) -> list[str]:
    line = next(line for line in page.splitlines() if line.startswith(f"| {row} |"))
    return [cell.strip() for cell in line.split("|")[2:-1]]


@pytest.mark.usefixtures("processes")
def test_the_readme_opens_with_a_true_merge_that_git_cannot_do(tmp_path):
    table = (ROOT / "README.md").read_text().partition("```text\n")[2].partition("```")[0]
    rows = [re.split(" {2,}", line) for line in table.splitlines()[1:]]
    original, upstream, local, result = (
        "\n".join(lines) + "\n" for lines in zip(*rows, strict=True)
    )
    assert merge_yaml(original, upstream, local).text == result
    for name, text in (("local", local), ("original", original), ("upstream", upstream)):
        (tmp_path / name).write_text(text)
    command = ["git", "merge-file", "local", "original", "upstream"]
    assert subprocess.run(command, cwd=tmp_path, check=False).returncode == 1
