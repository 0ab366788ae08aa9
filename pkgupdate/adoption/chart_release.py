"""Heuristic: decide whether a forked chart's `version` names its base.

A fork that took one line of the next release is closer to that release than to its real base, and
the old `appVersion` would then count as a local edit. But the number may be the fork's own:

    the copy's files are from    its version     the base
    1.4.0, and a later line      1.4.0           1.4.0
    1.4.0, and a later line      1.4.0-acme.1    1.4.0
    4.15.0                       4.3.0           4.15.0, since 4.3.0 lacks much that the copy has
"""

from collections.abc import Mapping

from pkgupdate.adoption.base import Candidate
from pkgupdate.adoption.releases import CLOSE_LINES
from pkgupdate.adoption.revisions import read_revision
from pkgupdate.upstream.chart_tags import is_numbered_like_chart, may_release_chart
from pkgupdate.upstream.refs import ResolvedRef
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.versions import Version, parse_version
from pkgupdate.util.chart_metadata import chart_field
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.lines import to_lf


def earlier_chart_release(
    upstream: Upstream, contents: Mapping[str, bytes], base: Candidate
) -> ResolvedRef | None:
    """Return the release that a copy's `Chart.yaml` names, in place of a later base.

    An older base hides no change. A later release does not count: teams raise that version too.
    """
    tag = _named_tag(upstream, contents, base)
    if tag in ("", base.tag):
        return None
    release = upstream.resolve(tag, "/")
    is_earlier = upstream.commit_time(release.commit) <= upstream.commit_time(base.commit)
    if not (is_earlier and upstream.content_id(release.commit, base.path)):
        return None
    shared = _lines(contents) & _lines_at(upstream, base.commit, base.path)
    lacking = shared - _lines_at(upstream, release.commit, base.path)
    return release if len(lacking) <= CLOSE_LINES else None


def _named_tag(upstream: Upstream, contents: Mapping[str, bytes], base: Candidate) -> str:
    """Return the tag with the number in `Chart.yaml`; empty if there is none, or no clear one."""
    metadata = contents.get(CHART_FILE, b"")
    own_version = parse_version(chart_field(metadata, "version"))
    if own_version is None:
        return ""
    base_version = parse_version(base.nearest_tag)
    base_family = base_version.family if base_version else None
    own_families = {base_family, f"{chart_field(metadata, 'name')}-"}
    versions = filter(None, map(parse_version, upstream.refs().tags))
    of_chart = [
        v for v in versions if v.family in own_families or may_release_chart(v.family, base.path)
    ]
    named = [version for version in of_chart if version.number == own_version.number]
    named = named or [v for v in of_chart if _is_release_of(v, own_version)]
    confirmed = [v for v in named if is_numbered_like_chart(upstream, v.tag, base.path)]
    # If a release job fills the version in, only the tag's name shows that it is the chart's.
    named = confirmed or [version for version in named if version.family]
    named = [version for version in named if version.family == base_family] or named
    return named[0].tag if len(named) == 1 else ""


def _is_release_of(release: Version, marked: Version) -> bool:
    return release.numbers == marked.numbers and not release.is_prerelease


def _lines_at(upstream: Upstream, commit: str, path: str) -> set[tuple[str, bytes]]:
    upstream.cache_commits([commit], path)
    blobs = read_revision(upstream, commit, path).blobs
    return _lines({name: upstream.read_one(oid) for name, oid in blobs.items()})


def _lines(files: Mapping[str, bytes]) -> set[tuple[str, bytes]]:
    lines = {name: to_lf(content).split(b"\n") for name, content in files.items()}
    return {(name, line) for name in lines for line in lines[name]}
