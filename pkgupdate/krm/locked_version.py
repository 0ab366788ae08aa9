"""Decide, without asking upstream, whether a package already is at the version that it wants."""

from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, normalized_source, read_kptfile
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import kptfile_dirs
from pkgupdate.package.tree import Tree
from pkgupdate.planning.strategies import RESETTING
from pkgupdate.upstream.refs import is_object_id, is_unversioned_tag


def has_wanted_versions(package: Tree, ref: str | None, strategy: str | None) -> bool:
    """Return whether the package and its subpackages have locked the tags or commits they want.

    ref, strategy: those of the function config, which replace the root Kptfile's.
    """
    for directory in {"", *kptfile_dirs(package.entries)}:
        path = path_in(directory, KPTFILE)
        kptfile = read_kptfile(package.read(path), path)
        if kptfile.upstream is None:  # it is updated with its parent
            continue
        if (strategy or kptfile.upstream.strategy) in RESETTING:  # it needs upstream's files
            return False
        wanted = ref if ref and not directory else kptfile.upstream.ref
        if not _has_locked(kptfile, wanted):
            return False
    return True


def _has_locked(kptfile: Kptfile, ref: str) -> bool:
    lock = kptfile.lock
    if lock is None or normalized_source(lock) != normalized_source(kptfile.require_upstream()):
        return False
    if is_object_id(ref) and lock.commit.startswith(ref):
        return True
    # kpt locks `shop/v1` for `v1`. A name that is no version may be a branch, which moves.
    return f"/{lock.ref}".endswith(f"/{ref}") and not is_unversioned_tag(ref)
