"""Explain why a later stage does not get upstream's highest version, and whether time will help.

Production is at v1.4.0, and the highest version that it allows is v1.5.0:

    staging                                explanation                      remedy
    is at v1.4.0                           v1.5.0 waits for staging         none
    went from v1.4.0 back to v1.3.0        staging went back                revert, or update again
    has always been on v1.3                staging is still at v1.3.0       update it, or drop it
    is at a commit                         staging is at a commit           update it to a release
    went straight to v2.0.0                staging has not run v1.5.0       allow v2.0.0 too
    has v1.5.0 from before the tag moved   v1.5.0 has changed upstream      update it again

A remedy makes the dashboard ask for a person.
"""

from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.advice import PKG, command
from pkgupdate.planning.versions.version_range import minor_version
from pkgupdate.upstream.refs import ResolvedRef, is_object_id, version_order
from pkgupdate.util.listing import abbreviate_names

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.planning.versions.stage_versions import StageVersions


class Wait(NamedTuple):
    """remedy: what a person must do, if the wait would not end by itself."""

    why: str
    remedy: str | None = None


def stage_that_went_back(history: StageVersions) -> Wait | None:
    """Name a copy that once had the later stage's version or a higher one, and is now below it."""
    own = history.lock
    for copy in history.copies:
        if not (copy.present and history.is_below(copy.present.lock, own)):
            continue
        was_always_below = all(history.is_below(period.lock, own) for period in copy.periods())
        if not was_always_below:
            why = f"{copy.address} went back to {copy.present.lock.ref}, below {own.ref}"
            return Wait(why, f"revert this package too, or update {copy.address} again")
    return None


def wait_for(version: ResolvedRef, history: StageVersions) -> Wait:
    """Explain why the earlier stages have not passed on a version."""
    lacking = history.lacking(version)
    # If none lacks it, they took different downloads under its name.
    for copy in lacking or history.copies:
        if copy.present and (wait := _obstacle(version, copy.address, copy.present.lock, history)):
            return wait
    return Wait(f"{version.ref} waits for {abbreviate_names([copy.address for copy in lacking])}")


def _obstacle(
    version: ResolvedRef, name: str, lock: LockSection, history: StageVersions
) -> Wait | None:
    """Return why the copy `name`, which is at `lock`, will not take a version by itself."""
    is_release = version.kind == "tag"
    if is_object_id(lock.ref):
        why = f"{name} is at a commit, and has not run {version.ref}"
        return Wait(why, f"update {name} to a release") if is_release else None

    order = version_order(version, lock)
    if order < 0:  # it has skipped the version
        remedy = f"allow {lock.ref} here too, or run `{command('update', PKG, ref=version.ref)}`"
        return Wait(f"{name} is at {lock.ref}, and has not run {version.ref}", remedy)
    if order == 0 and lock.ref != version.ref:  # such as two branches, which have no order
        return Wait(f"{name} follows {lock.ref}, not {version.ref}", "give both the same ref")
    if order == 0 and is_release:  # the same tag, with different content
        why = f"{version.ref} has changed upstream since {name} took it"
        return Wait(why, f"update {name} to it again")

    # Production may take an urgent patch first. A whole minor version suggests an abandoned stage.
    is_on_other_minor = minor_version(lock.ref) != minor_version(history.lock.ref)
    if is_on_other_minor and history.is_below(lock, history.lock):
        why = f"{version.ref} waits for {name}, which is still at {lock.ref}"
        return Wait(why, f"update {name}, or remove it from `follows` if it is no longer in use")
    return None
