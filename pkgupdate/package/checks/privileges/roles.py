"""Resolve the roles and bindings of one version: what does each subject hold, and through what?"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import cache, cached_property
from typing import Any, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, labels_at_path
from pkgupdate.references.label_selectors import selects_labels
from pkgupdate.references.rbac import PolicyRule

ACCOUNT: Final = "ServiceAccount"
CLUSTER: Final = "*"
"""The scope of a ClusterRoleBinding. Any other scope is a namespace, which is empty if omitted."""
_ALL_ACCOUNTS: Final = "system:serviceaccounts"
_ACCOUNT_USER: Final = "system:serviceaccount:"


class Subject(NamedTuple):
    """A ServiceAccount, User or Group."""

    kind: str
    namespace: str
    name: str

    def __str__(self) -> str:
        return "/".join(filter(None, self))

    def includes(self, other: Subject) -> bool:
        """Return whether `other` gets what this subject is given."""
        if (self.kind, self.name) == (other.kind, other.name):
            return may_be_same_namespace(self.namespace, other.namespace)
        if self.kind != "Group":
            return False
        is_anonymous = other.name in ("system:anonymous", "system:unauthenticated")
        if self.name == ("system:unauthenticated" if is_anonymous else "system:authenticated"):
            return True
        if self.name == _ALL_ACCOUNTS:
            return other.kind == ACCOUNT or other.name.startswith(f"{_ALL_ACCOUNTS}:")
        if other.kind != ACCOUNT or not self.name.startswith(f"{_ALL_ACCOUNTS}:"):
            return False
        return may_be_same_namespace(self.name.rpartition(":")[2], other.namespace)


def may_be_same_namespace(one: str, other: str) -> bool:
    """An omitted namespace is chosen at deployment. It may be any but the cluster's own."""
    if one == other:
        return True
    return "" in (one, other) and (one or other) not in profiles.names("privileges", "system")


class Role(NamedTuple):
    """A Role or ClusterRole. `manifest` is None for a built-in one."""

    kind: str
    namespace: str
    name: str
    rules: tuple[PolicyRule, ...]
    labels: Mapping[str, str]
    selectors: list[Any]
    manifest: Manifest | None

    @property
    def identity(self) -> tuple[str, str, str]:
        """The kind, namespace and name."""
        return self.kind, self.namespace, self.name


class Binding(NamedTuple):
    """A RoleBinding or ClusterRoleBinding. `manifest` is None for one outside the package."""

    scope: str
    role_kind: str
    role_name: str
    subjects: tuple[Subject, ...]
    manifest: Manifest | None

    @property
    def effect(self) -> Binding:
        """What it gives to whom, apart from the document that says so."""
        return self._replace(manifest=None)


class Grant(NamedTuple):
    """A rule of `role`, valid in `scope`. The binding may name a role that aggregates it."""

    scope: str
    rule: PolicyRule
    role: Role
    binding: Binding


