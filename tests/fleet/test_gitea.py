"""Submit updates to a real Gitea by pushing to `refs/for/…`."""

from __future__ import annotations

import base64
import json
import os
import socket
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from tests.fleet.small_fleet import BASE, Fleet
from tests.support.conda_programs import program
from tests.support.program import Run

pytestmark = pytest.mark.slow
USER = "bob:hunter22hunter22"
SETTINGS = """\
WORK_PATH = {folder}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
ROOT_URL = http://127.0.0.1:{port}/
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[repository]
ENABLE_PUSH_CREATE_USER = true
DEFAULT_PUSH_CREATE_PRIVATE = false
[log]
LEVEL = error
[cron]
ENABLED = false
"""


class Gitea(NamedTuple):
    """A server and one user of it."""

    port: int

    def ask(self, path: str, **data: object) -> Any:
        """Call the API below `repos/bob/`. A request with data changes something."""
        password = f"Basic {base64.b64encode(USER.encode()).decode()}"
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.port}/api/v1/repos/bob/{path}",
            data=json.dumps(data).encode() if data else None,
            headers={"Authorization": password, "Content-Type": "application/json"},
        )
        with urllib.request.urlopen(request) as answer:
            text = answer.read()
        return json.loads(text) if text else None


@pytest.fixture
def gitea(fleet: Fleet, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Gitea]:
    """The repositories of the fleet, on a Gitea of its own."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = int(listener.getsockname()[1])
    folder = tmp_path / "gitea"
    folder.mkdir()
    (folder / "app.ini").write_text(SETTINGS.format(folder=folder, port=port))
    monkeypatch.setenv("GITEA_I_AM_BEING_UNSAFE_RUNNING_AS_ROOT", "true")
    command = [program("gitea"), "--config", str(folder / "app.ini")]
    name, password = USER.split(":")
    user = ["--username", name, "--password", password, "--email", "bob@example.org", "--admin"]
    for words in (["migrate"], ["admin", "user", "create", *user, "--must-change-password=false"]):
        subprocess.run([*command, *words], check=True, capture_output=True)
    own = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    server = subprocess.Popen([*command, "web"], stdout=subprocess.DEVNULL, env=own)
    try:
        while server.poll() is None:
            with socket.socket() as client:
                if client.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.05)
        address = f"http://{USER}@127.0.0.1:{port}/bob"
        for repository in ("catalog", "team-0", "team-1", "team-2"):
            fleet.git(repository, "push", "--quiet", f"{address}/{repository}.git", "--all")
            fleet.git(repository, "push", "--quiet", f"{address}/{repository}.git", "--tags")
        config = Path(os.environ["GIT_CONFIG_GLOBAL"])
        config.write_text(
            f'[url "{address}/"]\n\tinsteadOf = {BASE}/\n'
            "[user]\n\tname = you\n\temail = you@example.org\n"
        )
        yield Gitea(port)
    finally:
        server.terminate()
        server.wait()


def test_pull_requests_are_opened_replaced_and_left_alone_after_manual_commits(
    fleet: Fleet, gitea: Gitea, run: Run, tmp_path: Path
) -> None:
    fleet.add_to_inventory(
        "groups:\n- select: {directory: /shop}\n  handIn:\n    refsFor: true\n"
        '    pushOptions: ["description={base64}{body}"]\n'
    )
    assert "3 packages: 3 handed in.\n" in run("update").out
    assert "3 packages: 3 in review.\n" in run("update").out
    (pull,) = gitea.ask("team-2/pulls")
    assert pull["title"] == "Update shop from shop/v1.0.0 to shop/v1.1.0"
    assert "### ⚠ 1 collision" in pull["body"]

    clone = tmp_path / "clone"

    def commit(branch: str) -> None:
        (clone / "apps/shop/README.md").write_text(f"by a person, on {branch}")
        subprocess.run(["git", "commit", "-qam", "mine"], cwd=clone, check=True)

    def push(*words: str) -> None:
        command = ["git", "push", "-q", "origin", *words]
        subprocess.run(command, cwd=clone, check=True, capture_output=True)

    subprocess.run(["git", "clone", "-q", f"{BASE}/team-0.git", clone], check=True)
    commit("main")
    push("main")
    assert "1 handed in, 2 in review" in run("update").out
    (after,) = gitea.ask("team-0/pulls")
    assert after["head"]["sha"] != pull["head"]["sha"]

    subprocess.run(["git", "fetch", "-q", "origin", "refs/pull/1/head"], cwd=clone, check=True)
    subprocess.run(["git", "checkout", "-q", "FETCH_HEAD"], cwd=clone, check=True)
    commit("the pull request")
    push("HEAD:refs/for/main", "-o", "topic=pkgupdate/apps/shop-v1.1.0")
    gitea.ask("team-1/pulls/1/merge", Do="squash")
    outcome = run("update")
    assert "3 packages: 1 taken over, 1 in review, 1 up to date.\n" in outcome.out
    assert "team-0:apps/shop: refs/pull/1/head has manual commits; left alone" in outcome.out
