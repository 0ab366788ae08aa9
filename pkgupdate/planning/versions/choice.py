"""Choose the version that a package is updated to. Every front end asks here."""

from collections.abc import Callable
from itertools import dropwhile
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.advice import PKG
from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile.kptfile import CUSTOMIZED, RESEMBLES, Kptfile, LockSection, UpstreamSection
from pkgupdate.planning.policy.upstream_age import enforced_minimum_age
from pkgupdate.planning.tracking.selected_files import upstream_paths
from pkgupdate.planning.upstream_directory import whole_directory
from pkgupdate.planning.versions.answers import AS_LOCKED, CopyState, VersionChoice
from pkgupdate.planning.versions.copy_notes import describe_copy
from pkgupdate.planning.versions.copy_state import is_at_commit, nearest_release
from pkgupdate.planning.versions.locks import (
    fetched_lock,
    has_only_branch,
    is_downgrade,
    lock_before_edit,
    ref_to_record,
    release_at_lock,
)
from pkgupdate.planning.versions.release_age import ReleaseDates, first_old_enough
from pkgupdate.planning.versions.version_range import (
    KPTFILE_REF,
    minor_version,
    newest_outside,
    range_to_constraint,
    versions_up_to,
)
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import VersionSettings
from pkgupdate.upstream.address import check_ref, normalize_directory
from pkgupdate.upstream.refs import (
    ResolvedRef,
    may_resolve_to_lock,
    resolve_name,
    version_order,
)
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.versions import LATEST, higher_version, is_constraint, parse_version

if TYPE_CHECKING:
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.tracking.package import Package
    from pkgupdate.planning.versions.promotion import StageReleases
    from pkgupdate.planning.versions.routes import Route
    from pkgupdate.planning.versions.stage_versions import EarlierStages
    from pkgupdate.planning.versions.stages import Stages
    from pkgupdate.upstream.repository import Upstream


class Followed(NamedTuple):
    """What a package follows, and what it last fetched.

    is_adopted: annotations track it, and not the Kptfile's `upstream` section.
    has_one_ref: see `Kptfile`.
    paths: what it takes from a Git upstream. copy: the answer of `examine_copy`.
    earlier_stages: None unless its policy has `follows`. is_judged: see `StageReleases`.
    route: known if it follows nothing, although other packages of its repository do.
    """

    follows: UpstreamSection
    lock: LockSection | None
    is_adopted: bool = False
    has_one_ref: bool = False
    paths: tuple[str, ...] = ()
    copy: CopyState = AS_LOCKED
    earlier_stages: EarlierStages | None = None
    is_judged: bool = False
    route: Route | None = None

    @classmethod
    def from_kptfile(
        cls, kptfile: Kptfile, lock: LockSection | None, read_file: Callable[[str], bytes]
    ) -> Followed:
        """read_file: reads from the package."""
        lock = fetched_lock(kptfile, lock, read_file)
        is_adopted = bool(kptfile.tracking.keys() - {CUSTOMIZED, RESEMBLES})
        return cls(
            kptfile.require_upstream(),
            lock,
            is_adopted,
            kptfile.has_one_ref,
            upstream_paths(kptfile),
        )

    def located(self, upstream: Upstream) -> Followed:
        """Do what `located_kptfile` does, for a caller that has not kept the Kptfile."""
        if self.lock is None:
            return self
        whole = whole_directory(upstream, self.lock)
        if whole == self.lock.directory:
            return self
        package = self._replace(lock=self.lock._replace(directory=whole))
        if self.follows.directory != self.lock.directory:
            return package
        return package._replace(follows=self.follows._replace(directory=whole), paths=(whole,))

    def with_earlier_stages(
        self, copy: Package, settings: VersionSettings, repositories: Repositories
    ) -> Followed:
        """Apply the setting `follows`. Raises PolicyError `bad-follows`."""
        if not settings.follows:
            return self
        return self.for_update(copy, settings, repositories)._replace(is_judged=False)

    def for_update(
        self,
        copy: Package,
        settings: VersionSettings,
        repositories: Repositories,
        stages: Stages | None = None,
    ) -> Followed:
        """Like `with_earlier_stages`, but the choice also gets what the verdict needs of them.

        stages: those of a repository that has no work tree.
        """
        if not (settings.follows or copy.has_other_policies):
            return self
        from pkgupdate.planning.versions.stages import find_earlier_stages, stages_of

        stages = stages or stages_of(copy, repositories)
        if settings.follows:
            earlier = find_earlier_stages(copy, settings.follows, stages)
            return self._replace(earlier_stages=earlier, is_judged=True)
        if not (stages and stages.followed_places):
            return self
        from pkgupdate.planning.versions.routes import route_of

        return self._replace(route=route_of(copy, stages))

    @property
    def directory(self) -> str:
        """Where the package is in upstream."""
        return normalize_directory(self.follows.directory)


