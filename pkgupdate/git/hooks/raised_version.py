"""Detect a version that was raised in a Kptfile without an update.

A package that follows single files, or has a v1alpha1 Kptfile, records its ref only once. Only
upstream's tags can then show that the ref and the locked commit disagree.
"""

from contextlib import suppress

from pkgupdate.advice import PKG, command
from pkgupdate.errors import PackageError, UpstreamError
from pkgupdate.git.hooks.findings import Code, PackageProblem
from pkgupdate.git.resolve.merge_search import UncheckedMerge
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import GIT_TYPES, Kptfile, LockSection
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.refs import is_floating_tag, is_object_id
from pkgupdate.upstream.versions import parse_version


def unmerged_version(kptfile: Kptfile) -> list[PackageProblem]:
    """Report a version whose tag is not the locked commit. Raises UncheckedMerge."""
    try:
        has_one_ref = kptfile.source_type in GIT_TYPES or kptfile.is_v1alpha1
        lock = kptfile.lock if has_one_ref else None
    except PackageError:
        return []
    if lock is None or is_object_id(lock.ref) or parse_version(lock.ref) is None:
        return []
    if _is_cached_at_its_version(lock):
        return []
    try:
        if _may_be_at_its_version(lock):
            return []
    except UpstreamError as error:
        why = f"the version cannot be compared with its tag: {error.what}"
        raise UncheckedMerge(why) from error
    text = f"the Kptfile names {printable(lock.ref)}, but the files are from {lock.commit[:12]}"
    line = kptfile.section_line_number("upstream" if kptfile.is_v1alpha1 else "metadata")
    return [PackageProblem(Code.LOCK, KPTFILE, line, text, f"run `{command('update', PKG)}`")]


def _is_cached_at_its_version(lock: LockSection) -> bool:
    """Return whether the cache confirms the lock, so that a sound package needs no network."""
    with suppress(UpstreamError), _repositories(offline=True) as repositories:
        named = repositories.open(lock.repo).fetch_ref(lock.ref, lock.directory)
        return named.commit.startswith(lock.commit)
    return False


def _may_be_at_its_version(lock: LockSection) -> bool:
    """Return whether the ref is a tag of the locked commit, or is meant to move."""
    with _repositories(offline=None) as repositories:
        upstream = repositories.open(lock.repo)
        named = upstream.resolve(lock.ref, lock.directory, fetched=lock)
        if named.kind != "tag" or is_floating_tag(named.ref, upstream.refs()):
            return True
        return named.commit.startswith(upstream.locked_commit(lock.commit))


def _repositories(*, offline: bool | None) -> Repositories:
    return Repositories(RunOptions.load({"offline": offline}))
