"""Find the Secrets that a pod needs from this update on, and that the update does not bring.

MetalLB 0.9 reads the Secret `memberlist`, which only its installation guide creates.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.planning.record import UpdateRecord
from pkgupdate.references.index import Manifest, secret_references
from pkgupdate.references.mentions import scalar_tokens
from pkgupdate.report.resource_versions import manifests_of
from pkgupdate.secrets.printable import printable


class NeededSecret(NamedTuple):
    """owner: the id of a workload. former: the Secrets that it, or its namesake, read instead."""

    owner: str
    name: str
    former: tuple[str, ...]

    @property
    def message(self) -> str:
        """The problem, without the workload."""
        instead = " instead of " + ", ".join(f"`{name}`" for name in self.former)
        need = f"now needs the Secret `{self.name}`{instead if self.former else ''}"
        return printable(f"{need}, and the update does not add it")

    @property
    def hint(self) -> str:
        """The remedy."""
        if self.former:
            return "Point it at your Secret, or create the new one."
        return "Create it, unless another file or a controller already does."


def newly_needed_secrets(record: UpdateRecord) -> Iterator[NeededSecret]:
    """Yield nothing for a first fetch. Unchanged files are not known."""
    changes = record.changes if any(package.from_commit for package in record.packages) else ()
    before = [m for change in changes for m in manifests_of(change.path, change.before)]
    after = [m for change in changes for m in manifests_of(change.path, change.after)]
    old_texts = {manifest.text for manifest in before}
    needs = _needed_secrets(manifest for manifest in after if manifest.text not in old_texts)
    if not needs:
        return
    old_needs = _needed_secrets(before)
    known = {name for _, name in old_needs}
    for owner, name in needs:
        if name not in known and not any(_may_create(manifest, name) for manifest in after):
            workload = parse_resource_id(owner).name
            earlier = (old for user, old in old_needs if parse_resource_id(user).name == workload)
            former = dict.fromkeys(old for old in earlier if (owner, old) not in needs)
            yield NeededSecret(owner, name, tuple(former))


def _needed_secrets(manifests: Iterable[Manifest]) -> list[tuple[str, str]]:
    workloads = (m for m in manifests if "containers" in m.text and "secret" in m.text.lower())
    references = (ref for workload in workloads for ref in secret_references(workload))
    return list(dict.fromkeys((ref.owner, ref.name) for ref in references))


def _may_create(manifest: Manifest, name: str) -> bool:
    """Heuristic: a Secret, Certificate, generator or Job has the name without needing it."""
    # A name with a variable of Flux's, such as `${APP}-config`, is several tokens.
    is_mentioned = name in manifest.text and scalar_tokens(name) <= scalar_tokens(manifest.text)
    return is_mentioned and all(needed != name for _, needed in _needed_secrets([manifest]))
