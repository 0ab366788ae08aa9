"""A token in the environment goes only to the host that it belongs to."""

import os

import pytest

from pkgupdate.sources.host_tokens import enterprise_variables, token_for

PUBLIC, OWN = "github.com", "git.example.com"
ON_OWN = {"GH_HOST": OWN}
ENTERPRISE = {"GH_ENTERPRISE_TOKEN": "enterprise"}
ENVIRONMENTS = {
    "a workstation": ({}, "plain", ""),
    "`gh` points at a server": (ON_OWN, "", "plain"),
    "that server has its own token": (ON_OWN | ENTERPRISE, "plain", "enterprise"),
    "an enterprise token without a server": (ENTERPRISE, "plain", ""),
    "a job on a server": ({"GITHUB_SERVER_URL": f"https://{OWN}"}, "", "plain"),
    "a job on an unknown Gitea": ({"GITEA_ACTIONS": "true"}, "", ""),
}


@pytest.mark.parametrize(("variables", "public", "own"), ENVIRONMENTS.values(), ids=ENVIRONMENTS)
def test_each_token_has_one_host(monkeypatch, variables, public, own):
    monkeypatch.setattr(os, "environ", {"GH_TOKEN": "plain"} | variables)
    assert (token_for(PUBLIC), token_for(OWN), token_for("other.example.com")) == (public, own, "")


@pytest.mark.parametrize(
    ("server", "variables", "is_given"),
    [
        pytest.param(OWN, {}, True, id="a server"),
        pytest.param(OWN, ON_OWN, True, id="the one that `gh` knows"),
        pytest.param(OWN, {"GH_HOST": "other.example.com"}, False, id="`gh` has a different one"),
        pytest.param(PUBLIC, {}, False, id="github.com"),
    ],
)
def test_gh_gets_the_token_for_a_server_of_the_team(monkeypatch, server, variables, is_given):
    monkeypatch.setattr(os, "environ", {"GH_TOKEN": "plain"} | variables)
    expected = {"GH_HOST": OWN, "GH_ENTERPRISE_TOKEN": "plain"} if is_given else {}
    assert enterprise_variables(server) == expected
