"""Read reports back from stored plans."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from pkgupdate.builds.outcome import Build
from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING, MaybeValue, Missing, from_plain, to_plain
from pkgupdate.document.write.render import flow_text
from pkgupdate.field_paths import Path, Wildcard, parse_pattern
from pkgupdate.merge.decisions import Kind, MatchedBy, Place, Rule, Ruling, Subject, Then
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.origin import Origin, ValueSource
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import MemoryTree
from pkgupdate.report.as_json import SIDES
from pkgupdate.report.report import Item, PackageLine, Report
from pkgupdate.report.warnings import read_warning
from pkgupdate.upstream.release_notes import ReleaseNote
from pkgupdate.verdict.decide import Reason, UpdateVerdict
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import not_checked

if TYPE_CHECKING:
    from pkgupdate.package.changes import FileChange


def read_report(
    data: Mapping[str, Any], changes: Sequence[FileChange], *, command: str, directory: str
) -> Report:
    """Rebuild a dry-run report from the output of `report_json`.

    `changes` supplies the file contents, which the data lacks. A decision's optional `yaml` member
    has the values that JSON cannot represent. Raises ValueError, KeyError, TypeError or
    DocumentError for malformed data.
    """
    report = Report(
        command,
        tuple(map(_read_package, data["packages"])),
        tuple(map(_read_item, data["decisions"])),
        tuple(changes),
        tuple(NamedNote(Note.STORED, text) for text in data["notes"]),
        dry_run=True,
        directory=directory,
        warnings=tuple(map(read_warning, data.get("warnings", ()))),
        builds=tuple(Build(b["path"], b["status"], b["message"]) for b in data.get("builds", ())),
    )
    return _with_stored_verdict(report, data["verdict"]) if "verdict" in data else _migrated(report)


def _with_stored_verdict(report: Report, verdict: Mapping[str, Any]) -> Report:
    reasons = (Reason(*(reason[key] for key in Reason._fields)) for reason in verdict["reasons"])
    return report._replace(stored_verdict=UpdateVerdict(tuple(reasons)))


def _migrated(report: Report) -> Report:
    """Find the reasons of a plan without a verdict, which has only a note for skipped builds."""
    from pkgupdate.package.checks.privileges import privileges_of_changes
    from pkgupdate.planning.trees import changed_tree

    reasons = privileges_of_changes(
        report.changes, lambda: changed_tree(MemoryTree({}), report.changes)
    )
    if not report.builds:
        reasons += [not_checked(n) for n in report.notes if n.startswith("builds were skipped: ")]
    return report._replace(review_reasons=tuple(reasons))


def non_json_values(item: Item) -> dict[str, str]:
    """Return as YAML the values that do not survive a JSON round trip, such as 0644."""
    values = ((side, getattr(item.decision, side)) for side in SIDES)
    return {
        side: flow_text(value, json_style=False)
        for side, value in values
        if not isinstance(value, Missing) and from_plain(to_plain(value, as_written=True)) != value
    }


def _read_item(data: Mapping[str, Any]) -> Item:
    def read_value(side: str) -> MaybeValue:
        if side in data["absent"]:
            return MISSING
        text = data.get("yaml", {}).get(side)
        return from_plain(data[side]) if text is None else Document(text).data

    def read_path(name: str) -> Path:
        return tuple(s for s in parse_pattern(data[name]) if not isinstance(s, Wildcard))

    values = Sides(read_value("original"), read_value("upstream"), read_value("local"))
    where = Place(data["file"], data["resource"])
    case = Case(where, read_path("path"), Subject(data["subject"]), values)
    decision = note_decision(
        case, Rule(data["rule"]), data["note"], result=read_value("result")
    )._replace(
        kind=Kind(data["kind"]),
        new_path=data.get("newPath", ""),
        function=data.get("function", ""),
        pipeline_strategy=data.get("pipelineStrategy", ""),
        check=data.get("check", ""),
        matched_by=_read_match(data.get("matchedBy")),
        ruling=_read_policy_rule(data.get("policyRule")),
        origin=_read_origin(data.get("localOrigin")),
        names=tuple(data.get("itemNames", ())),
        text=read_path("text") if "text" in data else None,
    )
    return Item(decision, data["winner"], tuple(data["changedBy"]))


def _read_match(data: Mapping[str, Any] | None) -> MatchedBy | None:
    return MatchedBy(data["pass"], data["basis"], data["score"]) if data else None


def _read_policy_rule(data: Mapping[str, str] | None) -> Ruling | None:
    return Ruling(data["name"], Then(data["then"]), data["why"]) if data else None


def _read_origin(data: Mapping[str, Any] | None) -> Origin | None:
    if data is None:
        return None
    commit = data["commit"] or {}
    return Origin(
        ValueSource(data["source"]),
        commit.get("commit", ""),
        commit.get("author", ""),
        commit.get("email", ""),
        commit.get("date", ""),
        commit.get("subject", ""),
        data["ref"],
    )


def _read_package(data: Mapping[str, Any]) -> PackageLine:
    old, new = (data[end] or {"ref": "", "commit": ""} for end in ("from", "to"))
    notes = data.get("releaseNotes")
    return PackageLine(
        data["directory"],
        data["name"],
        data["repo"],
        data["upstreamDirectory"],
        data["strategy"],
        old["ref"],
        old["commit"],
        new["ref"],
        new["commit"],
        release_notes=None if notes is None else tuple(ReleaseNote(**note) for note in notes),
    )
