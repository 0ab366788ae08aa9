"""Find the keys that a pod needs from this update on, and that the built ConfigMap or Secret lacks.

The package's files agree with each other then: an overlay has replaced the data.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from pkgupdate import profiles
from pkgupdate.package.checks.dangling_names import data_keys
from pkgupdate.references.index import Manifest, Reference, ReferenceIndex, find_references

_KINDS: Final = ("ConfigMap", "Secret")


def newly_missing_keys(
    previous: Mapping[Manifest, Manifest], built: Sequence[Manifest]
) -> Iterator[tuple[Manifest, Reference, Manifest]]:
    """Yield each workload, with its reference and the target. previous: the earlier versions."""
    index = ReferenceIndex.of(built)
    for workload in built:
        old = previous.get(workload)
        if "ontainers" not in workload.text or (old and old.text == workload.text):
            continue
        # A generated name changes with the data, so it cannot identify a reference.
        known = {(reference.kind, reference.key) for reference in _required_keys(old)}
        for reference in _required_keys(workload):
            if (reference.kind, reference.key) in known:
                continue
            targets = index.find_by_name(reference.kind, reference.name, reference.namespace)
            if targets and reference.key not in data_keys(targets):
                yield workload, reference, targets[0]


def _required_keys(workload: Manifest | None) -> Iterator[Reference]:
    if workload is None or workload.holds_arbitrary_data:
        return
    for row in profiles.rows("references", "reference"):
        if row.get("to") in _KINDS:
            yield from (reference for reference in find_references(workload, row) if reference.key)
