"""Keep each document of a merged file below its Namespace and its CRD.

`kubectl apply` follows a file's order, so on a new cluster it fails for a document above those.
A side that has such an order itself keeps it. Otherwise the Namespace or CRD moves up, which is
safe because it depends on nothing.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from pkgupdate.document.stream import Part
from pkgupdate.package.combine.resources import Merged
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest

_NAMESPACE: Final = "Namespace"
_CRD: Final = "CustomResourceDefinition"


def order_with_prerequisites_first(
    documents: Sequence[Merged], *, keeps_local_order: bool
) -> list[int]:
    """Return the positions of a file's documents in an order that can be applied.

    keeps_local_order: no local document moves. A new one then moves below its prerequisite.
    """

    def may_move(position: int) -> bool:
        return not (keeps_local_order and documents[position].unit.local)

    # A rank is a position, and whether the document goes above (-1), at (0) or below (1) it.
    ranks = [(position, 0) for position in range(len(documents))]
    for early, prerequisite in _misplaced_pairs(documents):
        if may_move(prerequisite):
            ranks[prerequisite] = min(ranks[prerequisite], (early, -1))
        elif may_move(early):
            ranks[early] = max(ranks[early], (prerequisite, 1))
    return sorted(range(len(documents)), key=ranks.__getitem__)


def _misplaced_pairs(documents: Sequence[Merged]) -> Iterator[tuple[int, int]]:
    """Yield the position of each document that only the merge put above one that it needs."""
    kinds = {r.identity.kind for item in documents for r in item.unit if r and r.identity}
    if kinds.isdisjoint((_NAMESPACE, _CRD)):
        return
    in_namespace: dict[str, list[tuple[int, Identity]]] = defaultdict(list)
    in_group: dict[str, list[tuple[int, Identity]]] = defaultdict(list)
    for position, item in enumerate(documents):
        part = Part(item.text or "", item.path, 1)
        if not (identity := document_identity(part)):
            continue
        if identity.kind == _NAMESPACE:
            for early, _ in in_namespace[identity.name]:
                if not _side_has_order(documents[early], item):
                    yield early, position
        elif identity.kind == _CRD:
            crd = Manifest(part, identity)  # parsed only if a resource of its group is misplaced
            for early, resource in in_group[identity.name.partition(".")[2]]:
                if _side_has_order(documents[early], item):
                    continue
                if resource.kind == value_at_path(crd.data, "spec.names.kind"):
                    yield early, position
        else:
            in_namespace[identity.namespace].append((position, identity))
            in_group[identity.group].append((position, identity))


def _side_has_order(first: Merged, second: Merged) -> bool:
    """Return whether upstream or local has both documents in one file, in this order."""
    sides = ((first.unit.upstream, second.unit.upstream), (first.unit.local, second.unit.local))
    return any(a and b and a.path == b.path and a.index < b.index for a, b in sides)
