"""Compare what each subject and workload may do in the Kubernetes API, before and after.

A gain is a sensitive permission that no earlier rule gave to the same holder:

    the update                                                  gain
    renames, splits or narrows a role                           none
    moves the package to a different namespace                  none
    removes a workload or account, and adds one like it         what no removed one could do
    gives a new or old workload an existing account             that account's permissions
    widens a role that has no binding in the package            the new rules: it is bound elsewhere
    adds a role that is neither bound nor aggregated            none
    adds a binding to a role that the package does not define   the role, as its rules are unknown
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from itertools import chain
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import from_plain
from pkgupdate.package.checks.privileges.accounts import DEFAULT_ACCOUNT, account_names
from pkgupdate.package.checks.privileges.roles import (
    ACCOUNT,
    CLUSTER,
    Binding,
    Grant,
    Rbac,
    Role,
    Subject,
    built_in_roles,
    may_be_same_namespace,
)
from pkgupdate.package.checks.privileges.sensitive import Sensitivity, own_namespaces
from pkgupdate.package.checks.privileges.versions import Gain, Versions
from pkgupdate.references.index import Manifest
from pkgupdate.references.rbac import Permission, PolicyRule, format_rbac_rule

_ADMIN_ROLE: Final = "a binding to an admin role"
_UNKNOWN_ROLE: Final = "a binding to a role that the package does not define"
_UNKNOWN_ACCOUNT: Final = "an account that the package does not define"

type _Predecessors = tuple[Subject, ...]
"""The earlier subjects whose access passes to one later subject."""


class _Holder(NamedTuple):
    """Somebody whose permissions are compared, as reports name them.

    cause: the resource to report instead of a role or binding, such as a workload.
    """

    name: str
    old: Sequence[Grant]
    new: Sequence[Grant]
    is_public: bool = False
    cause: Manifest | None = None


class _GainedPermission(NamedTuple):
    what: str
    permission: Permission
    grant: Grant


def access_gains(versions: Versions) -> Iterator[Gain]:
    """Yield the sensitive permissions that somebody's old rules did not cover."""
    comparison = AccessComparison(versions)
    yield from comparison.permission_gains()
    yield from comparison.unknown_roles()
    yield from comparison.unknown_accounts()


