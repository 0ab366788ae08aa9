"""Stage 5: run the checks that `registry.py` lists."""

from __future__ import annotations

from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.warnings import MergeWarning, is_ignored_everywhere, under_policy
from pkgupdate.package.changes import PackageMerge, Stats
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.registry import CHECKS, Probe
from pkgupdate.package.load.links import outside_links


def _run_check(probe: Probe, ctx: CheckContext) -> list[Finding]:
    return list(probe.detect(ctx)) if (ctx.is_complete or probe.note) and probe.when(ctx) else []


def run_checks(ctx: CheckContext, stats: Stats) -> PackageMerge:
    """Return the merge with the findings of all checks, its decisions sorted by location."""
    leading: list[Decision] = []
    trailing: list[Decision] = []
    notes = {}
    warnings = [
        MergeWarning(d.check, d.file, d.resource, d.path, d.note) for d in ctx.decisions if d.check
    ]
    checks = (check for check in CHECKS if not is_ignored_everywhere(check, ctx.policy))
    probes = [(check, probe) for check in checks for probe in CHECKS[check]]
    for check, probe in probes if ctx.results or ctx.merged else ():
        for finding in _run_check(probe, ctx):
            ctx.reported.add((probe.detect, finding.place.file))
            about, place = finding.decision, finding.place
            if not about or about.kind is not Kind.COLLISION:
                warnings.append(
                    MergeWarning(
                        check,
                        place.file,
                        place.resource,
                        finding.path,
                        finding.message,
                        finding.hint,
                    )
                )
            if about:
                notes[id(about)] = "; ".join(filter(None, (about.note, finding.message)))
            elif (note := probe.note) and getattr(ctx.policy.refinements, note.feature):
                case = Case(finding.place, finding.path, note.subject)
                decision = note_decision(case, note.rule, finding.message)._replace(check=check)
                (leading if note.leads else trailing).append(decision)
    own = (d._replace(note=notes[id(d)]) if id(d) in notes else d for d in ctx.decisions)
    decisions = [*leading, *own, *trailing, *outside_links(ctx.changes)]
    decisions.sort(key=lambda decision: (decision.file, decision.resource))
    stats.documents_parsed = sum(source.documents_parsed for source in ctx.sources)
    return PackageMerge(
        list(ctx.changes), decisions, stats, warnings=under_policy(warnings, ctx.policy)
    )
