"""Merge a Kptfile's upstream and lock between two Git branches.

`upstream.git`, `upstream.type` and `upstreamLock` form one atomic value, the pin: one side's commit
with the other's ref was never fetched. The pin is decided first and copied into all three versions,
so the field merge leaves it alone.

    the two branches                                      the pin that wins
    only one updated                                      that one's
    updated to 1.2.0 and to 1.10.0                        1.10.0, whatever upstream's history is
    updated to two commits of `main`                      the one that descends from the other
    updated to diverged commits that are not versions     none, so it is a conflict
    one rolled a chart back, the other changed values     the rollback
    one updated, and the other only edited its ref        none
    both updated, one of them from another repository     none
"""

from collections.abc import Callable, Container

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Mapping
from pkgupdate.document.values import MISSING, MaybeValue, Value
from pkgupdate.errors import DocumentError, PackageError, UpstreamError
from pkgupdate.kptfile.kptfile import (
    FOLLOWED,
    SECTIONS,
    SOURCE_KEYS,
    STATUS,
    Kptfile,
    LockSection,
    kptfile_status,
    normalized_source,
    read_kptfile,
)
from pkgupdate.kptfile.rewrite import copy_fields, set_tracking
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner, decide_three_way
from pkgupdate.util.lines import lines_of

_NOT_PINNED = ("updateStrategy", "preserveExplicitNull", "preserveNulls")
"""Fields of `upstream` that are not part of the pin."""

IsAncestor = Callable[[str, str, str], bool]
"""Takes a repository and two commits; true if the first is known to precede the second."""


def pinned_upstream(document: Document) -> MaybeValue:
    """Return the pin, or `MISSING` if there is none."""
    data = document.data if isinstance(document.data, dict) else {}
    pin: dict[Value, Value] = {key: data[key] for key in SECTIONS if key in data}
    follows = pin.get("upstream")
    if isinstance(follows, dict):
        pin["upstream"] = {k: v for k, v in follows.items() if k not in _NOT_PINNED}
    pin.update(_source_annotations(document).items())
    return pin or MISSING


def side_with_newer_lock(sides: Sides[Document], is_ancestor: IsAncestor) -> Winner | None:
    """Return the side whose pin wins; None if both changed it and neither is newer."""
    pins = sides.map(pinned_upstream)
    outcome = decide_three_way(*pins)
    if outcome is None:
        return "local"
    if outcome.kind is not Kind.COLLISION:
        return outcome.winner
    original, upstream, local = sides.map(_read_lock)
    if upstream is None or local is None or not _is_same_source(upstream, local):
        return None
    if original in (upstream, local):  # that side edited the ref, and has not updated yet
        return None
    if Kptfile(sides.local, sides.local.name).stores_base:
        options = {_source_annotations(document).get("helm") for document in sides}
        if len(options) == len(sides):  # `resolve` merges them, or asks
            return None
        return side_with_new_version(
            Sides(original.ref if original else "", upstream.ref, local.ref)
        )
    # Versions come first: releases on different branches do not descend from each other.
    if higher := side_with_higher_version(upstream.ref, local.ref):
        return higher
    if is_ancestor(local.repo, local.commit, upstream.commit):
        return "upstream"
    if is_ancestor(local.repo, upstream.commit, local.commit):
        return "local"
    return None


def side_with_new_version(versions: Sides[str]) -> Winner | None:
    """Return the side whose stored base wins. One may have only new values, at the old version."""
    original, upstream, local = versions
    if upstream != local and original in (upstream, local):
        return "upstream" if original == local else "local"
    return side_with_higher_version(upstream, local)


def side_with_higher_version(upstream: str, local: str) -> Winner | None:
    """Return the side with the higher version."""
    from pkgupdate.upstream.versions import higher_version

    higher = higher_version(upstream, local)
    if higher is None:  # they cannot be compared
        return None
    return "local" if higher == local else "upstream"


def copy_pinned_upstream(target: Document, source: Document) -> str:
    """Return the target's text with the source's pin. Raises DocumentError."""
    text = copy_fields(target, source, FOLLOWED, apart=_NOT_PINNED)
    wanted = _source_annotations(source)
    if wanted == _source_annotations(target) or not isinstance(target.root, Mapping):
        return text
    kptfile = read_kptfile(text.encode(), target.name)
    without_source = {
        key: value for key, value in kptfile.tracking.items() if key not in SOURCE_KEYS
    }
    return set_tracking(kptfile, without_source | wanted).decode()


def _source_annotations(document: Document) -> dict[str, str]:
    try:
        tracking = Kptfile(document, document.name).tracking
    except PackageError:
        return {}
    return {key: value for key, value in tracking.items() if key in SOURCE_KEYS}


def copy_upstream_status(sides: Sides[Document]) -> Sides[Document]:
    """Give the local side the other branch's changes of `status`; the merge skips that field.

    If both changed it, it merges by line, as Git would. If that conflicts, ours stays.
    """
    status = sides.map(lambda document: kptfile_status(document.data))
    outcome = decide_three_way(*status)
    source = None
    if outcome and outcome.kind is Kind.APPLIED:
        source = sides.upstream
    elif outcome and outcome.rule is Rule.EDIT_EDIT:
        source = _status_merged_by_line(sides)
    if source is None:
        return sides
    local = Document(copy_fields(sides.local, source, [STATUS]), name=sides.local.name)
    return sides._replace(local=local)


def _status_merged_by_line(sides: Sides[Document]) -> Document | None:
    from pkgupdate.merge.text.diff3 import merge_lines

    def status_lines(document: Document) -> str:
        lines = lines_of(document.text)
        return "".join("".join(lines[start:end]) for start, end in _line_ranges(document, STATUS))

    merged = merge_lines(*sides.map(status_lines))
    try:
        document = Document(merged.text)
    except DocumentError:
        return None
    return None if merged.collisions or document.duplicate_keys else document


def lock_line_ranges(document: Document) -> list[tuple[int, int]]:
    """Return the 0-based line ranges of the pin, joining adjacent sections."""
    sections = ("metadata", *SECTIONS) if _source_annotations(document) else SECTIONS
    return _line_ranges(document, sections)


def _line_ranges(document: Document, sections: Container[object]) -> list[tuple[int, int]]:
    spans: list[tuple[int, int]] = []
    root = document.root
    if not isinstance(root, Mapping):
        return spans
    for entry in root.entries:
        if entry.key is None or entry.key.data not in sections:
            continue
        start = document.text.count("\n", 0, entry.key.start)
        end = document.text.count("\n", 0, entry.value.end) + 1
        is_adjacent = spans and start <= spans[-1][1]
        if is_adjacent:
            spans[-1] = (spans[-1][0], end)
        else:
            spans.append((start, end))
    return spans


def _read_lock(document: Document) -> LockSection | None:
    try:
        return Kptfile(document, document.name).lock
    except PackageError:
        return None


def _is_same_source(one: LockSection, other: LockSection) -> bool:
    try:
        return normalized_source(one) == normalized_source(other)
    except UpstreamError:
        return False
