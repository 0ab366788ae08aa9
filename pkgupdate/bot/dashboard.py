"""Keep one issue that shows what is stuck. It is built from the job's outcomes.

    <!-- pkgupdate-dashboard: v=1 job=KEY since=KEY:UNIXTIME,… -->

This hidden line is the only state: when each package began to need what it needs now.
"""

import re
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache, partial
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.advice import shell_line
from pkgupdate.bot.branches import exists_on_origin
from pkgupdate.bot.dashboard_entries import (
    Entry,
    Need,
    entry_for,
    entry_for_stuck_merge,
    entry_for_update,
)
from pkgupdate.bot.description import BODY_LIMIT, shorten
from pkgupdate.bot.hosts.host import Host, Issue, PullRequest
from pkgupdate.bot.records import key_of
from pkgupdate.bot.stage_table import stages_section
from pkgupdate.bot.summary import Outcome, version_text
from pkgupdate.errors import PkgUpdateError
from pkgupdate.operations.adopt.scan import Suggestion
from pkgupdate.package.model.ownership import IGNORE_ATTRIBUTE
from pkgupdate.report.copy_names import CopyNames
from pkgupdate.report.markdown import escape, escape_prose, inline_code, table_lines
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.repository import path_in_repository

_STATE: Final = re.compile(
    r"^<!-- pkgupdate-dashboard: v=1 job=(\w+) since=([\w:,]*) -->\s*$", re.MULTILINE
)
_LOG_LINK: Final = re.compile(r"\[log\]\(<[^>]*>\)")
_MAX_NAMED: Final = 3
_HOUR: Final = 3600
_DUE_AT_ONCE: Final = dict.fromkeys((Need.FIX, Need.UPSTREAM, Need.RELEASE_HOLD, Need.REVIEW), 0)
_DUE_AFTER: Final = _DUE_AT_ONCE | {Need.MERGE: 47 * _HOUR, Need.QUIET_BRANCH: 30 * 24 * _HOUR}
"""When a need becomes a person's. A daily job may start a little earlier than two days before."""
_FOLDS: Final = {
    "Waiting": (Need.MERGE, Need.QUIET_BRANCH, Need.TIME),
    "Declined": (Need.DECLINED,),
    "Up to date": (Need.NOTHING,),
}


class _Row(NamedTuple):
    outcome: Outcome
    entry: Entry
    since: int
    is_due: bool


class _Unmerged(NamedTuple):
    """A clean pull request. is_blocked: waiting will not merge it."""

    entry: Entry
    is_blocked: bool = False


