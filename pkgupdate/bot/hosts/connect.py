"""How a CI job or a fleet connects to each host of `upstream/hosts.py`."""

import os
import uuid
from collections.abc import Callable
from functools import partial
from typing import Final, NamedTuple
from urllib.parse import urlsplit

from pkgupdate.bot.hosts.gitea import Gitea
from pkgupdate.bot.hosts.github import GitHub
from pkgupdate.bot.hosts.gitlab import GitLab
from pkgupdate.bot.hosts.host import Host, host_error
from pkgupdate.bot.hosts.rate_limit import RateLimit
from pkgupdate.errors import UsageError
from pkgupdate.sources.host_tokens import GH_TOKEN, GITLAB_JOB_TOKEN, enterprise_variables, token_in
from pkgupdate.upstream.hosts import GITEA, GITHUB, GITLAB, Api
from pkgupdate.upstream.remote import parse_remote


class Repository(NamedTuple):
    """A repository of a fleet. url: its Git address. api_url: empty to derive it from that."""

    url: str
    api_url: str
    limit: RateLimit


class Connector(NamedTuple):
    """Creates the client of one host."""

    for_job: Callable[[], Host]
    for_repository: Callable[[Repository], Host]


def _required(variable: str, read: Callable[[str], str | None] = os.getenv) -> str:
    if not (value := read(variable)):
        raise UsageError(
            "usage", f"pull requests need the variable {variable}", hint="set it for this job"
        )
    return value


def _github_for_job() -> Host:
    server = urlsplit(os.environ.get("GITHUB_SERVER_URL", "")).netloc or GITHUB.public_server
    limit = RateLimit(server, uuid.uuid4().hex)
    return GitHub(run=partial(limit.run_when_allowed, env=enterprise_variables(server)))


def _github_for_repository(repository: Repository) -> Host:
    remote = parse_remote(repository.url)
    return GitHub(f"{remote.web_server}/{remote.web_path}", repository.limit.run_when_allowed)


def _gitlab_for_job() -> Host:
    api_url, project = _required("CI_API_V4_URL"), _required("CI_PROJECT_ID")
    return GitLab(api_url, project, _required(GITLAB_JOB_TOKEN, token_in))


def gitea_for_job() -> Gitea:
    """Return the Gitea that runs this job. Raises UsageError if a variable is missing."""
    api_url = f"{_required('GITHUB_SERVER_URL').rstrip('/')}{GITEA.api.path}"
    return Gitea(api_url, _required("GITHUB_REPOSITORY"), _required(GH_TOKEN, token_in))


def _through_rest_api(
    connect: Callable[[str, str, str], Host], api: Api, repository: Repository
) -> Host:
    """connect: takes the API's address, the repository's path and the token."""
    variable = api.token_variables[0]
    if not (token := token_in(variable)):
        raise host_error("open the pull request", f"the variable {variable} is not set")
    remote = parse_remote(repository.url)
    api_url = repository.api_url or f"{remote.web_origin}{api.path}"
    # A server below a path, such as /git, has that path in its repositories' addresses too.
    prefix = parse_remote(api_url).path.removesuffix(api.path).strip("/")
    path = remote.web_path.removeprefix(f"{prefix}/") if remote.is_web else remote.web_path
    return connect(api_url, path, token)


CONNECTORS: Final = {
    GITHUB.name: Connector(_github_for_job, _github_for_repository),
    GITLAB.name: Connector(_gitlab_for_job, partial(_through_rest_api, GitLab, GITLAB.api)),
    GITEA.name: Connector(gitea_for_job, partial(_through_rest_api, Gitea, GITEA.api)),
}
