"""Merge the matched resources of a package, in parallel if there is enough to parse."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pkgupdate.merge.decisions import Decision
from pkgupdate.package.combine.resources import Merged, UnitMerger
from pkgupdate.package.load.crds import PackageSchemas
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.model.file_types import NotMergeable, Reason
from pkgupdate.util.garbage import collect_after
from pkgupdate.util.limits import MIN_PARALLEL_CHARACTERS


class _Outcome(NamedTuple):
    """A picklable `Merged` or the reasons for failing, and which versions were parsed."""

    result: tuple[str | None, str, list[Decision], bool] | Mapping[str, Reason]
    was_parsed: tuple[bool, ...]


def merge_all_resources(
    units: Sequence[Unit], merger: UnitMerger, schemas: PackageSchemas
) -> list[Merged]:
    """Merge all units, in order. Raises one NotMergeable that names all affected files."""

    def merge_resource_at_index(index: int) -> _Outcome:
        return _merge_one_resource(merger, units[index])

    costly = [index for index, unit in enumerate(units) if merger.needs_parsing(unit)]
    outcomes: dict[int, _Outcome] = {}
    if sum(_text_size(units[index]) for index in costly) >= MIN_PARALLEL_CHARACTERS:
        from pkgupdate.package.workers import map_in_workers, worker_count

        if worker_count() > 1:
            first = _first_of_custom_kinds(units, costly, schemas)
            outcomes = {index: merge_resource_at_index(index) for index in first}
            rest = sorted(
                (index for index in costly if index not in first),
                key=lambda index: _text_size(units[index]),
                reverse=True,
            )
            # Count again: reading the CRDs from Git may have left a thread running.
            outcomes |= map_in_workers(merge_resource_at_index, rest, worker_count())
    merged: list[Merged] = []
    reasons: dict[str, Reason] = {}
    for index, unit in enumerate(units):
        result, was_parsed = (
            outcomes.pop(index) if index in outcomes else merge_resource_at_index(index)
        )
        for resource, parsed in zip(unit, was_parsed, strict=True):
            if resource:
                resource.part.was_parsed |= parsed
                resource.part.forget_document()
        if isinstance(result, tuple):
            merged.append(Merged(unit, *result))
        else:
            reasons |= result
    if reasons:
        raise NotMergeable(reasons)
    return merged


def _merge_one_resource(merger: UnitMerger, unit: Unit) -> _Outcome:
    result: tuple[str | None, str, list[Decision], bool] | Mapping[str, Reason]
    try:
        merged = merger.merge_resource(unit)
        result = merged.text, merged.path, merged.decisions, merged.has_new_marks
    except NotMergeable as error:
        result = error.reasons
    was_parsed = tuple(bool(r and r.part.was_parsed) for r in unit)
    if any(was_parsed):
        collect_after(_text_size(unit))
    return _Outcome(result, was_parsed)


def _text_size(unit: Unit) -> int:
    return sum(len(resource.part.text) for resource in unit if resource)


def _first_of_custom_kinds(
    units: Sequence[Unit], indexes: Sequence[int], schemas: PackageSchemas
) -> set[int]:
    """Pick one unit of each custom kind to merge first, so that workers inherit its CRD."""
    first: dict[tuple[str, str], int] = {}
    for index in indexes:
        for resource in units[index]:
            if resource and resource.identity:
                first.setdefault((resource.identity.group, resource.identity.kind), index)
    return {index for kind, index in first.items() if not schemas.is_builtin(*kind)}
