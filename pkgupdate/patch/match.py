"""A public alias of `pkgupdate.patch.drift`."""

from pkgupdate.patch.drift import SERVER_OPTIONS, Match, State, match

__all__ = ["SERVER_OPTIONS", "Match", "State", "match"]
