"""Give a renderer a copy of a report that has no private value.

A renderer may shorten, escape or combine whatever it gets, so its output cannot be searched
reliably. The verdict is decided before, since a waiver needs the real names.

Every string of a record is masked, unless `_PUBLIC_FIELDS` lists its field.
"""

from dataclasses import replace
from enum import Enum
from typing import Any, Final, cast

from pkgupdate.builds.charts.rendered_chart import RenderedChart, RenderedResource
from pkgupdate.builds.outcome import Build
from pkgupdate.document.encoding import decode
from pkgupdate.document.values import Typed
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileState
from pkgupdate.report.report import Item, Report
from pkgupdate.report.verdict import decide_verdict, has_verdict
from pkgupdate.secrets.documents import HIDDEN, Mask
from pkgupdate.secrets.masks import Masks
from pkgupdate.verdict.decide import Reason
from pkgupdate.verdict.notes import NamedNote

_PUBLIC_FIELDS: Final[dict[type, set[str]]] = {
    Build: {"path", "status"},
    Decision: {"file", "new_path", "check", "origin", "pipeline_strategy"},
    Item: {"winner", "changed_by"},
    MergeWarning: {"check", "file"},
    RenderedChart: {"chart", "switched_off"},
    RenderedResource: {"template"},
    Reason: {"name", "package", "file", "cause", "build", "check", "step", "note", "subject"},
}
"""Paths in the repository, its history, and our own identifiers."""
_RESOURCE_IDS: Final = ("resource", "merged_id", "related")


def masked_report(report: Report, *, only_secrets: bool = False) -> Report:
    """Return the report without its private values. Its files are then only for display."""
    masks = report.masks.of_secrets if only_secrets else report.masks
    if not masks.texts:
        return report
    verdict = decide_verdict(report) if has_verdict(report) else None
    labels = Mask()

    def masked_file(state: FileState | None) -> FileState | None:
        if state is None or (text := decode(state.content)) is None:
            return state
        # Numbered labels keep a changed value from looking unchanged.
        shown = masks.matcher.hide_in_lines(text, labels.label)
        return state if shown == text else FileState.whole(state.kind, shown.encode())

    return replace(
        report,
        items=masked_copy(report.items, masks),
        changes=tuple(FileChange(c.path, *map(masked_file, c[1:])) for c in report.changes),
        follow_ups=tuple(FileChange(c.path, *map(masked_file, c[1:])) for c in report.follow_ups),
        notes=masked_copy(report.notes, masks),
        warnings=masked_copy(report.warnings, masks),
        builds=masked_copy(report.builds, masks),
        review_reasons=masked_copy(report.review_reasons, masks),
        renders=masked_copy(report.renders, masks),
        objects=masked_copy(report.objects, masks),
        undeployed_images=masked_copy(report.undeployed_images, masks),
        next_steps=masked_copy(report.next_steps, masks),
        stored_verdict=masked_copy(verdict, masks),
    )


def masked_copy[T](value: T, masks: Masks) -> T:
    """Return a record, or a value from a document, with each of its strings masked."""
    return cast("T", _masked(value, masks)) if masks.texts else value


def _masked(value: Any, masks: Masks) -> Any:
    match value:
        case Enum():
            return value
        case NamedNote():
            note = value.with_text(masks.matcher.hide(str(value)))
            note.images = _masked(value.images, masks)
            return note
        case str():
            return masks.matcher.hide(value)
        case Typed(tag="int") if masks.matcher.are_in(value.text or value.value):
            return HIDDEN
        case dict():
            return {_masked(key, masks): _masked(item, masks) for key, item in value.items()}
        case tuple() if hasattr(value, "_fields"):
            return _masked_record(value, masks)
        case tuple() | list() | set() | frozenset():
            return type(value)(_masked(item, masks) for item in value)
    return value


def _masked_record(record: Any, masks: Masks) -> Any:
    public = _PUBLIC_FIELDS.get(type(record), ())
    fields = {}
    for name, value in record._asdict().items():
        if name in _RESOURCE_IDS and isinstance(value, str):  # it must keep its slashes
            fields[name] = "/".join(map(masks.matcher.hide, value.split("/")))
        elif name not in public:
            fields[name] = _masked(value, masks)
    return record._replace(**fields)
