"""Keep a policy that came from upstream from shortening the team's minimum release age.

`get` and `update` never take the setting from upstream, but `cp` and kpt do.
"""

from typing import TYPE_CHECKING

from pkgupdate.errors import DocumentError, PolicyError
from pkgupdate.settings.policy_file import POLICY_FILES, parse_policy
from pkgupdate.upstream.address import normalize_directory

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.settings.config import VersionSettings
    from pkgupdate.upstream.repository import Upstream


def enforced_minimum_age(upstream: Upstream, lock: LockSection, settings: VersionSettings) -> int:
    """Return the minimum age, or the longer one that a policy from upstream overrides.

    The locked version is fetched only if a policy shortens the age. Raises UpstreamError.
    """
    shortened = settings.shortened_age
    if shortened is None:
        return settings.minimum_age
    from pkgupdate.sources.versions import VersionList

    # The other sources keep no earlier version to compare with.
    is_comparable = not isinstance(upstream, VersionList)
    if is_comparable and shortened.short in _shipped_ages(upstream, lock):
        return max(settings.minimum_age, shortened.long)
    return settings.minimum_age


def _shipped_ages(upstream: Upstream, lock: LockSection) -> list[int | None]:
    commit, directory = upstream.locked_commit(lock.commit), normalize_directory(lock.directory)
    upstream.cache_commits([commit], directory)
    ages = []
    for name in POLICY_FILES:
        path = f"{directory.rstrip('/')}/{name}"
        if not upstream.is_file(commit, path):
            continue
        try:
            policy = parse_policy(upstream.read_one(upstream.content_id(commit, path)), name)
        except DocumentError, PolicyError:  # nothing was copied from a file that cannot be read
            continue
        ages.append(policy.values.get("minimum_release_age"))
    return ages
