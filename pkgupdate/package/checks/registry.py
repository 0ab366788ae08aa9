"""Run the post-merge checks."""

from __future__ import annotations

from pkgupdate.document.stream import Part
from pkgupdate.merge.decisions import Kind, Place, Rule
from pkgupdate.merge.judge import Case, remark
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import PackageMerge, Stats
from pkgupdate.package.checks.context import CheckContext
from pkgupdate.package.load.links import outside_links


def run_checks(ctx: CheckContext, stats: Stats) -> PackageMerge:
    """Return the merge with the findings of all checks, its decisions sorted by location."""
    features, decisions = ctx.policy.refinements, list(ctx.decisions)
    if ctx.merged:
        from pkgupdate.package.checks.permissions import changed_access
        from pkgupdate.package.checks.possible_renames import coming_back, decisions_of
        from pkgupdate.package.checks.renamed_twice import renamed_twice

        plain = [id(d) for m in ctx.merged for d in m.decisions]
        noted = dict(zip(plain, decisions_of(ctx.merged, ctx.finder), strict=True))
        decisions = [noted.get(id(d), d) for d in decisions]
        if features.follows_contents:
            units = [m.unit for m in ctx.merged]
            decisions[:0] = [*renamed_twice(units, ctx.finder), *coming_back(units, ctx.finder)]
            for m in ctx.merged:
                local = m.unit.local
                if local and local.identity and m.text and len({r.core for r in m.unit if r}) == 3:
                    collided = any(
                        d.kind is Kind.COLLISION and d.path[:1] != ("metadata",)
                        for d in m.decisions
                    )
                    parts, part = Sides(*(r.part for r in m.unit if r)), Part(m.text, m.path, 1)
                    notes = changed_access(local.identity.kind, parts, part, has_collided=collided)
                    case = Case(Place(local.path, str(local.identity)))
                    decisions += [remark(case, Rule.EXCLUSIVE, note) for note in notes]
    if features.follows_files and not ctx.sources.local.paths <= ctx.sources.original.paths:
        from pkgupdate.package.checks.copies import remarks_on_copies

        decisions += remarks_on_copies(
            ctx.decisions, ctx.sources, ctx.renamed_folders, ctx.local_successors()
        )
    if ctx.results:
        from pkgupdate.package.checks.functions import remarks_on_fit

        decisions += remarks_on_fit(
            ctx.results, ctx.sources, ctx.setters(), features, ctx.decisions
        )
    decisions += outside_links(ctx.changes)
    decisions.sort(key=lambda decision: (decision.file, decision.resource))
    stats.documents_parsed = sum(source.documents_parsed for source in ctx.sources)
    return PackageMerge(list(ctx.changes), decisions, stats)