class Dashboard(NamedTuple):
    """The dashboard of one job.

    job: what distinguishes it from other jobs. base: the branch that its updates target.
    """

    host: Host
    job: Sequence[str]
    base: str
    log_url: str = ""
    untracked: Sequence[Suggestion] = ()

    def publish(
        self, outcomes: Sequence[Outcome], notes: Sequence[str], *, is_complete: bool = True
    ) -> str:
        """Write the issue if its content changes, and return its address.

        notes: Markdown. is_complete: False if the job failed before it reached the packages.
        Raises PkgUpdateError `hand-in-failed`.
        """
        job_key = key_of(self.base, *self.job)
        issues = self.host.dashboard_issues()
        issue, known = _find_issue(issues, job_key)
        if issue is None:
            issue, known = self._find_issue_of_renamed_branch(issues)
        rows = list(self._rows(outcomes, known))
        dates = _dates_to_store(rows, known, is_complete=is_complete)
        since = ",".join(f"{key}:{date}" for key, date in sorted(dates.items()))
        state = f"<!-- pkgupdate-dashboard: v=1 job={job_key} since={since} -->\n"
        text = shorten(
            _render(rows, notes, self.log_url, self.untracked), BODY_LIMIT - len(state) - 1
        )
        body = f"{text}\n{state}"
        if issue and issue.is_open and _content(issue.body) == _content(body):
            return issue.url
        title = printable(f"Package updates for {self.base}" if self.base else "Package updates")
        return self.host.save_dashboard(issue, issue.title if issue else title, body)

    def _find_issue_of_renamed_branch(
        self, issues: Sequence[Issue]
    ) -> tuple[Issue | None, dict[str, int]]:
        """Return this job's issue for a branch that is gone, with the new name in its title.

        The hidden line has only a hash, which confirms which word of the title is the branch.
        """
        for issue in (issue for issue in issues if issue.is_open):
            words = issue.title.split()
            for index, old_name in enumerate(words):
                is_ours, known = _find_issue([issue], key_of(old_name, *self.job))
                if is_ours and self.base and not exists_on_origin(old_name):
                    words[index] = printable(self.base)
                    return issue._replace(title=" ".join(words)), known
        return None, {}

    def _rows(self, outcomes: Sequence[Outcome], known: Mapping[str, int]) -> Iterator[_Row]:
        now = int(time.time())
        explain_merge = cache(partial(self._explain_merge, cache(self.host.open_requests)))
        for outcome in outcomes:
            entry = entry_for(outcome)
            # The last run may have had a runner whose clock is ahead of this one's.
            since = min(known.get(_key(outcome, entry.need), now), now)
            is_due = entry.need in _DUE_AFTER and now - since >= _DUE_AFTER[entry.need]
            if entry.need is Need.MERGE:
                unmerged = explain_merge(outcome.url)
                is_due |= unmerged.is_blocked
                entry = unmerged.entry if is_due else entry
            yield _Row(outcome, entry, since, is_due)

    def _explain_merge(self, open_requests: Callable[[], list[PullRequest]], url: str) -> _Unmerged:
        cause, step = "it is clean, but not merged", "look at the pull request's checks"
        try:
            for request in open_requests():
                if request.url == url:
                    checks = self.host.read_checks(request)
                    return _Unmerged(entry_for_stuck_merge(checks), checks.need_person)
        except PkgUpdateError as error:  # the hint names the permission that the token lacks
            cause, step = f"{cause}; {error.what}", error.hint or step
        return _Unmerged(Entry(Need.MERGE, cause, step))


def _find_issue(issues: Sequence[Issue], job_key: str) -> tuple[Issue | None, dict[str, int]]:
    """Return the job's issue and its dates. The last hidden line counts, as in a pull request."""
    for issue in sorted(issues, key=lambda issue: not issue.is_open):
        for job, since in _STATE.findall(issue.body)[-1:]:
            if job == job_key:
                dates = re.findall(r"(\w+):(\d{1,11})\b", since)
                return issue, {key: int(date) for key, date in dates}
    return None, {}


def _key(outcome: Outcome, need: Need) -> str:
    """A newer release does not restart the clock; only a merged update does."""
    kind = "inputs" if outcome.is_for_inputs else str(outcome.is_patch)
    return key_of(outcome.folder, outcome.version, need.value, kind)


def _dates_to_store(
    rows: Sequence[_Row], known: Mapping[str, int], *, is_complete: bool
) -> dict[str, int]:
    dates = {} if is_complete else dict(known)
    for outcome, entry, since, _ in rows:
        if entry.need in _DUE_AFTER:
            dates[_key(outcome, entry.need)] = since
        if entry.need is Need.FIX:  # one failed run does not make an old pull request new
            earlier = (_key(outcome, need) for need in _DUE_AFTER)
            dates |= {key: known[key] for key in earlier if key in known}
    return dates


def _content(body: str) -> list[str]:
    """Each run has a different log, and hosts normalize white space."""
    return _LOG_LINK.sub("", body).split()


