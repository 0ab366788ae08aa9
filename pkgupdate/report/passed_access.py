"""Find the permissions of a new role that its holders already had, as after a rename.

Who inherits from whom is decided in `checks/privileges/access.py`, as it is for the verdict.
"""

from collections.abc import Sequence

from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.privileges.access import AccessComparison
from pkgupdate.package.checks.privileges.versions import Versions
from pkgupdate.references.rbac import Permission
from pkgupdate.report.brief import Change
from pkgupdate.report.permissions import without_permissions
from pkgupdate.report.resource_versions import manifests_of


class PassedAccess:
    """Only the changed files are read. Access that comes from other files counts as new."""

    def __init__(self, changes: Sequence[FileChange]) -> None:
        before = [m for change in changes for m in manifests_of(change.path, change.before)]
        after = [m for change in changes for m in manifests_of(change.path, change.after)]
        self._by_place = {(manifest.file, manifest.id): manifest for manifest in after}
        self._comparison = AccessComparison(Versions(before, after, lambda: after))

    def new_part(self, file: str, role: str, grants: tuple[Change, ...]) -> tuple[Change, ...]:
        """Return the grants of a role without what each of its holders could do before."""
        manifest = self._by_place.get((file, role))
        by_holder = self._comparison.rules_held_before(manifest) if manifest else []
        if not by_holder:
            return grants

        def was_held(permission: Permission) -> bool:
            return all(any(rule.covers(permission) for rule in rules) for rules in by_holder)

        return without_permissions(grants, was_held)