class VersionRequest(NamedTuple):
    """What a front end asks for.

    ref: a ref or constraint that replaces the range.
    default_range: applies without the setting `range`.
    is_unattended: a constraint never downgrades, and versions outside the range are named.
    may_step: the update gets its own pull request, so a strict one skips no minor version.
    is_fetched_next: a ref may be fetched while it is resolved, which saves a round trip.
    names_excluded: versions outside the range are named, also if a person attends.
    """

    ref: str | None = None
    default_range: str = KPTFILE_REF
    is_unattended: bool = False
    may_step: bool = False
    is_fetched_next: bool = False
    names_excluded: bool = False


def choose_version(
    upstream: Upstream, package: Followed, settings: VersionSettings, request: VersionRequest
) -> VersionChoice:
    """Choose a version. Raises what `Upstream.resolve` raises for a ref that was named."""
    copy, lock = package.copy, package.lock
    if lock and copy.missing and request.is_unattended:
        return _stay(package, lock)
    if copy.overwritten and (request.is_unattended or request.ref == copy.overwritten.ref):
        # The release is in the files already, so neither a range nor a minimum age holds it back.
        return VersionChoice(copy.overwritten, copy.overwritten.ref, copy=copy)
    choice = _choose_update(upstream, package, settings, request)._replace(copy=copy)
    if lock and request.is_unattended and _is_below(choice.target, copy.running):
        if choice.target.commit.startswith(lock.commit) and choice.waiting:
            return choice  # time brings the manifests up, which a range never does
        return _stay(package, lock)
    is_at_lock = lock and choice.target.commit.startswith(lock.commit)
    if lock and is_at_lock and copy.restored and request.is_unattended and not choice.waiting:
        return _stay(package, lock)
    if lock and package.route and package.route.skips_stage:
        chosen = filter(None, (choice.target, choice.patch))
        moves = (version for version in chosen if not version.commit.startswith(lock.commit))
        return choice._replace(promotions=tuple(map(package.route.bypass_of, moves)))
    return choice


def _stay(package: Followed, lock: LockSection) -> VersionChoice:
    """Propose nothing, because no allowed version suits the copy."""
    mismatch = describe_copy(package.copy, lock, PKG)
    why = mismatch.problem if mismatch else "no allowed version is as new as the image"
    target = ResolvedRef(lock.commit, lock.ref, "commit" if is_at_commit(lock) else "tag")
    ref = package.follows.ref
    return VersionChoice(target, ref, is_waiting=True, out_of_range=why, copy=package.copy)


def _is_below(version: ResolvedRef, running: ResolvedRef | None) -> bool:
    if running is None or version.kind != "tag" or version.ref == running.ref:
        return False
    return higher_version(version.ref, running.ref) == running.ref


def _present_version(upstream: Upstream, package: Followed) -> str:
    """Return the ref from which ranges and steps count: that of the program, if it is known."""
    if package.copy.running:
        return package.copy.running.ref
    lock = package.lock
    if lock and is_at_commit(lock) and same_repo(lock.repo, upstream.repo):
        return nearest_release(upstream, lock) or lock.ref
    return lock.ref if lock else ""