class AccessComparison:
    """The roles, bindings and accounts of two versions."""

    def __init__(self, versions: Versions) -> None:
        self._versions = versions
        old, new = versions.old, versions.new
        self._old, self._new = Rbac(old), Rbac(new)
        old_namespaces, new_namespaces = own_namespaces(old), own_namespaces(new)
        self._old_namespace = self._moved_namespaces(old_namespaces, new_namespaces)
        # A release cannot claim somebody's namespace, and its Secrets, by adding an account there.
        in_use = own_namespaces([resource for resource in new if resource.kind != ACCOUNT])
        earned = in_use | old_namespaces | self._old_namespace.keys()
        self._sensitivity = Sensitivity(new, new_namespaces & earned)
        bound = [subject for binding in self._old.bindings for subject in binding.subjects]
        used = [account for resource in old for account in _accounts(resource)]
        self._old_accounts = defaultdict(list)
        for account in (*_declared_accounts(old), *bound, *used):
            self._old_accounts[account.name].append(account)
        self._declared, self._changed_users = defaultdict(list), defaultdict(list)
        for resource in versions.changed:
            if resource.kind == ACCOUNT:
                self._declared[resource.name].append(resource)
            for name in account_names(resource):
                self._changed_users[name].append(resource)

    def _moved_namespaces(self, old: set[str], new: set[str]) -> dict[str, str]:
        """Map each namespace that the package moves to, to the one that it leaves."""
        moves = {}
        for resource in self._versions.changes.added:
            if resource.namespace in new - old:
                original = self._versions.original_of(resource)
                if original and original.namespace not in new:
                    moves[resource.namespace] = original.namespace
        return moves

    def permission_gains(self) -> Iterator[Gain]:
        """Yield each new part of a rule once, with everybody who gains it."""
        holders_by_gain: dict[Gain, dict[str, None]] = defaultdict(dict)
        seen: set[tuple[Manifest | None, Permission]] = set()
        for holder in (*self._subjects(), *self._workloads(), *self._outside_holders()):
            gained = list(self._gained_permissions(holder))
            if not holder.name:  # a subject of the package says more than "somebody"
                gained = [g for g in gained if (g.grant.role.manifest, g.permission) not in seen]
            seen.update((g.grant.role.manifest, g.permission) for g in gained)
            for gain in self._describe(holder, gained):
                holders_by_gain[gain][holder.name] = None
        for gain, holders in holders_by_gain.items():
            yield self._with_holders(gain, tuple(filter(None, holders)))

    def _with_holders(self, gain: Gain, holders: tuple[str, ...]) -> Gain:
        is_own = self._own_accounts.issuperset(holders)
        return gain._replace(holders=holders, is_for_own_accounts=is_own)

    @cached_property
    def _own_accounts(self) -> set[str]:
        """The accounts that the package's workloads use. A release could declare anybody's."""
        used = (account for resource in self._versions.new for account in _accounts(resource))
        # Every pod of a namespace that names no account has the default one.
        by_name = defaultdict(list)
        for account in used:
            if account.name != DEFAULT_ACCOUNT:
                by_name[account.name].append(account)
        bound = (subject for binding in self._new.bindings for subject in binding.subjects)
        return {str(subject) for subject in bound if _has_account(by_name[subject.name], subject)}

    def _subjects(self) -> Iterator[_Holder]:
        public = profiles.names("privileges", "everybody")
        for subject in dict.fromkeys(s for b in self._new.bindings for s in b.subjects):
            for earlier in self._earlier_subjects(subject):
                grants = self._old_grants(earlier), self._new.grants_of(subject)
                yield _Holder(str(subject), *grants, is_public=subject.name in public)

    def _old_grants(self, subjects: Iterable[Subject]) -> list[Grant]:
        return [grant for subject in subjects for grant in self._old.grants_of(subject)]

    def _earlier_subjects(self, subject: Subject) -> list[_Predecessors]:
        """Return who a subject was. A new account has one entry for each workload that uses it."""
        if subject.kind == "Group" and subject.name.startswith("system:serviceaccounts:"):
            prefix, _, namespace = subject.name.rpartition(":")
            name = f"{prefix}:{self._old_namespace.get(namespace, namespace)}"
            return [(subject._replace(name=name),)]
        if subject.kind != ACCOUNT:
            return [(subject,)]
        unmoved = self._unmoved(subject)
        if self._has_existed(unmoved):
            return [(unmoved,)]
        with_retired = (unmoved, *self._retired_accounts_beside(unmoved))
        earlier: list[_Predecessors] = []
        for workload in self._changed_users[subject.name]:
            if _has_account(_accounts(workload), subject):
                original = self._versions.original_of(workload) or self._namesake_of(workload)
                accounts = _accounts(original) if original else []
                earlier += [(account,) for account in accounts] or [with_retired]
        if earlier:
            return list(dict.fromkeys(earlier))
        for resource in self._declared[subject.name]:
            if _has_account(_declared_accounts([resource]), subject):
                original = self._versions.original_of(resource)
                earlier.append(tuple(_declared_accounts([original])) if original else with_retired)
        return earlier or [(unmoved,)]

    def _retired_accounts_beside(self, account: Subject) -> list[Subject]:
        """In a different namespace, the release could declare an account that somebody else has."""
        bound = [subject for binding in self._new.bindings for subject in binding.subjects]
        beside = []
        for old in self._retired_accounts:
            # Access that a different account keeps is copied, and does not pass.
            keeps_access = old.name != account.name and _has_account(bound, old)
            if may_be_same_namespace(old.namespace, account.namespace) and not keeps_access:
                beside.append(old)
        return beside

    @cached_property
    def _retired_accounts(self) -> list[Subject]:
        """The accounts of removed workloads, and the removed accounts that no workload had."""
        removed = self._versions.changes.removed
        deleted = list(self._versions.deleted([resource.kind for resource in removed]))
        of_workloads = [account for resource in deleted for account in _accounts(resource)]
        declared = _declared_accounts(deleted)
        if declared:
            used = [account for resource in self._versions.old for account in _accounts(resource)]
            declared = [account for account in declared if not _has_account(used, account)]
        return list(dict.fromkeys([*of_workloads, *declared]))

    def rules_held_before(self, role: Manifest) -> list[list[PolicyRule]]:
        """Return, for each holder of a role, its earlier rules in the scope of its binding."""
        held = []
        for binding in self._new.bindings:
            if not any(bound.manifest is role for bound in self._new.roles_of(binding)):
                continue
            for subject in binding.subjects:
                for earlier in self._earlier_subjects(subject):
                    grants = self._old_grants(earlier)
                    held.append([g.rule for g in grants if self._reaches(g.scope, binding.scope)])
        return held

    def _namesake_of(self, workload: Manifest) -> Manifest | None:
        """Return the earlier workload of that name: a StatefulSet may become a Deployment."""
        place = workload.namespace, workload.name
        namesakes = (old for old in self._versions.old if (old.namespace, old.name) == place)
        return next(filter(_accounts, namesakes), None)

    def _unmoved(self, account: Subject) -> Subject:
        namespace = self._old_namespace.get(account.namespace, account.namespace)
        return account._replace(namespace=namespace)

    def _has_existed(self, account: Subject) -> bool:
        namesakes = self._old_accounts[account.name]
        return account.name == DEFAULT_ACCOUNT or _has_account(namesakes, account)

    def _workloads(self) -> Iterator[_Holder]:
        """Yield the workloads that take over an account, with what that account could do."""
        for workload, account, earlier in self._account_changes():
            if not earlier:  # every new pod gets what all accounts of its namespace have
                retired = self._retired_accounts_beside(self._unmoved(account))
                earlier = [account._replace(name=""), *retired]
            old = self._old_grants(earlier)
            # What the account gains in this update is reported at its roles and bindings.
            held = self._old.grants_of(account)
            new = [g for g in self._new.grants_of(account) if self._overlaps(held, g)]
            yield _Holder(str(account), old, new, cause=workload)

    def _overlaps(self, held: Sequence[Grant], grant: Grant) -> bool:
        """Return whether old grants may allow a part of a new one."""
        if any(self._covers(held, grant.scope, p) for p in grant.rule.permissions()):
            return True
        return any(grant.rule.covers(p) for old in held for p in old.rule.permissions())

    def _account_changes(self) -> Iterator[tuple[Manifest, Subject, list[Subject]]]:
        for workload in self._versions.changed:
            for account in _accounts(workload):
                original = self._versions.original_of(workload)
                earlier = _accounts(original) if original else []
                if account not in earlier:
                    yield workload, account, earlier

    def _outside_holders(self) -> Iterator[_Holder]:
        """Yield stand-ins for whoever holds a role through a binding outside the package."""
        built_in = {role.name: role for role in built_in_roles() if role.kind == "ClusterRole"}
        replaced = {role.name for role in self._new.roles if role.kind == "ClusterRole"}
        for name, role in built_in.items():
            if role.selectors or name in replaced:
                binding = Binding(CLUSTER, role.kind, name, (), None)
                grants = self._old.grants_through(binding), self._new.grants_through(binding)
                yield _Holder(f"holders of {name}", *grants)
        old_by_text = {(r.manifest.file, r.manifest.text): r for r in self._old.roles if r.manifest}
        variants = Counter(role.identity for role in self._new.roles)
        for role in self._new.roles:
            original = role.manifest and self._versions.original_of(role.manifest)
            old = old_by_text.get((original.file, original.text)) if original else None
            if not old:
                continue
            is_bound = (
                role.manifest in self._new.bound_roles or old.manifest in self._old.bound_roles
            )
            # A role without a binding is bound elsewhere. Of several variants, any may be deployed.
            if not is_bound or variants[role.identity] > 1:
                yield _Holder("", _own_grants(self._old, old), _own_grants(self._new, role))

    def _gained_permissions(self, holder: _Holder) -> Iterator[_GainedPermission]:
        held = {(grant.scope, grant.rule) for grant in holder.old}
        for grant in holder.new:
            if (grant.scope, grant.rule) in held:
                continue
            for permission in grant.rule.permissions():
                if permission.url and grant.scope != CLUSTER:
                    continue  # URLs are in no namespace
                parts = self._sensitivity.parts(permission, grant.scope, is_public=holder.is_public)
                gained = [p for p in parts if not self._covers(holder.old, grant.scope, p[1])]
                # The first class describes it: a wildcard includes most of the others.
                for what, part in gained:
                    if what == gained[0][0]:
                        is_whole = any(other == permission for _, other in gained)
                        yield _GainedPermission(what, permission if is_whole else part, grant)

    def _covers(self, grants: Iterable[Grant], scope: str, permission: Permission) -> bool:
        return any(self._reaches(g.scope, scope) and g.rule.covers(permission) for g in grants)

    def _reaches(self, old_scope: str, scope: str) -> bool:
        if CLUSTER in (old_scope, scope):
            return old_scope == CLUSTER
        return may_be_same_namespace(old_scope, self._old_namespace.get(scope, scope))

    def _describe(self, holder: _Holder, gained: Iterable[_GainedPermission]) -> Iterator[Gain]:
        permissions = defaultdict(list)
        admin_roles = profiles.names("privileges", "admin_role")
        for what, permission, grant in gained:
            if not (cause := holder.cause or self._cause(grant, permission)):
                continue
            binding = grant.binding
            is_admin = binding.role_kind == "ClusterRole" and binding.role_name in admin_roles
            if is_admin and cause is not grant.role.manifest:
                yield Gain(cause, _ADMIN_ROLE, binding.role_name + _in_scope(grant.scope))
            else:
                permissions[cause, what, grant.scope].append(permission)
        for (cause, what, scope), allowed in permissions.items():
            for rule in _format_permissions(allowed):
                yield Gain(cause, what, rule + _in_scope(scope))

    def _cause(self, grant: Grant, permission: Permission) -> Manifest | None:
        """Return the resource to review: the role if it is new or wider, or else the binding."""
        role, binding = grant.role.manifest, grant.binding.manifest
        if role is None or binding is None:
            return role or binding
        original = self._versions.original_of(role)
        rules = Rbac([original]).roles[0].rules if original else ()
        if not any(rule.covers(permission) for rule in rules):
            return role
        old_binding = self._versions.original_of(binding)
        is_same = old_binding and Rbac([old_binding]).bindings[0].effect == grant.binding.effect
        return role if is_same else binding

    def unknown_roles(self) -> Iterator[Gain]:
        """Yield the new holders of roles whose rules we cannot know."""
        for binding in self._new.bindings:
            if not binding.manifest or self._new.roles_of(binding):
                continue
            for subject in binding.subjects:
                if not all(self._was_bound(s, binding) for s in self._earlier_subjects(subject)):
                    detail = f"{binding.role_name}{_in_scope(binding.scope)}"
                    gain = Gain(binding.manifest, _UNKNOWN_ROLE, detail)
                    yield self._with_holders(gain, (str(subject),))

    def _was_bound(self, earlier: _Predecessors, binding: Binding) -> bool:
        role = binding.role_kind, binding.role_name
        bindings = chain.from_iterable(map(self._old.bindings_of, earlier))
        return any(
            (old.role_kind, old.role_name) == role and self._reaches(old.scope, binding.scope)
            for old in bindings
        )

    def unknown_accounts(self) -> Iterator[Gain]:
        """Yield the workloads that take over an account whose bindings we cannot know."""
        for workload, account, _ in self._account_changes():
            declared = _declared_accounts(self._declared[account.name])
            if not self._has_existed(self._unmoved(account)) and not _has_account(
                declared, account
            ):
                yield Gain(workload, _UNKNOWN_ACCOUNT, str(account))


