"""From `setup` to a merged patch on a real Gitea, with the commands of the generated jobs."""

import shlex
from pathlib import Path

import pytest
import yaml

from tests.onboarding.conftest import SETUP
from tests.support.example import git
from tests.support.gitea_server import running_gitea
from tests.support.known_upstreams import shop

pytestmark = pytest.mark.slow


def last_command(name):
    (job,) = yaml.safe_load(Path(".github/workflows", name).read_text())["jobs"].values()
    return shlex.split(job["steps"][-1]["run"])[1:]


def test_a_patch_merges_itself_once_the_listed_steps_are_done(cluster, tmp_path, monkeypatch):
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2020-01-01T00:00:00Z")
    cluster.release({"one.yaml": shop("v1.1.1")}, "v1.1.1")
    monkeypatch.delenv("GIT_COMMITTER_DATE")
    cluster.edit({"../shop/all.yaml": shop("v1.1.0")})
    with running_gitea(tmp_path / "gitea") as gitea:
        git(cluster.local, "remote", "set-url", "origin", gitea.address("config"))
        git(cluster.local, "push", "-q", "origin", "main")
        gitea.wait_for_first_push("config")
        token = gitea.new_token()
        monkeypatch.setenv("GITEA_TOKEN", token)
        output = cluster.ok(*SETUP, "--host", "gitea")
        assert "What only you can do" in output and "UPDATE_TOKEN" in output
        git(cluster.local, "push", "-q", "origin", "main")
        gitea.require_check("config")
        gitea.ask("config/actions/secrets/UPDATE_TOKEN", "PUT", data=token)
        assert "What only you can do" not in cluster.ok("setup", "--host", "gitea")

        monkeypatch.setenv("GITEA_ACTIONS", "true")
        monkeypatch.setenv("GITHUB_SERVER_URL", f"http://127.0.0.1:{gitea.port}")
        monkeypatch.setenv("GITHUB_REPOSITORY", "bob/config")
        monkeypatch.setenv("GH_TOKEN", token)
        assert "1 merging" in cluster.ok(*last_command("package-updates.yml"))
        cluster.ok(*last_command("package-check.yml"))
        (request,) = gitea.ask("config/pulls?state=open")
        gitea.pass_check("config", request["number"])
        assert gitea.is_merged_within(60, "config", request["number"])