def _choose_update(
    upstream: Upstream, package: Followed, settings: VersionSettings, request: VersionRequest
) -> VersionChoice:
    releases = None
    if package.earlier_stages and package.lock:
        from pkgupdate.planning.versions.promotion import StageReleases

        releases = StageReleases(
            upstream,
            package.earlier_stages,
            package.lock,
            settings.builds,
            is_judged=package.is_judged,
        )
        if is_constraint(request.ref or LATEST):
            upstream = releases.listing_upstream()
    versions = settings.range or request.default_range
    resolve = _resolver(upstream, package, settings, request)
    own_ref = check_ref(package.follows.ref)
    constraint = "" if request.ref is not None else _range_constraint(upstream, package, versions)
    wanted = constraint or _named_ref(upstream, package, request.ref)
    no_match = ""
    try:
        highest = resolve(wanted)
    except UpstreamError as error:
        if not constraint or error.code not in ("version-unknown", "tag-form-unknown"):
            raise
        no_match = "" if constraint == LATEST else f"{error.what}; {error.hint}"
        if no_match and request.is_unattended and (deleted := _deleted_tag(upstream, package)):
            return VersionChoice(deleted, own_ref, is_waiting=True, out_of_range=no_match)
        wanted, highest = own_ref, resolve(own_ref)
    is_range = is_constraint(wanted) and wanted != highest.ref
    choice = VersionChoice(
        highest, "", is_named=highest.kind != "branch" and not is_range and wanted != LATEST
    )
    if lock := package.lock:
        if is_range and request.is_unattended and _is_downgrade(upstream, highest, lock):
            highest = ResolvedRef(lock.commit, lock.ref, highest.kind, highest.ref)
        candidates = _candidates(upstream, package, highest, wanted, settings.prereleases)
        choice = _choose_among(upstream, package, settings, request, choice, candidates, releases)
        choice = choice._replace(newest=highest.ref)
        names_excluded = request.is_unattended or request.names_excluded
        if names_excluded and (newest := newest_outside(upstream, lock, highest, wanted)):
            is_own_ref = request.ref is None and not constraint and versions == KPTFILE_REF
            limit = f"the range {versions}" if constraint or is_own_ref else f"the ref {wanted}"
            why = printable(f"{newest} is outside {limit}")
            choice = choice._replace(out_of_range=why, newest=newest)
        has_relative_range = request.ref is None and versions not in (LATEST, KPTFILE_REF)
        if names_excluded and has_relative_range and highest.kind == "commit":
            choice = choice._replace(out_of_range=_why_commit_stays(upstream, package, versions))
    return choice._replace(
        ref=ref_to_record(wanted, choice.target, own_ref),
        out_of_range=no_match or choice.out_of_range,
    )


def _choose_among(
    upstream: Upstream,
    package: Followed,
    settings: VersionSettings,
    request: VersionRequest,
    choice: VersionChoice,
    allowed: list[ResolvedRef],
    releases: StageReleases | None,
) -> VersionChoice:
    """Apply earlier stages, the steps and the minimum age. allowed: the highest first."""
    lock, highest = package.lock, allowed[0]
    assert lock
    age = enforced_minimum_age(upstream, lock, settings)
    may_step = request.may_step and settings.is_strict
    candidates, dates = allowed, ReleaseDates(upstream)
    # Nobody has named the new commit of a branch, or of a tag such as `stable`.
    is_moving_ref = highest.kind == "branch" or highest.ref == lock.ref
    if releases and choice.is_named and has_edited_ref(upstream, package):
        is_moving_ref = False
    is_named = choice.is_named and not (is_moving_ref and request.ref is None)
    has_earlier_copy = package.earlier_stages and package.earlier_stages.packages
    if releases and has_earlier_copy and not (is_named or highest.commit.startswith(lock.commit)):
        choice = choice._replace(is_named=False)
        candidates, dates = releases.select(allowed, is_moving_ref=is_moving_ref), releases
        if candidates and may_step and not is_moving_ref:
            present = _present_version(upstream, package)
            candidates = releases.with_steps(candidates, allowed, present)

    def choose_among(candidates: list[ResolvedRef]) -> VersionChoice:
        steps = _steps(upstream, package, candidates) if may_step and len(candidates) > 1 else []
        return _apply_waits(dates, lock, choice, candidates, age, steps)

    if not candidates:
        locked = ResolvedRef(lock.commit, lock.ref, highest.kind)
        chosen = choice._replace(target=locked, is_waiting=True)
    elif choice.is_named or settings.prereleases:
        chosen = choose_among(candidates)
    else:
        is_needed = settings.is_strict or bool(age)
        chosen = _choose_unmarked(upstream, lock, candidates, choose_among, is_needed=is_needed)
    return releases.explain(chosen, highest, age) if releases else chosen


