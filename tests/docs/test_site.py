"""Every page of the docs site is reachable, and every link has a target.

`scripts/docs` builds the site itself.
"""

import re
import socket
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from urllib.request import urlopen

import pytest

from tests.docs.console_blocks import ROOT

DOCS = ROOT / "docs"
PAGES = sorted(DOCS.rglob("*.md"))
LINK = re.compile(r"\]\(([^)\s]+)\)")
FENCE = re.compile(r"^```.*?^```$", re.MULTILINE | re.DOTALL)


def test_every_page_is_in_the_navigation() -> None:
    named = re.findall(r"^ *- [^:]+: (\S+\.md)$", (ROOT / "mkdocs.yml").read_text(), re.MULTILINE)
    assert len(named) == len(set(named))
    assert set(named) == {page.relative_to(DOCS).as_posix() for page in PAGES}


def anchors(page: Path) -> set[str]:
    """Return the anchors that GitHub and the site generate for a page's headings."""
    text = FENCE.sub("", page.read_text())
    titles = re.findall(r"^#+ (.+)$", text, re.MULTILINE)
    plain = (re.sub(r"[^\w\s-]", "", LINK.sub("]", title)).strip().lower() for title in titles)
    return {re.sub(r"\s+", "-", title) for title in plain}


@pytest.mark.integration
@pytest.mark.parametrize("page", [ROOT / "README.md", *PAGES], ids=lambda page: page.stem)
def test_every_link_and_anchor_exists(page: Path) -> None:
    for link in LINK.findall(FENCE.sub("", page.read_text())):
        if not link.startswith(("http:", "https:")):
            name, _, anchor = link.partition("#")
            target = page.parent / name if name else page
            assert target.is_file(), link
            assert not anchor or anchor in anchors(target), link


@pytest.mark.usefixtures("processes")
def test_edited_page_is_served_immediately(tmp_path: Path) -> None:
    if not (ROOT / ".venv" / "bin" / "mkdocs").exists():
        pytest.skip("mkdocs is not installed (scripts/docs installs it)")
    page = tmp_path / "docs" / "index.md"
    page.parent.mkdir()
    page.write_text("first\n")
    (tmp_path / "mkdocs.yml").write_text(
        "site_name: trial\ntheme: {name: null, custom_dir: theme}\n"
    )
    (tmp_path / "theme").mkdir()
    (tmp_path / "theme" / "main.html").write_text("<body>{{ page.content }}</body>")
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = "{}:{}".format(*free.getsockname())
    command = [ROOT / "scripts" / "docs", "--serve", f"--config-file={tmp_path / 'mkdocs.yml'}"]
    with subprocess.Popen(
        [*command, f"--dev-addr={address}"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    ) as server:
        try:
            for text in ("first", "second"):
                page.write_text(f"{text}\n")
                assert served(f"http://{address}/", text)
        finally:
            server.terminate()


def served(url: str, text: str) -> bool:
    """Return whether the served page contains the text before a timeout."""
    end = time.monotonic() + 60
    while time.monotonic() < end:
        with suppress(OSError), urlopen(url, timeout=5) as answer:
            if text in answer.read().decode():
                return True
        time.sleep(0.1)
    return False
