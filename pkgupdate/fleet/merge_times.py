"""Determine when a fleet's update reached its target branch."""

import time

from pkgupdate.fleet.requests import LANDED, has_valid_checksum
from pkgupdate.fleet.survey import Survey
from pkgupdate.upstream.downstream import Downstream, RefChange


class MergeTimes:
    """A fast-forward keeps the commit's date, so it counts from when a run first saw it."""

    def __init__(self, *, may_record: bool) -> None:
        self._may_record = may_record
        self._seen: dict[str, int] = {}

    def of(self, repository: Downstream, survey: Survey, commit: str, date: int) -> int:
        """Return the Unix time for a commit of the target branch. date: its own."""
        if commit in survey.landed:
            return survey.landed[commit]
        if not has_valid_checksum(repository, commit):
            return date
        if commit not in self._seen:
            now = int(time.time())
            note = RefChange(f"{LANDED}{now}-{commit}", commit, None)
            is_refused = self._may_record and repository.push([note])
            self._seen[commit] = date if is_refused else now
        return self._seen[commit]
