"""Choose the version of the package that the user named, by what the request allows.

A range, a minimum age and earlier stages apply only to a new decision. A replay repeats an old one,
and `--original` or `--accept-upstream` says that the lock cannot be relied on.
"""

from contextlib import suppress
from typing import TYPE_CHECKING

from pkgupdate.advice import PKG
from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile.kptfile import SELECT, Kptfile, LockSection
from pkgupdate.planning.strategies import RESETTING
from pkgupdate.planning.versions.answers import VersionChoice
from pkgupdate.planning.versions.choice import Followed, VersionRequest, choose_version
from pkgupdate.planning.versions.copy_notes import describe_copy
from pkgupdate.planning.versions.copy_state import examine_copy
from pkgupdate.planning.versions.locks import ref_to_record
from pkgupdate.settings.config import VersionSettings

if TYPE_CHECKING:
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.tracking.package import Package
    from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
    from pkgupdate.upstream.repository import Upstream


def choose_for_root(
    upstream: Upstream,
    package: Followed,
    wanted: VersionRequest,
    settings: PackageSettings,
    request: UpdateRequest,
) -> VersionChoice:
    """Choose the root package's version, unless the front end or an earlier step has."""
    if request.choice:
        return request.choice
    if request.resolved:
        own_ref = package.follows.ref
        name = ref_to_record(wanted.ref or own_ref, request.resolved, own_ref)
        return VersionChoice(request.resolved, name)
    versions = settings.versions
    if not request.applies_limits:
        versions = VersionSettings(prereleases=settings.prereleases)
    if _repairs_lock(request):  # a range starts at the lock, which is not reliable
        versions = versions._replace(range="")
    choice = choose_version(upstream, package, versions, wanted)
    # Someone copied another release over the files. A third version would be merged with the
    # wrong base, so that release must be recorded or reverted first.
    lock, overwritten = package.lock, package.copy.overwritten
    if lock and overwritten and choice.target.ref not in (lock.ref, overwritten.ref):
        mismatch = describe_copy(package.copy, lock, request.root or PKG)
        assert mismatch
        raise mismatch.as_error()
    choice.require_named_version()
    return choice


def examined_root(
    package: Followed,
    copy: Package,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
) -> Followed:
    """Compare the root package with its lock, and find earlier stages, unless that is done."""
    if package.lock and SELECT in copy.kptfile.tracking:
        _require_selected_files(copy.kptfile, package.lock, repositories, request)
    if request.applies_limits and not request.choice:
        package = package.for_update(copy, settings.versions, repositories)
    strategy = settings.strategy or package.follows.strategy
    if request.choice or not relies_on_lock(strategy, request):
        return package
    return package._replace(copy=examine_copy(copy, package.lock, repositories, request))


def _require_selected_files(
    kptfile: Kptfile, lock: LockSection, repositories: Repositories, request: UpdateRequest
) -> None:
    from pkgupdate.planning.tracking.path_selection import refuse_empty_selection
    from pkgupdate.planning.tracking.selected_files import locked_tree

    with suppress(UpstreamError):  # the fetch reports a base that is gone
        upstream = repositories.open(lock.repo)
        upstream.cache_commits([lock.commit], lock.directory)
        released = locked_tree(upstream, lock, kptfile).entries
        refuse_empty_selection(kptfile.tracking[SELECT], released, request.root or PKG)


def relies_on_lock(strategy: str, request: UpdateRequest) -> bool:
    """A replay or a hook repeats a decision, and a repair or a reset replaces the merge base."""
    is_new_decision = request.applies_limits or request.choice is not None
    return is_new_decision and not (_repairs_lock(request) or strategy in RESETTING)


def _repairs_lock(request: UpdateRequest) -> bool:
    return request.original is not None or request.accept_upstream
