"""Find the privileges that an update adds. `profiles/privileges.toml` says which count."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple, TypeAlias

from pkgupdate import profiles
from pkgupdate.field_paths import Keyed
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.checks.permissions import RbacPermission, added_rbac_permissions
from pkgupdate.package.model.excerpts import without_routine_fields
from pkgupdate.package.model.resource_changes import resource_changes
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import redact
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.reasons import ReasonName

_ROLES: Final = ("Role", "ClusterRole")
_BINDINGS: Final = ("RoleBinding", "ClusterRoleBinding")
_MAX_NAMED: Final = 4

_RoleRef: TypeAlias = tuple[str, str]
"""A role's kind and name."""


class Privilege(NamedTuple):
    """A class of privilege, such as `host access`, and the instance, such as `hostPID`."""

    what: str
    detail: str


def new_privileges(
    before: Iterable[Manifest],
    after: Iterable[Manifest],
    all_resources: Callable[[], Iterable[Manifest]],
) -> Iterator[MergeWarning]:
    """Yield one finding for each resource and class of privilege that it gains.

    all_resources: the whole result, in which a new binding's role is looked up.
    """
    before, after = list(before), list(after)
    changes = resource_changes(before, after)
    added_roles = {}
    for new in changes.added:
        if new.kind in _ROLES:
            replaced = _predecessors(new, changes.removed)
            added_roles[new.kind, new.name] = [(role.kind, role.name) for role in replaced]
    for old, new in changes.added_and_edited:
        is_same = old and without_routine_fields(old.text) == without_routine_fields(new.text)
        if is_same and new.kind != "RoleBinding":  # its namespace is what it gives access to
            continue
        # A renamed resource, or one in another namespace, gains only what its namesake lacked.
        earlier = [old] if old else _predecessors(new, changes.removed)
        if new.kind in _ROLES:
            gained = _role_privileges(earlier, new)
        elif new.kind in _BINDINGS:
            gained = _binding_privileges(earlier, new, all_resources, added_roles)
        else:
            known = {privilege for one in earlier for privilege in _field_privileges(one)}
            gained = [privilege for privilege in _field_privileges(new) if privilege not in known]
        yield from _findings(new.file, new.id, gained)
    yield from _template_privileges(before, after)


def _predecessors(new: Manifest, removed: Sequence[Manifest]) -> list[Manifest]:
    """Return the removed resource that an added one probably replaces. This is a heuristic."""
    same_kind = [old for old in removed if old.kind == new.kind]
    same_name = [old for old in same_kind if old.name == new.name]
    return same_name or (same_kind if len(same_kind) == 1 else [])


def _findings(file: str, resource: str, gained: Iterable[Privilege]) -> Iterator[MergeWarning]:
    details_by_class = defaultdict(list)
    for privilege in dict.fromkeys(gained):
        details_by_class[privilege.what].append(privilege.detail)
    for what, details in details_by_class.items():
        named = abbreviate_names(details, most=_MAX_NAMED)
        yield MergeWarning(
            ReasonName.NEW_PRIVILEGES.value, file, resource, (), redact(f"{what} ({named})")
        )


def _role_privileges(earlier: Sequence[Manifest], role: Manifest) -> list[Privilege]:
    verbs_by_target = defaultdict(list)
    for permission in added_rbac_permissions([old.data for old in earlier], role.data):
        if what := _classify_permission(permission, role.kind):
            verbs_by_target[what, permission.target].append(permission.verb)
    return [
        Privilege(what, f"{'/'.join(verbs)} {target}")
        for (what, target), verbs in verbs_by_target.items()
    ]


def _classify_permission(permission: RbacPermission, kind: str) -> str:
    """Return the class of a sensitive permission; empty for any other."""
    fields = {
        "kinds": kind,
        "verbs": permission.verb,
        "resources": permission.resource,
        "groups": permission.group,
    }
    for row in profiles.rows("privileges", "permission"):
        if all(value in row[field] for field, value in fields.items() if field in row):
            return str(row["what"])
    return ""


