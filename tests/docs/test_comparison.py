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
