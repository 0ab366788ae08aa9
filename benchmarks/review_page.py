"""Time the page of `pkgupdate review` for an update that changes 1,000 resources.

    python benchmarks/review_page.py [--resources 1000]

All are edited on both sides. Told are seconds of wall time, as somebody sees them in Chromium, and
of the CPU that the command took for them, with its Git processes; and how much styles and scripts
weigh. It needs Playwright and Chromium; `python -m tests.support.system_programs` installs
the latter.
"""

from __future__ import annotations

import argparse
import compileall
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from playwright.sync_api import sync_playwright
from synthetic import GIT_ENVIRONMENT, Shape, make

from tests.support.system_programs import browser as find_browser


def cpu_seconds(pid: int) -> float:
    """Return the CPU time of a process and its finished children."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def main() -> None:
    """Print the figures."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--resources", type=int, default=1000)
    wanted = parser.parse_args()
    with tempfile.TemporaryDirectory() as name, sync_playwright() as playwright:
        compileall.compile_dir(Path(__file__).parents[1] / "pkgupdate", quiet=1)
        folder = Path(name, "package")
        make(folder, Shape(wanted.resources, 1, 1.0, 1.0))
        browser = playwright.chromium.launch(executable_path=find_browser(), args=["--no-sandbox"])
        page = browser.new_page()
        page.set_default_timeout(300_000)
        own = {f"PKGUPDATE_{k}_DIR": str(Path(name, k)) for k in ("CACHE", "STATE")}
        command = [sys.executable, "-m", "pkgupdate", "review", "pkg@v2"]
        began = time.monotonic()
        server = subprocess.Popen(
            command,
            cwd=folder / "use",
            env=GIT_ENVIRONMENT | own,
            stderr=subprocess.PIPE,
            text=True,
        )

        def tell(what: str, since: tuple[float, float]) -> tuple[float, float]:
            now = time.monotonic(), cpu_seconds(server.pid)
            print(f"{what}: {now[0] - since[0]:.2f} s, CPU {now[1] - since[1]:.2f} s", flush=True)
            return now

        assert server.stderr
        address = server.stderr.readline().split()[-1]
        tell("address", (began, 0.0))
        page.goto(address)
        page.locator("#resources a").first.click()
        page.locator("#document .changed").first.wait_for()
        tell("first view", (began, 0.0))
        page.locator("#resources li[data-state=waiting]").first.wait_for(state="detached")
        now = tell("all resources", (began, 0.0))
        page.locator("#resources a").nth(5).click()
        page.locator("#resources li:nth-child(6) a[aria-current]").wait_for()
        tell("another resource", now)
        page.locator(".quiet summary").first.click()
        now = time.monotonic(), cpu_seconds(server.pid)
        page.locator(".quiet[open]").get_by_role(
            "button", name="Keep local", exact=True
        ).first.click()
        page.locator("#document button[aria-pressed=true]").first.wait_for()
        tell("choosing", now)
        assets = Path(__file__).parents[1] / "pkgupdate" / "review" / "assets"
        weight = sum(file.stat().st_size for file in assets.iterdir())
        print(f"styles and scripts: {weight / 1000:.1f} KB")
        server.terminate()
        server.wait()
        browser.close()


if __name__ == "__main__":
    main()
