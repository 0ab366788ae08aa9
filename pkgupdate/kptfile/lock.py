"""What tools write into a Kptfile, between two branches of which neither is upstream.

`upstream.git`, `upstream.type` and `upstreamLock` belong together: a commit of one side beside the
ref of the other would name something that nobody ever fetched. So the unit is decided first, as a
whole, and then made the same in all three versions; the merge that follows finds nothing to do
there.
"""

from __future__ import annotations

from collections.abc import Callable

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Mapping
from pkgupdate.document.values import MISSING, MaybeValue, Value
from pkgupdate.errors import PackageError, UpstreamError
from pkgupdate.kptfile.kptfile import (
    FOLLOWED,
    SECTIONS,
    SOURCE_KEYS,
    STATUS,
    Kptfile,
    LockSection,
    read_kptfile,
    source_of,
)
from pkgupdate.kptfile.rewrite import set_tracking, with_fields_of
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner, decide

_OUTSIDE = ("updateStrategy",)
"""What `upstream` holds beside the unit; merged like any field."""

IsAncestor = Callable[[str, str, str], bool]
"""Of (repo, older commit, newer commit): is it known that the first one leads to the second?"""


def unit_of(document: Document) -> MaybeValue:
    """The unit as one value, `MISSING` if the Kptfile has neither section."""
    data = document.data if isinstance(document.data, dict) else {}
    unit: dict[Value, Value] = {key: data[key] for key in SECTIONS if key in data}
    follows = unit.get("upstream")
    if isinstance(follows, dict):
        unit["upstream"] = {k: v for k, v in follows.items() if k not in _OUTSIDE}
    unit.update(_source_annotations(document).items())
    return unit or MISSING


def later_side(sides: Sides[Document], is_ancestor: IsAncestor) -> Winner | None:
    """The side whose unit stands; None if both sides changed it and neither is the later one."""
    units = sides.map(unit_of)
    outcome = decide(*units)
    if outcome is None:
        return "local"
    if outcome.kind is not Kind.COLLISION:
        return outcome.winner
    upstream, local = _fetched(sides.upstream), _fetched(sides.local)
    if upstream is None or local is None or not _is_same_source(upstream, local):
        return None
    if Kptfile(sides.local, sides.local.name).stores_base:
        return higher_side(upstream.ref, local.ref)
    if is_ancestor(local.repo, local.commit, upstream.commit):
        return "upstream"
    return "local" if is_ancestor(local.repo, upstream.commit, local.commit) else None


def higher_side(upstream: str, local: str) -> Winner | None:
    """Return the side with the higher version. A stored base and its lock both follow this."""
    from pkgupdate.upstream.versions import higher_version

    higher = higher_version(upstream, local)
    return None if higher is None else "local" if higher == local else "upstream"


def with_unit_of(target: Document, source: Document) -> str:
    """The target's text with the source's unit in it.

    Raises DocumentError if the text cannot be edited safely.
    """
    text = with_fields_of(target, source, FOLLOWED, apart=_OUTSIDE)
    wanted = _source_annotations(source)
    if wanted == _source_annotations(target) or not isinstance(target.root, Mapping):
        return text
    kptfile = read_kptfile(text.encode(), target.name)
    return set_tracking(
        kptfile, kptfile.tracking | dict.fromkeys(SOURCE_KEYS, "") | wanted
    ).decode()


def _source_annotations(document: Document) -> dict[str, str]:
    try:
        tracking = Kptfile(document, document.name).tracking
    except PackageError:
        return {}
    return {key: value for key, value in tracking.items() if key in SOURCE_KEYS}


def with_changed_status(sides: Sides[Document]) -> Sides[Document]:
    """The sides, with upstream's `status` on the local one if upstream alone changed it.

    The merge leaves it alone; if both sides ran the functions, the next run writes it anew.
    """
    status = sides.map(
        lambda d: d.data.get(str(STATUS[0]), MISSING) if isinstance(d.data, dict) else MISSING
    )
    outcome = decide(*status)
    if outcome is None or outcome.kind is not Kind.APPLIED:
        return sides
    local = Document(with_fields_of(sides.local, sides.upstream, [STATUS]), name=sides.local.name)
    return sides._replace(local=local)


def line_spans(document: Document) -> list[tuple[int, int]]:
    """The 0-based line ranges of the sections; sections that follow each other are one range."""
    spans: list[tuple[int, int]] = []
    root = document.root
    if not isinstance(root, Mapping):
        return spans
    sections = ("metadata", *SECTIONS) if _source_annotations(document) else SECTIONS
    for entry in root.entries:
        if entry.key is None or entry.key.data not in sections:
            continue
        start = document.text.count("\n", 0, entry.key.start)
        end = document.text.count("\n", 0, entry.value.end) + 1
        if spans and not document.text.split("\n")[spans[-1][1] : start]:
            spans[-1] = (spans[-1][0], end)
        else:
            spans.append((start, end))
    return spans


def _fetched(document: Document) -> LockSection | None:
    try:
        return Kptfile(document, document.name).lock
    except PackageError:
        return None


def _is_same_source(one: LockSection, other: LockSection) -> bool:
    try:
        return source_of(one) == source_of(other)
    except UpstreamError:
        return False
