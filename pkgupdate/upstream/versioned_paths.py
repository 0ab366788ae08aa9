"""Follow a path that has a release's number in it to the path of another release.

csi-driver-nfs keeps `deploy/v4.9.0` beside `deploy/v4.10.0`, and CloudNativePG has one
`releases/cnpg-1.24.0.yaml` per release. The old path still exists, so nothing was moved.
"""

import re
from collections.abc import Callable
from typing import Final

from pkgupdate.upstream.refs import Refs
from pkgupdate.upstream.versions import Version, parse_version
from pkgupdate.util.regex import regex

_NUMBER: Final = regex(r"\d\.\d")


def path_for_release(refs: Callable[[], Refs], path: str, known: str, target: str) -> str:
    """Return what a path of the commit `known` is called in the release at the commit `target`.

    The result may not exist. It is empty if the path names no release, or `target` is none.
    refs: is called only for a path with a number, since it may contact the server.
    """
    if not _NUMBER.search(path):
        return ""
    tags = refs().tags
    versions = list(filter(None, map(parse_version, tags)))
    releases = [version for version in versions if tags[version.tag] == target]
    # The most exact tag comes first: `v1.2.0`, and not `v1.2` or `v1.2.0-rc.1`.
    releases.sort(key=lambda version: (-len(version.numbers), version.is_prerelease))
    for release in releases:
        family = [version for version in versions if version.family == release.family]
        at_known = [version for version in family if tags[version.tag] == known]
        if renamed := _with_number_of(release, path, family, at_known):
            return renamed
    return ""


def _with_number_of(
    release: Version, path: str, family: list[Version], at_known: list[Version]
) -> str:
    full = [version.number for version in family if version.has_patch_number]
    new_numbers = dict.fromkeys(sorted(full, key=len, reverse=True), release.number)
    # `deploy/1.23` may be for a version of Kubernetes, so it must name the package's own release.
    for version in at_known:
        new_numbers[_minor_version(version)] = _minor_version(release)
    for old, new in new_numbers.items():
        if "." in old and old in path:
            renamed, count = re.subn(rf"(?<![\d.]){re.escape(old)}(?!\.?\d)", new, path)
            if count:
                return renamed
    return ""


def _minor_version(version: Version) -> str:
    return ".".join(version.number.partition("-")[0].split(".")[:2])
