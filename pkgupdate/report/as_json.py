"""The JSON report; `schemas/UpdateReport.json` is its schema."""

from __future__ import annotations

import json
from typing import Any, Final

from pkgupdate.document.values import Missing, to_plain
from pkgupdate.errors import PkgUpdateError
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.origin import Origin
from pkgupdate.report.message import path_text
from pkgupdate.report.report import Item, PackageLine, Report, StepLine, change_action
from pkgupdate.report.verdict import decide_verdict, has_verdict
from pkgupdate.report.warnings import warning_json
from pkgupdate.secrets.printable import redact, sanitize_lines

API_VERSION = "pkgupdate.dev/v1alpha1"
KIND = "UpdateReport"
SIDES: Final = ("original", "upstream", "local", "result")


def render_json(report: Report, **extra: Any) -> str:
    """Return the report as one JSON document; `extra` members are added at the top."""
    return json.dumps(report_json(report) | extra, indent=2, ensure_ascii=True) + "\n"


def report_json(report: Report) -> dict[str, Any]:
    """Return the report as plain data."""
    counts = report.counts
    data: dict[str, Any] = {
        "apiVersion": API_VERSION,
        "kind": KIND,
        "command": report.command,
        "dryRun": report.dry_run,
        "packages": [_package_json(p) for p in report.packages],
        "summary": {kind.value: counts[kind] for kind in Kind},
        "decisions": [decision_json(item) for item in report.items],
        "files": [
            {
                "path": change.path,
                "action": change_action(change),
                "before": change.before.kind.value if change.before else None,
                "after": change.after.kind.value if change.after else None,
            }
            for change in report.changes
        ],
        "notes": list(report.notes),
        "warnings": [warning_json(warning) for warning in report.warnings],
        "builds": [build._asdict() for build in report.builds],
    }
    if report.steps:
        data["steps"] = [_step_json(step) for step in report.steps]
    if has_verdict(report):
        verdict = decide_verdict(report)
        data["verdict"] = verdict.to_json()
        for package in data["packages"]:
            package["verdict"] = verdict.of_package(package["directory"]).to_json()
    return data


def decision_json(item: Item) -> dict[str, Any]:
    """Return one decision as plain data (docs/decision-format.md)."""
    decision = item.decision
    data: dict[str, Any] = {
        "file": decision.file,
        "resource": decision.resource,
        "path": path_text(decision.path),
        "kind": decision.kind.value,
        "subject": decision.subject.value,
        "rule": decision.rule.value,
        "changedBy": list(item.changed_by),
        "winner": item.winner,
        "absent": [s for s in SIDES if isinstance(getattr(decision, s), Missing)],
        "message": item.message,
        "note": decision.note,
    }
    data |= {side: to_plain(getattr(decision, side), as_written=True) for side in SIDES}
    if decision.check:
        data["check"] = decision.check
    if decision.new_path:
        data["newPath"] = decision.new_path
    if match := decision.matched_by:
        data["matchedBy"] = {"pass": match.name, "basis": match.basis, "score": match.score}
    if decision.ruling:
        name, then, why = decision.ruling
        data["policyRule"] = {"name": name, "then": then.value, "why": why}
    if decision.origin:
        data["localOrigin"] = {
            "source": decision.origin.source.value,
            "ref": decision.origin.ref,
            "commit": commit_json(decision.origin),
        }
    if decision.function:
        data["function"] = redact(decision.function)
    if decision.pipeline_strategy:
        data["pipelineStrategy"] = decision.pipeline_strategy
    if decision.names:
        data["itemNames"] = [redact(name) for name in decision.names]
    if decision.text is not None:
        data["text"] = path_text(decision.text)
    return data


def error_json(error: PkgUpdateError | None) -> dict[str, str] | None:
    """Return an error as redacted plain data."""
    if error is None:
        return None
    return {
        "code": error.code,
        "message": sanitize_lines(error.what),
        "why": sanitize_lines(error.why),
        "hint": sanitize_lines(error.hint),
    }


def commit_json(origin: Origin) -> dict[str, str] | None:
    """Return the commit that set a value as plain data; None if it is uncommitted."""
    if not origin.commit:
        return None
    return {
        "commit": origin.commit,
        "author": origin.author,
        "email": origin.email,
        "date": origin.time,
        "subject": origin.subject,
    }


def _step_json(step: StepLine) -> dict[str, Any]:
    return {
        "outcome": step.outcome,
        "upstream": {
            "commit": step.commit,
            "ref": step.ref,
            "subject": sanitize_lines(step.subject),
            "author": sanitize_lines(step.author),
            "date": step.date,
        },
        "commit": step.made or None,
        "files": step.files,
        "summary": {kind.value: step.counts[kind] for kind in Kind},
        "replay": step.replay and {"outcome": step.replay.outcome, "reason": step.replay.reason},
    }


def _package_json(package: PackageLine) -> dict[str, Any]:
    def version_json(ref: str, commit: str) -> dict[str, str] | None:
        return {"ref": ref, "commit": commit} if commit else None

    data: dict[str, Any] = {
        "directory": package.directory,
        "name": package.name,
        "repo": package.repo,
        "upstreamDirectory": package.upstream_directory,
        "strategy": package.strategy,
        "from": version_json(package.from_ref, package.from_commit),
        "to": version_json(package.to_ref, package.to_commit),
    }
    if package.release_notes is not None:
        data["releaseNotes"] = [note._asdict() for note in package.release_notes]
    return data
