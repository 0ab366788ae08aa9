"""Protections that an update lowers or removes."""

from collections.abc import Iterable, Iterator

from pkgupdate import profiles
from pkgupdate.package.checks.privileges.rows import values_of_row
from pkgupdate.package.checks.privileges.versions import Gain, Versions
from pkgupdate.profiles import Row
from pkgupdate.references.fields import evaluate_condition, field_values, value_at_path
from pkgupdate.references.index import Labels, Manifest, labels_at_path


def lost_guards(versions: Versions) -> Iterator[Gain]:
    """Yield the guards that are weaker after the update."""
    for row in profiles.rows("privileges", "guard"):
        if "at" in row:
            yield from _lowered_fields(versions, row)
            continue
        for old in versions.deleted(row["kinds"]):
            if not _has_left_with_its_pods(old, versions, row["selector"]):
                yield Gain(old, row["what"], old.name)


def _lowered_fields(versions: Versions, row: Row) -> Iterator[Gain]:
    for new in versions.changed:
        old = versions.original_of(new) if new.kind in row["kinds"] else None
        if not old or not all(evaluate_condition(new.data, c) for c in row.get("needed_if", ())):
            continue
        old_value, new_value = _value(old, row), _value(new, row)
        if _strength(new_value, row) < _strength(old_value, row):
            yield Gain(new, row["what"], f"{old_value} to {new_value or 'none'}")


def _value(resource: Manifest, row: Row) -> str:
    return ", ".join(str(value) for _, value in values_of_row(resource, row))


def _strength(value: str, row: Row) -> int:
    if "levels" not in row:
        return bool(value)
    return int(row["levels"].index(value)) if value in row["levels"] else 0


def _has_left_with_its_pods(policy: Manifest, versions: Versions, selector: str) -> bool:
    """Return whether the update also removes all pods that a policy selected by labels."""
    labels = labels_at_path(value_at_path(policy.data, selector), "matchLabels")
    if not labels or not _has_pod(versions.changes.removed, labels):
        return False
    return not _has_pod(versions.new, labels)


def _has_pod(resources: Iterable[Manifest], labels: Labels) -> bool:
    for resource in resources:
        if resource.holds_arbitrary_data or "containers" not in resource.text:
            continue
        for template in field_values(resource.data, "**"):
            is_pod = value_at_path(template, "spec.containers")
            if is_pod and labels <= labels_at_path(template, "metadata.labels"):
                return True
    return False
