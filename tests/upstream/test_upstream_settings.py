"""A server is reached with the same Git config as `git ls-remote` in the current repository."""

import base64
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.repository import Upstream
from tests.support import conda_programs
from tests.support.upstream_servers import smart_http
from tests.upstream.upstream_repos import Repo

LOGIN = "jane:secret"
HEADER = "AUTHORIZATION: basic " + base64.b64encode(LOGIN.encode()).decode()
HELPER = "!f() { echo username=jane; echo password=secret; }; f"
SSH = '#!/bin/sh\nfor last; do :; done\nexec sh -c "$last"\n'


@pytest.fixture
def here(processes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Repo:
    """The user's own repository, in which the test runs."""
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(tmp_path / "gitconfig"))
    monkeypatch.setenv("GIT_TERMINAL_PROMPT", "0")
    repository = Repo(tmp_path / "work" / "here")
    monkeypatch.chdir(repository.path)
    return repository


@pytest.fixture
def server(up: Repo, tmp_path: Path) -> Iterator[str]:
    """The address of `up` behind a login."""
    up.commit({"pkg/a": "1"})
    up.git("tag", "v1")
    with smart_http(tmp_path, login=LOGIN) as port:
        yield f"http://127.0.0.1:{port}"


def reaches(url: str) -> bool:
    """Return whether pkgupdate reaches the server, and check that Git agrees."""
    git = subprocess.run(["git", "ls-remote", url], capture_output=True).returncode == 0
    try:
        with Upstream(url) as upstream:
            found = "v1" in upstream.refs().tags
            upstream.cache_commits([upstream.resolve("v1", "/pkg").commit], "/pkg")
    except UpstreamError as error:
        assert error.code in ("auth-failed", "repo-unreachable")
        found = False
    assert found == git
    return found


def of_checkout(here: Repo, server: str) -> None:
    """As actions/checkout writes it."""
    here.git("config", "--local", f"http.{server}/.extraheader", HEADER)


def of_checkout_with_a_file(here: Repo, server: str) -> None:
    """As actions/checkout writes it since its version 6."""
    file = here.path.parent / "credentials.config"
    here.git("config", "--file", str(file), f"http.{server}/.extraheader", HEADER)
    here.git("config", "--local", f"includeIf.gitdir:{here.path}/.git.path", str(file))


def of_the_user(here: Repo, server: str) -> None:
    """Set the header in the user's config. It is sent once, although both repositories see it."""
    here.git("config", "--global", f"http.{server}/.extraheader", HEADER)


def of_a_place(here: Repo, server: str) -> None:
    file = here.path.parent / "for-work"
    here.git("config", "--file", str(file), "credential.helper", HELPER)
    here.git("config", "--global", f"includeIf.gitdir:{here.path.parent}/.path", str(file))


def of_a_helper(here: Repo, server: str) -> None:
    here.git("config", "--global", "credential.helper", "!false")
    here.git("config", "--local", "credential.helper", "")
    here.git("config", "--local", "--add", "credential.helper", HELPER)


def of_a_file_in_the_repository(here: Repo, server: str) -> None:
    (here.path / "logins").write_text(server.replace("//", f"//{LOGIN}@") + "\n")
    here.git("config", "--local", "credential.helper", "store --file=logins")


def of_an_address(here: Repo, server: str) -> None:
    address = server.replace("//", f"//{LOGIN}@")
    here.git("config", "--local", f"url.{address}.insteadOf", server)


def of_a_work_tree(here: Repo, server: str) -> None:
    here.git("config", "extensions.worktreeConfig", "true")
    here.git("config", "--worktree", f"http.{server}/.extraheader", HEADER)


@pytest.mark.parametrize(
    "configure",
    [
        of_checkout,
        of_checkout_with_a_file,
        of_the_user,
        of_a_place,
        of_a_helper,
        of_a_file_in_the_repository,
        of_an_address,
        of_a_work_tree,
    ],
)
@pytest.mark.slow
def test_git_config_of_the_local_repository_applies(
    here: Repo, server: str, configure: Callable[[Repo, str], None]
) -> None:
    assert not reaches(f"{server}/up")
    configure(here, server)
    assert reaches(f"{server}/up")


