"""Report changes that were carried across a heuristic match."""

from collections.abc import Iterator

from pkgupdate.merge.decisions import MatchedBy, Place
from pkgupdate.merge.resource_id import parse_resource_id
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
                yield Finding(place, message, path, brief=_brief(match))


def _brief(match: MatchedBy) -> str:
    """Word the guess that a resource was renamed, with only the two names."""
    old, new = parse_resource_id(match.old), parse_resource_id(match.new)
    if match.path or not (old.name and new.name) or old.kind != new.kind or old.name == new.name:
        return ""
    who = "upstream" if match.side == "upstream" else "you"
    return f"assumed to be `{old.name}`, which {who} renamed to `{new.name}`"
