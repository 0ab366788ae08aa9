"""Read the tokens in the environment, and decide which Git host each belongs to."""

import os
from typing import Final
from urllib.parse import urlsplit

from pkgupdate.upstream.hosts import GITEA, GITHUB

GITHUB_COM_TOKEN: Final = "GH_COM_TOKEN"
"""For jobs on other hosts. Gitea and GitHub refuse secrets whose names start with `GITHUB_`."""
GH_TOKEN: Final = "GH_TOKEN"
GITLAB_JOB_TOKEN: Final = "PUSH_TOKEN"
_GH_TOKENS: Final = (GH_TOKEN, "GITHUB_TOKEN")
_ENTERPRISE_TOKENS: Final = ("GH_ENTERPRISE_TOKEN", "GITHUB_ENTERPRISE_TOKEN")


def token_for(server: str) -> str:
    """Return the token of a server, given as `HOST[:PORT]`; empty if none is known to be its own.

    A fleet's `GITLAB_TOKEN` and `GITEA_TOKEN` do not say whose they are, and are never used.
    """
    if server == GITHUB.public_server and (token := _first_set(GITHUB_COM_TOKEN)):
        return token
    if server == _server_in("CI_API_V4_URL"):
        return _first_set(GITLAB_JOB_TOKEN)
    if server == os.environ.get("GH_HOST") and (token := _first_set(*_ENTERPRISE_TOKENS)):
        return token
    return _first_set(*_GH_TOKENS) if server == _owner_of_gh_token() else ""


def github_com_variable() -> str:
    """Return the variable in which a token reaches github.com here."""
    return GH_TOKEN if _owner_of_gh_token() == GITHUB.public_server else GITHUB_COM_TOKEN


def token_in(*variables: str) -> str:
    """Return the token that the user gave for a host which they named themselves."""
    return _first_set(*variables)


def enterprise_variables(server: str) -> dict[str, str]:
    """`gh` ignores a remote on a server that it was not given, and sends it no `GH_TOKEN`."""
    if server == GITHUB.public_server or os.environ.get("GH_HOST", "") not in ("", server):
        return {}
    return {"GH_HOST": server, "GH_ENTERPRISE_TOKEN": _first_set(*_ENTERPRISE_TOKENS, *_GH_TOKENS)}


def token_variables() -> list[str]:
    """Return the variables with a token: ours, and those that a CI runner adds."""
    return [name for name in os.environ if name.upper().endswith("_TOKEN")]


def _owner_of_gh_token() -> str:
    """In a job, it belongs to the server that runs the job, which may be a Gitea."""
    if job_server := _server_in("GITHUB_SERVER_URL"):
        return job_server
    if _first_set(*GITEA.ci.job_variables):
        return ""
    # If the server in `GH_HOST` has a token of its own, `gh` uses this one for github.com.
    if _first_set(*_ENTERPRISE_TOKENS):
        return GITHUB.public_server
    return os.environ.get("GH_HOST") or GITHUB.public_server


def _server_in(variable: str) -> str:
    return urlsplit(os.environ.get(variable, "")).netloc.lower().removesuffix(":443")


def _first_set(*variables: str) -> str:
    return next(filter(None, map(os.environ.get, variables)), "").strip()
