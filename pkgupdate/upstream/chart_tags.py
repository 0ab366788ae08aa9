"""Heuristic: find the family of tags that releases a Helm chart.

Every tag contains the whole repository, and projects change how they tag a chart. The family at
whose newest tag the chart has its highest `version` is the one that is still in use:

    newest tags, with the chart's version there          the chart follows
    helm-chart-1.2.0 (1.2.0)    v1.3.0 (1.3.0)           v1.3.0; the other family is abandoned
    web-chart-1.3.0 (0.0.0)     v1.3.0 (1.3.0)           v1.3.0, as MetalLB's does
    chart-v2.1.1 (2.1.1)        v1.3.0 (2.1.1)           the locked family, else chart-v2.1.1
    chart-2.1.1 (2.1.1)         v1.3.0 (2.2.0-dev)       chart-2.1.1
    web-1.2.1 (1.2.1)           db-1.3.0 (1.3.0)         web-1.2.1; the other releases `db`
"""

from collections.abc import Iterable
from functools import cmp_to_key
from typing import Any, Final, NamedTuple, Protocol

from pkgupdate.upstream.refs import Refs, package_versions, tag_prefixes
from pkgupdate.upstream.versions import Version, compare_versions, parse_version
from pkgupdate.util.chart_metadata import chart_field
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.regex import regex

_WORD: Final = regex(r"[a-z0-9]+")
_CHART: Final = regex(r"chart|helm")
_BY_VERSION: Final = cmp_to_key(compare_versions)
_NO_VERSION: Final = Version("0.0.0", "", "0.0.0", (0, 0, 0))


class ChartRepository(Protocol):
    """The methods of `Upstream` that reading a chart's tags needs."""

    def refs(self) -> Refs: ...  # noqa: D102
    def fetch_trees(self, commits: Iterable[str]) -> None: ...  # noqa: D102
    def ensure_all(self, places: Iterable[tuple[str, str]]) -> None: ...  # noqa: D102
    def content_id(self, commit: str, path: str) -> str: ...  # noqa: D102
    def read_one(self, oid: str) -> bytes: ...  # noqa: D102
    def newest_commit(self, among: Iterable[str]) -> str: ...  # noqa: D102
    def commit_time(self, commit: str) -> int: ...  # noqa: D102


class _Family(NamedTuple):
    """A family's newest release, and the chart's version there."""

    newest: Version
    chart: Version

    @property
    def has_chart_number(self) -> bool:
        return self.chart.number == self.newest.number


def mentions_chart(name: str) -> bool:
    """Return whether a tag, path or address is probably that of a Helm chart."""
    return bool(_CHART.search(name))


def may_release_chart(family: str, directory: str) -> bool:
    """Return whether a family is named for nothing but a directory and its chart."""
    name_words = _WORD.findall(directory.rpartition("/")[2].lower())
    words = _WORD.findall(family.lower())
    has_no_other_name = all(word in name_words or mentions_chart(word) for word in words)
    return has_no_other_name or family in tag_prefixes(directory)


def chart_family_tag(
    upstream: ChartRepository, directory: str, commit: str = "", locked_tag: str = ""
) -> str | None:
    """Return the newest tag of the family that releases a chart, if the package must change to it.

    The result is None for the family of `locked_tag`, or without one, for the directory's usual
    family. commit: where the package is; the directory need not be a chart there.
    Raises UpstreamError.
    """
    refs = upstream.refs()
    followed = package_versions(refs, directory, locked_tag)
    followed_family = followed[0].family if followed else None
    releases = _newest_releases(refs, directory, locked_tag)
    if all(release.family == followed_family for release in releases):  # spares the fetch
        return None
    path = _chart_file(directory)
    if commit:
        upstream.fetch_trees([commit])
        if not upstream.content_id(commit, path):
            return None
    commits = [refs.tags[release.tag] for release in releases]
    upstream.fetch_trees(commits)
    with_chart = [each for each in commits if upstream.content_id(each, path)]
    upstream.ensure_all((each, path) for each in with_chart)
    families = [
        _Family(release, chart_version(upstream, at, directory))
        for release, at in zip(releases, commits, strict=True)
        if at in with_chart
    ]

    def rank(family: _Family) -> tuple[Any, ...]:
        is_followed = family.newest.family == followed_family
        return (
            _BY_VERSION(family.chart),
            is_followed and bool(locked_tag),
            family.has_chart_number,
            bool(family.newest.family),
            _BY_VERSION(family.newest),
            is_followed,
        )

    for family in sorted(families, key=rank, reverse=True):
        is_followed = family.newest.family == followed_family
        is_in_development = family.chart.is_prerelease and not family.has_chart_number
        if is_in_development and not (is_followed and locked_tag):
            continue
        if is_followed:
            return None
        if not (commit and precedes(upstream, refs.tags[family.newest.tag], commit)):
            return family.newest.tag
        # A copy of an untagged commit is ahead of its own family's last release.
        if not locked_tag:
            in_copy = chart_version(upstream, commit, directory)
            if compare_versions(family.chart, in_copy) <= 0:
                return family.newest.tag
    return None


def _newest_releases(refs: Refs, directory: str, locked_tag: str) -> list[Version]:
    """List the last release of each family that may release the chart."""
    locked = parse_version(locked_tag)
    a_tag_by_family = {}
    for version in filter(None, map(parse_version, refs.tags)):
        # As in `package_versions`, dates count only if the family has nothing else.
        if version.family not in a_tag_by_family or not version.is_date:
            a_tag_by_family[version.family] = version.tag
    tags = {f: tag for f, tag in a_tag_by_family.items() if may_release_chart(f, directory)}
    if locked:
        tags[locked.family] = locked_tag
    newest = []
    for _, tag in sorted(tags.items()):
        versions = package_versions(refs, directory, tag)
        releases = [version for version in versions if not version.is_prerelease]
        newest += releases[-1:] or versions[-1:]
    return newest


def precedes(upstream: ChartRepository, commit: str, other: str) -> bool:
    """Return whether a commit is older than another, also on a different branch."""
    if commit == other:
        return False
    upstream.fetch_trees([commit, other])
    times = upstream.commit_time(commit), upstream.commit_time(other)
    if times[0] != times[1]:
        return times[0] < times[1]
    return upstream.newest_commit([commit, other]) == other


def is_numbered_like_chart(upstream: ChartRepository, tag: str, directory: str) -> bool:
    """Return whether a tag's number is the version that the chart has there."""
    version, commit = parse_version(tag), upstream.refs().tags.get(tag)
    if not (version and commit):
        return False
    return chart_version(upstream, commit, directory).number == version.number


def chart_version(upstream: ChartRepository, commit: str, directory: str) -> Version:
    """Return the `version` of a folder's chart; 0.0.0 if it has none."""
    path = _chart_file(directory)
    upstream.fetch_trees([commit])
    blob = upstream.content_id(commit, path)
    if not blob:
        return _NO_VERSION
    upstream.ensure_all([(commit, path)])
    return parse_version(chart_field(upstream.read_one(blob), "version")) or _NO_VERSION


def _chart_file(directory: str) -> str:
    return f"{directory.rstrip('/')}/{CHART_FILE}"
