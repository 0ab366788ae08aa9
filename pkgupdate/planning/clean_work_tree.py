"""Refuse to change a package that has uncommitted work or unresolved conflicts."""

from collections.abc import Iterable, Sequence

from pkgupdate.errors import Location, PackageError, PkgUpdateError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.planning.checkout import IGNORED, Checkout
from pkgupdate.planning.refusals import format_path_list
from pkgupdate.settings.policy_file import POLICY_FILES, SCHEMA, declares_policy

_UNMERGED = frozenset({"DD", "AU", "UD", "UA", "DU", "AA", "UU"})


def require_clean_work_tree(
    checkout: Checkout, *, allow_dirty: bool, written: Iterable[str] = (), is_update: bool = False
) -> None:
    """Refuse a package with uncommitted work in its Git repository, if it is in one.

    Ignored files, files outside the package and its policy file are exempt.
    written: further files that count, since they have some of the package's resources.
    is_update: an edit of only a Kptfile's `upstream` is exempt too; kpt's users ask that way.
    Raises PackageError `package-unmerged` (always), `package-dirty` (unless `allow_dirty`);
    UpstreamError `git-missing`.
    """
    states = {path: state for path, state in checkout.git_status_codes.items() if state != IGNORED}
    unmerged = sorted(path for path, state in states.items() if state in _UNMERGED)
    if unmerged:
        raise PackageError(
            "package-unmerged",
            "the package has unresolved Git conflicts",
            where=Location(file=ascii(unmerged[0])[1:-1]),
            why=format_path_list(unmerged),
            hint="resolve them with `pkgupdate resolve`, and commit first",
        )
    dirty = sorted(states.keys() - {*POLICY_FILES, SCHEMA})
    if dirty and not allow_dirty:
        from pkgupdate.package.model.ownership import Ownership
        from pkgupdate.package.model.subpackages import find_kptfile

        owner = Ownership.of(find_kptfile(checkout.files), checkout.site, checkout.files)
        dirty = list(filter(owner.including(written).owns, dirty))
        exempt_keys = {"upstream"} if is_update else set()
        dirty = [path for path in dirty if not _has_only_exempt_edits(checkout, path, exempt_keys)]
    if dirty and not allow_dirty:
        raise PackageError(
            "package-dirty",
            f"the package has uncommitted work in {len(dirty)} "
            + ("file" if len(dirty) == 1 else "files"),
            why=format_path_list(dirty),
            hint=_dirty_hint(checkout, dirty),
        )


def _dirty_hint(checkout: Checkout, dirty: Sequence[str]) -> str:
    """The commit that `get` advises leaves out the files with secrets; do not undo that."""
    from pkgupdate.planning.private.messages import protect_uncommitted
    from pkgupdate.planning.private.uncommitted import files_with_secrets

    hint = "commit or stash it first, or add --allow-dirty"
    names = files_with_secrets(checkout, dirty)
    return f"{protect_uncommitted(names)}. For other work, {hint}" if names else hint


def _has_only_exempt_edits(checkout: Checkout, path: str, exempt_keys: set[str]) -> bool:
    """A Kptfile's declaration of the policy file is exempt, like that file."""
    from pkgupdate.kptfile.kptfile import read_kptfile
    from pkgupdate.package.policy_declaration import with_policy_declared

    if not is_kptfile(path):
        return False
    committed = checkout.committed_content("HEAD", path) or b""
    current = checkout.uncommitted_files[path] or b""
    is_newly_declared = declares_policy(current) and not declares_policy(committed)
    try:
        if is_newly_declared:
            committed = with_policy_declared(committed, path)
        old, new = (read_kptfile(content, path).document.data for content in (committed, current))
    except PkgUpdateError:
        return False
    assert isinstance(old, dict) and isinstance(new, dict)
    edited_keys = {key for key in old | new if old.get(key) != new.get(key)}
    return edited_keys <= exempt_keys if edited_keys else is_newly_declared
