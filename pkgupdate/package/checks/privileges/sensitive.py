"""Decide which part of an RBAC permission is sensitive, by the rows of `privileges.toml`."""

from collections.abc import Iterator, Sequence
from itertools import product
from typing import Final

from pkgupdate import profiles
from pkgupdate.package.checks.privileges.accounts import account_names
from pkgupdate.package.checks.privileges.roles import ACCOUNT, CLUSTER, built_in_roles
from pkgupdate.profiles import Row
from pkgupdate.references.index import Manifest
from pkgupdate.references.rbac import ALL, Permission, resource_matches

_CRD: Final = "CustomResourceDefinition"


def own_namespaces(resources: Sequence[Manifest]) -> set[str]:
    """Return the namespaces that a package creates or runs in, except the cluster's own."""
    namespaces = {""}
    for resource in resources:
        if resource.kind == "Namespace":
            namespaces.add(resource.name)
        elif resource.namespace in namespaces:
            continue  # no need to parse it
        elif resource.kind == ACCOUNT or account_names(resource):
            namespaces.add(resource.namespace)
    return namespaces.difference(profiles.names("privileges", "system"))


class Sensitivity:
    """What is sensitive for a package, given its own namespaces and CRDs."""

    def __init__(self, resources: Sequence[Manifest], namespaces: set[str]) -> None:
        self._namespaces = namespaces
        # The API server requires a CRD to be named PLURAL.GROUP.
        self._crds = {resource.name for resource in resources if resource.kind == _CRD}
        # A CRD in one of Kubernetes' own groups does not make that group the package's.
        rules = (rule for role in built_in_roles() for rule in role.rules)
        reserved = {group for rule in rules for group in rule.groups}
        self._groups = {name.partition(".")[2] for name in self._crds} - reserved

    def parts(
        self, permission: Permission, scope: str, *, is_public: bool
    ) -> Iterator[tuple[str, Permission]]:
        """Yield each class of privilege that a permission includes, with the part that is in it."""
        for row in profiles.rows("privileges", "permission"):
            if row.get("only_for_everybody"):
                if is_public:
                    yield row["what"], permission
            elif self._applies_in(row, scope) and not self.is_on_own_crd(permission):
                for part in _intersection(permission, row):
                    yield row["what"], part

    def _applies_in(self, row: Row, scope: str) -> bool:
        if row.get("scope") == "cluster":
            return scope == CLUSTER
        return row.get("scope") != "foreign" or scope not in self._namespaces

    def is_on_own_crd(self, permission: Permission) -> bool:
        """Return whether a permission concerns only resources that the package defines."""
        plural = permission.resource.partition("/")[0]
        is_defined = plural == ALL or f"{plural}.{permission.group}" in self._crds
        return is_defined and permission.group in self._groups


def _intersection(permission: Permission, row: Row) -> Iterator[Permission]:
    """Narrow a permission to what a row lists. A field that the row omits stays as it is."""
    if permission.url or "urls" in row:
        if permission.url in row.get("urls", ()):
            yield permission
        return
    verbs = [v for v in row.get("verbs", [permission.verb]) if permission.verb in (v, ALL)]
    groups = [g for g in row.get("groups", [permission.group]) if permission.group in (g, ALL)]
    listed = row.get("resources", [permission.resource]) if verbs and groups else ()
    resources = [resource for resource in listed if resource_matches(permission.resource, resource)]
    for verb, group, resource in product(verbs, groups, resources):
        yield Permission(verb, group, resource, permission.name)
