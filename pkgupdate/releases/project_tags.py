"""Heuristic: find the tags of a chart's or a program's versions in a repository.

One repository may have the same number for a program, its chart and a library:

    >>> tags = ["v3.4.0", "hub-chart-3.4.0", "sdk/v3.4.0"]
    >>> chart = Release(repos=(), version="3.4.0", name="hub")
    >>> find_tag(chart, "acme/hub", tags)
    'hub-chart-3.4.0'
    >>> find_tag(chart._replace(is_program=True), "acme/hub", tags)
    'v3.4.0'
    >>> find_tag(chart, "acme/hub", ["v3.4.0"]) is None  # that is the program's
    True
"""

from collections.abc import Iterable
from enum import IntEnum
from functools import cmp_to_key
from typing import Final

from pkgupdate.releases.notes_files import name_words
from pkgupdate.releases.project import Release
from pkgupdate.upstream.versions import Version, compare_versions, parse_version

CHART_WORDS: Final = frozenset(("helm", "chart", "charts"))


class _Fit(IntEnum):
    """How surely a tag's prefix means a release."""

    NONE = 0
    POSSIBLE = 1
    LIKELY = 2
    CERTAIN = 3


def holds_charts(repo: str) -> bool:
    """Return whether a repository is named like `helm-charts` or `vault-helm`."""
    return bool(CHART_WORDS & set(name_words(repo.rpartition("/")[2])))


def find_tag(release: Release, repo: str, tags: Iterable[str]) -> str | None:
    """Return the tag of a release, if the repository has one that is surely its own."""
    if release.tag:
        return release.tag if release.tag in tags else None
    wanted = parse_version(release.version)
    if wanted is None:
        return None
    candidates = (parse_version(tag) for tag in tags if tag.endswith(wanted.number))
    same_number = [version for version in candidates if version and version.text == wanted.text]
    ranked = [(_fit(version, release, repo), version.tag) for version in same_number]
    fit, tag = max(ranked, default=(_Fit.NONE, ""))
    return None if fit is _Fit.NONE else tag


def _fit(version: Version, release: Release, repo: str) -> _Fit:
    """Judge the tag of a version, for a chart or a program named `hub`.

    tag                              the chart    the program
    helm-chart-1.2, hub-chart-1.2    CERTAIN      NONE
    hub-1.2                          LIKELY       POSSIBLE
    v1.2                             see below    LIKELY
    sdk-1.2, sdk-chart-1.2           NONE         NONE
    """
    prefix = set(name_words(version.family))
    says_chart = not prefix.isdisjoint(CHART_WORDS)
    name_in_prefix = prefix - CHART_WORDS
    has_own_name = name_in_prefix == set(name_words(release.name)) - CHART_WORDS
    if release.is_program:
        has_known_prefix = release.tag_prefix and version.tag == release.tag_prefix + version.number
        if has_known_prefix:
            return _Fit.CERTAIN
        if not prefix:
            return _Fit.LIKELY
        if has_own_name and not says_chart:
            return _Fit.POSSIBLE
        return _Fit.NONE

    is_of_other_chart = name_in_prefix and not has_own_name
    if is_of_other_chart:
        return _Fit.NONE
    if says_chart:
        return _Fit.CERTAIN
    if prefix:  # as chart-releaser tags
        return _Fit.LIKELY
    # In the program's repository, `v1.2` is the chart only if both have the same version.
    if holds_charts(repo) or release.has_version_of_program:
        return _Fit.POSSIBLE
    return _Fit.NONE


def tags_of_step(old: str, new: str, tags: Iterable[str]) -> list[Version]:
    """List the releases after `old` up to `new`, the newest first. old: a tag or a version."""
    first, last = parse_version(old), parse_version(new)
    if last is None or first is None:
        return [last] if last else []
    parsed = (parse_version(tag) for tag in tags if tag.startswith(last.family))
    between = [
        version
        for version in parsed
        if version and version.family == last.family and version.variant == last.variant
        if len(version.numbers) == len(last.numbers)
        if compare_versions(first, version) < 0 <= compare_versions(last, version)
    ]
    return sorted(between, key=cmp_to_key(compare_versions), reverse=True)
