"""Takes pictures of the page of `pkgupdate review` with the example package.

    python tools/make_screenshots.py docs/images

It needs Playwright and Chromium; `python -m tests.support.system_programs` installs the latter.
"""

import shutil
import sys
import tempfile
from pathlib import Path

from make_images import example
from playwright.sync_api import sync_playwright


def main() -> None:
    """Write the picture into a folder."""
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit("usage: make_screenshots.py FOLDER")
    with tempfile.TemporaryDirectory() as folder, sync_playwright() as playwright:
        fork = example(Path(folder, "example"))
        command = (sys.executable, "-m", "pkgupdate", "--color", "never", "review", "shop@v2")
        server = fork.start("yours", *command)
        assert server.stderr
        address = server.stderr.readline().split()[-1]
        program = shutil.which("chromium")
        browser = playwright.chromium.launch(executable_path=program, args=["--no-sandbox"])
        page = browser.new_page(viewport={"width": 1280, "height": 860})
        page.goto(address)
        page.locator("#list a", has_text="Deployment web").click()
        page.get_by_role("heading", name="Deployment web").wait_for()
        page.locator(".card:not(.decided)").scroll_into_view_if_needed()
        page.screenshot(path=Path(sys.argv[1], "review.png"))
        browser.close()
        server.terminate()
        server.wait()


if __name__ == "__main__":
    main()
