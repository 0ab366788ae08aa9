"""Stage 5: run the checks that `merge/check_registry.py` lists."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from importlib import import_module
from typing import Final

from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.check_registry import CHECKS, Probe
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.warnings import MergeWarning, is_ignored_everywhere, under_policy
from pkgupdate.package.changes import PackageMerge, Stats
from pkgupdate.package.checks.context import CheckContext, Finding, kustomizations
from pkgupdate.package.load.links import outside_links


def _changes(ctx: CheckContext, *words: str) -> bool:
    """Require a changed file that contains one of the words, before or after the update."""
    return any(
        word in side.text(path)
        for path in ctx.changed
        for side in (ctx.local, ctx.result)
        for word in words
    )


def _customizes(ctx: CheckContext, word: str) -> bool:
    """Require local edits, and a resource to which the update adds the word."""
    return any(
        new.text.count(word) > (old.text.count(word) if old else 0)
        for old, new in ctx.resources.written
    ) and bool(ctx.customized)


def _merged(ctx: CheckContext) -> bool:
    return any(len({r.core for r in merged.unit if r}) == 3 for merged in ctx.merged)


def _collided(ctx: CheckContext) -> bool:
    return any(decision.kind is Kind.COLLISION for decision in ctx.decisions)


def _guessed(ctx: CheckContext) -> bool:
    return any(part.matched_by for d in ctx.decisions for part in (d, *d.parts))


def _unmatched(ctx: CheckContext) -> bool:
    return any(merged.unit.original and not all(merged.unit) for merged in ctx.merged)


def _may_break_pipeline(ctx: CheckContext) -> bool:
    kptfiles = filter(is_kptfile, ctx.result.paths)
    lacks_files = not ctx.local.paths | ctx.upstream.paths <= ctx.result.paths
    return lacks_files and any("configPath" in ctx.result.text(path) for path in kptfiles)


def _local_files(ctx: CheckContext) -> bool:
    return not ctx.local.paths <= ctx.original.paths & ctx.upstream.paths


def _config_refs(ctx: CheckContext) -> bool:
    return any("configRef" in ctx.result.text(p) for p in filter(is_kptfile, ctx.result.paths))


def _kustomizes(ctx: CheckContext, word: str) -> bool:
    """Require a local kustomization that contains the word."""
    return any(word in ctx.local.text(path) for path in kustomizations(ctx.local).paths)


_PRECONDITIONS: Final[Mapping[str, Callable[..., object]]] = {
    "changed": lambda ctx: ctx.changed,
    "combined": lambda ctx: ctx.combined,
    "restructured": lambda ctx: ctx.restructured,
    "blended": lambda ctx: ctx.blended,
    "edited": lambda ctx: ctx.resources.edited,
    "removed": lambda ctx: ctx.resources.removed,
    "removes": lambda ctx: ctx.resources.removed or _changes(ctx, "Generator:"),
    "edits": lambda ctx, *kinds: any(new.kind in kinds for _, new in ctx.resources.edited),
    "non_krm": lambda ctx: (
        any(not m.kind for m in ctx.local.only(ctx.results).manifests) or _changes(ctx, ".Values")
    ),
    "changed_kustomization": lambda ctx: kustomizations(ctx.local.only(ctx.changed)).paths,
    "changes": _changes,
    "customizes": _customizes,
    "kustomizes": _kustomizes,
    "merged": _merged,
    "collided": _collided,
    "guessed": _guessed,
    "unmatched": _unmatched,
    "local_files": _local_files,
    "may_break_pipeline": _may_break_pipeline,
    "config_refs": _config_refs,
}


def _findings(probe: Probe, ctx: CheckContext) -> list[Finding]:
    condition, *arguments = probe.when.split()
    if not (ctx.is_complete or probe.note) or not _PRECONDITIONS[condition](ctx, *arguments):
        return []
    module, name = probe.function.split(".")
    return list(getattr(import_module(f"{__package__}.{module}"), name)(ctx))


def run_checks(ctx: CheckContext, stats: Stats) -> PackageMerge:
    """Return the merge with the findings of all checks, its decisions sorted by location."""
    leading: list[Decision] = []
    trailing: list[Decision] = []
    notes = {}
    warnings = [
        MergeWarning(d.check, d.file, d.resource, d.path, d.note) for d in ctx.decisions if d.check
    ]
    checks = (check for check in CHECKS if not is_ignored_everywhere(check.id, ctx.policy))
    probes = [(check, probe) for check in checks for probe in check.probes]
    for check, probe in probes if ctx.results or ctx.merged else ():
        for finding in _findings(probe, ctx):
            ctx.reported.add((probe.function, finding.place.file))
            about, place = finding.decision, finding.place
            if not about or about.kind is not Kind.COLLISION:
                warnings.append(
                    MergeWarning(
                        check.id,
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
                decision = note_decision(case, note.rule, finding.message)._replace(check=check.id)
                (leading if note.leads else trailing).append(decision)
    own = (d._replace(note=notes[id(d)]) if id(d) in notes else d for d in ctx.decisions)
    decisions = [*leading, *own, *trailing, *outside_links(ctx.changes)]
    decisions.sort(key=lambda decision: (decision.file, decision.resource))
    stats.documents_parsed = sum(source.documents_parsed for source in ctx.sources)
    return PackageMerge(
        list(ctx.changes), decisions, stats, warnings=under_policy(warnings, ctx.policy)
    )
