"""Warn when a collision replaces a local version number with a lower one."""

from __future__ import annotations

from collections.abc import Iterator

from pkgupdate.merge.decisions import Kind, Place, Rule
from pkgupdate.merge.versions import compare_versions
from pkgupdate.package.checks.context import CheckContext, Finding


def downgrades(ctx: CheckContext) -> Iterator[Finding]:
    """Yield each downgrade that the user did not choose. The collision shows the values."""
    for d in (place for decision in ctx.decisions for place in decision.places):
        is_automatic = d.kind is Kind.COLLISION and d.rule is not Rule.CHOICE
        if is_automatic and not d.is_secret and compare_versions(d.result, d.local, d.path) < 0:
            message = "upstream's version won the collision, but is lower than the local one"
            yield Finding(Place(d.file, d.resource), message, d.path)
