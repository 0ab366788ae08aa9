"""Say in a few lines what `get` has fetched."""

from collections import Counter
from collections.abc import Iterator
from typing import Final

from pkgupdate.merge.decisions import Kind, list_item_resource
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.references.importance import important_first
from pkgupdate.report.report import Report
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

_MAX_FILES: Final = 8
_MAX_KINDS: Final = 12


def fetched_lines(report: Report) -> Iterator[str]:
    """Name the files, and count the resources by kind."""
    paths = sorted(report.site.stored_name(change.path) for change in report.changes)
    yield printable(f"files: {abbreviate_names(paths, most=_MAX_FILES)}")
    added = (item.decision for item in report.items_of_kind(Kind.APPLIED))
    ids = (list_item_resource(decision.path) or decision.resource for decision in added)
    counts = Counter(parse_resource_id(resource).kind for resource in ids if resource)
    del counts["Kptfile"]
    if counts:
        kinds = [f"{counts[kind]} {kind}" for kind in important_first(sorted(counts))]
        yield printable(f"resources: {abbreviate_names(kinds, most=_MAX_KINDS)} (-v lists them)")
