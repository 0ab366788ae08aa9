"""A real Gitea on loopback."""

import base64
import json
import os
import socket
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple

from tests.support.conda_programs import program

USER = "bob:hunter22hunter22"
DATABASE = "data/gitea.db"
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
; The password is hashed for every request, which by default takes most of the request's time.
PASSWORD_HASH_ALGO = pbkdf2$1$50
[repository]
ENABLE_PUSH_CREATE_USER = true
DEFAULT_PUSH_CREATE_PRIVATE = false
[log]
LEVEL = error
[cron]
ENABLED = false
; Handled later, the deletion of a branch would close the next pull request from that name.
[queue.push_update]
TYPE = immediate
"""


class Gitea(NamedTuple):
    """A server and one user of it."""

    port: int

    def ask(self, path: str, method: str | None = None, **data: object) -> Any:
        """Call the API below `repos/bob/`. A request with data changes something."""
        password = f"Basic {base64.b64encode(USER.encode()).decode()}"
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.port}/api/v1/repos/bob/{path}",
            data=json.dumps(data).encode() if data else None,
            headers={"Authorization": password, "Content-Type": "application/json"},
            method=method,
        )
        with urllib.request.urlopen(request) as answer:
            text = answer.read()
        return json.loads(text) if text else None

    def address(self, repository: str) -> str:
        """Return a repository's URL, with credentials."""
        return f"http://{USER}@127.0.0.1:{self.port}/bob/{repository}.git"

    def wait_for_first_push(self, repository: str) -> None:
        """Gitea handles a push in the background, and until then has no pull requests page."""
        while self.ask(repository)["empty"]:
            time.sleep(0.05)

    def new_token(self) -> str:
        """Return a token with the scopes that docs/unattended.md names."""
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.port}/api/v1/users/bob/tokens",
            json.dumps({"name": "bot", "scopes": ["write:repository", "write:issue"]}).encode(),
            {
                "Authorization": f"Basic {base64.b64encode(USER.encode()).decode()}",
                "Content-Type": "application/json",
            },
        )
        with urllib.request.urlopen(request) as answer:
            return str(json.load(answer)["sha1"])

    def require_check(self, repository: str) -> None:
        """Let nothing merge into main before the check `ci` has passed."""
        rule = {"enable_status_check": True, "status_check_contexts": ["ci"], "enable_push": True}
        self.ask(f"{repository}/branch_protections", rule_name="main", **rule)

    def pass_check(self, repository: str, number: int) -> None:
        """Report success for the head of a pull request."""
        commit = self.ask(f"{repository}/pulls/{number}")["head"]["sha"]
        self.ask(f"{repository}/statuses/{commit}", state="success", context="ci")

    def merge(self, repository: str, number: int) -> None:
        """Squash a pull request, once Gitea has checked it for conflicts in the background."""
        while not self.ask(f"{repository}/pulls/{number}")["mergeable"]:
            time.sleep(0.05)
        self.ask(f"{repository}/pulls/{number}/merge", Do="squash")

    def decline(self, repository: str, number: int) -> None:
        """Delete a pull request's branch, and wait until Gitea has closed it.

        That happens in the background, and would also close a new one from the same branch.
        """
        request = f"{repository}/pulls/{number}"
        self.ask(f"{repository}/branches/{self.ask(request)['head']['label']}", "DELETE")
        while self.ask(request)["state"] != "closed":
            time.sleep(0.05)

    def is_merged_within(self, seconds: float, repository: str, number: int) -> bool:
        """Wait for a scheduled merge."""
        end = time.monotonic() + seconds
        while not self.ask(f"{repository}/pulls/{number}")["merged"]:
            if time.monotonic() > end:
                return False
            time.sleep(0.2)
        return True


def _configure(folder: Path, port: int) -> tuple[list[str], dict[str, str]]:
    """Write the settings, and return the start of a command and its environment."""
    (folder / "app.ini").write_text(SETTINGS.format(folder=folder, port=port))
    own = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    own["GITEA_I_AM_BEING_UNSAFE_RUNNING_AS_ROOT"] = "true"
    return [program("gitea"), "--config", str(folder / "app.ini")], own


@cache
def _database_with_user() -> bytes:
    """Creating the tables takes longer than most tests, so all servers start from a copy."""
    name, password = USER.split(":")
    user = ["--username", name, "--password", password, "--email", "bob@example.org", "--admin"]
    with TemporaryDirectory() as folder:
        command, own = _configure(Path(folder), port=1)
        create_user = ["admin", "user", "create", *user, "--must-change-password=false"]
        for words in (["migrate"], create_user):
            subprocess.run([*command, *words], check=True, capture_output=True, env=own)
        return Path(folder, DATABASE).read_bytes()


@contextmanager
def running_gitea(folder: Path) -> Iterator[Gitea]:
    """Run a server in a new folder. A push creates a repository."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = int(listener.getsockname()[1])
    (folder / DATABASE).parent.mkdir(parents=True)
    (folder / DATABASE).write_bytes(_database_with_user())
    command, own = _configure(folder, port)
    server = subprocess.Popen([*command, "web"], stdout=subprocess.DEVNULL, env=own)
    try:
        while server.poll() is None:
            with socket.socket() as client:
                if client.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.05)
        yield Gitea(port)
    finally:
        server.kill()  # a graceful shutdown can hang right after the start
        server.wait()
