"""Take the README's picture: the bot's pull request for the example package, in a real Gitea.

    python -m tests.docs.bot_picture docs/images/pull-request.png

It needs Playwright and Chromium; `python -m tests.support.system_programs` installs the latter.
"""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import sync_playwright

from tests.docs.console_blocks import UPSTREAM, make_sandbox
from tests.support.gitea_server import Gitea, running_gitea

# The sandbox dates its commits in the past, so staging has had the release for long enough.
STORY = f"""
for stage in staging production; do
    pkgupdate get {UPSTREAM}/shop/web.yaml@v1.0.0 $stage/shop
done
perl -pi -e 's/memory: 256Mi/memory: 1Gi/' production/shop/web.yaml
git add --all
git commit --message "Add the shop"
pkgupdate setup --host gitea --install-from git+https://git.example.com/pkgupdate.git
pkgupdate update staging/shop@latest --commit
git remote add origin "$ORIGIN"
git push origin main
"""


def open_pull_request(gitea: Gitea, home: Path) -> str:
    """Update staging, run the bot, and return the address of production's pull request."""
    environment = make_sandbox(home) | {
        "ORIGIN": gitea.address("clusters"),
        "GITEA_ACTIONS": "true",
        "GITHUB_SERVER_URL": f"http://127.0.0.1:{gitea.port}",
        "GITHUB_REPOSITORY": "bob/clusters",
        "GH_TOKEN": gitea.new_token(),
    }

    def run(script: str) -> None:
        subprocess.run(["bash", "-ec", script], cwd=home / "config", env=environment, check=True)

    run(STORY)
    gitea.wait_for_first_push("clusters")
    run("pkgupdate bot --branch update --requests release --auto-merge squash --dashboard")
    (request,) = gitea.ask("clusters/pulls")
    return str(request["html_url"])


def main(picture: str) -> None:
    with (
        tempfile.TemporaryDirectory() as folder,
        running_gitea(Path(folder, "gitea")) as gitea,
        sync_playwright() as playwright,
    ):
        address = open_pull_request(gitea, Path(folder, "home"))
        browser = playwright.chromium.launch(executable_path=shutil.which("chromium"))
        page = browser.new_page(viewport={"width": 1280, "height": 860})
        page.goto(address)
        page.screenshot(path=picture)


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    main(sys.argv[1])
