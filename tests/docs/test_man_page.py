"""docs/pkgupdate.1 matches the command tree."""

import shutil
import subprocess
import sys

import pytest

from pkgupdate.cli.registry import COMMANDS, SECTIONS
from tests.docs.console_blocks import ROOT

PAGE = ROOT / "docs" / "pkgupdate.1"


@pytest.mark.usefixtures("processes")
def test_man_page_matches_the_commands(tmp_path_factory: pytest.TempPathFactory) -> None:
    made = tmp_path_factory.mktemp("man") / "pkgupdate.1"
    subprocess.run([sys.executable, ROOT / "tools" / "make_man_page.py", made], check=True)
    assert PAGE.read_text() == made.read_text(), "run tools/make_man_page.py docs/pkgupdate.1"
    headings = {
        line.removeprefix(".SS pkgupdate ").replace("\\-", "-")
        for line in made.read_text().splitlines()
        if line.startswith(".SS ")
    }
    shown = {name for names in SECTIONS.values() for name in names}
    assert headings == {n for n in COMMANDS if n in shown or n.partition(" ")[0] in shown}


@pytest.mark.usefixtures("processes")
@pytest.mark.skipif(not shutil.which("man"), reason="man is not installed")
def test_man_can_show_the_page() -> None:
    done = subprocess.run(
        ["man", "--warnings", "-l", PAGE], capture_output=True, text=True, check=False
    )
    assert "pkgupdate update" in done.stdout
    assert not done.stderr
