"""The table of Git hosts, which the links, the release pages, `setup` and the bot read."""

from collections.abc import Mapping
from enum import Enum, auto
from typing import Final, NamedTuple


class Prerequisite(Enum):
    """What a person must set up on the host before updates can merge themselves."""

    TOKEN = auto()
    SCHEDULE = auto()
    SQUASH = auto()
    REQUIRED_CHECK = auto()
    ISSUES = auto()
    PROTECTED_TOKEN = auto()
    MARKED_SCHEDULE = auto()


ASSUMED_MET: Final = (
    Prerequisite.SQUASH,
    Prerequisite.ISSUES,
    Prerequisite.PROTECTED_TOKEN,
    Prerequisite.MARKED_SCHEDULE,
)
"""These are the default, or part of a different step. Only the host can show that they are not."""


class Pages(NamedTuple):
    """URL patterns, relative to the repository.

    has_tag_as_one_segment: a `/` in the tag of a release must be escaped.
    file_routes: what precedes `/REF/PATH` in the URL of a file or folder. A route of two segments
        is typical of its host, and so is recognized on a server of any name.
    """

    commit: str = "commit/{new}"
    comparison: str = "compare/{old}...{new}"
    file: str = "blob/{new}/{path}"
    releases: str = "releases"
    release: str = "releases/tag/{new}"
    has_tag_as_one_segment: bool = False
    file_routes: tuple[str, ...] = ("blob", "raw", "tree")


class Api(NamedTuple):
    """A REST API at `path` on the server.

    token_variables: a fleet and `setup` take the token from these.
    releases, by_tag: where a release is. text, dates: its fields; the latest date counts.
    subdomain: on the vendor's own servers, the API is at this subdomain and not at `path`.
    interval: the default for the seconds between a fleet's commands.
    repository: where a repository is described.
    """

    path: str
    token_variables: tuple[str, ...]
    releases: str = "repos/{path}/releases"
    by_tag: str = "tags/{tag}"
    text: str = "body"
    dates: tuple[str, ...] = ("published_at",)
    subdomain: str = ""
    interval: int = 0
    repository: str = "repos/{path}"


class Ci(NamedTuple):
    """A host's CI system.

    steps: what a person must do before the jobs work. first_run: how to try them.
    job_variables: any of them shows that the host runs this job.
    own_files: only this host reads them.
    workflow_folders: empty if the host has no workflows. It reads only the first that exists, so
        a new one would turn the team's workflows off. The last is the default.
    check_name: the name of a status check. A step has it as `{check}`.
    actions_server: precedes an action that the host's default server may lack.
    """

    steps: Mapping[Prerequisite, str]
    first_run: str
    job_variables: tuple[str, ...] = ()
    own_files: tuple[str, ...] = ()
    workflow_folders: tuple[str, ...] = ()
    check_name: str = "{job}"
    actions_server: str = ""


class HostKind(NamedTuple):
    """A host on which pkgupdate can run and open pull requests.

    first_labels: identify a self-hosted server, such as `gitlab.example.com`.
    domains: every server below them is of this kind.
    """

    name: str
    public_server: str
    first_labels: tuple[str, ...]
    pages: Pages
    api: Api
    ci: Ci
    domains: tuple[str, ...] = ()

    def is_run_by_vendor(self, server: str) -> bool:
        """Return whether a server is the public one, or below one of `domains`."""
        return server == self.public_server or server.endswith(self.domains)

    def api_url(self, server: str) -> str:
        """Return the root of a server's API. server: `HOST[:PORT]`, in lower case."""
        if self.api.subdomain and self.is_run_by_vendor(server):
            return f"https://{self.api.subdomain}.{server}"
        return f"https://{server}{self.api.path}"


GITLAB_FILE: Final = ".gitlab-ci.yml"
SCHEDULE_DESCRIPTION: Final = "package updates"
"""Distinguishes our schedule on GitLab from those of the team. Jobs see it since GitLab 17.8."""
SCHEDULE_VARIABLE: Final = "PACKAGE_UPDATES"
"""Does the same on an older server. A new project on GitLab.com allows a schedule no variables."""
_START_WORKFLOW: Final = 'The workflow "package updates" runs daily; start it by hand to try it.'

