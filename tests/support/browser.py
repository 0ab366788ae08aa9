"""A real browser for tests: Chromium, driven by Playwright."""

import os
import re
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from platformdirs import user_cache_path

from tests.support import system_programs

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

PROGRAM = (sys.executable, "-m", "pkgupdate")
AXE = "axe-core@4.10.3"


@contextmanager
def open_browser() -> Iterator[Browser]:
    """The browser; skips the test where there is none."""
    driver = pytest.importorskip("playwright.sync_api", reason="Playwright is not installed")
    path = system_programs.browser()
    if path is None:
        pytest.skip("no Chromium is installed: apt-get install chromium")
    with driver.sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=path, args=["--no-sandbox"])
        yield browser
        browser.close()


def watched(browser: Browser, **options: Any) -> tuple[Page, list[str]]:
    """Open a new page, and collect its console errors."""
    page = browser.new_page(**options)
    page.set_default_timeout(20_000)
    faults: list[str] = []
    page.on("console", lambda message: faults.append(message.text))
    page.on("pageerror", lambda error: faults.append(str(error)))
    page.on("dialog", lambda dialog: faults.append(dialog.message))
    return page, faults


def axe() -> str:
    """The text of the accessibility checker, installed once beside the tree; else skips."""
    place = user_cache_path("pkgupdate-tests") / AXE
    script = place / "node_modules" / "axe-core" / "axe.min.js"
    if not script.is_file():
        options = ("--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error")
        try:
            command = ["npm", "install", *options, f"--prefix={place}", AXE]
            subprocess.run(command, check=True, capture_output=True, stdin=subprocess.DEVNULL)
        except (OSError, subprocess.CalledProcessError) as error:
            pytest.skip(f"axe-core cannot be installed: {error}")
    return script.read_text()


@contextmanager
def reviewing(
    *arguments: str, cwd: Path, program: Sequence[str] = (*PROGRAM, "review")
) -> Iterator[tuple[subprocess.Popen[str], str]]:
    """`pkgupdate review`, or another program that opens the page, and the address that it says."""
    command = [*program, *arguments]
    streams: dict[str, Any] = dict.fromkeys(("stdout", "stderr"), subprocess.PIPE)
    hidden = ("DISPLAY", "WAYLAND_DISPLAY", "BROWSER", "SSH_CONNECTION")
    environment = {name: value for name, value in os.environ.items() if name not in hidden}
    with subprocess.Popen(command, cwd=cwd, env=environment, text=True, **streams) as process:
        try:
            assert process.stderr
            lines = iter(process.stderr.readline, "")
            address = next(
                filter(None, (re.search(r"http://\S+/enter\S+", s) for s in lines)), None
            )
            assert address, process.stderr.read()
            yield process, address[0]
        finally:
            process.terminate()
