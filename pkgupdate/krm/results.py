"""Build the `results` of a ResourceList.

    message       one line, as in the other reports
    severity      error, warning or info
    resourceRef   the resource, where there is one
    field         path, currentValue (the local one), proposedValue (upstream's)
    file          path and index of the document
    tags          kind, rule and winner of the decision, the code of the error, or the verdict

Decisions come from a report, which has already masked secrets.
"""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from pkgupdate.document.values import Missing, to_plain
from pkgupdate.errors import PkgUpdateError
from pkgupdate.krm.function_config import NAME as CONFIG_NAME
from pkgupdate.krm.resource_list import NAME
from pkgupdate.merge.decisions import Kind
from pkgupdate.package.model.identity import Identity
from pkgupdate.report.message import format_both_values, path_text
from pkgupdate.report.report import Item, Report, package_line
from pkgupdate.report.verdict import decide_verdict, has_verdict, summary_line
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.printable import redact
from pkgupdate.verdict.reasons import ReasonName

type Result = dict[str, Any]
type Locate = Callable[[str, str], tuple[dict[str, str], int] | None]
"""Takes a decision's file and resource; returns the `resourceRef` and the index in the file."""

ERROR = "error"
WARNING = "warning"
INFO = "info"


def make_result(message: str, severity: str, *, file: str = "", **more: Any) -> Result:
    """Build a result with optional further fields."""
    found: Result = {"message": message, "severity": severity}
    if file:
        found["file"] = {"path": file}
    return found | more


def error_result(error: PkgUpdateError) -> Result:
    """Convert an error to a result."""
    parts = [error.what, error.why, error.hint]
    message = "; ".join(part.strip().replace("\n", ", ") for part in parts if part)
    where = error.where
    found = make_result(redact(message), ERROR, tags={"code": error.code})
    if where.file:
        place = f"{where.file}:{where.line}" if where.line else where.file
        found["message"] = f"{place}: {found['message']}"
        if where.file not in (NAME, CONFIG_NAME):
            found["file"] = {"path": where.file}
    if where.path:
        found["field"] = {"path": where.path}
    return found


def report_results(report: Report, locate: Locate, *, collisions_fail: bool) -> Iterator[Result]:
    """Yield a report's verdict, collisions, warnings, withheld changes, notes and versions.

    kpt shows only the first four lines, so the order is that of importance. A result is an error
    if it prevents writing (see `Decision.keeps_from_writing`).
    """

    def decision_results(kind: Kind) -> Iterator[Result]:
        for item in report.items:
            if item.decision.kind is kind:
                is_error = item.decision.keeps_from_writing(collisions_fail=collisions_fail)
                yield _decision_result(item, locate, ERROR if is_error else WARNING)

    yield _summary_result(report)
    yield from decision_results(Kind.COLLISION)
    for warning in report.warnings:
        found = make_result(
            f"{warning.text}. {warning.hint}",
            ERROR if warning.is_fatal else WARNING,
            file=warning.file,
            tags={"check": warning.check},
        )
        if place := locate(warning.file, warning.resource):
            found["resourceRef"], found["file"]["index"] = place
        yield found | ({"field": {"path": path_text(warning.path)}} if warning.path else {})
    for reason in report.review_reasons:
        if reason.check != ReasonName.NOT_APPLIED:  # each skipped file has a result of its own
            text = ". ".join(filter(None, (f"{reason.check}: {reason.text}", reason.hint)))
            yield make_result(text, WARNING, file=reason.file, tags={"check": str(reason.check)})
    yield from decision_results(Kind.WITHHELD)
    for note in report.notes:
        yield make_result(note, WARNING)
    for package in report.packages:
        yield make_result(package_line(package, report.dry_run), INFO)


def _summary_result(report: Report) -> Result:
    summary = make_result(summary_line(report), INFO)
    if not has_verdict(report):
        return summary
    verdict = decide_verdict(report)
    reasons = {"reasons": ",".join(verdict.names)} if verdict.reasons else {}
    return summary | {"tags": {"verdict": verdict.status, **reasons}}


def _decision_result(item: Item, locate: Locate, severity: str) -> Result:
    decision = item.decision
    file: dict[str, Any] = {"path": decision.new_path or decision.file}
    tags = {"kind": decision.kind.value, "rule": decision.rule.value, "winner": item.winner}
    found: Result = {"message": _message(item), "severity": severity, "tags": tags}
    located = locate(decision.file, decision.resource)
    if located is not None:
        found["resourceRef"], file["index"] = located
    if decision.path:
        found["field"] = {"path": path_text(decision.path)} | {
            name: to_plain(value, as_written=True)
            for name, value in (
                ("currentValue", decision.local),
                ("proposedValue", decision.upstream),
            )
            if not isinstance(value, Missing)
        }
    return found | {"file": file}


def _message(item: Item) -> str:
    """kpt prints only the message, so that of a collision repeats the values of `field`."""
    decision = item.decision
    if decision.kind is not Kind.COLLISION or decision.is_whole:
        return item.message
    if HIDDEN in (decision.upstream, decision.local):
        return item.message
    upstream, local = format_both_values(decision)
    return f"{item.message} (local {local}, upstream {upstream})"


def resource_ref(identity: Identity, api_version: str) -> dict[str, str]:
    """Return the `resourceRef` of a resource."""
    fields = {
        "apiVersion": api_version,
        "kind": identity.kind,
        "namespace": identity.namespace,
        "name": identity.name,
    }
    return {key: value for key, value in fields.items() if value}


def make_locator(documents: Iterable[tuple[str, int, Identity, str]]) -> Locate:
    """Index documents, given as file, index, identity and API version.

    The first match wins. A resource that moved is found in any file.
    """
    exact: dict[tuple[str, str], tuple[dict[str, str], int]] = {}
    anywhere: dict[str, tuple[dict[str, str], int]] = {}
    for file, index, identity, api_version in documents:
        found = resource_ref(identity, api_version), index
        exact.setdefault((file, str(identity)), found)
        anywhere.setdefault(str(identity), found)

    def locate_resource(file: str, resource: str) -> tuple[dict[str, str], int] | None:
        return exact.get((file, resource)) or anywhere.get(resource)

    return locate_resource