@pytest.mark.parametrize("below", ["", "some/folder"])
def test_relative_config_paths_start_at_the_repository_root(
    here: Repo, up: Repo, monkeypatch: pytest.MonkeyPatch, below: str
) -> None:
    up.commit({"pkg/a": "1"})
    up.git("tag", "v1")
    (here.path / below).mkdir(parents=True, exist_ok=True)
    monkeypatch.chdir(here.path / below)
    here.git("config", "url.../../up.insteadOf", "https://nowhere.invalid/up")
    assert reaches("https://nowhere.invalid/up")
    (here.path / "ssh").write_text(SSH)
    (here.path / "ssh").chmod(0o755)
    here.git("config", "core.sshCommand", "./ssh")
    assert reaches(f"ssh://nowhere.invalid{up.path}")


def test_url_config_applies_to_an_address_with_a_git_suffix(here: Repo, up: Repo) -> None:
    """A Kptfile has the address without it."""
    up.commit({"pkg/a": "1"})
    up.git("tag", "v1")
    here.git("config", f"url.{up.url}.insteadOf", "https://nowhere.invalid/up.git")
    with Upstream("https://nowhere.invalid/up.git") as upstream:
        assert "v1" in upstream.refs().tags


def test_ssh_command_of_the_local_repository_is_used(here: Repo, up: Repo, tmp_path: Path) -> None:
    up.commit({"pkg/a": "1"})
    up.git("tag", "v1")
    ssh = tmp_path / "my ssh"
    ssh.write_text(SSH)
    ssh.chmod(0o755)
    here.git("config", "core.sshCommand", f"'{ssh}'")
    assert reaches(f"ssh://nowhere.invalid{up.path}")


def test_git_config_from_the_command_line_applies(
    here: Repo, up: Repo, monkeypatch: pytest.MonkeyPatch
) -> None:
    """`git -c NAME=VALUE` gives them to its aliases and hooks in GIT_CONFIG_PARAMETERS."""
    up.commit({"pkg/a": "1"})
    up.git("tag", "v1")
    words = (
        "-c",
        f"url.{up.url}.insteadOf=https://nowhere.invalid/up",
        "-c",
        "core.hooksPath=hooks",
    )
    given = here.git(*words, "-c", "alias.show-it=!printenv GIT_CONFIG_PARAMETERS", "show-it")
    monkeypatch.setenv("GIT_CONFIG_PARAMETERS", given)
    assert reaches("https://nowhere.invalid/up")


def test_local_repository_config_runs_no_programs_on_fetched_content(
    here: Repo, up: Repo, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    up.commit({"pkg/a": "1"})
    up.git("tag", "v1")
    program = here.path / "hooks" / "reference-transaction"
    program.parent.mkdir()
    program.write_text(f"#!/bin/sh\ntouch {tmp_path}/ran\n")
    program.chmod(0o755)
    here.git("config", "core.fsmonitor", str(program))
    here.git("config", "core.hooksPath", str(program.parent))
    monkeypatch.setenv("GIT_CONFIG_PARAMETERS", f"'core.hooksPath={program.parent}'")
    assert reaches(up.url)
    assert not (tmp_path / "ran").exists()


def test_git_config_inside_a_package_is_ignored(
    here: Repo, up: Repo, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Files of a package may look like a bare repository."""
    up.commit({"pkg/a": "1"})
    package = here.path / "package"
    subprocess.run(["git", "init", "-q", "--bare", str(package)], check=True)
    with (package / "config").open("a") as file:
        file.write(f'[url "{up.url}"]\n\tinsteadOf = https://nowhere.invalid/up\n')
    monkeypatch.chdir(package)
    with pytest.raises(UpstreamError), Upstream("https://nowhere.invalid/up") as upstream:
        upstream.refs()


def test_a_hook_that_is_a_setting_does_not_run_in_the_cache(
    here: Repo, up: Repo, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    up.commit({"pkg/a": "1"})
    up.git("tag", "v1")
    monkeypatch.setenv("PATH", str(Path(conda_programs.program("git")).parent), prepend=":")
    hook = f"'hook.note.command=touch {tmp_path}/ran; :' 'hook.note.event=reference-transaction'"
    monkeypatch.setenv("GIT_CONFIG_PARAMETERS", hook)
    assert reaches(up.url)
    assert not (tmp_path / "ran").exists()
    subprocess.run(["git", "tag", "v2"], cwd=up.path, check=True)
    assert (tmp_path / "ran").exists(), "this Git knows such hooks"
