"""Warn when a collision replaces a local version number with a lower one."""

from collections.abc import Iterator

from pkgupdate.merge.decisions import Place
from pkgupdate.merge.versions import find_downgrades
from pkgupdate.package.checks.context import CheckContext, Finding


def version_downgrades(ctx: CheckContext) -> Iterator[Finding]:
    """Yield each downgrade that the user did not choose. The collision shows the values."""
    for d in find_downgrades(ctx.decisions):
        message = "upstream's version won the collision, but is lower than the local one"
        yield Finding(Place(d.file, d.resource), message, d.path)