def _binding_privileges(
    earlier: Sequence[Manifest],
    binding: Manifest,
    all_resources: Callable[[], Iterable[Manifest]],
    added_roles: Mapping[_RoleRef, Sequence[_RoleRef]],
) -> list[Privilege]:
    """added_roles: each added role, with the removed ones that it replaces."""
    role = _bound_role(binding)
    replaced_roles = added_roles.get(role, ())
    known: set[str] = set()
    for old in earlier:
        if _bound_role(old) in (role, *replaced_roles) and not _has_moved(old, binding):
            known.update(_subjects(old))
    subjects = ", ".join(name for name in _subjects(binding) if name not in known)
    role_kind, role_name = role
    if not subjects:
        return []
    if role_kind == "ClusterRole" and role_name in profiles.names("privileges", "admin_role"):
        return [Privilege("a binding to an admin role", f"{role_name} for {subjects}")]
    if role in added_roles and not replaced_roles:
        return []  # the role has its own finding
    # A RoleBinding confines a ClusterRole to one namespace.
    scope = "ClusterRole" if binding.kind == "ClusterRoleBinding" else "Role"
    privileges = []
    for candidate in all_resources():
        if (candidate.kind, candidate.name) == role:
            for permission in added_rbac_permissions([], candidate.data):
                if what := _classify_permission(permission, scope):
                    privileges.append(Privilege(what, f"through {role_name} for {subjects}"))
    return privileges


def _has_moved(old: Manifest, new: Manifest) -> bool:
    """Return whether a RoleBinding is in another namespace. An omitted one may be any."""
    old_namespace = value_at_path(old.data, "metadata.namespace")
    new_namespace = value_at_path(new.data, "metadata.namespace")
    are_known = new.kind == "RoleBinding" and old_namespace and new_namespace
    return bool(are_known and old_namespace != new_namespace)


def _bound_role(binding: Manifest) -> _RoleRef:
    kind = value_at_path(binding.data, "roleRef.kind")
    return str(kind), str(value_at_path(binding.data, "roleRef.name"))


def _subjects(binding: Manifest) -> Iterator[str]:
    for subject in field_values(binding.data, "subjects.*"):
        parts = (value_at_path(subject, key) for key in ("kind", "namespace", "name"))
        yield "/".join(str(part) for part in parts if part)


def _field_privileges(resource: Manifest) -> Iterator[Privilege]:
    for row in profiles.rows("privileges", "field"):
        for path, value in resource.values_matching_rule(row):
            # Container runtimes accept a capability in any case.
            is_listed = "values" not in row or str(value).upper() in row["values"]
            if not value or not is_listed or isinstance(value, dict | list):
                continue
            keys = [segment for segment in path if isinstance(segment, str)]
            items = [segment.pairs[0][1] for segment in path if isinstance(segment, Keyed)]
            if "securityContext" in keys:
                setting = keys[-1] if value is True else value
                yield Privilege(row["what"], " in ".join([setting, *items[-1:]]))
            else:
                yield Privilege(row["what"], keys[-1] if value is True else f"{keys[-1]} {value}")


def _template_privileges(
    before: Iterable[Manifest], after: Iterable[Manifest]
) -> Iterator[MergeWarning]:
    """Search the new lines of templates for words, because they cannot be parsed."""
    # Lines are counted, since a second `privileged: true` is new too.
    old_lines: dict[str, Counter[str]] = defaultdict(Counter)
    for document in before:
        old_lines[document.file].update(_template_lines(document))
    words_by_file: dict[str, Counter[str]] = defaultdict(Counter)
    for document in after:
        lines = Counter(_template_lines(document))
        new_lines = lines - old_lines[document.file]
        old_lines[document.file] -= lines
        if new_lines and not document.data:
            for word in profiles.names("privileges", "template_word"):
                words_by_file[document.file][word] += any(word in line for line in new_lines)
    for file, words in words_by_file.items():
        what = "a template with new sensitive lines"
        yield from _findings(file, "", (Privilege(what, word) for word in +words))


def _template_lines(document: Manifest) -> list[str]:
    if "{{" not in document.text or "kind:" not in document.text:
        return []
    return [line.strip() for line in plain_lines(document.text)]
