"""The manual lists the commands of the help."""

import runpy

from tests.docs.console_blocks import ROOT


def test_the_page_has_the_current_list():
    page = (ROOT / "docs/cli.md").read_text()
    tool = runpy.run_path(str(ROOT / "tools/make_command_list.py"))
    assert tool["with_command_list"](page) == page, "run tools/make_command_list.py docs/cli.md"
    assert "- `update`: Merge upstream's changes" in page