class Rbac:
    """The roles and bindings among some resources, together with those of every cluster."""

    def __init__(self, resources: Iterable[Manifest]) -> None:
        self.roles: list[Role] = []
        self.bindings: list[Binding] = []
        for resource in resources:
            if not resource.is_built_in:
                continue
            if resource.kind in ("Role", "ClusterRole"):
                self.roles.append(_read_role(resource))
            elif resource.kind in ("RoleBinding", "ClusterRoleBinding"):
                self.bindings.append(_read_binding(resource))
        self._roles_by_name = defaultdict(list)
        # The API server adds the rules of a built-in role again if a package replaces it.
        for role in (*self.roles, *built_in_roles()):
            self._roles_by_name[role.kind, role.name].append(role)
        # Only a group includes subjects with other names.
        self._bindings_by_name: dict[str | None, dict[Binding, None]] = defaultdict(dict)
        for binding in (*self.bindings, *_built_in_bindings()):
            for subject in binding.subjects:
                name = None if subject.kind == "Group" else subject.name
                self._bindings_by_name[name][binding] = None
        self.grants_of = cache(self._find_grants)

    def bindings_of(self, subject: Subject) -> Iterator[Binding]:
        """Yield the bindings that apply to a subject, also through its groups."""
        for binding in self._bindings_by_name[subject.name] | self._bindings_by_name[None]:
            if any(bound.includes(subject) for bound in binding.subjects):
                yield binding

    def _find_grants(self, subject: Subject) -> list[Grant]:
        return [grant for b in self.bindings_of(subject) for grant in self.grants_through(b)]

    def grants_through(self, binding: Binding) -> list[Grant]:
        """Return what a binding gives to each of its subjects."""
        roles = self.with_aggregated(self.roles_of(binding))
        return [Grant(binding.scope, rule, role, binding) for role in roles for rule in role.rules]

    def roles_of(self, binding: Binding) -> list[Role]:
        """Return the definitions of a binding's role: none if it is defined elsewhere."""
        namesakes = self._roles_by_name.get((binding.role_kind, binding.role_name), [])
        if binding.role_kind == "ClusterRole":
            return namesakes
        return [role for role in namesakes if may_be_same_namespace(role.namespace, binding.scope)]

    def with_aggregated(self, roles: Iterable[Role]) -> list[Role]:
        """Add the ClusterRoles that some roles aggregate, at any depth."""
        reached = list(roles)
        for role in reached:  # grows while it is read
            for selector in role.selectors:
                for other in self._cluster_roles:
                    if selects_labels(selector, other.labels) and other not in reached:
                        reached.append(other)
        return reached

    @cached_property
    def _cluster_roles(self) -> list[Role]:
        return [role for role in (*self.roles, *built_in_roles()) if role.kind == "ClusterRole"]

    @cached_property
    def bound_roles(self) -> set[Manifest | None]:
        """The roles that one of the package's bindings gives to somebody."""
        bindings = (binding for binding in self.bindings if binding.subjects)
        return {role.manifest for b in bindings for role in self.with_aggregated(self.roles_of(b))}


def _read_role(resource: Manifest) -> Role:
    data = resource.data
    rules = tuple(map(PolicyRule.from_data, field_values(data, "rules.*")))
    labels = dict(labels_at_path(data, "metadata.labels"))
    selectors = field_values(data, "aggregationRule.clusterRoleSelectors.*")
    namespace = resource.namespace if resource.kind == "Role" else CLUSTER
    return Role(resource.kind, namespace, resource.name, rules, labels, selectors, resource)


def _read_binding(resource: Manifest) -> Binding:
    scope = resource.namespace if resource.kind == "RoleBinding" else CLUSTER
    subjects = (_read_subject(s, scope) for s in field_values(resource.data, "subjects.*"))
    kind, name = (str(value_at_path(resource.data, f"roleRef.{key}")) for key in ("kind", "name"))
    return Binding(scope, kind, name, tuple(subjects), resource)


def _read_subject(data: Any, scope: str) -> Subject:
    kind, namespace, name = (_as_written(value_at_path(data, key)) for key in Subject._fields)
    if kind == ACCOUNT:
        return Subject(kind, namespace or ("" if scope == CLUSTER else scope), name)
    if kind == "User" and name.startswith(_ACCOUNT_USER):
        namespace, _, name = name.removeprefix(_ACCOUNT_USER).partition(":")
        return Subject(ACCOUNT, namespace, name)
    return Subject(kind, "", name)


def _as_written(value: Any) -> str:
    """YAML reads a template's unquoted `{{ .Release.Namespace }}` as a map with one key."""
    if isinstance(value, dict) and len(value) == 1:
        [key] = value
        return f"{{{key}}}"
    return str(value or "")


@cache
def built_in_roles() -> list[Role]:
    """Return the roles that the API server creates."""
    roles = []
    for row in profiles.generated_rows("built_in_roles"):
        kind = "Role" if "namespace" in row else "ClusterRole"
        namespace = row.get("namespace", CLUSTER)
        rules = tuple(map(PolicyRule.from_data, row["rules"]))
        labels, selectors = row.get("labels", {}), row.get("selectors", [])
        roles.append(Role(kind, namespace, row["name"], rules, labels, selectors, None))
    return roles


@cache
def _built_in_bindings() -> list[Binding]:
    bindings = []
    for row in profiles.generated_rows("built_in_roles"):
        if groups := tuple(Subject("Group", "", name) for name in row.get("groups", ())):
            bindings.append(Binding(CLUSTER, "ClusterRole", row["name"], groups, None))
    return bindings