def _render(
    rows: Sequence[_Row], notes: Sequence[str], log_url: str, untracked: Sequence[Suggestion]
) -> str:
    order = list(Need)
    due = sorted((r for r in rows if r.is_due), key=lambda r: (order.index(r.entry.need), r.since))
    lines = ["Nothing needs a person.", ""]
    if due:
        head = ("package", "since", "why", "next step")
        lines = ["### Needs a person", ""]
        lines += [*table_lines(head, (_due_cells(own, log_url) for own in _joined(due))), ""]
    if folder := path_in_repository(Path()):
        lines += [f"The job runs in {inline_code(folder)}. Run this page's commands there.", ""]
    stuck = {row.outcome for row in due if row.entry.need is Need.MERGE}
    lines += stages_section([row.outcome for row in rows], stuck)
    lines += [_last_run_line(), ""]
    for title, needs in _FOLDS.items():
        if folded := [row for row in rows if not row.is_due and row.entry.need in needs]:
            lines += _fold(f"{title} ({len(folded)})", list(map(_folded_line, _joined(folded))))
    if untracked:
        lines += _fold(f"Not tracked ({len(untracked)})", list(_untracked_lines(untracked)))
    if notes:
        lines += _fold(f"Notes ({len(notes)})", [f"- {note}" for note in notes])
    lines.append("pkgupdate rewrites this issue. It reads no replies.")
    return "\n".join(lines) + "\n"


def _last_run_line() -> str:
    """A dead job cannot report itself. The date costs one edit a day, which notifies nobody."""
    return (
        f"Last run: {_date(time.time())} (UTC). If a scheduled run is missing since then, this "
        "page is out of date: check that the job's token is valid and that its schedule is on."
    )


def _date(seconds: float) -> str:
    return time.strftime("%Y-%m-%d", time.gmtime(seconds))


def _untracked_lines(copies: Sequence[Suggestion]) -> Iterator[str]:
    for copy in copies:
        notes = escape_prose(printable("; ".join(copy.notes)))
        command = inline_code(shell_line(*copy.command))
        yield f"- {' · '.join(filter(None, (command, notes)))}"
    yield ""
    yield f"To dismiss a copy, add the line `FILE {IGNORE_ATTRIBUTE}` to `.gitattributes`."


def _fold(summary: str, lines: Sequence[str]) -> list[str]:
    return [f"<details><summary>{summary}</summary>", "", *lines, "", "</details>", ""]


def _joined(rows: Iterable[_Row]) -> list[list[_Row]]:
    """Group the packages of one pull request, and the copies that are in the same state."""
    groups: dict[object, list[_Row]] = defaultdict(list)
    for row in rows:
        outcome = row.outcome
        state = outcome.addon or outcome.folder, outcome.stage, version_text(outcome), row.entry
        groups[outcome.url or (state if outcome.stage else outcome)].append(row)
    return list(groups.values())


def _due_cells(rows: Sequence[_Row], log_url: str) -> tuple[str, ...]:
    link = _request_link(rows[0].outcome) or (f"[log](<{log_url}>)" if log_url else "")
    package = "<br>".join(filter(None, (_packages(rows), link)))
    entry, date = _entry(rows), _date(min(row.since for row in rows))
    return package, date, escape_prose(entry.cause), escape_prose(entry.next_step)


def _folded_line(rows: Sequence[_Row]) -> str:
    parts = (_packages(rows), _request_link(rows[0].outcome), escape_prose(rows[0].entry.cause))
    return f"- {' · '.join(filter(None, parts))}"


def _entry(rows: Sequence[_Row]) -> Entry:
    first, *others = rows
    if first.entry.need is not Need.REVIEW:
        return first.entry
    return entry_for_update(first.outcome, [row.outcome for row in others])


def _packages(rows: Sequence[_Row]) -> str:
    outcomes = [row.outcome for row in rows]
    versions = set(map(version_text, outcomes))
    if len(outcomes) > 1 and len(versions) == 1:
        names = CopyNames([outcome.folder for outcome in outcomes]).of_all(_MAX_NAMED)
        return f"{names} {escape(versions.pop())}"
    texts = [f"{inline_code(o.folder)} {escape(version_text(o))}".rstrip() for o in outcomes]
    return abbreviate_names(texts, most=_MAX_NAMED)


def _request_link(outcome: Outcome) -> str:
    return f"[pull request](<{outcome.url}>)" if outcome.url else ""
