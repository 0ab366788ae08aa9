"""Report changes that were carried across a heuristic match."""

from __future__ import annotations

from collections.abc import Iterator

from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding


def heuristic_matches(ctx: CheckContext) -> Iterator[Finding]:
    """Report each match once, at the first decision that depends on it."""
    seen = set()
    for decision in ctx.decisions:
        for d in (decision, *decision.places):
            if (match := d.matched_by) is None:
                continue
            place, path = Place(d.file, d.resource), match.path if d.text is None else d.text
            key = match.side, match.old, match.new, path and (place, path)
            if key not in seen:
                seen.add(key)
                other = "local" if match.side == "upstream" else "upstream"
                message = f"{match.assumption}, so {other} changes apply to it ({match.name})"
                yield Finding(place, message, path)
