"""Find the structural changes that a strict verdict asks about. See `profiles/verdict.toml`."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.checks.namespace_moves import namespace_moves
from pkgupdate.package.checks.network_policies import widened_traffic
from pkgupdate.package.checks.privileges.fields import privileged_containers
from pkgupdate.package.checks.routine.differences import differences
from pkgupdate.package.checks.routine.wording import describe_difference
from pkgupdate.package.model.images import images_by_container
from pkgupdate.package.model.job_names import match_renamed_jobs
from pkgupdate.package.model.resource_changes import ResourceChanges
from pkgupdate.profiles import Row
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.image_fields import parsed_tagged_images
from pkgupdate.references.image_ref import ImageRef, base_name, release_line
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import redact
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.reasons import ReasonName, review_finding

_MAX_VALUES: Final = 3
_MAJOR_HINT: Final = (
    "A new major version may drop flags or need a migration: read the image's release notes."
)
_UNVERSIONED_HINT: Final = "A tag without a version can change at any time: pin a release."


def structural_findings(changes: ResourceChanges) -> Iterator[MergeWarning]:
    """Yield a finding for each structural change."""
    yield from namespace_moves(changes)
    for old in changes.removed:
        yield _finding(old, "the update removes it")
    for new in changes.added:
        for row in profiles.rows("verdict", "structural_addition"):
            if new.kind in row["kinds"]:
                yield _finding(new, f"the update adds this {row['is']}")
    for old, new in changes.edited:
        for row in profiles.rows("verdict", "structural_field"):
            if change := _describe_field_change(old, new, row):
                finding = _finding(new, redact(f"the update {change}"))
                yield finding._replace(hint=_remedy(old, new, row))
        yield from (_finding(new, message) for message in _opened_traffic(old, new))
        yield from _further_privileged_containers(old, new)
        yield from _major_image_steps(old, new)


def _finding(resource: Manifest, message: str) -> MergeWarning:
    return review_finding(ReasonName.STRUCTURAL_CHANGE, message, resource.file, resource.id)


def with_versioned_jobs_matched(changes: ResourceChanges) -> ResourceChanges:
    """Treat `migrate-1-4-0` and `migrate-1-4-1` as one Job, since a Job cannot be edited."""
    runs = dict(match_renamed_jobs(changes.removed, changes.added))
    return ResourceChanges(
        [new for new in changes.added if new not in runs.values()],
        [*changes.edited, *runs.items()],
        [old for old in changes.removed if old not in runs],
    )


def _describe_field_change(old: Manifest, new: Manifest, row: Row) -> str:
    """For example: adds `53` (protocol UDP) to its ports. Empty if the change does not count."""
    before, after = _field_values(old, row), _field_values(new, row)
    added, removed = _name_values(after - before, row), _name_values(before - after, row)
    if added and removed and before & after:
        return f"replaces {removed} with {added} in its {row['is']}"
    if added and removed:
        return f"changes its {row['is']} from {removed} to {added}"
    if added:
        return f"adds {added} to its {row['is']}"
    if removed and not row.get("only_additions"):
        return f"removes {removed} from its {row['is']}"
    return ""


def _remedy(old: Manifest, new: Manifest, row: Row) -> str:
    before, after = ({value[0] for value in _field_values(side, row)} for side in (old, new))
    return str(row.get("if_removed", "")) if before - after else ""


def _name_values(values: Iterable[tuple[str, ...]], row: Row) -> str:
    """Name each by the row's first field, and by the others that differ from their default."""
    names = []
    for value in sorted(values):
        fields = dict(zip(row["fields"], value, strict=True))
        main, *others = fields
        details = [
            f"{name} {fields[name]}"
            for name in others
            if fields[name] != _with_default({main: fields[main]}, name, row)
        ]
        names.append(f"`{fields[main]}`" + (f" ({', '.join(details)})" if details else ""))
    return abbreviate_names(names, most=_MAX_VALUES)


def _field_values(resource: Manifest, row: Row) -> set[tuple[str, ...]]:
    maps = (value for _, value in resource.values_matching_rule(row) if isinstance(value, dict))
    return {tuple(_with_default(value, name, row) for name in row["fields"]) for value in maps}


def _with_default(fields: dict[str, Any], name: str, row: Row) -> str:
    stand_in = fields.get(row.get("same_as", {}).get(name))
    return str(fields.get(name) or stand_in or row["fields"][name])


def _opened_traffic(old: Manifest, new: Manifest) -> Iterator[str]:
    rows = profiles.rows("verdict", "structural_addition")
    if not any(row["is"] == "network policy" and new.kind in row["kinds"] for row in rows):
        return
    if new.kind == "NetworkPolicy" and new.is_built_in:
        before, after = (value_at_path(policy.data, "spec") for policy in (old, new))
        if widened := widened_traffic(before, after):
            summary = f"the update allows more {' and '.join(widened)} traffic"
            yield ", ".join([summary, *filter(None, widened.values())])
    elif field_values(old.data, "spec", "specs") != field_values(new.data, "spec", "specs"):
        # These kinds have ordered rules that also deny, so any change may allow more.
        yield f"the update changes its rules: {_first_difference(old, new)}"


def _first_difference(old: Manifest, new: Manifest) -> str:
    changes = differences(old.value, new.value)
    in_rules = [change for change in changes if change.path[:1] in ((), ("spec",), ("specs",))]
    texts = [redact(describe_difference(old, new, change)) for change in in_rules]
    return abbreviate_names(texts, most=1)


def _further_privileged_containers(old: Manifest, new: Manifest) -> Iterator[MergeWarning]:
    """`new-privileges` judges a pod as a whole, and so reports only its first such container."""
    if "privileged" not in new.text:
        return
    before, after = privileged_containers(old), privileged_containers(new)
    if before and len(after) > len(before):
        names = abbreviate_names([f"`{name}`" for name in sorted(after - before)], most=_MAX_VALUES)
        yield _finding(new, f"the update adds {names} to its privileged containers")


def _major_image_steps(old: Manifest, new: Manifest) -> Iterator[MergeWarning]:
    before, after = _image_majors(old), _image_majors(new)
    for name in sorted(before.keys() & after.keys()):
        if gained := after[name] - before[name]:
            start, end = max(before[name]), max(gained)
            finding = _finding(new, f"the image {name} goes from major version {start} to {end}")
            yield finding._replace(hint=_MAJOR_HINT, brief=f"`{name}` v{start} → v{end}")
    replaced = images_by_container(old)
    for container, image in images_by_container(new).items():
        previous = replaced.get(container)
        if previous is None or _major(previous) is None:
            continue
        is_same_name = base_name(previous.name) == base_name(image.name)
        if _major(image) is None or (_major(image) != _major(previous) and not is_same_name):
            source, target = "".join(previous), "".join(image)
            finding = _finding(new, f"the container {container} goes from {source} to {target}")
            hint = _UNVERSIONED_HINT if _major(image) is None else _MAJOR_HINT
            yield finding._replace(hint=hint, brief=f"`{source}` → `{target}`")


def _major(image: ImageRef) -> int | None:
    return next(iter(release_line(image.tag)), None)


def _image_majors(resource: Manifest) -> dict[str, set[int]]:
    """Return the major versions by the image's final path component, which a mirror keeps."""
    majors = defaultdict(set)
    # A template is only a string.
    for image in parsed_tagged_images(resource.data or resource.text):
        if (major := _major(image)) is not None:
            majors[base_name(image.name)].add(major)
    return majors
