"""How a job connects to its host."""

from types import SimpleNamespace

import pytest

from pkgupdate.bot.hosts import rate_limit
from pkgupdate.bot.hosts.connect import CONNECTORS
from pkgupdate.upstream.hosts import HOSTS

ENTERPRISE = "https://git.example.com"


@pytest.fixture
def gh(monkeypatch, tmp_path):
    """Records the added variables of each command, and the delays of a simulated clock."""
    gh = SimpleNamespace(refusals=[], variables=[], delays=[])

    def run_command(_command, _stdin, env):
        gh.variables.append(env)
        return (True, gh.refusals.pop()) if gh.refusals else (False, "[]")

    clock = SimpleNamespace(time=lambda: sum(gh.delays), sleep=gh.delays.append)
    monkeypatch.setattr(rate_limit, "run_command", run_command)
    monkeypatch.setattr(rate_limit, "time", clock)
    monkeypatch.setattr(rate_limit, "user_folder", lambda _: tmp_path)
    monkeypatch.setattr(rate_limit, "_schedules", {})
    for name in ("GH_HOST", "GH_ENTERPRISE_TOKEN", "GITHUB_ENTERPRISE_TOKEN"):
        monkeypatch.delenv(name, raising=False)
    return gh


def test_every_host_has_a_connector():
    assert CONNECTORS.keys() == HOSTS.keys()


def test_the_job_waits_for_a_rate_limit(gh):
    gh.refusals = ["API rate limit exceeded"] * 2
    assert CONNECTORS["github"].for_job().open_requests() == []
    assert gh.delays == [60, 120]


@pytest.mark.parametrize(
    ("given", "token"),
    [
        ({"GITHUB_SERVER_URL": "https://github.com"}, None),
        ({"GITHUB_SERVER_URL": ENTERPRISE}, "job"),
        ({"GITHUB_SERVER_URL": ENTERPRISE, "GH_ENTERPRISE_TOKEN": "own"}, "own"),
        ({"GITHUB_SERVER_URL": ENTERPRISE, "GH_HOST": "other.example.com"}, None),
    ],
)
def test_gh_gets_the_jobs_enterprise_server_and_token(gh, monkeypatch, given, token):
    for name, value in {"GH_TOKEN": "job", **given}.items():
        monkeypatch.setenv(name, value)
    CONNECTORS["github"].for_job().open_requests()
    added = {"GH_HOST": "git.example.com", "GH_ENTERPRISE_TOKEN": token} if token else {}
    assert gh.variables == [added]
