"""Heuristic: find the tags of a chart's or a program's versions in a repository."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cmp_to_key
from typing import Final

from pkgupdate.releases.notes_files import name_words
from pkgupdate.releases.project import Release
from pkgupdate.upstream.versions import Version, compare_versions, parse_version

CHART_WORDS: Final = frozenset(("helm", "chart", "charts"))


def holds_charts(repo: str) -> bool:
    """Return whether a repository is named like `helm-charts` or `vault-helm`."""
    return bool(CHART_WORDS & set(name_words(repo.rpartition("/")[2])))


def find_tag(release: Release, repo: str, tags: Iterable[str]) -> str:
    """Return the tag of a release; empty if the repository has none that is surely its own."""
    if release.tag:
        return release.tag if release.tag in tags else ""
    wanted = parse_version(release.version)
    if wanted is None:
        return ""
    candidates = (parse_version(tag) for tag in tags if tag.endswith(wanted.number))
    same = [version for version in candidates if version and version.text == wanted.text]
    ranked = [(rank, v.tag) for v in same if (rank := _family_rank(v, release, repo))]
    return max(ranked)[1] if ranked else ""


def _family_rank(version: Version, release: Release, repo: str) -> int:
    """Return how surely a tag's prefix means the release; 0 if it means something else."""
    words = set(name_words(version.family))
    own_words = words - CHART_WORDS
    is_named = own_words == set(name_words(release.name)) - CHART_WORDS
    if release.is_program:
        if release.tag_prefix and version.tag == release.tag_prefix + version.number:
            return 3
        return 2 if not words else int(is_named and words == own_words)
    if words != own_words:  # `helm-chart-4.1.0`, `external-dns-helm-chart-1.19.0`
        return 3 if is_named or not own_words else 0
    if words:
        return 2 if is_named else 0
    # In the program's repository, `v1.2.0` is the chart only if both have the same version.
    return int(holds_charts(repo) or release.has_version_of_program)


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
