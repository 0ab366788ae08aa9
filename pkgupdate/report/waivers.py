"""Write the narrowest policy entries that accept the reasons for a review from now on."""

from collections.abc import Iterable
from typing import Final, NamedTuple

from pkgupdate.field_paths import Pattern, format_path
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.protection_targets import protection_target
from pkgupdate.report.report import Report
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.printable import redact
from pkgupdate.settings.policy_file import POLICY_METADATA
from pkgupdate.verdict.decide import Reason
from pkgupdate.verdict.policy_entries import (
    PolicyEntry,
    ignoring_entry,
    policy_entry,
    resource_pattern,
)
from pkgupdate.verdict.reasons import REASONS, WAIVABLE, ReasonName

_HEADER: Final = ("apiVersion: pkgupdate.dev/v1alpha1", "kind: UpdatePolicy", POLICY_METADATA)
_FOR_WHOLE_PACKAGE: Final = (ReasonName.COLLISION, ReasonName.WARNING)


class Waivers(NamedTuple):
    """What accepts the reasons of a report: distinct entries, and their cost by reason."""

    entries: list[PolicyEntry]
    costs: dict[str, str]


def find_waivers(report: Report) -> Waivers:
    """Return the entries for all reasons that a policy can accept."""
    entries: dict[PolicyEntry, None] = {}
    costs: dict[str, str] = {}
    answered: set[tuple[str, str, str]] = set()
    for reason in decide_verdict(report).reasons:
        if reason.name in _FOR_WHOLE_PACKAGE:
            # One such reason yields the entries of all its like, which is slow to repeat.
            about = reason.name, reason.package, reason.check
            if about in answered:
                continue
            answered.add(about)
        # A path can contain a secret, and with that hidden the entry would match nothing.
        accepting = [e for e in _policy_entries(reason, report) if redact(e.item) == e.item]
        if report.policy_file.is_shared and not reason.package:
            accepting = [entry.for_one_package() for entry in accepting]
        if accepting:
            entries |= dict.fromkeys(accepting)
            costs[reason.name] = REASONS[reason.name].cost
    return Waivers(list(entries), costs)


def policy_lines(entries: Iterable[PolicyEntry], *, is_new_file: bool) -> list[str]:
    """Return the entries as YAML, with each key once."""
    by_key: dict[str, list[str]] = {}
    for key, item in entries:
        by_key.setdefault(key, [f"{key}:"]).append(f"- {item}")
    lists = [line for lines in by_key.values() for line in lines]
    return [*_HEADER, *lists] if is_new_file else lists


def _policy_entries(reason: Reason, report: Report) -> list[PolicyEntry]:
    """Return entries for the policy of the report's root package; none if no policy can accept it.

    A collision is the exception: its entry keeps the local value, whichever side has won now.
    """
    if reason.name == ReasonName.WARNING:
        own = (w for w in report.warnings if report.package_of(w.file) == reason.package)
        return [
            ignoring_entry(w.check, w.resource or w.file) for w in own if w.check == reason.check
        ]
    if reason.name == ReasonName.COLLISION:
        collided = (item.decision for item in report.items_of_kind(Kind.COLLISION))
        targets = (
            protection_target(d) for d in collided if report.package_of(d.file) == reason.package
        )
        return [
            policy_entry(
                "protect", resource=resource_pattern(t.resource), path=_path_pattern(t.path)
            )
            for t in targets
        ]
    if reason.name not in WAIVABLE:
        return []
    check = f"{reason.name}/{reason.cause}" if reason.cause else reason.name
    return [ignoring_entry(check, reason.build or reason.resource or reason.waived_path)]


def _path_pattern(path: Pattern) -> str:
    """A hidden name would match nothing, and the real one must not be committed."""
    text = ""
    for segment in path:
        written = format_path((segment,), is_continued=bool(text))
        text += "[*]" if HIDDEN in written else written
    return text
