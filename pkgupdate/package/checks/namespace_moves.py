"""Recognize the resources that lose, gain or change their namespace, and say what follows."""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.resource_changes import ResourceChanges
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.verdict.reasons import ReasonName, review_finding


def with_moves_matched(changes: ResourceChanges) -> ResourceChanges:
    """Match a removed and an added resource that alone share their kind and name."""
    removed, added = _by_name(changes.removed), _by_name(changes.added)
    moves = {
        old[0]: added[key][0] for key, old in removed.items() if len(old) == len(added[key]) == 1
    }
    arrived = set(moves.values())
    return ResourceChanges(
        [new for new in changes.added if new not in arrived],
        [*changes.edited, *moves.items()],
        [old for old in changes.removed if old not in moves],
    )


def _by_name(resources: Iterable[Manifest]) -> dict[tuple[str, str, str], list[Manifest]]:
    groups = defaultdict(list)
    for resource in resources:
        group, kind, _, name = resource.cluster_key
        groups[group, kind, name].append(resource)
    return groups


def namespace_moves(changes: ResourceChanges) -> Iterator[MergeWarning]:
    """Yield a finding for each moved resource. Those that move together get the same words."""
    moved = [
        (old, new)
        for old, new in changes.edited
        if old.namespace != new.namespace and not new.is_cluster_scoped
    ]
    bound = _new_namespaces_of_subjects(changes) if moved else {}
    for old, new in moved:
        targets = sorted(bound.get(old.namespace, ()))
        message, hint = _describe_move(old.namespace, new.namespace, targets)
        finding = review_finding(ReasonName.STRUCTURAL_CHANGE, message, new.file, new.id)
        yield finding._replace(hint=hint)


def _describe_move(old: str, new: str, bound: list[str]) -> tuple[str, str]:
    """Return the message and the hint. bound: where bindings now expect the accounts of `old`."""
    if not old:
        message = f"the update sets the namespace `{new}`, which was left to you"
        return message, "If you deploy to a different one, set it in a kustomization."
    if new:
        message = f"the update changes the namespace from `{old}` to `{new}`"
        return message, f"Move your own resources and patches too, or keep `{old}`."
    message = (
        f"the update drops the namespace `{old}`, so the namespace is the one that you apply to,"
        " unless a kustomization sets it"
    )
    if not bound:
        return message, f"To stay there, set `namespace: {old}` in a kustomization."
    names = ", ".join(f"`{namespace}`" for namespace in bound)
    hint = (
        f"Set `namespace: {bound[0]}` in a kustomization and in your patches,"
        f" or keep `{old}` in the resources and the bindings."
    )
    return f"{message}; the bindings now name {names}", hint


def _new_namespaces_of_subjects(changes: ResourceChanges) -> dict[str, set[str]]:
    targets = defaultdict(set)
    for old, new in changes.edited:
        if new.kind not in ("RoleBinding", "ClusterRoleBinding"):
            continue
        before, after = _subjects(old), _subjects(new)
        left = dict(before - after)
        for name, namespace in after - before:
            if namespace and name in left:
                targets[left[name]].add(namespace)
    return targets


def _subjects(binding: Manifest) -> set[tuple[str, str]]:
    return {
        (str(value_at_path(subject, "name")), str(value_at_path(subject, "namespace") or ""))
        for subject in field_values(binding.data, "subjects.*")
    }