def _choose_unmarked(
    upstream: Upstream,
    lock: LockSection,
    candidates: list[ResolvedRef],
    choose_among: Callable[[list[ResolvedRef]], VersionChoice],
    *,
    is_needed: bool,
) -> VersionChoice:
    """Choose again until no marked version is proposed, so that only a few pages are read.

    candidates: the highest first. is_needed: as in `is_marked_prerelease`.
    """
    from pkgupdate.planning.versions.prerelease_pages import first_marked_prerelease

    note = ""
    while candidates:
        choice = choose_among(candidates)
        proposed = (candidates[0], choice.target, choice.patch)
        marked = first_marked_prerelease(upstream, lock, proposed, is_needed=is_needed)
        if marked is None:
            return choice._replace(waiting="; ".join(filter(None, (choice.waiting, note))))
        note = note or printable(f"{marked.ref} is marked as a pre-release on its release page")
        candidates = [candidate for candidate in candidates if candidate != marked]
    locked = ResolvedRef(lock.commit, lock.ref, "tag")
    return choose_among([locked])._replace(is_waiting=True, waiting=note)


def has_edited_ref(upstream: Upstream, package: Followed) -> bool:
    """Return whether someone, such as Renovate, changed the Kptfile's ref since the last update."""
    ref, lock = package.follows.ref, package.lock
    if lock is None:
        return True
    if ref and not may_resolve_to_lock(ref, lock.ref, package.directory):
        return True
    return package.has_one_ref and release_at_lock(upstream, lock) != lock.ref


def ref_before_edit(upstream: Upstream, package: Followed) -> str:
    """Return the version of the files, if the Kptfile names a different one; else empty."""
    ref, lock = package.follows.ref, package.lock
    if not (ref and lock):
        return ""
    fetched = lock_before_edit(upstream, lock) if package.has_one_ref else lock
    return "" if may_resolve_to_lock(ref, fetched.ref, package.directory) else fetched.ref


def _resolver(
    upstream: Upstream, package: Followed, settings: VersionSettings, request: VersionRequest
) -> Callable[[str], ResolvedRef]:
    lock, directory, prereleases = package.lock, package.directory, settings.prereleases
    if lock and _turns_to_ref_named_latest(upstream, package, lock):
        lock = lock._replace(ref=LATEST)
    if not request.is_fetched_next:
        return lambda ref: upstream.resolve(ref, directory, fetched=lock, prereleases=prereleases)
    base = lock.commit if lock and same_repo(lock.repo, package.follows.repo) else ""
    return lambda ref: upstream.fetch_ref(
        ref, directory, fetched=lock, base=base, prereleases=prereleases
    )


def _turns_to_ref_named_latest(upstream: Upstream, package: Followed, lock: LockSection) -> bool:
    """Return whether the Kptfile was edited to follow a branch or tag that has this name."""
    if package.follows.ref != LATEST or lock.ref == LATEST or parse_version(lock.ref):
        return False
    return resolve_name(LATEST, package.directory, upstream.refs()) is not None


def _range_constraint(upstream: Upstream, package: Followed, versions: str) -> str:
    """Return the range's constraint; empty if the Kptfile's ref moves by itself or was edited."""
    is_relative = versions not in (LATEST, KPTFILE_REF)
    present = _present_version(upstream, package) if is_relative else ""
    constraint = range_to_constraint(versions, present) if package.lock else ""
    if not constraint or has_edited_ref(upstream, package):
        return ""
    return constraint if upstream.is_pinned_ref(package.follows.ref, package.directory) else ""


def _deleted_tag(upstream: Upstream, package: Followed) -> ResolvedRef | None:
    """Return the locked version if upstream no longer has its tag."""
    lock = package.lock
    if lock is None or resolve_name(lock.ref, package.directory, upstream.refs()):
        return None
    return ResolvedRef(lock.commit, lock.ref, "tag")