GITHUB: Final = HostKind(
    name="github",
    public_server="github.com",
    first_labels=("github",),
    domains=(".ghe.com",),  # GitHub Enterprise Cloud with data residency
    pages=Pages(),
    api=Api(
        "/api/v3",
        ("GH_TOKEN", "GITHUB_TOKEN", "GH_ENTERPRISE_TOKEN"),
        subdomain="api",
        interval=1,  # GitHub asks for a second between writes
    ),
    # Gitea also sets GitHub's variables, so none of them identifies a job on GitHub.
    ci=Ci(
        steps={
            Prerequisite.TOKEN: "Store a bot account's token with write access to contents, "
            "issues and pull requests, and read access to Actions and commit statuses, as the "
            "Actions secret UPDATE_TOKEN.",
            Prerequisite.SQUASH: 'Under Settings > General, enable "Allow squash merging".',
            Prerequisite.REQUIRED_CHECK: "Under Settings > Rules, require the status check "
            "{check}, and your own tests, on the default branch, and under General, enable "
            '"Allow auto-merge". A private repository needs a paid plan for both.',
            Prerequisite.ISSUES: "Under Settings > General, enable issues, for the dashboard.",
        },
        first_run=_START_WORKFLOW,
        workflow_folders=(".github/workflows",),
    ),
)
GITLAB: Final = HostKind(
    name="gitlab",
    public_server="gitlab.com",
    first_labels=("gitlab",),
    pages=Pages(
        commit="-/commit/{new}",
        comparison="-/compare/{old}...{new}",
        file="-/blob/{new}/{path}",
        releases="-/releases",
        release="-/releases/{new}",
        has_tag_as_one_segment=True,
        file_routes=("-/blob", "-/raw", "-/tree"),
    ),
    api=Api(
        "/api/v4",
        ("GITLAB_TOKEN",),
        repository="projects/{id}",
        releases="projects/{id}/releases",
        by_tag="{tag}",
        text="description",
        # A maintainer may set `released_at` to any time, but not `created_at`.
        dates=("released_at", "created_at"),
    ),
    ci=Ci(
        steps={
            Prerequisite.TOKEN: "Store a token with the scopes api and write_repository, and a "
            "role that may merge, as the masked and protected CI/CD variable PUSH_TOKEN. Use a "
            "project token or, on GitLab.com's free plan, the personal token of a bot account.",
            Prerequisite.PROTECTED_TOKEN: "The variable PUSH_TOKEN is not protected, so a job on "
            "any branch can read it. Under Settings > CI/CD > Variables, protect it.",
            Prerequisite.REQUIRED_CHECK: 'Under Settings > Merge requests, enable "Pipelines must '
            'succeed".',
            Prerequisite.SCHEDULE: "Under Build > Pipeline schedules, add a daily schedule for "
            f'the default branch, with the description "{SCHEDULE_DESCRIPTION}". Before GitLab '
            f"17.8, also give it the variable {SCHEDULE_VARIABLE}=true.",
            Prerequisite.MARKED_SCHEDULE: f"No active schedule sets {SCHEDULE_VARIABLE}=true or "
            f'has the description "{SCHEDULE_DESCRIPTION}", so the update job does not run, unless '
            "it is still that of pkgupdate 0.6.0. Change that under Build > Pipeline schedules.",
            Prerequisite.ISSUES: "Under Settings > General, enable issues, for the dashboard.",
        },
        first_run="To try it, run the schedule by hand.",
        job_variables=("GITLAB_CI",),
        own_files=(GITLAB_FILE,),
    ),
)
GITEA: Final = HostKind(
    name="gitea",
    public_server="codeberg.org",
    first_labels=("gitea", "forgejo"),
    pages=Pages(
        file="src/commit/{new}/{path}",
        file_routes=(
            *("src/branch", "src/tag", "src/commit"),
            *("raw/branch", "raw/tag", "raw/commit"),
            *("media/branch", "media/tag", "media/commit"),
            "raw",  # deprecated, but still served
        ),
    ),
    api=Api("/api/v1", ("GITEA_TOKEN",)),
    ci=Ci(
        steps={
            Prerequisite.TOKEN: "Store a bot account's token with the scopes write:repository and "
            "write:issue as the Actions secret UPDATE_TOKEN. Give that account write access to "
            "the repository.",
            Prerequisite.SCHEDULE: "Under Settings, enable Actions. It needs a runner with the "
            "label ubuntu-latest.",
            Prerequisite.SQUASH: 'Under Settings, allow "Create squash commit".',
            Prerequisite.REQUIRED_CHECK: "Under Settings > Branches, protect the default branch, "
            'and require the status check "{check}", and your own tests.',
            Prerequisite.ISSUES: "Under Settings, enable issues, for the dashboard.",
        },
        first_run=_START_WORKFLOW,
        job_variables=("GITEA_ACTIONS", "FORGEJO_ACTIONS"),
        own_files=(".gitea", ".forgejo"),
        # Unlike the others, Flux does not take `.github` for manifests.
        workflow_folders=(".forgejo/workflows", ".gitea/workflows", ".github/workflows"),
        check_name="{workflow} / *",
        # Forgejo looks for actions among its own mirrors, which have only the common ones.
        actions_server="https://github.com/",
    ),
)

HOSTS: Final = {host.name: host for host in (GITHUB, GITLAB, GITEA)}

_LINKS_ONLY: Final = {
    "bitbucket.org": Pages(
        commit="commits/{new}",
        comparison="branches/compare/{new}..{old}",
        file="src/{new}/{path}",
        releases="downloads",
        release="src/{new}",
        file_routes=("raw",),
    )
}
PUBLIC_SERVERS: Final = frozenset({*(host.public_server for host in HOSTS.values()), *_LINKS_ONLY})


def host_named(hostname: str) -> HostKind | None:
    """Identify a server by its name, given in lower case and without a port."""
    for host in HOSTS.values():
        if host.is_run_by_vendor(hostname):
            return host
    first_label = hostname.partition(".")[0]
    return next((host for host in HOSTS.values() if first_label in host.first_labels), None)


def pages_of(hostname: str) -> Pages | None:
    """Return a server's URL patterns; None if its name does not identify it."""
    host = host_named(hostname)
    return host.pages if host else _LINKS_ONLY.get(hostname)


def file_routes_of(hostname: str) -> list[str]:
    """Return the routes that a server may have, in the order in which to try them."""
    pages = pages_of(hostname)
    own = pages.file_routes if pages else ()
    if hostname in PUBLIC_SERVERS:
        return list(own)
    typical = [route for host in HOSTS.values() for route in host.pages.file_routes if "/" in route]
    return list(dict.fromkeys((*own, *typical)))