def _accounts(workload: Manifest) -> list[Subject]:
    return [Subject(ACCOUNT, workload.namespace, name) for name in account_names(workload)]


def _declared_accounts(resources: Iterable[Manifest]) -> list[Subject]:
    return [Subject(ACCOUNT, m.namespace, m.name) for m in resources if m.kind == ACCOUNT]


def _has_account(subjects: Iterable[Subject], account: Subject) -> bool:
    return any(subject.kind == ACCOUNT and subject.includes(account) for subject in subjects)


def _own_grants(rbac: Rbac, role: Role) -> list[Grant]:
    """Return what a role gives in the widest scope in which it can be bound."""
    binding = Binding(role.namespace, role.kind, role.name, (), None)
    parts = rbac.with_aggregated([role])
    return [Grant(role.namespace, rule, part, binding) for part in parts for rule in part.rules]


def _in_scope(scope: str) -> str:
    return "" if scope in (CLUSTER, "") else f" in {scope}"


def _format_permissions(permissions: Iterable[Permission]) -> Iterator[str]:
    """Put single permissions together again, as rules with the same verbs."""
    verbs: dict[Permission, dict[str, None]] = defaultdict(dict)
    for permission in permissions:
        verbs[permission._replace(verb="")][permission.verb] = None
    targets = defaultdict(list)
    for target, allowed in verbs.items():
        key = tuple(allowed), target.group, target.name, bool(target.url)
        targets[key].append(target.url or target.resource)
    for (rule_verbs, group, name, is_url), objects in targets.items():
        rule = {"verbs": list(rule_verbs), "nonResourceURLs": objects}
        if not is_url:
            rule = {"verbs": list(rule_verbs), "resources": objects, "apiGroups": [group]}
            rule["resourceNames"] = [name] if name else []
        yield format_rbac_rule(from_plain(rule))
