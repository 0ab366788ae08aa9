"""The ServiceAccounts that workloads run as, and whether an update needs its RBAC resolved."""

from functools import lru_cache
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.package.checks.privileges.rows import values_of_row
from pkgupdate.package.checks.privileges.versions import Versions
from pkgupdate.references.fields import field_values
from pkgupdate.references.index import Manifest

DEFAULT_ACCOUNT: Final = "default"


@lru_cache(maxsize=1024)
def account_names(resource: Manifest) -> tuple[str, ...]:
    """Return the accounts that a resource's pods run as; none if it has no pods."""
    names = []
    for row in profiles.rows("privileges", "account"):
        for _, value in values_of_row(resource, row):
            if "name" not in row:
                names.append(str(value))
                continue
            named = filter(None, field_values(value, *row["name"]))
            names.append(str(next(named, DEFAULT_ACCOUNT)))
    return tuple(dict.fromkeys(filter(None, names)))


def may_change_access(versions: Versions) -> bool:
    """Return whether a role, a binding or a workload's account is new or different."""
    for old, new in versions.changes.added_and_edited:
        if _access_fields(new) != (_access_fields(old) if old else []):
            return True
    return False


def _access_fields(resource: Manifest) -> list[Any]:
    rows = profiles.rows("privileges", "rbac")
    fields = [field for row in rows for field in values_of_row(resource, row)]
    return [*fields, *account_names(resource)]
