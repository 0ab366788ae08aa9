"""Decide which token in the environment belongs to which Git host."""

from __future__ import annotations

import os
from typing import Final
from urllib.parse import urlsplit

from pkgupdate.upstream.hosts import GITEA, GITHUB

GITHUB_COM_TOKEN: Final = "GH_COM_TOKEN"
"""For jobs on other hosts. Gitea and GitHub refuse secrets whose names start with `GITHUB_`."""


def token_for(server: str) -> str:
    """Return the token of a server, given as `HOST[:PORT]`; empty if none is known to be its own.

    In a job, `GH_TOKEN` belongs to the server that runs it, which may be a Gitea. A fleet's
    `GITLAB_TOKEN` and `GITEA_TOKEN` do not say whose they are, and are never used.
    """
    if server == GITHUB.public_server and (token := _first_set(GITHUB_COM_TOKEN)):
        return token
    if server == _server_in("CI_API_V4_URL"):
        return _first_set("PUSH_TOKEN")
    if server == os.environ.get("GH_HOST") and (token := _first_set("GH_ENTERPRISE_TOKEN")):
        return token
    is_gitea = _first_set(*GITEA.ci.job_variables)
    default = "" if is_gitea else os.environ.get("GH_HOST") or GITHUB.public_server
    if server == (_server_in("GITHUB_SERVER_URL") or default):
        return _first_set("GH_TOKEN", "GITHUB_TOKEN")
    return ""


def _server_in(variable: str) -> str:
    return urlsplit(os.environ.get(variable, "")).netloc.lower().removesuffix(":443")


def _first_set(*variables: str) -> str:
    return next(filter(None, map(os.environ.get, variables)), "").strip()
