"""Find the Secrets that a pod needs from this update on, and that the update does not bring.

MetalLB 0.9 reads the Secret `memberlist`, which only its installation guide creates.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from pkgupdate import profiles
from pkgupdate.package.changes import FileChange
from pkgupdate.references.index import Manifest, find_references
from pkgupdate.references.mentions import scalar_tokens
from pkgupdate.report.image_inventory import manifests_of

_SECRET: Final = "Secret"


def newly_needed_secrets(changes: Sequence[FileChange]) -> Iterator[tuple[str, str]]:
    """Yield the id of a workload and the name of a Secret. Unchanged files are not known."""
    before = [m for change in changes for m in manifests_of(change.path, change.before)]
    after = [m for change in changes for m in manifests_of(change.path, change.after)]
    old_texts = {manifest.text for manifest in before}
    needs = _needed_secrets(manifest for manifest in after if manifest.text not in old_texts)
    if not needs:
        return
    known = {name for _, name in _needed_secrets(before)}
    for owner, name in needs:
        if name not in known and not any(_may_create(manifest, name) for manifest in after):
            yield owner, name


def _needed_secrets(manifests: Iterable[Manifest]) -> list[tuple[str, str]]:
    rows = [row for row in profiles.rows("references", "reference") if row.get("to") == _SECRET]
    workloads = (m for m in manifests if "containers" in m.text and "secret" in m.text.lower())
    owners = (workload for workload in workloads if not workload.holds_arbitrary_data)
    references = (ref for owner in owners for row in rows for ref in find_references(owner, row))
    return list(dict.fromkeys((ref.owner, ref.name) for ref in references))


def _may_create(manifest: Manifest, name: str) -> bool:
    """Heuristic: a Secret, Certificate, generator or Job has the name without needing it."""
    is_mentioned = name in manifest.text and name in scalar_tokens(manifest.text)
    return is_mentioned and all(needed != name for _, needed in _needed_secrets([manifest]))
