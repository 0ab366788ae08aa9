"""Know what a tab has missed. Each tab sends the revision that it shows."""

from typing import Final

from pkgupdate.util.listing import abbreviate_names

_MOST_NAMED: Final = 10


class Revisions:
    """What has changed on the page, in order."""

    def __init__(self) -> None:
        self._changes: list[str] = []

    @property
    def current(self) -> int:
        """The number for a page that is rendered now."""
        return len(self._changes)

    def record(self, change: str = "") -> None:
        """Begin a new revision. Without a name, it is one that the page has announced."""
        self._changes.append(change)

    def is_outdated(self, shown: str) -> bool:
        """Return whether a request states a revision before the current one."""
        return bool(self._changes_since(shown))

    def missed_since(self, shown: str) -> str:
        """Name the changes after the revision that a request states; empty if it states none."""
        missed = list(dict.fromkeys(filter(None, self._changes_since(shown))))
        return abbreviate_names(missed, most=_MOST_NAMED)

    def _changes_since(self, shown: str) -> list[str]:
        if not shown.isdecimal() or len(shown) > len(str(self.current)):
            return []
        return self._changes[int(shown) :]