def _why_commit_stays(upstream: Upstream, package: Followed, versions: str) -> str:
    """A range starts at the present version. A commit without one would stay unnoticed."""
    lock = package.lock
    if lock is None or has_edited_ref(upstream, package):
        return ""
    newest = upstream.newest_ref(package.follows.ref, package.directory, fetched=lock)
    if newest.kind != "tag" or newest.commit.startswith(lock.commit):
        return ""
    return printable(
        f"{newest.ref} is outside the range {versions}, because the package is at a commit; "
        "update it to a tag once"
    )


def _named_ref(upstream: Upstream, package: Followed, given: str | None) -> str:
    wanted = check_ref(package.follows.ref if given is None else given)
    asks_for_newest = wanted == LATEST and package.is_adopted
    if asks_for_newest and has_only_branch(upstream, package.follows, package.lock):
        return package.follows.ref
    return wanted


def _is_downgrade(upstream: Upstream, target: ResolvedRef, lock: LockSection) -> bool:
    """A higher version was already compared with the lock's ancestors when it was resolved."""
    if target.commit.startswith(lock.commit) or version_order(target, lock) > 0:
        return False
    return is_downgrade(upstream, target, lock)


def _candidates(
    upstream: Upstream, package: Followed, highest: ResolvedRef, wanted: str, prereleases: bool
) -> list[ResolvedRef]:
    """Return `highest`, then the allowed versions down to the one that runs."""
    lock = package.lock
    assert lock
    is_range = is_constraint(wanted) and wanted != highest.ref
    if not is_range or highest.commit.startswith(lock.commit):
        return [highest]
    if is_at_commit(lock):
        lock = lock._replace(ref=_present_version(upstream, package))
    _, *lower = versions_up_to(upstream, lock, highest, wanted, prereleases)
    return [highest, *(v for v in lower if not _is_below(v, package.copy.running))]


def _steps(
    upstream: Upstream, package: Followed, candidates: list[ResolvedRef]
) -> list[ResolvedRef]:
    """Return the target of each pull request on the way to the first candidate."""
    from pkgupdate.planning.versions.steps import minor_steps, steps_that_change_files

    lock, running = package.lock, package.copy.running
    assert lock
    steps = minor_steps(candidates, _present_version(upstream, package))
    if is_at_commit(lock):  # its version is only a lower bound
        steps = [*dropwhile(lambda step: is_downgrade(upstream, step, lock), steps)]
    steps = steps_that_change_files(upstream, lock, steps, package.paths)
    is_minor_ahead = running and minor_version(running.ref) > minor_version(lock.ref)
    if running and is_minor_ahead and running in candidates and not is_at_commit(lock):
        return [running, *(steps or candidates[:1])]
    return steps


def _apply_waits(
    dates: ReleaseDates,
    lock: LockSection,
    choice: VersionChoice,
    candidates: list[ResolvedRef],
    minimum_age: int,
    steps: list[ResolvedRef],
) -> VersionChoice:
    """Apply the first of the steps, and the minimum age. candidates: the highest first."""
    highest = candidates[0]
    if highest.commit.startswith(lock.commit):
        return choice._replace(target=highest)
    has_unknown_age = bool(minimum_age) and not dates.has_date(highest)
    seconds = 0 if has_unknown_age else minimum_age
    after_step, step_note, patch = "", "", None
    if steps:
        candidates = candidates[candidates.index(steps[0]) :]
        if candidates[0] != highest:
            after_step = printable(highest.ref)
            step_note = f"{after_step} follows later, one minor version at a time"
        if patches := [c for c in candidates if minor_version(c.ref) == minor_version(lock.ref)]:
            patch = first_old_enough(dates, patches, seconds).target
    target, age_note = first_old_enough(dates, candidates, seconds)
    is_first_step = bool(steps and target) and target != patch
    return choice._replace(
        target=target or ResolvedRef(lock.commit, lock.ref, highest.kind),
        is_waiting=target is None,
        waiting=age_note or step_note,
        after_step=after_step,
        steps=len(steps) if is_first_step else 1,
        has_unknown_age=has_unknown_age,
        patch=None if patch == target else patch,  # no release of the next line is old enough
    )
