"""Name the repositories in which a chart and its program are released.

Upstream writes `sources` and `home`, so only those on well-known hosts, or on the host of the
chart itself, are ever contacted.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, Final
from urllib.parse import urlsplit

import yaml

from pkgupdate import profiles
from pkgupdate.releases.project import Release
from pkgupdate.releases.project_tags import holds_charts
from pkgupdate.sources.helm_index import CHANGES
from pkgupdate.upstream.hosts import PUBLIC_SERVERS
from pkgupdate.util.regex import regex

_MAX_REPOSITORIES: Final = 4
_PLAIN_URL = regex(r"https://[A-Za-z0-9.-]+(?::\d+)?(?:/[\w./~%+-]*)?")
_GITHUB_PAGES = regex(r"https://([\w-]+)\.github\.io/([\w.-]+)/")


def chart_releases(source: str, metadata: Mapping[Any, Any]) -> tuple[Release, ...]:
    """Return the release of a chart and, if it has an `appVersion`, that of its program.

    source: the chart's address. metadata: its `Chart.yaml`, with every scalar as a string.
    """
    name = str(metadata.get("name", ""))
    listed = metadata.get("sources")
    sources = _plain_links(listed if isinstance(listed, list) else [])
    links = [*_plain_links([metadata.get("home")]), *sources]
    found = (_repository_of_link(link, source, is_source=link in sources) for link in links)
    named = list(filter(None, found))
    # A repository of charts often serves them from its own GitHub Pages.
    pages = _GITHUB_PAGES.match(source)
    serving = [f"https://github.com/{pages[1]}/{pages[2]}"] if pages else []
    known = _well_known_rows(source, name, named)
    of_charts = [repo for repo in named if holds_charts(repo)]
    others = [repo for repo in named if repo not in of_charts]
    namesakes = [repo for repo in others if _has_name(repo, name)]
    # Further sources are sidecars, exporters and base images, with versions of their own.
    of_program = [row["source"] for row in known[:1]] or namesakes[:1] or others[:1]
    repos = tuple(dict.fromkeys([*of_charts, *serving, *of_program]))[:_MAX_REPOSITORIES]
    version, app_version = str(metadata.get("version", "")), str(metadata.get("appVersion", ""))
    chart = Release(
        repos,
        version,
        name=name,
        home_page=next(iter(links), ""),
        has_version_of_program=version.removeprefix("v") == app_version.removeprefix("v"),
        description=str(metadata.get("description", "")).strip(),
        app_version=app_version,
        changes=_listed_changes(metadata),
    )
    if not (app_version and of_program):
        return (chart,)
    prefix = known[0].get("tags", "v") if known else ""
    return chart, Release(tuple(of_program), app_version, "", name, True, tag_prefix=prefix)


def _listed_changes(metadata: Mapping[Any, Any]) -> str:
    annotations = metadata.get("annotations")
    if not isinstance(annotations, dict):
        return ""
    return changes_as_markdown(str(annotations.get(CHANGES) or ""))


def changes_as_markdown(changes: str) -> str:
    """Write Artifact Hub's changes, which are strings or have a `description`, as a list."""
    with suppress(yaml.YAMLError, RecursionError, KeyError):
        listed = yaml.load(changes, yaml.BaseLoader)
        texts = [c["description"] if isinstance(c, dict) else c for c in listed or ()]
        if isinstance(listed, list) and all(isinstance(text, str) for text in texts):
            return "\n".join(f"- {text}" for text in dict.fromkeys(texts))
    return changes


def _plain_links(values: Sequence[object]) -> list[str]:
    return [link for link in values if isinstance(link, str) and _PLAIN_URL.fullmatch(link)]


def _repository_of_link(link: str, source: str, *, is_source: bool) -> str:
    """Return the repository of a page such as `…/OWNER/NAME/tree/main/charts`, if it is allowed."""
    parts = urlsplit(link)
    server = parts.netloc.lower()
    is_own_server = server == urlsplit(source).netloc.lower() and is_source
    if server not in PUBLIC_SERVERS and not is_own_server:
        return ""
    steps = parts.path.partition("/-/")[0].strip("/").split("/")
    if not server.startswith("gitlab."):  # only GitLab has nested groups
        steps = steps[:2]
    if len(steps) < 2 or {"", ".", ".."} & set(steps):
        return ""
    return f"https://{server}/{'/'.join(steps).removesuffix('.git')}"


def _well_known_rows(source: str, name: str, named: list[str]) -> list[profiles.Row]:
    """Find the add-on by the chart's address or, for a mirrored chart, by its name and owner."""
    owners = {repo.rpartition("/")[0] for repo in named}

    def is_same_project(row: profiles.Row) -> bool:
        names = row["name"], row.get("chart", "").rpartition("/")[2]
        return name in names and row["source"].rpartition("/")[0] in owners

    rows = profiles.rows("upstreams", "upstream")
    return [row for row in rows if row.get("chart") == source or is_same_project(row)]


def _has_name(repo: str, name: str) -> bool:
    return repo.rpartition("/")[2].lower() == name.lower()
